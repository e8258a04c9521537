// SPDX-License-Identifier: BSD-2-Clause
// Steps for nodes, and for instances that leave one for a while.
#pragma once

#include <expected>
#include <utility>
#include <vector>

#include "ballast/plan.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/move.hpp"

namespace ballast::ganeti {

// Steps of a plan that do something to a node, or stop and start an instance where it is. Number,
// phase, reason and waits beyond those said here are the planner's.

/// Switches an empty node off for the time being: tagged as standby, marked as offline.
plan::Step power_off_step(const Cluster& cluster, int n, NodeId node);
plan::Step power_on_step(const Cluster& cluster, int n, NodeId node);
/// Takes back the other: both are each other's way back.
plan::Step power_step_back(const plan::Step& step);

/// For a plain list of commands, as one line: drains the node and marks it offline, but only as
/// long as it is empty. Ganeti powers off no other node.
std::string offline_command(const Node& node);
/// The same: waits until a node that was powered on has booted, and marks it online.
std::string online_command(const Node& node);

/// Reboots a node that holds what `state` says. What is mirrored there has no mirror meanwhile.
plan::Step reboot_step(const Cluster& cluster, const State& state, int n, NodeId node);
/// Completes the last reboot step of a group: waits for all its `nodes`, then activates the DRBD
/// disks of the running instances in `mirrored` and waits until they are in sync.
void finish_reboots(plan::Step& step, const Cluster& cluster, const std::vector<NodeId>& nodes,
                    const std::vector<InstanceId>& mirrored);
/// Totals::restarted, where the plan reboots nodes.
void count_reboots(plan::Plan& plan);
/// A node that was told to reboot by reboot_step has done so.
plan::Gate node_is_up(const Cluster& cluster, NodeId node);
/// Of these instances no disk is without its mirror. Precondition: there are some.
plan::Gate mirrors_in_sync(const Cluster& cluster, const std::vector<InstanceId>& instances);

plan::Step stop_step(const Cluster& cluster, const State& state, int n, InstanceId instance);
plan::Step start_step(const Cluster& cluster, int n, InstanceId instance);

// Instances that leave a node for a while and come back.

/// evaluate() with only the hard rules. Unlike htools, a migration to the secondary is not refused
/// for lack of disk space or spindles, or for an unknown storage unit: it leaves the disks alone.
std::expected<MoveEffect, Refusal> evaluate_forced(const Cluster& cluster, const State& state,
                                                   InstanceId id, Move move);

struct MadeMove {
  InstanceId instance;
  Move move;
  Placement before;
  Placement after;
};

/// An instance that cannot go there, or not come back, and why.
struct NotMoved {
  InstanceId instance;
  Refusal refusal;
};

/// The true state of the cluster while nodes are emptied and filled again. Unlike in a RebootScene,
/// each move must be legal by all hard rules of the model.
class RoundTrips {
 public:
  RoundTrips(const Cluster& cluster, State state) : cluster_(cluster), state_(std::move(state)) {}

  [[nodiscard]] const State& state() const { return state_; }

  /// Moves the instance to `to`, unless the move or the way back from it is refused.
  std::expected<MadeMove, Refusal> leave(InstanceId instance, const Placement& to);
  /// The same for instances that a rule keeps together: all of them in this order, or none.
  std::expected<std::vector<MadeMove>, NotMoved> leave_together(
      const std::vector<std::pair<InstanceId, Placement>>& set);
  /// Takes back all moves since the last call, the last first; the moves that do it, or the first
  /// instance that has no way back any more (the trips are then of no further use).
  std::expected<std::vector<MadeMove>, NotMoved> return_all();

 private:
  /// What the one move to `to`, which it tells, would give; its `joined` is taken as it is.
  std::expected<MoveEffect, Refusal> evaluate_to(InstanceId instance, const Placement& to,
                                                 Move& move) const;
  /// `joined`: see Move.
  std::expected<MadeMove, Refusal> make(InstanceId instance, const Placement& to,
                                        std::int32_t joined);

  const Cluster& cluster_;
  State state_;
  struct Away {
    MadeMove move;
    std::int32_t joined_back = 0;  ///< Move::joined on the way back
  };
  std::vector<Away> away_;
};

}  // namespace ballast::ganeti
