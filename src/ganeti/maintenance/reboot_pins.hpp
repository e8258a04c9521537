// SPDX-License-Identifier: BSD-2-Clause
// The instances that placement rules keep on a node, however much capacity the other nodes have.
// The search for reboot groups leaves them out, and the plan names them.
#pragma once

#include <map>

#include "ganeti/maintenance/reboot.hpp"

namespace ballast::ganeti {

/// Whether the rule ties an instance to its node, so that no move of other instances would free it.
bool is_pin(const Refusal& refusal);

/// Each has a rule that rejects one of its targets. That is a pin only if all of them are.
struct RebootPins {
  std::map<InstanceId, NotMoved> primaries;
  std::map<InstanceId, NotMoved> secondaries;  ///< only with RebootOptions::full_evacuation
};

RebootPins find_pins(const Cluster& cluster, const State& state, const RebootOptions& options);

}  // namespace ballast::ganeti
