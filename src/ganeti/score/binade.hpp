// SPDX-License-Identifier: BSD-2-Clause
// The doubles from one power of two up to the next: all multiples of one unit in the last place.
#pragma once

#include <bit>
#include <cstdint>
#include <limits>

namespace ballast::ganeti {

/// The power of two at or below |x|; 0 for what is too small to have one, infinite for what is not
/// finite.
inline double binade_of(double x) {
  constexpr std::uint64_t kExponent = 0x7FF0000000000000U;
  return std::bit_cast<double>(std::bit_cast<std::uint64_t>(x) & kExponent);
}

inline bool is_in_binade(double x, double bottom) { return x >= bottom && x < 2 * bottom; }

inline double half_unit_of(double bottom) {
  return bottom * (std::numeric_limits<double>::epsilon() / 2);
}

inline bool has_odd_units(double x) { return (std::bit_cast<std::uint64_t>(x) & 1U) != 0; }

}  // namespace ballast::ganeti
