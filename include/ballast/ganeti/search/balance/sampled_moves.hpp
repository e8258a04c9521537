// SPDX-License-Identifier: BSD-2-Clause
// Some moves of an instance in place of all. What a move does for the nodes that it leaves hardly
// depends on where it leads, so whoever wants to relieve nodes needs but a few targets of each
// kind.
#pragma once

#include <functional>
#include <limits>
#include <vector>

#include "ballast/ganeti/search/balance/candidates.hpp"

namespace ballast::ganeti {

inline constexpr std::size_t kAllTargets = std::numeric_limits<std::size_t>::max();

/// The part's online nodes, those first that have most left of their scarcest resource.
std::vector<NodeId> roomiest_first(const Cluster& cluster, const State& state, const Part& part);

struct MoveSample {
  std::span<const NodeId> targets;  ///< in the order in which they are tried
  std::size_t width = kAllTargets;  ///< moves of one kind that are enough
  /// Gets each possible move; false: it does not count for the width. It leaves the state as it
  /// was.
  std::function<bool(Move, MoveEffect&)> visit;
  std::function<bool(Move)> is_wanted = {};  ///< asked first; empty: all are
};

/// A kind is given up, too, once the instance's own nodes have refused more than `width` of its
/// moves. Returns how many moves were evaluated.
std::int64_t sample_moves(const Cluster& cluster, const State& state, const BalanceOptions& options,
                          InstanceId instance, const MoveSample& sample);

/// The instance's nodes without it: no move of it relieves them more.
MoveEffect if_gone(const Cluster& cluster, const State& state, InstanceId instance);

/// Those of the targets that are among `few`, in the order of the targets.
std::vector<NodeId> targets_among(std::span<const NodeId> targets, std::span<const NodeId> few);

}  // namespace ballast::ganeti
