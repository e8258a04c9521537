// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/lookup.hpp"

#include <algorithm>
#include <iterator>

namespace ballast::ganeti {

std::vector<Part> parts_of(const Cluster& cluster, const State& state) {
  std::vector<Part> parts(cluster.groups.size());
  for (const NodeId node : node_ids(cluster))
    parts[cluster[node].group.index()].nodes.push_back(node);
  for (const InstanceId id : instance_ids(cluster)) {
    const NodeId primary = state[id].primary;
    if (!primary.is_none()) parts[cluster[primary].group.index()].instances.push_back(id);
  }
  std::vector<Part> result;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (parts[i].nodes.empty()) continue;
    parts[i].group = GroupId(i);
    result.push_back(std::move(parts[i]));
  }
  return result;
}

Part part_of(const Cluster& cluster, const State& state, GroupId group) {
  Part part{group, {}, {}};
  for (const NodeId node : node_ids(cluster)) {
    if (cluster[node].group == group) part.nodes.push_back(node);
  }
  for (const InstanceId id : instance_ids(cluster)) {
    const NodeId primary = state[id].primary;
    if (!primary.is_none() && cluster[primary].group == group) part.instances.push_back(id);
  }
  return part;
}

Part whole_part(const Cluster& cluster) {
  Part part;
  std::ranges::copy(node_ids(cluster), std::back_inserter(part.nodes));
  std::ranges::copy(instance_ids(cluster), std::back_inserter(part.instances));
  return part;
}

void keep_first_nodes(Cluster& cluster, State& state, std::size_t count) {
  assert(count <= cluster.nodes.size());
  cluster.nodes.resize(count);
  state.nodes.resize(count);
  for (PlacementRule& rule : cluster.rules.list) {
    if (!rule.allowed.empty()) rule.allowed.resize(count);
    if (!rule.domain.empty()) rule.domain.resize(count);
  }
}

Cluster with_free_memory_of(Cluster cluster, const State& state) {
  for (std::size_t i = 0; i < cluster.nodes.size(); ++i) {
    Node& node = cluster.nodes[i];
    // A node that is down reports nothing, whatever leaves it.
    if (node.total_mem <= 0) continue;
    node.free_mem = recorded_free_mem(node, state.nodes[i]) - state.nodes[i].lost_mem;
    // An instance that starts with less than its maxmem takes only what is there.
    if (cluster.is_recovering) node.free_mem = std::max<std::int64_t>(0, node.free_mem);
  }
  return cluster;
}

}  // namespace ballast::ganeti
