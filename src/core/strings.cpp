// SPDX-License-Identifier: BSD-2-Clause
// Operations on strings, and small pieces of sentences.
#include "core/strings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <functional>
#include <iterator>
#include <map>
#include <numeric>
#include <utility>
#include <vector>

#include "core/terminal_text.hpp"

namespace ballast {
namespace {

constexpr std::array<std::string_view, 32> kControlNames{
    "NUL", "SOH", "STX", "ETX", "EOT", "ENQ", "ACK", "a",   "b",   "t",   "n",
    "v",   "f",   "r",   "SO",  "SI",  "DLE", "DC1", "DC2", "DC3", "DC4", "NAK",
    "SYN", "ETB", "CAN", "EM",  "SUB", "ESC", "FS",  "GS",  "RS",  "US"};

struct Escape {
  std::string text;
  char ambiguous_before = 0;  ///< '0' for "any digit", 'H', or 0: what may not follow directly
};

Escape escape_of(char32_t code) {
  if (code == '"' || code == '\\') return {std::string("\\") + static_cast<char>(code), 0};
  if (code < kControlNames.size()) {
    return {"\\" + std::string(kControlNames[code]), code == 14 ? 'H' : '\0'};
  }
  if (code == 127) return {"\\DEL", 0};
  if (code < 127) return {std::string(1, static_cast<char>(code)), 0};
  return {"\\" + std::to_string(static_cast<unsigned long>(code)), '0'};
}

bool must_separate(char ambiguous, char next) {
  if (ambiguous == '0') return next >= '0' && next <= '9';
  return ambiguous != 0 && ambiguous == next;
}

template <class Parts>
std::string shown_parts(const Parts& parts) {
  std::string result = "[";
  for (const auto& part : parts) {
    if (result.size() > 1) result += ',';
    result += shown_string(part);
  }
  return result + ']';
}

/// Removes the first character. An invalid byte stands for itself.
char32_t take_code_point(std::string_view& text) {
  const std::size_t length = utf8_sequence_length(text);
  const char32_t code = length == 0 ? static_cast<unsigned char>(text.front()) : utf8_decode(text);
  text.remove_prefix(std::max<std::size_t>(length, 1));
  return code;
}

}  // namespace

std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  if (text.empty()) return parts;
  parts.reserve(8);
  for (;;) {
    const std::size_t end = text.find(separator);
    parts.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + 1);
  }
}

std::vector<std::vector<std::string_view>> tsv_rows(std::string_view table) {
  std::vector<std::vector<std::string_view>> rows;
  for (const std::string_view line : split(table.substr(table.find('\n')), '\n')) {
    if (!line.empty()) rows.push_back(split(line, '\t'));
  }
  return rows;
}

std::string join(std::span<const std::string> parts, std::string_view separator) {
  std::string result;
  for (const std::string& part : parts) {
    if (&part != parts.data()) result += separator;
    result += part;
  }
  return result;
}

std::string shown_string(std::string_view text) {
  std::string result = "\"";
  char ambiguous = 0;
  while (!text.empty()) {
    const Escape piece = escape_of(take_code_point(text));
    if (must_separate(ambiguous, piece.text.front())) result += "\\&";
    result += piece.text;
    ambiguous = piece.ambiguous_before;
  }
  return result + '"';
}

std::string shown_list(std::span<const std::string> parts) { return shown_parts(parts); }
std::string shown_list(std::span<const std::string_view> parts) { return shown_parts(parts); }

std::string pad_left(std::string_view text, std::size_t width) {
  const std::size_t length = utf8_length(text);
  return std::string(width > length ? width - length : 0, ' ') + std::string(text);
}

std::string pad_right(std::string_view text, std::size_t width) {
  const std::size_t length = utf8_length(text);
  return std::string(text) + std::string(width > length ? width - length : 0, ' ');
}

std::string lower_case(std::string_view text) {
  std::string result(text);
  for (char& c : result) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return result;
}

bool matches_glob(std::string_view pattern, std::string_view text) {
  std::size_t p = 0;
  std::size_t t = 0;
  std::size_t star = std::string_view::npos;  // the last one met, and where its text ends
  std::size_t end = 0;
  while (t < text.size()) {
    if (p < pattern.size() && pattern[p] == '*') {
      star = p++;
      end = t;
    } else if (p < pattern.size() && (pattern[p] == '?' || pattern[p] == text[t])) {
      ++p;
      ++t;
    } else if (star != std::string_view::npos) {
      p = star + 1;
      t = ++end;
    } else {
      return false;
    }
  }
  while (p < pattern.size() && pattern[p] == '*') ++p;
  return p == pattern.size();
}

std::string capitalized(std::string text) {
  if (!text.empty()) text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string counted(std::int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string key_in_words(std::string_view key) {
  std::string words(key);
  std::ranges::replace(words, '_', ' ');
  return words;
}

std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::size_t diagonal = row[0];
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, replaced});
    }
  }
  return row[b.size()];
}

std::optional<std::string_view> nearest(std::string_view word,
                                        std::span<const std::string_view> known,
                                        std::size_t most_changes) {
  std::optional<std::string_view> best;
  std::size_t fewest = most_changes + 1;
  for (const std::string_view candidate : known) {
    const std::size_t changes = edit_distance(word, candidate);
    if (changes >= fewest || changes >= candidate.size()) continue;
    fewest = changes;
    best = candidate;
  }
  return best;
}

std::string did_you_mean(std::string_view word, std::span<const std::string_view> known) {
  const auto meant = nearest(word, known);
  return meant ? fmt::format("; did you mean \"{}\"?", *meant) : "";
}

namespace {

/// A name around its last number.
struct NumberedName {
  std::string_view text;
  std::string family;  ///< the text without the number; empty if it has none
  std::int64_t number = 0;

  explicit NumberedName(std::string_view name) : text(name) {
    constexpr std::string_view kDigits = "0123456789";
    constexpr std::size_t kMostDigits = 15;
    const std::size_t last = name.find_last_of(kDigits);
    if (last == std::string_view::npos || name.contains(' ')) return;
    const std::size_t first = name.find_last_not_of(kDigits, last) + 1;
    if (last - first >= kMostDigits) return;

    family = fmt::format("{} {}", name.substr(0, first), name.substr(last + 1));
    for (const char digit : name.substr(first, last + 1 - first))
      number = 10 * number + (digit - '0');
  }
};

struct NameRun {
  std::string text;
  std::size_t size = 1;
};

/// The names of one family. Empty unless they have a run that is worth its two ends.
std::vector<NameRun> runs_in(std::vector<NumberedName> names) {
  constexpr std::size_t kShortestRun = 4;
  // An operator restarts its pods in descending order, which the reader should still see.
  const bool descends = std::ranges::is_sorted(names, std::greater<>(), &NumberedName::number);
  if (!descends) std::ranges::stable_sort(names, {}, &NumberedName::number);

  std::vector<NameRun> runs;
  for (std::size_t first = 0; first < names.size();) {
    std::size_t end = first + 1;
    while (end < names.size() && names[end].number == names[end - 1].number + (descends ? -1 : 1))
      ++end;
    if (end - first < kShortestRun) end = first + 1;
    runs.push_back({std::string(names[first].text), end - first});
    if (end - first > 1) runs.back().text += fmt::format(" to {}", names[end - 1].text);
    first = end;
  }
  if (runs.size() == names.size()) runs.clear();
  return runs;
}

/// The runs of a family take the place of its first name. All other names keep their order.
std::vector<NameRun> name_runs(std::span<const std::string> names) {
  const std::vector<NumberedName> numbered(names.begin(), names.end());
  std::map<std::string_view, std::vector<NumberedName>> families;
  for (const NumberedName& name : numbered) {
    if (!name.family.empty()) families[name.family].push_back(name);
  }
  std::map<std::string_view, std::vector<NameRun>> folded;
  for (const auto& [family, members] : families) {
    if (auto runs = runs_in(members); !runs.empty()) folded.emplace(family, std::move(runs));
  }

  std::vector<NameRun> all;
  for (const NumberedName& name : numbered) {
    const auto runs = folded.find(name.family);
    if (runs == folded.end()) {
      all.push_back({std::string(name.text)});
    } else {
      std::ranges::move(std::exchange(runs->second, {}), std::back_inserter(all));
    }
  }
  return all;
}

}  // namespace

std::string listed(std::span<const std::string> names, std::size_t shown) {
  const std::vector<NameRun> runs = name_runs(names);
  std::string text;
  std::size_t rest = names.size();
  for (std::size_t i = 0; i < std::min(shown, runs.size()); ++i) {
    text += (i == 0 ? "" : ", ") + runs[i].text;
    rest -= runs[i].size;
  }
  return rest == 0 ? text : fmt::format("{} and {} more", text, rest);
}

}  // namespace ballast
