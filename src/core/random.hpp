// SPDX-License-Identifier: BSD-2-Clause
// Random numbers that are the same everywhere: the standard distributions differ between libraries.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

namespace ballast {

/// splitmix64; the whole state is one number, so a seed is a full description of what follows.
class Random {
 public:
  explicit Random(std::uint64_t seed) : state_(seed) {}

  std::uint64_t next() {
    state_ += 0x9E3779B97F4A7C15ULL;
    std::uint64_t z = state_;
    z = (z ^ (z >> 30U)) * 0xBF58476D1CE4E5B9ULL;
    z = (z ^ (z >> 27U)) * 0x94D049BB133111EBULL;
    return z ^ (z >> 31U);
  }
  /// Uniform in [0, bound). Precondition: bound > 0.
  std::uint64_t below(std::uint64_t bound);
  /// Uniform in [low, high]. Precondition: low <= high.
  std::int64_t between(std::int64_t low, std::int64_t high);
  /// Uniform in [0, 1).
  double unit() { return static_cast<double>(next() >> 11U) * 0x1.0p-53; }
  /// Nearly uniform in [0, count), without a division. Precondition: 0 < count <= 2^32.
  std::size_t index(std::size_t count) { return (next() >> 32U) * count >> 32U; }
  /// True with probability `percent` / 100.
  bool chance(unsigned percent) { return below(100) < percent; }
  /// Unlike std::shuffle, this gives the same order with every standard library.
  template <class List>
  void shuffle(List& items) {
    for (std::size_t i = items.size(); i > 1; --i) std::swap(items[i - 1], items[index(i)]);
  }

 private:
  std::uint64_t state_;
};

}  // namespace ballast
