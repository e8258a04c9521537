// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/optimizer/narrow_aims.hpp"

#include <cmath>
#include <set>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/objections.hpp"
#include "ganeti/optimizer/ranking.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

/// Each of these searches again, without the move that ended a takeover.
constexpr int kMostBans = 8;

using FilteredSearch = std::function<BalanceResult(const MoveFilter&)>;

/// Offers the plan of the search up to its first harmful step, and searches again without that.
void offer_harmless(const MoveProblem& problem, const MoveFilter& may_make,
                    const FilteredSearch& search, Contest& contest) {
  std::set<std::pair<InstanceId, NodeId>> banned;
  for (int bans = 0; bans <= kMostBans; ++bans) {
    BalanceResult plan = search([&](const State& state, InstanceId id, Move move) {
      return !banned.contains({id, after(state[id], move).primary}) && may_make(state, id, move);
    });
    const std::size_t harmless = steps_within(order_task(problem), plan.steps, Harm::None);
    const bool is_whole = harmless == plan.steps.size();
    if (!is_whole)
      banned.emplace(plan.steps[harmless].instance, plan.steps[harmless].after.primary);

    cut(problem.cluster, problem.start, problem.part, problem.options, harmless, plan);
    contest.offer(plan);
    if (is_whole) return;
  }
}

MoveFilter lasting_moves(const Objections& objections) {
  return [&objections](const State& state, InstanceId id, Move move) {
    return !objections.to(state, id, move) && !objections.crowds(state, id, move);
  };
}

/// The last steps can make room for more, which would otherwise wait for the next run.
BalanceResult mend_repeatedly(const MoveProblem& problem, const Goal& goal,
                              const MoveFilter& may_make) {
  BalanceResult plan = problem.empty_plan();
  for (bool has_gained = true; has_gained;) {
    BalanceResult more = mend_within(problem.after(plan), goal, may_make);
    has_gained = !more.steps.empty();
    plan = followed_by(plan, std::move(more));
  }
  return plan;
}

}  // namespace

BalanceResult relieve_nodes(const MoveProblem& problem, const Thresholds& levels) {
  const auto goal = threshold_goal(problem.cluster, levels);
  const MendTask task{problem.cluster, problem.part, problem.options, *goal};
  if (task.total(problem.start).count == 0) return problem.empty_plan();
  Contest contest(problem, [&](const BalanceResult& plan) {
    const Deficit left = task.total(plan.state);
    return AimValue{as_double(left.count), as_double(left.whole_amount())};
  });

  const Objections objections(problem);
  offer_harmless(problem, lasting_moves(objections),
                 std::bind_front(mend_repeatedly, std::cref(problem), std::cref(*goal)), contest);
  return contest.best();
}

BalanceResult even_out_unit(const MoveProblem& problem, StorageKeyId unit) {
  // The deviation of a unit is not counted in points of the score, as penalties are.
  const Cluster hard = without_prices(problem.cluster);
  const MoveProblem searched = problem.with_cluster(hard);
  Contest contest(problem, [&](const BalanceResult& plan) {
    const auto units = score_detail(problem.cluster, plan.state, problem.part.nodes).units;
    const UnitDeviation* even = find_by(units, unit, &UnitDeviation::unit);
    return AimValue{even == nullptr ? 0 : even->deviation};
  });

  const Objections objections(searched);
  offer_harmless(searched, lasting_moves(objections),
                 std::bind_front(level_within, std::cref(searched), unit), contest);
  return contest.best();
}

bool can_even_out(const MoveProblem& problem, StorageKeyId unit, NodeId node) {
  Objections objections(problem);
  return has_levelling_move(problem, unit, node, [&](const State& state, InstanceId id, Move move) {
    return !objections.at_start(id, move) && !objections.crowds(state, id, move);
  });
}

}  // namespace ballast::ganeti
