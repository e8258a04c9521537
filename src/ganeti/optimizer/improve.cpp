// SPDX-License-Identifier: BSD-2-Clause
// `hbal --search`: better plans than the greedy one.
#include "ganeti/optimizer/improve.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <limits>
#include <numeric>

#include "core/parallel.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/failover/outages.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/optimizer/annealing.hpp"
#include "ganeti/optimizer/draft.hpp"
#include "ganeti/optimizer/minimize.hpp"
#include "ganeti/optimizer/order.hpp"
#include "ganeti/planning/builder.hpp"

namespace ballast::ganeti {

// One search for an end state, and the plan that leads there.

/// What all lanes share.
struct SearchTask {
  const Cluster& cluster;      ///< priced rules are hard there
  const MoveProblem& problem;  ///< with the prices
  const State& start;          ///< with a stricter limit on the units
  const Part& part;
  const BalanceOptions& options;
  const Clock& clock;
  const SearchSeen& seen;
  bool never_worse;
  Prices prices;
  PlanFigures worst;      ///< that a better plan may have
  Cost most;              ///< the same but for the score
  std::size_t left_most;  ///< on offline nodes
  double seconds;         ///< on the clock

  [[nodiscard]] OrderTask order() const {
    return {cluster,     start, part,   options,
            never_worse, most,  prices, [this] { return clock() / seconds; }};
  }
  [[nodiscard]] double worth(const PlanFigures& figures) const {
    return figures.value() + prices.per_step * static_cast<double>(figures.steps) +
           prices.per_mib * static_cast<double>(figures.copied_mib);
  }
};

enum class Method : std::uint8_t {
  Explore,  ///< a walk that is guided by a soft reserve
  Refine,   ///< one by the true score
  Draft,    ///< a draft by prices, which is then refined
};

struct Lane {
  std::vector<Placement> from;
  Method method = Method::Refine;
  double heat = 0;                     ///< as in WalkOptions
  Temper temper{};                     ///< of a draft
  std::int64_t steps_for_detours = 0;  ///< that the last order needed beyond the limit
  std::int64_t trials = 0;
  double until = 0;  ///< on the clock
  std::uint64_t seed = 0;
  SearchSeen seen{};
};

struct Found {
  BalanceResult plan;
  PlanFigures figures;
  std::int64_t trials = 0;
};

/// On the calling thread. The plan is feasible, but may be beyond the limits.
Found run_lane(const SearchTask& task, const Lane& lane);

// Which searches are made, from where, and with how much of the work.

/// `result` holds the step-by-step plan, and then the best that was found.
void search_in_rounds(const SearchTask& task, const ImproveOptions& wish, ImproveResult& result);

namespace {

constexpr double kMibPerGib = 1024;
constexpr double kUsualPrice = 0.1;  // of what a step of the step-by-step plan gains

Prices prices_of(const PlanFigures& plain, double score_before, const ImproveOptions& wish) {
  const auto steps = static_cast<double>(std::max<std::size_t>(1, plain.steps));
  // What a step gains where it is no emergency: the first steps off an offline node gain far more.
  const double gain = std::max(1e-9, std::min(score_before - plain.score, 3 * plain.score) / steps);
  const double mib_per_step = std::max(1.0, static_cast<double>(plain.copied_mib) / steps);
  return {wish.move_price.value_or(kUsualPrice * gain),
          wish.data_price ? *wish.data_price / kMibPerGib : kUsualPrice * gain / mib_per_step};
}

/// The step-by-step plan's own figures, but where there are limits. One that the data limit breaks
/// off early may be followed by one with as many steps as it would have without.
Cost limits_of(const PlanFigures& whole, const MoveProblem& problem, const ImproveOptions& wish) {
  constexpr std::int64_t kNone = std::numeric_limits<std::int64_t>::max();
  const BalanceOptions& options = problem.options;
  const Budget& budget = problem.budget;
  Cost most{static_cast<std::int64_t>(whole.steps), whole.copied_mib};
  if (wish.uses_step_limit) most.steps = budget.steps_left().value_or(kNone);
  if (wish.uses_step_limit || budget.window().seconds) most.mib = kNone;
  if (std::isfinite(budget.left().mib)) most.mib = std::llround(budget.left().mib);
  if (options.max_length >= 0) most.steps = std::min(most.steps, options.max_length);
  return most;
}

constexpr double kBoundWorkPerSecond = 25e6;

/// The time that is set aside for the bound: a tenth of the limit at most.
double bound_seconds(const ImproveOptions& wish) {
  constexpr double kShare = 0.1;
  return std::min(kShare * wish.seconds,
                  static_cast<double>(wish.bound_work) / kBoundWorkPerSecond);
}

/// With a time limit, the bound gets the work that fits into the rest of it. It also watches the
/// clock, because the machine may be slower or busy.
BoundOptions bound_options_of(const ImproveOptions& wish, int threads, const Clock& clock) {
  constexpr double kGrace = 1.03;
  BoundOptions options{.work = wish.bound_work, .threads = threads};
  if (wish.trials > 0) return options;
  const double end = kGrace * wish.seconds;
  const double left = std::clamp(end - clock(), 0.0, bound_seconds(wish));
  options.work =
      std::min(options.work, static_cast<std::int64_t>(std::min(left * kBoundWorkPerSecond, 1e15)));
  options.is_cancelled = [&clock, end] { return clock() >= end; };
  return options;
}

/// The greedy plan, or as much of it as the time limit allows.
void plan_greedily(const Cluster& cluster, const State& state, const Part& part,
                   const BalanceOptions& options, const ImproveOptions& wish, const Clock& clock,
                   ImproveResult& result) {
  // An empty plan would say that there is nothing to do, so the first steps are always made.
  constexpr std::size_t kLeastSteps = 8;
  std::size_t steps = 0;
  const auto seen = [&](const BalanceStep& step, std::size_t) {
    ++steps;
    if (wish.seen) wish.seen(step.score, 0);
  };
  result.plan = balance_until(cluster, state, part, options, seen, [&] {
    result.is_cut_short = steps >= kLeastSteps && wish.trials <= 0 && clock() >= wish.seconds;
    return result.is_cut_short;
  });
}

void prove(const Cluster& cluster, const State& state, const Part& part, BoundOptions options,
           ImproveResult& result) {
  options.known = std::min(result.figures.score, result.plain.score);
  side_by_side(
      options.threads > 1,
      [&] { result.at_least = least_possible_score(cluster, state, part, options); },
      [&] {
        result.at_least_within = least_score_within(cluster, state, part, result.limits, options);
      });
}

}  // namespace

ImproveResult improve_within(const MoveProblem& problem, const ImproveOptions& wish,
                             const Clock& clock) {
  const Cluster& cluster = problem.cluster;
  const State& state = problem.start;
  const Part& part = problem.part;
  const BalanceOptions& options = problem.options;
  ImproveResult result;
  plan_greedily(cluster, state, part, options, wish, clock, result);
  const PlanFigures whole = figures_of(cluster, result.plan);
  const Cost most = limits_of(whole, problem, wish);
  limit_data(cluster, state, part, options, most.mib, result.plan);
  cut(cluster, state, part, options, static_cast<std::size_t>(most.steps), result.plan);
  result.plan = greedy_within(problem, std::move(result.plan));
  result.plain = figures_of(cluster, result.plan);
  result.plain.weakest = weakest_moment(cluster, state, part, options, result.plan.steps);
  result.figures = result.plain;
  const double score = result.plan.score_before;
  const bool is_priced = wish.move_price.value_or(0) > 0 || wish.data_price.value_or(0) > 0;
  const Prices own_prices{wish.move_price.value_or(0), wish.data_price.value_or(0) / kMibPerGib};
  const double seconds =
      wish.trials > 0 ? std::numeric_limits<double>::max() : wish.seconds - bound_seconds(wish);
  const auto is_over = [&] { return clock() >= seconds; };
  if (is_priced) {
    result.left_out =
        leave_out_unpaid(cluster, state, part, options, own_prices, is_over, result.plan);
    result.figures = figures_of(cluster, result.plan);
  }
  if (result.plan.stop != BalanceStop::ReferenceWouldDie && std::isfinite(score) &&
      most.steps > 0) {
    const PlanFigures worst{is_priced ? std::max(score, result.plain.score) : result.plain.score,
                            static_cast<std::size_t>(most.steps),
                            most.mib,
                            {},
                            result.plain.breaches};
    Cluster held = searched_cluster(cluster);
    // The recovery has failed over what it could, and the walk might copy from the dead node.
    for (const InstanceId id : part.instances) {
      const bool is_lost =
          is_down(cluster, id, state[id]) || cluster[state[id].primary].has_crashed;
      if (is_lost && has_secondary(cluster[id].disk_template))
        held.instances[id.index()].is_movable = false;
    }
    State start = state;
    keep_units_from_filling(held, start);
    const SearchTask task{held,
                          problem,
                          start,
                          part,
                          options,
                          clock,
                          wish.seen,
                          wish.never_worse,
                          prices_of(whole, score, wish),
                          worst,
                          most,
                          left_on_offline_nodes(cluster, part, result.plan.state),
                          seconds};
    search_in_rounds(task, wish, result);
  }
  if (is_priced && result.is_better) {
    const auto more =
        leave_out_unpaid(cluster, state, part, options, own_prices, is_over, result.plan);
    result.left_out.insert(result.left_out.end(), more.begin(), more.end());
    result.figures = figures_of(cluster, result.plan);
    std::erase_if(result.left_out, [&](const LeftOut& one) {
      return std::ranges::find(result.plan.steps, one.instance, &BalanceStep::instance) !=
             result.plan.steps.end();
    });
  }
  stop_at(cluster, state, part, options, wish.stop_at_percent, result.plan);
  // Even fewer steps can take longer, if they then start in another order.
  result.plan = greedy_within(problem, std::move(result.plan));
  result.figures = figures_of(cluster, result.plan);
  result.figures.weakest = weakest_moment(cluster, state, part, options, result.plan.steps);
  result.limits = {most.steps, most.mib};
  prove(cluster, state, part, bound_options_of(wish, options.threads, clock), result);
  return result;
}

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
  // The final state must not keep the stricter limits of the search.
  found.plan = plan_of_steps(order_task(task.problem), plan_towards(task, ends.placements()).steps);
  found.figures = figures_of(task.cluster, found.plan);
  found.figures.breaches = price_of_breaches(task.problem.cluster, found.plan.state);
  return found;
}

namespace {

constexpr std::int64_t kTrialsPerInstance = 40000;  // of all lanes together
constexpr std::int64_t kLeastForDrafts = 200;       // trials an instance: prices need some sweeps

struct Share {
  double trials;  ///< of all
  double time;    ///< of what is left; each lane then needs some to bring its end into an order
};
constexpr Share kFirstWalks{0.06, 0.12};
constexpr Share kFirstDrafts{0.16, 0.16};
constexpr Share kMain{0.68, 0.75};
constexpr Share kMending{0.05, 0.45};
constexpr Share kLast{0.05, 0.8};

constexpr double kWindowTime = 0.6;

constexpr double kHot = 1;
constexpr double kWarm = 0.1;
constexpr double kCareful = 0.03;
constexpr double kCool = 0.02;

/// Two, whatever the number of threads.
using Lanes = std::array<Lane, 2>;

class Rounds {
 public:
  Rounds(const SearchTask& task, const ImproveOptions& wish, ImproveResult& result)
      : task_(task),
        wish_(wish),
        result_(result),
        greedy_faults_(faults_of(task.problem, result.plan)),
        faults_(greedy_faults_),
        trials_(wish.trials > 0 ? wish.trials
                                : kTrialsPerInstance * std::ssize(task.part.instances)),
        seed_(wish.seed * 1000) {}

  void run() {
    if (!task_.problem.budget.window().is_open()) anneal_in_window();
    const bool is_drafted =
        trials_ >= kLeastForDrafts * std::ssize(task_.part.instances) && do_drafts_win();
    Lanes lanes = round(is_drafted ? drafts() : walks(), kMain);
    // What could not be brought into an order is mended.
    for (Lane& lane : lanes) {
      lane.method = is_drafted ? Method::Refine : Method::Explore;
      lane.heat = is_drafted ? kCool : kWarm;
    }
    lanes = round(lanes, kMending);
    lanes.front().method = Method::Refine;
    lanes.front().heat = kCool;
    lanes.back() = {best(), Method::Refine, kCool};
    round(lanes, kLast);
    // At least without the steps that gain nothing, and with the moves of one instance merged.
    if (!result_.is_better) take_better(run_lane(task_, {.from = best(), .until = task_.seconds}));
  }

 private:
  [[nodiscard]] const std::vector<Placement>& best() const { return result_.plan.state.placements; }
  // A hot walk may end where no plan leads.
  [[nodiscard]] Lanes walks() const {
    return {Lane{task_.start.placements, Method::Explore, kHot},
            Lane{best(), Method::Explore, kCareful}};
  }
  [[nodiscard]] Lanes drafts() const {
    return {Lane{best(), Method::Draft, kCool, kFirm}, Lane{best(), Method::Draft, kCool, kSupple}};
  }

  /// The walks and the drafts know neither the time nor the data of each node. They follow all the
  /// same, because they are better if these limits hardly bind.
  void anneal_in_window() {
    const MoveProblem& problem = task_.problem;
    SearchProgress progress;
    if (task_.seen) progress.show = [&](double) { task_.seen(result_.figures.score, 0); };
    const SearchControl control{wish_, task_.clock, progress,
                                std::lerp(task_.clock(), task_.seconds, kWindowTime)};
    anneal(problem.within(problem.budget.at_most(task_.most.steps, task_.most.mib)), Pursuit::Score,
           control, [&](const BalanceResult& plan) {
             const bool rises =
                 std::ranges::adjacent_find(plan.steps, std::less_equal(), &BalanceStep::score) !=
                     plan.steps.end() ||
                 (!plan.steps.empty() && plan.steps.front().score >= plan.score_before);
             return !(task_.never_worse && rises) &&
                    take_better({plan, figures_of(problem.cluster, plan)});
           });
  }

  /// Mostly they do; not where faults are left, or only exact fits gain anything.
  bool do_drafts_win() {
    round(walks(), kFirstWalks);
    const double walked = task_.worth(result_.figures);
    round(drafts(), kFirstDrafts);
    return task_.worth(result_.figures) < walked;
  }

  /// Returns the lanes, each at the end of its plan. On one thread they share the time.
  Lanes round(Lanes lanes, const Share& share) {
    const double now = task_.clock();
    if (now >= task_.seconds) return lanes;
    for (Lane& lane : lanes) {
      lane.trials = std::max<std::int64_t>(
          1, static_cast<std::int64_t>(static_cast<double>(trials_) * share.trials / 2));
      lane.until = std::lerp(now, task_.seconds, share.time);
      lane.seed = seed_++;
    }
    const bool at_once = task_.options.threads > 1;
    if (!at_once) lanes.front().until = std::midpoint(now, lanes.front().until);
    lanes.front().seen = task_.seen;
    std::array<Found, 2> found;
    side_by_side(
        at_once, [&] { found[0] = run_lane(task_, lanes[0]); },
        [&] { found[1] = run_lane(task_, lanes[1]); });
    for (std::size_t k = 0; k < lanes.size(); ++k) {
      lanes[k].from = found[k].plan.state.placements;
      lanes[k].steps_for_detours +=
          std::max<std::int64_t>(0, std::ssize(found[k].plan.steps) - task_.most.steps);
      take_better(std::move(found[k]));
    }
    return lanes;
  }

  /// A plan takes part only if it keeps the budget and the promises about the greedy plan. Harm
  /// counts only where it exceeds that plan's, because the user has asked for the lowest score.
  bool take_better(Found found) {
    const MoveProblem& problem = task_.problem;
    result_.trials += found.trials;
    if (!is_better(found.figures, task_.worst) || !problem.budget.allows(found.plan.steps) ||
        left_on_offline_nodes(task_.cluster, task_.part, found.plan.state) > task_.left_most)
      return false;
    Faults faults = faults_of(problem, found.plan);
    for (std::size_t harm = kEndCriteria; harm < kCriteria; ++harm)
      faults[harm] = std::max(faults[harm], greedy_faults_[harm]);
    if (std::pair(faults, task_.worth(found.figures)) >=
        std::pair(faults_, task_.worth(result_.figures)))
      return false;

    found.plan.lower_bound = result_.plan.lower_bound;
    result_.plan = std::move(found.plan);
    result_.figures = found.figures;
    result_.is_better = true;
    faults_ = faults;
    return true;
  }

  const SearchTask& task_;
  const ImproveOptions& wish_;
  ImproveResult& result_;
  Faults greedy_faults_;
  Faults faults_;  ///< of the best plan
  std::int64_t trials_;
  std::uint64_t seed_;
};

}  // namespace

void search_in_rounds(const SearchTask& task, const ImproveOptions& wish, ImproveResult& result) {
  // To bring an end into an order may take as long as the step-by-step search.
  result.had_no_time = 1.5 * task.clock() >= task.seconds;
  if (!result.had_no_time) Rounds(task, wish, result).run();
}

Cluster searched_cluster(const Cluster& cluster) {
  Cluster held = without_prices(cluster);
  for (Instance& instance : held.instances) {
    const bool is_tied = std::any_of(instance.rules.begin(), instance.rules.end(), [&](RuleId id) {
      return cluster.rules[id].kind == RuleKind::Together;
    });
    if (is_tied) instance.is_movable = false;
  }
  return held;
}

void keep_units_from_filling(Cluster& cluster, State& state) {
  const auto least_free = [](std::int64_t total_mib) {
    return total_mib * (100 - kNearlyFullPercent) / 100 + 1;
  };
  for (Node& node : cluster.nodes)
    node.low_disk = std::max(node.low_disk, least_free(truncated(node.total_disk)));
  for (NodeState& node : state.nodes) {
    for (Capacity& unit : node.capacities) {
      if (!unit.is_shared)
        unit.low_water_mib = std::max(unit.low_water_mib, least_free(unit.total_mib));
    }
  }
}

PlanFigures figures_of(const Cluster& cluster, const BalanceResult& plan) {
  return {plan.score_after,
          plan.steps.size(),
          total_copied_mib(cluster, plan.steps),
          {},
          price_of_breaches(cluster, plan.state)};
}

WeakestMoment weakest_moment(const Cluster& cluster, const State& start, const Part& part,
                             const BalanceOptions& options, const std::vector<BalanceStep>& steps) {
  WeakestMoment weakest;
  State state = start;
  const auto look_at = [&](NodeId node, std::size_t after_step) {
    if (node.is_none() || cluster[node].is_offline) return;
    const std::int64_t spare =
        unallocated_mem(cluster[node], state[node]) - state[node].reserved_mem;
    if (weakest.node.is_none() || spare < weakest.spare_mib) weakest = {node, after_step, spare};
  };
  for (const NodeId node : part.nodes) look_at(node, 0);
  for (std::size_t s = 0; s < steps.size(); ++s) {
    const BalanceStep& step = steps[s];
    apply(state, step.instance,
          *evaluate(cluster, state, step.instance, step.move, options.ignore_soft_errors));
    for (const NodeId node :
         {step.before.primary, step.before.secondary, step.after.primary, step.after.secondary})
      look_at(node, s + 1);
  }
  return weakest;
}

bool is_no_worse(const PlanFigures& a, const PlanFigures& b) {
  return a.value() <= b.value() && a.steps <= b.steps && a.copied_mib <= b.copied_mib;
}

bool is_better(const PlanFigures& a, const PlanFigures& b) {
  return is_no_worse(a, b) &&
         (a.value() < b.value() || a.steps < b.steps || a.copied_mib < b.copied_mib);
}

void cut(const Cluster& cluster, const State& start, const Part& part,
         const BalanceOptions& options, std::size_t count, BalanceResult& plan) {
  if (count >= plan.steps.size()) return;
  // Moves that belong together stay or go together.
  while (count > 0 && plan.steps[count - 1].move.joined > 1) --count;
  plan.steps.erase(plan.steps.begin() + static_cast<std::ptrdiff_t>(count), plan.steps.end());
  plan.state = start;
  for (const BalanceStep& step : plan.steps) {
    apply(plan.state, step.instance,
          *evaluate(cluster, plan.state, step.instance, step.move, options.ignore_soft_errors));
  }
  plan.score_after = full_score(cluster, plan.state, part.nodes);
}

BalanceResult plan_of_steps(const OrderTask& task, std::vector<BalanceStep> steps) {
  WorkState work(task.cluster, task.start, task.part, task.options);
  const double before = work.score();
  for (BalanceStep& step : steps) {
    step.before = work.state()[step.instance];
    [[maybe_unused]] const bool is_made = work.make(step.instance, step.move);
    assert(is_made);
    work.keep();
    step.after = work.state()[step.instance];
    step.score = work.score();
  }
  return {std::move(steps), work.state(), before, work.score()};
}

BalanceResult greedy_within(const MoveProblem& problem, BalanceResult plan) {
  if (problem.budget.allows(plan.steps)) return plan;
  plan = fitting_steps(problem, plan.steps);

  // A step may have been worth making only after one that is left out.
  const auto lowest = std::ranges::min_element(plan.steps, {}, &BalanceStep::score);
  const bool gains = lowest != plan.steps.end() && lowest->score < plan.score_before;
  cut(problem.cluster, problem.start, problem.part, problem.options,
      gains ? static_cast<std::size_t>(lowest - plan.steps.begin()) + 1 : 0, plan);
  return plan;
}

void limit_data(const Cluster& cluster, const State& start, const Part& part,
                const BalanceOptions& options, std::int64_t most_mib, BalanceResult& plan) {
  std::int64_t mib = 0;
  std::size_t count = 0;
  for (const BalanceStep& step : plan.steps) {
    mib += copied_mib(cluster, step.instance, step.move);
    if (mib > most_mib) break;
    ++count;
  }
  cut(cluster, start, part, options, count, plan);
}

void stop_at(const Cluster& cluster, const State& start, const Part& part,
             const BalanceOptions& options, double percent, BalanceResult& plan) {
  if (percent >= 100) return;
  const double wanted = plan.score_before - (plan.score_before - plan.score_after) * percent / 100;
  const auto last = std::find_if(plan.steps.begin(), plan.steps.end(),
                                 [&](const BalanceStep& step) { return step.score <= wanted; });
  if (last == plan.steps.end()) return;
  cut(cluster, start, part, options, static_cast<std::size_t>(last - plan.steps.begin()) + 1, plan);
}

std::size_t left_on_offline_nodes(const Cluster& cluster, const Part& part, const State& state) {
  std::size_t count = 0;
  for (const NodeId node : part.nodes) {
    if (cluster[node].is_offline)
      count += state[node].primaries.size() + state[node].secondaries.size();
  }
  return count;
}

}  // namespace ballast::ganeti
