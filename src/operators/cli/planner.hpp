// SPDX-License-Identifier: BSD-2-Clause
// The parts of a planner's frame that the kubectl plugin and hplan use too.
#pragma once

#include "ballast/operators/cli/planner.hpp"
#include "cli/options.hpp"
#include <string>
#include <string_view>
#include <vector>

namespace ballast::operators {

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
