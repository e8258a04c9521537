// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/overview.hpp"

#include <fmt/format.h>
#include <range/v3/view/filter.hpp>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <functional>
#include <tuple>

#include "core/collect.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kubectl/gate/acceptance.hpp"
#include "kubectl/gate/comparison.hpp"
#include "operators/cli/metrics_file.hpp"
#include "report/formats.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"

namespace ballast::kubectl {
namespace {

using report::Level;

constexpr const char* kNoChanges = "No changes.";

/// The assumption that a deployment keeps live values that differ from the manifests, if any.
const CodedText* kept_values(const plan::Plan& plan) {
  return find_by(plan.assumptions, "A-CHART-DRIFT", &CodedText::code);
}

void replace_result(Row& row, RowVerdict verdict, std::string summary, Lead lead = Lead::None) {
  row.verdict = verdict;
  row.summary = std::move(summary);
  row.lead = lead;
}

/// What the change does not touch is reported, and cannot fail it.
void excuse(Row& row) {
  const Level level = row.verdict.level;
  if (row.verdict == kErrorRow) {
    row.verdict = {Level::Unchecked};
  } else if (level >= Level::Caution || level == Level::ExistingProblem) {
    row.verdict = {Level::ExistingProblem};
  } else if (!row.plan) {
    return;
  } else if (!row.plan->steps.empty() || row.plan->result == plan::Outcome::Changes) {
    row.verdict = kDrift;
  } else if (kept_values(*row.plan) != nullptr) {
    replace_result(row, kDrift, "", Lead::KeptValues);
    row.needs_attention = true;
  } else {
    // Only a query that failed could hide drift. The other doubts concern an edit, and there is
    // none.
    row.needs_attention = contains(row.plan->assumptions, "A-QUERY-FAILED", &CodedText::code);
    if (!row.needs_attention) replace_result(row, {Level::Unchanged}, kNoChanges);
  }
}

/// Sorts the findings of a row into the accepted ones and the rest. Returns whether it has
/// findings, and all that matter are accepted.
bool apply_acceptances(const Options& options, Row& row) {
  std::vector<NamedFinding> findings;
  if (row.plan) findings = named_findings(*row.plan);
  if (findings.empty()) {
    const bool is_unhealthy = row.verdict == RowVerdict{Level::Unsafe, Cause::Health};
    if (row.verdict.level < Level::Unchecked || is_unhealthy) return false;
    findings.push_back({Level::Blocked, {row.verdict.word()}});
    // The same acceptance must work with and without cluster access.
    if (row.verdict == kMayBeDeleted) findings.back().names.push_back(kDeleted.word());
  }
  const cli::ExitPolicy policy = options.planners.policy(row.kind);
  const auto is_accepted = [&](const std::string& name) {
    return contains(options.accepted, acceptance_of(row, name));
  };
  for (const NamedFinding& finding : findings) {
    for (const std::string& name : finding.names | ranges::views::filter(is_accepted))
      append_once(row.accepted, name);
    if ((policy.rejects(finding.level) || finding.level >= findings.front().level) &&
        std::ranges::none_of(finding.names, is_accepted))
      append_once(row.unaccepted, finding.names.front());
  }
  return row.unaccepted.empty();
}

cli::Standing standing_of(const Options& options, const Row& row, bool is_accepted) {
  if (!row.is_touched) return {};
  if (row.verdict == kErrorRow) return {.is_error = true};
  if (is_accepted) return {.has_work = true};

  const Level level = row.verdict.level;
  cli::Standing standing{.level = level, .has_work = level >= Level::Caution};
  if (row.plan) standing = cli::standing_of(*row.plan);
  // In a comparison, a change that concerns a database counts even without steps.
  if (options.compares() && row.needs_attention && row.is_change) standing.has_work = true;
  return standing;
}

Status write_metrics(const Options& options, const std::string& file,
                     const std::vector<Row>& rows) {
  report::Metrics metrics;
  for (const Row& row : rows) {
    if (!options.planners.metrics_files(row.kind).contains(file)) continue;
    const report::Labels cluster{{"namespace", row.name_space},
                                 {"cluster", row.cluster.substr(row.cluster.find('/') + 1)},
                                 {"kind", row.cluster.substr(0, row.cluster.find('/'))}};
    operators::add_health_metric(cluster, row.verdict.word(), metrics);
    if (row.report)
      operators::add_cluster_metrics(cluster, *row.report, row.needs_attention, metrics);
  }
  return operators::replace_metrics(file, operators::MetricSet::Health, metrics);
}

/// Whether a person reads both the output and standard error on a terminal.
bool is_read_beside_errors(const Options& options, const cli::Streams& streams) {
  return options.output.format != Format::Json && !streams.file() && ::isatty(STDOUT_FILENO) == 1 &&
         streams.is_err_a_terminal();
}

void report_error(const Row& row, cli::Streams& streams) {
  const std::string subject =
      row.is_cluster
          ? fmt::format("{}{}{}: ", row.name_space, row.name_space.empty() ? "" : " ", row.cluster)
          : "";
  streams.err(visible(fmt::format("{}: {}{}", kTool, subject, row.summary)) + "\n");
}

}  // namespace

Row error_row(const Capture& capture, std::string message) {
  std::ranges::replace(message, '\n', ' ');
  return {capture.index.name_space, capture.label(), kErrorRow, std::move(message)};
}

Row unplanned_row(const Capture& capture, const Unplanned& result) {
  Row row{capture.index.name_space, capture.label(), result.verdict, result.summary};
  for (const plan::Warning& one : capture.findings) {
    if (result.verdict == kDeleted) break;
    row.summary += " " + one.text;
    if (one.severity == plan::Severity::Danger)
      row.verdict.level = std::max(row.verdict.level, Level::Unsafe);
  }
  return row;
}

Row input_row(std::string message) {
  Row row{"", "-", kErrorRow, std::move(message)};
  row.is_cluster = false;
  return row;
}

std::vector<Row> input_rows(const Options& options, const Input& input) {
  std::vector<Row> rows;
  const auto add = [&](std::string name_space, std::string name, RowVerdict verdict,
                       std::string summary) -> Row& {
    Row& row = rows.emplace_back(input_row(std::move(summary)));
    row.name_space = std::move(name_space);
    if (!name.empty()) row.cluster = std::move(name);
    row.verdict = verdict;
    return row;
  };
  const auto added = new_unreadable(input.head, input.base);
  for (const Unreadable& one : input.head.unreadable) {
    Row& row = add(one.name_space, one.name, kErrorRow, to_string(one.error));
    row.is_touched = contains(added, &one);
  }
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
      add("", "", kMayBeDeleted,
          "The change removes a document that may describe a running cluster. Repair it first, in "
          "a "
          "change of its own: " +
              to_string(one->error));
      continue;
    }
    add("", "", {Level::Unchecked},
        "Not compared: the base revision cannot be read at " + to_string(one->error));
  }

  using Weight = repo::Gap::Weight;
  for (const repo::Gap& gap : input.reading->gaps) {
    constexpr std::array kVerdicts{kErrorRow, kMayBeDeleted, kNotRead,
                                   RowVerdict{Level::Unchecked}};
    Row& row =
        add(gap.name_space, gap.name,
            kVerdicts.at(static_cast<std::size_t>(std::min(gap.weight, Weight::Review))), gap.text);
    row.is_change = row.needs_attention = gap.weight < Weight::Unrelated;
    row.is_touched = gap.weight != Weight::Untouched;
  }

  // Only a complete rendering may be said to change no database. JSON has no such sentence.
  const auto& incomplete = input.reading->head.incomplete;
  const auto is_of_database = [](const repo::ObjectChange& one) {
    return is_database(one.latest());
  };
  if (options.compares() && rows.empty() && !incomplete.empty() && !options.wants_one_cluster() &&
      options.output.format != Format::Json &&
      std::ranges::none_of(input.reading->changes, is_of_database)) {
    const Words omitted = mapped(incomplete.front().origin.omissions, &repo::Omission::what);
    Row& row = add("", "input/omitted", {Level::Unchecked},
                   fmt::format("A database was rendered without {}.", listed(omitted)));
    row.is_change = row.needs_attention = row.is_touched = false;
  }
  return rows;
}

Row no_database_row(const Options& options, const repo::Reading& reading) {
  Row row = input_row(
      "Not checked: neither revision has a readable TiDB or FoundationDB cluster. If another tool "
      "generates the manifests, give its output with -f and --previous.");
  // A gate that was pointed at the wrong input would pass every change. With cluster access, the
  // live objects have shown that the deployers in the input have no database.
  const auto is_deployer = [](const repo::Document& one) { return repo::is_deployer(one.object); };
  const bool is_explained =
      reading.has_unrendered_database ||
      (!options.is_offline && std::ranges::any_of(reading.head.documents, is_deployer));
  row.verdict = options.names_inputs() && !is_explained ? kNotRead : RowVerdict{Level::Unchecked};
  row.is_change = false;
  return row;
}

Row plan_row(const Options& options, const Capture& capture, plan::Plan plan) {
  Row row{capture.index.name_space, capture.label(), {Level::Unchanged}, kNoChanges};
  const report::Review review = report::review_of(plan);

  row.needs_attention = operators::is_news(plan, review, options.planners.policy(capture.kind));
  if (row.needs_attention) {
    replace_result(row, {review.level}, "", Lead::Verdict);
    row.lacks_only_inputs = report::shown_level(review) == Level::NoDanger;
  }

  for (const plan::Warning& finding : capture.findings) row.summary += " " + finding.text;
  row.plan = std::move(plan);
  return row;
}

Row analysis_row(const Capture& capture, const operators::HealthReport& health) {
  const Level level = cli::standing_of(health.verdict().health()).level;
  Row row{capture.index.name_space, capture.label(), {level, Cause::Health}, short_report(health)};
  row.needs_attention = health.verdict().needs_attention();

  const operators::Progress& progress = health.progress;
  for (const Words* part : {&progress.change, &progress.done, &progress.now}) {
    if (!part->empty()) row.summary += (row.summary.ends_with('.') ? " " : "; ") + part->front();
  }
  row.report = health.document;
  return row;
}

std::string summary_of(const Options& options, const Row& row) {
  const bool is_excused =
      !row.is_touched && options.compares() && row.verdict.level != Level::Unchanged;
  std::string text = is_excused ? "Not part of this change. " : "";

  if (row.lead == Lead::KeptValues) text += kept_values(row.plan.value())->text + ".";
  if (row.lead == Lead::Verdict) {
    const report::Review review = report::review_of(row.plan.value());
    const report::Verdict verdict = report::lone_verdict(*row.plan, review);
    text += verdict.goal;
    // The overview states the premise once for all rows.
    if (review.level > Level::NoDanger) text += " " + verdict.assessment;
  }
  return text + row.summary;
}

int decide_rows(const Options& options, std::vector<Row>& rows) {
  for (Row& row : rows) {
    // Invalid defaults may have been meant to fail this row.
    const std::string error = options.planners.defaults_error(row.kind);
    if (!error.empty() && row.is_touched && row.verdict != kErrorRow)
      replace_result(row, kErrorRow, error);

    if (!row.is_touched) excuse(row);
    const bool is_accepted = row.is_touched && apply_acceptances(options, row);
    row.status =
        cli::exit_status(standing_of(options, row, is_accepted), options.planners.policy(row.kind));
  }
  return cli::worst_status(mapped(rows, &Row::status));
}

Status present_overview(const Options& options, std::vector<Row> rows, cli::Streams& streams) {
  std::ranges::stable_sort(rows, {}, [](const Row& row) {
    return std::make_tuple(row.verdict.position(), std::cref(row.name_space),
                           std::cref(row.cluster));
  });
  const auto is_news = [](const Row& row) {
    return row.needs_attention || row.status == cli::kBlocked;
  };
  const bool is_printed = !options.output.quiet_if_nothing || std::ranges::any_of(rows, is_news);

  // The overview has the errors too, but a person may not see it if it goes into a pipe or a file.
  const bool is_seen = is_printed && is_read_beside_errors(options, streams);
  for (const Row& row : rows) {
    if (row.verdict == kErrorRow && !(is_seen && is_shown(options, row)))
      report_error(row, streams);
  }
  if (const std::string note = unused_note(options, rows);
      !note.empty() && options.output.format == Format::Json)
    streams.err(fmt::format("{}: warning: {}\n", kTool, visible(note)));
  streams.keep_colour(options.output.style().colour);
  if (is_printed) streams.out(overview_text(options, rows));

  if (options.command != "analyze") return {};
  for (const std::string& file : options.planners.metrics_files(nullptr)) {
    if (Status written = write_metrics(options, file, rows); !written) return written;
  }
  return {};
}

}  // namespace ballast::kubectl
