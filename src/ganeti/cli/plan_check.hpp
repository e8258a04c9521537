// SPDX-License-Identifier: BSD-2-Clause
// A plan that was made earlier, held against a snapshot of today.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "ganeti/backend/master.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/planning/remainder.hpp"
#include "report/formats.hpp"

namespace ballast::ganeti::cli {

/// The snapshot, and the nodes that the plan is about: a group or all.
struct PlanScene {
  Snapshot snapshot;
  Part part;
  std::string fingerprint;
  bool force = false;  ///< soft errors are ignored: now by option, or when the plan was made
  /// The mirrors of moved instances that are not in sync. Only a master (-L) can tell.
  std::optional<std::vector<MirrorFault>> mirror_faults{};
};

OrExit<PlanScene> load_scene(const plan::Plan& plan, const Settings& settings, Output& output);
/// The same, but the options that the plan recorded and that change the snapshot (-O, -U,
/// --reserve, rules, ...) apply too. An option in `settings` replaces the recorded one of that
/// name. A recorded file, node or instance that no longer exists is skipped with a warning.
OrExit<PlanScene> load_recorded_scene(const plan::Plan& plan, const Settings& settings,
                                      Output& output);

/// Whether load_recorded_scene() applies this key of Plan::options.
bool is_reapplied_option(std::string_view key);

/// Steps that are made count as such; the others are replayed. Drift names the instances that came,
/// went, moved or have another size.
report::PlanCheck check_plan(const plan::Plan& plan, const PlanScene& scene);

/// A new plan, or the steps (numbers of the old plan) that stand in its way.
using PlanOrProblems = std::expected<plan::Plan, std::vector<plan::StepProblem>>;

/// What is left when the snapshot shows that some steps are made, and somebody says that those up
/// to the number `made` are. Steps that cannot be made any more are left out, each with its reason
/// (deferred, LEFT_OUT), where any is left besides; strictly, they are problems. Each step tells
/// the score and the N+1 that it leaves, a note whether the rest is still worth it.
PlanOrProblems remaining_plan(const plan::Plan& plan, const PlanScene& scene, int made,
                              bool is_strict);
/// The way back over the steps that are made, likewise; over all of them where none are.
PlanOrProblems plan_back(const plan::Plan& plan, const PlanScene& scene, int made);
/// The snapshot as it is once what is left of the plan is made, the memory that nodes report as
/// free included.
std::expected<Snapshot, std::vector<plan::StepProblem>> snapshot_after(const plan::Plan& plan,
                                                                       const PlanScene& scene,
                                                                       int made);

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
