// SPDX-License-Identifier: BSD-2-Clause
// Rules of administrators in the check of a cluster: one that is broken makes it unhealthy.
#pragma once

#include <string>
#include <vector>

#include "ballast/ganeti/search/redundancy/group_health.hpp"

namespace ballast::ganeti::cli {

/// In words. Those with a price are left out: they may well be broken on purpose.
std::vector<std::string> broken_rules(const Cluster& cluster, const State& state,
                                      std::span<const Part> parts);

/// As hbal goes about it: what is broken is mended first.
Rebalancing mend_and_rebalance(const Cluster& cluster, const State& state,
                               std::span<const Part> parts, const BalanceOptions& options);

}  // namespace ballast::ganeti::cli
