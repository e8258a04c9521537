// SPDX-License-Identifier: BSD-2-Clause
// The global N+1 check for a cluster that is checked again after each small change.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "failure_simulator.hpp"

namespace ballast::ganeti::alloc {

class RedundancyCheck {
 public:
  /// Cluster and state must outlive this. The `tested` nodes must be evacuable. Precondition: every
  /// mirrored instance has a secondary.
  RedundancyCheck(const Cluster& cluster, const State& state, std::span<const NodeId> tested);

  /// Call after the node has changed, and after instances were removed from the cluster's end.
  void changed(NodeId node) {
    if (simulator_) simulator_->changed(node);
  }
  /// Gives the answer of global_redundancy(). `suspect` is examined first, unless it is none.
  [[nodiscard]] bool holds(NodeId suspect = {});
  /// True only if holds() is false, and stays false when instances are added.
  [[nodiscard]] bool is_hopeless();

 private:
  const Cluster& cluster_;
  const State& state_;
  std::vector<NodeId> tested_;  ///< the one that failed last comes first
  std::vector<bool> is_tested_;
  std::optional<FailureSimulator> simulator_;
};

}  // namespace ballast::ganeti::alloc
