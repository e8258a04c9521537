// SPDX-License-Identifier: BSD-2-Clause
// A stored plan against a new snapshot.
#pragma once

#include <vector>

#include "ballast/ganeti/driver/options.hpp"
#include "ballast/ganeti/driver/output.hpp"
#include "ballast/ganeti/driver/plan_check.hpp"
#include "ballast/plan/plan.hpp"
#include "ganeti/planning/remainder.hpp"

namespace ballast::ganeti::cli {

/// load_recorded_scene() for `hplan after`. Only this also adds the nodes of the plan's --add-node,
/// because its result is a simulation too. No step can really run on such a node.
OrExit<PlanScene> load_simulated_scene(const plan::Plan& plan, const Settings& settings,
                                       Output& output);

/// check_plan() if the steps up to the number `made` are known not to be interrupted.
report::PlanCheck check_plan_from(const plan::Plan& plan, PlanScene scene, int made);

// A step whose instance is on its new nodes is done only if the instance's mirror is in sync.

/// Asks the master about the DRBD instances that the plan may have moved.
Result<std::vector<MirrorFault>> read_mirror_faults(const plan::Plan& plan, const PlanScene& scene,
                                                    const SourceSettings& source);

/// For each instance with a mirror fault, the last of its finished steps, or its first step if
/// it has stopped halfway. An interrupted tier move waits for its mirror after the start instead.
std::vector<plan::StepProblem> unsynced_steps(const plan::Plan& plan, const PlanScene& scene,
                                              const Continuation& rest);

/// The numbers of the steps in `is_done` that copy disks, if the scene does not know the mirrors.
std::vector<int> unconfirmed_copies(const plan::Plan& plan, const PlanScene& scene,
                                    const std::vector<bool>& is_done);

// Applies the options that a stored plan recorded; the inverse of shaping_options.

/// Adds the recorded options that `settings` does not have, except those that name nodes or
/// instances.
Settings with_recorded_options(const plan::Plan& plan, Settings settings, Output& output);

/// Applies -O, --select-instances and --exclude-instances once the snapshot is read, because
/// a node or an instance may have been removed since the plan was made.
void apply_recorded_names(const plan::Plan& plan, Snapshot& snapshot, LimitSettings& limits,
                          Output& output);

}  // namespace ballast::ganeti::cli
