// SPDX-License-Identifier: BSD-2-Clause
// The command line of hfdb and htidb.
#pragma once

#include <string_view>

#include "cli/run_main.hpp"
#include "operators/cli/frontend.hpp"

namespace ballast::operators {

/// The whole program: help, the subcommand and its errors. Returns the exit status.
int run_program(const Database& database, const cli::Invocation& invocation, cli::Streams& streams);

/// Runs a subcommand that the engine answers, and returns its exit status.
Answer run_command(const Frontend& frontend, std::string_view command, cli::Streams& streams);

}  // namespace ballast::operators
