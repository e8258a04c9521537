// SPDX-License-Identifier: BSD-2-Clause
// The last few DRBD instances of hspace --nodes-for. An allocator that places one instance at a
// time can end with space on a single node, or only on pairs that lack N+1 memory. That is no
// reason to buy a node. So a random walk takes a few of the new instances out and refills the
// cluster, and keeps the result unless fewer fit. The existing instances never move.
#pragma once

#include "ganeti/capacity/capacity.hpp"

namespace ballast::ganeti {

/// The work for all walks of a command, in tried nodes. It takes a fraction of a second.
inline constexpr std::int64_t kRepackWork = 500'000;

/// Whether some arrangement was found for all `options.max_length` mirrored instances, of which
/// `run` has placed fewer. The run began with `cluster` and `state`. `work` is counted down.
bool fits_repacked(const Cluster& cluster, const State& state, const CapacityRun& run,
                   const CapacityOptions& options, std::span<const CapacityCandidate> candidates,
                   std::int64_t& work);

}  // namespace ballast::ganeti
