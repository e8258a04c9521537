// SPDX-License-Identifier: BSD-2-Clause
// `htidb drain` and `roll`: the maintenance of nodes, as the manual of TiDB Operator describes it.
#pragma once

#include <string>
#include <vector>

#include "ballast/core/result.hpp"
#include "ballast/plan/plan.hpp"
#include "ballast/tidb/cli/settings.hpp"
#include "ballast/tidb/simulation/input.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/roll.hpp"
#include "tidb/simulation/assessment.hpp"

namespace ballast::tidb {

struct DrainedPod {
  const LiveSet* set;
  const LivePod* pod;
};

/// The plan for the nodes and zones of the settings. It depends only on the running state. Fails if
/// the nodes of the pods are not known, or if no input has one of the nodes or zones.
Result<plan::Plan> plan_drain(const Input& input, const Settings& settings);

/// Fails unless the inputs have the nodes of the pods, and all nodes of the settings.
Status check_drained_nodes(const Live& live, const Settings& settings);
/// A plan without steps that has the remarks about the inputs.
plan::Plan drain_head(const Input& input, const Settings& settings);
/// The drain of one wave of a roll. Afterwards, `input` has the new leader of PD.
operators::WavePart plan_wave(Input& input, plan::Plan head, const operators::NameSet& nodes);

Result<operators::Pool> pool_of(Input input, const Settings& settings);
void note_budgets(const Input& input, operators::HealthReport& health);

std::string lost_quorum_text(const Quorum& pd);
std::string lost_majority_text(const Quorum& regions);
/// "no other PD member", or "1 more PD member".
std::string spare_text(const Quorum& quorum, const std::string& noun);

/// Adds the margins, blocks, warnings and assumptions for the moment when all `pods` are down,
/// and with them the stores that other TidbClusters have in the `zones`.
Assessment check_drain_margins(const Input& input, const std::vector<DrainedPod>& pods,
                               const std::vector<std::string>& zones, plan::Plan& plan);

}  // namespace ballast::tidb
