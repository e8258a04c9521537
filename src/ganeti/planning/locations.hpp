// SPDX-License-Identifier: BSD-2-Clause
// The goal for location tags: the loss of a rack takes neither both halves of a DRBD instance, nor
// more instances with one exclusion tag than an even spread would put there.
//
// A goal that cannot be met would make cron send a mail every night. So a location that has all
// nodes of the group does not count, and three instances may use two racks.
#pragma once

#include "ganeti/planning/goals.hpp"

namespace ballast::ganeti {

/// The cluster and the part must outlive the goal.
std::unique_ptr<Goal> location_goal(const Cluster& cluster, const Part& part);

std::vector<Violation> location_conflicts(const Cluster& cluster, const State& state,
                                          const Part& part);

}  // namespace ballast::ganeti
