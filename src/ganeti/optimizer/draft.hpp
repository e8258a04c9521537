// SPDX-License-Identifier: BSD-2-Clause
// A draft of the end state by prices: sweep after sweep each instance takes the cheapest of a few
// spots, with some chance in it. Prices carry across the whole cluster what a walk only finds by
// luck, so the work for an instance does not grow with the nodes. The last unevenness, and the
// exact limits, are left to a walk. docs/internals/search.md has the reasons.
#pragma once

#include <cmath>

#include "ganeti/optimizer/walk.hpp"

namespace ballast::ganeti {

/// From the first sweep to the last, by equal factors.
struct Course {
  double first;
  double last;
  [[nodiscard]] double at(double progress) const {
    return first * std::pow(last / first, progress);
  }
};

struct Temper {
  Course temperature;    ///< of what a usual instance changes
  Course give;           ///< see NodePrices::follow
  Course largest_entry;  ///< this and the next: see ReservePrices::set_weights
  Course next_entry;
};
// Found by trying on the clusters of the benchmark.
/// Better where the reserve is most of the score: with many nodes.
inline constexpr Temper kFirm{{0.24, 0.007}, {5, 1}, {0.5, 1}, {0.6, 0.15}};
/// Better where the numbers of instances are, and where steps are plenty.
inline constexpr Temper kSupple{{0.14, 0.001}, {12, 2.2}, {0.8, 1}, {0.62, 0.2}};

struct Drafted {
  Prices tolls;  ///< at which about as much is used as the limits allow
  std::int64_t trials = 0;
};

/// Moves `ends` on from where it is. A trial is one instance's choice. What is wrong (`faults`,
/// `walls`) is not sought to be mended, and only grows where that pays.
Drafted draft(EndState& ends, const WalkOptions& options, const Temper& temper, std::uint64_t seed,
              const Clock& clock);

}  // namespace ballast::ganeti
