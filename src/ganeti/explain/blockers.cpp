// SPDX-License-Identifier: BSD-2-Clause
// The moves that are forbidden, and what would allow them.
#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "core/numbers.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/explain/explain.hpp"
#include "ganeti/model/move_trials.hpp"

namespace ballast::ganeti {
namespace {

struct OtherMove {
  InstanceId instance;
  Move move;
  std::int64_t copied_mib = 0;
};

/// Moves of what lives on the node where the rule looked, the cheapest first.
std::vector<OtherMove> other_moves(const Cluster& cluster, const State& state, const Part& part,
                                   const BalanceOptions& options, const Wish& wish) {
  const NodeState& node = state[wish.refusal.node];
  std::set<InstanceId> others(node.primaries.begin(), node.primaries.end());
  others.insert(node.secondaries.begin(), node.secondaries.end());
  const std::vector<NodeId> targets = target_nodes(cluster, part);
  std::vector<OtherMove> moves;
  for (const InstanceId id : others) {
    if (id == wish.instance || !is_considered(cluster, state, options, id)) continue;
    for_each_move(move_kinds(cluster, state, options, id), state[id], targets,
                  [&](Move move) { moves.push_back({id, move, copied_mib(cluster, id, move)}); });
  }
  std::stable_sort(moves.begin(), moves.end(), [](const OtherMove& a, const OtherMove& b) {
    return a.copied_mib < b.copied_mib;
  });
  return moves;
}

}  // namespace

std::optional<WayMade> make_way(const Cluster& cluster, const State& state, const Part& part,
                                const BalanceOptions& options, const Wish& wish) {
  if (wish.refusal.node.is_none() || wish.refusal.rule == Rule::TargetOffline) return std::nullopt;
  const bool force = options.ignore_soft_errors;
  TrialState trial(state);
  for (const OtherMove& other : other_moves(cluster, state, part, options, wish)) {
    auto effect = evaluate(cluster, state, other.instance, other.move, force);
    if (!effect) continue;
    const Placement after = effect->placement;
    trial.make(other.instance, std::move(*effect));
    if (evaluate(cluster, trial.state(), wish.instance, wish.move, force))
      return WayMade{other.instance, other.move, after, other.copied_mib, trial.state()};
    trial.back_to(0);
  }
  return std::nullopt;
}

MoveChooser::MoveChooser(const Cluster& cluster, State state, const Part& part,
                         const BalanceOptions& options)
    : cluster_(cluster),
      options_(options),
      state_(std::move(state)),
      targets_(target_nodes(cluster, part)),
      sheet_(cluster, state_, part.nodes),
      bounds_(cluster, state_, part, options) {}

std::vector<MoveChooser::Candidate> MoveChooser::candidates(std::span<const InstanceId> instances,
                                                            const Wanted& is_wanted,
                                                            double limit) const {
  std::vector<Candidate> all;
  for (const InstanceId& id : instances) {
    const MoveKinds kinds = move_kinds(cluster_, state_, options_, id);
    const auto add = [&](double bound, Move move, std::size_t position) {
      const Placement end = after(state_[id], move);
      if (!end.primary.is_none() && is_wanted(id, end))
        all.push_back({bound, {&id - instances.data(), position, row_index(move.kind)}, id, move});
    };
    if (kinds.failover) add(-kInfinity, {MoveKind::Failover, NodeId()}, 0);
    for (const MoveKind kind : kinds.per_target()) {
      const std::vector<double> bounds = bounds_.of_kind(id, kind);
      for (std::size_t t = 0; t < targets_.size(); ++t) {
        const NodeId target = targets_[t];
        if (bounds[t] < limit && target != state_[id].primary && target != state_[id].secondary)
          add(bounds[t], {kind, target}, t);
      }
    }
  }
  std::ranges::stable_sort(all, {}, &Candidate::bound);
  return all;
}

std::optional<ChosenMove> MoveChooser::best(std::span<const InstanceId> instances,
                                            const Wanted& is_wanted, std::optional<bool> is_allowed,
                                            double limit) const {
  std::optional<ChosenMove> chosen;
  Order first;
  for (const auto& [bound, order, id, move] : candidates(instances, is_wanted, limit)) {
    if (chosen && bound > chosen->score) break;
    auto effect = evaluate(cluster_, state_, id, move, options_.ignore_soft_errors);
    if (is_allowed && effect.has_value() != *is_allowed) continue;
    const MaybeRefusal refusal = effect ? MaybeRefusal() : effect.error();
    if (refusal) effect = evaluate_unchecked(cluster_, state_, id, move);
    if (!effect) continue;
    const double score = sheet_.total_with(changed_nodes(*effect));
    if (chosen && std::tuple(chosen->score, chosen->refusal.has_value(), first) <
                      std::tuple(score, refusal.has_value(), order))
      continue;
    chosen = ChosenMove{id, move, effect->placement, refusal, score};
    first = order;
  }
  return chosen;
}

void MoveChooser::make(const ChosenMove& chosen) {
  const Placement before = state_[chosen.instance];
  auto effect =
      evaluate(cluster_, state_, chosen.instance, chosen.move, options_.ignore_soft_errors);
  apply(state_, chosen.instance, std::move(*effect));
  for (const NodeId node : {before.primary, before.secondary, chosen.move.target}) {
    if (!node.is_none()) sheet_.update(node);
  }
  bounds_.moved(chosen.instance, before);
}

}  // namespace ballast::ganeti
