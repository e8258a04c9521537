// SPDX-License-Identifier: BSD-2-Clause
// The fixes that may end a block. The engine tries them; see operators/engine/proposal.hpp.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "fdb/simulation/simulate.hpp"
#include "operators/engine/proposal.hpp"

namespace ballast::fdb {

/// The type of engine::Proposal::effect.
using FixEffect = std::function<void(Cluster&, PlanOptions&)>;

struct RemedyContext {
  const Cluster& snapshot;
  const ClusterSpec& desired;
  const PlanOptions& options;
  const Simulation& simulation;  ///< that got stuck
  const TraceStep& dead_end;
  /// Proposes the nodes that a Pending pod lacks, if more nodes help.
  std::function<std::optional<engine::Proposal>(const Member&)> nodes_for = [](const Member&) {
    return std::nullopt;
  };
  /// The assignments that revert the edit's changes below a field of the spec.
  std::function<engine::Assignments(std::string_view)> reverted = [](std::string_view) {
    return engine::Assignments();
  };
};

/// A fix that is text only, so it cannot be tried.
engine::Proposal advice(std::string text, plan::Loss loss = plan::Loss::None);
/// A fix that edits the spec. Like advice, it is left out if an earlier fix works.
engine::Proposal spec_edit(std::string text, plan::Loss loss, std::string cost,
                           engine::Assignments set);

/// Whether the plan is blocked because the coordinators have no quorum. No edit helps then.
bool needs_quorum(const RemedyContext& context);

/// The part of the table that is about the database itself.
std::vector<engine::Proposal> database_remedies(const RemedyContext& context);
/// The hosts of stateful groups that stay; a group of which none is known counts as a host.
std::set<std::string> stateful_hosts(const Cluster& snapshot);
/// Three data halls: the zones of now become the halls, the hosts the zones.
engine::Proposal data_halls();
/// The lines of the closed table for the gate, the least harmful first.
std::vector<engine::Proposal> fixes_for(const RemedyContext& context);

}  // namespace ballast::fdb
