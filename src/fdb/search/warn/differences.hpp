// SPDX-License-Identifier: BSD-2-Clause
// What an edit of a FoundationDBCluster changes, and which rule accounts for each difference.
#pragma once

#include <set>
#include <string>

#include "../../../operators/diff/diff.hpp"
#include "ballast/fdb/model/cluster.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::fdb {

/// Sets Plan::differences, and adds their warnings. The steps of the plan must be final.
void review_differences(const Cluster& snapshot, const ClusterSpec& desired, plan::Plan& plan);

/// The customParameters of a class.
operators::Configuration server_settings(const ClusterSpec& spec, ProcessClass c);

/// The certificates in trustedCAs, without white space. An entry may hold several.
std::set<std::string> trusted_certificates(const ClusterSpec& spec);

}  // namespace ballast::fdb
