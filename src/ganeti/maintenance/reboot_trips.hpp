// SPDX-License-Identifier: BSD-2-Clause
// The moves and stops around the reboot of each group. The search only proposes places, with the
// few checks of htools. Here each move is made on the whole model, together with its way back.
#pragma once

#include <map>
#include <vector>

#include "ganeti/maintenance/reboot.hpp"

namespace ballast::ganeti {

/// A group as the search proposes it.
struct GroupDraft {
  std::vector<NodeId> nodes;
  std::map<InstanceId, Placement> places;  ///< of the instances that the search has moved
};

/// An instance that cannot go to its proposed place goes to another one, or is stopped.
std::vector<RebootGroup> plan_trips(const Cluster& cluster, const State& state,
                                    const std::vector<GroupDraft>& drafts,
                                    const RebootOptions& options);

}  // namespace ballast::ganeti
