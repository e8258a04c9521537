// SPDX-License-Identifier: BSD-2-Clause
// The commands of a summary, for a drain or a plan whose steps the user performs.
#pragma once

#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "report/text/summary.hpp"

namespace ballast::report {

/// In the order in which they are run. Empty if the user has nothing to run.
std::vector<Remark> user_commands(const plan::Plan& plan);

/// Whether a note with this code is a part of those commands, if the plan has any.
bool is_among_commands(std::string_view code);

}  // namespace ballast::report
