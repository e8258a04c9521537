// SPDX-License-Identifier: BSD-2-Clause
// What the readers of both formats share.
#pragma once

#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "core/result.hpp"
#include "doc/tree.hpp"

namespace ballast::doc {

inline constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

/// The text of a file, without its byte order mark, and what error messages need from it.
class Source {
 public:
  Source(std::string_view text, const std::string& file);

  [[nodiscard]] std::string_view text() const { return text_; }
  [[nodiscard]] const FileName& file() const { return file_; }

  /// Line and column of a byte offset, found by counting: for errors only.
  [[nodiscard]] Place place_at(std::size_t offset) const;
  [[nodiscard]] Place place(Position position) const {
    return {*file_, position.line, position.column};
  }

  /// "TEXT": message, where TEXT is the rest of the line at the offset; "end of the file" without
  /// quotes at its end.
  [[nodiscard]] Error error_at(std::size_t offset, std::string_view message) const;

 private:
  std::string_view text_;
  FileName file_;
};

/// Lines that no document of Kubernetes has (8 MiB): the YAML parser takes long for them.
Status check_line_lengths(const Source& source);

/// Invalid UTF-8 and characters that YAML may not contain (control characters but tab and line
/// breaks).
Status check_characters(const Source& source);

/// Finds duplicate keys as they come, in constant time once a map is large.
class KeySet {
 public:
  /// False where `key` is among `entries`, all of which were announced before.
  bool add(const std::vector<Tree::Entry>& entries, std::string_view key);

 private:
  std::unordered_set<std::string> keys_;
};

/// The code of the errors that is_limit_error() accepts.
inline constexpr std::string_view kOverLimit = "over-limit";

Error duplicate_key(const Source& source, std::string_view key, Position second, const Tree& first);
bool is_duplicate_key(const Error& error);
CodedText repeated_key(std::string_view key, const std::string& file, std::size_t line,
                       std::size_t overridden_line);
/// How many values a text of that many bytes may hold: memory stays within ten times the text.
constexpr std::size_t max_values(std::size_t bytes) { return 300'000 + bytes / 16; }
/// How many nodes the anchors and aliases of a YAML text of that many bytes may stand for, for the
/// same reason.
constexpr std::size_t max_expansion(std::size_t bytes) { return 20'000 + bytes / 2; }

Error too_deep(Place place);
Error too_large(Place place, std::size_t most);
Error too_many(Place place);

/// Kind and value of a scalar without quotes, by the core schema of YAML 1.2.
Tree resolve_plain(std::string text);

inline Position position_of(const Place& place) {
  return {static_cast<std::uint32_t>(place.line), static_cast<std::uint32_t>(place.column)};
}

/// Whether parse_documents reads the text as JSON.
bool is_json_text(std::string_view text);

/// The rules of parse_yaml, parse_manifests and parse_yaml_as_strings.
enum class Dialect { Core, Kubectl, Strings };
Result<std::vector<Tree>> read_yaml(std::string_view text, const std::string& file, Dialect dialect,
                                    std::vector<CodedText>* repeats = nullptr);

}  // namespace ballast::doc
