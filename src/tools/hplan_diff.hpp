// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "cli/plan_output.hpp"
#include "cli/run_main.hpp"
#include "ganeti/driver/options.hpp"

#include <string>

namespace ballast::tools {

/// hplan diff: two plans, two snapshots of Ganeti (text data or allocator requests), or two states
/// of an operator's cluster (files or folders). kDone; with --detailed-exit-code kHasChanges where
/// they differ.
int run_diff(const std::string& first, const std::string& second,
             const ganeti::cli::Settings& settings, const cli::PlanOutput& output,
             bool quiet_if_nothing, cli::Streams& streams);

}  // namespace ballast::tools
