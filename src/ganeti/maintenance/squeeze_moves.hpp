// SPDX-License-Identifier: BSD-2-Clause
// The moves around a node that is powered off or on. They all come from the searches of hbal, and
// the goals of hbal --repair judge where they end.
#pragma once

#include <vector>

#include "ganeti/planning/goals.hpp"

namespace ballast::ganeti {

/// For one node group. In each call, `switched` is the cluster with the nodes powered off or on.
class SqueezeMoves {
 public:
  using EffectFilter = decltype(MendTask::allows);

  /// The arguments must outlive this.
  SqueezeMoves(const Cluster& cluster, const State& start, const Part& part, bool keeps_takeovers);

  /// The violations that are new or worse than at the start, of the first goal that has any.
  [[nodiscard]] std::vector<Violation> lost_goal(const Cluster& switched, const State& end) const;
  /// A node whose instances a quick packing could seat on the others at the start, but not at the
  /// end; none if there is no such node. Near the limit, the exact test of the takeovers is slow,
  /// and a takeover that is so hard to find is no reserve to rely on.
  [[nodiscard]] NodeId doubtful_takeover(const Cluster& switched, const State& end) const;

  /// The greedy plan of hbal -E. It is quick, but it knows only the score.
  [[nodiscard]] BalanceResult drain(const Cluster& switched, const State& from) const;
  /// The same instances move as in hbal --repair, each to a node where it breaks no goal.
  [[nodiscard]] BalanceResult drain_by_repair(const Cluster& switched, const State& from,
                                              const EffectFilter& allows) const;
  /// The other instances that can migrate live move too. The steps must pass is_harmless().
  [[nodiscard]] BalanceResult drain_and_balance(const Cluster& switched, const State& from) const;

  /// The greedy plan of hbal, from the start.
  [[nodiscard]] BalanceResult rebalance(const Cluster& switched) const;
  /// That plan, or another one without the moves that do harm or lose a goal.
  [[nodiscard]] BalanceResult keeping_goals(const Cluster& switched, BalanceResult greedy) const;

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
  std::vector<NodeId> easily_taken_over_;  ///< at the start; empty unless the takeovers are kept
};

}  // namespace ballast::ganeti
