// SPDX-License-Identifier: BSD-2-Clause
// The commands of one tier move.
#pragma once

#include <string>
#include <vector>

#include "ballast/ganeti/moves/tier.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti {

struct TierScript {
  std::vector<plan::Command> commands;  ///< checks first, then commands and waits in order
  std::string is_done;                  ///< succeeds once the disks are on the new tier
};

/// `cluster` is the cluster before the move.
TierScript tier_script(const Cluster& cluster, InstanceId instance, const Placement& before,
                       const Placement& after, const Tier& tier);

}  // namespace ballast::ganeti
