// SPDX-License-Identifier: BSD-2-Clause
// The step-by-step plan, printed while it is sought: with thousands of nodes that takes minutes.
#pragma once

#include "ballast/ganeti/cli/balance/better_plan.hpp"

namespace ballast::ganeti::cli {

/// Whether a step that is found stays in the plan, and its line needs nothing that comes later.
bool are_steps_final(const Cluster& cluster, const Settings& settings, const SearchWish& wish);

/// Says the heading, and each step once a replay has accepted it.
OrExit<FoundPlan> plan_aloud(const Snapshot& snapshot, const Part& part, const Settings& settings,
                             Output& output);

}  // namespace ballast::ganeti::cli
