// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/balance/harm_guard.hpp"

#include <algorithm>
#include <utility>

#include "ganeti/failover/outages.hpp"
#include "ganeti/model/node_checks.hpp"
#include "ganeti/model/tags.hpp"

namespace ballast::ganeti {
namespace {

/// An instance that is down counts too, because it runs once a step has started it.
bool is_restarted_by_move(const Instance& instance) {
  return instance.is_shut_down_by_move() ||
         (instance.migration == Migration::Restart && instance.uses_memory());
}

bool has_tag_conflict(const Cluster& cluster, const State& state, InstanceId id) {
  return std::ranges::any_of(cluster[id].exclusion_tags, [&](TagId tag) {
    return primaries_with(state[state[id].primary], tag) > 1;
  });
}

bool is_found(const StepChoice& choice) { return choice.kind == StepChoice::Kind::Found; }

}  // namespace

bool has_harmful_kinds(const Cluster& cluster, const State& state, InstanceId id) {
  return cluster[state[id].primary].is_offline || is_restarted_by_move(cluster[id]);
}

bool is_harmful_kind(const Cluster& cluster, const State& state, InstanceId id, MoveKind kind) {
  const Placement& at = state[id];
  const Node& primary = cluster[at.primary];
  // Its second failover restarts an instance that its first one has already moved or started.
  if (kind == MoveKind::ReplacePrimary)
    return is_down(cluster, id, at) || is_restarted_by_move(cluster[id]);
  return is_restarted_by_move(cluster[id]) && ends_of(kind).primary != MoveEnd::Primary &&
         !primary.is_offline && n1_shortfall(primary, state[at.primary]) == 0 &&
         !has_tag_conflict(cluster, state, id);
}

HarmGuard::HarmGuard(const Cluster& cluster, const State& state, const Part& part,
                     const BalanceOptions& options)
    : cluster_(cluster), state_(state), part_(part), options_(options) {}

StepChoice HarmGuard::best(StepFinder& finder, double current) {
  const auto is_acceptable = [&](InstanceId id, Move move, const MoveEffect& effect) {
    return !causes_outage(id, move) && (evacuates(id, move) || keeps_takeovers(id, effect));
  };
  const auto effect = [&](const StepChoice& of) { return effect_of(state_, of.instance, of.move); };

  StepChoice choice = finder.best(current, {});
  if (is_found(choice) && !is_acceptable(choice.instance, choice.move, effect(choice)))
    choice = finder.best(current, is_acceptable);
  if (!is_found(choice) || !evacuates(choice.instance, choice.move) ||
      keeps_takeovers(choice.instance, effect(choice)))
    return choice;

  // Only the same instance is tried, so that the others do not take the space that it needs.
  const StepChoice other = best_evacuation(choice.instance, current);
  return is_found(other) ? other : choice;
}

bool HarmGuard::allows(const JointMove& joint) {
  const auto any_move = [&](auto test) {
    return std::ranges::any_of(
        joint.moves, [&](const auto& made) { return (this->*test)(made.first, made.second); });
  };
  if (any_move(&HarmGuard::causes_outage)) return false;
  if (any_move(&HarmGuard::evacuates)) return true;

  Trial& now = trial();
  for (const auto& [id, move] : joint.moves)
    now.state.make(id, effect_of(now.state.state(), id, move));
  const bool are_kept = std::ranges::all_of(joint.moves, [&](const auto& made) {
    return now.takeovers.are_kept(now.state.state(), made.first, state_[made.first]);
  });
  now.state.back_to(0);
  return are_kept;
}

void HarmGuard::follow(InstanceId id, Move move, const MoveEffect& effect) {
  Trial& now = trial();
  now.state.make(id, MoveEffect(effect));
  now.state.forget();

  joined_.emplace_back(id, state_[id]);
  if (move.joined > 1) return;
  for (const auto& [moved, before] : joined_)
    now.takeovers.follow(now.state.state(), moved, before);
  joined_.clear();
}

HarmGuard::Trial& HarmGuard::trial() {
  const bool is_guarded = options_.guards_takeovers && !options_.ignore_soft_errors;
  const auto guarded = std::span(part_.nodes).first(is_guarded ? part_.nodes.size() : 0);
  if (!trial_) trial_.emplace(Trial{TrialState(state_), Takeovers(cluster_, state_, guarded)});
  return *trial_;
}

MoveEffect HarmGuard::effect_of(const State& state, InstanceId id, Move move) const {
  return evaluate(cluster_, state, id, move, options_.ignore_soft_errors).value();
}

bool HarmGuard::causes_outage(InstanceId id, Move move) const {
  if (is_harmful_kind(cluster_, state_, id, move.kind)) return true;
  return is_restarted_by_move(cluster_[id]) && !has_tag_conflict(cluster_, state_, id) &&
         is_needless_interruption(cluster_, state_, id, move);
}

bool HarmGuard::evacuates(InstanceId id, Move move) const {
  const Placement& from = state_[id];
  const Placement to = after(from, move);
  if (cluster_[from.primary].is_offline && to.primary != from.primary) return true;
  return !from.secondary.is_none() && cluster_[from.secondary].is_offline &&
         to.primary != from.secondary && to.secondary != from.secondary;
}

bool HarmGuard::keeps_takeovers(InstanceId id, const MoveEffect& effect) {
  const std::scoped_lock lock(trial_mutex_);
  Trial& now = trial();
  now.state.make(id, MoveEffect(effect));
  const bool are_kept = now.takeovers.are_kept(now.state.state(), id, state_[id]);
  now.state.back_to(0);
  return are_kept;
}

StepChoice HarmGuard::best_evacuation(InstanceId id, double current) {
  const auto is_harmless = [&](InstanceId /*id*/, Move move, const MoveEffect& effect) {
    return evacuates(id, move) && !causes_outage(id, move) && keeps_takeovers(id, effect);
  };
  ScoreSheet sheet(cluster_, state_, part_.nodes);
  StepChoice best;
  PlainFinder(cluster_, state_, part_, options_, &sheet)
      .consider_all(id, is_harmless, best, current);
  return best;
}

}  // namespace ballast::ganeti
