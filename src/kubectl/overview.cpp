// SPDX-License-Identifier: BSD-2-Clause
#include "overview.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <tuple>

#include "../operators/cli/health_report.hpp"
#include "../report/review.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/file.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/table.hpp"
#include "ballast/core/visible.hpp"
#include "ballast/core/words.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/plan/changed_fields.hpp"
#include "ballast/report/plan_json.hpp"
#include "ballast/report/summary.hpp"

namespace ballast::kubectl {
namespace {

using cli::PlanFormat;

/// In the order of Rank. They include the verdicts of plans and of health reports.
constexpr auto kRankWords = std::to_array<std::string_view>(
    {"error", "deleted", "may-be-deleted", "blocked", "unsafe", "unhealthy", "caution", "unchecked",
     "existing-problem", "safe", "unchanged", "healthy"});

std::string word_of(Rank rank) {
  return std::string(kRankWords.at(static_cast<std::size_t>(rank)));
}

Rank rank_named(std::string_view word) {
  const auto* found = std::ranges::find(kRankWords, word);
  assert(found != kRankWords.end());
  return static_cast<Rank>(found - kRankWords.begin());
}

doc::Tree parsed(const std::string& json) {
  auto documents = doc::parse_json(json, "");
  return documents && documents->size() == 1 ? std::move(documents->front()) : doc::Tree();
}

Row planner_error_row(const Capture& capture, const doc::Tree& document) {
  const std::string message = text_at(document, {"message"});
  return error_row(capture, message.empty() ? "the planner printed no result" : message);
}

/// Sets the rank and the summary of a plan that has steps or needs attention.
void judge(Row& row, const plan::Plan& plan) {
  const report::Review review = report::review_of(plan);
  const report::Verdict verdict = report::verdict_from(plan, review);
  row.rank = rank_named(report::verdict_word(review.level));
  row.needs_attention = true;
  row.summary = verdict.goal;
  if (verdict.safety != report::Safety::Safe) row.summary += " " + verdict.assessment;
}

bool takes_capacity(const Options& options, const Row& row) {
  if (!row.plan || row.plan->steps.empty()) return false;
  const auto is_resource = [](const plan::Change& change) {
    constexpr std::array kKeys{"requests", "limits", "resources", "nodeSelector", "affinity"};
    return std::ranges::any_of(
        kKeys, [&](const char* key) { return change.path.find(key) != std::string::npos; });
  };
  const plan::Totals& totals = row.plan->totals;
  const bool is_drain = options.command == "drain";
  return totals.added.value_or(0) > 0 || totals.replaced.value_or(0) > 0 ||
         (is_drain && totals.restarted.value_or(0) > 0) ||
         std::ranges::any_of(plan::changed_fields(*row.plan), is_resource);
}

/// Each cluster is planned alone, so two of them may count on the same free capacity.
void flag_shared_capacity(const Options& options, std::vector<Row>& rows) {
  const auto growing = filtered(
      rows, [&](const Row& row) { return takes_capacity(options, row); },
      [](Row& row) { return &row; });
  for (Row* row : growing) {
    if (growing.size() < 2 || !row->plan) continue;
    row->plan->assumptions.push_back(
        {"A-SHARED-CAPACITY", fmt::format("the nodes can also hold the new or larger pods of {}",
                                          counted(growing.size() - 1, "other cluster"))});
    judge(*row, *row->plan);
    if (cli::fails(*row->plan, options.fail_on)) row->status = cli::kBlocked;
  }
}

std::string headline_of(const Options& options, const std::vector<Row>& rows) {
  const std::string nodes = listed(options.nodes);
  if (rows.empty()) {
    return fmt::format(
        "No TiDB or FoundationDB pod {}runs on {}.",
        options.reads_all_namespaces() ? "" : "of the namespace " + options.name_space + " ",
        nodes);
  }
  std::map<Rank, int> counts;
  for (const Row& row : rows) ++counts[row.rank];
  const auto count_text = [](const auto& one) {
    return fmt::format("{} {}", one.second, word_of(one.first));
  };
  return fmt::format("{}{}: {}.", counted(rows.size(), "cluster"),
                     nodes.empty() ? "" : " on " + nodes, joined(counts, ", ", count_text));
}

report::Document overview_document(const Options& options, const std::vector<Row>& rows) {
  const bool is_json = options.format == PlanFormat::Json;
  report::DataTable table{"clusters", {"namespace", "cluster", "verdict", "summary"}, {}};
  if (is_json) append_all(table.columns, Words{"exit_status", "document"});
  for (const Row& row : rows) {
    ValueList& cells = table.rows.emplace_back(
        ValueList{row.name_space, row.cluster, word_of(row.rank), row.summary});
    if (!is_json) continue;
    cells.emplace_back(row.status);
    cells.push_back(row.plan ? parsed(report::plan_to_json(*row.plan)).to_value() : row.report);
  }
  report::Document document;
  document.tool = kTool;
  document.options.set("subcommand", options.command);
  document.summary = is_json ? Value::map().set("clusters", rows.size()) : Value();
  document.tables.push_back(std::move(table));
  return document;
}

std::string table_text(const std::vector<Row>& rows) {
  if (rows.empty()) return "";
  std::vector<Words> lines{{"NAMESPACE", "CLUSTER", "VERDICT", "SUMMARY"}};
  for (const Row& row : rows) {
    lines.push_back({row.name_space.empty() ? "-" : visible(row.name_space), visible(row.cluster),
                     word_of(row.rank), visible(row.summary)});
  }
  return "\n" + aligned_columns(lines);
}

/// The plans that the table does not replace, each below a heading.
std::string plans_text(const Options& options, const std::vector<Row>& rows) {
  std::string text;
  for (const Row& row : rows) {
    if (!row.plan || (!row.needs_attention && !options.style.verbose)) continue;
    const std::string title = visible(row.name_space + " " + row.cluster);
    text += options.format == PlanFormat::Markdown ? fmt::format("\n## `{}`\n\n", title)
                                                   : fmt::format("\n=== {} ===\n", title);
    text += cli::display_plan(*row.plan, options.format, options.style);
  }
  return text;
}

std::string overview_text(const Options& options, const std::vector<Row>& rows) {
  const std::string headline = headline_of(options, rows);
  if (options.format == PlanFormat::Brief) return headline + "\n" + table_text(rows);
  std::string plans = options.format == PlanFormat::Json ? "" : plans_text(options, rows);
  if (options.command == "drain" && !plans.empty())
    plans +=
        "\nCordon all nodes first. Run kubectl drain only when every cluster is ready for it.\n";
  if (options.format == PlanFormat::Text) return headline + "\n" + table_text(rows) + plans;
  const std::string text =
      cli::render_document(overview_document(options, rows), {headline, "", {}}, options.format);
  return options.style.summary && options.format == PlanFormat::Markdown
             ? report::fit_to_comment(text + plans)
             : text + plans;
}

Finding finding_in(const doc::Tree& finding) {
  const std::string word = text_at(finding, {"severity"});
  const Severity severity = word == "error"     ? Severity::Error
                            : word == "warning" ? Severity::Warning
                                                : Severity::Note;
  return {severity, text_at(finding, {"code"}), text_at(finding, {"text"})};
}

Status write_metrics(const std::string& file, const std::vector<Row>& rows) {
  report::Metrics metrics;
  for (const Row& row : rows) {
    const report::Labels cluster{{"namespace", row.name_space},
                                 {"cluster", row.cluster.substr(row.cluster.find('/') + 1)},
                                 {"kind", row.cluster.substr(0, row.cluster.find('/'))}};
    operators::add_health_metric(cluster, word_of(row.rank), metrics);
  }
  return write_file(file, metrics.text());
}

/// The exit status of a row that no planner has judged.
int status_of(const Options& options, Rank rank) {
  const Rank limit = options.fail_on == cli::FailOn::Danger ? Rank::Unhealthy : Rank::Unchecked;
  if (options.fail_on != cli::FailOn::Nothing && rank <= limit) return cli::kBlocked;
  return options.detailed_exit_code && rank <= Rank::Caution ? cli::kHasChanges : cli::kDone;
}

}  // namespace

Row error_row(const Capture& capture, std::string message) {
  std::ranges::replace(message, '\n', ' ');
  return {capture.index.name_space, capture.label(), Rank::Error, std::move(message)};
}

Row dropped_row(const Options& options, const Capture& capture) {
  const Tool tool = capture.omitted.front().tool;
  const Rank rank = is_helm(tool) ? Rank::Deleted : Rank::MayBeDeleted;
  const Words names = mapped(capture.omitted, &Omitted::name);
  return {capture.index.name_space, capture.label(), rank,
          fmt::format("The input lacks {}. {} deletes {} with all pods if {}.", listed(names),
                      title_of(tool), of_count(names.size(), "it", "them"),
                      is_helm(tool) ? "the input is the whole release" : "pruning is enabled"),
          status_of(options, rank)};
}

Row unrendered_row(const Options& options, const Capture& capture) {
  return {capture.index.name_space, capture.label(), Rank::Unchecked,
          fmt::format("Not planned: the input has {}, but not the manifests that it deploys. "
                      "Render them, and add them with -f.",
                      capture.deployer),
          status_of(options, Rank::Unchecked)};
}

Row plan_row(const Capture& capture, const std::string& json, int status, bool is_quiet) {
  auto read = report::plan_from_json(json, "");
  if (!read) return planner_error_row(capture, parsed(json));
  Row row{capture.index.name_space, capture.label(), Rank::Unchanged, "No changes.", status};
  row.needs_attention = false;
  if (!is_quiet) judge(row, read->plan);
  row.plan = std::move(read->plan);
  return row;
}

Row analysis_row(const Options& options, const Capture& capture, const std::string& json) {
  const doc::Tree document = parsed(json);
  if (text_at(document, {"kind"}) != "report") return planner_error_row(capture, document);
  Row row{capture.index.name_space, capture.label()};
  row.needs_attention = false;
  std::map<report::Health, Words> texts;
  for (const doc::Tree& item : doc::items_of(document.find("findings"))) {
    const Finding finding = finding_in(item);
    const report::Health health = report::health_of(finding);
    texts[health].push_back((health == report::Health::Unchecked ? "assumed: " : "") +
                            finding.text);
    row.needs_attention = row.needs_attention || report::needs_attention(finding);
  }
  texts[report::Health::Healthy] = {"No problems were found."};
  const auto& [health, worst] = *texts.rbegin();
  row.rank = rank_named(report::health_word(health));
  row.summary = listed(worst, 2);
  row.status = status_of(options, row.rank);
  row.report = document.to_value();
  return row;
}

int present_overview(const Options& options, std::vector<Row> rows, cli::Streams& streams) {
  flag_shared_capacity(options, rows);
  std::ranges::sort(rows, {},
                    [](const Row& row) { return std::tie(row.rank, row.name_space, row.cluster); });
  for (const Row& row : rows) {
    if (row.rank != Rank::Error) continue;
    streams.err(
        visible(fmt::format("{}: {} {}: {}", kTool, row.name_space, row.cluster, row.summary)) +
        "\n");
  }
  const auto is_news = [](const Row& row) {
    return row.needs_attention || row.status == cli::kBlocked;
  };
  if (!options.quiet_if_nothing || std::ranges::any_of(rows, is_news))
    streams.out(overview_text(options, rows));
  if (options.command == "analyze" && !options.metrics.empty()) {
    if (const Status written = write_metrics(options.metrics, rows); !written)
      return cli::report_failure(streams, kTool, written.error(), false);
  }
  for (const int status : {cli::kFailed, cli::kBlocked, cli::kHasChanges}) {
    if (contains(rows, status, &Row::status)) return status;
  }
  return cli::kDone;
}

}  // namespace ballast::kubectl
