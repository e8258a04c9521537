// SPDX-License-Identifier: BSD-2-Clause
// What a state of FoundationDB survives, in hosts and availability zones instead of its zone IDs.
#pragma once

#include <string>

#include "ballast/plan.hpp"
#include "fdb/simulation/world.hpp"
#include "operators/judge/resilience.hpp"

namespace ballast::fdb {

/// What a zone ID stands for: "host", "rack", "availability zone", or another noun.
std::string fault_unit(const World& world);

/// Gives the plan's tolerance its unit, and lowers it for the pods that are not Ready.
void complete_tolerance(const World& start, const World& end, plan::Plan& plan);

operators::Resilience resilience_of(const World& world);

/// The hosts and zones that the database survives once today's failures are repaired.
operators::Resilience lasting_resilience(const World& world);

/// Adds nodes and volumes to a snapshot that has a list of nodes.
void add_new_nodes(const kube::SchedulingState& added, Cluster& snapshot);

}  // namespace ballast::fdb
