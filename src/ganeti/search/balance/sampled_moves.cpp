// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/balance/sampled_moves.hpp"

#include <algorithm>
#include <iterator>

#include "ballast/core/contains.hpp"

namespace ballast::ganeti {

std::vector<NodeId> roomiest_first(const Cluster& cluster, const State& state, const Part& part) {
  std::vector<NodeId> nodes = target_nodes(cluster, part);
  std::vector<double> room(cluster.nodes.size());
  for (const NodeId id : nodes) {
    const NodeState& node = state[id];
    const double least = std::min(node.mem_fraction - node.reserved_fraction, node.disk_fraction);
    room[id.index()] = least > 0 ? least : 0;  // also where it is no number
  }
  std::ranges::stable_sort(nodes, std::greater(), [&](NodeId id) { return room[id.index()]; });
  return nodes;
}

std::int64_t sample_moves(const Cluster& cluster, const State& state, const BalanceOptions& options,
                          InstanceId instance, const MoveSample& sample) {
  if (!is_considered(cluster, state, options, instance)) return 0;
  const MoveKinds kinds = move_kinds(cluster, state, options, instance);
  const Placement from = state[instance];
  std::int64_t evaluated = 0;
  std::size_t counted = 0;
  std::size_t refused_at_home = 0;
  const auto look_at = [&](Move move) {
    if (sample.is_wanted && !sample.is_wanted(move)) return;
    ++evaluated;
    auto effect = evaluate(cluster, state, instance, move, options.ignore_soft_errors);
    if (effect) {
      if (sample.visit(move, *effect)) ++counted;
    } else if (effect.error().node != move.target && effect.error().rule != Rule::KeptTogether) {
      ++refused_at_home;  // that rule names the node that is left, though it depends on the target
    }
  };
  if (kinds.failover) look_at({MoveKind::Failover, NodeId()});
  for (const MoveKind kind : kinds.per_target()) {
    counted = refused_at_home = 0;
    for (const NodeId target : sample.targets) {
      if (counted >= sample.width || refused_at_home > sample.width) break;
      if (target != from.primary && target != from.secondary) look_at({kind, target});
    }
  }
  return evaluated;
}

MoveEffect if_gone(const Cluster& cluster, const State& state, InstanceId instance) {
  const Placement& at = state[instance];
  const InstanceRef ref{instance, &cluster[instance], at, false};
  MoveEffect effect;
  effect.placement = at;
  effect.count = 1;
  effect.nodes[0] = {at.primary, state[at.primary]};
  remove_primary(cluster, at.primary, effect.nodes[0].state, ref);
  if (at.secondary.is_none() || at.secondary == at.primary) return effect;
  effect.count = 2;
  effect.nodes[1] = {at.secondary, state[at.secondary]};
  remove_secondary(cluster, at.secondary, effect.nodes[1].state, ref);
  return effect;
}

std::vector<NodeId> targets_among(std::span<const NodeId> targets, std::span<const NodeId> few) {
  std::vector<NodeId> found;
  std::ranges::copy_if(targets, std::back_inserter(found),
                       [&](NodeId node) { return contains(few, node); });
  return found;
}

}  // namespace ballast::ganeti
