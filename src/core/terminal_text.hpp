// SPDX-License-Identifier: BSD-2-Clause
// Text for a terminal or a shell: its encoding, width, layout and quoting.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace ballast {

// Text is bytes, read as UTF-8 whatever the locale.

/// Length in bytes (1 to 4) of the well-formed UTF-8 sequence at the start of `text`; 0 where there
/// is none. Overlong forms, surrogates and values above U+10FFFF are not well formed (RFC 3629).
std::size_t utf8_sequence_length(std::string_view text);

/// Code point of the well-formed sequence at the start of `text`. Precondition:
/// utf8_sequence_length(text) != 0.
char32_t utf8_decode(std::string_view text);

/// Offset of the first byte that is not part of a well-formed sequence; npos where all is well.
std::size_t first_invalid_utf8(std::string_view text);

/// Number of code points; an invalid byte counts as one.
std::size_t utf8_length(std::string_view text);

// Text from snapshots, shown so that nothing in it acts on a terminal, an editor or a reader's eye.

/// A code point that is acted on instead of shown: control characters (C0, DEL, C1, U+0085 and
/// U+009B among them), line and paragraph separators, marks and overrides of the direction of
/// writing, characters without width.
bool is_hidden(char32_t code);

/// Some code point of the text is hidden, or some byte is no UTF-8.
bool has_hidden(std::string_view text);

/// Each of them as \uXXXX (\xXX for a byte that is no UTF-8); any other text stays as it is.
/// cli::Streams escapes all output, so a message needs this only to keep a value on one line.
std::string visible(std::string_view text);

/// The only escape sequences in the output: reset, bold, faint, green, yellow and red.
inline constexpr auto kColourCodes = std::to_array<std::string_view>(
    {"\x1b[0m", "\x1b[1m", "\x1b[2m", "\x1b[32m", "\x1b[33m", "\x1b[31m"});

/// Like visible(), but newlines and tabs stay, and so do kColourCodes with `keeps_colour`.
std::string visible_lines(std::string_view text, bool keeps_colour = false);

/// The width of text for terminals: plans and --help.
inline constexpr std::size_t kTextWidth = 100;

/// In a message, this introduces a command to paste, which goes to the end of the message. Only the
/// programs of Ganeti, Kubernetes and the databases count.
inline constexpr std::string_view kCommandMark = " run: ";

/// Adds a remark such as "[CODE]" at the end of the message. If the message has a command, the
/// remark goes before the clause that introduces it, so that it is not pasted too.
std::string annotated(std::string message, std::string_view remark);

/// `prefix` and `text`, broken at spaces into lines of at most kTextWidth code points. Lines after
/// the first are indented by `indent`. A word that is too long for a line stays whole, and so does
/// each command after a kCommandMark, which starts a new line.
std::vector<std::string> wrapped(std::string_view prefix, std::string_view text,
                                 std::size_t indent);

/// A text table as the reference prints it: each line is prefix, blank, cells padded to their
/// column and joined by one blank, newline. The last column is padded too, so trailing blanks
/// occur. Widths count code points.
struct TextTable {
  enum class Align { Left, Right };
  struct Column {
    std::string header;
    Align align = Align::Left;
  };

  std::vector<Column> columns;
  std::vector<std::vector<std::string>> rows;  ///< each as long as `columns`

  [[nodiscard]] std::string render(std::string_view prefix = "") const;
};

/// Left-aligned columns with two blanks between them. All lines have as many cells as the first.
std::string aligned_columns(const std::vector<std::vector<std::string>>& lines);

/// Lines without the padding of their last column.
std::string without_trailing_blanks(std::string_view lines);

// Words of a POSIX shell.

/// In single quotes.
std::string shell_quoted(std::string_view text);
/// One word whatever the text holds: as it is where it is plainly harmless, else in single quotes;
/// with hidden characters in octal, so that the line shows them. The one
/// way for every command of every tool. A line end at the very end of a hidden text is lost.
std::string shell_word(std::string_view text);
/// A word that no command takes for an option: behind `--` where it begins with a hyphen. Only for
/// commands that know `--`, and only for the first of their operands.
std::string shell_operand(std::string_view text);

}  // namespace ballast
