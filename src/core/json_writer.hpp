// SPDX-License-Identifier: BSD-2-Clause
// Writing JSON text.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "core/terminal_text.hpp"

namespace ballast {

// A text as a JSON string. Which characters are escaped depends on who reads it: writers say that,
// and share the rest.

/// \uXXXX, in two halves beyond the first plane.
std::string json_escape(char32_t code);
/// \b, \f, \n, \r or \t; empty for any other character.
std::string_view json_short_escape(char32_t code);

/// In quotes, those in the text and backslashes escaped. All else is written by write(result, code,
/// bytes): a character, or a byte that is no UTF-8, whose code is U+FFFD.
template <class Write>
std::string json_string(std::string_view text, Write&& write) {
  constexpr char32_t kNone = 0xFFFD;
  std::string result = "\"";
  result.reserve(text.size() + 2);
  while (!text.empty()) {
    // Most text is ASCII, which needs no decoding.
    const char32_t first = static_cast<unsigned char>(text.front());
    const std::size_t length = first < 0x80 ? 1 : utf8_sequence_length(text);
    const std::string_view bytes = text.substr(0, std::max<std::size_t>(1, length));
    const char32_t code = length == 1 ? first : length == 0 ? kNone : utf8_decode(text);
    if (code == U'"' || code == U'\\') {
      result += '\\';
      result += bytes;
    } else {
      write(result, code, bytes);
    }
    text.remove_prefix(bytes.size());
  }
  result += '"';
  return result;
}

// The writer of JSON text for both kinds of tree, Value and doc::Tree.
//
// It does not use nlohmann_json, which would change stored documents: that library cannot write a
// number with the digits it was read with, and it escapes either all or none of the non-ASCII
// characters, so it cannot escape only the invisible ones.

class JsonWriter {
 public:
  enum class Layout { OneLine, Indented };
  /// Returns a text as a JSON string; see json_string().
  using Quote = std::string (*)(std::string_view text);

  JsonWriter(Layout layout, Quote quote)
      : is_indented_(layout == Layout::Indented), quote_(quote) {}

  /// `text` must be a JSON value, such as null, true or a number.
  void literal(std::string_view text) { out_ += text; }
  void string(std::string_view text) { out_ += quote_(text); }

  /// `write(item)` must write one value.
  template <class Items, class Write>
  void array(const Items& items, Write write) {
    sequence('[', items, write, ']');
  }

  /// `write(entry)` must call key() and then write one value.
  template <class Entries, class Write>
  void object(const Entries& entries, Write write) {
    sequence('{', entries, write, '}');
  }
  void key(std::string_view name) {
    string(name);
    out_ += is_indented_ ? ": " : ":";
  }

  /// The text has no final newline.
  std::string take() { return std::move(out_); }

 private:
  template <class Range, class Write>
  void sequence(char open, const Range& range, Write write, char close) {
    out_ += open;
    ++depth_;
    for (const auto& element : range) {
      if (&element != &range.front()) out_ += ',';
      break_line();
      write(element);
    }
    --depth_;
    if (!range.empty()) break_line();
    out_ += close;
  }

  void break_line() {
    if (is_indented_) out_.append(1, '\n').append(2 * depth_, ' ');
  }

  bool is_indented_;
  Quote quote_;
  std::size_t depth_ = 0;
  std::string out_;
};

}  // namespace ballast
