// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/failover/outages.hpp"

#include <algorithm>

#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/node_checks.hpp"

namespace ballast::ganeti {

bool is_down(const Cluster& cluster, InstanceId id, const Placement& at) {
  const Instance& instance = cluster[id];
  const Node& node = cluster[at.primary];
  return instance.uses_memory() &&
         (is_down(node) || (node.is_offline && instance.is_node_reported_down()));
}

std::int64_t n1_shortfall(const Node& node, const NodeState& state) {
  if (node.is_offline) return 0;
  // A node passes only with more memory than it reserves.
  return std::max<std::int64_t>(0, state.reserved_mem - unallocated_mem(node, state) + 1);
}

bool is_needless_interruption(const Cluster& cluster, const State& state, InstanceId id,
                              Move move) {
  const NodeId primary = state[id].primary;
  if (!needs_restart(cluster[id], state[id], after(state[id], move))) return false;
  if (move.kind == MoveKind::ReplacePrimary) return true;
  if (cluster[primary].is_offline) return false;
  const std::int64_t shortfall = n1_shortfall(cluster[primary], state[primary]);
  if (shortfall == 0) return true;
  const auto effect = evaluate_unchecked(cluster, state, id, move);
  return !effect || std::ranges::none_of(changed_nodes(*effect), [&](const auto& changed) {
    return changed.node == primary && n1_shortfall(cluster[primary], changed.state) < shortfall;
  });
}

}  // namespace ballast::ganeti
