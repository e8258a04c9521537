// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/operators/cli/planner.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/collect.hpp"
#include "ballast/core/visible.hpp"
#include "ballast/core/words.hpp"
#include "ballast/core/wrap_width.hpp"
#include "ballast/operators/input/saved_input.hpp"
#include "ballast/report/plan_json.hpp"
#include "health_report.hpp"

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

class Run {
 public:
  Run(const Planner& planner, bool is_plugin, cli::Streams& streams)
      : planner_(planner), settings_(*planner.settings), streams_(streams) {
    settings_.is_plugin = is_plugin;
  }

  int run(const std::vector<std::string>& words) {
    const auto parsed = cli::parse_command_line(planner_.usage, planner_.options, words);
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
    if (!settings_.output.empty()) {
      streams_.write_to(settings_.output);
      set_wrap_width(-1);
    }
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
    if (word == "analyze" || word == "show") {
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

}  // namespace ballast::operators
