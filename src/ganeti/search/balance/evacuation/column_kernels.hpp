// SPDX-License-Identifier: BSD-2-Clause
// The inner loops of the evacuation screen: the deviation of a column in which one value changes.
#pragma once

#include <array>
#include <cstddef>
#include <span>

#include "ballast/ganeti/score/running.hpp"

namespace ballast::ganeti::fast {

/// Adds to `estimates[t]` the weighted deviation with `before[t]` replaced by `after[t]`, by the
/// update rule of Running.
void add_estimates(const Running::Aggregate& now, double weight, std::span<const double> before,
                   const double* after, double* estimates);

/// Several replacements in one column, each evaluated alone in a lane of the vector registers.
struct ReplacementBatch {
  static constexpr std::size_t kSize = 16;
  using Lanes = std::array<double, kSize>;
  std::size_t size = 0;  ///< the lanes in use
  Lanes position{};
  Lanes value{};
  // The results.
  Lanes sum{};
  Lanes variance{};
  Lanes deviation{};
};
/// Sums from left to right as htools does, so the results are exact to the last bit.
void sum_batch(std::span<const double> column, ReplacementBatch& batch);

}  // namespace ballast::ganeti::fast
