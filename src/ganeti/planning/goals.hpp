// SPDX-License-Identifier: BSD-2-Clause
// The goals of a node group, as one table. The verdict of every plan, hplan check, the mail from
// cron and the doctor report its violations. hbal --repair and --minimize fix them, or name them.
//
// The goals have four ranks, and a repair gives up a lower one only for a higher one. Most
// are sums over nodes or instances, so mend() repairs them at any size. A takeover
// depends on the free memory of all nodes, and needs the beam search of search.hpp.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "ganeti/failover/takeovers.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {

enum class GoalRank : std::uint8_t {
  Placement,  ///< repair_goal() measures these.
  Takeover,
  Space,     ///< space_goal() measures this.
  Location,  ///< location_goal() measures this.
};

struct Violation {
  NodeId node;
  std::string text;
  double amount = 1;  ///< It grows if the violation gets worse.
  StorageKeyId unit{};
  std::vector<InstanceId> instances{};  ///< that cause it; empty: all on the node
  /// Set if the violation is not tied to `node`. It is the same in every state that has it.
  std::string identity{};
};

struct GoalRow {
  GoalRank rank;
  std::string_view warning;  ///< the code in a plan that leaves the goal unmet
  /// The verdict follows the goal from step to step, and that check writes the warning.
  bool is_followed;
  /// The doctor's code. It is empty if the doctor has a check that also gives commands.
  std::string_view finding;
  std::vector<Violation> (*violations)(const Cluster&, const State&, const Part&);
};

std::span<const GoalRow> goal_table();

/// Placement rules with a penalty are preferences, and do not count.
bool meets_goals(const Cluster& cluster, const State& state, const Part& part);

/// Tells which violations of `after` are new, or larger than in `before`. Both are of one goal.
std::function<bool(const Violation&)> worse_than(const std::vector<Violation>& before,
                                                 const std::vector<Violation>& after);

/// Replaces the plan's warnings about the goals that are not followed from step to step.
void warn_of_unmet_goals(const Cluster& cluster, const State& start, const Cluster& end_cluster,
                         const State& end, const Part& part, plan::Plan& plan);

/// Leaves out the nodes whose instances are stranded only by secondaries that fail N+1.
Takeovers::Stranded beyond_n_plus_one(Takeovers::Stranded stranded, const State& state);

/// No local storage unit that holds a disk is nearly full.
std::unique_ptr<Goal> space_goal(const Cluster& cluster);

/// Each nearly full unit, with its used share as the amount.
std::vector<Violation> full_units(const Cluster& cluster, const State& state, const Part& part);

/// What the move adds to the deficit of that goal.
Deficit added_fullness(const Cluster& cluster, const State& state, const MoveEffect& effect);

}  // namespace ballast::ganeti
