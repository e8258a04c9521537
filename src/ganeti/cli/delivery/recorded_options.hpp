// SPDX-License-Identifier: BSD-2-Clause
// Applies the options that a stored plan recorded; the inverse of shaping_options.
#pragma once

#include "ballast/ganeti/cli/options/output.hpp"
#include "ballast/ganeti/cli/options/settings.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti::cli {

/// Adds the recorded options that `settings` does not have, except those that name nodes or
/// instances.
Settings with_recorded_options(const plan::Plan& plan, Settings settings, Output& output);

/// Applies -O, --select-instances and --exclude-instances once the snapshot is read, because
/// a node or an instance may have been removed since the plan was made.
void apply_recorded_names(const plan::Plan& plan, Snapshot& snapshot, LimitSettings& limits,
                          Output& output);

}  // namespace ballast::ganeti::cli
