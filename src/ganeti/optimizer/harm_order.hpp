// SPDX-License-Identifier: BSD-2-Clause
// The greedy searches that put harm before the score, on which hbal --minimize builds.
#pragma once

#include "ballast/ganeti/optimizer/order.hpp"
#include "ganeti/allocate/restarts.hpp"

namespace ballast::ganeti {

/// The damage that a move does, from the least to the worst.
enum class Harm : std::uint8_t {
  None,
  DeepensN1,  ///< for an instance on an offline node, which may be its only way out
  /// It copies while its instance or its source is down, interrupts an instance or nearly fills a
  /// storage unit without need, or deepens an N+1 shortfall for another instance.
  Forbidden,
};

/// An instance that cannot migrate live may be interrupted once, to leave an offline node or to
/// lower an N+1 shortfall.
bool is_needless_interruption(const Cluster& cluster, const State& state, InstanceId id, Move move);

/// With BalanceOptions::ignore_soft_errors, shortfalls may grow.
Harm harm_of(const OrderTask& task, const State& state, InstanceId id, Move move);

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
