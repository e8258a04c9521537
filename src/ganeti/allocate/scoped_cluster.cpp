// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/allocate/scoped_cluster.hpp"

#include <numeric>
#include <utility>

#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti::alloc {
namespace {

const NodeState kNobody;

/// Reserves of the nodes that a step changes, and the rules of administrators.
MaybeRefusal check_step(const Overlay& overlay, const Record& record, const MoveEffect& effect) {
  const Cluster& cluster = overlay.cluster();
  for (const MoveEffect::Changed& changed : changed_nodes(effect)) {
    if (auto no = check_reserve(cluster, changed.node, overlay[changed.node], changed.state))
      return no;
  }
  if (cluster.rules.empty()) return std::nullopt;
  return check_rules(
      cluster,
      {record.own_id, record.instance, record.placement, effect.placement, record.is_joined},
      view_of(overlay));
}

MaybeRefusal make(Overlay& overlay, Record& record, Move move, bool force) {
  auto effect = evaluate_on(overlay.cluster(), StatesOf(overlay), record.ref(), move,
                            force ? Checks::Hard : Checks::All);
  if (!effect) return effect.error();
  if (auto no = check_step(overlay, record, *effect)) return no;
  overlay.make(record, std::move(*effect));
  return std::nullopt;
}

}  // namespace

void Overlay::make(Record& record, MoveEffect&& effect) {
  for (MoveEffect::Changed& changed : changed_nodes(effect))
    put(changed.node, std::move(changed.state));
  record.placement = effect.placement;
}

MaybeRefusal fail_over(Overlay& overlay, Record& record, bool force) {
  overlay.scope().look_up(record.placement);
  const NodeId secondary = record.placement.secondary;
  if (!overlay.cluster()[secondary].is_offline)
    return make(overlay, record, {MoveKind::Failover, NodeId()}, force);
  // Ganeti rejects a migration or failover to such a node. The reasons of htools come first.
  Overlay trial = overlay;
  Record moved = record;
  if (auto no = make(trial, moved, {MoveKind::Failover, NodeId()}, force)) return no;
  return Refusal{FailReason::Internal, Rule::TargetOffline, secondary, -1, {}, 0, 0};
}

MaybeRefusal fail_over_to(Overlay& overlay, Record& record, NodeId target, bool force) {
  return make(overlay, record, {MoveKind::FailoverToAny, target}, force);
}

MaybeRefusal replace_secondary(Overlay& overlay, Record& record, NodeId target, bool force) {
  const Cluster& cluster = overlay.cluster();
  const auto [primary, secondary, location_score] = record.placement;
  // Only template and free disk are checked before the first look at the old secondary, which may
  // be missing.
  if (!overlay.scope().has(secondary)) {
    NodeState on_target = overlay[target];
    Record moved = record;
    moved.placement = {primary, target, common_location_tags(cluster[primary], cluster[target])};
    const MaybeRefusal no = add_secondary(cluster, target, on_target, moved.ref(), primary, true);
    if (no && no->rule != Rule::Spindles) return no;
    throw ReferenceDies{secondary.value()};
  }
  (void)overlay[target];
  (void)overlay[primary];
  return make(overlay, record, {MoveKind::ReplaceSecondary, target}, force);
}

std::vector<NodeId> nodes_of_group(const ScopedCluster& scope, GroupId group) {
  std::vector<NodeId> nodes;
  for (const NodeId node : scope.nodes) {
    if ((*scope.cluster)[node].group == group) nodes.push_back(node);
  }
  return nodes;
}

NodeView view_of(const ScopedCluster& scope) {
  return
      [&scope](NodeId node) -> const NodeState& { return scope.has(node) ? scope[node] : kNobody; };
}

NodeView view_of(const Overlay& overlay) {
  return [&overlay](NodeId node) -> const NodeState& {
    return overlay.scope().has(node) ? overlay[node] : kNobody;
  };
}

double price_of_change(const ScopedCluster& scope, const Record& record, const Placement& before,
                       const Placement& after) {
  if (!scope.cluster->rules.has_prices()) return 0;
  return price_change(*scope.cluster, {record.own_id, record.instance, before, after, false},
                      view_of(scope));
}

void rename_new(NodeState& state, std::int32_t key) {
  for (auto* list : {&state.primaries, &state.secondaries}) {
    for (InstanceId& id : *list) {
      if (id.is_none()) id = InstanceId(key);
    }
  }
}

std::vector<std::size_t> reference_order(
    std::size_t count, const std::function<bool(std::size_t, std::size_t)>& greater) {
  std::vector<std::size_t> order(count);
  std::iota(order.begin(), order.end(), std::size_t{0});
  reference_sort(order, greater);
  return order;
}

}  // namespace ballast::ganeti::alloc
