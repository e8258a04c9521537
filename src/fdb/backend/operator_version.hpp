// SPDX-License-Identifier: BSD-2-Clause
// Which release of the operator runs the cluster, which one carries out the plan, and how it is
// deployed.
#pragma once

#include <vector>

#include "ballast/fdb/backend/load.hpp"

namespace ballast::fdb {

/// Both are unknown if nothing contradicts the newest release.
struct OperatorVersions {
  Version running;
  Version planned;
};

/// `object` is the FoundationDBCluster. Adds to `cluster` what is assumed or not modelled.
OperatorVersions find_operator_versions(const LoadRequest& request, const doc::Tree& object,
                                        const std::vector<doc::Tree>& objects, Cluster& cluster);

/// Sets Cluster::operator_process from the operator's Deployment, or else from its pods.
void read_operator_process(const std::vector<doc::Tree>& objects, Cluster& cluster);

}  // namespace ballast::fdb
