// SPDX-License-Identifier: BSD-2-Clause
// What a change costs in the failures that a database survives.
//
// A database describes each of its components before and after the change, as if all its pods were
// healthy, so that a failure of today does not hide a lasting loss. The comparison is the same for
// all: a component that survives the loss of a zone or a host must still do so, and none may
// survive fewer hosts than the whole database did.
//
// The state afterwards depends on the nodes that kube-scheduler picks. So the whole plan is made
// again for the other plausible placements, and a finding that only some of them have leaves the
// scheduler's choice as an open check. The findings of the planned placement stay as they are.
#pragma once

#include "ballast/plan.hpp"
#include "kube/scheduler.hpp"
#include "operators/judge/resilience.hpp"
#include <functional>
#include <span>
#include <string>
#include <vector>

namespace ballast::operators {

inline constexpr const char* kSurvivalLost = "W-SURVIVAL-LOST";

/// A component can have several of these. Only the first that shows a loss is reported.
struct SurvivalChange {
  std::string component;  ///< empty for the whole database
  std::string title = "the database";
  Resilience before;
  Resilience after;
  bool is_rearranged = false;  ///< pods leave or move, or the size of a quorum changes
  std::string zone_code = kSurvivalLost;
  std::string zone_advice = "Keep enough pods, and spread them over the zones";
};

struct Survival {
  std::vector<SurvivalChange> changes{};
  std::optional<std::int64_t> hosts{};  ///< that the whole database survives before the change
  bool has_nodes = false;
  bool has_zones = false;     ///< some node has a zone label
  bool has_state = false;     ///< false only if another check asks for the pods or the status
  std::string host_advice{};  ///< replaces the usual one for the loss of a host
};

std::vector<plan::Warning> lost_survivals(const Survival& survival);

/// Adds an open check if the inputs could hide a loss.
void add_open_survival(const Survival& survival, plan::Plan& plan);

/// Adds the losses and the open check. The plan must have its totals.
void judge_survival(const Survival& survival, plan::Plan& plan);

inline constexpr const char* kSchedulerChoice = "W-SCHEDULER-CHOICE";

/// Adds the open check for a finding that another placement avoids, or else adds.
void add_scheduler_choice(const std::string& finding, bool is_avoided, const std::string& advice,
                          plan::Plan& plan);

/// How to prevent a placement. The rules are printed only after they have been planned.
struct SpreadAdvice {
  std::string text{};  ///< a sentence, if there are no rules
  std::vector<std::string> rules{};
  bool is_own_stage = false;  ///< the pods must have the rules before the edit
};

/// What a database supplies for judge_placements().
struct Placements {
  std::vector<kube::OtherPlacement> others;
  std::function<plan::Plan(std::uint64_t strategy)> plan_with;
  /// The placements disagree on the warning, which is empty if the finding has none.
  std::function<SpreadAdvice(const kube::OtherPlacement&, const plan::Warning&)> advice;
};

SpreadAdvice judge_placements(const Placements& placements, plan::Plan& plan);

/// The assignment that adds a constraint for `key` to the list `given` at `path`. Without labels,
/// it has the short format of a TidbCluster.
std::string spread_assignment(const std::string& path, const doc::Tree* given,
                              const std::string& key, const kube::Labels& labels);

}  // namespace ballast::operators
