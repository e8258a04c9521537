// SPDX-License-Identifier: BSD-2-Clause
// Text for a terminal or a shell: its encoding and quoting.
#include "core/terminal_text.hpp"

#include <fmt/format.h>
#include <utf8.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <cstring>
#include <utility>

#include "core/strings.hpp"

namespace ballast {

std::size_t utf8_sequence_length(std::string_view text) {
  if (!text.empty() && static_cast<unsigned char>(text.front()) < 0x80) return 1;

  constexpr std::size_t kLongestSequence = 4;
  text = text.substr(0, kLongestSequence);
  auto next = text.begin();
  if (utf8::find_invalid(next, text.end()) == next) return 0;
  utf8::unchecked::next(next);
  return static_cast<std::size_t>(next - text.begin());
}

char32_t utf8_decode(std::string_view text) { return utf8::unchecked::peek_next(text.begin()); }

std::size_t first_invalid_utf8(std::string_view text) {
  // Most input is ASCII to its end, which needs no decoding.
  std::size_t ascii = 0;
  for (std::uint64_t word = 0; text.size() - ascii >= sizeof word; ascii += sizeof word) {
    std::memcpy(&word, text.data() + ascii, sizeof word);
    if ((word & 0x8080808080808080U) != 0) break;
  }
  const auto invalid = utf8::find_invalid(text.begin() + ascii, text.end());
  if (invalid == text.end()) return std::string_view::npos;
  return static_cast<std::size_t>(invalid - text.begin());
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

std::string visible_lines(std::string_view text, bool keeps_colour) {
  std::string shown;
  shown.reserve(text.size());
  while (true) {
    const auto stop =
        std::ranges::find_if(text, [](char c) { return c == '\n' || c == '\t' || c == '\x1b'; });
    const auto length = static_cast<std::size_t>(stop - text.begin());
    shown += visible(text.substr(0, length));
    text.remove_prefix(length);
    if (text.empty()) return shown;

    const auto starts_text = [&](std::string_view code) { return text.starts_with(code); };
    const bool stays =
        text.front() != '\x1b' || (keeps_colour && std::ranges::any_of(kColourCodes, starts_text));
    shown += stays ? std::string(1, text.front()) : visible(text.substr(0, 1));
    text.remove_prefix(1);
  }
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
