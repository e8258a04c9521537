// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/overview.hpp"

#include <fmt/format.h>
#include <range/v3/view/filter.hpp>

#include <algorithm>
#include <array>
#include <cassert>
#include <tuple>

#include "ballast/core/collect.hpp"
#include "ballast/core/file.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/plan/changes.hpp"
#include "ballast/report/formats.hpp"
#include "ballast/report/summary.hpp"
#include "core/terminal_layout.hpp"
#include "kubectl/acceptance.hpp"
#include "kubectl/comparison.hpp"
#include "operators/cli/metrics_file.hpp"
#include "operators/cli/planner.hpp"
#include "report/checks.hpp"

namespace ballast::kubectl {
namespace {

using cli::PlanFormat;

constexpr const char* kNoChanges = "No changes.";
constexpr std::size_t kMostEntries = 20;

/// In the order of Rank. They include the verdicts of plans and of health reports.
constexpr auto kRankWords = std::to_array<std::string_view>(
    {"error", "deleted", "may-be-deleted", "blocked", "unsafe", "unhealthy", "caution", "unchecked",
     "existing-problem", "drift", "no-danger", "safe", "unchanged", "healthy"});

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
  if (!row.plan || row.plan->steps.empty() || options.is_offline) return false;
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
    if (growing.size() < 2 || !row->plan || !row->is_touched) continue;
    row->plan->assumptions.push_back(
        {"A-SHARED-CAPACITY", fmt::format("the nodes can also hold the new or larger pods of {}",
                                          counted(growing.size() - 1, "other cluster"))});
    judge(*row, *row->plan);
    if (cli::fails(*row->plan, options.fail_on)) row->status = cli::kBlocked;
  }
}

/// The exit status of a row that no planner has judged.
int status_of(const Options& options, Rank rank) {
  const Rank limit = options.fail_on == cli::FailOn::Danger ? Rank::Unhealthy : Rank::Unchecked;
  if (options.fail_on != cli::FailOn::Nothing && rank <= limit) return cli::kBlocked;
  return options.detailed_exit_code && rank <= Rank::Caution ? cli::kHasChanges : cli::kDone;
}

/// What the change does not touch is reported, and cannot fail it.
void excuse(Row& row) {
  row.status = cli::kDone;
  const bool has_steps = row.plan && !row.plan->steps.empty();
  const auto* kept =
      row.plan ? find_by(row.plan->assumptions, "A-CHART-DRIFT", &plan::CodedText::code) : nullptr;
  if (row.rank == Rank::Error) {
    row.rank = Rank::Unchecked;
  } else if (row.rank <= Rank::Caution || row.rank == Rank::ExistingProblem) {
    row.rank = Rank::ExistingProblem;
  } else if (has_steps || (row.plan && row.plan->result == plan::Outcome::Changes)) {
    row.rank = Rank::Drift;
  } else if (kept != nullptr) {
    row.rank = Rank::Drift;
    row.summary = kept->text + ".";
    row.needs_attention = true;
  } else if (row.plan) {
    // Only a query that failed could hide drift. The other doubts concern an edit, and there is
    // none.
    row.needs_attention = contains(row.plan->assumptions, "A-QUERY-FAILED", &plan::CodedText::code);
    if (!row.needs_attention)
      std::tie(row.rank, row.summary) = std::pair(Rank::Unchanged, kNoChanges);
  }
  if (row.rank != Rank::Unchanged) row.summary.insert(0, "Not part of this change. ");
}

std::string acceptance_of(const Row& row, std::string_view finding) {
  return acceptance(row.name_space, row.cluster, finding);
}

/// Sorts the findings of a row into the accepted ones and the rest.
void apply_acceptances(const Options& options, Row& row) {
  using report::Level;
  std::vector<NamedFinding> findings;
  if (row.plan) findings = named_findings(*row.plan);
  if (findings.empty()) {
    if (row.rank > Rank::Unchecked || row.rank == Rank::Unhealthy) return;
    findings.push_back({Level::Blocked, {word_of(row.rank)}});
    // The same acceptance must work with and without cluster access.
    if (row.rank == Rank::MayBeDeleted) findings.back().names.push_back(word_of(Rank::Deleted));
  }
  const Level failing = options.fail_on == cli::FailOn::Nothing  ? Level::Blocked
                        : options.fail_on == cli::FailOn::Danger ? Level::Unsafe
                                                                 : Level::Unchecked;
  const auto is_accepted = [&](const std::string& name) {
    return contains(options.accepted, acceptance_of(row, name));
  };
  for (const NamedFinding& finding : findings) {
    for (const std::string& name : finding.names | ranges::views::filter(is_accepted))
      append_once(row.accepted, name);
    if (finding.level >= std::min(failing, findings.front().level) &&
        std::ranges::none_of(finding.names, is_accepted))
      append_once(row.unaccepted, finding.names.front());
  }
  if (row.unaccepted.empty())
    row.status = options.detailed_exit_code ? cli::kHasChanges : cli::kDone;
}

/// Applies --previous and --accept to the verdict and the status of the row.
void settle(const Options& options, Row& row) {
  if (!row.is_touched) return excuse(row);
  apply_acceptances(options, row);
  if (options.compares() && options.detailed_exit_code && row.needs_attention &&
      row.status == cli::kDone)
    row.status = cli::kHasChanges;
}

std::string verdict_label(const Row& row) {
  if (row.accepted.empty()) return word_of(row.rank);
  return word_of(row.rank) + (row.accepted.back() == kSchemaFinding ? " (schema accepted)"
                              : row.unaccepted.empty()              ? " (accepted)"
                                                                    : " (partly accepted)");
}

/// Names the entries of --accept that match nothing. Empty if there are none.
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

/// What the reader must know about the whole table.
Words notes_on(const Options& options, const std::vector<Row>& rows) {
  Words notes;
  Words failing;
  for (const Row& row : rows) {
    const auto* premise = row.plan && row.is_touched
                              ? find_by(row.plan->assumptions, kPremise, &plan::CodedText::code)
                              : nullptr;
    if (premise != nullptr) append_once(notes, fmt::format("Assumed: {}.", premise->text));
    if ((!options.compares() && options.accepted.empty()) || row.status != cli::kBlocked ||
        row.cluster == "-")
      continue;
    for (const std::string& name : row.unaccepted) failing.push_back(acceptance_of(row, name));
  }
  if (!failing.empty())
    notes.push_back(
        fmt::format("If the change is intended, accept {}.", listed(failing, kMostEntries)));
  if (std::string note = unused_note(options, rows); !note.empty())
    notes.push_back(std::move(note));
  return notes;
}

std::string headline_of(const Options& options, const std::vector<Row>& rows) {
  const std::string nodes = options.drained_text();
  if (rows.empty() && options.compares())
    return "Neither revision has a TiDB or FoundationDB cluster.";
  if (rows.empty()) {
    return fmt::format(
        "No TiDB or FoundationDB pod {}runs on {}.",
        options.reads_all_namespaces() ? "" : "of the namespace " + options.name_space + " ",
        nodes);
  }
  std::map<std::pair<Rank, std::string>, int> counts;
  for (const Row& row : rows) ++counts[{row.rank, verdict_label(row)}];
  const auto count_text = [](const auto& one) {
    return fmt::format("{} {}", one.second, one.first.second);
  };
  const bool are_clusters = std::ranges::all_of(rows, &Row::is_cluster);
  return fmt::format("{}{}: {}.", counted(rows.size(), are_clusters ? "cluster" : "result"),
                     nodes.empty() ? "" : " on " + nodes, joined(counts, ", ", count_text));
}

report::Document overview_document(const Options& options, const std::vector<Row>& rows) {
  const bool is_json = options.format == PlanFormat::Json;
  report::DataTable table{"clusters", {"namespace", "cluster", "verdict", "summary"}, {}};
  if (is_json) append_all(table.columns, Words{"exit_status", "document", "touched", "accepted"});
  for (const Row& row : rows) {
    ValueList& cells = table.rows.emplace_back(
        ValueList{row.name_space, row.cluster, is_json ? word_of(row.rank) : verdict_label(row),
                  row.summary});
    if (!is_json) continue;
    cells.emplace_back(row.status);
    cells.push_back(row.plan ? parsed(report::plan_to_json(*row.plan)).to_value() : row.report);
    cells.emplace_back(row.is_touched);
    cells.push_back(value_list(row.accepted));
  }
  report::Document document;
  document.tool = kTool;
  document.options.set("subcommand", options.command);
  document.summary = is_json ? Value::map().set("clusters", rows.size()) : Value();
  document.tables.push_back(std::move(table));
  return document;
}

std::string table_text(const std::vector<Row>& rows, bool is_for_scripts) {
  if (rows.empty()) return "";
  std::vector<Words> lines{{"NAMESPACE", "CLUSTER", "VERDICT", "SUMMARY"}};
  for (const Row& row : rows) {
    lines.push_back({row.name_space.empty() ? "-" : visible(row.name_space), visible(row.cluster),
                     verdict_label(row), visible(row.summary)});
  }
  return "\n" + (is_for_scripts ? aligned_columns(lines) : fitted_columns(lines));
}

/// The plans that the table does not replace, each below a heading.
std::string plans_text(const Options& options, const std::vector<Row>& rows) {
  std::string text;
  for (const Row& row : rows) {
    if (!row.plan || (!(row.needs_attention && row.is_touched) && !options.style.verbose)) continue;
    std::string title = visible((row.name_space.empty() ? "" : row.name_space + " ") + row.cluster);
    std::ranges::replace(title, '`', '\'');
    text += options.format == PlanFormat::Markdown ? fmt::format("\n## `{}`\n\n", title)
                                                   : fmt::format("\n=== {} ===\n", title);
    text += cli::display_plan(*row.plan, options.format, options.style);
  }
  return text;
}

std::string overview_text(const Options& options, const std::vector<Row>& rows) {
  const std::string headline = headline_of(options, rows);
  const Words notes = notes_on(options, rows);
  const std::string head = headline + "\n" + joined(notes, "", [](const std::string& note) {
                             return visible(note) + "\n";
                           });
  if (options.format == PlanFormat::Brief) return head + table_text(rows, true);
  std::string plans = options.format == PlanFormat::Json ? "" : plans_text(options, rows);
  const std::string advice = options.command != "drain" || plans.empty()
                                 ? ""
                                 : "\nCordon all nodes first. Run kubectl drain only when every "
                                   "cluster is ready for it.\n";
  if (options.format == PlanFormat::Text)
    return fitted(head) + table_text(rows, false) + plans + fitted(advice);
  plans += advice;
  const std::string text = cli::render_document(overview_document(options, rows),
                                                {headline, join(notes, " "), {}}, options.format);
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
  return operators::replace_metrics(file, operators::MetricSet::Health, metrics);
}

}  // namespace

Row error_row(const Capture& capture, std::string message) {
  std::ranges::replace(message, '\n', ' ');
  return {capture.index.name_space, capture.label(), Rank::Error, std::move(message)};
}

Row unplanned_row(const Options& options, const Capture& capture, const Unplanned& result) {
  return {capture.index.name_space, capture.label(), result.rank, result.summary,
          status_of(options, result.rank)};
}

Row input_row(std::string message) {
  Row row{"", "-", Rank::Error, std::move(message)};
  row.is_cluster = false;
  return row;
}

std::vector<Row> input_rows(const Options& options, const Input& input) {
  std::vector<Row> rows;
  const auto add = [&](std::string name_space, std::string name, Rank rank,
                       std::string summary) -> Row& {
    Row& row = rows.emplace_back(input_row(std::move(summary)));
    row.name_space = std::move(name_space);
    if (!name.empty()) row.cluster = std::move(name);
    row.rank = rank;
    if (rank != Rank::Error) row.status = status_of(options, rank);
    return row;
  };
  const auto added = new_unreadable(input.head, input.base);
  for (const Unreadable& one : input.head.unreadable)
    add(one.name_space, one.name, Rank::Error, to_string(one.error)).is_touched =
        contains(added, &one);
  for (const Unreadable* one : new_unreadable(input.base, input.head)) {
    // An object with a misspelled kind was never deployed.
    if (!one->name.empty()) continue;
    const auto names = [&](std::string_view word) {
      return one->text.find(word) != std::string::npos;
    };
    const bool is_cluster = std::ranges::any_of(kClusterKinds, [&](const ClusterKind& kind) {
      return names(kind.owner == Operator::TidbV2 ? kind.group : kind.kind);
    });
    const bool is_repaired =
        !added.empty() || std::ranges::any_of(input.head.manifests, [&](const Manifest& manifest) {
          return names(object_name(manifest.object)) &&
                 !contains(input.base.manifests, qualified_name(manifest.object),
                           [](const Manifest& old) { return qualified_name(old.object); });
        });
    if (is_cluster && !is_repaired) {
      add("", "", Rank::MayBeDeleted,
          "The change removes a document that may describe a running cluster. Repair it first, in "
          "a "
          "change of its own: " +
              to_string(one->error));
      continue;
    }
    add("", "", Rank::Unchecked,
        "Not compared: the base revision cannot be read at " + to_string(one->error));
  }
  Words skipped = input.head.skipped;
  append_all(skipped, input.base.skipped);
  if (options.compares() && !skipped.empty())
    add("", "", Rank::Unchecked,
        fmt::format("Not read: {}. Add -R to include subdirectories.", listed(skipped)));
  // The live objects of all namespaces show which deployers have clusters.
  if (!options.compares() || (options.all_namespaces && !options.is_offline)) return rows;
  Words unchanged;
  for (const auto& [deployer, change] : deployer_changes(input)) {
    const doc::Tree& object = deployer->object;
    if (change == Change::None) {
      unchanged.push_back(qualified_name(object));
      continue;
    }
    add(object_namespace(object), qualified_name(object), Rank::Unchecked,
        change == Change::Removed
            ? "Not planned: the change removes this deployer, which may delete the clusters that "
              "it deploys."
            : "Not planned: this deployer is new or changed, and is not rendered. If it deploys a "
              "cluster, add its manifests to both revisions.");
  }
  if (unchanged.empty() || !options.is_offline) return rows;
  Row& rest = add("", "", Rank::Unchecked,
                  fmt::format("What {} {} is not rendered.", listed(unchanged),
                              of_count(unchanged.size(), "deploys", "deploy")));
  rest.is_touched = rest.needs_attention = false;
  return rows;
}

Row plan_row(const Capture& capture, const std::string& json, int status, bool is_quiet) {
  auto read = report::plan_from_json(json, "");
  if (!read) return planner_error_row(capture, parsed(json));
  Row row{capture.index.name_space, capture.label(), Rank::Unchanged, kNoChanges, status};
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
    texts[health].push_back(finding.text);
    row.needs_attention = row.needs_attention || report::needs_attention(finding);
  }
  texts[report::Health::Healthy] = {"No problems were found."};
  const auto& [health, worst] = *texts.rbegin();
  row.rank = rank_named(report::health_word(health));
  row.summary =
      (health == report::Health::Unchecked ? "Assumed or not checked: " : "") + listed(worst, 2);
  row.status = status_of(options, row.rank);
  row.report = document.to_value();
  return row;
}

bool may_lack_nodes(const Capture& capture, const Row& row) {
  if (row.rank == Rank::Error) return true;
  // Of the two health reports, only that of hfdb simulates the operator.
  if (!row.plan) return capture.kind->owner == Operator::Fdb && row.rank == Rank::Unhealthy;
  const auto is_doubt = [](const plan::CodedText& one) { return one.code == "A-SCHEDULER-CHOICE"; };
  return std::ranges::any_of(row.plan->assumptions, is_doubt) ||
         contains(row.plan->warnings, "zones-unchecked", &plan::Warning::code) ||
         std::ranges::any_of(report::checks_of(*row.plan), [](const report::Check& check) {
           return check.result == report::CheckResult::Failed && !check.is_preexisting &&
                  check.code != "settings";
         });
}

int present_overview(const Options& options, std::vector<Row> rows, cli::Streams& streams) {
  flag_shared_capacity(options, rows);
  for (Row& row : rows) settle(options, row);
  std::ranges::stable_sort(
      rows, {}, [](const Row& row) { return std::tie(row.rank, row.name_space, row.cluster); });
  for (const Row& row : rows) {
    if (row.rank != Rank::Error) continue;
    const std::string subject = row.is_cluster
                                    ? fmt::format("{}{}{}: ", row.name_space,
                                                  row.name_space.empty() ? "" : " ", row.cluster)
                                    : "";
    streams.err(visible(fmt::format("{}: {}{}", kTool, subject, row.summary)) + "\n");
  }
  if (const std::string note = unused_note(options, rows);
      !note.empty() && options.format == PlanFormat::Json)
    streams.err(fmt::format("{}: warning: {}\n", kTool, visible(note)));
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
