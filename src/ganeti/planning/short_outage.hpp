// SPDX-License-Identifier: BSD-2-Clause
// A short outage is a drain that copies no disk (hbal -E --no-disk-moves). The primary instances
// leave the offline nodes, and the DRBD secondaries wait there until the nodes return.
#pragma once

#include <vector>

#include "ballast/plan.hpp"
#include "ganeti/balance/balance.hpp"

namespace ballast::ganeti {

inline bool is_short_outage(const BalanceOptions& options) {
  return options.evacuation && !options.disk_moves;
}

/// The options of a saved plan that say what kind of drain it is.
BalanceOptions drain_options_of(const plan::Plan& plan);

/// Whether the instance keeps a drain with these options from being complete.
bool blocks_drain(const Cluster& cluster, const State& state, InstanceId id,
                  const BalanceOptions& options);

/// Adds the warning NO_MIRROR if instances run outside the offline nodes with a secondary on one.
void warn_of_missing_mirrors(const Cluster& cluster, const State& after, const Part& part,
                             plan::Plan& plan);

/// The gnt-instance commands that revert the steps, the last step first. Each names its target, so
/// Ganeti rejects it if the instance is there already. Precondition: no step copies a disk.
std::vector<std::string> commands_back(const Cluster& cluster,
                                       const std::vector<BalanceStep>& steps);

}  // namespace ballast::ganeti
