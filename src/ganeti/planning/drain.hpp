// SPDX-License-Identifier: BSD-2-Clause
// A drain as a packing problem. The greedy plan takes the move with the best score first, and can
// use up the only space that a later instance fits into.
//
// Here the instances of the drained nodes, including plain ones, go to the nodes that the Placer
// ranks first, the largest instance first. If one stays or a goal is missed, a large neighbourhood
// search repairs the plan: it takes a few instances out, and places them again in another order.
// Every plan on the way consists of valid steps, and no step leaves a node shorter of N+1 memory.
// The search of --repair comes last, because it can also move what a rule keeps together.
#pragma once

#include <functional>
#include <optional>

#include "ganeti/balance/balance.hpp"
#include "ganeti/planning/move_costs.hpp"

namespace ballast::ganeti {

struct DrainTask {
  const Cluster& cluster;
  const State& start;
  const Part& part;
  const BalanceOptions& options;  ///< with `evacuation`, so that no other instance moves
  /// The known plan is the result of an optimization, and gives way only for the sake of a goal.
  bool is_optimized = false;
  /// Whether steps keep the limits on data and time; may be empty.
  std::function<bool(const std::vector<BalanceStep>&)> fits{};
  MoveFilter may_make{};  ///< may be empty
};

/// A plan to use instead of `known`, if one is found. It is never further from the goals. The moves
/// of plain and file instances come last; without their option, it only leaves room for them.
std::optional<BalanceResult> better_drain(const DrainTask& task, const BalanceResult& known);

}  // namespace ballast::ganeti
