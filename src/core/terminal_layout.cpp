// SPDX-License-Identifier: BSD-2-Clause
// Wraps text and lays out tables.
#include "core/terminal_layout.hpp"

#include <sys/ioctl.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/wrap_width.hpp"

namespace ballast {
namespace {

constexpr std::size_t kNarrowest = 40;
constexpr std::size_t kCommandIndent = 4;
std::size_t wrap_width = kTextWidth;
std::size_t output_width = 0;

/// The position of the kCommandMark, if one of the programs follows it.
std::size_t command_mark_in(std::string_view message) {
  const std::size_t mark = message.rfind(kCommandMark);
  if (mark == std::string_view::npos) return mark;
  const std::string_view rest = message.substr(mark + kCommandMark.size());
  const auto starts_it = [&](std::string_view program) { return rest.starts_with(program); };
  constexpr std::array kPrograms{"fdbcli ", "gnt-", "kubectl ", "pd-ctl "};
  return std::ranges::any_of(kPrograms, starts_it) ? mark : std::string_view::npos;
}

/// A number stays with its unit, and both sides of an arrow stay together.
bool sticks(std::string_view before, std::string_view word) {
  constexpr auto kUnits =
      std::to_array<std::string_view>({"s", "min", "h", "d", "MiB", "GiB", "%"});
  if (word == "->" || before.ends_with(" ->")) return true;
  const std::string_view bare = word.substr(0, word.find_first_of(".,;:)"));
  return before.back() >= '0' && before.back() <= '9' && contains(kUnits, bare);
}

/// A narrow terminal would break a long field path or list anywhere, so it is broken after a
/// separator. A file or an address stays whole, so that it can be copied.
void append_in_parts(std::string_view word, std::size_t indent, std::size_t width,
                     std::vector<std::string>& words) {
  const bool is_location = word.starts_with('/') || word.contains("://");
  while (!is_location && width < kTextWidth && indent < width && indent + word.size() > width) {
    const std::size_t end = word.find_last_of(".,;[", width - indent - 1);
    if (end == std::string_view::npos) break;
    words.emplace_back(word.substr(0, end + 1));
    word.remove_prefix(end + 1);
  }
  words.emplace_back(word);
}

std::vector<std::string> unbreakable_words(std::string_view text, std::size_t indent,
                                           std::size_t width) {
  constexpr std::size_t kLongestJoined = 40;
  std::vector<std::string> words;
  for (const std::string_view word : split(text, ' ')) {
    if (word.empty()) continue;
    if (!words.empty() && words.back().size() + word.size() < kLongestJoined &&
        sticks(words.back(), word)) {
      words.back().append(" ").append(word);
    } else {
      append_in_parts(word, indent, width, words);
    }
  }
  return words;
}

/// A shell reads on after a line that ends with "&&", so a long chain may be broken there. If the
/// chain has quotes, the operator could be a part of a name.
void append_command(std::string_view command, std::size_t indent, std::size_t width,
                    std::vector<std::string>& lines) {
  constexpr std::string_view kAnd = " && ";
  const bool may_break =
      indent + command.size() > width && command.find_first_of("'\"") == std::string_view::npos;
  for (std::size_t end = command.find(kAnd); may_break && end != std::string_view::npos;
       end = command.find(kAnd)) {
    lines.push_back(std::string(indent, ' ').append(command.substr(0, end)).append(" &&"));
    command.remove_prefix(end + kAnd.size());
  }
  lines.push_back(std::string(indent, ' ').append(command));
}

std::vector<std::string> wrapped_at(std::size_t width, std::string_view prefix,
                                    std::string_view text, std::size_t indent) {
  if (const std::size_t mark = command_mark_in(text); mark != std::string_view::npos) {
    const std::size_t command = mark + kCommandMark.size();
    auto lines = wrapped_at(width, prefix, text.substr(0, command - 1), indent);
    append_command(text.substr(command), indent + kCommandIndent, width, lines);
    return lines;
  }

  std::vector<std::string> lines{std::string(prefix)};
  std::size_t used = utf8_length(prefix);
  bool has_word = false;
  for (const std::string& word : unbreakable_words(text, indent, width)) {
    const std::size_t length = utf8_length(word);
    if (has_word && used + 1 + length > width) {
      lines.emplace_back(indent, ' ');
      used = indent;
    } else if (has_word) {
      lines.back() += ' ';
      ++used;
    }
    lines.back() += word;
    used += length;
    has_word = true;
  }
  return lines;
}

/// The length of the indentation with a list marker ("-", "->", "12.") or an aligned label, below
/// which the text continues. It is 0 if the line has neither.
std::size_t label_length(std::string_view line, std::size_t start, std::size_t width) {
  const std::string_view first = line.substr(start, line.find(' ', start) - start);
  const bool is_marker =
      first.find_first_not_of("->*") == std::string_view::npos ||
      (first.ends_with('.') && first.find_first_not_of("0123456789") + 1 == first.size());
  const std::size_t end =
      line.find_first_not_of(' ', is_marker ? start + first.size() : line.find("  ", start));
  return end < width / 3 ? end : 0;
}

std::string fitted_line(std::string_view line, std::size_t width) {
  const std::size_t start = line.find_first_not_of(' ');
  if (start == std::string_view::npos || utf8_length(line) <= width) return std::string(line);
  const std::size_t label = label_length(line, start, width);
  const std::string_view prefix = line.substr(0, std::max(label, start));
  return join(wrapped_at(width, prefix, line.substr(prefix.size()),
                         label > 0 ? utf8_length(prefix) : start + 2),
              "\n");
}

std::size_t widest_part(std::string_view text, char separator) {
  std::size_t widest = 0;
  for (const std::string_view part : split(text, separator))
    widest = std::max(widest, utf8_length(part));
  return widest;
}

using Cells = std::vector<std::string>;

Cells headers_of(const TextTable& table) {
  return mapped(table.columns, [](const TextTable::Column& column) { return column.header; });
}

/// The first line is the header.
TextTable as_table(const std::vector<Cells>& lines) {
  auto columns =
      mapped(lines.at(0), [](const std::string& header) { return TextTable::Column{header}; });
  return {std::move(columns), {lines.begin() + 1, lines.end()}};
}

std::vector<std::size_t> column_widths(const TextTable& table) {
  auto widths = mapped(table.columns, [](const auto& one) { return utf8_length(one.header); });
  for (const Cells& row : table.rows) {
    for (std::size_t c = 0; c < std::min(row.size(), widths.size()); ++c)
      widths[c] = std::max(widths[c], utf8_length(row[c]));
  }
  return widths;
}

/// The leading cells that have a width, each aligned as its column is.
Cells padded(const TextTable& table, const Cells& row, const std::vector<std::size_t>& widths) {
  Cells cells;
  for (std::size_t c = 0; c < std::min(row.size(), widths.size()); ++c) {
    const bool is_right = table.columns[c].align == TextTable::Align::Right;
    cells.push_back(is_right ? pad_left(row[c], widths[c]) : pad_right(row[c], widths[c]));
  }
  return cells;
}

/// Lays out a table that is too wide for the terminal.
class NarrowTable {
 public:
  NarrowTable(const TextTable& table, std::string prefix, std::size_t gap)
      : table_(table), prefix_(std::move(prefix)), gap_(gap) {
    // A last column that is narrower than this would make rows of a few words to the line.
    constexpr std::size_t kLeastTextWidth = 30;
    std::size_t used = prefix_.size();
    for (const std::size_t width : column_widths(table)) {
      const std::size_t c = widths_.size();
      if (c > 0 && used + width > output_width) {
        std::size_t least = kLeastTextWidth;
        for (const Cells& row : table.rows) least = std::max(least, widest_part(row[c], ' '));
        wraps_last_ = c + 1 == table.columns.size() && used + least <= output_width;
        break;
      }
      widths_.push_back(width);
      used += width + gap;
    }
  }

  [[nodiscard]] std::string render() const {
    std::string text = head_of(headers_of(table_));
    for (const auto& row : table_.rows) text += head_of(row) + rest_of(row);
    return without_trailing_blanks(text);
  }

 private:
  [[nodiscard]] std::string head_of(const std::vector<std::string>& row) const {
    std::string line = prefix_;
    for (const std::string& cell : padded(table_, row, widths_))
      line.append(cell).append(gap_, ' ');
    if (!wraps_last_) return line + "\n";
    return join(wrapped_at(output_width, line, row.back(), utf8_length(line)), "\n") + "\n";
  }

  [[nodiscard]] std::string rest_of(const std::vector<std::string>& row) const {
    std::vector<std::string> cells;
    for (std::size_t c = widths_.size(); !wraps_last_ && c < row.size(); ++c) {
      const std::string& header = table_.columns[c].header;
      if (!row[c].empty() && row[c] != "-")
        cells.push_back(header.empty() ? row[c] : header + ": " + row[c]);
    }
    if (cells.empty()) return "";
    const std::size_t indent = prefix_.size() + 4;
    return join(wrapped_at(output_width, std::string(indent, ' '), join(cells, "; "), indent),
                "\n") +
           "\n";
  }

  const TextTable& table_;
  std::string prefix_;
  std::size_t gap_;
  std::vector<std::size_t> widths_;  ///< of the leading columns that fit
  bool wraps_last_ = false;          ///< the one remaining column is wrapped in its place
};

bool fits(std::string_view text) {
  return output_width == 0 || widest_part(text, '\n') <= output_width;
}

}  // namespace

std::size_t terminal_width(int descriptor) {
  const char* variable = std::getenv("COLUMNS");
  std::size_t columns = variable == nullptr ? 0 : std::strtoul(variable, nullptr, 10);
  if (winsize size{}; columns == 0 && ::ioctl(descriptor, TIOCGWINSZ, &size) == 0)
    columns = size.ws_col;
  return columns == 0 ? 0 : std::max(columns, kNarrowest);
}

void set_wrap_width(int descriptor) {
  const std::size_t columns = terminal_width(descriptor);
  wrap_width = columns == 0 ? kTextWidth : std::min(columns, kTextWidth);
  output_width = descriptor < 0 ? 0 : columns;
}

ScopedWidth::ScopedWidth(int descriptor)
    : outer_wrap_width_(wrap_width), outer_output_width_(output_width) {
  set_wrap_width(descriptor);
}

ScopedWidth::~ScopedWidth() {
  wrap_width = outer_wrap_width_;
  output_width = outer_output_width_;
}

std::string annotated(std::string message, std::string_view remark) {
  std::size_t at = message.size();
  if (const std::size_t mark = command_mark_in(message); mark != std::string::npos) {
    at = mark;
    while (at > 0 && !(message[at + 1] == ' ' && contains(std::string_view(".,;"), message[at])))
      --at;
    if (at == 0) at = mark;
  }
  return message.insert(at, " ").insert(at + 1, remark);
}

std::vector<std::string> wrapped(std::string_view prefix, std::string_view text,
                                 std::size_t indent) {
  return wrapped_at(wrap_width, prefix, text, indent);
}

std::string fitted(std::string_view text, std::size_t width) {
  if (width == 0) return std::string(text);
  return joined(split(text, '\n'), "\n",
                [&](std::string_view line) { return fitted_line(line, width); });
}

std::string fitted(std::string_view text) { return fitted(text, output_width); }

std::string fitted_table(const TextTable& table, std::string_view prefix) {
  const std::string text = table.render(prefix);
  return fits(text) ? text : NarrowTable(table, std::string(prefix) + ' ', 1).render();
}

std::string fitted_columns(const std::vector<std::vector<std::string>>& lines) {
  const std::string text = aligned_columns(lines);
  return fits(text) ? text : NarrowTable(as_table(lines), "", 2).render();
}

std::string TextTable::render(std::string_view prefix) const {
  const std::vector<std::size_t> widths = column_widths(*this);
  const auto line_of = [&](const Cells& cells) {
    return std::string(prefix) + (columns.empty() ? "" : " ") +
           join(padded(*this, cells, widths), " ") + "\n";
  };
  return line_of(headers_of(*this)) + joined(rows, "", line_of);
}

std::string aligned_columns(const std::vector<std::vector<std::string>>& lines) {
  const TextTable table = as_table(lines);
  const std::vector<std::size_t> widths = column_widths(table);
  return joined(lines, "", [&](const Cells& line) {
    if (line.empty()) return std::string();
    Cells cells = padded(table, line, widths);
    cells.at(line.size() - 1) = line.back();
    return join(cells, "  ") + "\n";
  });
}

std::string without_trailing_blanks(std::string_view lines) {
  std::string result;
  for (const char c : lines) {
    if (c == '\n') result.erase(result.find_last_not_of(' ') + 1);
    result += c;
  }
  return result;
}

}  // namespace ballast
