// SPDX-License-Identifier: BSD-2-Clause
// What a drain leaves on a node.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "ballast/value.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/explain/explain.hpp"
#include "ganeti/model/cluster.hpp"

namespace ballast::ganeti {

// What a drain leaves on a node, and the capacity that it lacks as a whole. The shortages of single
// instances do not add up to that, because the instances compete for the same free space.

/// Whether an instance stays because another node lacks memory or disk space.
bool is_lack_of_capacity(const plan::Blocked& blocked);

/// Lines with additions of memory and disk space after which the simulated drain of the offline or
/// drained `node` is complete. They are not always minimal. Empty if no such additions are found.
std::string drain_fix_text(const Cluster& cluster, const State& state, const Part& part,
                           BalanceOptions options, NodeId node);

/// The instances that the drain leaves on the offline or drained `node`, and the fix.
std::string drain_explanation_text(const Cluster& cluster, const State& state, const Part& part,
                                   BalanceOptions options, NodeId node);

// What stays on nodes that were to be emptied, and the rule that keeps it there.

/// One entry (code STAYS) for each instance of the part that blocks the drain
/// in `state`, the state after the last step: its rule as gate, required and observed
/// figures. `options`: those of the search.
std::vector<plan::Blocked> staying_instances(const Cluster& cluster, const State& state,
                                             const Part& part, const BalanceOptions& options);

/// The entry of staying_instances() for one instance that is left behind.
plan::Blocked staying_instance(const Cluster& cluster, const State& state, const Part& part,
                               const BalanceOptions& options, InstanceId id);

/// "n1 is not empty afterwards: 2 of 5 instances stay"; empty where nothing stays. `before` is the
/// state that the plan begins in.
std::string staying_headline(const Cluster& cluster, const State& before, const State& after,
                             const Part& part, const BalanceOptions& options);

// Why a node cannot be emptied, and why a group is not better balanced: the best move of each
// instance that is concerned, and all that stands against it.

/// One instance of a node or group.
struct InstanceAtPlace {
  InstanceId instance;
  std::optional<ExplainedMove> allowed;  ///< the best legal one
  std::optional<ExplainedMove>
      forbidden;  ///< with its blockers; node: the one against which the
                  ///< fewest rules stand and which lacks the least, group: the best by score
  std::vector<std::string> obstacles;  ///< why no move is tried
};

/// All instances with their primary or mirror on the node, in index order; moves that leave it.
std::vector<InstanceAtPlace> explain_node(const Cluster& cluster, const State& state,
                                          const Part& part, const BalanceOptions& options,
                                          NodeId node);

/// Instances of the part whose best forbidden move would lower the score, and more than any legal
/// one does; the best first, at most `most`.
std::vector<InstanceAtPlace> explain_group(const Cluster& cluster, const State& state,
                                           const Part& part, const BalanceOptions& options,
                                           std::size_t most);

/// For people.
std::string node_explanation_text(const Cluster& cluster, const State& state, NodeId node,
                                  const std::vector<InstanceAtPlace>& all);
std::string group_explanation_text(const Cluster& cluster, const State& state, const Part& part,
                                   const std::vector<InstanceAtPlace>& all);

/// Columns and rows of the table "instances" in JSON.
std::vector<std::string> place_columns();
std::vector<ValueList> place_rows(const Cluster& cluster, const State& state,
                                  const std::vector<InstanceAtPlace>& all);

/// Whether the instance can move, the best allowed and the best forbidden move, and the smallest
/// change that allows the latter.
std::string conclusion_text(const Cluster& cluster, const Explanation& explanation,
                            bool is_verbose);

/// One entry for each rule that forbids moves, the most frequent first. Empty if none does.
std::string grouped_reasons(const Cluster& cluster, const Explanation& explanation);

/// `heading`, then a line for each rule.
std::string blocker_lines(const std::string& heading, const Blockers& blockers);

}  // namespace ballast::ganeti
