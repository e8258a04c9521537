// SPDX-License-Identifier: BSD-2-Clause
// `hcheck --doctor`, and its checks of the figures.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/core/finding.hpp"
#include "ballast/ganeti/allocate/what_if.hpp"
#include "ballast/ganeti/balance/balance.hpp"
#include "ballast/ganeti/driver/options.hpp"
#include "ballast/ganeti/model/cluster.hpp"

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
