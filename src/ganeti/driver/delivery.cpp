// SPDX-License-Identifier: BSD-2-Clause
// Plans and reports for people and for other programs.
#include "ganeti/driver/delivery.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "cli/exit_policy.hpp"
#include "core/collect.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/version.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/model/fingerprint.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/replay.hpp"
#include "plan/estimate.hpp"
#include "plan/select.hpp"
#include "report/formats.hpp"
#include "report/text/summary.hpp"
#include "report/text/text.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::ganeti::cli {
namespace {

std::vector<CodedText> warnings_about(const Snapshot& snapshot) {
  std::vector<CodedText> all = snapshot.input_warnings;
  for (const std::string& text : snapshot.warnings) all.push_back({"STORAGE_DATA", text});
  return all;
}

void sign(plan::Plan& plan, const Snapshot& snapshot, const Settings& settings, bool force,
          const Output& output) {
  plan.tool = output.role();
  if (plan.options.is_null()) plan.options = shaping_options(settings);
  if (force) plan.options.set("ignore-soft-errors", true);
  plan.tool_version = kVersion;
  plan.fingerprint = fingerprint(snapshot.cluster, snapshot.state);
  for (CodedText& one : warnings_about(snapshot)) {
    plan.warnings.push_back(
        {std::move(one.code), plan::Severity::Warning, std::move(one.text), {}, {}});
  }
  if (const auto added = added_nodes(snapshot.cluster, settings.limits.added_nodes);
      !added.empty()) {
    plan.notes.push_back(
        {"SIMULATED_NODES",
         fmt::format("{} {} only simulated; plan again when the real hardware is in the cluster",
                     listed(mapped(added, &Node::name)), of_count(added.size(), "is", "are"))});
  }
  plan::count_traffic(plan);
  plan::estimate_time(
      plan, {settings.request.limits.window.rate_mib, settings.request.limits.window.parallel});
  std::string rates =
      assumed_rates(snapshot.cluster, plan, settings.request.limits.window.rate_mib.has_value());
  if (!rates.empty()) plan.assumptions.push_back({"RATES", std::move(rates)});
}

OrExit<void> replay_fresh(const plan::Plan& plan, const Snapshot& snapshot, const Part& part,
                          bool force, Output& output) {
  PlanState state(snapshot.cluster, snapshot.state, part.nodes, force, plan);
  const auto problems = plan::replay(plan, state).problems;
  if (problems.empty()) return {};
  return std::unexpected(
      output.fail(fmt::format("{}: internal error: the plan is not shown, because {}",
                              output.role(), report::problems_to_text(plan, {problems.front()}))));
}

}  // namespace

Value shaping_options(const Settings& settings) {
  return with_recorded(Value::map(), shared_table, settings);
}

OrExit<plan::Plan> finish_plan(plan::Plan plan, const Snapshot& snapshot, const Part& part,
                               const Settings& settings, bool force, Output& output) {
  sign(plan, snapshot, settings, force, output);
  if (const auto holds = replay_fresh(plan, snapshot, part, force, output); !holds)
    return std::unexpected(holds.error());
  return plan;
}

void keep_only_input_warnings(const Snapshot& snapshot, Output& output) {
  output.forget();
  for (const CodedText& warning : warnings_about(snapshot))
    output.note(fmt::format("{}: warning: {}\n", output.role(), warning.text));
}

OrExit<void> write_page(const plan::Plan& plan, const std::string& file, Output& output) {
  return write_html(report::plan_to_html(plan), file, output);
}

OrExit<void> write_html(const std::string& page, const std::string& file, Output& output) {
  if (const Status written = write_file(file, page, Readers::ByUmask); !written)
    return std::unexpected(output.fail_at(written.error()));
  output.note(fmt::format("The report has been written to file '{}'\n", file));
  return {};
}

namespace {

/// A plan without steps is no good news if a goal is unmet, so cron must still send a mail.
std::string unmet_goals(const plan::Plan& plan, const Output& output) {
  std::string lines;
  for (const plan::Warning& warning : plan.warnings) {
    if (contains(goal_table(), warning.code, &GoalRow::warning))
      lines += fmt::format("{}: warning: {}\n", output.role(), warning.text);
  }
  if (!lines.empty() && plan.options.find("max-time") != nullptr)
    lines +=
        "A repair may need longer than --max-time allows; see hbal --repair without that option.\n";
  return lines;
}

OrExit<void> write_metrics(report::Metrics metrics, const std::string& file, Output& output) {
  metrics.label_all({{"cluster", output.cluster()}});
  if (const Status written = write_file(file, metrics.text(), Readers::ByUmask); !written)
    return std::unexpected(output.fail_at(written.error()));
  return {};
}

/// What is written besides what is printed.
OrExit<void> write_files(const plan::Plan& plan, const OutputSettings& how, Output& output) {
  if (how.report_file) {
    if (auto written = write_page(plan, *how.report_file, output); !written) return written;
  }
  if (how.plan_file) {
    if (const Status written =
            write_file(*how.plan_file, report::plan_to_json(plan), Readers::ByUmask);
        !written)
      return std::unexpected(output.fail_at(written.error()));
    output.note(fmt::format("The plan has been written to file '{}'\n", *how.plan_file));
  }
  if (!how.metrics_file) return {};

  report::Metrics metrics;
  report::add_plan(plan, metrics);
  // Each node group can have its own file.
  if (const Value* group = plan.cluster.find("group"))
    metrics.label_all({{"group", report::value_text(*group)}});
  return write_metrics(std::move(metrics), *how.metrics_file, output);
}

std::string script_of(plan::Plan plan, const DeliveryOptions& options, const OutputSettings& how) {
  if (options.is_first_phase_only) {
    // As with -X, the instances that a rule keeps together all move.
    std::vector<bool> is_kept;
    bool continues = false;
    for (const plan::Step& step : plan.steps) {
      is_kept.push_back(step.phase == 1 || continues);
      const Value* joined = step.system.find("joined");
      continues = is_kept.back() && joined != nullptr && report::number_in(*joined) > 1;
    }
    plan::keep_steps(plan, is_kept);
  }
  return report::plan_to_shell(plan, how.policy().fail_on);
}

OrExit<void> write_script(const std::string& script, const std::string& file, Output& output) {
  if (const auto written = write_file_raw(file, script); !written)
    return std::unexpected(output.fail_on_file(file, written.error()));
  output.note_script_written();
  output.say(fmt::format("The commands have been written to file '{}'\n", file));
  return {};
}

/// The text of htools has no verdict.
void note_verdict(const plan::Plan& plan, const report::Review& review, bool is_rejected,
                  Output& output) {
  // Ganeti's htools-balancing.test demands an empty standard error if hbal finds no move for a
  // cluster that fails N+1. Its text already reports that failure.
  const bool is_exempt = plan.tool == "hbal" && plan.steps.empty() && !is_rejected &&
                         review.level == report::Level::ExistingProblem &&
                         contains(plan.warnings, "NOT_N_PLUS_ONE", &plan::Warning::code);
  if (review.level <= report::Level::Safe || is_exempt) return;
  output.note(
      fmt::format("{}: {}\n", output.role(), report::lone_verdict(plan, review).assessment));
}

bool has_only_exempt_blocks(const plan::Plan& plan, const report::Review& review,
                            std::string_view code) {
  const auto is_exempt = [&](const plan::Blocked& blocked) { return blocked.code == code; };
  return !plan.blocked.empty() && std::ranges::all_of(plan.blocked, is_exempt) &&
         !contains(review.checks, report::Level::Unsafe, report::check_level);
}

}  // namespace

bool is_as_htools(const Settings& settings) {
  const OutputSettings& how = settings.output;
  return how.format == Format::Text && !how.fail_on && !how.detailed_exit_code && !settings.execute;
}

Delivery deliver_plan(const Snapshot& snapshot, const Part& part, const Settings& settings,
                      const DeliveryOptions& options, const std::function<plan::Plan()>& describe,
                      Output& output) {
  const OutputSettings& how = settings.output;
  const ballast::cli::ExitPolicy policy = how.policy();
  plan::Plan plan = describe();
  sign(plan, snapshot, settings, options.force, output);
  // The replay goes by name, but the text of htools also accepts names that are not unique.
  if (how.shows_plan()) {
    if (const auto holds = replay_fresh(plan, snapshot, part, options.force, output); !holds)
      return {holds.error()};
  }
  const report::Review review = report::review_of(plan);
  const ballast::cli::Standing standing = ballast::cli::standing_of(plan, review);
  if (output.is_text()) note_verdict(plan, review, policy.rejects(review.level), output);

  if (const auto written = write_files(plan, how, output); !written) return {written.error()};
  if (how.writes_script()) {
    const auto written = write_script(script_of(plan, options, how), *how.commands_file, output);
    if (!written) return {written.error()};
  }
  if (how.format == Format::Shell) {
    output.document(script_of(plan, options, how));
  } else if (!output.is_text()) {
    output.document(ballast::cli::display_plan(
        plan, how.format, {.verbose = how.verbosity > 1, .summary = how.summary}));
  }

  const bool is_bad = review.level == report::Level::Blocked || policy.rejects(review.level);
  if (how.quiet_if_nothing && !standing.has_work && !is_bad) {
    keep_only_input_warnings(snapshot, output);
    // A broken rule with a penalty has a warning too, but is not worth a mail.
    if (!meets_goals(snapshot.cluster, snapshot.state, part))
      output.note(unmet_goals(plan, output));
    for (const plan::Warning& warning : plan.warnings) {
      if (report::has_trait(warning.code, report::Trait::Mailed))
        output.note(fmt::format("{}: warning: {}\n", output.role(), warning.text));
    }
  }

  const bool may_start = report::may_start(plan, review, policy.fail_on);
  if (settings.execute && !may_start)
    output.note("No job was submitted. To execute this plan anyway, add --fail-on never.\n");
  const bool is_exempt =
      is_as_htools(settings) && has_only_exempt_blocks(plan, review, options.exempt_block);
  return {is_exempt ? ballast::cli::kDone : ballast::cli::exit_status(standing, policy), may_start};
}

OrExit<void> deliver_document(const report::Document& document,
                              const std::function<report::DocumentPage()>& page,
                              const OutputSettings& how, Output& output) {
  if (how.metrics_file) {
    report::Metrics metrics;
    report::add_document(document, metrics);
    if (auto written = write_metrics(std::move(metrics), *how.metrics_file, output); !written)
      return written;
  }
  if (!how.wants_page()) {
    if (how.is_json()) output.document(report::document_to_json(document));
    return {};
  }
  const report::DocumentPage told = page();
  if (how.report_file) {
    const std::string html = report::document_to_html(document, told);
    if (const auto written = write_html(html, *how.report_file, output); !written) return written;
  }
  const bool is_summary = how.summary && how.format == Format::Brief;
  const std::string text = is_summary ? report::document_to_summary(document, told)
                                      : ballast::cli::render_document(document, told, how.format);
  const bool is_comment = how.summary && how.format == Format::Markdown;
  output.document(is_comment ? report::fit_to_comment(text) : text);
  return {};
}

plan::Plan nodes_at_a_glance(const Snapshot& now, const Cluster& cluster_after,
                             const State& state_after) {
  const Part all = whole_part(now.cluster);
  plan::Plan nodes;
  nodes.before = node_summary(now.cluster, now.state, all);
  nodes.after = node_summary(cluster_after, state_after, all);
  nodes.objects = inventory(now.cluster, now.state, all);
  return nodes;
}

}  // namespace ballast::ganeti::cli
