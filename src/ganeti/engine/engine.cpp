// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/engine/engine.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/collect.hpp"
#include "ganeti/allocate/local_disks.hpp"
#include "ganeti/balance/harm_guard.hpp"
#include "ganeti/engine/findings.hpp"
#include "ganeti/engine/room.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/narrow_aims.hpp"
#include "ganeti/optimizer/rebalance.hpp"
#include "ganeti/planning/drain.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/recovery.hpp"
#include "ganeti/planning/repair.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

/// In a larger group, a limit on the data of each node alone does not start a search.
constexpr std::size_t kMostSearchedForNodeLimit = 2000;

bool is_balancing(const MoveRequest& request) {
  return request.aims_at<aim::Greedy, aim::LowerScore, aim::LeastEffort, aim::Headroom>();
}

/// Every search takes its limits from here, including the number of its steps.
Budget budget_for(const Cluster& cluster, const MoveRequest& request) {
  BudgetLimits limits = request.limits;
  if (const std::int64_t length = request.options.max_length; length >= 0)
    limits.steps = std::min(length, limits.steps.value_or(length));
  return Budget(cluster, limits).after(request.earlier);
}

/// The greedy plan of htools knows nothing of plain instances, and a recovery is more urgent.
bool provides_for_local_disks(const Snapshot& snapshot, const Part& part,
                              const MoveRequest& request) {
  if (request.aims_at<aim::Recovery, aim::RoomForNew, aim::RoomForGrowth>()) return false;
  const bool is_own_search = !request.aims_at<aim::Greedy, aim::Relief, aim::EvenUnit>() ||
                             snapshot.cluster.has_storage || request.options.non_redundant_moves;
  return is_own_search && !non_redundant_to_drain(snapshot.cluster, snapshot.state, part).empty();
}

/// Whether this is a drain whose plan need not be that of htools.
bool is_own_drain(const Cluster& cluster, const MoveRequest& request) {
  return request.options.evacuation && is_balancing(request) &&
         request.search.stop_at_percent >= 100 &&
         (cluster.has_storage || !request.aims_at<aim::Greedy>() ||
          request.options.non_redundant_moves);
}

/// --minimize must match the drain that hbal makes without it. The walks cannot follow one that
/// moves an instance again after it has left the drained nodes.
BalanceResult reference_drain(const MoveProblem& problem, const BalanceResult& greedy) {
  const Cluster& cluster = problem.cluster;
  BalanceOptions options = problem.options;
  options.non_redundant_moves = false;
  const auto is_direct = [&](const Steps& steps) {
    return std::ranges::all_of(steps, [&](const BalanceStep& step) {
      const Placement& from = step.before;
      return cluster[from.primary].is_offline ||
             (!from.secondary.is_none() && cluster[from.secondary].is_offline);
    });
  };
  return better_drain({cluster, problem.start, problem.part, options, false, is_direct}, greedy)
      .value_or(greedy);
}

/// What the search for an aim yields.
struct AimResult {
  MovePlan plan;
  /// The plan of aim::Greedy, if the search made it.
  std::optional<BalanceResult> greedy{};
  std::optional<BalanceResult> unlimited{};  ///< as in HeadroomPlans
};

/// The first stage: the steps for each aim.
class AimSearch {
 public:
  AimSearch(const MoveProblem& problem, const MoveRequest& request, const SearchControl& control)
      : problem_(problem), request_(request), control_(control) {
    if (request.held.empty()) return;
    held_copy_ = problem.cluster;
    for (const InstanceId id : request.held) held_copy_->instances[id.index()].is_movable = false;
  }

  Result<AimResult> operator()(const aim::Greedy& /*aim*/) const {
    const BalanceResult urgent = urgent_steps(problem_, false);
    const MoveProblem rest = held(problem_.after(urgent));
    BalanceResult greedy = greedy_plan(rest);
    stop_at(rest.cluster, rest.start, rest.part, rest.options, request_.search.stop_at_percent,
            greedy);
    return found(with_all_mirrors(followed_by(urgent, greedy_within(rest, std::move(greedy)))));
  }

  Result<AimResult> operator()(const aim::LowerScore& aim) const {
    if (aim.is_optional && problem_.part.instances.size() > kMostSearchedForNodeLimit) {
      Result<AimResult> greedy = (*this)(aim::Greedy{});
      greedy->plan.notes.push_back(not_searched_note(kMostSearchedForNodeLimit));
      return greedy;
    }

    const BalanceResult urgent = urgent_steps(problem_, false);
    MoveProblem rest = held(problem_.after(urgent));
    ImproveOptions search = request_.search;
    search.uses_step_limit = request_.limits.steps.has_value();
    // The greedy plan sets the prices of the search, so only its own limit may shorten it.
    const std::int64_t length = request_.options.max_length;
    if (length < 0) rest.options.max_length = -1;

    ImproveResult improved = improve_within(rest, search, control_.clock);
    MovePlan plan{.result = with_all_mirrors(followed_by(urgent, improved.plan)),
                  .urgent_steps = urgent.steps.size()};
    plan.comparison = std::move(improved);
    return AimResult{std::move(plan)};
  }

  Result<AimResult> operator()(const aim::LeastEffort& aim) const {
    const BalanceResult urgent = urgent_steps(problem_, false);
    const MoveProblem rest = held(problem_.after(urgent));
    BalanceResult greedy = greedy_plan(rest);
    if (rest.options.evacuation && rest.cluster.has_storage) greedy = reference_drain(rest, greedy);
    greedy = followed_by(urgent, std::move(greedy));
    if (!is_searchable(greedy)) return found(std::move(greedy));

    const MoveProblem searched = held(problem_);
    const ScoreTarget target(searched, greedy, aim.effort);
    BalanceResult best = rebalance_for_score(problem_, searched.cluster, target, control_);
    return AimResult{.plan = {.result = std::move(best)}, .greedy = greedy};
  }

  Result<AimResult> operator()(const aim::Headroom& /*aim*/) const {
    auto [plan, unlimited] = rebalance_for_headroom(problem_, held(problem_).cluster, control_);
    return AimResult{.plan = {.result = std::move(plan)}, .unlimited = std::move(unlimited)};
  }

  Result<AimResult> operator()(const aim::Repair& /*aim*/) const {
    return found(quick_repair(problem_, RepairScope::Everything, control_));
  }

  Result<AimResult> operator()(const aim::RoutineRepair& /*aim*/) const {
    return found(routine_repair(problem_, control_));
  }

  Result<AimResult> operator()(const aim::Recovery& /*aim*/) const {
    return found(search_within(problem_, [](const MoveProblem& rest) {
      return recover(rest.cluster, rest.start, rest.part, rest.options);
    }));
  }

  Result<AimResult> operator()(const aim::Relief& aim) const {
    return found(relieve_nodes(held(problem_), aim.levels));
  }

  Result<AimResult> operator()(const aim::EvenUnit& aim) const {
    return found(even_out_unit(held(problem_), aim.unit));
  }

  Result<AimResult> operator()(const aim::RoomForNew& aim) const {
    return room_for_new(problem_, aim).transform([](MovePlan plan) {
      return AimResult{std::move(plan)};
    });
  }

  Result<AimResult> operator()(const aim::RoomForGrowth& aim) const {
    return room_for_growth(problem_, aim).transform([](MovePlan plan) {
      return AimResult{std::move(plan)};
    });
  }

  /// The same problem, in which the held instances cannot move.
  [[nodiscard]] MoveProblem held(const MoveProblem& problem) const {
    return held_copy_ ? problem.with_cluster(*held_copy_) : problem;
  }

 private:
  static AimResult found(BalanceResult result) { return {{.result = std::move(result)}}; }

  /// After a crash, the score prefers a missing mirror to one that breaks a soft limit. These come
  /// last, because -E no longer moves an instance that has its mirror, even to free memory.
  [[nodiscard]] BalanceResult with_all_mirrors(BalanceResult plan) const {
    if (!problem_.cluster.is_recovering) return plan;
    return followed_by(plan, urgent_steps(problem_.after(plan), true));
  }

  [[nodiscard]] BalanceResult greedy_plan(const MoveProblem& problem) const {
    return balance_until(problem.cluster, problem.start, problem.part, problem.options,
                         request_.observer.on_greedy_step, request_.observer.is_cancelled);
  }

  const MoveProblem& problem_;
  const MoveRequest& request_;
  const SearchControl& control_;
  std::optional<Cluster> held_copy_;
};

/// Searches until the plain instances of a drain have room too, and appends their moves.
Result<AimResult> search_with_local_disks(const MoveProblem& problem, const MoveRequest& request,
                                          const SearchControl& control) {
  Result<AimResult> last = AimResult();
  AimResult best;
  search_leaving_room(
      problem.cluster, problem.start, problem.part,
      [&](const Cluster& cluster, const State& state) {
        const MoveProblem reserving(cluster, state, problem.part, problem.options, problem.budget);
        last = std::visit(AimSearch(reserving, request, control), request.aim);
        return last ? last->plan.result.state : state;
      },
      [&](State end) {
        if (last) best = *last;
        best.plan.result.state = std::move(end);
      });
  if (!last) return last;

  BalanceResult& result = best.plan.result;
  const std::size_t searched = result.steps.size();
  append_non_redundant_moves(problem.cluster, problem.part, problem.options, result,
                             [&](const Steps& steps) { return problem.budget.allows(steps); });
  best.plan.non_redundant_moves = result.steps.size() - searched;
  return best;
}

Result<AimResult> find_steps(const Snapshot& snapshot, const MoveProblem& problem,
                             const MoveRequest& request, const SearchControl& control) {
  Result<AimResult> found = provides_for_local_disks(snapshot, problem.part, request)
                                ? search_with_local_disks(problem, request, control)
                                : std::visit(AimSearch(problem, request, control), request.aim);
  if (!found || !is_own_drain(problem.cluster, request)) return found;

  DrainTask task{.cluster = problem.cluster,
                 .start = problem.start,
                 .part = problem.part,
                 .options = problem.options,
                 .is_optimized = !request.aims_at<aim::Greedy>(),
                 .fits = [&](const Steps& steps) { return problem.budget.allows(steps); }};
  if (request.aims_at<aim::LeastEffort, aim::Headroom>()) {
    task.may_make = without_needless_interruptions(problem.cluster);
  } else {
    task.may_make = [&](const State& state, InstanceId id, Move move) {
      return !is_harmful_kind(problem.cluster, state, id, move.kind);
    };
  }
  if (auto better = better_drain(task, found->plan.result))
    found->plan = {.result = std::move(*better)};
  return found;
}

/// What hbal plans without an aim and without limits on time and data.
BalanceResult default_plan(const Snapshot& snapshot, const MoveProblem& problem,
                           const MoveRequest& request, const SearchControl& control) {
  const MoveRequest greedy{.options = problem.options, .held = request.held};
  const MoveProblem unlimited = problem.within(budget_for(problem.cluster, greedy));
  return find_steps(snapshot, unlimited, greedy, control).value().plan.result;
}

void add_findings(const Snapshot& snapshot, const MoveProblem& problem, const MoveRequest& request,
                  const SearchControl& control, AimResult& found) {
  MovePlan& plan = found.plan;
  const AimSearch search(problem, request, control);
  if (const auto* lower = std::get_if<aim::LowerScore>(&request.aim)) {
    note_search(problem.cluster, lower->explains_bound, plan);
  } else if (const auto* least = std::get_if<aim::LeastEffort>(&request.aim)) {
    const bool differs = problem.options.evacuation || problem.options.non_redundant_moves ||
                         problem.cluster.is_recovering || !found.greedy;
    const BalanceResult greedy =
        differs ? default_plan(snapshot, problem, request, control) : *found.greedy;
    note_effort(search.held(problem), greedy, least->effort, plan);
  } else if (request.aims_at<aim::Headroom>()) {
    note_headroom(search.held(problem), control, found.unlimited, plan);
  } else if (request.aims_at<aim::Repair>()) {
    note_repair(problem, plan);
  } else if (const auto* relief = std::get_if<aim::Relief>(&request.aim)) {
    note_relief(search.held(problem), relief->levels, plan);
  } else if (request.aims_at<aim::Recovery>()) {
    plan.is_settled = plan.result.steps.empty();
  }

  note_held(problem.cluster, request.held, plan);
  note_non_redundant_moves(problem, plan);
  if (request.aims_at<aim::Greedy>()) note_large_plan(problem, plan);
}

}  // namespace

std::optional<MovePlan> plan_without_search(const Snapshot& snapshot, const Part& part,
                                            const MoveRequest& request) {
  const Cluster& cluster = snapshot.cluster;
  const State& state = snapshot.state;
  const BalanceOptions& options = request.options;
  if (!is_balancing(request) || cluster.is_recovering || options.non_redundant_moves)
    return std::nullopt;
  // The score does not show whether a node needs relief, so only the user's -e ends that run here.
  if (request.aims_at<aim::Headroom>() && !(options.min_score > BalanceOptions{}.min_score))
    return std::nullopt;

  const double score = score_detail(cluster, state, part.nodes).total;
  const double lower_bound = score_lower_bound(cluster, state, part.nodes);
  const bool is_good_enough = score - lower_bound < options.min_score;
  if (!is_good_enough || !breaches_of(cluster, state, part).empty()) return std::nullopt;
  if (request.aims_at<aim::LeastEffort, aim::Headroom>() && !meets_goals(cluster, state, part))
    return std::nullopt;
  return MovePlan{.result = {.steps = {},
                             .state = state,
                             .score_before = score,
                             .score_after = score,
                             .lower_bound = lower_bound,
                             .stop = BalanceStop::ScoreReached},
                  .is_skipped = true};
}

Result<MovePlan> plan_moves(const Snapshot& snapshot, const Part& part,
                            const MoveRequest& request) {
  if (auto unchanged = plan_without_search(snapshot, part, request)) return std::move(*unchanged);

  const Cluster& cluster = snapshot.cluster;
  const MoveProblem problem(cluster, snapshot.state, part, request.options,
                            budget_for(cluster, request));
  const Clock clock = [&observer = request.observer] {
    // Once the run is cancelled, any time limit has passed.
    if (observer.is_cancelled && observer.is_cancelled()) return std::numeric_limits<double>::max();
    return observer.clock ? observer.clock() : 0;
  };
  // Only the progress of aim::LowerScore is measured in trials and seconds.
  ImproveOptions trials = request.search;
  trials.seen = {};
  SearchProgress progress{.show = request.observer.on_progress};
  const SearchControl control{trials, clock, progress};

  Result<AimResult> found = find_steps(snapshot, problem, request, control);
  if (!found) return std::unexpected(found.error());
  const Steps& steps = found->plan.result.steps;
  const bool is_forced = request.options.ignore_soft_errors || cluster.is_recovering;
  const bool is_verified = steps.empty() || request.observer.replays_steps;
  if (const Status replayed =
          is_verified ? Status() : replay(cluster, snapshot.state, part, steps, is_forced);
      !replayed)
    return fail("internal error: the plan is not shown, because " + replayed.error().message);
  if (!problem.budget.allows(steps))
    return fail("internal error: the plan is not shown, because it exceeds its limits");

  add_findings(snapshot, problem, request, control, *found);
  return std::move(found->plan);
}

bool are_steps_final(const Snapshot& snapshot, const Part& part, const MoveRequest& request) {
  const Cluster& cluster = snapshot.cluster;
  return request.aims_at<aim::Greedy>() && request.search.stop_at_percent >= 100 &&
         !budget_for(cluster, request).limits_effort() && cluster.rules.empty() &&
         !cluster.is_recovering && !is_own_drain(cluster, request) &&
         !provides_for_local_disks(snapshot, part, request);
}

}  // namespace ballast::ganeti
