// SPDX-License-Identifier: BSD-2-Clause
// The state of a FoundationDB database after a plan. operators/state/writer.hpp has the design.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "fdb/backend/load.hpp"
#include "fdb/simulation/simulate.hpp"
#include "operators/state/writer.hpp"

namespace ballast::fdb {

/// The files cluster.yaml, kube.json and status.json, and one for each peer.
///
/// `clusters` has the planned cluster and then its peers, and `simulations` has the result for the
/// desired spec of each. The snapshots include the nodes that a goal adds. `stop_after` counts the
/// steps from 1. It is an error if the plan is shorter, or if there are peers.
std::expected<operators::NextState, std::vector<Diagnostic>> next_state(
    std::span<const Loaded> clusters, std::span<const Simulation> simulations,
    const PlanOptions& options, std::optional<int> stop_after);

}  // namespace ballast::fdb
