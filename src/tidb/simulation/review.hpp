// SPDX-License-Identifier: BSD-2-Clause
// The parts of review() that have files of their own.
#pragma once

#include <set>

#include "ballast/tidb/simulation/input.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {

/// Replaces the lines from `index` on with a block, and drops what was said about them.
void block_at(Outcome& outcome, std::size_t index, Line block, Remedy remedy);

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
plan::CodedText assumed_store_sizes(const Live& live);
plan::CodedText assumed_replication(const Input& input);
plan::CodedText assumed_rule_groups(const EffectiveRules& rules);
plan::CodedText assumed_isolation();

}  // namespace ballast::tidb
