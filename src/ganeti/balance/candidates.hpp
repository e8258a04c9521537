// SPDX-License-Identifier: BSD-2-Clause
// The moves that the search tries.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/move_bounds.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti {

// Which moves the balancer looks at, in the reference's order.

/// The kinds of moves that are tried for one instance: the plain failover first, then for each
/// target node in index order `kinds` in order.
struct MoveKinds {
  bool failover = false;
  int count = 0;
  std::array<MoveKind, kMoveKinds.size()> kinds{};

  [[nodiscard]] std::span<const MoveKind> per_target() const {
    return std::span(kinds).first(static_cast<std::size_t>(count));
  }
};

/// Calls `visit` with each move of an instance in the reference's order; a target that the instance
/// is on already is passed over. Where `visit` returns a bool, false ends it, and is returned.
template <class Visit>
bool for_each_move(const MoveKinds& kinds, const Placement& placement,
                   std::span<const NodeId> targets, Visit&& visit) {
  const auto goes_on = [&visit](Move move) {
    if constexpr (std::is_same_v<decltype(visit(move)), bool>) {
      return visit(move);
    } else {
      visit(move);
      return true;
    }
  };
  if (kinds.failover && !goes_on({MoveKind::Failover, NodeId()})) return false;
  for (const NodeId target : targets) {
    if (target == placement.primary || target == placement.secondary) continue;
    for (const MoveKind kind : kinds.per_target()) {
      if (!goes_on({kind, target})) return false;
    }
  }
  return true;
}

/// Movable, balanced automatically and, for an evacuation, on an offline node.
bool is_considered(const Cluster& cluster, const State& state, const BalanceOptions& options,
                   InstanceId instance);
/// What the options let one try with instances of which only this is known.
MoveKinds kinds_for(Mirroring mirroring, const BalanceOptions& options, bool is_primary_online,
                    bool is_secondary_online);
/// None of them copies from a primary node that is down.
MoveKinds move_kinds(const Cluster& cluster, const State& state, const BalanceOptions& options,
                     InstanceId instance);
/// The part's online nodes in index order.
std::vector<NodeId> target_nodes(const Cluster& cluster, const Part& part);

// A state that moves forth and back by steps that the model allows, with its score.

class WorkState {
 public:
  WorkState(const Cluster& cluster, const State& start, const Part& part,
            const BalanceOptions& options);

  [[nodiscard]] const State& state() const { return trial_.state(); }
  [[nodiscard]] double score() const { return score_ ? *score_ : sheet_.total(); }
  [[nodiscard]] const std::vector<NodeId>& targets() const { return targets_; }
  /// The kinds that the options allow for the instance now; none where it takes no part.
  [[nodiscard]] MoveKinds kinds(InstanceId instance) const {
    return is_considered(cluster_, state(), options_, instance)
               ? move_kinds(cluster_, state(), options_, instance)
               : MoveKinds{};
  }
  [[nodiscard]] bool allows(InstanceId instance, Move move) const;

  /// What the move would do; none where it is impossible.
  [[nodiscard]] std::optional<MoveEffect> effect(InstanceId instance, Move move) const;
  [[nodiscard]] double score_of(const MoveEffect& effect) const {
    return sheet_.total_with(std::span(effect.nodes).first(static_cast<std::size_t>(effect.count)));
  }
  /// Makes the move where it is possible; false: nothing changed.
  bool make(InstanceId instance, Move move);
  /// Takes back the last moves that were made and not kept.
  void take_back();
  void keep();
  /// The score that the move would give; none where it is impossible, or would not lead below
  /// `limit`, which is mostly told by running sums.
  [[nodiscard]] std::optional<double> score_below(double limit, InstanceId instance,
                                                  Move move) const;

 private:
  void count(Running& sums, std::span<const MoveEffect::Changed> changed) const;

  const Cluster& cluster_;
  const BalanceOptions& options_;
  TrialState trial_;
  std::vector<NodeId> targets_;
  ScoreSheet sheet_;
  Running sums_;  ///< of the state now; from scratch whenever moves are kept
  Running kept_sums_;
  std::optional<double> score_;  ///< none: not asked for since the last moves
  double kept_score_ = 0;
};

// Instances that a rule keeps together, moved together: what no single step can do.

struct JointMove {
  std::vector<std::pair<InstanceId, Move>> moves;  ///< in the order in which they are made
  double score = 0;                                ///< after the last
};

/// What counts before the score where an instance can come to the target in several ways; less is
/// better. None: the score alone.
using Wrongness = std::function<double(InstanceId, const MoveEffect&)>;

/// All of them to the target, each by the kind of move that is least wrong, then by the one that
/// gives the lowest score. None where one of them cannot go. `work` is afterwards what it was when
/// it last kept its moves.
std::optional<JointMove> joint_move(WorkState& work, const std::vector<InstanceId>& all,
                                    NodeId target, const Wrongness& wrongness = {});

// Some moves of an instance in place of all. What a move does for the nodes that it leaves hardly
// depends on where it leads, so whoever wants to relieve nodes needs but a few targets of each
// kind.

inline constexpr std::size_t kAllTargets = std::numeric_limits<std::size_t>::max();

/// The part's online nodes, those first that have most left of their scarcest resource.
std::vector<NodeId> roomiest_first(const Cluster& cluster, const State& state, const Part& part);

struct MoveSample {
  std::span<const NodeId> targets;  ///< in the order in which they are tried
  std::size_t width = kAllTargets;  ///< moves of one kind that are enough
  /// Gets each possible move; false: it does not count for the width. It leaves the state as it
  /// was.
  std::function<bool(Move, MoveEffect&)> visit;
  std::function<bool(Move)> is_wanted = {};  ///< asked first; empty: all are
};

/// A kind is given up, too, once the instance's own nodes have refused more than `width` of its
/// moves. Returns how many moves were evaluated.
std::int64_t sample_moves(const Cluster& cluster, const State& state, const BalanceOptions& options,
                          InstanceId instance, const MoveSample& sample);

/// The instance's nodes without it: no move of it relieves them more.
MoveEffect if_gone(const Cluster& cluster, const State& state, InstanceId instance);

/// Those of the targets that are among `few`, in the order of the targets.
std::vector<NodeId> targets_among(std::span<const NodeId> targets, std::span<const NodeId> few);

// Instances that a rule keeps together leave their node together: moves that no single step can
// make.

class CompanionFinder {
 public:
  /// `state` may change between the calls, as `moved` reports.
  CompanionFinder(const Cluster& cluster, const State& state, const Part& part,
                  const BalanceOptions& options);

  /// Whether there is any rule that asks for it.
  [[nodiscard]] bool is_needed() const { return bounds_.has_value(); }
  void moved(InstanceId instance, const Placement& before) {
    if (bounds_) bounds_->moved(instance, before);
  }
  /// The allowed joint move to the lowest score below `limit`, with at most so many steps
  /// (negative: any number); of equals the first by instance, then by target.
  [[nodiscard]] std::optional<JointMove> best(
      double limit, std::int64_t most_steps,
      const std::function<bool(const JointMove&)>& allows) const;

 private:
  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
  std::optional<MoveBounds> bounds_;
};

}  // namespace ballast::ganeti
