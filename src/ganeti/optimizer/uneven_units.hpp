// SPDX-License-Identifier: BSD-2-Clause
// Storage units that the greedy search cannot even out.
//
// If all nodes have about the same number of instances, every single move raises the score, however
// unevenly a unit is filled. Only exchanges help. The other searches take their budget or their
// goal from the greedy plan, so they would not look for these. This one takes its budget from the
// data that must leave the fuller nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <tl/expected.hpp>
#include <vector>

#include "ballast/ganeti/optimizer/improve.hpp"
#include "ballast/ganeti/optimizer/order.hpp"
#include "ballast/ganeti/planning/builder.hpp"

namespace ballast::ganeti {

/// The used shares of a unit on the online nodes that have it, from 0 to 1.
struct UnitSpread {
  StorageKeyId unit;
  NodeId fullest{};
  NodeId emptiest{};
  double most = 0;
  double least = 0;
  double excess = 0;        ///< the mean share by which a node exceeds the average
  double excess_disks = 0;  ///< the same for all nodes together, in DRBD disks of average size
};

/// Empty without storage lists.
std::vector<UnitSpread> unit_spreads(const Cluster& cluster, const State& state, const Part& part);

/// When a unit is worth copying disks for.
struct Unevenness {
  double most;
  double difference;
  /// A step, and a copy of average size, each cost this share of what a step is expected to gain.
  double price;

  [[nodiscard]] bool is_reached_by(const UnitSpread& spread) const {
    return spread.excess_disks > 0 && spread.most >= most &&
           spread.most - spread.least >= difference;
  }
};
inline constexpr Unevenness kUneven{.most = 0, .difference = 0.2, .price = 0.15};
/// A nightly job must not copy for a unit that is far from full, or for the last few points.
inline constexpr Unevenness kUnevenAndFilling{.most = 0.85, .difference = 0.3, .price = 0.5};

enum class NotEvened : std::uint8_t { NoExchange, ExceedsWindow };

/// `stalled` is the final state of the plan that would be used otherwise. The result fits into the
/// window, scores no worse, and evens out a unit that is uneven in that state.
tl::expected<ImproveResult, NotEvened> even_out_units(const OrderTask& task, const State& stalled,
                                                      Unevenness threshold, const Window& window,
                                                      ImproveOptions search, const Clock& clock);

/// The same for --search, if the greedy plan copies nothing or gains little.
std::optional<ImproveResult> even_out_beyond_greedy(const OrderTask& task, const Window& window,
                                                    const ImproveOptions& search,
                                                    const Clock& clock);

}  // namespace ballast::ganeti
