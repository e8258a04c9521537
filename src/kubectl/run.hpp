// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "cli/run_main.hpp"

namespace ballast::kubectl {

/// kubectl-ballast: reads a cluster through kubectl and runs its planner. Returns the exit status.
int run(const cli::Invocation& invocation, cli::Streams& streams);

}  // namespace ballast::kubectl
