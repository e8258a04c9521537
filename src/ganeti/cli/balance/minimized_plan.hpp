// SPDX-License-Identifier: BSD-2-Clause
// hbal --minimize, and the warning that recommends it after a node has crashed.
#pragma once

#include "ballast/ganeti/cli/balance/better_plan.hpp"
#include "ballast/ganeti/search/planning/window.hpp"

namespace ballast::ganeti::cli {

/// How the plan runs, and the limits on its time and on the data of each node.
Window window_of(const HbalSettings& settings, const SearchWish& wish);

/// The steps that start the instances which are down, and then those that fix broken rules.
BalanceResult urgent_steps(const Snapshot& snapshot, const Part& part,
                           const HbalSettings& settings);

/// The steps that follow `urgent`. In `cluster`, the instances of --since cannot move.
FoundPlan minimized_plan(const Snapshot& snapshot, const Cluster& cluster,
                         const BalanceResult& urgent, const Part& part,
                         const HbalSettings& settings, const SearchWish& wish, const Clock& clock,
                         Output& output);

/// The warnings about instances that stay down, or start only after a copy.
std::vector<plan::Warning> outage_warnings(const Cluster& cluster, const Part& part,
                                           const BalanceResult& result,
                                           const HbalSettings& settings, bool is_minimized);

}  // namespace ballast::ganeti::cli
