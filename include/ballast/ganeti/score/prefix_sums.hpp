// SPDX-License-Identifier: BSD-2-Clause
// A sum from left to right, and to the last bit what it would be with a few other terms, mostly
// without adding the rest again. docs/internals/screens.md, 6, has the proof.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace ballast::ganeti {

class PrefixSums {
 public:
  struct Replacement {
    std::size_t position;  ///< among the terms, from 0
    double term;
  };

  /// Any numbers, fewer than 2^32; it is quick where none is below 0.
  explicit PrefixSums(std::vector<double> terms);

  /// Positions ascend, and none comes twice.
  [[nodiscard]] double sum_with(std::span<const Replacement> replacements) const;

 private:
  [[nodiscard]] double continued(double sum, std::size_t from, std::size_t to) const;
  [[nodiscard]] std::size_t end_of_leap(double sum, std::size_t from, std::size_t to) const;

  std::vector<std::uint32_t> index_;  ///< position -> how many of terms_ stand before it
  std::vector<double> terms_;         ///< all but the zeros
  std::vector<double> before_;        ///< the sum before each of them, and that of all
  // Indices into terms_, and last their number.
  std::vector<std::size_t> crossings_;  ///< the sum falls, or leaves its binade
  std::vector<std::size_t> halves_;     ///< half a unit in the last place is rounded
};

}  // namespace ballast::ganeti
