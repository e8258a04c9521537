// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/report/explain/explain.hpp"
#include "ballast/ganeti/moves/ends.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/ganeti/score/sheet.hpp"
#include "ballast/ganeti/search/balance/candidates.hpp"
#include "ballast/ganeti/search/planning/blocked_by.hpp"
#include "ballast/ganeti/words/refusal_text.hpp"
#include "blocker_search.hpp"
#include "change.hpp"
#include "obstacles.hpp"

namespace ballast::ganeti {
namespace {

using Obstacles = std::vector<std::string>;

Obstacles obstacles_of(const Cluster& cluster, const State& state, const BalanceOptions& options,
                       InstanceId id) {
  const Instance& instance = cluster[id];
  const Placement& placement = state[id];
  Obstacles list = standing_obstacles(cluster, placement, instance);
  const bool is_mirrored = has_secondary(instance.disk_template);
  if (options.evacuation && list.empty() && !is_considered(cluster, state, options, id)) {
    list.push_back("none of its nodes is offline (--evac-mode)");
  }
  if (is_mirrored && !options.disk_moves)
    list.push_back("only failovers and migrations are tried (--no-disk-moves)");
  if (!options.instance_moves)
    list.push_back("its primary node cannot change (--no-instance-moves)");
  if (is_mirrored && options.restricted_migration)
    list.push_back("fewer kinds of moves are tried (--restricted-migration)");
  if (is_mirrored && (placement.secondary.is_none() || cluster[placement.secondary].is_offline)) {
    list.push_back(
        "its secondary is offline or missing, so every move starts with a new secondary");
  }
  return list;
}

/// Orders forbidden moves by the share of the resource that is missing, then by score.
std::pair<double, double> distance_of(const ExplainedMove& move) {
  return {lack_of(*move.refusal), *move.score};
}

class Explainer {
 public:
  Explainer(const Cluster& cluster, const State& state, const Part& part,
            const BalanceOptions& options, InstanceId id)
      : cluster_(cluster),
        state_(state),
        part_(part),
        options_(options),
        id_(id),
        sheet_(cluster, state, part.nodes) {}

  Explanation run() {
    Explanation result;
    result.instance = id_;
    result.placement = state_[id_];
    result.score = sheet_.total();
    result.obstacles = obstacles_of(cluster_, state_, options_, id_);
    result.is_considered = is_considered(cluster_, state_, options_, id_);
    result.moves = all_moves();
    choose_best(result);
    choose_way_out(result);
    if (result.best_forbidden) {
      const Wish wish{id_, result.moves[*result.best_forbidden].move,
                      *result.moves[*result.best_forbidden].refusal};
      find_blockers(result);
      result.change = smallest_change(cluster_, state_, part_, options_, wish);
    }
    return result;
  }

  [[nodiscard]] std::vector<ExplainedMove> all_moves() const {
    return mapped(moves(), [&](Move move) { return explained(move); });
  }

 private:
  [[nodiscard]] std::vector<Move> moves() const {
    std::vector<Move> list;
    const MoveKinds kinds = move_kinds(cluster_, state_, options_, id_);
    for_each_move(kinds, state_[id_], part_.nodes, [&](Move move) {
      // One line tells of an offline target enough.
      const bool is_offline = !move.target.is_none() && cluster_[move.target].is_offline;
      if (!is_offline || move.kind == kinds.per_target().front()) list.push_back(move);
    });
    return list;
  }

  [[nodiscard]] ExplainedMove explained(Move move) const {
    ExplainedMove result;
    result.move = move;
    result.after = ganeti::after(state_[id_], move);
    result.copied_mib = copied_mib(cluster_, id_, move);
    if (!move.target.is_none() && cluster_[move.target].is_offline) {
      result.refusal =
          Refusal{FailReason::Internal, Rule::TargetOffline, move.target, -1, {}, 0, 0};
    } else if (const auto effect =
                   evaluate(cluster_, state_, id_, move, options_.ignore_soft_errors)) {
      result.score = sheet_.total_with(changed_nodes(*effect));
    } else {
      result.refusal = effect.error();
      const auto unchecked = evaluate_unchecked(cluster_, state_, id_, move);
      if (unchecked) result.score = sheet_.total_with(changed_nodes(*unchecked));
    }
    if (result.refusal) result.why = refusal_text(cluster_, state_, cluster_[id_], *result.refusal);
    return result;
  }

  void find_blockers(Explanation& result) const {
    constexpr std::size_t kMost = 8;
    std::vector<std::size_t> forbidden;
    for (std::size_t i = 0; i < result.moves.size(); ++i) {
      const ExplainedMove& move = result.moves[i];
      if (move.refusal && move.score && move.refusal->rule != Rule::TargetOffline)
        forbidden.push_back(i);
    }
    std::stable_sort(forbidden.begin(), forbidden.end(), [&](std::size_t a, std::size_t b) {
      return *result.moves[a].score < *result.moves[b].score;
    });
    forbidden.resize(std::min(forbidden.size(), kMost));
    append_once(forbidden, *result.best_forbidden);
    BlockerSearch blockers(cluster_, state_);
    for (const std::size_t i : forbidden)
      result.moves[i].blockers =
          blockers.of(id_, result.moves[i].move, options_.ignore_soft_errors);
  }

  /// Of equal scores the earlier, as in the search.
  static void choose_best(Explanation& result) {
    for (std::size_t i = 0; i < result.moves.size(); ++i) {
      const ExplainedMove& move = result.moves[i];
      if (!move.score) continue;
      std::optional<std::size_t>& best = move.refusal ? result.best_forbidden : result.best_legal;
      if (!best || *move.score < *result.moves[*best].score) best = i;
    }
  }

  /// If the instance must leave a node, the score matters less than how little is missing.
  void choose_way_out(Explanation& result) const {
    for (const NodeId node : {result.placement.primary, result.placement.secondary}) {
      if (node.is_none() || !cluster_[node].is_offline) continue;
      std::optional<std::size_t> nearest;
      bool can_leave = false;
      for (std::size_t i = 0; i < result.moves.size(); ++i) {
        const ExplainedMove& move = result.moves[i];
        if (!move.score || move.after.primary == node || move.after.secondary == node) continue;
        if (!move.refusal) {
          can_leave = true;
        } else if (!nearest || distance_of(move) < distance_of(result.moves[*nearest])) {
          nearest = i;
        }
      }
      if (can_leave) continue;
      result.trapped_on = node;
      if (nearest) result.best_forbidden = nearest;
      return;
    }
  }

  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
  InstanceId id_;
  ScoreSheet sheet_;
};

}  // namespace

std::vector<std::string> standing_obstacles(const Cluster& cluster, const Placement& placement,
                                            const Instance& instance) {
  Obstacles list;
  const std::string_view disk_template = text_of(instance.disk_template);
  const bool is_split = !placement.secondary.is_none() &&
                        cluster[placement.primary].group != cluster[placement.secondary].group;
  if (!is_movable_by_default(instance.disk_template)) {
    const bool is_on_one_node = mirroring_of(instance.disk_template) == Mirroring::None;
    list.push_back(
        is_on_one_node
            ? fmt::format("its disks are on one node only (disk template {}), so balancing cannot "
                          "move it; gnt-instance move can, but stops it",
                          disk_template)
            : fmt::format("like htools, balancing does not move {} instances", disk_template));
  } else if (is_split) {
    list.push_back("its nodes belong to different groups");
  } else if (!instance.is_movable) {
    list.push_back("it is excluded (--exclude-instances), or not selected (--select-instances)");
  }
  if (!instance.auto_balance) list.push_back("auto_balance is off for it");
  return list;
}

std::vector<ExplainedMove> explained_moves(const Cluster& cluster, const State& state,
                                           const Part& part, const BalanceOptions& options,
                                           InstanceId instance) {
  return Explainer(cluster, state, part, options, instance).all_moves();
}

Explanation explain(const Cluster& cluster, const State& state, const Part& part,
                    const BalanceOptions& options, InstanceId instance) {
  return Explainer(cluster, state, part, options, instance).run();
}

}  // namespace ballast::ganeti
