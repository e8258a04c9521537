// SPDX-License-Identifier: BSD-2-Clause
// Cautious estimates of what storage units allow, for the counts of CapacityRoom.
#pragma once

#include <cstdint>
#include <optional>

#include "ballast/ganeti/model/cluster.hpp"

namespace ballast::ganeti::alloc {

/// A bit for the StorageKeyId of each unit that the instance uses; none if an id has no bit.
std::optional<std::uint64_t> units_used_by(const Instance& instance);
/// What the instance takes from all units that are not shared pools.
std::int64_t local_unit_mib(const Cluster& cluster, const Instance& instance);
/// The least free space among these units of the node, shared pools aside. None if it lacks one.
std::optional<std::int64_t> least_free_mib(const Cluster& cluster, const State& state, NodeId node,
                                           std::uint64_t units);
/// Whether the units surely allow a failover of a mirrored instance that has its disks on the node.
bool can_change_role(const Node& node, const NodeState& state, const Instance& instance);

}  // namespace ballast::ganeti::alloc
