// SPDX-License-Identifier: BSD-2-Clause
// `htidb drain`: the maintenance of nodes, as the manual of TiDB Operator describes it.
#pragma once

#include <string>
#include <vector>

#include "ballast/core/result.hpp"
#include "ballast/plan/plan.hpp"
#include "ballast/tidb/cli/settings.hpp"
#include "ballast/tidb/simulation/input.hpp"

namespace ballast::tidb {

struct DrainedPod {
  const LiveSet* set;
  const LivePod* pod;
};

/// The plan for the nodes and zones of the settings. It depends only on the running state. Fails if
/// the nodes of the pods are not known, or if no input has one of the nodes or zones.
Result<plan::Plan> plan_drain(const Input& input, const Settings& settings);

/// Adds the margins, blocks, warnings and assumptions for the moment when all `pods` are down,
/// and with them the stores that other TidbClusters have in the `zones`.
void check_drain_margins(const Input& input, const std::vector<DrainedPod>& pods,
                         const std::vector<std::string>& zones, plan::Plan& plan);

}  // namespace ballast::tidb
