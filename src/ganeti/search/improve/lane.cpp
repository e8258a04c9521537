// SPDX-License-Identifier: BSD-2-Clause
#include "lane.hpp"

#include <algorithm>
#include <cmath>

#include "ballast/ganeti/rules/prices.hpp"
#include "ballast/ganeti/search/planning/builder.hpp"
#include "plan.hpp"

namespace ballast::ganeti {

namespace {

// Of a lane that drafts; the rest is the walk's, whose trials take longer.
constexpr double kDraftTrials = 0.92;
constexpr double kDraftTime = 0.8;
constexpr std::int64_t kStepsBetweenLooks = 256;  // at the clock, while limits are filled
// Above this many pairs of instance and node, a step-by-step search for what is left takes too
// long.
constexpr std::size_t kMostPairsToFill = 100'000'000;

/// At most so many steps more that are worth their price; false where there are no others.
bool append_some(const SearchTask& task, std::int64_t most, BalanceResult& plan) {
  BalanceOptions rest = task.options;
  rest.max_length = most;
  rest.threads = 1;
  BalanceResult more = balance(task.cluster, plan.state, task.part, rest);
  limit_data(task.cluster, plan.state, task.part, task.options,
             task.most.mib - total_copied_mib(task.cluster, plan.steps), more);
  double worth = plan.score_after;
  std::size_t count = 0;
  for (const BalanceStep& step : more.steps) {
    const double price =
        task.prices.per_step + task.prices.per_mib * static_cast<double>(copied_mib(
                                                         task.cluster, step.instance, step.move));
    if (worth - step.score < price) break;
    worth = step.score;
    ++count;
  }
  cut(task.cluster, plan.state, task.part, task.options, count, more);
  plan.steps.insert(plan.steps.end(), more.steps.begin(), more.steps.end());
  plan.state = std::move(more.state);
  plan.score_after = more.score_after;
  return count == static_cast<std::size_t>(most);
}

/// Steps that the ordering could not make leave room in the limits: the step-by-step search fills
/// it, as long as there is time where the limits are wide.
void append_steps(const SearchTask& task, BalanceResult& plan) {
  if (task.part.nodes.size() * task.part.instances.size() > kMostPairsToFill) return;
  bool is_first = true;
  for (;;) {
    const std::int64_t left = task.most.steps - static_cast<std::int64_t>(plan.steps.size());
    if (left <= 0 || (!is_first && task.clock() >= task.seconds)) return;
    is_first = false;
    if (!append_some(task, std::min(left, kStepsBetweenLooks), plan)) return;
  }
}

/// A feasible plan towards these placements.
BalanceResult plan_towards(const SearchTask& task, const std::vector<Placement>& wanted) {
  BalanceResult best = order_steps(task.order(), wanted).plan;
  const std::size_t ordered = best.steps.size();
  append_steps(task, best);
  // An instance that moved twice may get there at once.
  if (best.steps.size() > ordered) {
    BalanceResult again = order_steps(task.order(), best.state.placements).plan;
    if (is_better(figures_of(task.cluster, again), figures_of(task.cluster, best)))
      best = std::move(again);
  }
  gather_job_sets(task.order(), best);
  return best;
}

}  // namespace

Found run_lane(const SearchTask& task, const Lane& lane) {
  const auto draft_trials =
      lane.method == Method::Draft
          ? static_cast<std::int64_t>(kDraftTrials * static_cast<double>(lane.trials))
          : 0;
  WalkOptions options{.prices = task.prices,
                      .most = {task.most.steps - lane.steps_for_detours, task.most.mib},
                      .most_score = task.worst.value(),
                      .trials = lane.trials - draft_trials,
                      .until = lane.until,
                      .heat = lane.heat,
                      .softness = lane.method == Method::Explore ? 1.0 : 0.0,
                      .seen = lane.seen};
  EndState ends(task.cluster, task.start, task.part, task.options);
  Walk walk(ends, options, lane.seed);
  ends.adopt(lane.from);
  Found found;
  if (draft_trials > 0) {
    options.trials = draft_trials;
    options.until = std::lerp(task.clock(), lane.until, kDraftTime);
    const Drafted drafted = draft(ends, options, lane.temper, lane.seed, task.clock);
    walk.set_tolls(drafted.tolls);
    found.trials = drafted.trials;
  }
  walk.run(task.clock);
  found.trials += walk.trials();
  found.plan = plan_towards(task, ends.placements());
  found.figures = figures_of(task.cluster, found.plan);
  found.figures.breaches = price_of_breaches(task.with_prices, found.plan.state);
  return found;
}

}  // namespace ballast::ganeti
