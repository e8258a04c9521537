// SPDX-License-Identifier: BSD-2-Clause
// Where instances go while their nodes reboot.
#include "ganeti/maintenance/reboot_scene.hpp"

#include <algorithm>
#include <cassert>
#include <map>
#include <set>

#include "core/contains.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {

RebootScene::RebootScene(const Cluster& cluster, const State& state)
    : cluster_(&cluster),
      nodes_(state.nodes),
      reserved_mib_(state.nodes.size()),
      placements_(state.placements) {
  for (std::size_t n = 0; n < state.nodes.size(); ++n) {
    has_rules_ = has_rules_ || cluster.nodes[n].disk_reserve > 0 ||
                 std::ranges::any_of(state.nodes[n].capacities, is_asked_by_step);
  }
  has_rules_ = has_rules_ || !cluster.rules.empty();
}

InstanceRef RebootScene::ref(InstanceId instance) const {
  return {instance, &(*cluster_)[instance], placements_[instance.index()]};
}

// htools leaves at least 1 MiB unallocated.
std::int64_t RebootScene::spare_mib(NodeId node) const {
  const Node& host = (*cluster_)[node];
  return unallocated_mem(host, state(node)) - std::max<std::int64_t>(1, host.memory_reserve) -
         reserved_mib_[node.index()];
}

void RebootScene::commit(ChangedState changed) {
  std::swap(nodes_[changed.node.index()], changed.state);
  old_nodes_.push_back(std::move(changed));
}

void RebootScene::place(InstanceId instance, const Placement& placement) {
  old_placements_.emplace_back(instance, std::exchange(placements_[instance.index()], placement));
}

void RebootScene::take_back(Mark mark) {
  while (old_nodes_.size() > mark.first) {
    nodes_[old_nodes_.back().node.index()] = std::move(old_nodes_.back().state);
    old_nodes_.pop_back();
  }
  while (old_placements_.size() > mark.second) {
    placements_[old_placements_.back().first.index()] = old_placements_.back().second;
    old_placements_.pop_back();
  }
}

void RebootScene::forget_history() {
  old_nodes_.clear();
  old_placements_.clear();
}

MaybeRefusal RebootScene::check(const InstanceRef& moved, const Placement& after,
                                std::initializer_list<const ChangedState*> changed,
                                bool is_joined) const {
  if (!has_rules_) return std::nullopt;
  for (const ChangedState* one : changed) {
    if (auto no = check_reserve(*cluster_, one->node, state(one->node), one->state)) return no;
  }
  return check_rules(*cluster_, {moved.id, moved.instance, moved.placement, after, is_joined},
                     [&](NodeId node) -> const NodeState& { return state(node); });
}

double RebootScene::price_on(const std::vector<InstanceId>& set, NodeId to) const {
  double price = 0;
  for (const InstanceId one : set) {
    const InstanceRef moved = ref(one);
    Placement placement = moved.placement;
    placement.primary = to;
    price += price_change(*cluster_, {one, moved.instance, moved.placement, placement, true},
                          [&](NodeId node) -> const NodeState& { return state(node); });
  }
  return price;
}

std::optional<NotThere> RebootScene::move_primaries(const std::vector<InstanceId>& set, NodeId to,
                                                    bool is_joined) {
  const Mark before = mark();
  for (const InstanceId one : set) {
    if (auto no = move_primary(one, to, is_joined || set.size() > 1)) {
      take_back(before);
      return NotThere{to, one, no};
    }
  }
  return std::nullopt;
}

std::optional<NotThere> RebootScene::fail_over_all(const std::vector<InstanceId>& set,
                                                   bool is_whole) {
  const Mark before = mark();
  const NodeId to = placement(set.front()).secondary;
  for (const InstanceId one : set) {
    const bool is_elsewhere = placement(one).secondary != to;
    auto no = is_elsewhere ? MaybeRefusal() : fail_over(one, is_whole && set.size() > 1);
    if (is_elsewhere || no) {
      take_back(before);
      return NotThere{to, one, no};
    }
  }
  return std::nullopt;
}

MaybeRefusal RebootScene::unknown_unit(const InstanceRef& moved, NodeId to) const {
  const bool needs_unit = cluster_->has_storage || !has_secondary(moved.instance->disk_template);
  if (!needs_unit || !moved.instance->is_unit_unknown) return std::nullopt;
  return Refusal{FailReason::Disk, Rule::UnitUnknown, to, -1, {}, 0, 0};
}

MaybeRefusal RebootScene::move_primary(InstanceId instance, NodeId to, bool is_joined) {
  const InstanceRef moved = ref(instance);
  if (auto no = unknown_unit(moved, to)) return no;
  ChangedState target = copy_of(to);
  if (auto no = add_primary(*cluster_, target.node, target.state, moved, true)) return no;
  if (const std::int64_t reserved = reserved_mib_[to.index()];
      reserved > 0 && moved.instance->uses_memory() && moved.instance->memory_mib > spare_mib(to)) {
    return refusal(FailReason::Mem, Rule::NPlusOne, to, reserved,
                   unallocated_mem((*cluster_)[to], target.state));
  }
  ChangedState source = copy_of(moved.placement.primary);
  remove_primary(*cluster_, source.node, source.state, moved);
  Placement placement = moved.placement;
  placement.primary = to;
  if (auto no = check(moved, placement, {&target}, is_joined)) return no;
  commit(std::move(target));
  commit(std::move(source));
  place(instance, placement);
  return std::nullopt;
}

MaybeRefusal RebootScene::move_secondary(InstanceId instance, NodeId to) {
  const InstanceRef moved = ref(instance);
  assert(to != moved.placement.primary);
  if (auto no = unknown_unit(moved, to)) return no;
  ChangedState target = copy_of(to);
  if (auto no =
          add_secondary(*cluster_, target.node, target.state, moved, moved.placement.primary, true))
    return no;
  ChangedState source = copy_of(moved.placement.secondary);
  remove_secondary(*cluster_, source.node, source.state, moved);
  Placement placement = moved.placement;
  placement.secondary = to;
  if (auto no = check(moved, placement, {&target})) return no;
  commit(std::move(target));
  commit(std::move(source));
  place(instance, placement);
  return std::nullopt;
}

MaybeRefusal RebootScene::fail_over(InstanceId instance, bool is_joined) {
  const InstanceRef moved = ref(instance);
  const NodeId p = moved.placement.primary;
  const NodeId s = moved.placement.secondary;
  ChangedState primary = copy_of(p);
  ChangedState secondary = copy_of(s);
  remove_primary(*cluster_, primary.node, primary.state, moved);
  remove_secondary(*cluster_, secondary.node, secondary.state, moved);
  if (auto no = add_primary(*cluster_, secondary.node, secondary.state, moved, true)) return no;
  if (auto no = add_secondary(*cluster_, primary.node, primary.state, moved, s, true)) return no;
  Placement placement = moved.placement;
  std::swap(placement.primary, placement.secondary);
  if (auto no = check(moved, placement, {&primary, &secondary}, is_joined)) return no;
  commit(std::move(secondary));
  commit(std::move(primary));
  place(instance, placement);
  return std::nullopt;
}

std::set<NodeId> mirror_partners(const Cluster& cluster, const State& state, NodeId node) {
  std::set<NodeId> partners;
  const NodeState& now = state[node];
  for (const auto* held : {&now.primaries, &now.secondaries}) {
    for (const InstanceId i : *held) {
      const Placement& at = state[i];
      if (has_secondary(cluster[i].disk_template) && !at.secondary.is_none())
        partners.insert(at.primary == node ? at.secondary : at.primary);
    }
  }
  return partners;
}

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
