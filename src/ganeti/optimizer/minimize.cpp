// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/optimizer/minimize.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <map>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/parallel.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/walk.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {

// hbal --minimize: walks for the least effort, with the greedy plan's result as their constraint.

namespace {

constexpr std::int64_t kTrialsForEachInstance = 25'000;
constexpr std::int64_t kLongStart = 1'000'000;
constexpr std::int64_t kMostTrials = 6'000'000;
constexpr std::int64_t kTrialsWithRestarts = 4'000'000;
/// A thorough start takes about half a CPU second, and a few of them shorten a plan by about a
/// tenth.
constexpr std::int64_t kThoroughTrials = 400'000;
constexpr std::int64_t kThoroughTrialsForEachInstance = 12'500;
constexpr std::int64_t kPlanSecondsForEachThoroughStart = 2700;
constexpr std::int64_t kLeastTrialsOfStart = 60'000;
constexpr std::int64_t kMostStarts = 8;
constexpr std::int64_t kMostIdleStarts = 4;  // in a row, without a gain
constexpr std::int64_t kMostThoroughStarts = 6;
constexpr double kLeastGainOfStart = 0.01;
constexpr double kShareOfLastSearch = 0.9;
constexpr int kMostOffenders = 8;
constexpr double kRounding = 2e-9;
constexpr double kStepPriceMib = 64;  // Among plans that copy as much, the shorter one wins.
/// The share of the trials, and the heat. The later stages repair what no order of steps reaches.
constexpr std::array kStages{std::pair(0.8, 0.9), std::pair(0.15, 0.1), std::pair(0.05, 0.02)};

/// A walk can neither move instances together nor lower a penalty, so it starts after the greedy
/// steps of such instances, if these are valid on their own.
BalanceResult tied_steps(const OrderTask& task, const BalanceResult& greedy) {
  const auto is_tied = [&](RuleId id) {
    return task.cluster.rules[id].price || task.cluster.rules[id].is_bond();
  };
  BalanceResult tied{{}, task.start};
  for (BalanceStep step : greedy.steps) {
    if (std::ranges::none_of(task.cluster[step.instance].rules, is_tied)) continue;
    auto effect = effect_of_step(task, tied.state, step);
    if (!effect) return {{}, task.start};
    apply(tied.state, step.instance, std::move(*effect));
    step.score = full_score(task.cluster, tied.state, task.part.nodes);
    tied.steps.push_back(std::move(step));
  }
  return tied;
}

bool fixes_as_much(const OrderTask& task, const State& state, const State& reference) {
  const ScoreDetail ours = score_detail(task.cluster, state, task.part.nodes);
  const ScoreDetail theirs = score_detail(task.cluster, reference, task.part.nodes);
  const auto has_more = [&](MetricId id) {
    return !is_deviation(id) && id != MetricId::ReservedTotal &&
           ours.values[id] > theirs.values[id];
  };
  return std::ranges::none_of(kMetricIds, has_more) &&
         price_of_breaches(task.cluster, state) <= price_of_breaches(task.cluster, reference) &&
         breaches_of(task.cluster, state, task.part).size() <=
             breaches_of(task.cluster, reference, task.part).size() &&
         guarded_takeovers(task, state).stranded().size() <=
             guarded_takeovers(task, reference).stranded().size();
}

/// The MiB that each step adds to N+1 shortfalls.
std::vector<std::int64_t> added_shortfalls(const OrderTask& task, const BalanceResult& plan) {
  State state = task.start;
  return mapped(plan.steps, [&](const BalanceStep& step) {
    const std::int64_t added = added_shortfall(task.cluster, state, step.instance, step.move);
    apply(state, step.instance, *evaluate_unchecked(task.cluster, state, step.instance, step.move));
    return added;
  });
}

/// Only the instances that had no other way in the harmless plan may deepen a shortfall.
MoveFilter harm_filter(const OrderTask& task, const BalanceResult& harmless) {
  std::vector<bool> is_forced(task.cluster.instances.size());
  const std::vector<std::int64_t> added = added_shortfalls(task, harmless);
  for (std::size_t i = 0; i < added.size(); ++i) {
    if (added[i] > 0) is_forced[harmless.steps[i].instance.index()] = true;
  }
  return [&task, is_forced](const State& state, InstanceId id, Move move) {
    return harm_of(task, state, id, move) <= (is_forced[id.index()] ? Harm::DeepensN1 : Harm::None);
  };
}

BalanceResult first_steps(const OrderTask& task, BalanceResult plan, std::size_t count) {
  cut(task.cluster, task.start, task.part, task.options, count, plan);
  return plan;
}

/// The first steps of the plan that fix as many faults as all of them.
BalanceResult repairs_of(const OrderTask& task, const BalanceResult& plan) {
  State state = task.start;
  std::size_t count = 0;
  for (const BalanceStep& step : plan.steps) {
    const bool may_end = count == 0 || plan.steps[count - 1].move.joined <= 1;
    if (may_end && fixes_as_much(task, state, plan.state)) break;
    apply(state, step.instance, *evaluate_unchecked(task.cluster, state, step.instance, step.move));
    ++count;
  }
  return first_steps(task, plan, count);
}

bool gains_enough(const BalanceResult& plan) {
  return plan.score_after <= (1 - kLeastGainShare) * plan.score_before;
}

/// The trials of one start. The walk of a small group soon ends in a local optimum.
std::int64_t default_trials(const Part& part) {
  const std::int64_t nodes = std::clamp<std::int64_t>(std::ssize(part.nodes), 10, 40);
  const std::int64_t each = std::min(kTrialsForEachInstance, nodes * nodes * nodes * 2 / 5);
  return std::clamp(each * std::ssize(part.instances), kLeastTrialsOfStart, kMostTrials);
}

/// What is minimized, and then the other of time and data.
std::pair<double, double> effort_of(const Cluster& cluster, const Window& window, Minimized what,
                                    const BalanceResult& plan) {
  const auto seconds = static_cast<double>(seconds_of(cluster, plan.steps, window));
  const auto mib = static_cast<double>(total_copied_mib(cluster, plan.steps));
  return what == Minimized::Time ? std::pair(seconds, mib) : std::pair(mib, seconds);
}

/// Whether the fullest node is more than two points fuller than in `reference`, for the memory, or
/// for the disk or a storage unit. These are the walls of EndState::match.
bool has_fuller_node(const Cluster& cluster, const Part& part, const State& state,
                     const State& reference) {
  constexpr StorageKeyId kDisk;
  const auto peaks = [&](const State& one) {
    std::map<std::optional<StorageKeyId>, double> shares;
    const auto note = [&](std::optional<StorageKeyId> resource, std::int64_t free, double total) {
      if (total > 0)
        shares[resource] = std::max(shares[resource], 1 - static_cast<double>(free) / total);
    };
    for (const NodeId id : target_nodes(cluster, part)) {
      const Node& node = cluster[id];
      note(std::nullopt, unallocated_mem(node, one[id]), node.total_mem);
      if (!cluster.has_storage) note(kDisk, one[id].free_disk, node.total_disk);
      for (const StorageUnit& unit :
           std::span(node.units).first(cluster.has_storage ? node.units.size() : 0)) {
        const Capacity& space = one[id].capacity(unit.capacity);
        note(unit.key, space.free_mib, static_cast<double>(space.total_mib));
      }
    }
    return shares;
  };
  const auto theirs = peaks(reference);
  return std::ranges::any_of(peaks(state), [&](const auto& peak) {
    return peak.second > lookup(theirs, peak.first) + 0.02 + kRounding;
  });
}

Snapshot without_filling(const Cluster& cluster, const State& state) {
  Snapshot stricter{cluster, state, {}};
  keep_units_from_filling(stricter.cluster, stricter.state);
  return stricter;
}

struct Minimizer {
  /// What a lane carries from one stage to the next.
  struct Track {
    BalanceResult plan;
    WalkOptions walk;
    std::vector<InstanceId> held{};  ///< no order of steps brought them where the walk put them
    bool is_acceptable = false;
  };

  const OrderTask& task;
  Minimized goal;
  const Budget& budget;
  const SearchControl& control;
  const State& reference;      ///< It is to be matched.
  const BalanceResult& known;  ///< A plan that reaches it, or comes near, as a guess of the effort.
  const BalanceResult& harmless;  ///< It sets the limit for harm, and one lane starts from it.
  const Window& window = budget.window();
  BalanceResult best = harmless;
  bool has_short_starts = false;
  bool is_reached = false;
  bool fits = false;  ///< `best` is within the budget.
  BalanceResult tied = tied_steps(task, harmless);
  Cluster searched = searched_cluster(task.cluster);
  Snapshot walked = without_filling(searched, tied.state);

  [[nodiscard]] EndState::Weights weights_of(Minimized what, InstanceId id) const {
    const Placement& home = task.start[id];
    const auto seconds = [&](MoveKind kind) {
      return move_time(searched, id, {kind, {}}, home, window.rate_mib).seconds();
    };
    EndState::Weights weights{copied_mib(searched, id, {MoveKind::ReplaceSecondary, {}})};
    if (what == Minimized::Time)
      weights = {seconds(MoveKind::ReplaceSecondary), seconds(MoveKind::Failover)};
    if (cannot_migrate(searched[id]))
      weights.most_migrations = harmless.state[id].primary == home.primary ? 0 : 1;
    return weights;
  }

  [[nodiscard]] WalkOptions walk_options(Minimized what, double score) const {
    WalkOptions walk{};
    walk.prices = {kStepPriceMib, 1};
    walk.most = {Toll::kNoLimit, Toll::kNoLimit};
    walk.most_score = score;
    walk.until = std::numeric_limits<double>::max();
    walk.softness = 0;
    if (task.options.max_length >= 0)
      walk.most.steps = task.options.max_length - std::ssize(tied.steps);
    const BalanceResult& guess = known.score_after <= score + kRounding ? known : harmless;
    Cost spent{std::ssize(guess.steps) + 1, total_copied_mib(searched, guess.steps)};
    if (what == Minimized::Time) {
      // All work counts too: it makes steps wait for each other, and takes up the parallel copies.
      const double share = 3 / static_cast<double>(task.part.nodes.size());
      walk.prices = {0, share + 1 / static_cast<double>(window.parallel)};
      walk.node_seconds = {0, 1};
      const auto tasks = move_tasks(searched, guess.steps, window.rate_mib);
      spent.mib = std::llround(kStepSeconds + sum_of(tasks, &plan::Task::seconds));
    }
    // The last points of score cost several times the average.
    const double gain = std::abs(known.score_before - std::min(score, guess.score_after));
    walk.score_weight = 5 * walk.prices.of(spent) / std::max(1e-3, std::min(gain, 3 * score));
    return walk;
  }

  void advance(Track& lane, Minimized what, std::uint64_t seed) const {
    EndState ends(walked.cluster, walked.state, task.part, task.options);
    ends.match(reference, lane.held);
    ends.weigh([&](InstanceId id) { return weights_of(what, id); });
    Walk walk(ends, lane.walk, seed);
    ends.adopt(lane.plan.state.placements);
    walk.run(control.clock);
    lane.walk.score_weight = walk.score_weight();
    const OrderTask rest{searched,       tied.state, task.part, task.options, false,
                         lane.walk.most, {},         {},        task.may_make};
    std::vector<Placement> wanted = ends.placements();
    BalanceResult& plan = lane.plan;
    // The walk does not know which room the instances on shared storage need after a failure. An
    // instance that takes it stays where it is.
    bool is_harmless = false;
    for (int attempt = 0; attempt < kMostOffenders && !is_harmless; ++attempt) {
      plan = order_steps(rest, wanted).plan;
      plan.steps.insert(plan.steps.begin(), tied.steps.begin(), tied.steps.end());
      const std::size_t count = steps_within(task, plan.steps, Harm::DeepensN1);
      is_harmless = count == plan.steps.size();
      if (is_harmless) continue;
      const InstanceId offender = lane.held.emplace_back(plan.steps[count].instance);
      wanted[offender.index()] = tied.state[offender];
    }
    for (const InstanceId id : task.part.instances) {
      if (!is_same_place(plan.state[id], wanted[id.index()])) lane.held.push_back(id);
    }
    plan = plan_of_steps(task, std::move(plan.steps));
    const bool is_promising = may_be_cheaper(plan);
    if (is_promising) order_for_time(task, window.rate_mib, plan);
    ends.adopt(plan.state.placements);
    lane.is_acceptable =
        is_promising && is_harmless && plan.score_after <= lane.walk.most_score + kRounding &&
        ends.walls() <= kRounding && fixes_as_much(task, plan.state, reference) &&
        std::ssize(plan.steps) - std::ssize(tied.steps) <= lane.walk.most.steps &&
        (task.options.ignore_soft_errors ||
         sum_of(added_shortfalls(task, plan)) <= sum_of(added_shortfalls(task, harmless)));
  }

  /// To schedule the steps takes longer than a short walk, and changes only their time.
  [[nodiscard]] bool may_be_cheaper(const BalanceResult& plan) const {
    if (!is_reached || !fits) return true;
    const double least = cost_of(best).first;
    if (goal != Minimized::Time)
      return cost_of(plan).first <= least && plan.state.placements != best.state.placements;
    std::map<std::size_t, std::int64_t> busy;
    for (const BalanceStep& step : plan.steps) {
      for (const std::size_t resource : resources_of(task.cluster, step))
        busy[resource] +=
            move_time(task.cluster, step.instance, step.move, step.before, window.rate_mib)
                .seconds();
    }
    return std::ranges::all_of(
        busy, [&](const auto& one) { return static_cast<double>(one.second) <= least; });
  }

  [[nodiscard]] std::pair<double, double> cost_of(const BalanceResult& plan) const {
    return effort_of(task.cluster, window, goal, plan);
  }

  /// In a small cluster, walks end in very different local optima, so they are restarted. Every
  /// second start aims at the other of time and data, which often finds a plan that is better in
  /// both. The search ends once the starts no longer improve the plan. Returns whether `best`
  /// reaches the score.
  bool run(double score) {
    order_for_time(task, window.rate_mib, best);
    fits = budget.allows(best.steps);
    is_reached =
        harmless.score_after <= score + kRounding && fixes_as_much(task, harmless.state, reference);
    if (is_reached && harmless.steps.empty()) return true;
    std::int64_t starts = 1;
    ImproveOptions search = control.options;
    const bool has_default_effort = search.trials <= 0;
    if (has_default_effort) {
      search.trials = default_trials(task.part);
      has_short_starts = search.trials < kLongStart;
      starts = std::clamp<std::int64_t>(kTrialsWithRestarts / search.trials, 1, kMostStarts);
    }
    const Minimized other = goal == Minimized::Time ? Minimized::Data : Minimized::Time;
    const double end = std::lerp(control.progress.done, 1.0, kShareOfLastSearch);
    const bool may_go_on = has_default_effort && search.trials < thorough_trials();
    const double end_of_starts = may_go_on ? std::lerp(control.progress.done, end, 0.2) : end;
    for (std::int64_t start = 0, idle = 0; start < starts && idle < kMostIdleStarts; ++start) {
      const double before =
          is_reached ? cost_of(best).first : std::numeric_limits<double>::infinity();
      const double until =
          std::lerp(control.progress.done, end_of_starts, 1 / static_cast<double>(starts - start));
      run_stages(start % 2 == 0 ? goal : other, score, search, until);
      idle = is_reached && cost_of(best).first < (1 - kLeastGainOfStart) * before ? 0 : idle + 1;
      if (start % 2 == 1) ++search.seed;
    }
    if (may_go_on && is_reached) run_thoroughly(score, control.options, end);
    control.progress.done = end;
    return is_reached;
  }

  [[nodiscard]] std::int64_t thorough_trials() const {
    return std::min(kThoroughTrials,
                    kThoroughTrialsForEachInstance * std::ssize(task.part.instances));
  }

  /// Short walks miss the best plans. What longer ones can save grows with the time that the plan
  /// takes, and so does their number. A plan that needs twice the window is not worth them.
  void run_thoroughly(double score, ImproveOptions search, double done_after) {
    const std::int64_t seconds = seconds_of(task.cluster, best.steps, window);
    if (window.seconds && seconds / 2 > *window.seconds) return;
    has_short_starts = false;
    search.trials = thorough_trials();
    // Runs with adjacent seeds would otherwise share most of these walks.
    search.seed *= 100;
    for (std::int64_t left =
             std::min(seconds / kPlanSecondsForEachThoroughStart, kMostThoroughStarts);
         left > 0; --left) {
      ++search.seed;
      // Both goals choose among the same walks, so that neither finds the other's best plan alone.
      run_stages(Minimized::Time, score, search,
                 std::lerp(control.progress.done, done_after, 1 / static_cast<double>(left)));
    }
  }

  /// Replaces `best` with each plan that is cheaper, or the first to reach the score.
  void run_stages(Minimized what, double score, const ImproveOptions& search, double done_after) {
    const WalkOptions walk = walk_options(what, score);
    std::array lanes{Track{tied, walk}, Track{harmless, walk}};
    SearchProgress& progress = control.progress;
    const double done_before = progress.done;
    // With two threads, only the first lane runs on this one.
    const bool is_parallel = task.options.threads > 1;
    for (std::size_t k = 0; k < (is_parallel ? 1 : lanes.size()); ++k) {
      lanes[k].walk.seen = [&, last = std::int64_t{0}](double now, std::int64_t trials) mutable {
        const auto more =
            static_cast<double>((trials - std::exchange(last, trials)) * (is_parallel ? 2 : 1));
        progress.done += (done_after - done_before) * more / static_cast<double>(search.trials);
        if (progress.show) progress.show(progress.done);
        if (search.seen) search.seen(now, trials);
      };
    }
    std::uint64_t seed = search.seed * 1000;
    for (const auto& [share, heat] : kStages) {
      for (Track& lane : lanes) {
        lane.walk.trials =
            static_cast<std::int64_t>(static_cast<double>(search.trials) * share / 2);
        lane.walk.heat = heat;
        lane.walk.is_short = has_short_starts;
      }
      seed += 2;
      side_by_side(
          is_parallel, [&] { advance(lanes[0], what, seed); },
          [&] { advance(lanes[1], what, seed + 1); });
      for (const Track& lane : lanes) {
        if (!lane.is_acceptable) continue;
        const bool lane_fits = budget.allows(lane.plan.steps);
        if (is_reached &&
            std::pair(!lane_fits, cost_of(lane.plan)) >= std::pair(!fits, cost_of(best)))
          continue;
        best = lane.plan;
        fits = lane_fits;
        is_reached = true;
      }
    }
  }
};

}  // namespace

bool is_searchable(const BalanceResult& greedy) {
  return greedy.stop != BalanceStop::ReferenceWouldDie && std::isfinite(greedy.score_before);
}

ScoreTarget::ScoreTarget(const MoveProblem& problem, const BalanceResult& greedy, Minimized what)
    : problem_(problem), greedy_(greedy), what_(what), is_worth_balancing_(gains_enough(greedy)) {
  assert(what != Minimized::Cost);
  // A plan that -l cuts short is one part of a longer one, which has to gain enough.
  if (is_worth_balancing_ || greedy.stop != BalanceStop::LengthLimit || greedy.steps.empty())
    return;
  BalanceOptions unlimited = problem.options;
  unlimited.max_length = -1;
  is_worth_balancing_ =
      gains_enough(balance(problem.cluster, problem.start, problem.part, unlimited));
}

std::optional<double> ScoreTarget::wanted_score() const {
  if (problem_.options.min_score <= BalanceOptions{}.min_score) return std::nullopt;
  return greedy_.lower_bound + problem_.options.min_score;
}

ScoreTarget::Shortcomings ScoreTarget::shortcomings_of(const BalanceResult& plan) const {
  const Cluster& cluster = problem_.cluster;
  const auto wanted = wanted_score();
  Shortcomings lacks{.misses_min_score = wanted && plan.score_after > *wanted + kRounding,
                     .fixes_less = !fixes_as_much(order_task(problem_), plan.state, greedy_.state),
                     .score = std::max(0.0, price_of_breaches(cluster, plan.state) -
                                                price_of_breaches(cluster, greedy_.state))};
  if (!is_worth_balancing_ || (wanted && !lacks.misses_min_score)) return lacks;

  // A small gain counts as none, unless a limit spreads the work over several runs.
  const bool counts =
      gains_enough(plan) || problem_.budget.limits_sum() || plan.score_after > plan.score_before;
  const double score = counts ? plan.score_after : plan.score_before;
  if (score > greedy_.score_after + kRounding) lacks.score += score - greedy_.score_after;
  lacks.has_fuller_node =
      lacks.score == 0 && has_fuller_node(cluster, problem_.part, plan.state, greedy_.state);
  return lacks;
}

AimValue ScoreTarget::value_of(const BalanceResult& plan) const {
  const Shortcomings lacks = shortcomings_of(plan);
  const auto [effort, other_effort] =
      effort_of(problem_.cluster, problem_.budget.window(), what_, plan);
  const auto one_if = [](bool is_so) { return is_so ? 1.0 : 0.0; };
  return {one_if(lacks.misses_min_score),
          one_if(lacks.fixes_less),
          lacks.score,
          one_if(lacks.has_fuller_node),
          effort,
          other_effort};
}

// The walks try the targets from the most demanding down: that of --min-score, the score of the
// greedy plan, and the score of the harmless plan, which is always reached.
void ScoreTarget::search(const MoveProblem& rest, const SearchControl& control,
                         const Propose& propose) const {
  const OrderTask unguarded = order_task(rest);
  const bool is_at_start = rest.start.placements == problem_.start.placements;
  const BalanceResult greedy =
      is_at_start ? greedy_ : balance(rest.cluster, rest.start, rest.part, rest.options);
  BalanceResult harmless = harmless_plan(unguarded, greedy);
  OrderTask task = unguarded;
  task.may_make = harm_filter(unguarded, harmless);

  // The result says whether no lower target need be tried.
  std::optional<BalanceResult> too_large;
  const auto walk_to = [&](double score, const State& reference, const BalanceResult& known) {
    Minimizer minimizer{task, what_, rest.budget, control, reference, known, harmless};
    const bool is_reached = minimizer.run(score);
    if (!minimizer.fits) too_large = minimizer.best;
    return (propose(minimizer.best) || !minimizer.fits) && is_reached;
  };

  const auto wanted = wanted_score();
  bool is_done = wanted && walk_to(*wanted, harmless.state, harmless) && !too_large;
  if (!is_done && is_worth_balancing_ && harmless.state.placements != greedy_.state.placements) {
    // The walks copy the faults of their reference, so they follow the plan that has fewer.
    const bool is_faultier =
        faults_at_end(rest, harmless.state) < faults_at_end(rest, greedy_.state);
    is_done = walk_to(greedy_.score_after, is_faultier ? harmless.state : greedy_.state, greedy);
  }
  if (!is_done) {
    const bool gains_little = !rest.budget.limits_sum() &&
                              harmless.score_after > (1 - kLeastGainShare) * greedy_.score_before;
    if (!is_worth_balancing_ || gains_little) harmless = repairs_of(task, harmless);
    const double enough = is_worth_balancing_ ? greedy_.score_after : 0;
    walk_to(std::max(harmless.score_after, enough), harmless.state, harmless);
  }
  if (!too_large) return;

  const BalanceResult part = fitting_steps(rest, too_large->steps, task.may_make);
  propose(first_steps(task, part, steps_within(task, part.steps, Harm::DeepensN1)));
  anneal(rest, is_worth_balancing_ ? Pursuit::Score : Pursuit::Nothing, control, propose);
}

namespace {

/// Steps that can only be left out together: those of one instance, and those of moves that are
/// joined. The result has the number of each step's bundle.
std::vector<std::size_t> bundles_of(const std::vector<BalanceStep>& steps) {
  std::vector<std::size_t> bundles;
  std::map<InstanceId, std::size_t> of_instance;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const std::size_t own = of_instance.try_emplace(steps[i].instance, i).first->second;
    bundles.push_back(own);
    const std::int32_t left = steps[i].move.joined;
    if (i > 0 && left > 0 && steps[i - 1].move.joined == left + 1)
      std::ranges::replace(bundles, own, bundles[i - 1]);
  }
  return bundles;
}

class Pruner {
 public:
  Pruner(const Cluster& cluster, const State& start, const Part& part,
         const BalanceOptions& options, const Prices& prices, const std::function<bool()>& is_over)
      : cluster_(cluster),
        start_(start),
        part_(part),
        options_(options),
        prices_(prices),
        is_over_(is_over) {}

  std::vector<LeftOut> run(BalanceResult& plan) {
    std::vector<LeftOut> left_out;
    while (!plan.steps.empty()) {
      auto next = worst(plan);
      if (!next) break;
      left_out.insert(left_out.end(), next->left_out.begin(), next->left_out.end());
      plan.steps = std::move(next->steps);
      plan.state = std::move(next->state);
      plan.score_after = next->score;
    }
    return left_out;
  }

 private:
  struct Shorter {
    std::vector<BalanceStep> steps;
    State state;
    double score = 0;
    double saved = 0;  ///< price less gain of what is left out
    std::vector<LeftOut> left_out;
  };

  /// The plan without the bundle that pays least; none where all pay.
  [[nodiscard]] std::optional<Shorter> worst(const BalanceResult& plan) const {
    const std::vector<std::size_t> bundles = bundles_of(plan.steps);
    std::optional<Shorter> best;
    for (std::size_t i = 0; i < plan.steps.size(); ++i) {
      if (is_over_()) return std::nullopt;
      if (contains(std::span(bundles).first(i), bundles[i])) continue;
      auto shorter = without(plan, bundles, bundles[i]);
      if (shorter && shorter->saved > 0 && (!best || shorter->saved > best->saved))
        best = std::move(shorter);
    }
    return best;
  }

  [[nodiscard]] std::optional<Shorter> without(const BalanceResult& plan,
                                               std::span<const std::size_t> bundles,
                                               std::size_t bundle) const {
    Shorter shorter;
    shorter.state = start_;
    double price = 0;
    for (std::size_t i = 0; i < plan.steps.size(); ++i) {
      const BalanceStep& step = plan.steps[i];
      if (bundles[i] == bundle) {
        const std::int64_t mib = copied_mib(cluster_, step.instance, step.move);
        price += prices_.per_step + prices_.per_mib * static_cast<double>(mib);
        note(shorter.left_out, step.instance, mib);
        continue;
      }
      auto effect =
          evaluate(cluster_, shorter.state, step.instance, step.move, options_.ignore_soft_errors);
      if (!effect) return std::nullopt;
      apply(shorter.state, step.instance, std::move(*effect));
      shorter.steps.push_back(step);
      shorter.steps.back().after = shorter.state[step.instance];
      shorter.steps.back().score = full_score(cluster_, shorter.state, part_.nodes);
    }
    shorter.score = full_score(cluster_, shorter.state, part_.nodes);
    const double gain = shorter.score + price_of_breaches(cluster_, shorter.state) -
                        plan.score_after - price_of_breaches(cluster_, plan.state);
    shorter.saved = price - gain;
    for (LeftOut& one : shorter.left_out)
      one.gain = gain / static_cast<double>(shorter.left_out.size());
    return shorter;
  }

  static void note(std::vector<LeftOut>& list, InstanceId id, std::int64_t mib) {
    const auto known = std::ranges::find(list, id, &LeftOut::instance);
    if (known == list.end()) {
      list.push_back({id, mib, 0});
    } else {
      known->mib += mib;
    }
  }

  const Cluster& cluster_;
  const State& start_;
  const Part& part_;
  const BalanceOptions& options_;
  Prices prices_;
  const std::function<bool()>& is_over_;
};

}  // namespace

std::vector<LeftOut> leave_out_unpaid(const Cluster& cluster, const State& start, const Part& part,
                                      const BalanceOptions& options, const Prices& prices,
                                      const std::function<bool()>& is_over, BalanceResult& plan) {
  constexpr std::size_t kMostSteps = 400;
  if (plan.steps.size() > kMostSteps) return {};
  return Pruner(cluster, start, part, options, prices, is_over).run(plan);
}

}  // namespace ballast::ganeti
