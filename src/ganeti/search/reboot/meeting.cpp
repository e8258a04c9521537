// SPDX-License-Identifier: BSD-2-Clause
#include "meeting.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "ballast/ganeti/rules/placement_rules.hpp"

namespace ballast::ganeti {
namespace {

/// What would keep one of them from running on its secondary. Nothing is changed.
std::optional<NotThere> refused_failover(RebootScene& scene, const std::vector<InstanceId>& all,
                                         NodeId to) {
  const RebootScene::Mark before = scene.mark();
  std::optional<NotThere> refused;
  for (const InstanceId one : all) {
    if (refused || scene.placement(one).secondary.is_none()) continue;
    if (auto no = scene.fail_over(one, true)) refused = NotThere{to, one, no};
  }
  scene.take_back(before);
  return refused;
}

}  // namespace

std::vector<NodeId> mirror_nodes(const Cluster& cluster, const RebootScene& scene,
                                 const std::vector<InstanceId>& set) {
  std::map<NodeId, std::int64_t> held_mib;
  for (const InstanceId one : set) {
    const NodeId node = scene.placement(one).secondary;
    if (!node.is_none() && !cluster[node].is_offline) held_mib[node] += cluster[one].disk_mib;
  }
  std::vector<NodeId> nodes;
  nodes.reserve(held_mib.size());
  for (const auto& held : held_mib) nodes.push_back(held.first);
  std::ranges::stable_sort(nodes, std::greater(), [&](NodeId node) { return held_mib[node]; });
  return nodes;
}

std::optional<NotThere> meet_on(const Cluster& cluster, RebootScene& scene,
                                const std::vector<InstanceId>& set, NodeId to) {
  std::vector<InstanceId> moving;
  std::vector<InstanceId> failing_over;
  for (const InstanceId one : set) {
    const NodeId secondary = scene.placement(one).secondary;
    (secondary == to ? failing_over : moving).push_back(one);
    if (secondary == to || secondary.is_none()) continue;
    // It runs on its secondary while the disks of its new primary are filled.
    if (cluster[secondary].is_offline)
      return NotThere{to, one, refusal(FailReason::Internal, Rule::TargetOffline, secondary, 0, 0)};
    if (auto no = refused_failover(scene, {one}, to)) return no;
  }
  const RebootScene::Mark before = scene.mark();
  auto no = scene.move_primaries(moving, to, true);
  // Mirrors are not copied for a set whose rest could not follow.
  if (!no && mirror_nodes(cluster, scene, set).size() > 1)
    no = refused_failover(scene, failing_over, to);
  if (no) scene.take_back(before);
  return no;
}

void meet_mirrored_sets(const Cluster& cluster, RebootScene& scene,
                        const std::vector<NodeId>& nodes) {
  const auto is_mirrored = [&](InstanceId one) {
    return has_secondary(cluster[one].disk_template);
  };
  std::set<InstanceId> seen;
  for (const NodeId node : nodes) {
    const std::vector<InstanceId> at_first = scene.state(node).primaries;
    for (const InstanceId id : at_first) {
      if (cluster[id].rules.empty() || seen.contains(id)) continue;
      const std::vector<InstanceId> set = companions_on(cluster, scene.state(node), id);
      seen.insert(set.begin(), set.end());
      if (!std::ranges::all_of(set, is_mirrored)) continue;
      for (const NodeId to : mirror_nodes(cluster, scene, set)) {
        if (!meet_on(cluster, scene, set, to)) break;
      }
    }
  }
}

}  // namespace ballast::ganeti
