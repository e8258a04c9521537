// SPDX-License-Identifier: BSD-2-Clause
// `hcheck --doctor`, and its checks of the figures.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/finding.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/allocate/what_if.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/model/cluster.hpp"

namespace ballast::ganeti {

// What a cluster suffers from, beyond the reference's counts: each finding names the node, the
// instances and the figures, and what to do.

/// What every check may look at.
struct Patient {
  const Cluster& cluster;
  const State& state;
  std::span<const Part> parts;
  const BalanceOptions& options;
  const Rebalancing& rebalancing;  ///< what balancing would do with each part
};

struct DoctorCheck {
  std::string_view name;
  void (*look)(const Patient& patient, std::vector<Finding>& findings);
};

/// One check a file, in the order of the report.
std::span<const DoctorCheck> doctor_checks();

/// The findings of all checks, in their order.
std::vector<Finding> examine(const Patient& patient);

/// The nodes and instances behind the counts of hcheck, without remedies. It does not read
/// `patient.rebalancing`.
std::vector<Finding> counted_problems(const Patient& patient, bool capacity_checks);

}  // namespace ballast::ganeti

namespace ballast::ganeti::cli {

/// Appends the snapshot's input warnings and, with -L, the DRBD mirrors that are not known to be in
/// sync. Only the master has their state, so this submits query jobs.
void add_source_findings(const Snapshot& snapshot, const SourceSettings& source,
                         std::vector<Finding>& findings);

/// "Doctor: ..." and for each finding its severity, code and sentence, then what to do, indented;
/// the most severe first.
std::string doctor_text(std::span<const Finding> findings);

}  // namespace ballast::ganeti::cli

// The checks of the doctor, one file each, and what they share.

namespace ballast::ganeti::doctor {

using Findings = std::vector<Finding>;

void look_at_figures(const Patient& patient, Findings& findings);
void look_at_storage_figures(const Patient& patient, Findings& findings);
void look_at_offline_nodes(const Patient& patient, Findings& findings);
void look_at_redundancy(const Patient& patient, Findings& findings);
/// As look_at_exclusion(), without the search for moves that fix the conflicts.
void list_exclusion_conflicts(const Patient& patient, Findings& findings);
void look_at_exclusion(const Patient& patient, Findings& findings);
void look_at_locations(const Patient& patient, Findings& findings);
void look_at_rules(const Patient& patient, Findings& findings);
void look_at_policy(const Patient& patient, Findings& findings);
void look_at_goals(const Patient& patient, Findings& findings);
void look_at_tag_declarations(const Patient& patient, Findings& findings);
void look_at_undeclared_tags(const Patient& patient, Findings& findings);
void look_at_immovable(const Patient& patient, Findings& findings);
void look_at_assumed_figures(const Patient& patient, Findings& findings);
void look_at_unit_room(const Patient& patient, Findings& findings);
void look_at_missing_storage(const Patient& patient, Findings& findings);

std::vector<std::string> names_of(const Cluster& cluster, const std::vector<InstanceId>& ids);

}  // namespace ballast::ganeti::doctor
