// SPDX-License-Identifier: BSD-2-Clause
// `hbal --search`: better plans than the greedy one.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/optimizer/bound.hpp"
#include "ganeti/optimizer/end_costs.hpp"
#include "ganeti/optimizer/order.hpp"
#include "ganeti/planning/budget.hpp"
#include "ganeti/planning/move_costs.hpp"

namespace ballast::ganeti {

// Better plans than the step-by-step search: the end state is searched (docs/internals/search.md),
// then reached by feasible steps, best value first. The plan is never worse than the step-by-step
// one in score, steps and copied data together. What breaches of priced rules cost counts as score:
// the search itself takes such rules for hard ones. Limits that the user sets count in place of
// that plan's figures: then the plan keeps the limits and is never worse in score. Where the user
// sets a price, moves that do not pay are left out, and the score may be above that of the
// step-by-step plan.

struct ImproveOptions {
  double seconds = 10;      ///< for everything: the greedy plan, the search and the bound
  std::int64_t trials = 0;  ///< work limit, which then is the only one: the plan depends on nothing
                            ///< else; 0: by the cluster's size
  std::int64_t bound_work = 50'000'000;  ///< for the bound; a second has some 25 million
  std::uint64_t seed = 1;
  std::optional<double> move_price;  ///< score that one step must be worth; none: a little, by what
                                     ///< the plain plan gains
  std::optional<double> data_price;  ///< score that one copied GiB must be worth
  /// The plan may take all steps of the budget, even if the greedy plan has fewer. Then only the
  /// budget limits its data.
  bool uses_step_limit = false;
  bool never_worse = false;  ///< the score falls at every step
  SearchSeen seen;
  double stop_at_percent = 100;  ///< the plan ends once it has this share of its whole gain
};

/// The moment with least memory beyond what N+1 reserves.
struct WeakestMoment {
  NodeId node;                 ///< none: there is no online node
  std::size_t after_step = 0;  ///< 0: before the first
  std::int64_t spare_mib = 0;  ///< below 0: the node fails N+1
};

struct PlanFigures {
  double score = 0;
  std::size_t steps = 0;
  std::int64_t copied_mib = 0;
  WeakestMoment weakest;
  double breaches = 0;  ///< what those of priced rules cost in the end, besides the score
  [[nodiscard]] double value() const { return score + breaches; }
};

/// An instance that stays where it is because moving it does not pay.
struct LeftOut {
  InstanceId instance;
  std::int64_t mib = 0;  ///< that would be copied
  double gain = 0;       ///< of score
};

struct ImproveResult {
  BalanceResult plan;  ///< the better plan, or the step-by-step one where none was found
  PlanFigures figures;
  PlanFigures plain;           ///< of the step-by-step plan, within the same limits
  Bound at_least;              ///< no placement scores below this
  PlanLimits limits;           ///< the largest number: none
  double at_least_within = 0;  ///< no plan within them scores below this
  std::int64_t trials = 0;
  bool is_better = false;    ///< plan is not the step-by-step one
  bool had_no_time = false;  ///< the step-by-step plan left too little of it: nothing was searched
  std::vector<LeftOut>
      left_out;               ///< with prices: moves that do not pay, in the order of leaving out
  bool is_cut_short = false;  ///< the time ended before the greedy plan did; `plan` is its start
};

/// Deterministic, whatever the number of threads, as long as `clock` does not reach the limit.
ImproveResult improve_within(const MoveProblem& problem, const ImproveOptions& wish,
                             const Clock& clock);

enum class Minimized : std::uint8_t { Time, Data, Cost };

/// Cuts the plan after the first step that reaches this share of the whole gain; the state is
/// computed anew.
void stop_at(const Cluster& cluster, const State& start, const Part& part,
             const BalanceOptions& options, double percent, BalanceResult& plan);

// Levels one storage unit only: its free fractions become even, whatever the score does.

/// Step by step the copy of one instance on the unit that moves where it lowers the deviation most;
/// of moves that do so alike the one with the lowest score. Ends where no step gains 0.001 of the
/// deviation, or at the length limit. Only moves that the rules allow. Where an instance moved more
/// than once and there is a shorter way to the same end, the plan is that way, best score first.
BalanceResult level_within(const MoveProblem& problem, StorageKeyId unit,
                           const MoveFilter& may_make);

/// Whether the first step of such a plan could take an instance off this node.
bool has_levelling_move(const MoveProblem& problem, StorageKeyId unit, NodeId node,
                        const MoveFilter& may_make);

// What plans are compared by, and how a plan is cut.

/// The end state is searched one instance at a time: what a rule keeps together stays where it is.
/// It knows no prices either: what they are put on is not made worse.
Cluster searched_cluster(const Cluster& cluster);

/// The walks know no goal, but they keep what --min-disk asks for. This raises that limit until it
/// keeps the disks and the units from becoming nearly full.
void keep_units_from_filling(Cluster& cluster, State& state);

PlanFigures figures_of(const Cluster& cluster, const BalanceResult& plan);

WeakestMoment weakest_moment(const Cluster& cluster, const State& start, const Part& part,
                             const BalanceOptions& options, const std::vector<BalanceStep>& steps);

/// Nowhere worse.
bool is_no_worse(const PlanFigures& a, const PlanFigures& b);
/// Nowhere worse, and somewhere better.
bool is_better(const PlanFigures& a, const PlanFigures& b);

/// The first `count` steps only; the state is computed anew.
void cut(const Cluster& cluster, const State& start, const Part& part,
         const BalanceOptions& options, std::size_t count, BalanceResult& plan);

/// The steps of a plan for the score that fit the budget, up to the one with the lowest score.
BalanceResult greedy_within(const MoveProblem& problem, BalanceResult plan);

/// Cuts the plan where the data that it copies would pass the limit.
void limit_data(const Cluster& cluster, const State& start, const Part& part,
                const BalanceOptions& options, std::int64_t most_mib, BalanceResult& plan);

/// What the step does in this state; none if it is not valid there, or the task does not allow it.
std::optional<MoveEffect> effect_of_step(const OrderTask& task, const State& state,
                                         const BalanceStep& step);

/// The same steps as consecutive groups: those that start instances which are down, that restore
/// mirrors, that repair N+1, that drain nodes, and the rest. Their scores are outdated.
std::vector<std::vector<BalanceStep>> split_by_harm(const OrderTask& task,
                                                    std::optional<double> rate_mib,
                                                    const std::vector<BalanceStep>& steps);

/// The plan of these steps, which must be valid, with its scores and its final state.
BalanceResult plan_of_steps(const OrderTask& task, std::vector<BalanceStep> steps);

/// Orders the steps by harm, and each group for an early end if it runs by dependencies.
void order_for_time(const OrderTask& task, std::optional<double> rate_mib, BalanceResult& plan);

/// Primaries and secondaries.
std::size_t left_on_offline_nodes(const Cluster& cluster, const Part& part, const State& state);

}  // namespace ballast::ganeti
