// SPDX-License-Identifier: BSD-2-Clause
// From a simulation to a plan.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "fdb/checks/margins.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/simulation/simulate.hpp"
#include "fdb/simulation/trace_step.hpp"
#include "operators/plan/journal.hpp"

namespace ballast::fdb {

// Snapshot and wish to a plan: simulation, warnings, totals.

struct Planned {
  Simulation simulation;
  plan::Plan plan;
};

Planned make_plan(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options,
                  std::int64_t desired_generation);

/// SHA-256 of the canonical text of what was planned on: equal for equal models, whatever their
/// files looked like.
std::string fingerprint(const Cluster& snapshot, const ClusterSpec& desired);

// Parts of it.

/// What was taken for granted.
std::vector<CodedText> list_assumptions(const Cluster& snapshot, const PlanOptions& options,
                                        const Simulation& simulation);
/// What the user edited, and what follows from that.
std::string headline(const Cluster& snapshot, const ClusterSpec& desired,
                     const Simulation& simulation, const plan::Plan& plan);
/// Sets the headline, with its notices. `goal` says why groups are replaced; it may be empty.
void set_headline(const Cluster& snapshot, const ClusterSpec& desired, const Simulation& simulation,
                  const std::string& goal, plan::Plan& plan);

// The plan of several objects of one database.

struct JointPlan {
  plan::Plan plan;
  std::vector<TraceStep> trace;       ///< in the order of the plan, dead ends last
  std::vector<std::string> problems;  ///< rules that a part of the plan breaks
};

/// One plan of all of them: the steps in the order of time, each with its object (system.object).
JointPlan plan_together(const std::vector<ObjectWish>& wishes, const PlanOptions& options);

// What make_plan is made of: the trace of a simulation, turned part by part into a plan.

/// A plan that names the cluster and has the fingerprint of its state, but has no steps yet.
plan::Plan empty_plan(const Cluster& snapshot, const ClusterSpec& desired,
                      const PlanOptions& options, std::int64_t desired_generation);
/// The plan that a simulation amounts to.
plan::Plan plan_of(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options,
                   std::int64_t desired_generation, const Simulation& simulation);

/// Names of the classes of groups, quickest where IDs are asked for in ascending order.
class GroupClasses {
 public:
  explicit GroupClasses(const Cluster& snapshot) : snapshot_(snapshot) {}

  /// Class of a group of the snapshot, else what its ID says; empty where neither does.
  std::string of(const std::string& id);

 private:
  const Cluster& snapshot_;
  std::size_t next_ = 0;  ///< position behind the group that was asked for last
};

/// Step `i` of the trace, without number and phase; `wave` is the one it belongs to.
plan::Step plan_step(const Cluster& snapshot, GroupClasses& classes,
                     const std::vector<TraceStep>& steps, std::size_t i, int wave);
/// The targets of the steps that satisfy `fits`, each once.
template <class Fits>
std::set<std::string> targets_of(const std::vector<TraceStep>& steps, Fits fits) {
  std::set<std::string> ids;
  for (const TraceStep& step : steps) {
    if (fits(step)) ids.insert(step.targets.begin(), step.targets.end());
  }
  return ids;
}
/// The argument of `kubectl -l` that selects the cluster's pods and PVCs, quoted for the shell.
std::string label_selector(const Cluster& snapshot);

/// What a person runs or watches for the step.
void add_commands(const Cluster& snapshot, const TraceStep& step, plan::Step& out);
/// A shell line that succeeds if `query` prints a complete `status json` of which the jq program
/// `filter` is true.
std::string status_test(std::string_view query, std::string_view filter);
/// What shows that each step is made. Precondition: the plan has the steps of the simulation.
void add_gates(const Cluster& snapshot, const ClusterSpec& desired, const Simulation& simulation,
               plan::Plan& plan);
/// What stands behind fewer copies once a step has taken pods away, and what may come of it.
void add_exposures(const Cluster& snapshot, const CopiesDown& copies, plan::Plan& plan);
/// Groups (several that stand alike are joined by ", ") of which each waits for the next and the
/// last for the first. Empty where the dead end is no cycle of groups.
std::vector<std::string> find_cycle(const World& world, const TraceStep& dead_end);
/// A block with its cycle.
plan::Blocked block_of(const Cluster& snapshot, const Simulation& simulation,
                       const TraceStep& step);

plan::Totals totals_of(const Cluster& snapshot, const ClusterSpec& desired,
                       const Simulation& simulation);
/// A note that says why total and steps differ, where they do; needs the totals.
void add_byte_notes(const Cluster& snapshot, const ClusterSpec& desired,
                    const Simulation& simulation, plan::Plan& plan);
void add_queues(const ClusterSpec& desired, const Simulation& simulation, plan::Plan& plan);

/// Pods and processes per class, coordinators, densities, addresses, versions and configuration,
/// before the first step and after the last.
void add_summaries(const Cluster& snapshot, const ClusterSpec& desired,
                   const Simulation& simulation, plan::Plan& plan);

}  // namespace ballast::fdb
