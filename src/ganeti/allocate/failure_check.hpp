// SPDX-License-Identifier: BSD-2-Clause
// The N+1 check that all tools share.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/failure_simulator.hpp"
#include "ganeti/allocate/what_if.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti {

// Where one instance of a failed node goes, with hard rules only: Ganeti knows no reserves then.
// This is the global N+1 check of htools, whose answers hail, hspace and hcheck must repeat.
// FailureSimulator answers without asking, and must change with these rules.

/// What becomes of the nodes, or one refusal for each node that was tried, in that order.
using Rescued = std::expected<MoveEffect, std::vector<Refusal>>;

/// Changes nothing. A sheet has read the nodes as they are; of equal scores the last target wins.
struct Rescue {
  const Cluster& cluster;
  const NodeStates& nodes;
  /// Nothing is recreated where a rule of administrators does not let it run. Ganeti itself knows
  /// no such rule, so its own N+1 check does not ask.
  bool keeps_pins = false;

  /// The rule that keeps the instance from running on the node, if `keeps_pins` is set.
  [[nodiscard]] MaybeRefusal pin_against(const InstanceRef& instance, NodeId primary) const;
  /// To its secondary.
  [[nodiscard]] Rescued fail_over(const InstanceRef& instance) const;
  /// Shared storage: to the target that gives the best score.
  [[nodiscard]] Rescued restart(const InstanceRef& instance, std::span<const NodeId> targets,
                                const ScoreSheet& sheet) const;
  /// Made anew, as its disks are lost, on the target that gives the best score; the last is tried
  /// first. That node alone changes: the instance also stays in the list of its old one.
  /// The instance policy does not apply, because it only admits new instances.
  [[nodiscard]] Rescued recreate(const InstanceRef& instance, std::span<const NodeId> targets,
                                 const ScoreSheet& sheet) const;
};

// Rescues made one after the other on a trial state.

/// The node that an instance now runs on, or why there is none: one refusal per node that was
/// tried.
using NewHome = std::expected<NodeId, std::vector<Refusal>>;

class FailureSteps {
 public:
  /// Instances may go to `nodes`, which are in index order. The roster must outlive this.
  FailureSteps(const alloc::Roster& roster, State state, std::span<const NodeId> nodes,
               bool keeps_pins = false)
      : roster_(roster),
        trial_(std::move(state)),
        nodes_(trial_.state()),
        rescue_{roster.cluster, nodes_, keeps_pins},
        simulator_(roster, trial_.state(), nodes) {}
  FailureSteps(const Cluster& cluster, const State& state, bool keeps_pins = false)
      : FailureSteps({cluster}, state, whole_part(cluster).nodes, keeps_pins) {}
  FailureSteps(const FailureSteps&) = delete;
  FailureSteps& operator=(const FailureSteps&) = delete;

  [[nodiscard]] const State& state() const { return trial_.state(); }
  /// After changing a node here, call changed().
  [[nodiscard]] TrialState& trial() { return trial_; }
  void changed(NodeId node);
  [[nodiscard]] alloc::FailureSimulator& simulator() { return simulator_; }

  /// Sets the nodes whose score decides among the targets. They are in index order, and include
  /// all targets.
  void score_on(const std::vector<NodeId>& nodes);

  /// As those of Rescue.
  NewHome fail_over(InstanceId id);
  NewHome restart(InstanceId id, std::span<const NodeId> targets);
  NewHome recreate(InstanceId id, std::span<const NodeId> targets);
  /// Makes a move of find_restarts(), and returns the new primary node.
  NodeId force(InstanceId id, Move move);
  /// Puts back everything since this mark of trial().
  void undo(TrialState::Mark mark = 0);

  /// A measure of the effort so far that is the same on every machine. Its unit is one target
  /// estimated on arrays.
  [[nodiscard]] std::int64_t work() const { return work_; }

  [[nodiscard]] InstanceRef ref_of(InstanceId id) const {
    const InstanceId own = roster_.records == nullptr ? id : roster_.records->at(id.value()).own_id;
    return {own, &roster_[id], state()[id], false};
  }

 private:
  Rescued rescued(InstanceId id, std::span<const NodeId> targets, bool is_restart);
  /// The targets that can have the best score. Empty if the arrays cannot tell.
  std::vector<NodeId> screened(InstanceId id, std::span<const NodeId> targets, bool is_restart);
  NodeId make(InstanceId id, MoveEffect&& effect);

  alloc::Roster roster_;
  TrialState trial_;
  StatesOf<State> nodes_;
  Rescue rescue_;
  std::vector<NodeId> scored_;
  std::optional<GroupId> scope_;     ///< of `scored_`
  std::optional<ScoreSheet> sheet_;  ///< of `scored_`, once it is needed
  alloc::FailureSimulator simulator_;
  std::int64_t work_ = 0;
};

}  // namespace ballast::ganeti

namespace ballast::ganeti::alloc {

// The global N+1 check of all tools: can the instances of a failed node run elsewhere? It tries
// counting, then a simulation on arrays, and then the model (docs/internals/screens.md, section
// 10).

class FailureCheck : public FailureSteps {
 public:
  /// Instances may go to those of `nodes` that are online and in the failed node's group.
  FailureCheck(const Roster& roster, State state, std::vector<NodeId> nodes);
  FailureCheck(const Cluster& cluster, const State& state)
      : FailureCheck({cluster}, state, whole_part(cluster).nodes) {}

  /// Calls `ask` while one more instance is in place, and returns its answer. The roster must know
  /// the instance, and `states` holds the new state of each node that it changes.
  template <class Ask>
  auto with(const Placement& placement, std::span<const std::pair<NodeId, NodeState>> states,
            const Ask& ask) {
    const TrialState::Mark before = trial().mark();
    trial().add(placement);
    for (const auto& [node, after] : states) {
      trial().replace(node, NodeState(after));
      changed(node);
    }
    auto answer = ask();
    undo(before);
    return answer;
  }

  [[nodiscard]] Evacuation can_evacuate(NodeId node);
  /// The same answer from the model alone, which also sets stuck().
  Evacuation simulate(NodeId node);
  /// The instance at which the last simulate() stopped.
  [[nodiscard]] const std::optional<StuckInstance>& stuck() const { return stuck_; }

  /// Whether `suspect`, unless it is none, and all `tested` nodes can be evacuated. A node that
  /// cannot is moved to the front of `tested`, because it is the most likely to be stuck again.
  [[nodiscard]] bool holds(std::vector<NodeId>& tested, NodeId suspect = {});
  /// The same as far as the arrays can tell. Any verdict but Unknown is true whichever way rounding
  /// decides between equally good targets.
  [[nodiscard]] Verdict judge(std::span<const NodeId> tested);
  /// The effort of holds() and judge() so far, in a unit that is the same on every machine: one
  /// instance compared with one node on the arrays.
  [[nodiscard]] std::int64_t effort() { return model_work_ + simulator().work(); }

 private:
  class Departure;

  Roster roster_;
  std::vector<NodeId> nodes_;
  std::optional<StuckInstance> stuck_;
  NodeId last_stuck_;  ///< in judge()
  std::int64_t model_work_ = 0;
};

}  // namespace ballast::ganeti::alloc

namespace ballast::ganeti {

// The short form of what_if(), for searches that ask about many losses.

/// Whether what_if() leaves no instance down. `steps` must start at `state`, and it
/// is left there.
bool keeps_all_running(const Cluster& cluster, const State& state, const Loss& loss,
                       FailureSteps& steps);

}  // namespace ballast::ganeti
