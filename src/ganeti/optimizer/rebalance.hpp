// SPDX-License-Identifier: BSD-2-Clause
// Which searches enter the contest of `hbal --repair` and `hbal --minimize`.
//
// A plan is an opening, followed by what the search for the aim finds after it. The first opening
// has only the starts of a recovery and the fixes of broken rules, because the searches repair most
// faults more cheaply on their way. Further openings are a whole recovery, a drain and the plan of
// --repair. Each is tried only if it leaves fewer faults than the best plan so far.
//
// A repair and a plan for headroom then run again on their own result, until a pass finds nothing.
// The next run of hbal repeats that last pass, so it has nothing to do.
#pragma once

#include "ganeti/optimizer/annealing.hpp"
#include "ganeti/optimizer/minimize.hpp"

namespace ballast::ganeti {

/// The steps that fix broken placement rules without a penalty.
BalanceResult rule_fixes(const MoveProblem& problem);

/// The steps of a recovery, and then those that fix broken rules.
BalanceResult urgent_steps(const MoveProblem& problem, bool with_mirrors);

/// The quickest plan found that fixes as much as any other. Each step has its purpose. The repair
/// within a rebalance has RepairScope::Unpriced, and does no harm for a location conflict.
BalanceResult quick_repair(const MoveProblem& problem, RepairScope scope,
                           const SearchControl& control);

/// What a rebalance would recover and repair, without any balancing.
BalanceResult routine_repair(const MoveProblem& problem, const SearchControl& control);

// In `held`, some instances of the problem's cluster cannot move. Only an opening moves them.

struct HeadroomPlans {
  BalanceResult plan;
  /// The plan without the limits, if the search has made it. The advice needs no second search
  /// then.
  std::optional<BalanceResult> unlimited{};
};

/// The plan with the lowest sum of Occupancy::points() and balancing_points().
HeadroomPlans rebalance_for_headroom(const MoveProblem& problem, const Cluster& held,
                                     const SearchControl& control);

/// The best plan that only relieves nodes; empty unless that gains enough to be worth a run.
BalanceResult worthwhile_relief(const MoveProblem& problem, const SearchControl& control);

BalanceResult rebalance_for_score(const MoveProblem& problem, const Cluster& held,
                                  const ScoreTarget& target, const SearchControl& control);

}  // namespace ballast::ganeti
