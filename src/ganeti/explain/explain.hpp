// SPDX-License-Identifier: BSD-2-Clause
// Why an instance goes or stays.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "ballast/core/numbers.hpp"
#include "ballast/ganeti/balance/move_bounds.hpp"
#include "ballast/ganeti/explain/allocation.hpp"
#include "ballast/ganeti/score/sheet.hpp"

namespace ballast::ganeti {

// blockers_of() for many moves, with one copy of the cluster instead of one for each move.

class BlockerSearch {
 public:
  /// Cluster and state must outlive this, and must not change.
  BlockerSearch(const Cluster& cluster, const State& state)
      : cluster_(cluster), state_(state), lifted_(cluster), trial_(state) {}

  [[nodiscard]] Blockers of(InstanceId id, Move move, bool force);

 private:
  const Cluster& cluster_;
  const State& state_;
  /// These equal the cluster and the state between two calls.
  Cluster lifted_;
  State trial_;
};

// The best move that meets a condition, found from bounds instead of scoring every move.

struct ChosenMove {
  InstanceId instance;
  Move move;
  Placement after;
  MaybeRefusal refusal;
  double score = 0;
};

/// Keeps its own state, so that each advice builds on the moves of the earlier ones.
class MoveChooser {
 public:
  using Wanted = std::function<bool(InstanceId, const Placement& after)>;

  /// The cluster, the part and the options must outlive this.
  MoveChooser(const Cluster& cluster, State state, const Part& part, const BalanceOptions& options);

  [[nodiscard]] const State& state() const { return state_; }
  /// The wanted move with the lowest score, among the allowed, the forbidden, or all of them. Of
  /// equal scores an allowed move wins, and then the first. Moves that cannot score below `limit`
  /// may be left out.
  [[nodiscard]] std::optional<ChosenMove> best(std::span<const InstanceId> instances,
                                               const Wanted& is_wanted,
                                               std::optional<bool> is_allowed,
                                               double limit = kInfinity) const;
  [[nodiscard]] double score() const { return sheet_.total(); }
  /// The move must be allowed.
  void make(const ChosenMove& chosen);

 private:
  /// The positions of instance, target and kind, which is the order of for_each_move().
  using Order = std::tuple<std::ptrdiff_t, std::size_t, std::size_t>;
  struct Candidate {
    double bound;
    Order order;
    InstanceId instance;
    Move move;
  };
  /// Lowest bound first.
  [[nodiscard]] std::vector<Candidate> candidates(std::span<const InstanceId> instances,
                                                  const Wanted& is_wanted, double limit) const;

  const Cluster& cluster_;
  const BalanceOptions& options_;
  State state_;
  std::vector<NodeId> targets_;
  ScoreSheet sheet_;
  MoveBounds bounds_;
};

}  // namespace ballast::ganeti
