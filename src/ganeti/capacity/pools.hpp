// SPDX-License-Identifier: BSD-2-Clause
// The space that new instances take from shared pools. Each node holds a copy of a pool's free
// space, so one instance would change every node. But that number decides nothing while the next
// instance still fits. The takings are therefore summed here, and a node gets its true number only
// when the pool is nearly full, and at the end of the run.
#pragma once

#include <utility>
#include <vector>

#include "ganeti/capacity/place.hpp"

namespace ballast::ganeti::alloc {

class SharedPools {
 public:
  SharedPools(const Cluster& cluster, const State& start);

  /// Counts a new instance. `sign` is -1 if it is removed again.
  void count(const Instance& instance, std::int64_t sign);
  /// Keeps the takings of a new instance out of the state of its own node.
  static void keep_unchanged(const NodeState& before, NodeState& after);

  /// The nodes that must get a new state before `next` is tried. If that is null, these are all
  /// nodes with an outdated number.
  [[nodiscard]] std::vector<std::pair<NodeId, NodeState>> updates(const State& state,
                                                                  const Wanted* next) const;

 private:
  /// One node's copy of a pool.
  struct Copy {
    NodeId node;
    std::size_t index;  ///< among the node's capacities
    Capacity start;
    std::int64_t usable_mib;  ///< at the start
  };
  struct Pool {
    std::int64_t taken_mib = 0;
    std::vector<Copy> copies;
  };

  std::vector<Pool> pools_;  ///< by StorageKeyId; a local unit has no copies
};

}  // namespace ballast::ganeti::alloc
