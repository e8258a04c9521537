// SPDX-License-Identifier: BSD-2-Clause
// The output for several results, and the comment on a pull request.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "kubectl/gate/acceptance.hpp"
#include "kubectl/overview.hpp"
#include "report/formats.hpp"
#include "report/text/summary.hpp"
#include "report/text/text.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::kubectl {
namespace {

constexpr std::size_t kMostEntries = 20;

doc::Tree parsed(const std::string& json) {
  auto documents = doc::parse_json(json, "");
  return documents && documents->size() == 1 ? std::move(documents->front()) : doc::Tree();
}

bool is_for_people(const Options& options) {
  return options.output.format != Format::Json && options.output.format != Format::Brief;
}

/// People are not asked to review a plan that only lacks inputs.
RowVerdict shown_verdict(const Options& options, const Row& row) {
  const bool is_softened = is_for_people(options) &&
                           row.verdict.level == report::Level::Unchecked && row.lacks_only_inputs;
  return is_softened ? RowVerdict{report::Level::NoDanger} : row.verdict;
}

std::string row_verdict(const Options& options, const Row& row, bool has_reason = true) {
  const RowVerdict verdict = shown_verdict(options, row);
  std::string label(verdict.label());
  if (!has_reason) label = label.substr(0, label.find(':'));
  if (!is_for_people(options) || options.command == "analyze") label = verdict.word();
  return fmt::format("{}{}", label,
                     row.accepted.empty()                    ? ""
                     : row.accepted.back() == kSchemaFinding ? " (schema accepted)"
                     : row.unaccepted.empty()                ? " (accepted)"
                                                             : " (partly accepted)");
}

/// What the reader must know besides the rows.
Words notes_on(const Options& options, const std::vector<Row>& rows, bool has_table) {
  Words notes;
  Words failing;
  Words unread;
  for (const Row& row : rows) {
    const auto* premise = row.plan && row.is_touched && has_table
                              ? find_by(row.plan->assumptions, engine::kPremise, &CodedText::code)
                              : nullptr;
    if (premise != nullptr) append_once(notes, fmt::format("Assumed: {}.", premise->text));
    if (!row.is_cluster && !is_shown(options, row))
      append_once(row.cluster == "-" ? notes : unread,
                  row.cluster == "-" ? summary_of(options, row) : row.cluster);
    if (!has_table && !row.accepted.empty())
      notes.push_back(fmt::format("Accepted: {}.", listed(row.accepted, kMostEntries)));
    if ((!options.compares() && options.accepted.empty()) || row.status != cli::kBlocked ||
        row.cluster == "-")
      continue;
    for (const std::string& name : row.unaccepted) failing.push_back(acceptance_of(row, name));
  }
  if (!unread.empty()) notes.push_back(fmt::format("Not read (-v says why): {}.", listed(unread)));
  if (!failing.empty())
    notes.push_back(
        fmt::format("If the change is intended, accept {}.", listed(failing, kMostEntries)));
  if (std::string note = unused_note(options, rows); !note.empty())
    notes.push_back(std::move(note));
  return notes;
}

std::string headline_of(const Options& options, const std::vector<Row>& rows,
                        const std::vector<Row>& all) {
  const std::string nodes = options.drained_text();
  if (rows.empty() && options.compares()) {
    const auto is_about_all = [](const Row& row) { return !row.is_change && row.cluster == "-"; };
    if (std::ranges::any_of(all, is_about_all)) return "No database was found.";
    return std::ranges::all_of(all, &Row::is_cluster)
               ? "This revision changes no database."
               : "No change to a database was found, but some input was not read.";
  }
  if (rows.empty()) {
    return fmt::format(
        "No TiDB or FoundationDB pod {}runs on {}.",
        options.reads_all_namespaces() ? "" : "of the namespace " + options.name_space + " ",
        nodes);
  }
  std::set<std::pair<std::size_t, std::string>> ranked;
  std::map<std::string, int> counts;
  for (const Row& row : rows)
    ++counts[ranked
                 .emplace(shown_verdict(options, row).position(), row_verdict(options, row, false))
                 .first->second];
  Words parts;
  for (const auto& [position, label] : ranked) {
    const bool is_plural = counts[label] > 1 && label.starts_with("needs");
    append_once(parts, fmt::format("{} {}", counts[label],
                                   is_plural ? "need" + label.substr(label.find(' ')) : label));
  }
  const bool are_clusters = std::ranges::all_of(rows, &Row::is_cluster);
  return fmt::format("{}{}: {}.", counted(rows.size(), are_clusters ? "cluster" : "result"),
                     nodes.empty() ? "" : " on " + nodes, join(parts, ", "));
}

/// Whether nothing may start yet.
bool holds_back_all(const Row& row) {
  return row.is_touched && row.verdict.forbids_start() &&
         (row.accepted.empty() || !row.unaccepted.empty());
}

std::string closing_advice(const Options& options, const Row& worst) {
  const std::string nodes = options.drained_text();
  if (options.command == "analyze" || !holds_back_all(worst)) return "";
  return options.command == "drain" && !nodes.empty() ? " Do not drain " + nodes + "."
                                                      : " Do not go ahead.";
}

/// The worst verdict, for the last line. The rows above it may have left the screen.
std::string closing_verdict(const Options& options, const std::vector<Row>& rows) {
  const Row& worst = *std::ranges::min_element(rows, {}, [&](const Row& row) {
    return std::pair(!holds_back_all(row), shown_verdict(options, row).position());
  });
  const std::string label = row_verdict(options, worst, false);
  const auto has_label = [&](const Row& row) { return row_verdict(options, row, false) == label; };
  const Words names = filtered(rows, has_label, [](const Row& row) {
    return row.cluster == "-" ? "the input"
                              : (row.name_space.empty() ? "" : row.name_space + "/") + row.cluster;
  });
  const bool are_clusters = std::ranges::all_of(rows, &Row::is_cluster);
  return fmt::format("{}: {} of {} ({}).{}", capitalized(label), names.size(),
                     counted(rows.size(), are_clusters ? "cluster" : "result"), listed(names, 3),
                     closing_advice(options, worst));
}

plan::Plan without_start(plan::Plan plan) {
  plan.start_commands.clear();
  std::erase_if(plan.notes, [](const CodedText& note) {
    return report::has_trait(note.code, report::Trait::Instruction);
  });
  for (plan::Step& step : plan.steps) step.commands.clear();
  return plan;
}

report::Document overview_document(const Options& options, const std::vector<Row>& rows) {
  const bool is_json = options.output.format == Format::Json;
  report::DataTable table{"clusters", {"namespace", "cluster", "verdict", "summary"}, {}};
  if (is_json) append_all(table.columns, Words{"exit_status", "document", "touched", "accepted"});
  for (const Row& row : rows) {
    ValueList& cells = table.rows.emplace_back(ValueList{
        row.name_space, row.cluster, is_json ? row.verdict.word() : row_verdict(options, row),
        summary_of(options, row)});
    if (!is_json) continue;
    cells.emplace_back(row.status);
    cells.push_back(row.plan     ? parsed(report::plan_to_json(*row.plan)).to_value()
                    : row.report ? parsed(report::document_to_json(*row.report)).to_value()
                                 : Value());
    cells.emplace_back(row.is_touched);
    cells.push_back(value_list(row.accepted));
  }
  report::Document document;
  document.tool = kTool;
  document.options.set("subcommand", options.shows_progress ? "status" : options.command);
  document.summary = is_json ? Value::map().set("clusters", rows.size()) : Value();
  const auto position = [](const Row& row) { return row.verdict.position(); };
  if (is_json && !rows.empty())
    document.summary.set("verdict", std::ranges::min_element(rows, {}, position)->verdict.word());
  if (is_json || !rows.empty()) document.tables.push_back(std::move(table));
  return document;
}

std::string table_text(const Options& options, const std::vector<Row>& rows) {
  if (rows.empty()) return "";
  std::vector<Words> lines{{"NAMESPACE", "CLUSTER", "VERDICT", "SUMMARY"}};
  for (const Row& row : rows) {
    lines.push_back({row.name_space.empty() ? "-" : visible(row.name_space), visible(row.cluster),
                     row_verdict(options, row), visible(summary_of(options, row))});
  }
  return "\n" + (is_for_people(options) ? fitted_columns(lines) : aligned_columns(lines));
}

/// The plans and commands that the table does not replace, each below a heading.
std::string plans_text(const Options& options, const std::vector<Row>& rows, bool may_start) {
  std::string text;
  for (const Row& row : rows) {
    if (!row.plan || (!(row.needs_attention && row.is_touched) && !options.output.style().verbose))
      continue;
    std::string title = visible((row.name_space.empty() ? "" : row.name_space + " ") + row.cluster);
    std::ranges::replace(title, '`', '\'');
    text += options.output.format == Format::Markdown ? fmt::format("\n## `{}`\n\n", title)
                                                      : fmt::format("\n=== {} ===\n", title);
    text += cli::display_plan(
        may_start || options.command != "drain" ? *row.plan : without_start(*row.plan),
        options.output.format, options.output.style());
  }
  std::vector<Finding> findings;
  for (const Row& row : rows) {
    if (row.report) append_all(findings, row.report->findings);
  }
  const std::string commands = operators::budget_commands(findings);
  return commands.empty() || options.output.format != Format::Text ? text : text + "\n" + commands;
}

/// The change of one cluster needs no table.
std::string single_text(const Options& options, const Row& row, const Words& notes) {
  const bool is_markdown = options.output.format == Format::Markdown;
  const auto paragraph = [&](const std::string& text) {
    return is_markdown ? "\n" + report::escaped(text) + "\n" : fitted(visible(text) + "\n");
  };
  const std::string ending = joined(notes, "", paragraph);
  const std::string name = (row.name_space.empty() ? "" : row.name_space + "/") + row.cluster;
  if (!row.plan) {
    const std::string verdict = capitalized(row_verdict(options, row)) + ".";
    return is_markdown ? fmt::format("### {}\n\n**{}**\n{}{}", report::escaped(name), verdict,
                                     paragraph(summary_of(options, row)), ending)
                       : paragraph(name + ": " + summary_of(options, row)) + "\n" +
                             paragraph(verdict) + ending;
  }
  plan::Plan plan = *row.plan;
  if (const std::size_t at = name.find('@'); at != std::string::npos)
    plan.headline.insert(0, name.substr(at + 1) + ": ");
  const std::string text =
      cli::display_plan(plan, options.output.format, options.output.style()) + ending;
  return is_markdown && options.output.summary ? report::fit_to_comment(text) : text;
}

}  // namespace

bool is_shown(const Options& options, const Row& row) {
  if (!is_for_people(options) || !options.compares() || options.output.style().verbose) return true;
  return row.is_cluster ? row.verdict.level != report::Level::Unchanged
                        : row.is_touched && row.is_change;
}

std::string unused_note(const Options& options, const std::vector<Row>& rows) {
  Words unused = options.accepted;
  std::erase_if(unused, [&](const std::string& entry) {
    const std::string name = entry.substr(entry.rfind('=') + 1);
    return std::ranges::any_of(rows, [&](const Row& row) {
      return entry == acceptance_of(row, name) &&
             (contains(row.accepted, name) ||
              (row.is_touched && row.plan && mentions_finding(*row.plan, name)));
    });
  });
  for (std::string& entry : unused) entry += acceptance_hint(entry.substr(entry.rfind('=') + 1));
  return unused.empty() ? ""
                        : fmt::format("Accepted, but not found: {}.", listed(unused, kMostEntries));
}

std::string overview_text(const Options& options, const std::vector<Row>& all) {
  std::vector<Row> rows = filtered(all, [&](const Row& row) { return is_shown(options, row); });
  if (is_for_people(options) && options.compares()) {
    // A comment can be cut, so the changed databases come first.
    std::ranges::stable_sort(
        rows, {}, [](const Row& row) { return std::pair(!row.is_touched, !row.is_cluster); });
    if (rows.size() == 1 && rows.front().is_cluster && rows.front().is_touched)
      return single_text(options, rows.front(), notes_on(options, all, false));
  }
  const std::string headline = headline_of(options, rows, all);
  const Words notes = notes_on(options, all, true);
  const std::string head = headline + "\n" + joined(notes, "", [](const std::string& note) {
                             return visible(note) + "\n";
                           });
  if (options.output.format == Format::Brief) return head + table_text(options, rows);
  const bool may_start = std::ranges::none_of(rows, holds_back_all);
  const std::string plans =
      options.output.format == Format::Json ? "" : plans_text(options, rows, may_start);
  const std::string advice = options.command != "drain" || plans.empty() || !may_start
                                 ? ""
                                 : "\nCordon all nodes first. Run kubectl drain only when every "
                                   "cluster is ready for it.\n";
  const std::string closing = rows.size() > 1 ? visible(closing_verdict(options, rows)) : "";
  if (options.output.format == Format::Text)
    return fitted(head) + table_text(options, rows) + plans +
           fitted(advice + (closing.empty() ? "" : "\n" + closing + "\n"));
  const std::string text =
      cli::render_document(overview_document(options, rows), {headline, join(notes, " "), {}},
                           options.output.format) +
      plans + advice;
  const bool is_markdown = options.output.format == Format::Markdown;
  const std::string last =
      closing.empty() || !is_markdown ? "" : "\n**" + report::escaped(closing) + "**\n";
  // The last line counts toward the size of a comment, but must not be cut off.
  return (options.output.summary && is_markdown
              ? report::fit_to_comment(last + text).substr(last.size())
              : text) +
         last;
}

}  // namespace ballast::kubectl
