// SPDX-License-Identifier: BSD-2-Clause
// What a drain leaves on a node, and the capacity that it lacks as a whole. The shortages of single
// instances do not add up to that, because the instances compete for the same free space.
#pragma once

#include <string>

#include "ballast/ganeti/search/balance/balance.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti {

/// Whether an instance stays because another node lacks memory or disk space.
bool is_lack_of_capacity(const plan::Blocked& blocked);

/// Lines with additions of memory and disk space after which the simulated drain of the offline or
/// drained `node` is complete. They are not always minimal. Empty if no such additions are found.
std::string drain_fix_text(const Cluster& cluster, const State& state, const Part& part,
                           BalanceOptions options, NodeId node);

/// The instances that the drain leaves on the offline or drained `node`, and the fix.
std::string drain_explanation_text(const Cluster& cluster, const State& state, const Part& part,
                                   BalanceOptions options, NodeId node);

}  // namespace ballast::ganeti
