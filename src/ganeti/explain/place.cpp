// SPDX-License-Identifier: BSD-2-Clause
// Why a node cannot be emptied.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <vector>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/explain/drain.hpp"
#include "ganeti/explain/explain.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

bool is_wished(const ExplainedMove& move) {
  return move.refusal && move.refusal->rule != Rule::TargetOffline;
}

bool has_better_score(const ExplainedMove& move, const std::optional<ExplainedMove>& best) {
  return !best || (move.score && (!best->score || *move.score < *best->score));
}

/// `is_meant`: which moves count at all. Forbidden moves are ranked by their blockers if
/// `fewest_rules` is given, and by score otherwise.
template <class Meant>
InstanceAtPlace choose_for_place(const Cluster& cluster, const State& state, const Part& part,
                                 const BalanceOptions& options, InstanceId id,
                                 BlockerSearch* fewest_rules, Meant is_meant) {
  InstanceAtPlace result;
  result.instance = id;
  const auto order = [](const ExplainedMove& move) {
    return std::tuple(!move.blockers.is_all, move.blockers.texts.size(), lack_of(*move.refusal),
                      !move.score, move.score.value_or(0));
  };
  for (ExplainedMove& move : explained_moves(cluster, state, part, options, id)) {
    if (!is_meant(move)) continue;
    if (!move.refusal) {
      if (has_better_score(move, result.allowed)) result.allowed = std::move(move);
      continue;
    }
    if (!is_wished(move)) continue;
    if (fewest_rules != nullptr) {
      move.blockers = fewest_rules->of(id, move.move, options.ignore_soft_errors);
      if (!result.forbidden || order(move) < order(*result.forbidden))
        result.forbidden = std::move(move);
    } else if (has_better_score(move, result.forbidden)) {
      result.forbidden = std::move(move);
    }
  }
  if (!result.allowed && !result.forbidden)
    result.obstacles = explain(cluster, state, part, options, id).obstacles;
  return result;
}

}  // namespace

std::vector<InstanceAtPlace> explain_node(const Cluster& cluster, const State& state,
                                          const Part& part, const BalanceOptions& options,
                                          NodeId node) {
  std::set<InstanceId> there(state[node].primaries.begin(), state[node].primaries.end());
  there.insert(state[node].secondaries.begin(), state[node].secondaries.end());
  std::vector<InstanceAtPlace> all;
  all.reserve(there.size());
  BlockerSearch blockers(cluster, state);
  for (const InstanceId id : there) {
    all.push_back(choose_for_place(
        cluster, state, part, options, id, &blockers, [&](const ExplainedMove& move) {
          return move.after.primary != node && move.after.secondary != node;
        }));
  }
  return all;
}

std::vector<InstanceAtPlace> explain_group(const Cluster& cluster, const State& state,
                                           const Part& part, const BalanceOptions& options,
                                           std::size_t most) {
  if (most == 0) return {};
  const MoveChooser moves(cluster, state, part, options);
  double limit = moves.score();
  std::set<std::pair<double, InstanceId>> best;
  for (const InstanceId id : part.instances) {
    const auto move = moves.best(
        std::span(&id, 1), [](InstanceId, const Placement&) { return true; }, std::nullopt, limit);
    if (move && move->refusal && move->score < limit) best.emplace(move->score, id);
    if (best.size() > most) best.erase(std::prev(best.end()));
    if (best.size() == most) limit = best.rbegin()->first;
  }
  std::vector<InstanceAtPlace> all;
  all.reserve(best.size());
  for (const auto& [score, id] : best) {
    all.push_back(
        choose_for_place(cluster, state, part, options, id, nullptr,
                         [](const ExplainedMove& move) { return move.score.has_value(); }));
  }
  BlockerSearch blockers(cluster, state);
  for (InstanceAtPlace& one : all) {
    one.forbidden->blockers =
        blockers.of(one.instance, one.forbidden->move, options.ignore_soft_errors);
  }
  return all;
}

namespace {

constexpr std::string_view kLegend =
    "\nIn a move, f is a failover or migration to the secondary node, and r:NODE makes NODE the "
    "secondary. The rules also apply to a node that runs the instance only during the move.\n";

std::string move_text(const Cluster& cluster, const ExplainedMove& move) {
  return fmt::format("{} ({})", moves_text(cluster, move.move, move.after),
                     place_aliases(cluster, move.after));
}

/// The rules against the wished move and what would have to change, a line each.
std::string rules_lines(const ExplainedMove& move) {
  std::string text;
  for (const std::string& why : move.blockers.texts) text += fmt::format("    - {}\n", why);
  if (!move.blockers.is_all)
    return text + "    - further rules may apply; they could not be checked\n";
  return text + fmt::format("    To allow it{}: {}\n",
                            move.blockers.changes.size() > 1 ? ", make all of these changes" : "",
                            join(move.blockers.changes, "; "));
}

bool can_go(const InstanceAtPlace& one) { return one.allowed.has_value(); }

}  // namespace

std::string node_explanation_text(const Cluster& cluster, const State& state, NodeId node,
                                  const std::vector<InstanceAtPlace>& all) {
  const auto going = static_cast<std::size_t>(std::count_if(all.begin(), all.end(), can_go));
  std::string text =
      fmt::format("Node {} (group {}): {} of {} can leave it in one move.\n", cluster[node].name,
                  cluster[cluster[node].group].name, going, counted(all.size(), "instance"));
  const auto is_forbidden = [](const InstanceAtPlace& one) {
    return !can_go(one) && one.forbidden.has_value();
  };
  if (!cluster[node].is_offline && std::ranges::any_of(all, is_forbidden)) {
    text += fmt::format(
        "A drain ignores soft limits such as exclusion tags, so more may leave. Add -O {} to see "
        "that.\n",
        cluster[node].alias);
  }
  // Those that stay are the answer to the question, so they come first.
  std::string leaving;
  for (const InstanceAtPlace& one : all) {
    const std::string head =
        fmt::format("  {} ({}, {}): ", cluster[one.instance].name,
                    state[one.instance].primary == node ? "primary" : "secondary",
                    place_aliases(cluster, state[one.instance]));
    if (can_go(one)) {
      leaving += head + "can leave with the move " + move_text(cluster, *one.allowed) + "\n";
      continue;
    }
    if (one.forbidden) {
      text += head +
              fmt::format("stays; the move that breaks the fewest rules is {}:\n",
                          move_text(cluster, *one.forbidden)) +
              rules_lines(*one.forbidden);
      continue;
    }
    text += head + "cannot leave in one move: " +
            (one.obstacles.empty() ? "there is no move to try" : join(one.obstacles, "; ")) + "\n";
  }
  if (all.size() > 1) {
    leaving += fmt::format("{}Each move is checked alone. To see the whole drain, use -O {} -E.\n",
                           kLegend, cluster[node].alias);
  }
  return text + leaving;
}

std::string group_explanation_text(const Cluster& cluster, const State& state, const Part& part,
                                   const std::vector<InstanceAtPlace>& all) {
  const std::string& group = cluster[part.group].name;
  const std::string score = fixed(full_score(cluster, state, part.nodes), 4);
  if (all.empty())
    return fmt::format("No rule prevents a better balance of group {}; its score is {}.\n", group,
                       score);

  std::string text = fmt::format(
      "Rules forbid some moves that would improve the balance of group {}; its score is {}.\n"
      "These moves would gain most, each with the score after that move alone:\n",
      group, score);
  for (const InstanceAtPlace& one : all) {
    text += fmt::format("  {} ({}): {}, score {}\n", cluster[one.instance].name,
                        place_aliases(cluster, state[one.instance]),
                        move_text(cluster, *one.forbidden), fixed(*one.forbidden->score, 4)) +
            rules_lines(*one.forbidden);
  }
  return text + std::string(kLegend);
}

std::vector<std::string> place_columns() {
  return {"name",           "primary", "secondary",       "allowed_move", "allowed_score",
          "forbidden_move", "rules",   "forbidden_score", "changes",      "obstacles"};
}

std::vector<ValueList> place_rows(const Cluster& cluster, const State& state,
                                  const std::vector<InstanceAtPlace>& all) {
  std::vector<ValueList> rows;
  const auto score = [](const std::optional<ExplainedMove>& move) {
    return move && move->score ? Value(*move->score) : Value();
  };
  const auto moves = [&](const std::optional<ExplainedMove>& move) {
    return move ? Value(moves_text(cluster, move->move, move->after)) : Value();
  };
  for (const InstanceAtPlace& one : all) {
    const Placement& at = state[one.instance];
    const auto texts = [&](const std::vector<std::string>& list) { return join(list, "; "); };
    rows.push_back({cluster[one.instance].name, cluster[at.primary].name,
                    at.secondary.is_none() ? Value() : Value(cluster[at.secondary].name),
                    moves(one.allowed), score(one.allowed), moves(one.forbidden),
                    one.forbidden ? texts(one.forbidden->blockers.texts) : std::string(),
                    score(one.forbidden),
                    one.forbidden ? texts(one.forbidden->blockers.changes) : std::string(),
                    texts(one.obstacles)});
  }
  return rows;
}

namespace {

/// "to hv10:hv03 (f r:hv10 f), score 33.01, 40.0 GiB to copy".
std::string destination_text(const Cluster& cluster, const ExplainedMove& move) {
  return fmt::format("to {} ({}), score {}, {} to copy", place_aliases(cluster, move.after),
                     moves_text(cluster, move.move, move.after), fixed(move.score.value_or(0), 4),
                     move.copied_mib == 0 ? "nothing" : size_text(move.copied_mib * kBytesPerMib));
}

std::string answer_sentence(const Cluster& cluster, const Explanation& explanation) {
  const std::size_t all = explanation.moves.size();
  if (all == 0) return "cannot move. There is no move to try.";
  if (!explanation.best_legal) {
    return all == 1 ? "cannot move: the only move is forbidden."
                    : fmt::format("cannot move: all {} moves are forbidden.", all);
  }
  const auto allowed = std::ranges::count_if(
      explanation.moves, [](const ExplainedMove& move) { return !move.refusal; });
  if (!explanation.is_considered) {
    return fmt::format("is left in place with these options, although {} of {} would be allowed.",
                       allowed, counted(all, "move"));
  }
  if (!explanation.trapped_on.is_none()) {
    return fmt::format("cannot leave {} in one move: {} of {} {} allowed, but {} a disk there.",
                       cluster[explanation.trapped_on].alias, allowed, counted(all, "move"),
                       of_count(allowed, "is", "are"), of_count(allowed, "it keeps", "each keeps"));
  }
  if (explanation.is_left_by_plan) {
    return fmt::format(
        "could move now ({} of {} {} allowed), but the default plan leaves it behind.", allowed,
        counted(all, "move"), of_count(allowed, "is", "are"));
  }
  const bool gains = explanation.moves[*explanation.best_legal].score < explanation.score;
  return fmt::format("can move{}: {} of {} {} allowed.",
                     gains ? "" : ", but no allowed move improves the score", allowed,
                     counted(all, "move"), of_count(allowed, "is", "are"));
}

std::string smallest_change_lines(const Explanation& explanation, const Blockers& blockers,
                                  bool is_verbose) {
  const double score = explanation.change
                           ? explanation.change->score
                           : explanation.moves[*explanation.best_forbidden].score.value_or(0);
  // A change that only allows a bad move must not read like advice, unless nothing else is allowed.
  const auto& best = explanation.best_legal;
  if (!is_verbose && best && explanation.trapped_on.is_none() &&
      (score >= explanation.score || explanation.moves[*best].score <= score)) {
    // A change may move another instance, which changes the score too.
    const bool moves_other = explanation.change && explanation.change->moves > 0;
    return fmt::format(
        "Allowing it would not help: {}the score would be {}, which is no better than {}.\n",
        moves_other ? "you would have to " + explanation.change->text + ", and " : "",
        fixed(score, 4), score >= explanation.score ? "now" : "the best allowed move");
  }
  const std::string outcome =
      fmt::format("; the score would be {}{}", fixed(score, 4),
                  score >= explanation.score ? ", which is no better than now" : "");
  if (explanation.change) {
    const SingleChange& change = *explanation.change;
    std::string text = fmt::format("Smallest change that allows it: {}", change.text);
    if (change.copied_mib > 0)
      text += fmt::format(" ({} to copy)", size_text(change.copied_mib * kBytesPerMib));
    text += outcome + "\n";
    if (change.text == "--ignore-soft-errors")
      text +=
          "  That option turns off soft limits, such as N+1 and exclusion tags, for all moves.\n";
    for (const std::string& command : change.commands) text += "  gnt-instance " + command + "\n";
    return text;
  }
  if (blockers.changes.empty() || !blockers.is_all) return "No single change allows it.\n";
  if (blockers.changes.size() == 1)
    return fmt::format("Smallest change that allows it: {}{}\n", blockers.changes.front(), outcome);
  std::string text = fmt::format("It needs all of these changes{}:\n", outcome);
  for (const std::string& change : blockers.changes) text += fmt::format("  - {}\n", change);
  return text;
}

struct RuleTally {
  Rule rule;
  const ExplainedMove* example;
  std::size_t moves = 0;
  std::vector<std::string> nodes;
};

}  // namespace

std::string blocker_lines(const std::string& heading, const Blockers& blockers) {
  std::string text = heading + "\n";
  for (const std::string& why : blockers.texts) text += fmt::format("  - {}\n", why);
  if (!blockers.is_all) text += "  - further rules may apply; they could not be checked\n";
  return text;
}

std::string explanation_headline(const Cluster& cluster, const Explanation& explanation) {
  return cluster[explanation.instance].name + " " + answer_sentence(cluster, explanation);
}

std::string conclusion_text(const Cluster& cluster, const Explanation& explanation,
                            bool is_verbose) {
  const Instance& instance = cluster[explanation.instance];
  std::string text = explanation_headline(cluster, explanation) + "\n";
  for (const std::string& obstacle : explanation.obstacles) text += "  - " + obstacle + "\n";
  if (!explanation.in_plan.empty()) text += explanation.in_plan + "\n";
  text += fmt::format("Now it is on {} with disk template {}, and the score is {}.\n",
                      place_aliases(cluster, explanation.placement),
                      text_of(instance.disk_template), fixed(explanation.score, 4));
  if (explanation.best_legal) {
    text += fmt::format("Best allowed move: {}\n",
                        destination_text(cluster, explanation.moves[*explanation.best_legal]));
  }
  if (!explanation.best_forbidden) return text + explanation.drain_fix;
  const ExplainedMove& best = explanation.moves[*explanation.best_forbidden];
  const std::string heading = "Best forbidden move: " + destination_text(cluster, best);
  text += best.blockers.texts.empty() ? fmt::format("{}\n  - {}\n", heading, best.why)
                                      : blocker_lines(heading, best.blockers);
  const Placement& now = explanation.placement;
  if (!now.secondary.is_none() && best.refusal->node == now.secondary &&
      best.after.secondary == now.secondary) {
    text += fmt::format("  During this move, it runs on {} while its disks are copied.\n",
                        cluster[now.secondary].alias);
  }
  if (!is_verbose && !explanation.drain_fix.empty()) {
    return text +
           "The instances of a drained node compete for capacity. The fix below covers all of "
           "them.\n" +
           explanation.drain_fix;
  }
  return text + smallest_change_lines(explanation, best.blockers, is_verbose) +
         explanation.drain_fix;
}

std::string grouped_reasons(const Cluster& cluster, const Explanation& explanation) {
  std::vector<RuleTally> tallies;
  for (const ExplainedMove& move : explanation.moves) {
    if (!move.refusal) continue;
    const Refusal& refusal = *move.refusal;
    auto tally = std::ranges::find_if(tallies, [&](const RuleTally& known) {
      return known.rule == refusal.rule &&
             known.example->refusal->placement_rule == refusal.placement_rule;
    });
    if (tally == tallies.end()) tally = tallies.insert(tallies.end(), {refusal.rule, &move, 0, {}});
    ++tally->moves;
    if (!refusal.node.is_none() && !contains(tally->nodes, cluster[refusal.node].alias))
      tally->nodes.push_back(cluster[refusal.node].alias);
  }
  if (tallies.empty()) return "";
  std::ranges::stable_sort(tallies, std::greater{}, &RuleTally::moves);
  std::string text = "\nWhy moves are forbidden:\n";
  for (const RuleTally& tally : tallies) {
    const std::string where =
        tally.nodes.size() > 1 ? fmt::format(" (on {}), for example", listed(tally.nodes)) : "";
    text += fmt::format("  {}{}: {}\n", counted(tally.moves, "move"), where, tally.example->why);
  }
  return text;
}

}  // namespace ballast::ganeti
