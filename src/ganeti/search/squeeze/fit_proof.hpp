// SPDX-License-Identifier: BSD-2-Clause
// Proves, without making the plan, that a lightly loaded cluster can do without some nodes. The
// greedy search ends with the instances spread evenly by number, so it suffices that every node
// could hold its share of the largest ones. See docs/internals/screens.md, section 12.
#pragma once

#include <optional>
#include <vector>

#include "ballast/ganeti/model/cluster.hpp"

namespace ballast::ganeti {

class FitProof {
 public:
  FitProof(const Cluster& cluster, const State& state);

  /// A state in which no node has more free capacity than at the end of the greedy search, and
  /// offline nodes are empty. Only its nodes are set. None if nothing can be proved.
  /// `switched` is the cluster with more nodes offline.
  [[nodiscard]] std::optional<State> worst_end(const Cluster& switched) const;

 private:
  std::optional<State> emptied_;          ///< none: the proof does not apply to this cluster
  std::vector<std::int64_t> memory_mib_;  ///< of the instances, descending
  std::vector<std::int64_t> vcpus_;       ///< descending
  double load_weight_ = 0;                ///< of the metrics that count instances
  double largest_change_ = 0;  ///< of one node by one move: the weighted sum over the other metrics
};

}  // namespace ballast::ganeti
