// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/decimal.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/ganeti/report/explain/place.hpp"
#include "ballast/ganeti/score/metrics.hpp"
#include "ballast/ganeti/words/names.hpp"

namespace ballast::ganeti {
namespace {

constexpr std::string_view kLegend =
    "\nf is a failover or migration, and r:NODE replaces the secondary. During f r:NODE f, the "
    "instance\nruns on its secondary, so the rules apply there too.\n";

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
  std::string text =
      fmt::format("Group {} has {} on {}. The score is {} now.\n", cluster[part.group].name,
                  counted(part.instances.size(), "instance"), counted(part.nodes.size(), "node"),
                  fixed(full_score(cluster, state, part.nodes), 4));
  if (all.empty())
    return text + "No forbidden move would lower the score more than the allowed moves do.\n";
  text += "These forbidden moves would lower the score most:\n";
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

}  // namespace ballast::ganeti
