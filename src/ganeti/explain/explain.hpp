// SPDX-License-Identifier: BSD-2-Clause
// Why an instance goes or stays.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "ballast/value.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/move_bounds.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/optimizer/bound.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti {

// Why an instance goes, stays, or cannot go elsewhere: each move that the balancer could make of
// it, with the score that it gives or the rule that forbids it, and the smallest single change that
// would allow the best forbidden one.

struct ExplainedMove {
  Move move;
  Placement after;                 ///< of the instance, if it were made
  std::optional<Refusal> refusal;  ///< none: it is legal
  std::string why;                 ///< the rule with its figures; empty where legal
  std::optional<double>
      score;  ///< after the move, or if no rule forbade it; none where it cannot be made at all
  std::int64_t copied_mib = 0;
  Blockers blockers;  ///< all rules against it; only of the first forbidden moves by score, and
                      ///< only in explain()
};

/// Least of, in this order: moves, MiB copied, settings changed.
struct SingleChange {
  std::string text;                   ///< "--max-cpu=4.25", "move web1 first: f"
  std::vector<std::string> commands;  ///< for a move of another instance, without "gnt-instance "
  std::int64_t moves = 0;
  std::int64_t copied_mib = 0;
  std::int64_t settings = 0;
  double score = 0;  ///< once both the change and the wanted move are made
};

struct Explanation {
  InstanceId instance;
  Placement placement;
  double score = 0;  ///< as it is now
  std::vector<std::string>
      obstacles;  ///< why the balancer does not look at the instance, or not at all kinds of moves
  std::vector<ExplainedMove> moves;  ///< in the balancer's order; one entry for each offline node
  std::optional<std::size_t> best_legal;
  std::optional<std::size_t> best_forbidden;
  std::optional<SingleChange> change;  ///< for best_forbidden; none: no single change allows it
  /// What the greedy plan does with it, as a sentence. The caller sets this, because it takes a
  /// whole plan.
  std::string in_plan = {};
  bool is_considered = true;  ///< false if balancing skips the instance; `obstacles` says why
  /// The offline or drained node that it still uses after every allowed move. `best_forbidden` is
  /// then the move that leaves this node and lacks the least.
  NodeId trapped_on = {};
  bool is_left_by_plan = false;  ///< on an offline or drained node; set together with `in_plan`
  std::string drain_fix = {};    ///< likewise: what lets the plan take it off that node, as lines
};

/// Each move that the balancer could make of the instance, allowed or not, in its order.
std::vector<ExplainedMove> explained_moves(const Cluster& cluster, const State& state,
                                           const Part& part, const BalanceOptions& options,
                                           InstanceId instance);
/// The same rules as the search: options, migration restrictions and soft errors as `options` says.
Explanation explain(const Cluster& cluster, const State& state, const Part& part,
                    const BalanceOptions& options, InstanceId instance);

/// For people: heading, table, the change.
std::string explanation_text(const Cluster& cluster, const Explanation& explanation);
/// The same as a value: instance, placement, score, obstacles, moves, best, change. Sizes in bytes.
/// The conclusion, and the reasons grouped by rule. explanation_text() adds every move.
std::string explanation_summary(const Cluster& cluster, const Explanation& explanation);
Value explanation_value(const Cluster& cluster, const Explanation& explanation);

/// Whether the instance can move: "web1 can move: 2 of 17 moves are allowed."
std::string explanation_headline(const Cluster& cluster, const Explanation& explanation);

// Why no plan can bring the score further down.

/// A line for each part of the score that stays, the largest first, then what does not move.
std::vector<std::string> bound_text(const Cluster& cluster, const Bound& bound);

// A forbidden move that somebody would like to see, and the other instance that would have to move
// first.

struct Wish {
  InstanceId instance;
  Move move;
  Refusal refusal;  ///< why it is forbidden now
};

struct WayMade {
  InstanceId other;
  Move move;
  Placement after;  ///< of the other instance
  std::int64_t copied_mib = 0;
  State state;  ///< after the other's move; the wished one passes all rules in it
};

/// Of the moves of what lives on the node where the rule looked, the one that copies least and
/// after which the wished move passes; none where no single move does that.
std::optional<WayMade> make_way(const Cluster& cluster, const State& state, const Part& part,
                                const BalanceOptions& options, const Wish& wish);

// Finds the blockers of many moves, with one copy of the cluster instead of one for each move.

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
