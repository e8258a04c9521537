// SPDX-License-Identifier: BSD-2-Clause
// The failure simulation: where the instances of failed nodes start. A recovery, the N+1 verdict,
// hbal --minimize and hcheck --what-if all ask here. docs/internals/search.md has the method.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "ganeti/model/move.hpp"

namespace ballast::ganeti {

struct Outage {
  std::vector<InstanceId> down;  ///< Instances that a rule keeps together with these go along.
  /// The online nodes for instances on shared storage. A DRBD instance can only use its secondary.
  std::span<const NodeId> hosts;
  /// A condition besides memory, storage units and the hard placement rules; may be empty.
  std::function<bool(InstanceId, NodeId)> may_use{};
  /// Running instances that may migrate to make room. No rule may keep them together with others.
  std::vector<InstanceId> migratable{};
  bool uses_minmem = false;
  bool needs_all = false;  ///< The search ends once it is clear that some instance stays down.
  /// The search gives up after this many tried moves without progress.
  std::int64_t patience = 20'000;
  /// Of the ways that start as many instances, one with few exclusion conflicts is searched.
  bool avoids_conflicts = false;
};

struct Restart {
  InstanceId instance;
  Move move;
};

/// The memory that the node can give to instances that start there.
inline std::int64_t usable_mib(const Cluster& cluster, const State& state, NodeId node) {
  return unallocated_mem(cluster[node], state[node]) - cluster[node].memory_reserve;
}

/// The conditions for a start besides memory and the places of other instances.
bool is_suitable_host(const Cluster& cluster, const State& state, InstanceId id, NodeId target);

/// Failovers and migrations, in a valid order, that start as many instances as the search can.
std::vector<Restart> find_restarts(const Cluster& cluster, const State& state,
                                   const Outage& outage);

/// The move that makes `node` the primary node without a copy.
inline Move failover_to(const Instance& instance, NodeId node) {
  return has_secondary(instance.disk_template) ? Move{MoveKind::Failover, {}}
                                               : Move{MoveKind::FailoverToAny, node};
}

}  // namespace ballast::ganeti
