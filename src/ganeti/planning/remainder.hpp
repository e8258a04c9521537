// SPDX-License-Identifier: BSD-2-Clause
// What remains of a step that was interrupted between two of its commands.
//
// The replay knows only whole steps. So an interrupted step is replaced by an ordinary one that
// leads from the instance's present state to the planned one: a shorter move, a tier move of the
// remaining disks, or a start. That step is then checked like any other.
#pragma once

#include <vector>

#include "ganeti/planning/replay.hpp"

namespace ballast::ganeti {

struct Continuation {
  plan::Plan plan;  ///< The remainders keep the numbers of the steps that they replace.
  PlanProgress progress;
  std::vector<int> interrupted{};
};

/// Steps up to the number `made` are known to be complete. `cluster` and `state` change to what the
/// remainders expect: a tier move accounts for its own temporary disk and its own shutdown, so that
/// disk is removed, and the instance counts as running.
Continuation continuation_of(Cluster& cluster, State& state, const plan::Plan& plan, int made);

/// Whether the instance is down although this tier move ends with its start.
bool awaits_start(const Instance& instance, const plan::Step& step);

/// The commands of tier_step() if the new disk for its first copy already exists.
std::vector<plan::Command> commands_from_copy(const Cluster& cluster, InstanceId id,
                                              const Placement& before, const Placement& after,
                                              const Tier& tier);

}  // namespace ballast::ganeti
