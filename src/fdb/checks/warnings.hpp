// SPDX-License-Identifier: BSD-2-Clause
// The warnings of a plan, and those about its restarts and replacements.
#pragma once

#include <set>
#include <span>
#include <string>

#include "ballast/fdb/checks/warnings.hpp"
#include "ballast/fdb/model/cluster.hpp"
#include "ballast/plan/plan.hpp"
#include "operators/rules/diff.hpp"
#include "operators/rules/pods.hpp"

namespace ballast::fdb {

using ClusterRule = operators::Rule<WarningList>;

/// Runs the rules whose evidence the snapshot has.
void apply_rules(std::span<const ClusterRule> rules, WarningList& list);

/// The classes that have pods in the desired state.
std::vector<ProcessClass> desired_classes(const WarningList& list);

/// Makes a rule of a function that judges one class.
template <void (*Check)(WarningList&, ProcessClass, operators::RuleFindings&)>
void each_class(WarningList& list, operators::RuleFindings& found) {
  for (const ProcessClass c : desired_classes(list)) Check(list, c, found);
}

doc::Tree pod_spec_of(const PodTemplate& pod);
std::vector<operators::PodEdit> pod_edits(const WarningList& list);

/// The rules that only FoundationDB has.
operators::Registry own_rules();
void enlist_process_rules(operators::Registry& registry);
void enlist_operator_rules(operators::Registry& registry);
void enlist_field_rules(operators::Registry& registry);

/// What a new protocol version does to the clients, the backup agents and the tenants.
void warn_of_upgrade(WarningList& list);

// What an edit of a FoundationDBCluster changes, and which rule accounts for each difference.

/// Sets Plan::differences, and adds their warnings. The steps of the plan must be final.
void review_differences(const Cluster& snapshot, const ClusterSpec& desired, plan::Plan& plan);

/// Adds what the rules find against each operators::Baseline. Call it after review_differences().
void check_against_running(WarningList& list, plan::Plan& plan);

/// Where a part of a class's settings is written: in its own entry on either side, or in general.
std::string path_in_class(const ClusterSpec& old, const ClusterSpec& desired, ProcessClass c,
                          std::string_view part);

/// The customParameters of a class.
operators::Configuration server_settings(const ClusterSpec& spec, ProcessClass c);

/// The bytes that a size parameter gives all servers of one pod together; 0 if that is not known.
std::int64_t size_in_pod(const ClusterSpec& spec, ProcessClass c, std::string_view parameter);

bool has_official_images(const ClusterSpec& spec);

/// The certificates in trustedCAs, without white space. An entry may hold several.
std::set<std::string> trusted_certificates(const ClusterSpec& spec);

/// find_warnings() for a caller that also needs WarningList::start(), which is costly to build.
std::vector<plan::Warning> all_warnings(WarningList& list);

}  // namespace ballast::fdb
