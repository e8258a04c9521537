// SPDX-License-Identifier: BSD-2-Clause
// Numbers in text, and the limits of doubles.
#pragma once

#include <charconv>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

namespace ballast {

inline constexpr double kInfinity = std::numeric_limits<double>::infinity();
/// The most by which one rounding changes a double, as a share of it.
inline constexpr double kUlp = std::numeric_limits<double>::epsilon() / 2;

constexpr double as_double(std::int64_t value) { return static_cast<double>(value); }

/// 0 to 9, whatever the locale.
constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }

/// All of `text` as a decimal number; none where anything is left over ("12x", " 1", "+1") or T
/// cannot hold it.
template <class T>
std::optional<T> parse_number(std::string_view text) {
  T value{};
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  if (error != std::errc{} || stop != end) return std::nullopt;
  return value;
}

/// The same, and none for what is below 0.
template <class T>
std::optional<T> parse_count(std::string_view text) {
  const std::optional<T> value = parse_number<T>(text);
  if (value && *value < 0) return std::nullopt;
  return value;
}

}  // namespace ballast
