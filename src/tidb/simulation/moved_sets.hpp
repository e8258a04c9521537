// SPDX-License-Identifier: BSD-2-Clause
// What does not follow the data when it moves to another TidbCluster or group.
//
// The operator names and labels pods after their own TidbCluster or group. So budgets, placement
// rules and monitors that select the old set miss the new one, and later edits of the old set reach
// no pod.
#pragma once

#include <optional>
#include <vector>

#include "kube/scheduling_state.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// The PodDisruptionBudgets that cover the pods of another set of the component, but not those of
/// the desired `set`. Empty if any budget covers `set`. They point into `input`.
std::vector<const kube::DisruptionBudget*> uncovered_budgets(const Input& input,
                                                             const SetSpec& set);

/// The edit that removes each `tikv` block without pods whose next rollout would stop the operator.
/// It has no assignments if the desired state has no such block.
plan::Remedy empty_tikv_removal(const Input& input);
std::optional<CodedText> empty_tikv_note(const Input& input);

/// Reports what a set that takes over stores or PD members lacks, and edits of the emptied set.
void check_moved_sets(const Input& input, Outcome& outcome);

}  // namespace ballast::tidb
