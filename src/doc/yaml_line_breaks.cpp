// SPDX-License-Identifier: BSD-2-Clause
#include "doc/yaml_line_breaks.hpp"

#include <yaml-cpp/node/impl.h>
#include <yaml-cpp/node/node.h>
#include <yaml-cpp/node/parse.h>

namespace ballast::doc {
namespace {

constexpr std::string_view kLineSeparator = "\u2028";
constexpr std::string_view kParagraphSeparator = "\u2029";

bool starts_with_separator(std::string_view text) {
  return text.starts_with(kLineSeparator) || text.starts_with(kParagraphSeparator);
}

bool has_separator(std::string_view text) {
  return text.contains(kLineSeparator) || text.contains(kParagraphSeparator);
}

/// Removes the white space at the start of a part of a quoted scalar, and returns what it means in
/// double quotes. Spaces around line breaks mean nothing. The first line break is dropped if it is
/// escaped or another one follows, and is a space otherwise.
std::string take_folded_space(std::string_view& text, bool is_escaped) {
  const std::string_view start = text;
  std::string breaks;
  while (text.substr(0, 1).find_first_of(" \t\r\n") == 0 || starts_with_separator(text)) {
    const std::size_t length = starts_with_separator(text) ? kLineSeparator.size() : 1;
    if (text.front() == '\n') breaks += "\\n";
    if (length > 1) breaks += text.substr(0, length);
    text.remove_prefix(length);
  }
  if (breaks.empty()) return std::string(start.substr(0, start.size() - text.size()));
  if (!breaks.starts_with("\\n")) return breaks;
  return breaks == "\\n" && !is_escaped ? " " : breaks.substr(2);
}

/// Rewrites a quoted scalar on one line, where yaml-cpp has only its escapes to resolve.
std::string on_one_line(std::string_view text, char quote) {
  std::string line = "\"";
  for (line += take_folded_space(text, false); !text.empty();) {
    const bool is_escape = quote == '"' && text.front() == '\\';
    const bool escapes_break = is_escape && (text[1] == '\n' || text[1] == '\r');
    if (quote == '\'' && (text.front() == '"' || text.front() == '\\')) line += '\\';
    if (!escapes_break) line += text.substr(0, is_escape ? 2 : 1);
    const bool is_pair = (is_escape && !escapes_break) || text.front() == quote;
    text.remove_prefix(is_pair ? 2 : 1);
    line += take_folded_space(text, escapes_break);
  }
  return line + '"';
}

/// The spaces in front of the first line that has more than spaces.
std::size_t first_indentation(std::string_view text) {
  const std::string_view before = text.substr(0, text.find_first_not_of(" \r\n"));
  return before.size() - (before.rfind('\n') + 1);
}

/// Removes the indentation after each separator in a literal block scalar.
Result<std::string> unindented_literal(const Source& source, std::size_t offset,
                                       std::string_view scanned) {
  const std::string_view body = source.text().substr(source.text().find('\n', offset));
  const std::string indentation(first_indentation(body) - first_indentation(scanned), ' ');
  std::string text;
  while (!scanned.empty()) {
    const bool is_break = starts_with_separator(scanned);
    const std::size_t length = is_break ? kLineSeparator.size() : 1;
    text += scanned.substr(0, length);
    scanned.remove_prefix(length);
    if (!is_break || scanned.starts_with('\n') || starts_with_separator(scanned)) continue;

    // For kubectl the scalar ends here, but yaml-cpp has taken the rest of the line too.
    if (!scanned.starts_with(indentation)) {
      return fail(source.error_at(
          offset,
          "a block scalar that ends at U+2028 or U+2029 is not supported; use double quotes and "
          "\\L or \\P, or use JSON"));
    }
    scanned.remove_prefix(indentation.size());
  }
  return text;
}

}  // namespace

std::size_t closing_quote(std::string_view text, std::size_t quote) {
  const char mark = text[quote];
  for (std::size_t i = quote + 1; i < text.size(); ++i) {
    if (mark == '"' && text[i] == '\\') {
      ++i;
    } else if (text[i] == mark) {
      if (mark == '"' || i + 1 >= text.size() || text[i + 1] != mark) return i;
      ++i;
    }
  }
  return std::string_view::npos;
}

Result<std::string> with_all_line_breaks(const Source& source, std::size_t offset,
                                         const std::string& scanned) {
  const std::string_view text = source.text().substr(offset);
  if (text.starts_with('|') && has_separator(scanned))
    return unindented_literal(source, offset, scanned);
  if (!text.starts_with('"') && !text.starts_with('\'')) return scanned;

  const std::string_view inside = text.substr(1, closing_quote(text, 0) - 1);
  const bool ends_with_break = inside.substr(0, inside.find_last_not_of(" \t") + 1).ends_with('\n');
  if (!ends_with_break && !has_separator(inside)) return scanned;
  return YAML::Load(on_one_line(inside, text.front())).Scalar();
}

}  // namespace ballast::doc
