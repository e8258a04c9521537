// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/planning/room_bound.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <vector>

#include "ganeti/model/node_ops.hpp"

namespace ballast::ganeti {
namespace {

constexpr std::size_t kNeverEnough = std::numeric_limits<std::uint32_t>::max();

/// The free MiB of a node: its memory first, and then its local disk space.
std::vector<std::int64_t> free_amounts(const Cluster& cluster, NodeId node,
                                       const NodeState& state) {
  std::vector<std::int64_t> amounts{unallocated_mem(cluster[node], state)};
  if (!cluster.has_storage) amounts.push_back(state.free_disk);
  for (const Capacity& unit : state.capacities) {
    if (cluster.has_storage && !unit.is_shared) amounts.push_back(unit.free_mib + unit.excess_mib);
  }
  return amounts;
}

/// How many instances must leave a node before it can be the primary.
struct LeastDepartures {
  std::size_t for_memory = 0;
  std::size_t for_disks = 0;
};

LeastDepartures least_departures(const Cluster& cluster, const State& state, NodeId node,
                                 const Instance& wanted) {
  const std::vector<std::int64_t> now = free_amounts(cluster, node, state[node]);
  NodeState trial = state[node];
  add_primary(cluster, node, trial, {InstanceId(), &wanted, {node, NodeId(), 0}, true},
              Checks::None);
  const std::vector<std::int64_t> with_wanted = free_amounts(cluster, node, trial);

  std::vector<std::vector<std::int64_t>> gains(now.size());
  const auto note_gains = [&](InstanceId id, const auto& remove) {
    trial = state[node];
    remove(cluster, node, trial, InstanceRef{id, &cluster[id], state[id]});
    const std::vector<std::int64_t> without = free_amounts(cluster, node, trial);
    for (std::size_t r = 0; r < now.size(); ++r) gains[r].push_back(without[r] - now[r]);
  };
  // What the same request has placed before may have no index, and then never moves.
  const auto is_known = [&](InstanceId id) { return id.index() < cluster.instances.size(); };
  for (const InstanceId id : state[node].primaries) {
    if (is_known(id)) note_gains(id, remove_primary);
  }
  for (const InstanceId id : state[node].secondaries) {
    if (is_known(id)) note_gains(id, remove_secondary);
  }

  LeastDepartures least;
  for (std::size_t r = 0; r < now.size(); ++r) {
    if (with_wanted[r] >= now[r]) continue;
    std::ranges::sort(gains[r], std::greater());
    std::int64_t left = with_wanted[r];
    std::size_t count = 0;
    for (; left < 0 && count < gains[r].size(); ++count) left += gains[r][count];
    std::size_t& departures = r == 0 ? least.for_memory : least.for_disks;
    departures = std::max(departures, left < 0 ? kNeverEnough : count);
  }
  return least;
}

}  // namespace

bool may_make_room(const Cluster& cluster, const State& state, std::span<const NodeId> hosts,
                   const Instance& wanted, std::size_t most_moves) {
  std::vector<LeastDepartures> nodes;
  for (const NodeId node : hosts) nodes.push_back(least_departures(cluster, state, node, wanted));
  std::ranges::sort(nodes, {}, &LeastDepartures::for_disks);

  // A move takes disks off one node only, so the departures of a pair add up.
  const bool is_pair = has_secondary(wanted.disk_template);
  if (is_pair && nodes.size() < 2) return false;
  for (std::size_t primary = 0; primary < nodes.size(); ++primary) {
    const std::size_t for_secondary = is_pair ? nodes[primary == 0 ? 1 : 0].for_disks : 0;
    if (std::max(nodes[primary].for_memory, nodes[primary].for_disks + for_secondary) <= most_moves)
      return true;
  }
  return false;
}

}  // namespace ballast::ganeti
