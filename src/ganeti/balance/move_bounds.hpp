// SPDX-License-Identifier: BSD-2-Clause
// Lower bounds of the score after a move.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "ganeti/balance/arrays.hpp"
#include "ganeti/balance/balance.hpp"

namespace ballast::ganeti {

// Lower bounds of the score after a move, whether or not the move is allowed. They let searches
// other than the greedy one skip most candidates without evaluating them on the model.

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

namespace ballast::ganeti::fast {

// What an instance adds to the deviations of the score, for searches that keep their own arrays.

/// One channel for each deviation of a sum. If storage counts, a storage metric has one per unit.
std::vector<Channel> all_channels(const Cluster& cluster, std::span<const StorageKeyId> units);

/// What the instance adds on its primary before the node's scale, without exclusive storage.
double amount_on_primary(const Cluster& cluster, const Instance& instance, const Channel& channel);

/// The MiB that the instance takes from the space behind a unit, also under another type.
double unit_amount(const Cluster& cluster, const Instance& instance, StorageKeyId unit);

}  // namespace ballast::ganeti::fast
