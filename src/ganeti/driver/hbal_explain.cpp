// SPDX-License-Identifier: BSD-2-Clause
// `hbal --explain`.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/file.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/hbal_scope.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/explain/drain.hpp"
#include "ganeti/explain/explain.hpp"
#include "ganeti/model/fingerprint.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/planning/builder.hpp"
#include "report/document.hpp"
#include "report/document_page.hpp"
#include "report/formats.hpp"

namespace ballast::ganeti::cli {

// hbal --explain NAME as a page: the moves of one instance.

/// `started` with the figures of the instance, what stands in the way, and the table `moves`.
report::Document explanation_document(report::Document started, const Cluster& cluster,
                                      const Explanation& explanation);
report::DocumentPage explanation_page(const Snapshot& snapshot, const Explanation& explanation);

namespace {

std::string document(const Cluster& cluster, const Explanation& explanation) {
  Value value = Value::map();
  value.set("kind", "explain");
  value.set("format", "ballast-explain");
  value.set("version", 1);
  value.set("tool", "hbal");
  const Value facts = explanation_value(cluster, explanation);
  if (const auto* map = facts.get<ValueMap>()) {
    for (const auto& [key, fact] : *map) value.set(key, fact);
  }
  return report::value_to_json(value);
}

report::Document started_document(const Snapshot& snapshot, const HbalSettings& settings) {
  report::Document document;
  document.tool = "hbal";
  document.options = shaping_options(settings);
  document.fingerprint = fingerprint(snapshot.cluster, snapshot.state);
  return document;
}

OrExit<void> say_place(const Snapshot& snapshot, const HbalSettings& settings,
                       const std::string& kind, const std::string& name, const std::string& text,
                       const std::vector<InstanceAtPlace>& all, Output& output) {
  output.say(fitted(text));
  if (settings.output.format == Format::Brief) output.document(fitted(text));
  report::Document document = started_document(snapshot, settings);
  document.summary.set(kind, name).set("instances", all.size());
  document.tables.push_back(
      {"instances", place_columns(), place_rows(snapshot.cluster, snapshot.state, all)});
  const auto page = [&] {
    report::DocumentPage told;
    told.headline = text.substr(0, text.find('\n'));
    told.nodes = nodes_at_a_glance(snapshot, snapshot.cluster, snapshot.state);
    return told;
  };
  OutputSettings how = settings.output;
  if (how.format == Format::Brief) how.format = Format::Text;
  return deliver_document(document, page, how, output);
}

/// If a placement rule is broken, the greedy steps say nothing about the default plan.
bool starts_with_repair(const Snapshot& snapshot, const Part& part) {
  return !breaches_of(snapshot.cluster, snapshot.state, part).empty();
}

/// Adds what the default plan does with the instance.
void add_fate(const Snapshot& snapshot, const Part& part, const BalanceOptions& options,
              Explanation& explanation) {
  const Cluster& cluster = snapshot.cluster;
  const bool may_move = explanation.best_legal || !explanation.trapped_on.is_none();
  if (!may_move || !explanation.is_considered || starts_with_repair(snapshot, part)) return;
  const InstanceId id = explanation.instance;
  const BalanceResult plan = balance(cluster, snapshot.state, part, options);
  const auto first = std::ranges::find(plan.steps, id, &BalanceStep::instance);
  const bool moves = first != plan.steps.end();
  const auto step = first - plan.steps.begin() + 1;
  std::string text = moves ? fmt::format("The default plan moves it at step {}.", step)
                           : "The default plan does not move it.";
  explanation.is_left_by_plan = is_left_behind(cluster, plan.state, id);
  if (explanation.is_left_by_plan) {
    const Placement& end = plan.state[id];
    const NodeId node = cluster[end.primary].is_offline ? end.primary : end.secondary;
    if (moves)
      text = fmt::format("Step {} of the default plan moves it, but not off {}.", step,
                         cluster[node].alias);
    // For an instance that cannot leave even now, the obstacle below is the one that matters.
    if (explanation.trapped_on.is_none()) {
      const std::string why = staying_instance(cluster, plan.state, part, options, id).text;
      text += fmt::format("\nAt the end of the plan, {}{}.", node == end.primary ? "it " : "", why);
    }
    explanation.drain_fix = drain_fix_text(cluster, snapshot.state, part, options, node);
  } else if (!moves) {
    // A plan that -l cuts short does not show whether the move would help.
    if (plan.stop == BalanceStop::LengthLimit) return;
    if (explanation.moves[*explanation.best_legal].score < explanation.score)
      text += " Other moves gain more, and after them, moving it no longer helps or fits.";
  }
  explanation.in_plan = std::move(text);
}

OrExit<void> say_node(const Snapshot& snapshot, const Part& part, NodeId node,
                      const HbalSettings& settings, Output& output) {
  const Cluster& cluster = snapshot.cluster;
  const State& state = snapshot.state;
  const OutputSettings& how = settings.output;
  const bool is_drain = cluster[node].is_offline && !output.json() &&
                        !(state[node].primaries.empty() && state[node].secondaries.empty()) &&
                        !starts_with_repair(snapshot, part);
  // The remedies of single instances would only mislead beside those of the whole drain.
  const bool shows_singles = !is_drain || how.verbosity > 1;
  std::vector<InstanceAtPlace> all;
  if (shows_singles || how.wants_page() || how.metrics_file)
    all = explain_node(cluster, state, part, settings.request.options, node);
  std::string answer;
  if (is_drain)
    answer = drain_explanation_text(cluster, state, part, settings.request.options, node);
  if (shows_singles)
    answer += (is_drain ? "\n" : "") + node_explanation_text(cluster, state, node, all);
  return say_place(snapshot, settings, "node", cluster[node].name, answer, all, output);
}

OrExit<void> say_groups(const Snapshot& snapshot, std::span<const Part> groups,
                        const HbalSettings& settings, Output& output) {
  constexpr std::size_t kMost = 10;
  const Cluster& cluster = snapshot.cluster;
  const State& state = snapshot.state;
  std::vector<InstanceAtPlace> all;
  std::vector<std::string> answers;
  for (const Part& part : groups) {
    const auto found = explain_group(cluster, state, part, settings.request.options, kMost);
    append_all(all, found);
    std::string& answer = answers.emplace_back(group_explanation_text(cluster, state, part, found));
    if (starts_with_repair(snapshot, part) || output.json()) continue;

    // Without this, a single forbidden move would look like the way to a better score.
    const BalanceResult plan = balance(cluster, state, part, settings.request.options);
    answer.insert(
        answer.find('\n') + 1,
        plan.steps.empty()
            ? "The default plan moves nothing. --minimize=data also tries exchanges of instances.\n"
            : fmt::format("The default plan reaches {} with allowed moves alone.\n",
                          fixed(plan.score_after, 4)));
  }
  const std::string names =
      joined(groups, ", ", [&](const Part& part) { return cluster[part.group].name; });
  return say_place(snapshot, settings, "group", names, join(answers, "\n"), all, output);
}

OrExit<void> say_instance(const Snapshot& snapshot, const Part& part, InstanceId id,
                          const HbalSettings& settings, Output& output) {
  Explanation explanation =
      explain(snapshot.cluster, snapshot.state, part, settings.request.options, id);
  if (!output.json()) add_fate(snapshot, part, settings.request.options, explanation);
  output.say(fitted(settings.output.verbosity > 1
                        ? explanation_text(snapshot.cluster, explanation)
                        : explanation_summary(snapshot.cluster, explanation)));
  OutputSettings how = settings.output;
  if (output.json() || how.format == Format::Brief) {
    output.document(output.json() ? document(snapshot.cluster, explanation)
                                  : fitted(explanation_summary(snapshot.cluster, explanation)));
    how.format = Format::Text;
  }
  return deliver_document(
      explanation_document(started_document(snapshot, settings), snapshot.cluster, explanation),
      [&] { return explanation_page(snapshot, explanation); }, how, output);
}

}  // namespace

OrExit<void> explain_subject(const Snapshot& snapshot, std::span<const Part> groups,
                             const HbalSettings& settings, Output& output) {
  assert(!groups.empty());
  const Cluster& cluster = snapshot.cluster;
  const std::string& text = *settings.tool.explained_instance;
  const auto index = resolve_name(cluster.instances, text);
  const auto node = explained_node(cluster, text);
  for (const Part& part : groups) {
    if (index && contains(part.instances, InstanceId(*index)))
      return say_instance(snapshot, part, InstanceId(*index), settings, output);
    if (node && contains(part.nodes, *node))
      return say_node(snapshot, part, *node, settings, output);
  }
  const Group& first = cluster[groups.front().group];
  if (text == "group" || is_explained_group(first, text))
    return say_groups(snapshot, groups, settings, output);

  std::string hint = near_name(text, cluster.instances);
  if (hint.empty() && !index) hint = near_name(text, cluster.nodes);
  return std::unexpected(output.fail_at(
      Error{fmt::format("option --explain: {}: no such instance or node{}{}", quoted(text),
                        groups.size() == 1 ? " in group " + first.name : "", hint),
            {},
            Fault::Input}));
}

namespace {

using report::Document;
using report::Finding;

std::string verdict(const Explanation& explanation, std::size_t index) {
  const ExplainedMove& move = explanation.moves[index];
  if (move.refusal)
    return move.blockers.texts.size() > 1 ? join(move.blockers.texts, "; ") : move.why;
  if (!(*move.score < explanation.score)) return "allowed, no gain";
  return index == explanation.best_legal ? "allowed, best" : "allowed";
}

Finding forbidden_finding(const Cluster& cluster, const Explanation& explanation) {
  const ExplainedMove& best = explanation.moves[*explanation.best_forbidden];
  Finding finding;
  finding.severity = report::Severity::Warning;
  finding.code = "best-forbidden-move";
  finding.text =
      fmt::format("the best forbidden move is {}{}: {}", moves_text(cluster, best.move, best.after),
                  best.score ? ", with score " + fixed(*best.score, 2) : "",
                  verdict(explanation, *explanation.best_forbidden));
  finding.subject.set("instance", cluster[explanation.instance].name);
  if (explanation.change) {
    finding.action = explanation.change->text;
    for (const std::string& command : explanation.change->commands)
      finding.action += "; gnt-instance " + command;
  } else if (best.blockers.is_all && !best.blockers.changes.empty()) {
    finding.action =
        (best.blockers.changes.size() > 1 ? "all of: " : "") + join(best.blockers.changes, "; ");
  } else {
    finding.action = "no change was found that allows the move";
  }
  return finding;
}

}  // namespace

Document explanation_document(Document started, const Cluster& cluster,
                              const Explanation& explanation) {
  Document document = std::move(started);
  const Instance& instance = cluster[explanation.instance];
  document.summary.set("instance", instance.name)
      .set("disk_template", text_of(instance.disk_template))
      .set("primary", name_of(cluster, explanation.placement.primary))
      .set("score", explanation.score);
  for (const std::string& obstacle : explanation.obstacles) {
    Finding finding;
    finding.severity = report::Severity::Note;
    finding.code = "obstacle";
    finding.text = obstacle;
    document.findings.push_back(std::move(finding));
  }
  if (explanation.best_forbidden)
    document.findings.push_back(forbidden_finding(cluster, explanation));
  report::DataTable table{
      "moves", {"moves", "primary", "secondary", "copied_bytes", "score", "verdict"}, {}};
  for (std::size_t i = 0; i < explanation.moves.size(); ++i) {
    const ExplainedMove& move = explanation.moves[i];
    table.rows.push_back({moves_text(cluster, move.move, move.after),
                          name_of(cluster, move.after.primary),
                          name_of(cluster, move.after.secondary), move.copied_mib * kBytesPerMib,
                          move.score ? Value(*move.score) : Value(), verdict(explanation, i)});
  }
  document.tables.push_back(std::move(table));
  return document;
}

report::DocumentPage explanation_page(const Snapshot& snapshot, const Explanation& explanation) {
  report::DocumentPage page;
  page.headline = explanation_headline(snapshot.cluster, explanation);
  page.no_findings = "Every move is allowed.";
  page.nodes = nodes_at_a_glance(snapshot, snapshot.cluster, snapshot.state);
  return page;
}

}  // namespace ballast::ganeti::cli
