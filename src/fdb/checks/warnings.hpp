// SPDX-License-Identifier: BSD-2-Clause
// The warnings of a plan, and those about its restarts and replacements.
#pragma once

#include <set>
#include <string>

#include "ballast/fdb/checks/warnings.hpp"
#include "ballast/fdb/model/cluster.hpp"
#include "ballast/plan/plan.hpp"
#include "operators/rules/diff.hpp"

namespace ballast::fdb {

/// What a new protocol version does to the clients, the backup agents and the tenants.
void warn_of_upgrade(WarningList& list);

// What an edit of a FoundationDBCluster changes, and which rule accounts for each difference.

/// Sets Plan::differences, and adds their warnings. The steps of the plan must be final.
void review_differences(const Cluster& snapshot, const ClusterSpec& desired, plan::Plan& plan);

/// The customParameters of a class.
operators::Configuration server_settings(const ClusterSpec& spec, ProcessClass c);

/// The certificates in trustedCAs, without white space. An entry may hold several.
std::set<std::string> trusted_certificates(const ClusterSpec& spec);

}  // namespace ballast::fdb
