// SPDX-License-Identifier: BSD-2-Clause
// Numbers, sizes and durations as text.
#pragma once

#include <charconv>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "ballast/value.hpp"

namespace ballast {

// Decimals as the reference prints them: rounded half to even on the shortest decimal digits that
// read back as the same double, not on the binary value. printf would differ (fixed(0.1245, 3) is
// "0.124").

/// Exactly `decimals` digits after the point (none and no point for 0). NaN, Infinity, -Infinity
/// are written so.
std::string fixed(double value, int decimals);
inline std::string rounded(double value) { return fixed(value, 0); }

/// Fixed notation with all shortest digits and at least one on each side of the point: "1.0",
/// "0.05".
std::string plain(double value);

/// Six decimals; scientific ("2.500000e-2") unless 0 or 0.1 <= |value| < 10^7.
std::string general6(double value);

/// All digits; scientific ("5.0e-2", "1.0e8") unless 0 or 0.1 <= |value| < 10^7.
std::string shown(double value);

}  // namespace ballast

// Numbers in text, and the limits of doubles.

// The C++ library of macOS has std::from_chars only for integers.
#ifndef __cpp_lib_to_chars
#include <fast_float/fast_float.h>
#endif

namespace ballast {

inline constexpr double kInfinity = std::numeric_limits<double>::infinity();
/// The most by which one rounding changes a double, as a share of it.
inline constexpr double kUlp = std::numeric_limits<double>::epsilon() / 2;

constexpr double as_double(std::int64_t value) { return static_cast<double>(value); }

/// 0 to 9, whatever the locale.
constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }

/// std::from_chars, for floating-point types on every system. With `is_fixed`, an exponent is not
/// part of the number.
template <class T>
std::from_chars_result number_from_chars(const char* first, const char* last, T& value,
                                         bool is_fixed = false) {
  if constexpr (std::is_integral_v<T>) {
    return std::from_chars(first, last, value);
  } else {
#ifdef __cpp_lib_to_chars
    namespace library = std;
#else
    namespace library = fast_float;
#endif
    const auto read = library::from_chars(
        first, last, value,
        is_fixed ? library::chars_format::fixed : library::chars_format::general);
    return {read.ptr, read.ec};
  }
}

/// All of `text` as a decimal number; none where anything is left over ("12x", " 1", "+1") or T
/// cannot hold it.
template <class T>
std::optional<T> parse_number(std::string_view text) {
  T value{};
  const char* end = text.data() + text.size();
  const auto [stop, error] = number_from_chars(text.data(), end, value);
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

namespace ballast {

// Sizes and durations as all texts for people write them.

/// "1.5 GiB" from 1 GiB on, else "512.0 MiB".
std::string size_text(std::int64_t bytes);

/// "2 d 3 h", "1 h 5 min", "4 min 20 s", "7 s": the two largest units.
std::string duration_text(std::int64_t seconds);

inline constexpr std::int64_t kBytesPerMib = std::int64_t{1} << 20U;

/// MiB as a whole number of bytes; where that is too large for one, a decimal.
Value bytes_of(std::int64_t mib);
Value bytes_of(double mib);

}  // namespace ballast
