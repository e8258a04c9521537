// SPDX-License-Identifier: BSD-2-Clause
// The writer of JSON text for both kinds of tree, Value and doc::Tree.
//
// It does not use nlohmann_json, which would change stored documents: that library cannot write a
// number with the digits it was read with, and it escapes either all or none of the non-ASCII
// characters, so it cannot escape only the invisible ones.
#pragma once

#include <string>
#include <string_view>

namespace ballast {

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
