// SPDX-License-Identifier: BSD-2-Clause
// Why an instance goes or stays.
#include "ganeti/explain/explain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/explain/drain.hpp"
#include "ganeti/explain/request_moves.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/score/sheet.hpp"
#include "plan/ganeti_metrics.hpp"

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
  if (is_mirrored && instance.is_unit_unknown && !cluster.has_storage)
    list.emplace_back("its disks are not copied, because their volume group is not checked");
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

namespace {

std::string score_text(const std::optional<double>& score) {
  return score ? fixed(*score, 8) : "-";
}

std::string candidate_verdict(const Explanation& explanation, std::size_t index) {
  const ExplainedMove& move = explanation.moves[index];
  if (move.refusal) return "forbidden: " + move.why;
  if (!(*move.score < explanation.score)) return "allowed, no gain";
  return index == explanation.best_legal ? "allowed, best" : "allowed";
}

/// Of the other forbidden moves against which several rules stand.
std::string other_rules_text(const Cluster& cluster, const Explanation& explanation) {
  std::string text;
  for (std::size_t i = 0; i < explanation.moves.size(); ++i) {
    const ExplainedMove& move = explanation.moves[i];
    if (i == explanation.best_forbidden || move.blockers.texts.size() < 2) continue;
    text += blocker_lines(
        fmt::format("The move to {} ({}) breaks these rules:", place_aliases(cluster, move.after),
                    moves_text(cluster, move.move, move.after)),
        move.blockers);
  }
  return text;
}

/// Sizes in bytes; ratios and counts as they are.
Value figure_value(Rule rule, double figure) {
  const bool is_ratio = rule == Rule::CpuRatio || rule == Rule::ForthcomingCpuRatio;
  if (is_ratio) return figure;
  constexpr std::array kCounts{Rule::Pinned,
                               Rule::KeptApart,
                               Rule::KeptTogether,
                               Rule::Spindles,
                               Rule::ForthcomingSpindles,
                               Rule::SpindleRatio,
                               Rule::ForthcomingSpindleRatio};
  // A limit that is appended to Rule reports its values in its own unit.
  const bool is_count = contains(kCounts, rule) || rule > Rule::Internal;
  return truncated(figure) * (is_count ? 1 : kBytesPerMib);
}

/// Rules about more than a yes or no.
bool has_figures(Rule rule) {
  return rule != Rule::TargetOffline && rule != Rule::Migration && rule != Rule::ExclusionTag &&
         rule != Rule::Internal && rule != Rule::NotMirrored && rule != Rule::NodeExcluded &&
         rule != Rule::InstanceKept;
}

Value rule_value(const Cluster& cluster, const ExplainedMove& move) {
  const Refusal& refusal = *move.refusal;
  Value value = Value::map();
  value.set("rule", name_of(refusal.rule));
  if (refusal.rule != Rule::TargetOffline) value.set("reason", text_of(refusal.reason));
  if (!refusal.node.is_none()) value.set("node", cluster[refusal.node].name);
  if (refusal.disk >= 0) value.set("disk", refusal.disk);
  if (!refusal.unit.is_none()) value.set("unit", to_string(cluster[refusal.unit]));
  if (has_figures(refusal.rule)) {
    value.set("required", figure_value(refusal.rule, refusal.wanted));
    value.set("observed", figure_value(refusal.rule, refusal.available));
  }
  value.set("text", move.why);
  return value;
}

Value move_value(const Cluster& cluster, const ExplainedMove& move) {
  Value value = Value::map();
  value.set("moves", moves_text(cluster, move.move, move.after));
  value.set("to", placement_value(cluster, move.after));
  value.set("allowed", !move.refusal);
  if (move.score) value.set("score", *move.score);
  value.set("bytes", move.copied_mib * kBytesPerMib);
  if (move.refusal) value.set("forbidden_by", rule_value(cluster, move));
  if (move.blockers.texts.size() > 1) {
    value.set("all_rules", text_list(move.blockers.texts));
    value.set("all_changes", text_list(move.blockers.changes));
  }
  return value;
}

Value change_value(const SingleChange& change) {
  Value value = Value::map();
  value.set("text", change.text);
  Value commands = Value::list();
  for (const std::string& command : change.commands) commands.push("gnt-instance " + command);
  value.set("commands", std::move(commands));
  value.set("moves", change.moves);
  value.set("bytes", change.copied_mib * kBytesPerMib);
  value.set("settings", change.settings);
  value.set("score", change.score);
  return value;
}

}  // namespace

std::string explanation_summary(const Cluster& cluster, const Explanation& explanation) {
  std::string text = conclusion_text(cluster, explanation, false);
  if (explanation.moves.empty()) return text;
  return text + grouped_reasons(cluster, explanation) +
         "\nf is a failover or migration, and r:NODE replaces the secondary. Use -v to list every "
         "move.\n";
}

std::string explanation_text(const Cluster& cluster, const Explanation& explanation) {
  std::string text = conclusion_text(cluster, explanation, true);
  if (explanation.moves.empty()) return text;
  text += "\n";
  TextTable table;
  table.columns = {{"Moves", TextTable::Align::Left},
                   {"Nodes", TextTable::Align::Left},
                   {"Copy_MiB", TextTable::Align::Right},
                   {"Score", TextTable::Align::Right},
                   {"Verdict", TextTable::Align::Left}};
  for (std::size_t i = 0; i < explanation.moves.size(); ++i) {
    const ExplainedMove& move = explanation.moves[i];
    table.rows.push_back({moves_text(cluster, move.move, move.after),
                          place_aliases(cluster, move.after), std::to_string(move.copied_mib),
                          score_text(move.score), candidate_verdict(explanation, i)});
  }
  return text + without_trailing_blanks(fitted_table(table, " ")) +
         other_rules_text(cluster, explanation);
}

Value explanation_value(const Cluster& cluster, const Explanation& explanation) {
  const Instance& instance = cluster[explanation.instance];
  Value value = Value::map();
  value.set("instance", instance.name);
  value.set("disk_template", text_of(instance.disk_template));
  value.set("placement", placement_value(cluster, explanation.placement));
  value.set("score", explanation.score);
  value.set("obstacles", text_list(explanation.obstacles));
  value.set("moves", value_list(explanation.moves, [&](const ExplainedMove& move) {
              return move_value(cluster, move);
            }));
  if (explanation.best_legal) value.set("best", *explanation.best_legal);
  if (explanation.best_forbidden) value.set("best_forbidden", *explanation.best_forbidden);
  if (explanation.change) value.set("change", change_value(*explanation.change));
  return value;
}

namespace {

/// Parts below this share of the score are not worth a line.
constexpr double kWorthALine = 0.001;

std::string title_of(MetricId id) { return std::string(kMetrics[id].words.title); }

std::string words_of(BoundPart part, const Bound& bound) {
  using enum BoundPart;
  switch (part) {
    case OnOfflineNodes:
      return fmt::format("{} ({} cannot leave them)", title_of(MetricId::OfflineAll),
                         bound.attached_offline);
    case Memory:
      return title_of(MetricId::FreeMem);
    case Disk:
      return title_of(MetricId::FreeDisk);
    case Cpus:
      return title_of(MetricId::CpuRatio);
    case Primaries:
      return "spread of primaries (the load metrics)";
    case Attached:
      return "spread of primaries and secondaries (the disk load metric)";
    case ReserveSpread:
      return title_of(MetricId::ReservedMem);
    case Reserve:
      break;
  }
  return fmt::format(
      "{}: each node must be covered by others, and the largest secondary needs {} MiB",
      title_of(MetricId::ReservedTotal), bound.largest_need_mib);
}

std::string_view noun_of(BoundPart part) {
  if (part == BoundPart::Disk) return "disk";
  return part == BoundPart::Cpus ? "CPUs" : "memory";
}

std::string overfull_node_text(const Cluster& cluster, const OverfullNode& node) {
  return fmt::format(
      "the instances that cannot leave {} use {} % of its {}; the average node uses {} %",
      cluster[node.node].alias, fixed(100 * node.held, 0), noun_of(node.part),
      fixed(100 * node.mean, 0));
}

}  // namespace

std::vector<std::string> bound_text(const Cluster& cluster, const Bound& bound) {
  std::vector<std::pair<double, BoundPart>> parts;
  for (std::size_t k = 0; k < kBoundParts; ++k)
    parts.emplace_back(bound.parts[k], static_cast<BoundPart>(k));
  std::ranges::stable_sort(parts, std::ranges::greater{},
                           [](const auto& part) { return part.first; });
  std::vector<std::string> lines;
  for (const auto& [score, part] : parts) {
    if (score > kWorthALine * bound.score)
      lines.push_back(fmt::format("about {} from {}", fixed(score, 4), words_of(part, bound)));
  }
  if (bound.immovable > 0)
    lines.push_back(
        fmt::format("{} of {} cannot move", bound.immovable, counted(bound.instances, "instance")));
  if (bound.fullest) lines.push_back(overfull_node_text(cluster, *bound.fullest));
  return lines;
}

}  // namespace ballast::ganeti
