// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/program.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <span>
#include <system_error>

#include "cli/scan.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "operators/cli/health.hpp"
#include "operators/cli/metrics_file.hpp"

namespace ballast::operators {
namespace {

using Wish = cli::ParsedLine::Wish;

class Run {
 public:
  Run(const Database& database, bool is_plugin, cli::Streams& streams)
      : frontend_(database), streams_(streams) {
    output_.is_plugin = is_plugin;
  }

  int run(const std::vector<std::string>& words) {
    const auto parsed = cli::parse_with_origins(usage_, options_, words, output_.inherited);
    if (!parsed) {
      output_.format = cli::wanted_format(usage_, options_, words);
      streams_.expect(output_.format);
      return wrong_usage(cli::complaint_of(parsed.error().message, program_.tool));
    }
    if (parsed->wish != Wish::Run) return tell_of_itself(*parsed, words);
    start_output(program_, *parsed, output_, streams_);
    std::vector<std::string> arguments;
    if (const auto given = cli::scan_options(usage_, options_, words, arguments)) {
      frontend_.record_command(*given, std::span(arguments).subspan(arguments.empty() ? 0 : 1));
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
  /// Arguments describe the start of the first stage. Only if one of them is the whole input is its
  /// position not misleading. `arguments` start with the subcommand.
  [[nodiscard]] std::optional<std::string> argument_of_later_stage(
      std::vector<std::string> words, const std::vector<std::string>& arguments) const {
    const bool has_one_input = arguments.size() == 2 && settings_.inputs.current.empty();
    if (settings_.inputs.later_stages.empty() || has_one_input) return std::nullopt;

    while (cli::is_given(options_, words, "then")) words.pop_back();
    std::vector<std::string> earlier;
    const auto given = cli::scan_options(usage_, options_, words, earlier);
    const std::size_t first = std::max<std::size_t>(earlier.size(), 1);
    return given && first < arguments.size() ? std::optional(arguments[first]) : std::nullopt;
  }

  int tell_of_itself(const cli::ParsedLine& parsed, const std::vector<std::string>& words) {
    if (parsed.wish == Wish::Help)
      streams_.out(cli::requested_help(usage_, options_, parsed.command, words));
    if (parsed.wish == Wish::Version) streams_.out(cli::version_text(program_.tool));
    if (parsed.wish == Wish::Version && parsed.arguments.size() > 1) {
      streams_.err(fmt::format(
          "{}: warning: --version prints the program's version; to plan an upgrade, use --set "
          "version=VERSION\n",
          program_.tool));
    }
    if (parsed.wish == Wish::Completion)
      streams_.out(cli::completion_text(usage_, options_, "", parsed.command));
    return cli::kDone;
  }

  int command(const std::vector<std::string>& arguments) {
    const auto names = mapped(
        usage_.commands, [](const cli::Subcommand& one) { return std::string_view(one.name); });
    std::string expected = joined(names, ", ");
    if (names.size() > 1) expected.replace(expected.rfind(", "), 2, " or ");
    if (arguments.empty()) return wrong_usage("missing subcommand: expected " + expected);
    const std::string& word = arguments.front();
    if (!contains(names, word)) {
      return wrong_usage(fmt::format("unknown subcommand {}: expected {}{}", quoted(word), expected,
                                     cli::command_advice(word, names, program_.tool)));
    }
    for (const std::string& argument : std::span(arguments).subspan(1)) {
      if (const std::string problem = argument_problem(word, argument); !problem.empty())
        return wrong_usage(fmt::format("unexpected argument {}: {}", quoted(argument), problem));
      settings_.inputs.arguments.push_back(argument);
    }

    const Answer answer = frontend_.database->run(frontend_, word, streams_);
    if (answer) return *answer;
    if (is_health_command(word)) {
      write_error_metric(output_.metrics,
                         cluster_labels(settings_.request.selection.name_space,
                                        settings_.request.selection.name, output_.metrics));
    }
    return report_errors(program_, output_, answer.error(), streams_);
  }

  /// Empty if the argument can be read as an input.
  [[nodiscard]] std::string argument_problem(std::string_view subcommand,
                                             const std::string& argument) const {
    std::error_code ignored;
    if (argument == "-" || std::filesystem::exists(argument, ignored)) return "";

    std::string problem = "there is no such file or directory";
    if (argument.contains('='))
      return problem + "; to change a field, use --set " + visible(shell_word(argument));
    if (subcommand == "drain" || subcommand == "roll")
      return problem + "; to name a node, use --node " + visible(shell_word(argument));
    if (subcommand == "spread" && parse_number<int>(argument))
      return problem + "; to give the number of fault domains, use --domains " + argument;
    if (!std::ranges::all_of(settings_.request.selection.sets,
                             [](const auto& set) { return contains(set, '='); }))
      return problem + "; write --set PATH=VALUE as one word";
    if (argument.find_first_of("./") == std::string::npos)
      return problem + "; to read a live cluster by its name, use kubectl ballast";
    return problem;
  }

  int wrong_usage(std::string message) {
    const Diagnostic error{
        std::string(program_.usage_code), "-", std::move(message), {}, Fault::Usage};
    return report_errors(program_, output_, {error}, streams_);
  }

  Frontend frontend_;
  Settings& settings_ = frontend_.settings;
  OutputOptions& output_ = settings_.output;
  const Program& program_ = frontend_.database->program;
  const cli::Usage usage_ = frontend_.database->usage();
  const std::vector<cli::Option> options_ = cli::subcommand_options(frontend_.rows());
  cli::Streams& streams_;
};

}  // namespace

int run_program(const Database& database, const cli::Invocation& invocation,
                cli::Streams& streams) {
  return Run(database, invocation.program == kPluginProgram, streams).run(invocation.words);
}

Answer run_command(const Frontend& frontend, std::string_view command, cli::Streams& streams) {
  return frontend.request(command)
      .and_then([&](const engine::Request& request) { return frontend.ask(request, command); })
      .and_then([&](const engine::Response& response) {
        return frontend.output(streams).deliver(response);
      });
}

}  // namespace ballast::operators
