// SPDX-License-Identifier: BSD-2-Clause
// hbal --minimize without -G: one plan for all node groups.
//
// Each group is planned alone, because no instance leaves its group. The plans are then joined, so
// that a run has one verdict, one window and one limit on parallel transfers.
#pragma once

#include <vector>

#include "ganeti/driver/hbal.hpp"

namespace ballast::ganeti::cli {

/// The groups that have instances, the most urgent first, because the first may use up the limits.
/// Empty if the run is for a single group.
std::vector<Part> groups_to_join(const Snapshot& snapshot, const HbalSettings& settings);

/// `plans` has one plan for each of `groups`. The result has no score, which only a group has.
plan::Plan joined_plan(const Snapshot& snapshot, const std::vector<Part>& groups,
                       std::vector<plan::Plan> plans);

}  // namespace ballast::ganeti::cli
