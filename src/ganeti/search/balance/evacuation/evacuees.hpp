// SPDX-License-Identifier: BSD-2-Clause
// The instances on shared storage that have to leave offline nodes, grouped by size.
#pragma once

#include <deque>
#include <vector>

#include "ballast/ganeti/search/balance/balance.hpp"

namespace ballast::ganeti::fast {

/// Instances that change a target in the same way, apart from their exclusion tags.
struct EvacueeGroup {
  Instance model;  ///< a member without its exclusion tags
  Placement placement;
  std::deque<InstanceId> members;  ///< ascending
};

/// Empty if there are more than `most` groups, or if a move off an offline node depends on more
/// than its target and its group: with DRBD, storage units, rules or migration tags, or with
/// exclusion tags that count per location.
std::vector<EvacueeGroup> group_evacuees(const Cluster& cluster, const State& state,
                                         const Part& part, const BalanceOptions& options,
                                         std::size_t most);

}  // namespace ballast::ganeti::fast
