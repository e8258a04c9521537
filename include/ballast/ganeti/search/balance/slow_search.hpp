// SPDX-License-Identifier: BSD-2-Clause
// When balance() cannot use its bounds and has to score candidate moves one by one.
#pragma once

#include <string>
#include <vector>

#include "ballast/ganeti/search/balance/balance.hpp"

namespace ballast::ganeti {

/// One sentence for each cause, naming a node or an instance. Empty if the fast search covers all
/// moves. The plan is the same either way.
std::vector<std::string> slow_search_causes(const Cluster& cluster, const State& state,
                                            const Part& part, const BalanceOptions& options);

}  // namespace ballast::ganeti
