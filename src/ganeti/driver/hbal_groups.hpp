// SPDX-License-Identifier: BSD-2-Clause
// One plan of hbal for several node groups.
//
// Each group is planned alone, because no instance leaves its group. The plans are then joined, so
// that a run has one verdict, one window and one limit on parallel transfers. The first plans may
// use up these limits, and a script runs them in order. So the instances that are down start before
// any group copies a disk, and the repairs of all groups come before the balancing of any.
#pragma once

#include <vector>

#include "ganeti/driver/hbal.hpp"

namespace ballast::ganeti::cli {

struct JoinedPlan {
  Steps steps;
  plan::Plan plan;  ///< It has no score, which only a group has.
};

/// Like plan_group(), for at least two groups. `all` has their nodes and instances.
OrExit<JoinedPlan> plan_groups(const Snapshot& snapshot, const std::vector<Part>& groups,
                               const Part& all, const HbalSettings& settings, Output& output);

}  // namespace ballast::ganeti::cli
