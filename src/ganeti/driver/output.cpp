// SPDX-License-Identifier: BSD-2-Clause
// The start of a run, and its output streams.
#include "ganeti/driver/output.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>

#include "core/find.hpp"
#include "ganeti/driver/options.hpp"
#include "report/formats.hpp"

namespace ballast::ganeti::cli {
namespace {

std::string without_prefix(std::string_view lines) {
  constexpr std::string_view kPrefix = "Error: ";
  if (lines.starts_with(kPrefix)) lines.remove_prefix(kPrefix.size());
  while (lines.ends_with('\n')) lines.remove_suffix(1);
  return std::string(lines);
}

}  // namespace

void Output::say(std::string_view text) {
  if (is_text()) streams_.out(text);
}

void Output::note(std::string_view text) { streams_.err(text); }

void Output::listing(std::string_view text) { streams_.err_verbatim(text); }

void Output::hint(std::string_view text) {
  if (!is_text() || streams_.is_err_a_terminal()) note(fmt::format("{}: {}\n", role_, text));
}

void Output::document(std::string_view text) {
  if (!is_text()) streams_.out(text);
}

int Output::record(Error error) {
  error_ = std::move(error);
  if (json()) document(report::error_to_json(error_, role_, ballast::cli::kFailed));
  return ballast::cli::kFailed;
}

int Output::fail(std::string_view lines) {
  note(lines);
  return record({without_prefix(lines), {}, Fault::Input});
}

int Output::fail_with(std::string_view message, std::string_view detail) {
  if (detail.empty()) return fail(fmt::format("Error: {}\n", message));
  note(fmt::format("Error: {}\n", message));
  return record({fmt::format("{}: {}", message, detail), {}, Fault::Input});
}

int Output::wrong_usage(std::string_view message) {
  return fail_at({std::string(message), {}, Fault::Usage});
}

int Output::fail_at(const Error& error) {
  note(fmt::format("{}: {}\n", role_, to_string(error)));
  return record(error);
}

int Output::fail_on_file(const std::string& path, const FileError& error) {
  streams_.flush();  // the reference dies here, and what it said so far comes first
  return with_hint(fail(fmt::format("{}: {}\n", program_, file_error_text(path, error))),
                   file_hint(path, error));
}

int Output::with_hint(int status, std::string_view text) {
  if (!text.empty()) note(fmt::format("Hint: {}\n", text));
  return status;
}

constexpr std::string_view kNoDirectory =
    "Give the name of a file, not of a directory. For the directory of a FoundationDB or TiDB "
    "cluster, use hfdb or htidb.";

std::string_view subcommand_hint(const ballast::cli::Streams& streams) {
  if (!streams.is_err_a_terminal()) return "";
  return "It has no subcommands. -h shows the options for the common tasks.";
}

std::string file_hint(const std::string& path, const FileError& error) {
  if (error.is_directory) return std::string(kNoDirectory);
  if (error.error_number != ENOENT) return "";
  if (path.starts_with('=')) return "A short option takes its value without \"=\".";
  if (path.starts_with('~')) return "The shell did not expand \"~\" here. Use $HOME instead.";
  const std::filesystem::path directory = std::filesystem::path(path).parent_path();
  std::error_code ignored;
  if (directory.empty() || std::filesystem::exists(directory, ignored)) return "";
  return fmt::format("The directory {} does not exist.", quoted(directory.string()));
}

namespace {

struct HelpExample {
  std::string_view purpose;
  std::string_view command;
  std::string_view last_tool{};  ///< set if the example is for the end of its pipeline

  [[nodiscard]] std::string_view tool() const {
    return last_tool.empty() ? command.substr(0, command.find(' ')) : last_tool;
  }
};

constexpr auto kHelpExamples = std::to_array<HelpExample>({
    {"Show the moves that are worth their cost, for the local cluster",
     "hbal -L --minimize=cost --summary"},
    {"Drain a node of a saved snapshot", "hbal -t cluster.data -O node3 -E --summary"},
    {"Write a script that waits for each step, and save the plan",
     "hbal -L --minimize=cost --format shell --save-plan plan.json > rebalance.sh"},
    {"Give the state after the plan to another tool",
     "hbal -t now.data --json | hplan after now.data - | hcheck -t - --summary"},
    {"From cron: print only if there is something to do",
     "hbal -L --minimize=cost --summary --quiet-if-nothing --metrics hbal.prom"},
    {"Respond to a request, and explain the choice on standard error",
     "hail --explain request.json"},
    {"Use a saved snapshot instead of the cluster in the request",
     "hail -t cluster.data request.json"},
    {"Count how many more instances fit, each with this disk, memory and vCPUs",
     "hspace -L --standard-alloc=100g,8g,2 --disk-template=drbd --summary"},
    {"Count them after a rebalance",
     "hbal -t now.data --json | hplan after now.data - | hspace -t - --summary", "hspace"},
    {"Size a new cluster of four nodes",
     "hspace --simulate=p,4,100g,16g,8 --standard-alloc=10g,1g,1"},
    {"Estimate when the cluster will be full",
     "hspace --forecast cluster-2026-10-01.data cluster-2026-11-01.data"},
    {"Check the health of a saved snapshot", "hcheck -t cluster.data --summary"},
    {"List the problems of the local cluster, with advice", "hcheck -L --doctor --summary"},
    {"From cron: print only if there is a problem",
     "hcheck -L --summary --quiet-if-nothing --metrics hcheck.prom"},
    {"Show what happens if a node fails", "hcheck -L --what-if node=node3"},
    {"Show the nodes and the score of a saved snapshot", "hinfo -t cluster.data -p"},
    {"Write metrics for Prometheus", "hinfo -L --metrics hinfo.prom"},
    {"List the nodes that can reboot together, and the moves for each group",
     "hroller -L --print-moves"},
    {"Show a summary of the plan for a saved snapshot", "hroller -t cluster.data --summary"},
    {"Leave out the nodes that have instances without a mirror",
     "hroller -L --skip-non-redundant --summary"},
    {"Write the rolling reboot as an HTML report", "hroller -L --report reboot.html"},
    {"Show the nodes that can be powered off, with the commands", "hsqueeze -L -C"},
    {"Show a summary of the plan for a saved snapshot", "hsqueeze -t cluster.data --summary"},
    {"Save the local cluster as /tmp/LOCAL.data", "hscan -L -d /tmp"},
    {"Save a remote cluster through its remote API", "hscan -d /tmp cluster1.example.com"},
});

std::vector<std::string> help_examples(std::string_view tool) {
  std::vector<std::string> lines = {"Examples:"};
  for (const HelpExample& example : kHelpExamples) {
    if (example.tool() != tool) continue;
    lines.push_back(fmt::format("  # {}.", example.purpose));
    lines.push_back(fmt::format("  {}", example.command));
  }
  return lines;
}

/// What a user may have meant by an argument, in a tool that takes none.
std::string argument_hint(const std::vector<ballast::cli::Option>& options,
                          const std::vector<std::string>& words, const std::string& argument,
                          const ballast::cli::Streams& streams) {
  const auto option_before = [&](std::size_t i, std::size_t distance) {
    return std::ranges::find_if(options, [&](const ballast::cli::Option& option) {
      return i >= distance && (words[i - distance] == "--" + option.name ||
                               words[i - distance] == std::string{'-', option.letter});
    });
  };
  for (std::size_t i = 1; i < words.size(); ++i) {
    const auto option = option_before(i, 1);
    if (words[i] != argument || option == options.end() || option->takes != Takes::OptionalValue)
      continue;
    return fmt::format("The value of {0} must be attached: {0}{1}{2}", words[i - 1],
                       words[i - 1].starts_with("--") ? "=" : "", argument);
  }
  std::error_code ignored;
  if (std::filesystem::is_directory(argument, ignored)) return std::string(kNoDirectory);
  if (argument == "-" || std::filesystem::exists(argument, ignored)) {
    const bool takes_requests = contains(options, "ialloc-src", &ballast::cli::Option::name);
    return fmt::format("To read {}, put -t before a text snapshot{}.", quoted(argument),
                       takes_requests ? ", or -I before an allocator request" : "");
  }
  const auto at = static_cast<std::size_t>(std::ranges::find(words, argument) - words.begin());
  if (const auto option = option_before(at, 2);
      option != options.end() && option->takes == Takes::Value) {
    return fmt::format("{} is not part of the option {}={}: {}.", quoted(argument),
                       "--" + option->name, option->value_name, option->help);
  }
  if (const auto option = option_before(at, 1); option != options.end())
    return fmt::format("{} takes no value: {}.", words[at - 1], option->help);
  return std::string(subcommand_hint(streams));
}

/// A storage file in the configuration is meant for live sources. Only one on the command line
/// deserves a warning if the cluster comes from a snapshot.
void drop_unused_storage_default(SourceSettings& source, const std::vector<std::string>& words) {
  const auto names_file = [](const std::string& word) { return word.starts_with("--storage-"); };
  if ((source.text_file || !source.simulated.empty()) && std::ranges::none_of(words, names_file))
    source.storage_file.reset();
}

}  // namespace

OrExit<std::vector<std::string>> read_command_line(const Frame& frame, Settings& settings,
                                                   const std::vector<ballast::cli::Option>& options,
                                                   const ballast::cli::Invocation& invocation,
                                                   ballast::cli::Streams& streams) {
  streams.keep_colour(false);
  ballast::cli::Usage usage = frame.usage;
  if (usage.footer.empty()) usage.footer = help_examples(usage.tool);
  auto opening = ballast::cli::open_command_line(usage, options, invocation.words, streams,
                                                 frame.completion_of_arguments);
  if (opening.status) return std::unexpected(*opening.status);
  drop_unused_storage_default(settings.source, invocation.words);
  streams.expect(settings.output.format);
  if (settings.output.writes_script()) streams.expect_script_in(*settings.output.commands_file);
  if (const auto& file = settings.output.output_file) streams.write_to(*file, Readers::ByUmask);
  const bool takes_arguments = !frame.completion_of_arguments.empty() || frame.hides_arguments;
  if (!opening.arguments.empty() && !takes_arguments) {
    Output output(streams, usage.tool, invocation.program, settings.output.format);
    return std::unexpected(output.with_hint(
        output.fail_with("This program doesn't take any arguments."),
        argument_hint(options, invocation.words, opening.arguments.front(), streams)));
  }
  if (!settings.load.corrected_n1)
    streams.err("Warning: --corrected-n1=no is ignored; the N+1 check uses unallocated memory\n");
  if (settings.output.quiet_if_nothing) streams.hold();
  return std::move(opening.arguments);
}

}  // namespace ballast::ganeti::cli
