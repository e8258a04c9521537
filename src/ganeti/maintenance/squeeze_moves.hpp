// SPDX-License-Identifier: BSD-2-Clause
// The moves around a node that is powered off or on. They all come from the searches of hbal, and
// the goals of hbal --repair judge where they end.
#pragma once

#include <optional>
#include <vector>

#include "ganeti/planning/goals.hpp"

namespace ballast::ganeti {

/// For one node group. In each call, `switched` is the cluster with the nodes powered off or on.
class SqueezeMoves {
 public:
  /// The arguments must outlive this.
  SqueezeMoves(const Cluster& cluster, const State& start, const Part& part, bool keeps_takeovers);

  /// The first violation of a goal that is new or worse than at the start.
  [[nodiscard]] std::optional<Violation> lost_goal(const Cluster& switched, const State& end) const;

  /// The greedy plan of hbal -E. It is quick, but it knows only the score.
  [[nodiscard]] BalanceResult drain(const Cluster& switched, const State& from) const;
  /// The same instances move, by the search of hbal --repair.
  [[nodiscard]] BalanceResult drain_by_repair(const Cluster& switched, const State& from,
                                              const MoveFilter& may_make) const;
  /// The greedy plan for all instances, without the moves that do harm or lose a goal.
  [[nodiscard]] BalanceResult rebalance(const Cluster& switched, const State& from,
                                        bool may_copy) const;

  /// Whether steps that were planned without the nodes to power off do no harm while these are on.
  [[nodiscard]] bool is_harmless(const Cluster& meanwhile, const State& from,
                                 const Steps& steps) const;
  /// Steps with the same end that move each instance once, or else the given ones. Precondition:
  /// they lead from the start to `end`.
  [[nodiscard]] Steps without_stopovers(const Steps& steps, const State& end) const;

 private:
  [[nodiscard]] BalanceOptions step_limits() const;

  const Cluster& cluster_;
  const State& start_;
  const Part& part_;
  bool keeps_takeovers_;
  std::vector<std::vector<Violation>> at_start_;  ///< by row of goal_table()
};

}  // namespace ballast::ganeti
