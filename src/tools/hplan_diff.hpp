// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "cli/plan_output.hpp"
#include "cli/run_main.hpp"
#include "ganeti/driver/options.hpp"

#include <string>

namespace ballast::tools {

/// Each field is the option of the same name.
struct DiffOptions {
  bool quiet_if_nothing = false;
  bool shows_values = false;
};

/// hplan diff: two plans, two snapshots of Ganeti (text data or allocator requests), or two states
/// of an operator's cluster (files or folders). kDone; with --detailed-exit-code kHasChanges where
/// they differ.
int run_diff(const std::string& first, const std::string& second,
             const ganeti::cli::Settings& settings, const cli::PlanOutput& output,
             DiffOptions options, cli::Streams& streams);

}  // namespace ballast::tools
