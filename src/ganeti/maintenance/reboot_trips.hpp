// SPDX-License-Identifier: BSD-2-Clause
// The moves and stops around the reboot of each group. The search only proposes places, with the
// few checks of htools. Here each move is made on the whole model, together with its way back.
#pragma once

#include <map>
#include <vector>

#include "ganeti/maintenance/reboot.hpp"
#include "ganeti/maintenance/reboot_pins.hpp"

namespace ballast::ganeti {

/// A group as the search proposes it.
struct GroupDraft {
  std::vector<NodeId> nodes;
  std::map<InstanceId, Placement> places;  ///< of the instances that the search has moved
};

struct TripTask {
  const Cluster& cluster;
  const RebootOptions& options;
  const RebootPins& pins;
};

/// A node reboots alone if fewer of its instances are stopped then. The search does not know every
/// limit, so it can put the only node that takes an instance into the same group.
std::vector<GroupDraft> split_to_spare_stops(const TripTask& task, const State& state,
                                             std::vector<GroupDraft> drafts);

/// An instance that cannot go to its proposed place goes to another one, or is stopped.
std::vector<RebootGroup> plan_trips(const TripTask& task, const State& state,
                                    const std::vector<GroupDraft>& drafts);

}  // namespace ballast::ganeti
