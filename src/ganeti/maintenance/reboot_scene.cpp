// SPDX-License-Identifier: BSD-2-Clause
// Where instances go while their nodes reboot.
#include "ganeti/maintenance/reboot_scene.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "core/contains.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {

RebootScene::RebootScene(const Cluster& cluster, const State& state)
    : cluster_(&cluster), placements_(state.placements) {
  for (std::size_t n = 0; n < state.nodes.size(); ++n)
    nodes_.push_back({NodeId(n), state.nodes[n]});
  for (std::size_t n = 0; n < state.nodes.size(); ++n) {
    has_rules_ = has_rules_ || cluster.nodes[n].disk_reserve > 0 ||
                 std::ranges::any_of(state.nodes[n].capacities, is_asked_by_step);
  }
  has_rules_ = has_rules_ || !cluster.rules.empty();
}

InstanceRef RebootScene::ref(InstanceId instance) const {
  return {instance, &(*cluster_)[instance], placements_[instance.index()]};
}

void RebootScene::file(NodeId index, FiledNode node) {
  old_nodes_.emplace_back(index, std::exchange(nodes_[index.index()], std::move(node)));
}

void RebootScene::place(InstanceId instance, const Placement& placement) {
  old_placements_.emplace_back(instance, std::exchange(placements_[instance.index()], placement));
}

void RebootScene::take_back(Mark mark) {
  while (old_nodes_.size() > mark.first) {
    nodes_[old_nodes_.back().first.index()] = std::move(old_nodes_.back().second);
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
                                std::initializer_list<const FiledNode*> changed,
                                bool is_joined) const {
  if (!has_rules_) return std::nullopt;
  for (const FiledNode* node : changed) {
    for (const FiledNode& before : nodes_) {
      if (before.self != node->self) continue;
      if (auto no = check_reserve(*cluster_, node->self, before.state, node->state)) return no;
    }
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
  FiledNode target = nodes_[to.index()];
  if (auto no = add_primary(*cluster_, target.self, target.state, moved, true)) return no;
  FiledNode source = nodes_[moved.placement.primary.index()];
  remove_primary(*cluster_, source.self, source.state, moved);
  Placement placement = moved.placement;
  placement.primary = to;
  if (auto no = check(moved, placement, {&target}, is_joined)) return no;
  file(to, std::move(target));
  file(moved.placement.primary, std::move(source));
  place(instance, placement);
  return std::nullopt;
}

MaybeRefusal RebootScene::move_secondary(InstanceId instance, NodeId to) {
  const InstanceRef moved = ref(instance);
  if (to == moved.placement.primary)
    return Refusal{FailReason::Internal, Rule::Internal, to, -1, {}, 0, 0};
  if (auto no = unknown_unit(moved, to)) return no;
  FiledNode target = nodes_[to.index()];
  if (auto no =
          add_secondary(*cluster_, target.self, target.state, moved, moved.placement.primary, true))
    return no;
  FiledNode misfiled = nodes_[moved.placement.primary.index()];
  remove_secondary(*cluster_, misfiled.self, misfiled.state, moved);
  Placement placement = moved.placement;
  placement.secondary = to;
  if (auto no = check(moved, placement, {&target})) return no;
  file(to, std::move(target));
  file(moved.placement.secondary, std::move(misfiled));
  place(instance, placement);
  return std::nullopt;
}

MaybeRefusal RebootScene::fail_over(InstanceId instance, bool is_joined) {
  const InstanceRef moved = ref(instance);
  const NodeId p = moved.placement.primary;
  const NodeId s = moved.placement.secondary;
  FiledNode primary = nodes_[p.index()];
  FiledNode secondary = nodes_[s.index()];
  remove_primary(*cluster_, primary.self, primary.state, moved);
  remove_secondary(*cluster_, secondary.self, secondary.state, moved);
  if (auto no = add_primary(*cluster_, secondary.self, secondary.state, moved, true)) return no;
  if (auto no = add_secondary(*cluster_, primary.self, primary.state, moved, s, true)) return no;
  Placement placement = moved.placement;
  std::swap(placement.primary, placement.secondary);
  if (auto no = check(moved, placement, {&primary, &secondary}, is_joined)) return no;
  file(s, std::move(secondary));
  file(p, std::move(primary));
  place(instance, placement);
  return std::nullopt;
}

std::optional<Placement> told_place(InstanceId instance, const RebootGroup& group) {
  const auto told = std::ranges::find(group.moves, instance, &RebootPlacement::instance);
  if (told == group.moves.end()) return std::nullopt;
  return Placement{told->primary, told->secondary, 0};
}

std::vector<NodeId> set_targets(const Cluster& cluster, const State& state, InstanceId instance,
                                const RebootGroup& group) {
  const Placement& now = state[instance];
  std::vector<NodeId> targets;
  const auto add_target = [&](NodeId node) {
    const bool is_usable = !node.is_none() && node != now.primary && !cluster[node].is_offline &&
                           cluster[node].group == cluster[now.primary].group &&
                           !contains(group.nodes, node);
    if (is_usable && !contains(targets, node)) targets.push_back(node);
  };
  if (const auto told = told_place(instance, group)) add_target(told->primary);
  add_target(now.secondary);
  for (const NodeId node : node_ids(cluster)) add_target(node);
  return targets;
}

std::optional<std::vector<std::pair<InstanceId, Placement>>> places_on(
    const Cluster& cluster, const State& state, NodeId target, const std::vector<InstanceId>& set,
    const RebootGroup& group, const RebootOptions& options) {
  std::vector<std::pair<InstanceId, Placement>> places;
  for (const InstanceId i : set) {
    const Placement& now = state[i];
    const auto told = told_place(i, group);
    const bool is_mirrored = has_secondary(cluster[i].disk_template);
    if (told && told->primary == target) {
      places.emplace_back(i, *told);
    } else if (is_mirrored && now.secondary == target && !options.offline_maintenance) {
      places.emplace_back(i, Placement{target, now.primary, 0});
    } else if (!is_mirrored && told) {
      places.emplace_back(i, Placement{target, NodeId(), 0});
    } else {
      return std::nullopt;
    }
  }
  return places;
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
