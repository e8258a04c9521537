// SPDX-License-Identifier: BSD-2-Clause
// The frame of a planner's program, and its errors.
#include "operators/cli/planner.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <span>
#include <system_error>
#include <utility>

#include "cli/option_table.hpp"
#include "cli/options.hpp"
#include "cli/scan.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/portable.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "core/version.hpp"
#include "operators/cli/health.hpp"
#include "operators/cli/metrics_file.hpp"
#include "plan/estimate.hpp"
#include "report/formats.hpp"

namespace ballast::operators {
namespace {

using Wish = cli::ParsedLine::Wish;

constexpr std::string_view kPluginProgram = "kubectl-ballast";

/// Whether a program or a person reads the output, as opposed to cron, which would mail it.
bool is_output_awaited(Format format) {
  return (format != Format::Text && format != Format::Brief) || ::isatty(STDOUT_FILENO) == 1;
}

int print_errors(const Program& program, const CommonSettings& settings,
                 const std::vector<Diagnostic>& diagnostics, int status, cli::Streams& streams) {
  const std::string_view tool = settings.is_plugin ? kPluginProgram : program.tool;
  std::vector<std::string> lines = lines_of(diagnostics);
  const Diagnostic& first = diagnostics.front();
  if (first.fault == Fault::Usage) {
    // A usage error has no file, and usually no path.
    const bool has_path = !first.path.empty() && first.path != "-";
    lines = {fmt::format("{}{} ({})", has_path ? first.path + ": " : "", visible(first.message),
                         first.code)};
  }
  for (const std::string& line : lines) streams.err(fmt::format("{}: {}\n", tool, line));
  if (first.fault == Fault::Usage)
    streams.err(fmt::format("Run '{} --help' for the options and examples.\n", tool));
  if (!settings.is_json()) return status;
  const auto errors = mapped(diagnostics, [](const Diagnostic& one) {
    return report::ListedError{one.code, one.path, one.message, one.place};
  });
  streams.out(report::errors_to_json(joined(lines, "\n"), errors, program.tool, status));
  return status;
}

bool is_broken_plan(const std::vector<Diagnostic>& errors) {
  return errors.front().fault == Fault::Internal && errors.front().code.empty();
}

class Run {
 public:
  Run(const Planner& planner, bool is_plugin, cli::Streams& streams)
      : planner_(planner), settings_(*planner.settings), streams_(streams) {
    settings_.is_plugin = is_plugin;
  }

  int run(const std::vector<std::string>& words) {
    const auto parsed =
        cli::parse_with_origins(planner_.usage, planner_.options, words, settings_.inherited);
    if (!parsed) {
      if (cli::is_json_wanted(planner_.options, words)) settings_.format = Format::Json;
      if (cli::is_given(planner_.options, words, "detailed-exit-code"))
        settings_.detailed_exit_code = true;
      const bool is_syntax = parsed.error().fault == Fault::Usage;
      return refuse(usage_problem(cli::complaint_of(parsed.error().message, planner_.program.tool)),
                    is_syntax ? usage_status() : cli::kFailed);
    }
    if (parsed->wish != Wish::Run) return tell_of_itself(*parsed, words);
    start_output(planner_.program, *parsed, settings_, streams_);
    std::vector<std::string> arguments;
    if (const auto given = cli::scan_options(planner_.usage, planner_.options, words, arguments)) {
      settings_.command = plan_command(*given, arguments);
    }
    if (const auto late = argument_of_later_stage(words, arguments)) {
      return wrong_usage(fmt::format(
          "unexpected argument {} after --then: give the edit of a stage with -f or --set, and all "
          "other inputs before the first --then",
          quoted(*late)));
    }
    return command(parsed->arguments);
  }

 private:
  /// The command that asks for the plan of the same inputs, spelled as in the guides. `arguments`
  /// start with the subcommand.
  [[nodiscard]] std::string plan_command(cli::GivenOptions given,
                                         std::vector<std::string> arguments) const {
    std::error_code ignored;
    if (arguments.size() == 1 && settings_.current.size() == 1 &&
        std::filesystem::is_directory(settings_.current.front(), ignored) &&
        std::erase_if(given, [](const auto& option) { return option.name == "current"; }) > 0)
      arguments.push_back(settings_.current.front());

    std::string command = fmt::format("{} plan", planner_.program.tool);
    for (std::size_t i = 1; i < arguments.size(); ++i) command += " " + shell_word(arguments[i]);
    return command + repeated_options(given, planner_.options);
  }

  /// Arguments describe the start of the first stage. Only if one of them is the whole input is its
  /// position not misleading. `arguments` start with the subcommand.
  [[nodiscard]] std::optional<std::string> argument_of_later_stage(
      std::vector<std::string> words, const std::vector<std::string>& arguments) const {
    const bool has_one_input = arguments.size() == 2 && settings_.current.empty();
    if (settings_.later_stages.empty() || has_one_input) return std::nullopt;

    while (cli::is_given(planner_.options, words, "then")) words.pop_back();
    std::vector<std::string> earlier;
    const auto given = cli::scan_options(planner_.usage, planner_.options, words, earlier);
    const std::size_t first = std::max<std::size_t>(earlier.size(), 1);
    return given && first < arguments.size() ? std::optional(arguments[first]) : std::nullopt;
  }

  int tell_of_itself(const cli::ParsedLine& parsed, const std::vector<std::string>& words) {
    if (parsed.wish == Wish::Help)
      streams_.out(cli::requested_help(planner_.usage, planner_.options, parsed.command, words));
    if (parsed.wish == Wish::Version) streams_.out(cli::version_text(planner_.program.tool));
    if (parsed.wish == Wish::Version && parsed.arguments.size() > 1) {
      streams_.err(fmt::format(
          "{}: warning: --version prints the program's version; to plan an upgrade, use --set "
          "version=VERSION\n",
          planner_.program.tool));
    }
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
                                     cli::command_advice(word, names, planner_.program.tool)));
    }
    for (const std::string& argument : std::span(arguments).subspan(1)) {
      if (const std::string problem = argument_problem(word, argument); !problem.empty())
        return wrong_usage(fmt::format("unexpected argument {}: {}", quoted(argument), problem));
      planner_.arguments->push_back(argument);
    }

    const Answer answer = planner_.answer(word, streams_);
    if (answer) return *answer;
    if (is_health_command(word)) {
      write_error_metric(
          settings_.files.metrics,
          cluster_labels(settings_.name_space, settings_.name, settings_.files.metrics));
    }
    return report_errors(planner_.program, settings_, answer.error(), streams_);
  }

  /// Empty if the argument can be read as an input.
  [[nodiscard]] std::string argument_problem(std::string_view subcommand,
                                             const std::string& argument) const {
    if (planner_.arguments == nullptr) return "give files with --current and --desired";
    std::error_code ignored;
    if (argument == "-" || std::filesystem::exists(argument, ignored)) return "";

    std::string problem = "there is no such file or directory";
    if (argument.find('=') != std::string::npos)
      return problem + "; to change a field, use --set " + visible(shell_word(argument));
    if (subcommand == "drain" || subcommand == "roll")
      return problem + "; to name a node, use --node " + visible(shell_word(argument));
    if (subcommand == "spread" && parse_number<int>(argument))
      return problem + "; to give the number of fault domains, use --domains " + argument;
    if (!std::ranges::all_of(settings_.sets, [](const auto& set) { return contains(set, '='); }))
      return problem + "; write --set PATH=VALUE as one word";
    if (argument.find_first_of("./") == std::string::npos)
      return problem + "; to read a live cluster by its name, use kubectl ballast";
    return problem;
  }

  std::vector<Diagnostic> usage_problem(std::string message) const {
    return {{std::string(planner_.program.usage_code), "-", std::move(message), {}, Fault::Usage}};
  }

  int wrong_usage(std::string message) {
    return refuse(usage_problem(std::move(message)), usage_status());
  }

  [[nodiscard]] int usage_status() const { return cli::usage_status(settings_.detailed_exit_code); }

  int refuse(const std::vector<Diagnostic>& errors, int status) {
    return print_errors(planner_.program, settings_, errors, status, streams_);
  }

  const Planner& planner_;
  CommonSettings& settings_;
  cli::Streams& streams_;
};

}  // namespace

std::string repeated_options(const cli::GivenOptions& given,
                             const std::vector<cli::Option>& options) {
  constexpr auto kOmitted = std::to_array<std::string_view>(
      {"goal", "peer-set", "set", "stages", "stop-after", "then", "write-state"});
  std::string text;
  bool is_later_stage = false;
  for (const auto& [name, value] : given) {
    is_later_stage = is_later_stage || name == "then";
    const cli::Option* option = find_by(options, name, &cli::Option::name);
    const bool is_output = option != nullptr && option->group == cli::kPlanOutputHeading;
    if (is_output || contains(kOmitted, name) || (is_later_stage && name == "desired")) continue;

    text += name == "desired" ? " -f" : " --" + name;
    if (value)
      text += (option != nullptr && option->takes == cli::Takes::Value ? " " : "=") +
              shell_word(*value);
  }
  return text;
}

void start_output(const Program& program, const cli::ParsedLine& parsed, CommonSettings& settings,
                  cli::Streams& streams) {
  for (const std::string& note : parsed.notes)
    streams.err(fmt::format("{}: {}\n", program.tool, note));
  if (!settings.output.empty()) streams.write_to(settings.output);
  if (is_health_command(parsed.command) && contains(settings.inherited, "quiet-if-nothing") &&
      is_output_awaited(settings.format))
    settings.files.quiet_if_nothing = false;
}

int report_errors(const Program& program, const CommonSettings& settings,
                  const std::vector<Diagnostic>& errors, cli::Streams& streams) {
  if (is_broken_plan(errors))
    return refuse_broken(program, settings, mapped(errors, &Diagnostic::message), streams);
  const bool is_usage = errors.front().fault == Fault::Usage;
  return print_errors(program, settings, errors,
                      is_usage ? cli::usage_status(settings.detailed_exit_code) : cli::kFailed,
                      streams);
}

std::vector<std::string> error_lines(const std::vector<Diagnostic>& errors) {
  if (!errors.front().code.empty()) return lines_of(errors);
  const auto messages = mapped(errors, &Diagnostic::message);
  return is_broken_plan(errors) ? broken_lines(messages) : messages;
}

int run(const Planner& planner, const cli::Invocation& invocation, cli::Streams& streams) {
  return Run(planner, invocation.program == kPluginProgram, streams).run(invocation.words);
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
  if (settings.format == Format::Text) return fitted(text);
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

}  // namespace ballast::operators
