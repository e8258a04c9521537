// SPDX-License-Identifier: BSD-2-Clause
// hbal --minimize without -G: one plan for all node groups.
//
// Each group is planned alone, because no instance leaves its group. The plans are then joined, so
// that a run has one verdict, one window and one limit on parallel transfers. The first plans may
// use up these limits, so the repairs of all groups come before the balancing of any.
#pragma once

#include <vector>

#include "ganeti/driver/hbal.hpp"

namespace ballast::ganeti::cli {

/// One of the plans to join.
struct GroupTurn {
  Part part;
  bool only_repairs = false;  ///< A later turn balances the group.
};

/// The turns of the groups that have instances. Empty if the run is for a single group.
std::vector<GroupTurn> turns_of_groups(const Snapshot& snapshot, const HbalSettings& settings);

/// `plans` has one plan for each of `turns`. The result has no score, which only a group has.
plan::Plan joined_plan(const Snapshot& snapshot, const std::vector<GroupTurn>& turns,
                       std::vector<plan::Plan> plans);

}  // namespace ballast::ganeti::cli
