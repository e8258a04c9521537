// SPDX-License-Identifier: BSD-2-Clause
// The harm that a step can do, and the orders and greedy plans that avoid it.
#pragma once

#include "ganeti/balance/short_way.hpp"
#include "ganeti/failover/takeovers.hpp"
#include "ganeti/optimizer/order.hpp"
#include "ganeti/planning/move_costs.hpp"

namespace ballast::ganeti {

/// The damage that a move does, from the least to the worst.
enum class Harm : std::uint8_t {
  None,
  DeepensN1,  ///< for an instance on an offline node, which may be its only way out
  /// It copies while its instance or its source is down, interrupts an instance or nearly fills a
  /// storage unit without need, or deepens an N+1 shortfall for another instance.
  Forbidden,
};

/// Rejects what is_needless_interruption() names. The cluster must outlive the filter.
MoveFilter without_needless_interruptions(const Cluster& cluster);

/// Whether a move of this kind copies while its instance or its source is down. An instance that is
/// down starts in a step of its own, and can then migrate live.
bool is_unsafe_copy(const Cluster& cluster, InstanceId id, MoveKind kind, const Placement& before);

/// With BalanceOptions::ignore_soft_errors, shortfalls may grow.
Harm harm_of(const OrderTask& task, const State& state, InstanceId id, Move move);

/// Accepts the moves without harm. What the task refers to must outlive the filter.
MoveFilter harmless_moves(const OrderTask& task);

/// The harm of all steps, also where it was the only way.
struct PlanHarm {
  std::int64_t unsafe_copies = 0;  ///< including the starts that come only after a copy
  std::int64_t interruptions = 0;
  std::int64_t shortfall_mib = 0;   ///< that they add to what the nodes lack for N+1
  std::int64_t lost_takeovers = 0;  ///< nodes whose failure would strand an instance at some point
  std::int64_t filled_units = 0;
};
PlanHarm harm_of_steps(const OrderTask& task, const std::vector<BalanceStep>& steps);

struct HarmlessOrder {
  std::vector<BalanceStep> steps;  ///< valid, but without scores
  std::vector<MoveSequence> stuck;
};

/// As many of the blocks as it can order so that no step does harm. A block is one move, or joined
/// moves. No instance may be in two blocks.
HarmlessOrder harmless_order(const OrderTask& task, std::vector<MoveSequence> blocks);

/// A step also deepens N+1 if it adds to what these strand. Without shared storage and placement
/// rules, they watch no node, because the shortfalls cover the memory. Neither do they if soft
/// errors are ignored.
Takeovers guarded_takeovers(const OrderTask& task, const State& state);

/// The greedy plan if no step may do harm, except as the last resort of a drain. It is `greedy`
/// itself if that does none.
BalanceResult harmless_plan(const OrderTask& task, const BalanceResult& greedy);

/// The number of steps before the first move, or the first joined moves, with more harm than this.
std::size_t steps_within(const OrderTask& task, const std::vector<BalanceStep>& steps, Harm most);

}  // namespace ballast::ganeti
