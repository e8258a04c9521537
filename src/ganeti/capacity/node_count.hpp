// SPDX-License-Identifier: BSD-2-Clause
// How many nodes must be added for some more instances. Each trial fills the whole cluster, so the
// search must get by with a few. It starts from what the nodes could hold one by one, and then
// interpolates until one number is enough and the one below it is not.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "ganeti/capacity/capacity.hpp"

namespace ballast::ganeti {

struct NodeCount {
  /// The instances that fit, by each number of added nodes that was tried.
  std::map<std::size_t, std::size_t> placed;

  struct Enough {
    std::size_t added = 0;
    std::size_t repacked = 0;  ///< the instances that fit only in another arrangement
    FilledCluster filled;      ///< without those
  };
  std::optional<Enough> enough;

  struct TooFew {
    std::size_t added = 0;
    bool is_suppressed = false;
    std::vector<FullNode> why;
    std::vector<Refusal> refusals;  ///< as CapacityPlanner::refusals()
  };
  /// One node fewer than `enough`, or else the number at which the search gave up.
  std::optional<TooFew> too_few;
};

/// The search gives up once so many additions have let no further instance fit.
inline constexpr std::size_t kMostIdleAdditions = 24;

/// The last `spare` nodes of the cluster are equal and empty, and may be added. The result is for
/// `options.max_length` instances. Precondition: `spare` is not 0.
OrCapacityFailure<NodeCount> count_nodes(const Cluster& cluster, const State& state,
                                         std::size_t spare, const CapacityOptions& options,
                                         const InstanceSize& size);

}  // namespace ballast::ganeti
