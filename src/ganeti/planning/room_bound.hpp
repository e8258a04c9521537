// SPDX-License-Identifier: BSD-2-Clause
// A lower bound on the moves that make room, which saves the search for a hopeless instance.
#pragma once

#include <span>

#include "ganeti/model/cluster.hpp"

namespace ballast::ganeti {

/// False if so many moves cannot free the memory and the disk space for `wanted` on any of `hosts`,
/// even if the largest instances leave and find a place.
bool may_make_room(const Cluster& cluster, const State& state, std::span<const NodeId> hosts,
                   const Instance& wanted, std::size_t most_moves);

}  // namespace ballast::ganeti
