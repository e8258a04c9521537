// SPDX-License-Identifier: BSD-2-Clause
// `hbal --minimize`: the least effort for nearly the same score.
#include "ganeti/optimizer/minimize.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <map>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/parallel.hpp"
#include "ballast/ganeti/balance/candidates.hpp"
#include "ballast/ganeti/model/move_trials.hpp"
#include "ballast/ganeti/model/placement_rules.hpp"
#include "ballast/ganeti/optimizer/walk.hpp"
#include "ballast/ganeti/planning/builder.hpp"
#include "ballast/ganeti/score/metrics.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/uneven_units.hpp"
#include "ganeti/planning/move_costs.hpp"

namespace ballast::ganeti {

// hbal --minimize: walks for the least effort, with the greedy plan's result as their constraint.

namespace {

constexpr std::int64_t kTrialsForEachInstance = 25'000;
constexpr std::int64_t kLongStart = 1'000'000;
constexpr std::int64_t kMostTrials = 6'000'000;
constexpr std::int64_t kTrialsWithRestarts = 4'000'000;
constexpr std::int64_t kExchangeTrials = 10'000;  // for each instance
/// A thorough start takes about half a CPU second, and a few of them shorten a plan by about a
/// tenth.
constexpr std::int64_t kThoroughTrials = 400'000;
constexpr std::int64_t kThoroughTrialsForEachInstance = 12'500;
constexpr std::int64_t kPlanSecondsForEachThoroughStart = 2700;
constexpr std::int64_t kBisections = 4;
constexpr double kLeastGainOfStart = 0.01;
constexpr double kShareOfLastSearch = 0.9;
constexpr int kMostOffenders = 8;
constexpr double kRounding = 2e-9;
constexpr double kStepPriceMib = 64;  // Among plans that copy as much, the shorter one wins.
/// With --minimize=cost, a copy of average size must gain this much, in units of
/// score_of_one_instance() divided by the nodes. One from a full node to an empty one gains over 2.
constexpr double kCopyPrice = 1.8;
constexpr double kStepShare = 0.1;  // The price of any step, as a share of that.
/// All copies together must gain more than the imbalance that so many new instances cause.
constexpr double kToleratedChanges = 15;
constexpr double kForgoneShare = 0.04;  // Of the greedy plan's gain, if that saves copying.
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

struct SearchEffort {
  std::int64_t least_trials;  ///< of one start
  std::int64_t most_starts;
  std::int64_t idle_starts;  ///< The search ends after this many starts in a row without a gain.
  std::int64_t most_thorough_starts;
};
constexpr SearchEffort kEffortForCost{20'000, 3, 2, 0};  // That plan takes up to five searches.
constexpr SearchEffort kEffortForScore{60'000, 8, 4, 6};

/// The trials of one start. The walk of a small group soon ends in a local optimum.
std::int64_t default_trials(const Part& part, const SearchEffort& effort) {
  const std::int64_t nodes = std::clamp<std::int64_t>(std::ssize(part.nodes), 10, 40);
  const std::int64_t each = std::min(kTrialsForEachInstance, nodes * nodes * nodes * 2 / 5);
  return std::clamp(each * std::ssize(part.instances), effort.least_trials, kMostTrials);
}

/// What the searches of one plan share.
struct Pacing {
  const Clock& clock;
  MinimizeProgress& progress;
  SearchEffort effort;
};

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
  const Window& window;
  const Pacing& pacing;
  const BalanceResult& reference;  ///< Its final state is to be matched.
  const BalanceResult& harmless;   ///< It sets the limit for harm, and one lane starts from it.
  Prices prices{};                 ///< in points of the score, for Minimized::Cost
  std::int64_t most_mib = Toll::kNoLimit;
  Minimization best{harmless};
  bool has_short_starts = false;
  bool is_reached = false;
  BalanceResult tied = tied_steps(task, harmless);
  Cluster searched = searched_cluster(task.cluster);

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
    walk.most = {Toll::kNoLimit, most_mib};
    walk.most_score = score;
    walk.until = std::numeric_limits<double>::max();
    walk.softness = 0;
    if (task.options.max_length >= 0)
      walk.most.steps = task.options.max_length - std::ssize(tied.steps);
    if (what == Minimized::Cost) {
      walk.prices = prices;
      return walk;
    }
    const BalanceResult& known = reference.score_after <= score + kRounding ? reference : harmless;
    Cost spent{std::ssize(known.steps) + 1, total_copied_mib(searched, known.steps)};
    if (what == Minimized::Time) {
      // All work counts too: it makes steps wait for each other, and takes up the parallel copies.
      const double share = 3 / static_cast<double>(task.part.nodes.size());
      walk.prices = {0, share + 1 / static_cast<double>(window.parallel)};
      walk.node_seconds = {0, 1};
      const auto tasks = move_tasks(searched, known.steps, window.rate_mib);
      spent.mib = std::llround(kStepSeconds + sum_of(tasks, &plan::Task::seconds));
    }
    // The last points of score cost several times the average.
    const double gain = std::abs(reference.score_before - std::min(score, known.score_after));
    walk.score_weight = 5 * walk.prices.of(spent) / std::max(1e-3, std::min(gain, 3 * score));
    return walk;
  }

  void advance(Track& lane, Minimized what, std::uint64_t seed) const {
    EndState ends(searched, tied.state, task.part, task.options);
    ends.match(reference.state, lane.held);
    ends.weigh([&](InstanceId id) { return weights_of(what, id); });
    Walk walk(ends, lane.walk, seed);
    ends.adopt(lane.plan.state.placements);
    walk.run(pacing.clock);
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
        ends.walls() <= kRounding && fixes_as_much(task, plan.state, reference.state) &&
        std::ssize(plan.steps) - std::ssize(tied.steps) <= lane.walk.most.steps &&
        (task.options.ignore_soft_errors ||
         sum_of(added_shortfalls(task, plan)) <= sum_of(added_shortfalls(task, harmless)));
  }

  /// To schedule the steps takes longer than a short walk, and changes only their time.
  [[nodiscard]] bool may_be_cheaper(const BalanceResult& plan) const {
    if (!is_reached) return true;
    const double least = cost_of(best.plan).first;
    if (goal != Minimized::Time)
      return cost_of(plan).first <= least && plan.state.placements != best.plan.state.placements;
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

  /// What is minimized, and then the other of time and data.
  [[nodiscard]] std::pair<double, double> cost_of(const BalanceResult& plan) const {
    const auto seconds = static_cast<double>(seconds_of(task.cluster, plan.steps, window));
    const auto mib = static_cast<double>(total_copied_mib(searched, plan.steps));
    if (goal == Minimized::Cost)
      return {plan.score_after + prices.of({std::ssize(plan.steps), std::llround(mib)}), seconds};
    return goal == Minimized::Time ? std::pair(seconds, mib) : std::pair(mib, seconds);
  }

  /// In a small cluster, walks end in very different local optima, so they are restarted. Every
  /// second start aims at the other of time and data, which often finds a plan that is better in
  /// both. The search ends once the starts no longer improve the plan. `share` is its expected part
  /// of the work that is left. Returns whether `best` reaches the score.
  bool run(double score, ImproveOptions search, double share = kShareOfLastSearch) {
    order_for_time(task, window.rate_mib, best.plan);
    is_reached = harmless.score_after <= score + kRounding &&
                 fixes_as_much(task, harmless.state, reference.state);
    if (is_reached && harmless.steps.empty() && goal != Minimized::Cost) return true;
    std::int64_t starts = 1;
    const ImproveOptions given = search;
    const bool has_default_effort = search.trials <= 0;
    if (has_default_effort) {
      search.trials = default_trials(task.part, pacing.effort);
      has_short_starts = search.trials < kLongStart;
      starts = std::clamp<std::int64_t>(kTrialsWithRestarts / search.trials, 1,
                                        pacing.effort.most_starts);
    }
    const Minimized other = goal == Minimized::Time ? Minimized::Data : Minimized::Time;
    const double end = std::lerp(pacing.progress.done, 1.0, share);
    const bool may_go_on = has_default_effort && pacing.effort.most_thorough_starts > 0 &&
                           search.trials < thorough_trials();
    const double end_of_starts = may_go_on ? std::lerp(pacing.progress.done, end, 0.2) : end;
    for (std::int64_t start = 0, idle = 0; start < starts && idle < pacing.effort.idle_starts;
         ++start) {
      const double before =
          is_reached ? cost_of(best.plan).first : std::numeric_limits<double>::infinity();
      const double until =
          std::lerp(pacing.progress.done, end_of_starts, 1 / static_cast<double>(starts - start));
      run_stages(start % 2 == 0 || goal == Minimized::Cost ? goal : other, score, search, until);
      idle =
          is_reached && cost_of(best.plan).first < (1 - kLeastGainOfStart) * before ? 0 : idle + 1;
      if (start % 2 == 1 || goal == Minimized::Cost) ++search.seed;
    }
    if (may_go_on && is_reached) run_thoroughly(score, given, end);
    pacing.progress.done = end;
    return is_reached;
  }

  [[nodiscard]] std::int64_t thorough_trials() const {
    return std::min(kThoroughTrials,
                    kThoroughTrialsForEachInstance * std::ssize(task.part.instances));
  }

  /// Short walks miss the best plans. What longer ones can save grows with the time that the plan
  /// takes, and so does their number. A plan that the window will cut in half is not worth them.
  void run_thoroughly(double score, ImproveOptions search, double done_after) {
    const std::int64_t seconds = seconds_of(task.cluster, best.plan.steps, window);
    if (window.seconds && seconds / 2 > *window.seconds) return;
    has_short_starts = false;
    search.trials = thorough_trials();
    // Runs with adjacent seeds would otherwise share most of these walks.
    search.seed *= 100;
    for (std::int64_t left = std::min(seconds / kPlanSecondsForEachThoroughStart,
                                      pacing.effort.most_thorough_starts);
         left > 0; --left) {
      ++search.seed;
      // Both goals choose among the same walks, so that neither finds the other's best plan alone.
      run_stages(Minimized::Time, score, search,
                 std::lerp(pacing.progress.done, done_after, 1 / static_cast<double>(left)));
    }
  }

  /// Replaces `best` with each plan that is cheaper, or the first to reach the score.
  void run_stages(Minimized what, double score, const ImproveOptions& search, double done_after) {
    const WalkOptions walk = walk_options(what, score);
    std::array lanes{Track{tied, walk}, Track{harmless, walk}};
    MinimizeProgress& progress = pacing.progress;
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
        if (!lane.is_acceptable || (is_reached && cost_of(lane.plan) >= cost_of(best.plan)))
          continue;
        best = {lane.plan, lane.plan.state.placements != harmless.state.placements ||
                               lane.plan.steps.size() < harmless.steps.size()};
        is_reached = true;
      }
    }
  }
};

/// Tries the goals from the most demanding down: that of --min-score, the result of the greedy
/// plan, and the result of the harmless plan, which is always reached.
Minimization cheapest_plan(const OrderTask& task, const BalanceResult& greedy,
                           BalanceResult& harmless, Minimized what, const Window& window,
                           const ImproveOptions& search, const Pacing& pacing) {
  const BalanceOptions& options = task.options;
  if (options.min_score > BalanceOptions{}.min_score) {
    Minimizer minimizer{task, what, window, pacing, harmless, harmless};
    if (minimizer.run(greedy.lower_bound + options.min_score, search)) return minimizer.best;
  }
  // A plan that -l cuts short is one part of a longer one, which has to gain enough.
  BalanceOptions unlimited = options;
  unlimited.max_length = -1;
  const bool is_part = greedy.stop == BalanceStop::LengthLimit && options.max_length > 0 &&
                       gains_enough(balance(task.cluster, task.start, task.part, unlimited));
  const std::size_t all_steps = harmless.steps.size();
  if (!is_part && !gains_enough(harmless)) harmless = repairs_of(task, harmless);
  if ((is_part || gains_enough(greedy)) && harmless.state.placements != greedy.state.placements) {
    Minimizer minimizer{task, what, window, pacing, greedy, harmless};
    if (minimizer.run(greedy.score_after, search)) return minimizer.best;
  }
  Minimizer minimizer{task, what, window, pacing, harmless, harmless};
  minimizer.run(harmless.score_after, search);
  minimizer.best.skips_balance = harmless.steps.size() < all_steps;
  return minimizer.best;
}

/// The score of a group in which every node has the disks of one average instance too many or too
/// few. It makes the limits of --minimize=cost independent of the units of the loads.
double score_of_one_instance(const OrderTask& task, const std::vector<NodeId>& online) {
  double sum = 0;
  double residents = 0;
  for (const NodeId node : online) {
    const NodeState& now = task.start[node];
    sum += now.load.disk + (1 - now.disk_fraction) + (1 - now.mem_fraction);
    residents += static_cast<double>(now.primaries.size() + now.secondaries.size());
  }
  return sum / std::max(1.0, residents);
}

/// The online nodes that run no instance, and those of them that hold no mirror either.
std::pair<std::size_t, std::size_t> idle_nodes(const OrderTask& task, const State& state) {
  const auto idle = filtered(target_nodes(task.cluster, task.part),
                             [&](NodeId node) { return state[node].primaries.empty(); });
  return {idle.size(),
          filtered(idle, [&](NodeId node) { return state[node].secondaries.empty(); }).size()};
}

/// In a small group, a node that has returned empty is no larger an imbalance than the usual noise.
/// If `best` leaves it empty, this is the cheapest plan that is nearly as good as the greedy one.
Minimization refilling_plan(const OrderTask& task, const BalanceResult& harmless, Minimization best,
                            const Window& window, const ImproveOptions& search,
                            const Pacing& pacing) {
  const std::size_t empty = idle_nodes(task, harmless.state).second;
  const auto refills = [&](const BalanceResult& plan) {
    return idle_nodes(task, plan.state).second <= empty;
  };
  if (refills(best.plan) || !gains_enough(harmless)) return best;
  Minimizer minimizer{task, Minimized::Data, window, pacing, harmless, harmless};
  minimizer.run(std::lerp(harmless.score_after, harmless.score_before, kForgoneShare), search);
  if (refills(minimizer.best.plan)) return minimizer.best;
  best = {harmless};
  order_for_time(task, window.rate_mib, best.plan);
  return best;
}

/// Three plans build on each other: the cheapest repair, the best plan that copies no more than
/// that, and the best plan if copies have a price. Each must gain enough over the one before.
Minimization worthwhile_plan(const OrderTask& task, const BalanceResult& harmless,
                             const Window& window, const ImproveOptions& search,
                             const Pacing& pacing) {
  const Cluster& cluster = task.cluster;
  const BalanceResult repairs = repairs_of(task, harmless);
  const double most_score = std::max(repairs.score_before, repairs.score_after);
  Minimizer repairer{task, Minimized::Data, window, pacing, repairs, repairs};
  repairer.run(most_score, search, 1.0 / 4);
  Minimization best = repairer.best;
  best.skips_balance = repairs.steps.size() < harmless.steps.size();
  if (harmless.steps.empty()) return best;

  const std::vector<NodeId> online = target_nodes(cluster, task.part);
  const auto nodes = static_cast<double>(online.size());
  const double unit = score_of_one_instance(task, online);
  const auto sizes = filtered(
      task.part.instances, [&](InstanceId id) { return has_secondary(cluster[id].disk_template); },
      [&](InstanceId id) { return static_cast<double>(cluster[id].disk_mib); });
  const double copy_price = kCopyPrice * unit / nodes;
  const Prices prices{kStepShare * copy_price, copy_price * static_cast<double>(sizes.size()) /
                                                   std::max(1.0, sum_of(sizes))};
  const auto best_within = [&](std::int64_t mib) {
    Minimizer minimizer{task, Minimized::Cost, window, pacing, repairs, best.plan, prices, mib};
    minimizer.run(most_score, search, mib == Toll::kNoLimit ? 1.0 / 2 : 1.0 / 3);
    // The walks cannot move the instances that a rule keeps together.
    Minimization greedy{harmless};
    if (total_copied_mib(cluster, harmless.steps) > mib ||
        minimizer.cost_of(minimizer.best.plan) <= minimizer.cost_of(harmless))
      return minimizer.best;
    order_for_time(task, window.rate_mib, greedy.plan);
    return greedy;
  };
  // A new instance adds its disks to 2 of the nodes, and the variances of such changes add up.
  const double noise = unit * std::sqrt(kToleratedChanges * 2 * std::max(1.0, nodes - 2)) / nodes;
  const double repaired = best.plan.score_after;
  const Minimization migrated = best_within(total_copied_mib(cluster, best.plan.steps));
  const double score = migrated.plan.score_after;
  if (repaired - score >= std::max(kLeastGainShare * repaired, noise / 2) ||
      idle_nodes(task, migrated.plan.state).first < idle_nodes(task, best.plan.state).first)
    best = migrated;
  const std::size_t empty = idle_nodes(task, best.plan.state).second;
  if (sizes.empty() || (score < noise && empty == 0)) return best;
  Minimization copied = best_within(Toll::kNoLimit);
  // A cluster that is far from balance cannot have been balanced recently, so it needs no rest.
  const double least_gain = repairs.score_before - score > 2 * noise ? noise / 2 : noise;
  if (score - copied.plan.score_after < least_gain &&
      idle_nodes(task, copied.plan.state).second >= empty)
    return best;
  // The last percent of the gain cost the most. What is given up must not start the next run.
  const double enough =
      std::min(std::lerp(harmless.score_after, harmless.score_before, kForgoneShare),
               copied.plan.score_after + noise / 2);
  if (enough <= copied.plan.score_after) return copied;
  Minimizer trimmer{task, Minimized::Data, window, pacing, repairs, copied.plan};
  trimmer.run(enough, search);
  return {trimmer.best.plan, true};
}

/// The cheapest plan that evens out the storage units which `stalled` leaves uneven.
tl::expected<Minimization, NotEvened> evening_plan(const OrderTask& task,
                                                   const BalanceResult& stalled, Minimized what,
                                                   const Window& window,
                                                   const ImproveOptions& search,
                                                   const Pacing& pacing) {
  const bool weighs_cost = what == Minimized::Cost;
  ImproveOptions exchanges = search;
  exchanges.bound_work = 0;
  if (search.trials <= 0)
    exchanges.trials = std::min(kMostTrials, kExchangeTrials * std::ssize(task.part.instances));
  // A plan that gains enough by migrations alone takes minutes, and copies would take hours.
  const bool needs_urgency = weighs_cost || gains_enough(stalled);
  const auto found =
      even_out_units(task, stalled.state, needs_urgency ? kUnevenAndFilling : kUneven, window,
                     exchanges, pacing.clock);
  if (!found) return tl::unexpected(found.error());
  if (!fixes_as_much(task, found->plan.state, stalled.state))
    return tl::unexpected(NotEvened::NoExchange);

  // That search knows no harm, so the walks may have to find another way to its result.
  const BalanceResult& even = found->plan;
  const bool is_harmless = steps_within(task, even.steps, Harm::None) == even.steps.size();
  const Minimized goal = weighs_cost ? Minimized::Data : what;
  Minimizer minimizer{task, goal, window, pacing, even, is_harmless ? even : stalled};
  const bool is_reached =
      minimizer.run(std::lerp(even.score_after, stalled.score_after, kForgoneShare), search);
  if (is_reached && is_within(task.cluster, minimizer.best.plan.steps, window))
    return Minimization{.plan = minimizer.best.plan, .is_better = true, .evens_units = true};
  if (!is_harmless) return tl::unexpected(NotEvened::NoExchange);
  return Minimization{.plan = even, .is_better = true, .evens_units = true};
}

/// The harmless plan of the instances whose disks can be copied within the window.
BalanceResult without_long_copies(const OrderTask& task, const Window& window) {
  Cluster cluster = task.cluster;
  for (const InstanceId id : task.part.instances) {
    const MoveTime time =
        move_time(cluster, id, {MoveKind::ReplaceSecondary, {}}, task.start[id], window.rate_mib);
    if (has_secondary(cluster[id].disk_template) && time.seconds() > window.seconds)
      cluster.instances[id.index()].is_movable = false;
  }
  return harmless_plan({cluster, task.start, task.part, task.options, false, {}, {}},
                       balance(cluster, task.start, task.part, task.options));
}

/// The lowest score within the window. This bisects for the longest start of a harmless plan
/// whose result can be reached in time, and trims each plan that takes too long.
Minimization best_in_time(const OrderTask& task, const BalanceResult& harmless, Minimization best,
                          Minimized what, const Window& window, ImproveOptions search,
                          const Pacing& pacing) {
  const auto trim = [&](BalanceResult& plan) {
    fit_allowed_steps(task.cluster, task.start, task.part, task.options, window, task.may_make,
                      plan, 0);
    plan = first_steps(task, plan, steps_within(task, plan.steps, Harm::DeepensN1));
  };
  trim(best.plan);
  best.is_cut_short = true;
  // The other plans would fill the time with copies that are not worth their price.
  if (what == Minimized::Cost) return best;
  const auto by_harm = [&](const BalanceResult& plan) {
    std::vector<BalanceStep> steps;
    for (const auto& group : split_by_harm(task, window.rate_mib, plan.steps))
      append_all(steps, group);
    return plan_of_steps(task, std::move(steps));
  };
  const BalanceResult urgent_first = by_harm(without_long_copies(task, window));
  const Pacing brief{pacing.clock, pacing.progress, kEffortForCost};
  const std::int64_t usual = default_trials(task.part, brief.effort);
  if (search.trials <= 0 && usual >= kLongStart) search.trials = usual;
  if (search.trials > 0) search.trials = 1 + search.trials / kBisections;
  const auto offer = [&](Minimization other) {
    trim(other.plan);
    if (other.plan.score_after < best.plan.score_after) best = std::move(other);
  };
  offer({by_harm(harmless)});
  offer({urgent_first});
  std::size_t fits = 0;
  std::size_t too_many = urgent_first.steps.size() + 1;
  for (std::int64_t round = 0; round < kBisections && fits + 1 < too_many; ++round) {
    const std::size_t count = (fits + too_many) / 2;
    const BalanceResult start = first_steps(task, urgent_first, count);
    Minimizer minimizer{task, Minimized::Time, window, brief, start, start};
    minimizer.run(start.score_after, search, 1 / static_cast<double>(kBisections + 1 - round));
    (is_within(task.cluster, minimizer.best.plan.steps, window) ? fits : too_many) = count;
    offer(std::move(minimizer.best));
  }
  best.is_cut_short = true;
  return best;
}

}  // namespace

Minimization minimize_within(const OrderTask& task, const BalanceResult& greedy, Minimized what,
                             const Window& window, const ImproveOptions& search, const Clock& clock,
                             MinimizeProgress& progress) {
  const Pacing pacing{clock, progress, what == Minimized::Cost ? kEffortForCost : kEffortForScore};
  if (greedy.stop == BalanceStop::ReferenceWouldDie || !std::isfinite(greedy.score_before))
    return {greedy};
  BalanceResult harmless = harmless_plan(task, greedy);
  OrderTask guarded = task;
  guarded.may_make = harm_filter(task, harmless);
  Minimization best = what == Minimized::Cost
                          ? worthwhile_plan(guarded, harmless, window, search, pacing)
                          : cheapest_plan(guarded, greedy, harmless, what, window, search, pacing);
  if (what == Minimized::Cost)
    best = refilling_plan(guarded, harmless, std::move(best), window, search, pacing);
  const bool is_good_enough = best.plan.score_after - greedy.lower_bound < task.options.min_score;
  // A unit has little weight in the score, so a small gain does not mean that the units are even.
  if (total_copied_mib(task.cluster, best.plan.steps) == 0 && !is_good_enough) {
    const auto evened = evening_plan(guarded, best.plan, what, window, search, pacing);
    best = evened.value_or(best);
    best.postpones_evening = !evened && evened.error() == NotEvened::ExceedsWindow;
  }
  if (!is_within(task.cluster, best.plan.steps, window))
    best = best_in_time(guarded, harmless, std::move(best), what, window, search, pacing);
  assert(steps_within(task, best.plan.steps, Harm::DeepensN1) == best.plan.steps.size());
  best.plan.lower_bound = greedy.lower_bound;
  return best;
}

BalanceResult minimize(const Cluster& cluster, const State& state, const Part& part,
                       const BalanceOptions& options, const BalanceResult& greedy,
                       const MinimizeOptions& goal, const ImproveOptions& search,
                       const Clock& clock) {
  MinimizeProgress unseen;
  return minimize_within({cluster, state, part, options, false, {}, {}}, greedy, goal.what,
                         {{}, goal.rate_mib, goal.parallel, {}, true}, search, clock, unseen)
      .plan;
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
