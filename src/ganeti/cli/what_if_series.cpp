// SPDX-License-Identifier: BSD-2-Clause
// The questions of `--what-if` about many nodes, or about a tier.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "cli/option_table.hpp"
#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/cli/tier.hpp"
#include "ganeti/cli/what_if.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/explain/drain.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/tier_route.hpp"

namespace ballast::ganeti::cli {

// hcheck --what-if each: one line for each node, as if it alone were gone.

namespace {

struct OneGone {
  NodeId node;
  WhatIf answer;

  [[nodiscard]] std::size_t down() const {
    return static_cast<std::size_t>(std::ranges::count_if(
        answer.affected, [](const Affected& one) { return is_down(one.fate); }));
  }
  [[nodiscard]] std::size_t strained() const {
    return static_cast<std::size_t>(std::ranges::count_if(
        answer.survivors, [](const Survivor& one) { return one.is_over_committed(); }));
  }
};

std::vector<OneGone> all_in_turn(const Cluster& cluster, const State& state) {
  std::vector<OneGone> all;
  for (const NodeId id : node_ids(cluster)) {
    if (cluster[id].is_offline) continue;
    all.push_back({id, what_if(cluster, state, Loss{{id}, {}})});
  }
  return all;
}

/// The first instances that would be down, and why.
std::string down_text(const Cluster& cluster, const State& state, const OneGone& one) {
  constexpr std::size_t kMost = 2;
  std::string text;
  std::size_t count = 0;
  for (const Affected& affected : one.answer.affected) {
    if (!is_down(affected.fate) || ++count > kMost) continue;
    const std::string why = reason_text(cluster, state, affected);
    text += fmt::format("{}{}{}", text.empty() ? "" : "; ", cluster[affected.instance].alias,
                        why.empty() ? "" : ": " + why);
  }
  return count > kMost ? fmt::format("{}; and {} more", text, count - kMost) : text;
}

}  // namespace

EachGone what_if_each(report::Document& document, const Cluster& cluster, const State& state) {
  EachGone result;
  const std::vector<OneGone> all = all_in_turn(cluster, state);
  TextTable table{{{"Node", TextTable::Align::Left},
                   {"Affected", TextTable::Align::Right},
                   {"Down", TextTable::Align::Right},
                   {"No_Secondary", TextTable::Align::Right},
                   {"Overcommitted", TextTable::Align::Right},
                   {"Why", TextTable::Align::Left}},
                  {}};
  report::DataTable rows{
      "each_node_gone",
      {"name", "affected", "down", "without_mirror", "over_committed_nodes", "why"},
      {}};
  std::vector<std::string> harmful;
  for (const OneGone& one : all) {
    const std::string why = down_text(cluster, state, one);
    const std::size_t lone = count_without_mirror(one.answer);
    table.rows.push_back({cluster[one.node].alias, std::to_string(one.answer.affected.size()),
                          std::to_string(one.down()), std::to_string(lone),
                          std::to_string(one.strained()), why});
    rows.rows.push_back({cluster[one.node].name, one.answer.affected.size(), one.down(), lone,
                         one.strained(), why});
    if (one.down() > 0) harmful.push_back(cluster[one.node].alias);
  }

  const std::size_t harmless = all.size() - harmful.size();
  const std::string others =
      harmful.empty() || harmless == 0 ? "" : fmt::format(", but not {}", listed(harmful, 5));
  result.is_anything_down = !harmful.empty();
  result.text = fmt::format(
      "Single node failures: {} of {} can fail while every instance keeps running{}.\n{}", harmless,
      counted(all.size(), "node"), others, without_trailing_blanks(fitted_table(table, "  ")));
  Value summary = Value::map();
  summary.set("nodes", all.size()).set("harmless", harmless);
  document.summary.set("what_if_each", std::move(summary));
  document.tables.push_back(std::move(rows));
  return result;
}

// hcheck --what-if most and --what-if leave=N: how many nodes the cluster can do without.

namespace {

constexpr std::string_view kLeave = "leave=";

std::string why_text(const Cluster& cluster, const KeptNode& kept) {
  switch (kept.why) {
    case KeptNode::Why::InstanceStays:
      return fmt::format("no other node can take {}", cluster[kept.instance].name);
    case KeptNode::Why::LosesN1:
      return fmt::format("{} would lack memory for failovers", cluster[kept.other].name);
    case KeptNode::Why::CannotBeEmptied:
      return fmt::format("{} could no longer be evacuated", cluster[kept.other].name);
  }
  return "";
}

/// One for each node that is kept; of an instance that stays with the rule that keeps it.
std::vector<std::string> kept_reasons(Cluster cluster, const State& start, const Leaving& leaving,
                                      const BalanceOptions& options) {
  TrialState trial(start);
  const auto empty = [&](NodeId node, const std::vector<BalanceStep>& steps) {
    cluster.nodes[node.index()].is_offline = true;
    for (const BalanceStep& step : steps)
      trial.make(step.instance,
                 *evaluate_unchecked(cluster, trial.state(), step.instance, step.move));
  };
  for (const LeavingNode& one : leaving.nodes) empty(one.node, one.steps);
  trial.forget();
  std::vector<std::string> reasons;
  for (const KeptNode& one : leaving.kept) {
    reasons.push_back(why_text(cluster, one));
    if (one.why != KeptNode::Why::InstanceStays) continue;
    empty(one.node, one.steps);
    Part part = part_of(cluster, trial.state(), cluster[one.node].group);
    part.instances = {one.instance};
    for (const plan::Blocked& staying : staying_instances(cluster, trial.state(), part, options))
      reasons.back() += ", " + staying.text;
    trial.back_to(0);
    cluster.nodes[one.node.index()].is_offline = false;
  }
  return reasons;
}

std::vector<std::string> names_of(const Cluster& cluster, const std::vector<NodeId>& nodes) {
  return mapped(nodes, [&](NodeId node) { return cluster[node].name; });
}

report::DataTable kept_table(const Cluster& cluster, const std::vector<KeptNode>& kept,
                             const std::vector<std::string>& reasons) {
  report::DataTable table{"nodes_that_stay", {"name", "group", "instance", "node", "why"}, {}};
  for (const KeptNode& one : kept) {
    table.rows.push_back({cluster[one.node].name, cluster[cluster[one.node].group].name,
                          one.instance.is_none() ? Value() : Value(cluster[one.instance].name),
                          one.other.is_none() ? Value() : Value(cluster[one.other].name),
                          reasons[table.rows.size()]});
  }
  return table;
}

}  // namespace

std::optional<std::int64_t> asked_to_leave(const std::string& loss) {
  if (!std::string_view(loss).starts_with(kLeave)) return std::nullopt;
  constexpr std::int64_t kMost = 10'000;
  const auto count = ballast::cli::parse_integer(loss.substr(kLeave.size()), 1, kMost);
  return count ? *count : 0;
}

SpareNodes what_if_most(report::Document& document, const Cluster& cluster, const State& state) {
  report::DataTable rows{
      "nodes_down_together", {"group", "online", "count", "nodes", "is_largest"}, {}};
  SpareNodes result;
  result.text = "Nodes that can be down together while every instance keeps running:\n";
  std::size_t all = 0;
  for (const DownTogether& one : nodes_down_together(cluster, state)) {
    const std::string nodes = join(names_of(cluster, one.nodes), ", ");
    rows.rows.push_back(
        {cluster[one.group].name, one.online, one.nodes.size(), nodes, one.is_largest});
    result.text +=
        fmt::format("  group {}: {} of {}{}{}{}\n", cluster[one.group].name, one.nodes.size(),
                    one.online, nodes.empty() ? "" : ": ", nodes,
                    one.is_largest ? "" : " (a lower bound: the search stopped at its limit)");
    all += one.nodes.size();
  }
  document.summary.set("what_if_most", Value::map().set("nodes", all));
  document.tables.push_back(std::move(rows));
  return result;
}

SpareNodes what_if_leave(report::Document& document, const Cluster& cluster, const State& state,
                         std::int64_t count, const BalanceOptions& options) {
  const Leaving leaving = nodes_to_leave(cluster, state, static_cast<std::size_t>(count), options);
  TextTable table{{{"Node", TextTable::Align::Left},
                   {"Group", TextTable::Align::Left},
                   {"Moves", TextTable::Align::Right},
                   {"Copied_MiB", TextTable::Align::Right}},
                  {}};
  report::DataTable rows{
      "nodes_that_may_leave", {"order", "name", "group", "moves", "copied_bytes"}, {}};
  for (const LeavingNode& one : leaving.nodes) {
    const std::string& group = cluster[cluster[one.node].group].name;
    table.rows.push_back({cluster[one.node].name, group, std::to_string(one.steps.size()),
                          std::to_string(one.copied_mib)});
    rows.rows.push_back({rows.rows.size() + 1, cluster[one.node].name, group, one.steps.size(),
                         one.copied_mib * kBytesPerMib});
  }
  SpareNodes result;
  const auto found = static_cast<std::int64_t>(leaving.nodes.size());
  result.is_short = found < count;
  result.text = fmt::format("Nodes that can be removed, in this order: {} of the {} requested.\n",
                            found, count);
  if (found > 0) {
    const Node& first = cluster[leaving.nodes.front().node];
    result.text += without_trailing_blanks(fitted_table(table, "  ")) +
                   fmt::format("To drain the first one{}: hbal -G {} -O {} -E{}\n",
                               cluster.rules.empty() ? "" : ", with the same rules",
                               shell_operand(cluster[first.group].name), shell_operand(first.name),
                               options.non_redundant_moves ? " --move-non-redundant" : "");
  }
  const std::vector<std::string> reasons = kept_reasons(cluster, state, leaving, options);
  for (std::size_t k = 0; k < reasons.size(); ++k)
    result.text += fmt::format("  {} stays: {}\n", cluster[leaving.kept[k].node].name, reasons[k]);
  document.summary.set("what_if_leave", Value::map().set("asked", count).set("nodes", found));
  document.tables.push_back(std::move(rows));
  if (!leaving.kept.empty()) document.tables.push_back(kept_table(cluster, leaving.kept, reasons));
  return result;
}

// hcheck --what-if tier=NAMES:TYPE/KEY: instances on another tier of storage, as a plan.

namespace {

constexpr std::string_view kTier = "tier=";

std::int64_t seconds_for(std::int64_t mib, double rate_mib) {
  return truncated(std::ceil(static_cast<double>(mib) / rate_mib));
}

std::string tier_move_lines(const Cluster& cluster, const TierMove& move,
                            std::optional<double> rate_mib) {
  const std::string& name = cluster[move.instance].name;
  if (!move.why.empty()) return fitted(fmt::format("  {} stays: {}\n", name, move.why));
  const auto [local, mirror] = move.cost;
  const std::int64_t down = copied_while_down(move.cost, move.before, move.after);
  const bool is_running = cluster[move.instance].is_running();
  std::string text = fmt::format("  {}: {} MiB to copy", name, local + mirror);
  text +=
      is_running ? fmt::format(", {} MiB of it during downtime", down) : "; it is already stopped";
  if (rate_mib && is_running) text += fmt::format(" (at least {} s)", seconds_for(down, *rate_mib));
  text = fitted(text + "\n");
  for (const std::string& command : move.commands) text += "    " + command + "\n";
  return text;
}

std::string tier_text(const Cluster& cluster, const TierRequest& wish,
                      const std::vector<TierMove>& moves, std::optional<double> rate_mib) {
  const std::string& where = wish.target;
  if (moves.empty())
    return fmt::format("No instance that matches {} needs to move to {}.\n", wish.names, where);
  std::int64_t copied = 0;
  std::size_t possible = 0;
  std::string lines;
  for (const TierMove& move : moves) {
    lines += tier_move_lines(cluster, move, rate_mib);
    copied += move.cost.local_mib + move.cost.mirror_mib;
    if (move.why.empty()) ++possible;
  }
  return fmt::format("{} of {} can move to {}, with {} MiB to copy:\n", possible,
                     counted(moves.size(), "instance"), where, copied) +
         lines +
         (possible == 0
              ? ""
              : "Use --format shell for a script that checks each step and can be resumed.\n");
}

plan::Plan described(const Snapshot& snapshot, const HcheckSettings& settings,
                     const TierRequest& wish, const std::vector<TierMove>& moves) {
  plan::Plan plan = requested_plan(snapshot.cluster, snapshot.state, wish, moves);
  plan.options = with_recorded(shaping_options(settings), hcheck_table, settings);
  return plan;
}

}  // namespace

bool asks_for_tier(const std::string& loss) { return std::string_view(loss).starts_with(kTier); }

Exit answer_tier(const Snapshot& snapshot, const HcheckSettings& settings,
                 const std::string& question, Output& output) {
  const auto wish =
      read_tier_request(snapshot.cluster, std::string_view(question).substr(kTier.size()));
  if (!wish)
    return output.fail_at(Error{"option --what-if: " + wish.error().message, {}, Fault::Input});
  const auto moves = requested_moves(snapshot.cluster, snapshot.state, *wish);
  output.say(tier_text(snapshot.cluster, *wish, moves, settings.request.limits.window.rate_mib));
  if (output.is_text()) {
    for (const plan::Warning& warning :
         requested_warnings(snapshot.cluster, snapshot.state, *wish, moves))
      output.say(fitted("Warning: " + warning.text + "\n"));
  }
  return deliver_plan(
             snapshot, whole_part(snapshot.cluster), settings, {},
             [&] { return described(snapshot, settings, *wish, moves); }, output)
      .status;
}

}  // namespace ballast::ganeti::cli
