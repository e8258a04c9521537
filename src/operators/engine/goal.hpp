// SPDX-License-Identifier: BSD-2-Clause
// Finds the least costly edit with which a database reaches the goals of --goal.
//
// The search has no model of its own. A database offers ladders of edits, such as "n more storage
// pods" or "volumes that are n tenths larger", and its simulator shows what an edit leads to. A
// higher rung costs more and achieves more, so the search bisects each ladder for its lowest rung
// that reaches the goal, and keeps the cheapest of those. An edit counts only if its ordinary plan
// has no danger and no block, and if the database keeps the fault tolerance that it has.
//
// A trial is expensive, so two bounds spare most of them. Rungs that add less disk space than the
// data needs are not simulated. And a ladder of volume sizes is skipped if the largest size that
// would still be cheaper than the best edit is too small.
//
// The components of a database fail independently, so they are searched one after the other, each
// on top of the edits for the earlier ones.
//
// The trials spread the pods evenly. If another plausible placement of the chosen edit misses the
// goal, the edit gets rules that keep its pods apart.
//
// If no edit works on the given nodes, the search runs again with plenty of new nodes in each zone.
// It then takes nodes away for as long as the edit that it has found still works.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "core/result.hpp"
#include "kube/new_nodes.hpp"
#include "kube/scheduler.hpp"
#include "operators/engine/work_budget.hpp"
#include "operators/judge/resilience.hpp"

namespace ballast::operators {

struct Goal {
  bool survives_zone = false;
  std::int64_t hosts = 0;
  double growth = 0;  ///< 0 if the size of the data is no part of the goal
};

/// Each word is zone, hosts=N or data=FACTOR.
Result<Goal> parse_goal(const std::vector<std::string>& words);

struct GoalChoice {
  std::vector<std::string> set{};
  /// The settings that the database stores itself, which no manifest changes.
  std::map<std::string, std::string> settings{};
  std::int64_t pods = 0;  ///< it creates at least this many
  double volumes = 0;     ///< the disk space that it adds, in data volumes of the present size
  /// Replacements for `set` that keep the same pods apart, starting with the fewest rules.
  std::vector<std::vector<std::string>> spread_sets{};

  void add(const GoalChoice& other);
  /// Offers the last replacement, or else `set`, with these rules in addition.
  void offer_rules(const std::vector<std::string>& rules);
};

/// The edits for the rungs from 0 to `top`.
struct Ladder {
  std::int64_t top = 0;
  std::function<GoalChoice(std::int64_t)> rung;
  double least_volumes = 0;         ///< no rung that adds less disk space can reach the goal
  bool only_grows_volumes = false;  ///< all rungs have the same pods
};

/// The ladders for the pods that hold the data: more pods, or a few more with larger volumes.
/// `choice` gets the number of pods to add, and the tenths by which all volumes grow.
std::vector<Ladder> storage_ladders(
    const Goal& goal, std::int64_t pods, std::int64_t volume_bytes,
    const std::function<GoalChoice(std::int64_t, std::int64_t)>& choice);

/// The size of a volume that has grown by some tenths, in whole GiB.
std::string grown_volume(std::int64_t bytes, std::int64_t tenths);

/// What an edit leads to.
struct GoalTrial {
  std::vector<Resilience> components{};  ///< empty if the operator does not finish
  bool lacks_nodes = false;              ///< it does not, because a pod fits on no node
  /// Null if the edit is not valid. A plan costs much more than its simulation.
  std::function<plan::Plan()> plan{};
  /// Null if the operator does not finish.
  std::function<std::vector<kube::OtherPlacement>()> other_placements{};
};

/// What a database supplies.
struct GoalSpace {
  Resilience now;
  kube::SchedulingState objects;
  std::vector<std::string> data_nodes;  ///< of each pod that holds data
  /// For each component, its ladders if the nodes are in these zones.
  std::function<std::vector<std::vector<Ladder>>(const std::vector<std::string>&)> ladders{};
  /// The second argument has the nodes and volumes to add, and the third the scheduler's strategy.
  std::function<GoalTrial(const GoalChoice&, const kube::SchedulingState&, std::uint64_t)>
      simulate{};
  std::string setting_command{};  ///< is followed by the name and the value of a setting
  std::string limits{};           ///< a clause that says what the ladders do not try
  /// For each component, the rules that spread the pods which the user's own edit places.
  std::vector<std::vector<std::string>> spread_rules{};
};

struct GoalAnswer {
  plan::GoalEdit edit;
  kube::SchedulingState added{};  ///< the plan must be made with these nodes
  std::optional<plan::Blocked> block{};
  bool may_be_missed = false;  ///< with a plausible choice of the scheduler
  bool is_missed = false;      ///< a saved edit no longer reaches the goal
  std::string aim{};           ///< "survive the loss of 2 hosts"; empty if it was not checked
  std::string growth{};        ///< what the edit achieves, if the goal is to hold more data

  /// `plan` is the ordinary plan of the edit.
  void add_to(plan::Plan& plan) const;
};

/// Fails if the inputs do not show whether a goal is reached. If the budget ends, the answer is the
/// best edit so far.
Result<GoalAnswer> search_goal(const Goal& goal, const GoalSpace& space,
                               engine::WorkBudget& budget);

/// What the edit of a saved plan still needs to reach the goal. The space must start from that
/// edit. A finding stays unless the inputs show that it is settled. Earlier releases did not record
/// the goal, so it may be empty.
GoalAnswer confirm_goal(const Goal& goal, const GoalSpace& space, const plan::Plan& saved);

}  // namespace ballast::operators
