// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/rebalance.hpp"

namespace ballast::ganeti {

BalanceResult minimize(const Cluster& cluster, const State& state, const Part& part,
                       const BalanceOptions& options, const BalanceResult& greedy,
                       const MinimizeOptions& goal, const ImproveOptions& search,
                       const Clock& clock) {
  if (!is_searchable(greedy)) return greedy;
  const Window window{.seconds = {},
                      .rate_mib = goal.rate_mib,
                      .parallel = goal.parallel,
                      .per_node_mib = {},
                      .by_dependencies = true};
  const MoveProblem problem(cluster, state, part, options, budget_of(cluster, options, window));
  SearchProgress unseen;
  const SearchControl control{search, clock, unseen};
  if (goal.what == Minimized::Cost) return rebalance_for_headroom(problem, cluster, control);
  return rebalance_for_score(problem, cluster, ScoreTarget(problem, greedy, goal.what), control);
}

}  // namespace ballast::ganeti
