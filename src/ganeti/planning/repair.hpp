// SPDX-License-Identifier: BSD-2-Clause
// What the parts of the search for a mending plan share.
#pragma once

#include "ballast/ganeti/balance/short_way.hpp"
#include "ballast/ganeti/planning/repair.hpp"

namespace ballast::ganeti {

/// Up to so many a search can afford to be thorough.
inline constexpr std::size_t kFewNodes = 40;

struct MendTask {
  const Cluster& cluster;
  const Part& part;
  const BalanceOptions& options;
  const Goal& goal;

  [[nodiscard]] Deficit total(const State& state) const;
  /// What the move adds to the total; none where it makes a node worse.
  [[nodiscard]] std::optional<Deficit> change(const State& state, InstanceId id,
                                              const MoveEffect& effect) const;
  /// By how much breaches of priced rules cost more.
  [[nodiscard]] double price(const State& state, InstanceId id, const MoveEffect& effect) const;
  /// How many steps the options allow behind that many.
  [[nodiscard]] std::size_t steps_left(std::size_t made) const;
};

}  // namespace ballast::ganeti
