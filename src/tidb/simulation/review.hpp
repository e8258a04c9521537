// SPDX-License-Identifier: BSD-2-Clause
// The checks that follow the simulation.
#pragma once

#include <set>
#include <string>

#include "tidb/model/live.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

// Checks that follow the simulation, and that are the same for every operator version.

/// Adds the edits that have no steps (ClusterSpec::edits) as warnings. An unsafe edit, or a store
/// removal that a placement rule forbids, blocks the plan unless unsafe plans are allowed.
void review(const Input& input, Outcome& outcome);

// Warnings about what is wished, whatever the steps are. Shared by all profiles.

/// Adds the warning, unless the same code has been said of the same subject.
void add_warning(Outcome& outcome, std::string code, std::string subject, std::string text);

/// What no input tells and is taken as being well: A- lines.
void add_assumptions(const Input& input, Outcome& outcome);

/// W-EVEN-PD, W-PD-SMALL, W-TIKV-BELOW-REPLICAS: totals over all sets, where they change.
void warn_totals(const Input& input, Outcome& outcome);

/// W-DOWNGRADE: a version lower than the running one.
void warn_downgrades(const Input& input, Outcome& outcome);

/// W-NOT-PLANNED: changes of other components.
void warn_not_planned(const Input& input, Outcome& outcome);

// The parts of review() that have files of their own.

/// Replaces the lines from `index` on with a block, and drops what was said about them.
void block_at(Outcome& outcome, std::size_t index, Line block, std::optional<plan::Remedy> remedy);

/// Adds what PD does with the replicas as stores are added and removed. A removal that cannot
/// finish, whatever the sizes are, blocks the plan.
void check_stores(const Input& input, Outcome& outcome);
/// The same findings for a cluster that is left as it is.
std::vector<plan::Warning> store_problems(const Input& input);
/// Notes whether the operator can drain the TiCDC pods that the steps stop.
void check_capture_drains(const Input& input, Outcome& outcome);
/// Warns about what separate TidbClusters or groups do without regard to each other.
void check_independent_sets(const Input& input, Outcome& outcome);
/// A sentence that lists the sets which do not run `version` yet, in the order of an upgrade.
std::string upgrade_advice(const Live& live, const std::string& version);
/// Warns about what the running release of the operator does differently, or that it is unknown.
void check_operator_release(const Input& input, Outcome& outcome);

/// Reports the settings and schedulers of PD that keep the replicas or leaders of a step from
/// moving.
void check_pd_obstacles(const Input& input, Outcome& outcome);
bool are_replicas_stopped(const Input& input);
/// Why PD does not balance the stores; empty if it does.
std::string balancer_obstacle(const Input& input);
/// Why PD moves no Region leader away from the stores of these pods; empty if it does.
std::string leader_obstacle(const Input& input, const std::set<std::string>& stopping);

/// The assumptions that stand in for the sizes of the stores, for PD's configuration, for its
/// rule groups, and for the list of the Regions.
CodedText assumed_store_sizes(const Live& live);
CodedText assumed_replication(const Input& input);
CodedText assumed_rule_groups(const EffectiveRules& rules);
CodedText assumed_isolation();

}  // namespace ballast::tidb
