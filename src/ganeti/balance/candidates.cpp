// SPDX-License-Identifier: BSD-2-Clause
// The moves that the search tries.
#include "ganeti/balance/candidates.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/failover/outages.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/node_checks.hpp"
#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti {
namespace {

static_assert(std::all_of(kMoveKinds.begin(), kMoveKinds.end(),
                          [](const MoveKindRow& row) {
                            return row.has_target() || row.kind == MoveKind::Failover;
                          }),
              "The searches would try a failover instead of this kind: MoveKinds::failover stands "
              "for the only kind without a target.");

bool is_offline(const Cluster& cluster, NodeId node) {
  return !node.is_none() && cluster[node].is_offline;
}

// The secondary can take over. Where only one group is balanced, an instance with its secondary
// elsewhere is not movable at all.
bool is_secondary_online(const Cluster& cluster, const Placement& placement) {
  return !placement.secondary.is_none() && !cluster[placement.secondary].is_offline;
}

bool is_tried(const MoveKindRow& row, const BalanceOptions& options, bool is_primary_online,
              bool is_secondary_online) {
  if (row.has(Leg::Replace) && !options.disk_moves) return false;
  if ((row.has(Leg::Swap) || row.has(Leg::GoTo)) && !options.instance_moves) return false;
  if (row.legs.front() == Leg::Swap && !is_secondary_online) return false;
  if (!options.restricted_migration || row.restricted == Restricted::Yes) return true;
  return row.restricted == Restricted::OffOfflinePrimary && !is_primary_online;
}

MoveKinds without_copies_from_primary(const MoveKinds& kinds, const Placement& at) {
  MoveKinds rest{.failover = kinds.failover};
  for (const MoveKind kind : kinds.per_target()) {
    if (!row_of(kind).has(Leg::Replace) || copy_source(kind, at) != at.primary)
      rest.kinds[static_cast<std::size_t>(rest.count++)] = kind;
  }
  return rest;
}

}  // namespace

MoveKinds kinds_for(Mirroring mirroring, const BalanceOptions& options, bool is_primary_online,
                    bool is_secondary_online) {
  MoveKinds result;
  for (const MoveKindRow& row : kMoveKinds) {
    if (row.mirroring != mirroring ||
        !is_tried(row, options, is_primary_online, is_secondary_online))
      continue;
    if (row.has_target()) {
      result.kinds[static_cast<std::size_t>(result.count++)] = row.kind;
    } else {
      result.failover = true;
    }
  }
  return result;
}

bool is_considered(const Cluster& cluster, const State& state, const BalanceOptions& options,
                   InstanceId id) {
  const Instance& instance = cluster[id];
  if (!instance.is_movable || !instance.auto_balance) return false;
  if (!options.evacuation) return true;
  const Placement& placement = state[id];
  return is_offline(cluster, placement.primary) ||
         (has_secondary(instance.disk_template) && is_offline(cluster, placement.secondary));
}

MoveKinds move_kinds(const Cluster& cluster, const State& state, const BalanceOptions& options,
                     InstanceId id) {
  const Placement& at = state[id];
  const bool is_primary_online = !is_offline(cluster, at.primary);
  const auto kinds_with = [&](const BalanceOptions& allowed) {
    return kinds_for(mirroring_of(cluster[id].disk_template), allowed, is_primary_online,
                     is_secondary_online(cluster, at));
  };
  if (cluster[id].is_unit_unknown && !cluster.has_storage) {
    BalanceOptions without_copies = options;
    without_copies.disk_moves = false;
    return kinds_with(without_copies);
  }

  const bool is_primary_down =
      !is_primary_online && (is_down(cluster[at.primary]) || is_down(cluster, id, at));
  return is_primary_down ? without_copies_from_primary(kinds_with(options), at)
                         : kinds_with(options);
}

std::vector<NodeId> target_nodes(const Cluster& cluster, const Part& part) {
  return filtered(part.nodes, [&](NodeId node) { return !cluster[node].is_offline; });
}

namespace {

/// The moves that make `target` the instance's primary node.
std::vector<Move> moves_to(const WorkState& work, InstanceId id, NodeId target,
                           std::int32_t joined) {
  std::vector<Move> moves;
  const Placement& now = work.state()[id];
  const MoveKinds kinds = work.kinds(id);
  if (now.secondary == target && kinds.failover) moves.push_back({MoveKind::Failover, {}, joined});
  if (now.secondary == target) return moves;
  for (const MoveKind kind : kinds.per_target()) {
    if (ends_of(kind).primary == MoveEnd::Target) moves.push_back({kind, target, joined});
  }
  return moves;
}

}  // namespace

CompanionFinder::CompanionFinder(const Cluster& cluster, const State& state, const Part& part,
                                 const BalanceOptions& options)
    : cluster_(cluster), state_(state), part_(part), options_(options) {
  if (options.max_length != 0 && std::ranges::any_of(cluster.rules.list, &PlacementRule::is_bond))
    bounds_.emplace(cluster, state, part, options);
}

std::optional<JointMove> joint_move(WorkState& work, const std::vector<InstanceId>& all,
                                    NodeId target, const Wrongness& wrongness) {
  JointMove joint;
  bool is_possible = true;
  for (std::size_t k = 0; k < all.size() && is_possible; ++k) {
    std::optional<Move> best;
    std::pair<double, double> best_worth;
    for (const Move move :
         moves_to(work, all[k], target, static_cast<std::int32_t>(all.size() - k))) {
      const auto effect = work.effect(all[k], move);
      if (!effect) continue;
      const std::pair worth(wrongness ? wrongness(all[k], *effect) : 0, work.score_of(*effect));
      if (best && best_worth <= worth) continue;
      best = move;
      best_worth = worth;
    }
    is_possible = best && work.make(all[k], *best);
    if (is_possible) joint.moves.emplace_back(all[k], *best);
  }
  joint.score = work.score();
  work.take_back();
  if (!is_possible) return std::nullopt;
  return joint;
}

std::optional<JointMove> CompanionFinder::best(
    double limit, std::int64_t most_steps,
    const std::function<bool(const JointMove&)>& allows) const {
  std::optional<WorkState> work;  // copies the state, and most steps never need it
  std::optional<JointMove> best;
  const std::vector<NodeId> targets = target_nodes(cluster_, part_);
  std::vector<bool> is_seen(cluster_.instances.size());
  for (const InstanceId id : part_.instances) {
    if (is_seen[id.index()] || cluster_[id].rules.empty()) continue;
    const std::vector<InstanceId> all = companions_of(cluster_, state_, id);
    for (const InstanceId one : all) is_seen[one.index()] = true;
    const bool is_short = most_steps < 0 || static_cast<std::int64_t>(all.size()) <= most_steps;
    if (all.size() < 2 || !is_short) continue;
    const bool are_considered = std::ranges::all_of(
        all, [&](InstanceId one) { return is_considered(cluster_, state_, options_, one); });
    if (!are_considered) continue;
    const std::vector<double> bounds = bounds_->of_set(all, limit);
    for (std::size_t t = 0; t < targets.size(); ++t) {
      if (bounds[t] >= limit || targets[t] == state_[id].primary) continue;
      if (!work) work.emplace(cluster_, state_, part_, options_);
      auto joint = joint_move(*work, all, targets[t]);
      if (joint && joint->score < limit && allows(*joint)) {
        limit = joint->score;
        best = std::move(joint);
      }
    }
  }
  return best;
}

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

WorkState::WorkState(const Cluster& cluster, const State& start, const Part& part,
                     const BalanceOptions& options)
    : cluster_(cluster),
      options_(options),
      trial_(start),
      targets_(target_nodes(cluster, part)),
      sheet_(cluster, trial_.state(), part.nodes),
      sums_(sheet_.running()),
      kept_sums_(sums_),
      score_(sheet_.total()),
      kept_score_(*score_) {}

std::optional<MoveEffect> WorkState::effect(InstanceId instance, Move move) const {
  auto effect = evaluate(cluster_, state(), instance, move, options_.ignore_soft_errors);
  if (!effect) return std::nullopt;
  return std::move(*effect);
}

bool WorkState::allows(InstanceId instance, Move move) const {
  const MoveKinds allowed = kinds(instance);
  if (move.kind == MoveKind::Failover) return allowed.failover;
  if (move.target.is_none() || cluster_[move.target].is_offline) return false;
  if (move.target == state()[instance].primary || move.target == state()[instance].secondary)
    return false;
  const auto kinds = allowed.per_target();
  return contains(kinds, move.kind);
}

std::optional<double> WorkState::score_below(double limit, InstanceId instance, Move move) const {
  const auto effect = evaluate(cluster_, state(), instance, move, options_.ignore_soft_errors);
  if (!effect) return std::nullopt;
  Running sums = sums_;
  count(sums, changed_nodes(*effect));
  if (sums.estimate().least() > limit) return std::nullopt;
  const double score = sheet_.total_with(changed_nodes(*effect));
  return score < limit ? std::optional(score) : std::nullopt;
}

void WorkState::count(Running& sums, std::span<const MoveEffect::Changed> changed) const {
  for (const MoveEffect::Changed& one : changed) {
    if (sheet_.has(one.node)) sums.update(cluster_, one.node, state()[one.node], one.state);
  }
}

bool WorkState::make(InstanceId instance, Move move) {
  auto effect = evaluate(cluster_, state(), instance, move, options_.ignore_soft_errors);
  if (!effect) return false;
  std::vector<NodeId> nodes;
  for (const MoveEffect::Changed& changed : changed_nodes(*effect)) nodes.push_back(changed.node);
  count(sums_, changed_nodes(*effect));
  trial_.make(instance, std::move(*effect));
  for (const NodeId node : nodes) sheet_.update(node);
  score_.reset();
  return true;
}

void WorkState::take_back() {
  trial_.back_to(0, [this](NodeId node) { sheet_.update(node); });
  sums_ = kept_sums_;
  score_ = kept_score_;
}

void WorkState::keep() {
  trial_.forget();
  sums_ = sheet_.running();
  kept_sums_ = sums_;
  kept_score_ = sheet_.total();
  score_ = kept_score_;
}

}  // namespace ballast::ganeti
