// SPDX-License-Identifier: BSD-2-Clause
// What users of a cluster feel: instances that are down or restarted, and a lack of N+1 memory.
#pragma once

#include <map>

#include "ballast/ganeti/search/balance/balance.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti {

/// A node that is merely drained, or offline through -O, still reports its memory.
inline bool is_down(const Node& node) {
  return node.is_offline && !node.is_drained && node.total_mem <= 0;
}

/// Whether the instance should run, but its primary node in this placement is down.
bool is_down(const Cluster& cluster, InstanceId id, const Placement& at);

/// Whether the step starts an instance that is down on another node.
bool is_recovery(const Cluster& cluster, const BalanceStep& step);

/// Whether the instance was down in the snapshot, and an earlier step has started it at this place.
bool is_recovered(const Cluster& cluster, InstanceId id, const Placement& at);

/// None unless an instance is still down after a plan. The advice is left out if none can move.
std::optional<plan::Warning> still_down_warning(const Cluster& cluster, const State& after,
                                                const Part& part, std::string_view advice = {});

/// Whether a move from a node that is up interrupts the instance, once it runs.
inline bool cannot_migrate(const Instance& instance) {
  const bool is_live =
      instance.migration == Migration::Unknown || instance.migration == Migration::Live;
  return instance.uses_memory() && (!is_live || instance.is_shut_down_by_move() ||
                                    instance.status == InstanceStatus::ErrorWrongNode);
}

/// The MiB that the node lacks to pass N+1; 0 if it passes or is offline.
std::int64_t n1_shortfall(const Node& node, const NodeState& state);

/// The nodes whose shortfall a move deepens, each with the deepest that it gets. That can be while
/// the instance passes through its secondary node.
std::map<NodeId, std::int64_t> deepened_shortfalls(const Cluster& cluster, const State& state,
                                                   InstanceId id, Move move);

/// The MiB that the move adds to these shortfalls.
std::int64_t added_shortfall(const Cluster& cluster, const State& state, InstanceId id, Move move);

/// No copy starts before the recoveries that precede all copies are done. For each node that is
/// down, this gives the index of the last of them, by the node's id.
std::map<NodeId, std::size_t> first_recoveries(const Cluster& cluster,
                                               const std::vector<BalanceStep>& steps);

}  // namespace ballast::ganeti
