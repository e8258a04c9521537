// SPDX-License-Identifier: BSD-2-Clause
// What hfdb, htidb, the kubectl plugin and hplan share in reporting errors and starting their
// output.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ballast/plan.hpp"
#include "cli/options.hpp"
#include "cli/run_main.hpp"
#include "core/result.hpp"
#include "operators/cli/settings.hpp"
#include "operators/input/map_reader.hpp"

namespace ballast::operators {

/// An exit status, or what is wrong with the question.
using Answer = std::expected<int, std::vector<Diagnostic>>;

inline std::unexpected<std::vector<Diagnostic>> refusal(Diagnostic diagnostic) {
  return std::unexpected(std::vector<Diagnostic>{std::move(diagnostic)});
}

/// What the command line alone says wrong.
inline std::unexpected<std::vector<Diagnostic>> wrong_usage(Diagnostic diagnostic) {
  diagnostic.fault = Fault::Usage;
  return refusal(std::move(diagnostic));
}

/// The last line of --help.
inline constexpr std::string_view kExitStatuses =
    "Exit status: 0 if no danger was found, 1 for any error, and 3 if the plan is blocked or not "
    "safe, or if a health report finds the cluster unhealthy.";

inline constexpr std::string_view kPluginProgram = "kubectl-ballast";

/// The name of a program and its codes of what is wrong on the outside.
struct Program {
  std::string_view tool;
  std::string_view usage_code;        ///< of a wrong command line: "F018"
  std::string_view file_code;         ///< of files that cannot be written: "F001"
  std::string_view directory_code{};  ///< of directories that cannot be written
};

/// An answer that is no plan, in the form that was asked for; the first line of its text form is
/// the headline of the others. Precondition: the form is not shell.
std::string render_answer(const OutputOptions& settings, const report::Document& document,
                          std::string text);
/// What a subcommand that makes no plan says to --format shell.
std::unexpected<std::vector<Diagnostic>> no_shell_form(const Program& program,
                                                       std::string_view command);

/// A plan that its own check refutes is never shown.
int refuse_broken(const Program& program, const OutputOptions& settings,
                  const std::vector<std::string>& problems, cli::Streams& streams);

/// The options for Request::command, each after a space.
std::string repeated_options(const cli::GivenOptions& given,
                             const std::vector<cli::Option>& options);

/// Prints the notes about the options, and directs the output as they say.
void start_output(const Program& program, const cli::ParsedLine& parsed, OutputOptions& settings,
                  cli::Streams& streams);

/// Prints the errors, with --json as a document too. Returns the exit status.
int report_errors(const Program& program, const OutputOptions& settings,
                  const std::vector<Diagnostic>& diagnostics, cli::Streams& streams);

/// One line for each error. There must be at least one.
std::vector<std::string> error_lines(const std::vector<Diagnostic>& errors);

bool is_health_command(std::string_view command);

}  // namespace ballast::operators
