// SPDX-License-Identifier: BSD-2-Clause
// The frame of a planner's program, and its output.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <utility>
#include <vector>

#include "ballast/plan.hpp"
#include "cli/options.hpp"
#include "cli/run_main.hpp"
#include "core/result.hpp"
#include "core/strings.hpp"
#include "core/version.hpp"
#include "operators/cli/settings.hpp"
#include "operators/input/map_reader.hpp"
#include "plan/replay.hpp"

namespace ballast::operators {

// The frame of a planner's program: command line, refusals, renderings, exit statuses.

/// An exit status, or what is wrong with the question.
using Answer = tl::expected<int, std::vector<Diagnostic>>;

inline tl::unexpected<std::vector<Diagnostic>> refusal(Diagnostic diagnostic) {
  return tl::unexpected(std::vector<Diagnostic>{std::move(diagnostic)});
}

/// What the command line alone says wrong.
inline tl::unexpected<std::vector<Diagnostic>> wrong_usage(Diagnostic diagnostic) {
  diagnostic.fault = Fault::Usage;
  return refusal(std::move(diagnostic));
}

/// The last line of --help.
inline constexpr std::string_view kExitStatuses =
    "Exit status: 0 on success, 1 for bad input, 2 for wrong usage, 3 if the plan is blocked. With "
    "--detailed-exit-code, 2 means that there are steps, and wrong usage gives 1.";

/// The name of a program and its codes of what is wrong on the outside.
struct Program {
  std::string_view tool;
  std::string_view usage_code;  ///< of a wrong command line: "F018"
  std::string_view file_code;   ///< of files that cannot be written: "F001"
};

/// What a program tells the frame of itself.
struct Planner {
  Program program;
  cli::Usage usage;  ///< with its subcommands: the first word is one of them
  std::vector<cli::Option> options;
  CommonSettings* settings = nullptr;  ///< filled by the options
  /// The answer of a subcommand, printed to the streams.
  std::function<Answer(const std::string& command, cli::Streams& streams)> answer;
  /// Receives the words after the subcommand, which must be files. Null if it takes none.
  std::vector<std::string>* arguments = nullptr;
};

/// Serves --help, --version and --help-completion, finds the subcommand, tells refusals (with
/// --format json as a document too). The exit status.
int run(const Planner& planner, const cli::Invocation& invocation, cli::Streams& streams);

/// Reads the words of a planner that is asked from inside another program. The error: what is
/// wrong, one line each.
tl::expected<void, std::vector<std::string>> read_words(const Planner& planner,
                                                        const std::vector<std::string>& words);

/// What a planner has besides the forms that all of them share.
struct OwnForms {
  std::string opening;                      ///< in the text form, below the verdict
  std::string below_headline;               ///< likewise, but only with -v
  std::string ending;                       ///< behind the text form
  std::function<std::string()> brief = {};  ///< in place of the common brief form
  bool tells_dangers = false;    ///< print the verdict to standard error even without `brief`
  bool is_blocked = false;       ///< even if the plan's result does not say so
  bool needs_attention = false;  ///< --quiet-if-nothing prints the plan even if it has no steps
};

/// Writes the files that were asked for, prints the plan in the form that was asked for. The exit
/// status; kDone without a word where --quiet-if-nothing has nothing to say.
Answer present(const Program& program, const CommonSettings& settings, const plan::Plan& plan,
               const OwnForms& own, cli::Streams& streams);

/// An answer that is no plan, in the form that was asked for; the first line of its text form is
/// the headline of the others. Precondition: the form is not shell.
std::string render_answer(const CommonSettings& settings, const report::Document& document,
                          std::string text);
/// What a subcommand that makes no plan says to --format shell.
tl::unexpected<std::vector<Diagnostic>> no_shell_form(const Program& program,
                                                      std::string_view command);

/// Applies the plan's steps to `state`, from where the plan begins. A plan that holds gets its
/// weakest moments and is presented; one that does not is refused.
Answer replay_and_present(const Program& program, const CommonSettings& settings, plan::Plan plan,
                          plan::ReplayState& state, cli::Streams& streams);

/// A plan that its own check refutes is never shown.
int refuse_broken(const Program& program, const CommonSettings& settings,
                  const std::vector<std::string>& problems, cli::Streams& streams);
/// Such problems, each in a line of its own.
std::vector<std::string> broken_lines(std::vector<std::string> problems);

/// Files of a folder: name, content. Makes the folder itself, nothing above it: a path that was
/// mistyped must not grow a tree.
using Files = std::vector<std::pair<std::string, std::string>>;
Status write_folder(const std::string& folder, const Files& files);

/// Plans a ChangeRequest. The error message has one line for each problem.
template <class Request, class PlanFromWords>
Result<plan::Plan> plan_request(const Request& request, PlanFromWords plan_from_words) {
  std::vector<std::string> words = request.options;
  const auto add = [&](const std::string& option, const std::vector<std::string>& values) {
    for (const std::string& value : values) words.insert(words.end(), {option, value});
  };
  add("--current", request.current);
  add("--desired", request.desired);
  add("--set", request.set);
  add("--kube", request.kube);
  auto planned = plan_from_words(words, /*is_way_back=*/false);
  if (!planned) return tl::unexpected(Error{join(planned.error(), "\n"), {}});
  planned->tool_version = kVersion;
  return std::move(*planned);
}

// The parts of a planner's frame that the kubectl plugin and hplan use too.

/// The options for CommonSettings::command, each after a space.
std::string repeated_options(const cli::GivenOptions& given,
                             const std::vector<cli::Option>& options);

/// Prints the notes about the options, and directs the output as they say.
void start_output(const Program& program, const cli::ParsedLine& parsed, CommonSettings& settings,
                  cli::Streams& streams);

/// Prints the errors, with --json as a document too. Returns the exit status.
int report_errors(const Program& program, const CommonSettings& settings,
                  const std::vector<Diagnostic>& errors, cli::Streams& streams);

/// One line for each error. There must be at least one.
std::vector<std::string> error_lines(const std::vector<Diagnostic>& errors);

bool is_health_command(std::string_view command);

}  // namespace ballast::operators
