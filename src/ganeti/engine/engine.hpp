// SPDX-License-Identifier: BSD-2-Clause
// The planner of hbal, as one function. It reads no file, clock or variable, and prints nothing.
//
// A request has one aim and one set of limits, and every aim takes every limit. The steps are found
// in three stages: the search for the aim, then the moves of plain instances and the search for a
// better drain, and last a replay on a fresh model. The findings describe the final steps.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "ballast/plan.hpp"
#include "core/result.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/planning/budget.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {

namespace aim {

/// The plan of htools.
struct Greedy {};
/// A lower score than the greedy plan has.
struct LowerScore {
  bool explains_bound = false;
  /// Only a limit on the data of each node asks for it, which a large group does not search for.
  bool is_optional = false;
};
/// The score of the greedy plan, with the least time or data.
struct LeastEffort {
  Minimized effort = Minimized::Time;
};
/// As much free capacity on every node as cheap moves can give it.
struct Headroom {};
struct Repair {};
/// What aim::Headroom and aim::LeastEffort would recover and repair, without their balancing.
struct RoutineRepair {};
struct Recovery {};
/// No node is above these levels.
struct Relief {
  Thresholds levels;
};
struct EvenUnit {
  StorageKeyId unit;
};
/// The allocator accepts a new instance.
struct RoomForNew {
  Cluster cluster;  ///< It also knows the storage units that only this instance has.
  Instance instance;
  std::string description;
};
struct RoomForGrowth {
  Cluster grown;  ///< with the larger instance
  InstanceId instance;
  std::vector<std::string> commands;  ///< that grow it
};

}  // namespace aim

using MoveAim = std::variant<aim::Greedy, aim::LowerScore, aim::LeastEffort, aim::Headroom,
                             aim::Repair, aim::RoutineRepair, aim::Recovery, aim::Relief,
                             aim::EvenUnit, aim::RoomForNew, aim::RoomForGrowth>;

/// How a caller follows a run, and ends it. Each may be empty.
struct MoveObserver {
  StepSeen on_greedy_step{};
  std::function<void(double done)> on_progress{};  ///< from 0 to 1
  Cancelled is_cancelled{};
  Clock clock{};  ///< Without it, only the number of trials limits a search.
  /// The caller replays the steps of `on_greedy_step`, so plan_moves() need not. Precondition:
  /// are_steps_final().
  bool replays_steps = false;
};

/// The options of hbal set the first four fields, and a default request asks for the greedy
/// plan.
struct MoveRequest {
  MoveAim aim{};
  /// Which moves are allowed. `max_length` also ends the greedy plan with which others are
  /// compared.
  BalanceOptions options{};
  BudgetLimits limits{};
  ImproveOptions search{};
  /// The steps of other node groups, which have used a part of the limits.
  Steps earlier{};
  /// They move only to recover, to fix a rule or to repair.
  std::vector<InstanceId> held{};
  MoveObserver observer{};

  template <class... Aims>
  [[nodiscard]] bool aims_at() const {
    return (std::holds_alternative<Aims>(aim) || ...);
  }
};

struct MovePlan {
  BalanceResult result;
  std::vector<CodedText> notes{};
  std::vector<plan::Warning> warnings{};
  std::vector<plan::Blocked> blocked{};  ///< what could not be done
  bool is_settled = false;               ///< There is nothing to do, and a note says so.
  bool is_skipped = false;               ///< It comes from plan_without_search().

  /// For aim::LowerScore: how the steps after the urgent ones compare with the greedy plan.
  std::optional<ImproveResult> comparison{};
  std::size_t urgent_steps = 0;         ///< of a recovery, or that fix rules
  std::size_t non_redundant_moves = 0;  ///< These follow the compared steps.
};

/// An error says why there is no room, or that a step failed its replay.
Result<MovePlan> plan_moves(const Snapshot& snapshot, const Part& part, const MoveRequest& request);

/// The empty plan of plan_moves() if the group is balanced well enough, and nothing in it needs a
/// repair. A caller that asks first need not prepare a search.
std::optional<MovePlan> plan_without_search(const Snapshot& snapshot, const Part& part,
                                            const MoveRequest& request);

/// Whether MoveObserver::on_greedy_step sees exactly the steps of the plan.
bool are_steps_final(const Snapshot& snapshot, const Part& part, const MoveRequest& request);

}  // namespace ballast::ganeti
