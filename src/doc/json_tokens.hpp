// SPDX-License-Identifier: BSD-2-Clause
// The one parser of JSON text: nlohmann_json's, with a position for each token.
#pragma once

#include <cstdint>
#include <string_view>

#include "doc/reader.hpp"

namespace ballast::doc {

struct JsonToken {
  enum class Kind : std::uint8_t { Null, False, True, Integer, Float, String, Key, List, Map, End };

  Kind kind = Kind::Null;
  /// The digits of a number, or the decoded text of a string or a key. It is valid until the next
  /// token.
  std::string_view text;
  Position position;
};

class JsonHandler {
 public:
  JsonHandler() = default;
  JsonHandler(const JsonHandler&) = delete;
  JsonHandler(JsonHandler&&) = delete;
  JsonHandler& operator=(const JsonHandler&) = delete;
  JsonHandler& operator=(JsonHandler&&) = delete;
  virtual ~JsonHandler() = default;

  /// An error stops the parser. The handler must limit the nesting and the number of values.
  virtual Status take(const JsonToken& token) = 0;
};

enum class JsonValues : std::uint8_t { One, Any };

/// Passes the tokens of the text to the handler. The message of a syntax error has none of the
/// text, which could be a password.
Status read_json(const Source& source, JsonValues values, JsonHandler& handler);

}  // namespace ballast::doc
