// SPDX-License-Identifier: BSD-2-Clause
// The frame of a planner's program, and its output.
#include "operators/cli/planner.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/file.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/core/version.hpp"
#include "ballast/operators/cli/planner.hpp"
#include "ballast/operators/input/saved_input.hpp"
#include "ballast/plan/estimate.hpp"
#include "ballast/report/formats.hpp"
#include "ballast/report/words.hpp"
#include "cli/options.hpp"
#include "core/portable.hpp"
#include "core/terminal_layout.hpp"
#include "operators/cli/metrics_file.hpp"
#include "report/checks.hpp"
#include "report/text.hpp"
#include "report/verdict.hpp"

namespace ballast::operators {
namespace {

using Wish = cli::ParsedLine::Wish;

/// The program name under which the plugin runs a planner.
constexpr std::string_view kPluginProgram = "kubectl-ballast";

/// A plan of a saved directory repeats its assignments when it is checked, but they must apply
/// once.
void separate_saved_sets(CommonSettings& settings) {
  if (settings.current.size() != 1 || !settings.desired.empty() ||
      !is_saved_input(settings.current.front()))
    return;
  const auto saved = read_saved_input(settings.current.front());
  if (!saved) return;  // The planner reports the error when it loads the directory.
  settings.saved_sets = saved->applied_sets;
  append_all(settings.saved_sets, saved->sets);
  const auto [own, rest] = std::ranges::mismatch(settings.sets, settings.saved_sets);
  if (rest == settings.saved_sets.end()) settings.sets.erase(settings.sets.begin(), own);
}

/// Whether a program or a person reads the output, as opposed to cron, which would mail it.
bool is_output_awaited(cli::PlanFormat format) {
  return (format != cli::PlanFormat::Text && format != cli::PlanFormat::Brief) ||
         ::isatty(STDOUT_FILENO) == 1;
}

class Run {
 public:
  Run(const Planner& planner, bool is_plugin, cli::Streams& streams)
      : planner_(planner), settings_(*planner.settings), streams_(streams) {
    settings_.is_plugin = is_plugin;
  }

  int run(const std::vector<std::string>& words) {
    std::vector<std::string> inherited;
    const auto parsed = cli::parse_with_origins(planner_.usage, planner_.options, words, inherited);
    if (!parsed) {
      if (cli::is_json_wanted(planner_.options, words)) settings_.format = cli::PlanFormat::Json;
      if (cli::is_given(planner_.options, words, "detailed-exit-code"))
        settings_.detailed_exit_code = true;
      const bool is_syntax = parsed.error().fault == Fault::Usage;
      return refuse(usage_problem(cli::complaint_of(parsed.error().message, planner_.program.tool)),
                    is_syntax ? usage_status() : cli::kFailed);
    }
    if (parsed->wish != Wish::Run) return tell_of_itself(*parsed, words);
    for (const std::string& note : parsed->notes)
      streams_.err(fmt::format("{}: {}\n", planner_.program.tool, note));
    if (!settings_.output.empty()) streams_.write_to(settings_.output);
    if (is_health_command(parsed->command) && contains(inherited, "quiet-if-nothing") &&
        is_output_awaited(settings_.format))
      settings_.files.quiet_if_nothing = false;
    separate_saved_sets(settings_);
    return command(parsed->arguments);
  }

 private:
  int tell_of_itself(const cli::ParsedLine& parsed, const std::vector<std::string>& words) {
    if (parsed.wish == Wish::Help)
      streams_.out(cli::requested_help(planner_.usage, planner_.options, parsed.command, words));
    if (parsed.wish == Wish::Version) streams_.out(cli::version_text(planner_.program.tool));
    if (parsed.wish == Wish::Completion)
      streams_.out(cli::completion_text(planner_.usage, planner_.options, "", parsed.command));
    return cli::kDone;
  }

  int command(const std::vector<std::string>& arguments) {
    const auto names = mapped(planner_.usage.commands, [](const cli::Subcommand& one) {
      return std::string_view(one.name);
    });
    std::string expected = joined(names, ", ");
    if (names.size() > 1) expected.replace(expected.rfind(", "), 2, " or ");
    if (arguments.empty()) return wrong_usage("missing subcommand: expected " + expected);
    const std::string& word = arguments.front();
    if (!contains(names, word)) {
      return wrong_usage(fmt::format("unknown subcommand {}: expected {}{}", quoted(word), expected,
                                     did_you_mean(word, names)));
    }
    if (arguments.size() > 1) {
      return wrong_usage(fmt::format(
          "unexpected argument {}: give files with --current and --desired", quoted(arguments[1])));
    }
    const Answer answer = planner_.answer(word, streams_);
    if (answer) return *answer;
    if (is_health_command(word)) {
      write_error_metric(settings_.files.metrics,
                         {{"namespace", settings_.name_space}, {"cluster", settings_.name}});
    }
    const bool is_usage = answer.error().front().fault == Fault::Usage;
    return refuse(answer.error(), is_usage ? usage_status() : cli::kFailed);
  }

  std::vector<Diagnostic> usage_problem(std::string message) const {
    return {{std::string(planner_.program.usage_code), "-", std::move(message), {}, Fault::Usage}};
  }

  int wrong_usage(std::string message) {
    return refuse(usage_problem(std::move(message)), usage_status());
  }

  [[nodiscard]] int usage_status() const { return cli::usage_status(settings_.detailed_exit_code); }

  int refuse(std::vector<Diagnostic> diagnostics, int status) {
    const std::string_view tool = settings_.is_plugin ? kPluginProgram : planner_.program.tool;
    // The plugin's user has not given this option.
    for (Diagnostic& one : diagnostics) {
      if (settings_.is_plugin && one.path == "--current") one.path = "-";
    }
    if (settings_.results != nullptr) settings_.results->errors = diagnostics;
    std::vector<std::string> lines = lines_of(diagnostics);
    const Diagnostic& first = diagnostics.front();
    if (first.fault == Fault::Usage) {
      // A usage error has no file, and usually no path.
      const bool has_path = !first.path.empty() && first.path != "-";
      lines = {fmt::format("{}{} ({})", has_path ? first.path + ": " : "", visible(first.message),
                           first.code)};
    }
    for (const std::string& line : lines) streams_.err(fmt::format("{}: {}\n", tool, line));
    if (first.fault == Fault::Usage)
      streams_.err(fmt::format("Run '{} --help' for the options and examples.\n", tool));
    if (!settings_.is_json()) return status;
    const auto errors = mapped(diagnostics, [](const Diagnostic& one) {
      return report::ListedError{one.code, one.path, one.message, one.place};
    });
    streams_.out(
        report::errors_to_json(joined(lines, "\n"), errors, planner_.program.tool, status));
    return status;
  }

  const Planner& planner_;
  CommonSettings& settings_;
  cli::Streams& streams_;
};

}  // namespace

int run(const Planner& planner, const cli::Invocation& invocation, cli::Streams& streams) {
  return Run(planner, invocation.program == kPluginProgram, streams).run(invocation.words);
}

tl::expected<void, std::vector<std::string>> read_words(const Planner& planner,
                                                        const std::vector<std::string>& words) {
  const auto parsed = cli::parse_command_line(planner.usage, planner.options, words);
  if (parsed) {
    separate_saved_sets(*planner.settings);
    return {};
  }
  const std::string tool(planner.program.tool);
  return tl::unexpected(
      std::vector<std::string>{tool + ": " + cli::complaint_of(parsed.error().message, tool)});
}

namespace {

using cli::PlanFormat;

/// How much the brief format writes to standard error.
enum class BriefDetail : std::uint8_t { Dangers, Warnings, Everything };

/// Cron mails standard error, so a job gets the warnings only if it asks for them.
BriefDetail brief_detail(const CommonSettings& settings, bool needs_reason,
                         const cli::Streams& streams) {
  if (settings.verbosity > 0) return BriefDetail::Everything;
  return settings.brief_verdict || needs_reason || streams.is_err_a_terminal()
             ? BriefDetail::Warnings
             : BriefDetail::Dangers;
}

void tell_dangers(std::string_view tool, BriefDetail detail, const plan::Plan& plan,
                  cli::Streams& streams) {
  const bool is_verbose = detail == BriefDetail::Everything;
  const bool only_dangers = detail == BriefDetail::Dangers;
  // An empty list of steps would otherwise read as "no changes".
  if (const report::Review review = report::review_of(plan);
      review.level >= (only_dangers ? report::Level::Unsafe : report::Level::Safe)) {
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
      streams.err_verbatim(line + "\n");  // It can hold commands.
    }
  }
  for (const plan::Warning& warning : plan.warnings) {
    if (warning.severity == plan::Severity::Note && !is_verbose) continue;
    if (warning.severity != plan::Severity::Danger && only_dangers) continue;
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

Status save_plan_and_metrics(const plan::Plan& plan, cli::PlanFiles files) {
  const std::string metrics_file = std::exchange(files.metrics, {});
  if (Status saved = cli::write_plan_files(plan, files); !saved || metrics_file.empty())
    return saved;
  report::Metrics metrics;
  report::add_plan(plan, metrics);
  return replace_metrics(metrics_file, MetricSet::Plan, metrics);
}

std::string rendered(const CommonSettings& settings, const plan::Plan& plan, const OwnForms& own) {
  if (settings.format == PlanFormat::Brief && own.brief) return own.brief();
  const bool is_file = !settings.output.empty();
  const cli::PlanStyle style{settings.colour.value_or(!is_file && cli::is_colour_wanted()),
                             settings.verbosity > 0, settings.summary};
  if (settings.format != PlanFormat::Text) return cli::display_plan(plan, settings.format, style);
  const std::string opening = own.opening.empty() ? "" : "\n" + fitted(own.opening);
  return (style.verbose
              ? report::full_text_with(plan, {style.colour}, fitted(own.below_headline) + opening)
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
  if (const Status written = save_plan_and_metrics(plan, settings.files); !written)
    return refusal({code, "-", written.error().message, written.error().place});
  const bool fails = cli::fails(plan, settings.fail_on);
  const bool expects_silence = settings.files.quiet_if_nothing && cli::is_nothing(plan);
  const report::Review review = report::review_of(plan);
  const bool needs_attention =
      report::needs_attention(plan, review) || own.needs_attention || fails;
  if (settings.results != nullptr) {
    settings.results->plan = plan;
    settings.results->needs_attention = needs_attention;
  }
  if (expects_silence && !needs_attention) return cli::kDone;
  streams.out(rendered(settings, plan, own));
  // These two formats have only the steps.
  if (plan.goal && (settings.format == PlanFormat::Brief || settings.format == PlanFormat::Shell)) {
    streams.err(fmt::format("{}: goal: {}\n", program.tool, visible(plan.goal->text)));
    for (const report::RemarkLine& line : report::goal_lines(*plan.goal))
      streams.err_verbatim("  " + visible(line.text) + "\n");
  }
  if (settings.format == PlanFormat::Brief && (own.brief || own.tells_dangers)) {
    // No step shows why --fail-on failed, or why --quiet-if-nothing must not be silent.
    tell_dangers(program.tool, brief_detail(settings, fails || expects_silence, streams), plan,
                 streams);
  }
  if (review.level == report::Level::Blocked || own.is_blocked || fails) return cli::kBlocked;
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
  if (settings.results != nullptr)
    settings.results->errors = {{"", "-", joined(lines, " "), {}, Fault::Internal}};
  for (const std::string& line : lines) streams.err(fmt::format("{}: {}\n", program.tool, line));
  if (settings.is_json()) {
    streams.out(report::error_to_json(Error{joined(lines, "\n"), {}, Fault::Internal}, program.tool,
                                      cli::kFailed));
  }
  return cli::kFailed;
}

std::string render_answer(const CommonSettings& settings, const report::Document& document,
                          std::string text) {
  if (settings.format == PlanFormat::Text) return fitted(text);
  return cli::render_document(document, {text.substr(0, text.find('\n')), "", {}}, settings.format);
}

tl::unexpected<std::vector<Diagnostic>> no_shell_form(const Program& program,
                                                      std::string_view command) {
  return wrong_usage(
      {std::string(program.usage_code), "--format",
       fmt::format("{} makes no plan: expected one of text|brief|json|markdown|html", command)});
}

bool is_health_command(std::string_view command) {
  return command == "status" || command == "analyze" || command == "show";
}

bool is_plan_command(std::string_view command) {
  return command == "plan" || command == "drain" || command == "roll";
}

}  // namespace ballast::operators
