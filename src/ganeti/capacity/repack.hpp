// SPDX-License-Identifier: BSD-2-Clause
// The last few DRBD instances of hspace --nodes-for. An allocator that places one instance at a
// time can end with space on a single node, or only on pairs that lack N+1 memory. That is no
// reason to buy a node. So a random walk takes a few of the new instances out and refills the
// cluster, and keeps the result unless fewer fit. The existing instances never move.
#pragma once

#include "ganeti/capacity/capacity.hpp"

namespace ballast::ganeti {

/// Whether some arrangement was found for all `options.max_length` mirrored instances, of which
/// `run` has placed fewer. The run began with `cluster` and `state`.
bool fits_repacked(const Cluster& cluster, const State& state, const CapacityRun& run,
                   const CapacityOptions& options, std::span<const CapacityCandidate> candidates);

}  // namespace ballast::ganeti
