// SPDX-License-Identifier: BSD-2-Clause
// What the users of a cluster feel: instances that are down or interrupted, and a lack of N+1
// memory.
#pragma once

#include <cstdint>

#include "ganeti/model/move.hpp"

namespace ballast::ganeti {

/// Whether the instance should run, but its primary node in this placement is down.
bool is_down(const Cluster& cluster, InstanceId id, const Placement& at);

/// Whether a move from a node that is up interrupts the instance, once it runs.
inline bool cannot_migrate(const Instance& instance) {
  const bool is_live =
      instance.migration == Migration::Unknown || instance.migration == Migration::Live;
  return instance.uses_memory() && (!is_live || instance.is_shut_down_by_move() ||
                                    instance.status == InstanceStatus::ErrorWrongNode);
}

/// Whether the instance must restart to get from one placement to the other.
inline bool needs_restart(const Instance& instance, const Placement& from, const Placement& to) {
  return cannot_migrate(instance) && to.primary != from.primary;
}

/// The MiB that the node lacks to pass N+1; 0 if it passes or is offline.
std::int64_t n1_shortfall(const Node& node, const NodeState& state);

/// An instance that cannot migrate live may be interrupted once, to leave an offline node or to
/// lower an N+1 shortfall.
bool is_needless_interruption(const Cluster& cluster, const State& state, InstanceId id, Move move);

}  // namespace ballast::ganeti
