// SPDX-License-Identifier: BSD-2-Clause
// Text for a terminal or a shell: its encoding, width, layout and quoting.
#include "ballast/core/terminal_text.hpp"

#include <fmt/format.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/wrap_width.hpp"

namespace ballast {
namespace {

unsigned byte_at(std::string_view text, std::size_t index) {
  return static_cast<unsigned char>(text[index]);
}

bool is_continuation(unsigned byte) { return (byte & 0xC0U) == 0x80U; }

// The second byte decides about overlong forms, surrogates and values past U+10FFFF.
bool is_valid_second(unsigned first, unsigned second) {
  switch (first) {
    case 0xE0:
      return second >= 0xA0;
    case 0xED:
      return second < 0xA0;
    case 0xF0:
      return second >= 0x90;
    case 0xF4:
      return second < 0x90;
    default:
      return true;
  }
}

}  // namespace

std::size_t utf8_sequence_length(std::string_view text) {
  if (text.empty()) return 0;
  const unsigned first = byte_at(text, 0);
  if (first < 0x80) return 1;
  if (first < 0xC2 || first > 0xF4) return 0;
  const std::size_t length = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
  if (text.size() < length) return 0;
  for (std::size_t i = 1; i < length; ++i) {
    if (!is_continuation(byte_at(text, i))) return 0;
  }
  return is_valid_second(first, byte_at(text, 1)) ? length : 0;
}

char32_t utf8_decode(std::string_view text) {
  constexpr std::array<unsigned, 5> kFirstMask{0, 0x7F, 0x1F, 0x0F, 0x07};
  const std::size_t length = utf8_sequence_length(text);
  char32_t value = byte_at(text, 0) & kFirstMask[length];
  for (std::size_t i = 1; i < length; ++i) value = (value << 6U) | (byte_at(text, i) & 0x3FU);
  return value;
}

void append_utf8(std::string& text, char32_t code) {
  constexpr std::array<char32_t, 4> kLeadBits = {0x00, 0xC0, 0xE0, 0xF0};
  unsigned continuations = 0;
  for (const char32_t limit : {0x80U, 0x800U, 0x10000U}) continuations += code >= limit ? 1 : 0;
  text += static_cast<char>(kLeadBits[continuations] | (code >> (6 * continuations)));
  while (continuations-- > 0)
    text += static_cast<char>(0x80U | ((code >> (6 * continuations)) & 0x3FU));
}

std::size_t first_invalid_utf8(std::string_view text) {
  std::size_t offset = 0;
  for (std::uint64_t word = 0; text.size() - offset >= sizeof word; offset += sizeof word) {
    std::memcpy(&word, text.data() + offset, sizeof word);
    if ((word & 0x8080808080808080U) != 0) break;  // most texts are ASCII to their end
  }
  while (offset < text.size()) {
    if (byte_at(text, offset) < 0x80) {
      ++offset;
      continue;
    }
    const std::size_t length = utf8_sequence_length(text.substr(offset));
    if (length == 0) return offset;
    offset += length;
  }
  return std::string_view::npos;
}

std::size_t utf8_length(std::string_view text) {
  std::size_t count = 0;
  while (!text.empty()) {
    const std::size_t length = utf8_sequence_length(text);
    text.remove_prefix(length == 0 ? 1 : length);
    ++count;
  }
  return count;
}

namespace {

/// First and last, in order.
constexpr std::array<std::pair<char32_t, char32_t>, 11> kHidden{{{0x00, 0x1F},
                                                                 {0x7F, 0x9F},
                                                                 {0xAD, 0xAD},
                                                                 {0x61C, 0x61C},
                                                                 {0x180E, 0x180E},
                                                                 {0x200B, 0x200F},
                                                                 {0x2028, 0x202E},
                                                                 {0x2060, 0x206F},
                                                                 {0xFEFF, 0xFEFF},
                                                                 {0xFFF9, 0xFFFB},
                                                                 {0xE0000, 0xE007F}}};

/// Calls `visit(piece, code)` for each code point, with none for a byte that is no UTF-8.
template <class Visit>
void for_each_piece(std::string_view text, Visit visit) {
  while (!text.empty()) {
    const std::size_t length = utf8_sequence_length(text);
    const std::size_t taken = std::max<std::size_t>(1, length);
    visit(text.substr(0, taken), length != 0, length == 0 ? char32_t{0} : utf8_decode(text));
    text.remove_prefix(taken);
  }
}

bool is_plain_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= 0x20 && c < 0x7F; });
}

}  // namespace

bool is_hidden(char32_t code) {
  if (code >= U' ' && code <= U'~') return false;
  return std::ranges::any_of(
      kHidden, [code](const auto& range) { return code >= range.first && code <= range.second; });
}

bool has_hidden(std::string_view text) {
  if (is_plain_ascii(text)) return false;
  bool found = false;
  for_each_piece(text, [&](std::string_view, bool is_text, char32_t code) {
    found = found || !is_text || is_hidden(code);
  });
  return found;
}

std::string visible(std::string_view text) {
  if (is_plain_ascii(text)) return std::string(text);
  std::string shown;
  for_each_piece(text, [&](std::string_view piece, bool is_text, char32_t code) {
    if (!is_text) {
      shown += fmt::format("\\x{:02x}", static_cast<unsigned char>(piece.front()));
    } else if (is_hidden(code)) {
      shown += fmt::format("\\u{:04x}", static_cast<std::uint32_t>(code));
    } else {
      shown += piece;
    }
  });
  return shown;
}

namespace {

std::size_t wrap_width = kTextWidth;

/// A number stays with its unit, and both sides of an arrow stay together.
bool sticks(std::string_view before, std::string_view word) {
  constexpr auto kUnits =
      std::to_array<std::string_view>({"s", "min", "h", "d", "MiB", "GiB", "%"});
  if (word == "->" || before.ends_with(" ->")) return true;
  const std::string_view bare = word.substr(0, word.find_first_of(".,;:)"));
  return before.back() >= '0' && before.back() <= '9' && contains(kUnits, bare);
}

/// A narrow terminal would break a long field path or list anywhere, so it is broken after a
/// separator.
void append_in_parts(std::string_view word, std::size_t indent, std::vector<std::string>& words) {
  while (wrap_width < kTextWidth && indent < wrap_width && indent + word.size() > wrap_width) {
    const std::size_t end = word.find_last_of(".,;[", wrap_width - indent - 1);
    if (end == std::string_view::npos) break;
    words.emplace_back(word.substr(0, end + 1));
    word.remove_prefix(end + 1);
  }
  words.emplace_back(word);
}

std::vector<std::string> unbreakable_words(std::string_view text, std::size_t indent) {
  constexpr std::size_t kLongestJoined = 40;
  std::vector<std::string> words;
  for (const std::string_view word : split(text, ' ')) {
    if (word.empty()) continue;
    if (!words.empty() && words.back().size() + word.size() < kLongestJoined &&
        sticks(words.back(), word)) {
      words.back().append(" ").append(word);
    } else {
      append_in_parts(word, indent, words);
    }
  }
  return words;
}

}  // namespace

void set_wrap_width(int descriptor) {
  constexpr std::size_t kNarrowest = 40;
  const char* variable = std::getenv("COLUMNS");
  std::size_t columns = variable == nullptr ? 0 : std::strtoul(variable, nullptr, 10);
  if (winsize size{}; columns == 0 && ::ioctl(descriptor, TIOCGWINSZ, &size) == 0)
    columns = size.ws_col;
  wrap_width = columns == 0 ? kTextWidth : std::clamp(columns, kNarrowest, kTextWidth);
}

std::vector<std::string> wrapped(std::string_view prefix, std::string_view text,
                                 std::size_t indent) {
  std::vector<std::string> lines{std::string(prefix)};
  std::size_t width = utf8_length(prefix);
  bool has_word = false;
  for (const std::string& word : unbreakable_words(text, indent)) {
    const std::size_t length = utf8_length(word);
    if (has_word && width + 1 + length > wrap_width) {
      lines.emplace_back(indent, ' ');
      width = indent;
    } else if (has_word) {
      lines.back() += ' ';
      ++width;
    }
    lines.back() += word;
    width += length;
    has_word = true;
  }
  return lines;
}

std::string TextTable::render(std::string_view prefix) const {
  std::vector<std::size_t> widths;
  for (std::size_t c = 0; c < columns.size(); ++c) {
    std::size_t width = utf8_length(columns[c].header);
    for (const auto& row : rows) width = std::max(width, utf8_length(row[c]));
    widths.push_back(width);
  }
  std::string text;
  const auto add_line = [&](auto&& cell) {
    text += prefix;
    for (std::size_t c = 0; c < columns.size(); ++c) {
      text += ' ';
      text += columns[c].align == Align::Right ? pad_left(cell(c), widths[c])
                                               : pad_right(cell(c), widths[c]);
    }
    text += '\n';
  };
  add_line([&](std::size_t c) -> const std::string& { return columns[c].header; });
  for (const auto& row : rows) {
    add_line([&](std::size_t c) -> const std::string& { return row[c]; });
  }
  return text;
}

std::string aligned_columns(const std::vector<std::vector<std::string>>& lines) {
  std::vector<std::size_t> widths(lines.at(0).size());
  for (const auto& line : lines) {
    for (std::size_t i = 0; i < line.size(); ++i)
      widths.at(i) = std::max(widths.at(i), utf8_length(line[i]));
  }
  std::string text;
  for (const auto& line : lines) {
    for (std::size_t i = 0; i < line.size(); ++i)
      text += i + 1 == line.size() ? line[i] + "\n" : pad_right(line[i], widths[i]) + "  ";
  }
  return text;
}

std::string without_trailing_blanks(std::string_view lines) {
  std::string result;
  for (const char c : lines) {
    if (c == '\n') result.erase(result.find_last_not_of(' ') + 1);
    result += c;
  }
  return result;
}

std::string shell_quoted(std::string_view text) {
  std::string word;
  word.reserve(text.size() + 2);
  word += '\'';
  for (auto quote = text.find('\''); quote != std::string_view::npos; quote = text.find('\'')) {
    word.append(text.substr(0, quote)).append("'\\''");
    text.remove_prefix(quote + 1);
  }
  word.append(text) += '\'';
  return word;
}

namespace {

/// printf with everything in octal that is no letter or digit.
std::string shell_escaped(std::string_view text) {
  std::string word = "\"$(printf '";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x80 && std::isalnum(byte) != 0) {
      word += c;
    } else {
      word += fmt::format("\\{:03o}", byte);
    }
  }
  return word + "')\"";
}

}  // namespace

std::string shell_operand(std::string_view text) {
  return (text.starts_with('-') ? "-- " : "") + shell_word(text);
}

std::string shell_word(std::string_view text) {
  if (has_hidden(text)) return shell_escaped(text);
  constexpr std::string_view kHarmless = "._-:";
  const bool is_plain = !text.empty() && std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           kHarmless.find(c) != std::string_view::npos;
  });
  return is_plain ? std::string(text) : shell_quoted(text);
}

}  // namespace ballast
