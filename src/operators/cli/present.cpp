// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <algorithm>

#include <system_error>

#include "../../report/review.hpp"
#include "../../report/text/plan_text.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/file.hpp"
#include "ballast/core/version.hpp"
#include "ballast/core/visible.hpp"
#include "ballast/operators/cli/planner.hpp"
#include "ballast/plan/estimate.hpp"
#include "ballast/report/plan_json.hpp"
#include "ballast/report/render.hpp"
#include "ballast/report/words.hpp"

namespace ballast::operators {
namespace {

using cli::PlanFormat;

void tell_dangers(std::string_view tool, bool is_verbose, const plan::Plan& plan,
                  cli::Streams& streams) {
  // An empty list of steps would otherwise read as "no changes".
  if (const report::Review review = report::review_of(plan);
      review.level != report::Level::Unchanged) {
    streams.err(
        fmt::format("{}: verdict: {}: {}\n", tool, report::verdict_word(review.level),
                    report::one_line(report::assessment_text(report::verdict_from(plan, review)))));
  }
  for (const plan::Blocked& blocked : plan.blocked) {
    streams.err(fmt::format("{}: blocked: {}: {}\n", tool, blocked.code, blocked.text));
    for (const plan::Remedy& remedy : blocked.remedies) {
      std::string line = fmt::format("{}: remedy: {}", tool, remedy.text);
      for (const std::string& set : remedy.set) line += " (--set '" + set + "')";
      for (const std::string& command : remedy.commands) line += " (" + command + ")";
      streams.err(line + "\n");
    }
  }
  for (const plan::Warning& warning : plan.warnings) {
    if (warning.severity == plan::Severity::Note && !is_verbose) continue;
    streams.err(fmt::format("{}: {}: {}: {}\n", tool, to_string(warning.severity), warning.code,
                            warning.text));
  }
  if (!is_verbose) return;
  for (const plan::Step& step : plan.steps) {
    for (const plan::Change& change : step.changes)
      streams.err(
          fmt::format("{}: step {}: {}\n", tool, step.n, visible(report::change_text(change))));
  }
}

/// With one of these, "nothing to do" may be wrong, or not what the edit was meant to do.
bool is_in_doubt(const plan::Plan& plan) {
  constexpr auto kAssumptions = std::to_array<std::string_view>(
      {"A-DELETION-NOT-PLANNED", "A-INVALID-CURRENT", "A-OTHER-NAMESPACES",
       "A-PARTIAL-DATABASE-STATUS", "A-QUERY-FAILED", "A-SYNC-OPTION"});
  const auto is_open = [](const plan::Difference& one) {
    return one.coverage == plan::Coverage::Unchecked || one.coverage == plan::Coverage::Reported;
  };
  return std::ranges::any_of(plan.assumptions,
                             [&](const auto& one) { return contains(kAssumptions, one.code); }) ||
         contains(plan.warnings, "W-SETTING-IGNORED", &plan::Warning::code) ||
         (plan.differences && std::ranges::any_of(*plan.differences, is_open));
}

std::string rendered(const CommonSettings& settings, const plan::Plan& plan, const OwnForms& own) {
  if (settings.format == PlanFormat::Brief && own.brief) return own.brief();
  const bool is_file = !settings.output.empty();
  const cli::PlanStyle style{settings.colour.value_or(!is_file && cli::is_colour_wanted()),
                             settings.verbosity > 0, settings.summary};
  if (settings.format != PlanFormat::Text) return cli::display_plan(plan, settings.format, style);
  const std::string opening = own.opening.empty() ? "" : "\n" + own.opening;
  return (style.verbose ? report::full_text_with(plan, {style.colour}, own.below_headline + opening)
                        : report::summary_with(plan, style.colour, opening)) +
         own.ending;
}

}  // namespace

Answer present(const Program& program, const CommonSettings& settings, const plan::Plan& plan,
               const OwnForms& own, cli::Streams& streams) {
  const std::string code(program.file_code);
  if (!settings.report.empty()) {
    if (const Status written = write_file(settings.report, report::plan_to_html(plan)); !written)
      return refusal({code, "--report", written.error().message, written.error().place});
  }
  if (const Status written = cli::write_plan_files(plan, settings.files); !written)
    return refusal({code, "-", written.error().message, written.error().place});
  const bool fails = cli::fails(plan, settings.fail_on);
  if (settings.files.quiet_if_nothing && cli::is_nothing(plan) && !own.needs_attention && !fails &&
      !is_in_doubt(plan))
    return cli::kDone;
  streams.out(rendered(settings, plan, own));
  if (settings.format == PlanFormat::Brief && (own.brief || own.tells_dangers))
    tell_dangers(program.tool, settings.verbosity > 0, plan, streams);
  if (plan.result == plan::Outcome::Blocked || own.is_blocked || fails) return cli::kBlocked;
  const bool has_changes = !plan.steps.empty() || plan.result == plan::Outcome::Changes;
  return settings.detailed_exit_code && has_changes ? cli::kHasChanges : cli::kDone;
}

Answer replay_and_present(const Program& program, const CommonSettings& settings, plan::Plan plan,
                          plan::ReplayState& state, cli::Streams& streams) {
  plan::ReplayReport report = plan::replay(plan, state);
  const std::vector<std::string> problems = plan::lines_of(report);
  if (!problems.empty()) return refuse_broken(program, settings, problems, streams);
  plan.weakest = plan::weakest_moments(plan, std::move(report.weakest));
  plan.tool = program.tool;
  plan.tool_version = kVersion;
  if (settings.rate_mib) plan::estimate_time(plan, {settings.rate_mib, settings.parallel});
  return present(program, settings, plan, {}, streams);
}

std::vector<std::string> broken_lines(std::vector<std::string> problems) {
  for (std::string& problem : problems)
    problem = "internal error: the plan breaks a rule; please report this: " + problem;
  return problems;
}

int refuse_broken(const Program& program, const CommonSettings& settings,
                  const std::vector<std::string>& problems, cli::Streams& streams) {
  const std::vector<std::string> lines = broken_lines(problems);
  for (const std::string& line : lines) streams.err(fmt::format("{}: {}\n", program.tool, line));
  if (settings.is_json()) {
    streams.out(report::error_to_json(Error{joined(lines, "\n"), {}, Fault::Internal}, program.tool,
                                      cli::kFailed));
  }
  return cli::kFailed;
}

std::string render_answer(const CommonSettings& settings, const report::Document& document,
                          std::string text) {
  if (settings.format == PlanFormat::Text) return text;
  return cli::render_document(document, {text.substr(0, text.find('\n')), "", {}}, settings.format);
}

tl::unexpected<std::vector<Diagnostic>> no_shell_form(const Program& program,
                                                      std::string_view command) {
  return wrong_usage(
      {std::string(program.usage_code), "--format",
       fmt::format("{} makes no plan: expected one of text|brief|json|markdown|html", command)});
}

}  // namespace ballast::operators
