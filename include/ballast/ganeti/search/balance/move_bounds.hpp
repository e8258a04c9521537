// SPDX-License-Identifier: BSD-2-Clause
// Lower bounds of the score after a move, whether or not the move is allowed. They let searches
// other than the greedy one skip most candidates without evaluating them on the model.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "ballast/ganeti/search/balance/balance.hpp"

namespace ballast::ganeti {

/// All results are indexed like target_nodes(). A bound is minus infinity if nothing is known, as
/// in groups of fewer than 16 online nodes. Bounds for an instance's own nodes mean nothing, unless
/// stated otherwise.
class MoveBounds {
 public:
  /// All arguments must outlive this.
  MoveBounds(const Cluster& cluster, const State& state, const Part& part,
             const BalanceOptions& options);
  MoveBounds(const MoveBounds&) = delete;
  MoveBounds& operator=(const MoveBounds&) = delete;
  ~MoveBounds();

  /// Call after each change of the state.
  void moved(InstanceId instance, const Placement& before);

  /// For the moves of one kind. For a kind without a target, any of them is valid.
  [[nodiscard]] std::vector<double> of_kind(InstanceId instance, MoveKind kind) const;
  /// For making the target the primary node of all these instances, which share their primary now.
  /// The target may be a secondary of theirs. Bounds above `limit` may be reported as infinity.
  [[nodiscard]] std::vector<double> of_set(std::span<const InstanceId> instances,
                                           double limit) const;

 private:
  class Impl;
  std::size_t targets_;
  std::unique_ptr<Impl> impl_;  ///< null if the cluster has no bounds
};

}  // namespace ballast::ganeti
