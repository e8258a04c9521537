// SPDX-License-Identifier: BSD-2-Clause
// The instances that placement rules keep on a node, however much capacity the other nodes have.
// The search for reboot groups leaves them out, and the plan names them.
#pragma once

#include <map>

#include "ganeti/maintenance/reboot.hpp"

namespace ballast::ganeti {

/// Each has the rule that rejects its first target.
struct RebootPins {
  std::map<InstanceId, NotMoved> primaries;
  std::map<InstanceId, NotMoved> secondaries;  ///< only with RebootOptions::full_evacuation
};

RebootPins find_pins(const Cluster& cluster, const State& state, const RebootOptions& options);

}  // namespace ballast::ganeti
