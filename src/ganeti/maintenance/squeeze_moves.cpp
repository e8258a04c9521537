// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/maintenance/squeeze_moves.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/objections.hpp"
#include "ganeti/planning/replay.hpp"

namespace ballast::ganeti {
namespace {

BalanceOptions until_nothing_improves() { return {.stops_by_score = false, .min_gain = 0}; }

bool contributes_to(const Violation& violation, const BalanceStep& step) {
  if (!violation.instances.empty()) return contains(violation.instances, step.instance);
  return step.after.primary == violation.node || step.after.secondary == violation.node;
}

}  // namespace

SqueezeMoves::SqueezeMoves(const Cluster& cluster, const State& start, const Part& part,
                           bool keeps_takeovers)
    : cluster_(cluster),
      start_(start),
      part_(part),
      keeps_takeovers_(keeps_takeovers),
      at_start_(mapped(goal_table(), [&](const GoalRow& goal) {
        return goal.violations(cluster, start, part);
      })) {}

std::optional<Violation> SqueezeMoves::lost_goal(const Cluster& switched, const State& end) const {
  for (const auto& [goal, before] : std::views::zip(goal_table(), at_start_)) {
    if (goal.rank == GoalRank::Takeover && !keeps_takeovers_) continue;
    const std::vector<Violation> after = goal.violations(switched, end, part_);
    const auto lost = std::ranges::find_if(after, worse_than(before, after));
    if (lost != after.end()) return *lost;
  }
  return std::nullopt;
}

BalanceResult SqueezeMoves::drain(const Cluster& switched, const State& from) const {
  BalanceOptions options = until_nothing_improves();
  options.evacuation = true;
  // The nodes that stay only get fuller, so a takeover that holds at the end holds throughout.
  options.guards_takeovers = false;
  return balance(switched, from, part_, options);
}

BalanceResult SqueezeMoves::drain_by_repair(const Cluster& switched, const State& from,
                                            const MoveFilter& may_make) const {
  const BalanceOptions options{.evacuation = true};
  const MoveProblem problem(switched, from, part_, options, budget_of(switched, options));
  const Objections objections(problem);
  const auto is_allowed = [&](const State& state, InstanceId id, Move move) {
    return !is_unsafe_copy(switched, id, move.kind, state[id]) && may_make(state, id, move) &&
           !objections.to(state, id, move);
  };
  return repair_goals({.cluster = switched,
                       .part = part_,
                       .options = options,
                       .is_routine = keeps_takeovers_,
                       .may_make = is_allowed,
                       .is_brief = true},
                      from);
}

BalanceResult SqueezeMoves::rebalance(const Cluster& switched, const State& from,
                                      bool may_copy) const {
  BalanceOptions options = until_nothing_improves();
  options.disk_moves = may_copy;
  Cluster held = switched;
  for (;;) {
    BalanceResult moves = balance(held, from, part_, options);
    if (moves.stop == BalanceStop::ReferenceWouldDie) return moves;
    moves = harmless_plan({held, from, part_, options, false, {}, {}}, moves);

    // Each round holds at least one more instance. Neither power nor balance is worth its downtime.
    const std::optional<Violation> lost = lost_goal(switched, moves.state);
    Steps culprits = filtered(moves.steps, [&](const BalanceStep& step) {
      const bool interrupts = step.after.primary != step.before.primary &&
                              cluster_[step.instance].is_interrupted_by_move() &&
                              !switched[from[step.instance].primary].is_offline;
      return interrupts || (lost && contributes_to(*lost, step));
    });
    if (culprits.empty() && lost) culprits = moves.steps;
    if (culprits.empty()) return moves;
    for (const BalanceStep& step : culprits)
      held.instances[step.instance.index()].is_movable = false;
  }
}

BalanceOptions SqueezeMoves::step_limits() const {
  return {.ignore_soft_errors = !keeps_takeovers_};
}

bool SqueezeMoves::is_harmless(const Cluster& meanwhile, const State& from,
                               const Steps& steps) const {
  const BalanceOptions options = step_limits();
  // Only an instance of a node that was offline before may deepen a shortfall.
  return steps_within({meanwhile, from, part_, options, false, {}, {}}, steps, Harm::DeepensN1) ==
         steps.size();
}

Steps SqueezeMoves::without_stopovers(const Steps& steps, const State& end) const {
  std::map<InstanceId, const BalanceStep*> last_steps;
  for (const BalanceStep& step : steps) last_steps[step.instance] = &step;
  if (last_steps.size() == steps.size()) return steps;

  std::vector<MoveSequence> blocks;
  bool is_joined = false;
  for (const BalanceStep& step : steps) {
    const InstanceId id = step.instance;
    if (last_steps.at(id) != &step || is_same_place(start_[id], end[id])) continue;
    std::optional<Move> move = move_between(cluster_[id], start_[id], end[id]);
    if (!move) return steps;
    move->joined = step.move.joined;
    if (!std::exchange(is_joined, move->joined > 1)) blocks.emplace_back();
    blocks.back().push_back({id, *move});
  }

  const BalanceOptions options = step_limits();
  HarmlessOrder order =
      harmless_order({cluster_, start_, part_, options, false, {}, {}}, std::move(blocks));
  return order.stuck.empty() ? std::move(order.steps) : steps;
}

}  // namespace ballast::ganeti
