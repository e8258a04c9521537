// SPDX-License-Identifier: BSD-2-Clause
// Operations on strings, and small pieces of sentences.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace ballast {

/// Pieces between separators, empty ones kept; an empty text has no pieces at all (as the reference
/// splits).
std::vector<std::string_view> split(std::string_view text, char separator);

std::string join(std::span<const std::string> parts, std::string_view separator);

/// As the reference shows a string: in double quotes, with its escapes (\NUL, \233, \SO\&H ...);
/// non-ASCII as code points.
std::string shown_string(std::string_view text);

/// ["a","b"], each element by shown_string.
std::string shown_list(std::span<const std::string> parts);
std::string shown_list(std::span<const std::string_view> parts);

/// Padded with blanks to `width` code points; longer texts stay whole.
std::string pad_left(std::string_view text, std::size_t width);
std::string pad_right(std::string_view text, std::size_t width);

/// Changes only the ASCII letters.
std::string lower_case(std::string_view text);

/// "*" stands for any text, "?" for any one byte; everything else for itself. The whole text must
/// match.
bool matches_glob(std::string_view pattern, std::string_view text);

// Small pieces of sentences, and how far apart two words are.

/// "1 instance", "3 instances": for nouns whose plural ends in s.
std::string counted(std::int64_t count, std::string_view noun);
inline std::string counted(std::size_t count, std::string_view noun) {
  return counted(static_cast<std::int64_t>(count), noun);
}

/// The one word or the other: of_count(1, "is", "are") is "is".
template <std::integral Count>
constexpr std::string_view of_count(Count count, std::string_view one, std::string_view many) {
  return count == 1 ? one : many;
}

/// The text with its first ASCII letter in upper case, if it starts with one.
std::string capitalized(std::string text);

/// Words of a key: "replace_primary" is "replace primary".
std::string key_in_words(std::string_view key);

/// How many letters must be put in, taken out or exchanged to make `a` into `b`; for short words.
std::size_t edit_distance(std::string_view a, std::string_view b);

/// The known word that `word` may have been meant to be: the first with the fewest changes, at most
/// `most_changes` and fewer than it has letters.
std::optional<std::string_view> nearest(std::string_view word,
                                        std::span<const std::string_view> known,
                                        std::size_t most_changes = 2);

/// "; did you mean "KNOWN"?", or nothing where no known word is near.
std::string did_you_mean(std::string_view word, std::span<const std::string_view> known);

/// "a, b-1 to b-9, c and 12 more": at most `shown` names or runs of numbered names.
std::string listed(std::span<const std::string> names, std::size_t shown = 5);

/// The text without any of `characters` at either end.
inline std::string_view trimmed(std::string_view text,
                                std::string_view characters = " \t\n\v\f\r") {
  text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
  return text.substr(0, text.find_last_not_of(characters) + 1);
}

/// The cells of each line of a tab-separated table, without its heading and its empty lines.
std::vector<std::vector<std::string_view>> tsv_rows(std::string_view table);

}  // namespace ballast
