// SPDX-License-Identifier: BSD-2-Clause
// Keeps harm out of the greedy plan. The score of htools does not know takeovers or restarts,
// so its best move can do one of these:
//
// - End a takeover that the cluster had. That is allowed only to get an instance off an offline
//   node, if it has no other way.
// - Restart an instance only for balance, or twice after a crash.
//
// Most moves are harmless. So the guard checks only the best one, and repeats the search with its
// check if that fails. Where htools does no harm, the plan is that of htools.
#pragma once

#include <mutex>
#include <optional>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/failover/takeovers.hpp"

namespace ballast::ganeti {

/// Whether such a move of the instance is harmful, whatever its target is.
bool is_harmful_kind(const Cluster& cluster, const State& state, InstanceId id, MoveKind kind);
/// A quick test: false if is_harmful_kind() holds for no kind.
bool has_harmful_kinds(const Cluster& cluster, const State& state, InstanceId id);

class HarmGuard {
 public:
  /// `state` changes by the moves that follow() announces. With ignore_soft_errors, the takeovers
  /// are not guarded, because N+1 is a soft limit.
  HarmGuard(const Cluster& cluster, const State& state, const Part& part,
            const BalanceOptions& options);

  /// The best move of the finder that does no avoidable harm.
  StepChoice best(StepFinder& finder, double current);
  bool allows(const JointMove& joint);
  /// Call before each move.
  void follow(InstanceId id, Move move, const MoveEffect& effect);

 private:
  /// A copy of the state on which moves are tried.
  struct Trial {
    TrialState state;
    Takeovers takeovers;
  };

  Trial& trial();
  [[nodiscard]] MoveEffect effect_of(const State& state, InstanceId id, Move move) const;
  [[nodiscard]] bool causes_outage(InstanceId id, Move move) const;
  [[nodiscard]] bool evacuates(InstanceId id, Move move) const;
  bool keeps_takeovers(InstanceId id, const MoveEffect& effect);
  /// The best harmless move that takes the instance off an offline node.
  StepChoice best_evacuation(InstanceId id, double current);

  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
  std::optional<Trial> trial_;  ///< from the first move on
  std::mutex trial_mutex_;
  /// Joined moves so far, each with the placement before it. Only their end state counts.
  std::vector<std::pair<InstanceId, Placement>> joined_;
};

}  // namespace ballast::ganeti
