// SPDX-License-Identifier: BSD-2-Clause
// Stops a search whose output nobody reads any more, as in `hbal | head`.
#pragma once

#include "ballast/ganeti/cli/options/settings.hpp"
#include "ballast/ganeti/search/balance/step_finder.hpp"

namespace ballast::ganeti::cli {

/// True once standard output is a closed pipe. Empty if the run must finish anyway: it writes a
/// file, executes the plan, lists the final state, or reports through its exit status.
Cancelled when_output_closes(const Settings& settings);

}  // namespace ballast::ganeti::cli
