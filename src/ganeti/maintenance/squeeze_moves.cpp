// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/maintenance/squeeze_moves.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/objections.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/planning/search.hpp"

namespace ballast::ganeti {
namespace {

/// Each node can need a repair, so one gets only a share of the usual work.
constexpr std::int64_t kSharesOfWork = 16;

BalanceOptions until_nothing_improves() { return {.stops_by_score = false, .min_gain = 0}; }

/// The nodes to power off have no local disks, so no copy would serve their drain.
BalanceOptions drain_options() {
  BalanceOptions options = until_nothing_improves();
  options.disk_moves = false;
  options.evacuation = true;
  // The nodes that stay only get fuller, so a takeover that holds at the end holds throughout.
  options.guards_takeovers = false;
  return options;
}

/// Neither power nor balance is worth the downtime of an instance.
bool must_stay(const Cluster& cluster, const State& state, InstanceId id) {
  return cluster[id].is_interrupted_by_move() && !cluster[state[id].primary].is_offline;
}

bool contributes_to(const BalanceStep& step, const Violation& violation) {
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
      })) {
  if (!keeps_takeovers) return;
  const std::vector<NodeId> online = target_nodes(cluster, part);
  TakeoverEstimate estimate(cluster, online);
  easily_taken_over_ =
      filtered(online, [&](NodeId node) { return estimate.shortage_mib(start, {&node, 1}) == 0; });
}

std::vector<Violation> SqueezeMoves::lost_goal(const Cluster& switched, const State& end) const {
  for (const auto& [goal, before] : std::views::zip(goal_table(), at_start_)) {
    if (goal.rank == GoalRank::Takeover && !keeps_takeovers_) continue;
    const std::vector<Violation> after = goal.violations(switched, end, part_);
    if (auto lost = filtered(after, worse_than(before, after)); !lost.empty()) return lost;
  }
  return {};
}

NodeId SqueezeMoves::doubtful_takeover(const Cluster& switched, const State& end) const {
  TakeoverEstimate estimate(switched, target_nodes(switched, part_));
  const auto found = std::ranges::find_if(easily_taken_over_, [&](NodeId node) {
    return !switched[node].is_offline && estimate.shortage_mib(end, {&node, 1}) > 0;
  });
  return found == easily_taken_over_.end() ? NodeId() : *found;
}

BalanceResult SqueezeMoves::drain(const Cluster& switched, const State& from) const {
  return balance(switched, from, part_, drain_options());
}

BalanceResult SqueezeMoves::drain_by_repair(const Cluster& switched, const State& from,
                                            const EffectFilter& allows) const {
  const BalanceOptions options = drain_options();
  const MoveProblem problem(switched, from, part_, options, budget_of(switched, options));
  const Objections objections(problem);
  const auto is_allowed = [&](const State& state, InstanceId id, const MoveEffect& effect) {
    const auto move = move_between(switched[id], state[id], effect.placement);
    return move && allows(state, id, effect) && !objections.to(state, id, *move);
  };
  const auto goal = repair_goal(switched, part_, RepairScope::Unpriced);
  const MoveSequence way = mend_greedily({switched, part_, options, *goal, is_allowed}, from,
                                         usual_work(part_) / kSharesOfWork);
  return plan_of_way(switched, from, part_, options, way);
}

BalanceResult SqueezeMoves::drain_and_balance(const Cluster& switched, const State& from) const {
  BalanceOptions options = drain_options();
  options.evacuation = false;
  Cluster held = switched;
  for (const InstanceId id : part_.instances)
    held.instances[id.index()].is_movable &= !must_stay(switched, from, id);
  return balance(held, from, part_, options);
}

BalanceResult SqueezeMoves::rebalance(const Cluster& switched) const {
  return balance(switched, start_, part_, until_nothing_improves());
}

BalanceResult SqueezeMoves::keeping_goals(const Cluster& switched, BalanceResult greedy) const {
  const BalanceOptions options = until_nothing_improves();
  // Each round holds at least one more instance.
  for (Cluster held = switched; greedy.stop != BalanceStop::ReferenceWouldDie;
       greedy = rebalance(held)) {
    BalanceResult moves = harmless_plan({held, start_, part_, options, false, {}, {}}, greedy);
    const std::vector<Violation> lost = lost_goal(switched, moves.state);
    Steps culprits = filtered(moves.steps, [&](const BalanceStep& step) {
      return (step.after.primary != step.before.primary &&
              must_stay(switched, start_, step.instance)) ||
             std::ranges::any_of(lost, std::bind_front(contributes_to, step));
    });
    if (culprits.empty() && !lost.empty()) culprits = moves.steps;
    if (culprits.empty()) return moves;
    for (const BalanceStep& step : culprits)
      held.instances[step.instance.index()].is_movable = false;
  }
  return greedy;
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
  if (!order.stuck.empty()) return steps;
  return std::move(order.steps);
}

}  // namespace ballast::ganeti
