// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/balance/harm_guard.hpp"

#include <algorithm>
#include <utility>

#include "core/collect.hpp"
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
  const bool is_instance_down = is_down(cluster, id, at);
  if (row_of(kind).has(Leg::Replace) && copy_source(kind, at) == at.primary &&
      (is_instance_down || is_down(primary)))
    return true;

  // Its second failover restarts an instance that its first one has already moved or started.
  if (kind == MoveKind::ReplacePrimary)
    return is_instance_down || is_restarted_by_move(cluster[id]);
  return is_restarted_by_move(cluster[id]) && ends_of(kind).primary != MoveEnd::Primary &&
         !primary.is_offline && n1_shortfall(primary, state[at.primary]) == 0 &&
         !has_tag_conflict(cluster, state, id);
}

HarmGuard::HarmGuard(const Cluster& cluster, const State& state, const Part& part,
                     const BalanceOptions& options)
    : cluster_(cluster),
      state_(state),
      part_(part),
      options_(options),
      down_(filtered(part.instances, [&](InstanceId id) {
        return is_down(cluster, id, state[id]) && is_considered(cluster, state, options, id);
      })) {}

StepChoice HarmGuard::best(StepFinder& finder, double current) {
  const MoveCheck is_harmless = [&](InstanceId id, Move move, const MoveEffect& effect) {
    return !causes_outage(id, move) && keeps_takeovers(id, effect);
  };
  const MoveCheck is_acceptable = [&](InstanceId id, Move move, const MoveEffect& effect) {
    return !causes_outage(id, move) && (evacuates(id, move) || keeps_takeovers(id, effect));
  };
  const auto passes = [&](const MoveCheck& check, const StepChoice& choice) {
    return check(choice.instance, choice.move, effect_of(state_, choice.instance, choice.move));
  };

  StepChoice choice = finder.best(current, {});
  if (is_found(choice) && !passes(is_acceptable, choice))
    choice = finder.best(current, is_acceptable);
  if (!is_found(choice)) return choice;

  if (const StepChoice start = start_before(choice, current); is_found(start)) choice = start;
  if (!evacuates(choice.instance, choice.move) || passes(is_harmless, choice)) return choice;

  // Only the same instance is tried, so that the others do not take the space that it needs.
  const MoveCheck is_other_way = [&](InstanceId id, Move move, const MoveEffect& effect) {
    return evacuates(id, move) && is_harmless(id, move, effect);
  };
  const StepChoice other = best_of({choice.instance}, options_, is_other_way, current);
  return is_found(other) && !is_found(start_before(other, current)) ? other : choice;
}

bool HarmGuard::allows(const JointMove& joint) {
  Trial& now = trial();
  bool is_evacuation = false;
  for (const auto& [id, move] : joint.moves) {
    if (causes_outage(id, move) ||
        is_found(start_before({.instance = id, .move = move}, joint.score)))
      return false;
    is_evacuation = is_evacuation || evacuates(id, move);
  }
  if (is_evacuation) return true;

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
  if (!is_down(cluster_, id, effect.placement)) std::erase(down_, id);

  joined_.emplace_back(id, state_[id]);
  if (move.joined > 1) return;
  for (const auto& [moved, before] : joined_)
    now.takeovers.follow(now.state.state(), moved, before);
  joined_.clear();
}

HarmGuard::Trial& HarmGuard::trial() {
  const auto guarded =
      std::span(part_.nodes).first(options_.ignore_soft_errors ? 0 : part_.nodes.size());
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

StepChoice HarmGuard::best_of(const std::vector<InstanceId>& instances,
                              const BalanceOptions& options, const MoveCheck& allows,
                              double current) const {
  ScoreSheet sheet(cluster_, state_, part_.nodes);
  const PlainFinder finder(cluster_, state_, part_, options, &sheet);
  StepChoice best;
  for (const InstanceId id : instances) finder.consider_all(id, allows, best, current);
  return best;
}

StepChoice HarmGuard::start_before(const StepChoice& choice, double current) {
  const auto waits = [&](InstanceId id) { return id != choice.instance; };
  if (!row_of(choice.move.kind).has(Leg::Replace) || std::ranges::none_of(down_, waits)) return {};
  BalanceOptions without_copies = options_;
  without_copies.disk_moves = false;
  if (!is_found(best_of(filtered(down_, waits), without_copies, {}, current))) return {};
  return best_of(down_, without_copies, {}, current);
}

}  // namespace ballast::ganeti
