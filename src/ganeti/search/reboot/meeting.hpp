// SPDX-License-Identifier: BSD-2-Clause
// Where a set that a rule keeps together meets while its node reboots, if some of it is mirrored:
// on one of its secondary nodes. None of those reboots at the same time.
#pragma once

#include <optional>
#include <vector>

#include "scene.hpp"

namespace ballast::ganeti {

/// The set's online secondary nodes; the one that holds most of its disks first, since least is to
/// be copied there.
std::vector<NodeId> mirror_nodes(const Cluster& cluster, const RebootScene& scene,
                                 const std::vector<InstanceId>& set);

/// Makes the node the primary of all of the set that no failover takes there; their mirrors stay.
/// Tells why not; then nothing is changed.
std::optional<NotThere> meet_on(const Cluster& cluster, RebootScene& scene,
                                const std::vector<InstanceId>& set, NodeId to);

/// The same for the wholly mirrored sets of these nodes. One that can meet nowhere stays as it is.
void meet_mirrored_sets(const Cluster& cluster, RebootScene& scene,
                        const std::vector<NodeId>& nodes);

}  // namespace ballast::ganeti
