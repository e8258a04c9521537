// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/cli/present.hpp"
#include "core/collect.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "fdb/cli/reports.hpp"
#include "fdb/cli/run.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "fdb/state/documents.hpp"
#include "report/text/text.hpp"
#include "report/verdict/checks.hpp"
#include <fmt/format.h>
#include <map>

namespace ballast::fdb {
namespace {

std::string spread_proposal() {
  return fmt::format(
      "Proposal: operator {} has no logical fault domains, and no field of its CRD assigns a "
      "process group to a domain. This report shows what an operator with faultDomain.distribution "
      "would do.",
      release_name(since::kNewest));
}

/// How the operator gets there, in a line.
std::string operator_text(const SpreadResponse& result, bool is_verbose) {
  std::string text = result.steps.empty() ? "The operator has nothing to do."
                                          : fmt::format("Plan: {} (--format brief lists them).",
                                                        counted(result.steps.size(), "step"));
  text += is_verbose ? "\n" : " -v lists the pods of each domain.\n";
  for (const TraceStep& step : result.steps) {
    if (step.action == Action::Blocked)
      text += fmt::format("blocked: {}{}{}\n", step.gate, step.observed.empty() ? "" : ": ",
                          step.observed);
  }
  return text;
}

/// The verdict, which says once that the feature is a proposal: as the thing to review if nothing
/// is worse, and otherwise in a line of its own.
std::string spread_verdict(const plan::Plan& plan) {
  report::Review review = report::review_of(plan);
  std::string text;
  if (review.level != report::Level::Unchecked ||
      !contains(review.checks, "proposal", &report::Check::cause)) {
    std::erase_if(review.checks,
                  [](const report::Check& check) { return check.cause == "proposal"; });
    text = spread_proposal() + "\n";
  }

  const report::Verdict verdict = report::verdict_from(plan, review);
  for (const std::string& detail : verdict.details) text += detail + "\n";
  return verdict.assessment.empty() ? text : text + verdict.assessment + "\n";
}

/// A status alone has no process groups, but its processes name theirs. A process outside
/// Kubernetes is its own group.
GroupTable table_of_processes(const Database& database) {
  std::map<std::string, GroupRow> rows;
  for (const ForeignProcess& other : database.foreign) {
    const Process& process = other.process;
    GroupRow& row = rows[other.group];
    row.id = other.group;
    row.process_class = process.process_class;
    row.domain = process.zone;
    if (!process.addresses.empty()) append_once(row.addresses, process.addresses.front().host);
    row.expected = ++row.reporting;
    add_known(row.stored_bytes, process.stored_bytes);
    if (process.is_coordinator) append_once(row.flags, "coordinator");
    if (process.is_excluded) append_once(row.flags, "excluded");
  }
  return {.rows = mapped(rows, [](const auto& entry) { return entry.second; }),
          .is_rebuilt = true,
          .disagreements = {},
          .not_recoverable = {"removal marks, conditions and the times of exclusions",
                              "processes that do not report to the database"}};
}

}  // namespace

engine::OrErrors<operators::OwnReport> groups_report(const LoadedCluster& cluster,
                                                     const operators::OutputOptions& settings) {
  const Loaded& loaded = cluster.loaded;
  const std::string& status_file = cluster.options.status_file;
  if (settings.format == Format::Shell)
    return operators::no_shell_form(kDatabase.program, "groups");
  const Given& given = loaded.snapshot.given;
  if (loaded.snapshot.groups.empty() && !given.pods && !given.volumes && !given.services &&
      !given.database)
    return engine::rejection(no_groups_error(cluster.inputs));

  const auto report_of = [&](const GroupTable& table) {
    return operators::OwnReport{render_answer(
        settings, with_remarks(groups_document(table, loaded.snapshot), loaded.snapshot),
        groups_to_text(table, loaded.snapshot))};
  };
  if (cluster.inputs.is_database_only()) {
    if (!status_file.empty())
      return operators::wrong_usage({"F017", "--write-status", "give the FoundationDBCluster too"});
    if (loaded.snapshot.database.foreign.empty())
      return engine::rejection({"F017", "-", "the status lists no process; run hfdb status on it"});
    return report_of(table_of_processes(loaded.snapshot.database));
  }

  World world = make_world(loaded.snapshot, loaded.snapshot.spec, cluster.options);
  update_status(world);
  if (!status_file.empty()) {
    const bool as_map = cluster.options.profile == Profile::Seed;
    const std::string text = doc::emit_yaml(resource_document(world, loaded.current_spec, as_map));
    if (const auto written = write_file(status_file, text); !written) {
      return operators::refusal(
          {"F001", "--write-status", written.error().message, written.error().place});
    }
    if (status_file == "-") return operators::OwnReport();  // It is the whole output.
  }

  return report_of(group_table(world));
}

std::optional<operators::OwnReport> spread_report(const SpreadResponse& result,
                                                  const operators::OutputOptions& settings) {
  const plan::Plan& plan = result.response.plan.value();
  if (settings.is_json()) {
    const report::Level level = report::review_of(plan).level;
    report::Document document =
        with_remarks(spread_document(result.spread, result.snapshot), result.snapshot);
    document.findings.push_back({Severity::Warning, "proposal", spread_proposal()});
    document.summary.set("operator_steps", result.steps.size())
        .set("is_blocked", level == report::Level::Blocked)
        .set("verdict", report::verdict_word(level));
    return operators::OwnReport{report::document_to_json(document)};
  }
  if (settings.format != Format::Text) return std::nullopt;

  const bool is_verbose = settings.verbosity > 0;
  const std::string packing =
      (is_verbose ? spread_to_text : spread_summary)(result.spread, result.snapshot);
  return operators::OwnReport{fitted(report::headline_tag(report::verdict_of(plan).safety) +
                                     packing + "\n" + operator_text(result, is_verbose) +
                                     spread_verdict(plan))};
}

engine::OrErrors<operators::OwnReport> addresses_report(const LoadedCluster& cluster,
                                                        const operators::OutputOptions& settings) {
  const Cluster& snapshot = cluster.loaded.snapshot;
  if (!snapshot.given.pods)
    return engine::rejection(no_pods_error(cluster.inputs, "--kube", "current addresses"));
  if (!parse_connection_string(snapshot.status.connection_string))
    return engine::rejection(
        {"F017", "status.connectionString", "the cluster's status has no connection string"});

  const FixedAddresses fixed = fix_addresses(snapshot);
  const std::string obstacle = repair_obstacle(snapshot, fixed);
  operators::OwnReport own{fixed_addresses_to_text(fixed, obstacle), {.has_work = fixed.changes()}};
  if (!obstacle.empty()) own.standing.level = report::Level::Blocked;

  // The text stays as it is, because its commands must not be wrapped.
  if (settings.format == Format::Shell) {
    own.text = fixed_addresses_to_shell(fixed, obstacle);
  } else if (settings.format != Format::Text) {
    own.text = render_answer(
        settings, with_remarks(fixed_addresses_document(fixed, obstacle), snapshot), own.text);
  }
  return own;
}

}  // namespace ballast::fdb
