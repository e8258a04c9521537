// SPDX-License-Identifier: BSD-2-Clause
// The recovery from crashed nodes (Node::has_crashed). It does not look at the score.
#pragma once

#include "ballast/plan.hpp"
#include "ganeti/balance/balance.hpp"

namespace ballast::ganeti {

/// Whether the primary or the secondary node has crashed.
bool is_on_crashed_node(const Cluster& cluster, const Placement& at);

/// Starts the instances that are down, fails over the stopped ones, and restores the mirrors. The
/// steps may exceed soft limits. With `evacuation` or `restricted_migration`, no instance migrates
/// to make room.
BalanceResult recover(const Cluster& cluster, const State& start, const Part& part,
                      const BalanceOptions& options);

/// Whether the instance is down or lacks a mirror because of a crash.
bool needs_recovery(const Cluster& cluster, InstanceId id, const Placement& at);

/// Why the instance is still on a crashed node in the state after a recovery.
plan::Blocked why_unrecovered(const Cluster& cluster, const State& state, const Part& part,
                              const BalanceOptions& options, InstanceId id);

}  // namespace ballast::ganeti
