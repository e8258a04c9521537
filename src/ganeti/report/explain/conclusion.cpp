// SPDX-License-Identifier: BSD-2-Clause
#include "conclusion.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "ballast/core/bytes.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/decimal.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/units.hpp"
#include "ballast/core/words.hpp"
#include "ballast/ganeti/report/explain/headline.hpp"
#include "ballast/ganeti/words/names.hpp"

namespace ballast::ganeti {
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
