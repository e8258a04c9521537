// SPDX-License-Identifier: BSD-2-Clause
// The rules that judge an edit by the running state, the desired state and the steps.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "ballast/plan.hpp"
#include "operators/rules/diff.hpp"
#include "operators/rules/pods.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// Sets Plan::differences, and judges the settings of PD, TiKV and TiDB.
void review_differences(const Input& input, plan::Plan& plan);
/// Runs the rules for versions, pods and settings. Call it after review_differences().
void check_rules(const Input& input, const Outcome& outcome, plan::Plan& plan);
/// Adds what those rules and the tables of settings find against each operators::Baseline.
void check_against_running(const Input& input, const Outcome& outcome, plan::Plan& plan);
/// Claims a difference if one of those rules covers its field, which has no list items.
void claim_checked_field(const Input& input, std::string_view field, plan::Difference& difference);
/// The rules that only TiDB has.
operators::Registry own_rules();
void enlist_field_rules(operators::Registry& registry);

/// The mapping that has the set's `config` and the fields of its pods, also the inherited ones.
const doc::Tree& pod_fields_of(const SetSpec& spec);
/// `spec` is a set of `cluster`, or the set that runs for one.
operators::DatabasePod database_pod(const ClusterSpec& cluster, const SetSpec& spec);
std::vector<operators::PodEdit> pod_edits(const Input& input, const Outcome& outcome);
/// What a field of a component or a group is called in the pods of pod_edits().
std::string field_in_pod(std::string_view field);

/// Whether the image is in PingCAP's own repository for the component.
bool has_official_image(const SetSpec& spec);
/// The part of the config that has a table; none if no part has.
std::optional<operators::Configuration> server_settings(const SetSpec& spec);
/// The same with the limits of the main container, which an overlay or another container can
/// change.
std::optional<operators::Configuration> settings_in_pod(const ClusterSpec& cluster,
                                                        const SetSpec& spec);
/// Where the set's `config` is written.
std::string config_path(const SetSpec& spec);

}  // namespace ballast::tidb
