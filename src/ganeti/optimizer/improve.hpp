// SPDX-License-Identifier: BSD-2-Clause
// What plans are compared by, and how a plan is cut.
#pragma once

#include "ballast/ganeti/optimizer/improve.hpp"
#include "ballast/ganeti/optimizer/order.hpp"
#include "ganeti/planning/budget.hpp"
#include "ganeti/planning/move_costs.hpp"

namespace ballast::ganeti {

/// improve() within a budget. ImproveOptions::max_steps and max_data_mib must be within it too.
ImproveResult improve_within(const MoveProblem& problem, const ImproveOptions& wish,
                             const Clock& clock);

/// level_unit() within a budget.
BalanceResult level_within(const MoveProblem& problem, StorageKeyId unit);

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
