// SPDX-License-Identifier: BSD-2-Clause
// From a simulation to a plan.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ballast/fdb/simulation/simulate.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::fdb {

// Snapshot and wish to a plan: simulation, warnings, remedies, totals.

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
std::vector<plan::CodedText> list_assumptions(const Cluster& snapshot, const PlanOptions& options,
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

}  // namespace ballast::fdb
