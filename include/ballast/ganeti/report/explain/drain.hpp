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

/// `node` must be offline or drained. The additions that the text proposes are sufficient in a
/// simulation, but not always minimal.
std::string drain_explanation_text(const Cluster& cluster, const State& state, const Part& part,
                                   BalanceOptions options, NodeId node);

}  // namespace ballast::ganeti
