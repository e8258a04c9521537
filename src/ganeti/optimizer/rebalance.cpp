// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/optimizer/rebalance.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/optimizer/effort.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/occupancy.hpp"
#include "ganeti/planning/drain.hpp"
#include "ganeti/planning/recovery.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {
namespace {

constexpr int kMostPasses = 8;
/// In a larger group, a further pass takes too long for what it finds, unless faults are left.
constexpr std::size_t kMostInstancesForPasses = 2000;

using PassSearch = std::function<BalanceResult(const MoveProblem&)>;

bool is_large(const MoveProblem& problem) {
  return problem.part.instances.size() > kMostInstancesForPasses;
}

/// The steps before the first copy, followed by the starts for which they happen to make room.
/// None if there is no such start.
std::optional<BalanceResult> with_further_starts(const MoveProblem& problem, BalanceResult plan) {
  const Cluster& cluster = problem.cluster;
  const auto copy = std::ranges::find_if(plan.steps, [&](const BalanceStep& step) {
    return copied_mib(cluster, step.instance, step.move) > 0;
  });
  const auto count = static_cast<std::size_t>(copy - plan.steps.begin());
  cut(cluster, problem.start, problem.part, {.ignore_soft_errors = true}, count, plan);

  MoveProblem rest = problem.after(plan);
  rest.options.disk_moves = false;
  rest.options.evacuation = true;
  BalanceResult starts = recover(cluster, rest.start, rest.part, rest.options);
  if (starts.steps.empty() || !rest.budget.allows(starts.steps)) return std::nullopt;
  return followed_by(plan, std::move(starts));
}

/// It may deepen an N+1 shortfall if an instance has no other way off its node.
BalanceResult drain_plan(const MoveProblem& problem) {
  return search_within(problem, [](MoveProblem rest) {
    rest.options.evacuation = true;
    rest.options.non_redundant_moves = false;
    BalanceResult greedy =
        harmless_plan(order_task(rest), balance(rest.cluster, rest.start, rest.part, rest.options));
    if (left_on_offline_nodes(rest.cluster, rest.part, greedy.state) == 0) return greedy;

    DrainTask task{rest.cluster, rest.start, rest.part, rest.options, true};
    task.may_make = without_needless_interruptions(rest.cluster);
    return better_drain(task, greedy).value_or(greedy);
  });
}

/// The plan with the moves of each instance merged, if it moves one twice.
std::optional<BalanceResult> without_detours(const MoveProblem& problem,
                                             const BalanceResult& plan) {
  std::set<InstanceId> moved;
  for (const BalanceStep& step : plan.steps) moved.insert(step.instance);
  if (moved.size() == plan.steps.size() || problem.cluster.is_recovering) return std::nullopt;

  OrderTask task = order_task(problem);
  task.may_make = harmless_moves(task);
  OrderedPlan direct = order_steps(task, plan.state.placements);
  if (direct.stuck > 0) return std::nullopt;
  order_for_time(task, problem.budget.window().rate_mib, direct.plan);
  return std::move(direct.plan);
}

/// Appends further passes to `plan`, and enters the result in the contest.
void finish_passes(const MoveProblem& problem, BalanceResult plan, const PassSearch& pass,
                   Contest& contest) {
  contest.offer(plan);
  for (int count = 1; count < kMostPasses && !plan.steps.empty(); ++count) {
    if (is_large(problem) && !contest.leaves_faults()) break;
    BalanceResult more = pass(problem.after(plan));
    if (more.steps.empty()) break;
    plan = followed_by(plan, std::move(more));
    contest.offer(plan);
  }
  if (const auto direct = without_detours(problem, contest.best())) contest.offer(*direct);
}

AimMeasure time_of_steps(const MoveProblem& problem) {
  return [&problem](const BalanceResult& plan) {
    return AimValue{effort_points(problem.budget, plan.steps),
                    as_double(total_copied_mib(problem.cluster, plan.steps)), plan.score_after};
  };
}

/// Ganeti rejects a copy from a crashed node, so no goal is worth one.
MoveFilter possible_moves(const Cluster& cluster) {
  if (!cluster.is_recovering) return {};
  return [&cluster](const State& state, InstanceId id, Move move) {
    return !is_unsafe_copy(cluster, id, move.kind, state[id]);
  };
}

/// A brief run of the search in planning/repair.hpp, which knows every goal exactly, but counts
/// only steps.
BalanceResult brief_repair(const MoveProblem& problem, RepairScope scope,
                           bool avoids_harm = false) {
  return search_within(problem, [&](const MoveProblem& rest) {
    const MoveFilter is_allowed =
        avoids_harm ? harmless_moves(order_task(rest)) : possible_moves(rest.cluster);
    return repair_goals({.cluster = rest.cluster,
                         .part = rest.part,
                         .options = rest.options,
                         .is_routine = avoids_harm,
                         .may_make = rest.affordable(is_allowed),
                         .is_brief = true,
                         .restarts_for_location = scope == RepairScope::Everything},
                        rest.start);
  });
}

BalanceResult repair_pass(const MoveProblem& problem, RepairScope scope,
                          const SearchControl& control) {
  Contest contest(problem, time_of_steps(problem), scope);
  if (!contest.leaves_faults()) return contest.best();
  anneal(problem, Pursuit::Nothing, control, contest.proposer());
  if (!contest.leaves_faults()) {
    contest.offer(brief_repair(problem, scope));
    return contest.best();
  }

  // With a filter for the budget, a thorough search would spend seconds on moves that it rejects.
  const BalanceResult annealed = contest.best();
  const BalanceResult shortest =
      repair_goals({.cluster = problem.cluster,
                    .part = problem.part,
                    .options = problem.options,
                    .may_make = possible_moves(problem.cluster),
                    .restarts_for_location = scope == RepairScope::Everything},
                   problem.start);
  const bool fixes_more = contest.has_fewer_faults(shortest);
  contest.offer(shortest);
  if (!problem.budget.allows(shortest.steps)) {
    contest.offer(brief_repair(problem, scope));
  } else if (!fixes_more) {
    return contest.best();
  }

  // The annealing does not know takeovers, so it may have done only the rest.
  if (!annealed.steps.empty())
    contest.offer(followed_by(annealed, brief_repair(problem.after(annealed), scope)));
  if (total_copied_mib(problem.cluster, contest.best().steps) > 0) {
    MoveProblem migrations = problem;
    migrations.options.disk_moves = false;
    contest.offer(brief_repair(migrations, scope));
  }
  if (contest.does_harm()) contest.offer(brief_repair(problem, scope, true));
  contest.drop_unpaid_steps();
  return contest.best();
}

/// Runs a search after each opening that promises fewer faults.
class Openings {
 public:
  using RestSearch = std::function<void(const MoveProblem& rest, const Propose&)>;

  Openings(const MoveProblem& problem, const Cluster& held, const SearchControl& control,
           Contest& contest, RestSearch search)
      : problem_(problem),
        held_(held),
        control_(control),
        contest_(contest),
        search_(std::move(search)) {}

  void run() {
    BalanceResult urgent = urgent_steps(problem_, false);
    search_after(urgent);
    if (problem_.cluster.is_recovering) {
      add_further_starts();
      urgent = urgent_steps(problem_, true);
      try_opening(urgent);
    }
    if (!contest_.leaves_faults()) return;

    if (left_on_offline_nodes(problem_.cluster, problem_.part, contest_.best().state) > 0)
      try_opening(followed_by(urgent, drain_plan(problem_.after(urgent))));
    if (problem_.options.evacuation || !contest_.leaves_faults()) return;
    try_repair_after(problem_.empty_plan());
  }

  /// Returns whether the repair leaves fewer faults than the best plan did.
  bool try_repair_after(const BalanceResult& first) {
    return try_opening(followed_by(first, routine_repair(problem_.after(first), control_)));
  }

 private:
  void search_after(const BalanceResult& opening) {
    contest_.offer(opening);
    search_(problem_.after(opening).with_cluster(held_), contest_.after(opening));
  }

  bool try_opening(const BalanceResult& opening) {
    const bool is_promising = contest_.has_fewer_faults(opening);
    if (is_promising) search_after(opening);
    return is_promising;
  }

  void add_further_starts() {
    std::size_t longest = 0;
    while (const auto first = with_further_starts(problem_, contest_.best())) {
      if (first->steps.size() <= std::exchange(longest, first->steps.size())) return;
      search_after(*first);
    }
  }

  const MoveProblem& problem_;
  const Cluster& held_;
  const SearchControl& control_;
  Contest& contest_;
  RestSearch search_;
};

Contest headroom_contest(const MoveProblem& problem, bool needs_least_gain) {
  const double least_gain = needs_least_gain ? least_gain_points(problem) : 0;
  Contest contest(problem, [&problem, least_gain](const BalanceResult& plan) {
    const double effort =
        plan.steps.empty() ? 0 : least_gain + balancing_points(problem.budget, plan.steps);
    return AimValue{Occupancy(problem, plan.state).points() + effort};
  });
  contest.keep_peak();
  return contest;
}

BalanceResult headroom_pass(const MoveProblem& problem, const Cluster& held,
                            const SearchControl& control) {
  Contest contest = headroom_contest(problem, true);
  Openings(problem, held, control, contest, [&](const MoveProblem& rest, const Propose& propose) {
    anneal(rest, Pursuit::Congestion, control, propose);
  }).run();
  contest.drop_unpaid_steps();
  return contest.best();
}

BalanceResult best_relief(const MoveProblem& problem, const SearchControl& control,
                          bool needs_least_gain) {
  Contest contest = headroom_contest(problem, needs_least_gain);
  anneal(problem, Pursuit::Congestion, control, contest.proposer());
  return contest.best();
}

BalanceResult headroom_passes(const MoveProblem& problem, const Cluster& held,
                              const SearchControl& control) {
  const auto pass = [&](const MoveProblem& rest) { return headroom_pass(rest, held, control); };
  BalanceResult first = pass(problem);

  // If the limits spread the work over several runs, the gain of all of them counts.
  const MoveProblem searched = problem.with_cluster(held);
  if (first.steps.empty() && problem.budget.limits_sum()) {
    first = best_relief(searched, control, false);
    if (!first.steps.empty() &&
        best_relief(searched.within(problem.budget.renewed()), control, true).steps.empty())
      return problem.empty_plan();
    return first;
  }

  Contest contest = headroom_contest(problem, false);
  finish_passes(problem, std::move(first), pass, contest);
  return contest.best();
}

}  // namespace

BalanceResult urgent_steps(const MoveProblem& problem, bool with_mirrors) {
  const Cluster& cluster = problem.cluster;
  const BalanceResult started = search_within(problem, [&](MoveProblem rest) {
    rest.options.disk_moves &= with_mirrors;
    return cluster.is_recovering ? recover(cluster, rest.start, rest.part, rest.options)
                                 : rest.empty_plan();
  });
  return followed_by(started, rule_fixes(problem.after(started)));
}

BalanceResult rule_fixes(const MoveProblem& problem) {
  if (breaches_of(problem.cluster, problem.start, problem.part).empty())
    return problem.empty_plan();
  return mend_within(problem, *repair_goal(problem.cluster, problem.part, RepairScope::RulesOnly));
}

BalanceResult quick_repair(const MoveProblem& problem, RepairScope scope,
                           const SearchControl& control) {
  const auto pass = [&](const MoveProblem& rest) { return repair_pass(rest, scope, control); };
  Contest contest(problem, time_of_steps(problem), scope);
  finish_passes(problem, pass(problem), pass, contest);

  // The smaller repairs can use up the only space that a large instance of an offline node fits.
  const auto left_after = [&](const BalanceResult& plan) {
    return left_on_offline_nodes(problem.cluster, problem.part, plan.state);
  };
  if (left_after(contest.best()) > 0 && !problem.cluster.is_recovering) {
    BalanceResult drain = drain_plan(problem);
    if (left_after(drain) < left_after(contest.best()))
      finish_passes(problem, std::move(drain), pass, contest);
  }

  BalanceResult plan = contest.best();
  describe_repair({problem.cluster, problem.part, problem.options}, problem.start, plan);
  return plan;
}

BalanceResult routine_repair(const MoveProblem& problem, const SearchControl& control) {
  if (!problem.cluster.is_recovering) return quick_repair(problem, RepairScope::Unpriced, control);
  BalanceResult plan = urgent_steps(problem, true);
  plan = followed_by(plan, quick_repair(problem.after(plan), RepairScope::Unpriced, control));
  return followed_by(plan, urgent_steps(problem.after(plan), true));
}

BalanceResult worthwhile_relief(const MoveProblem& problem, const SearchControl& control) {
  return best_relief(problem, control, true);
}

HeadroomPlans rebalance_for_headroom(const MoveProblem& problem, const Cluster& held,
                                     const SearchControl& control) {
  if (!problem.budget.limits_sum() || is_large(problem))
    return {.plan = headroom_passes(problem, held, control)};

  // A limit that the best plan keeps anyway must not lead the search elsewhere.
  BalanceResult unlimited =
      headroom_passes(problem.within(problem.budget.unlimited()), held, control);
  Contest contest = headroom_contest(problem, false);
  if (!contest.offer(unlimited) || (contest.leaves_faults() && !unlimited.steps.empty()))
    contest.offer(headroom_passes(problem, held, control));
  return {.plan = contest.best(), .unlimited = std::move(unlimited)};
}

BalanceResult rebalance_for_score(const MoveProblem& problem, const Cluster& held,
                                  const ScoreTarget& target, const SearchControl& control) {
  Contest contest(problem, [&](const BalanceResult& plan) { return target.value_of(plan); });
  Openings openings(problem, held, control, contest,
                    [&](const MoveProblem& rest, const Propose& propose) {
                      target.search(rest, control, propose);
                    });
  openings.run();
  // Its harm would serve only the balance, even if it happens to leave fewer faults.
  if (!contest.adds_harm(target.greedy())) contest.offer(target.greedy());

  // The balancing can make a repair possible, which would otherwise wait for the next run.
  for (int count = 1; count < kMostPasses && !problem.options.evacuation; ++count) {
    const BalanceResult& best = contest.best();
    if (best.steps.empty() || !contest.leaves_faults() || !openings.try_repair_after(best)) break;
  }
  return contest.best();
}

}  // namespace ballast::ganeti
