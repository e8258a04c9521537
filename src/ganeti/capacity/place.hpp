// SPDX-License-Identifier: BSD-2-Clause
// One new instance on a cluster that is being filled: all candidates, the reference's ranking, the
// choice. The plain form, candidate by candidate; the fast forms are tested against it.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "ganeti/allocate/placer.hpp"
#include "ganeti/capacity/capacity.hpp"
#include "ganeti/model/node_ops.hpp"

namespace ballast::ganeti::alloc {

/// The instance that is to be placed again and again, as each group would create it.
class Wanted {
 public:
  Wanted(const Cluster& cluster, const CapacityOptions& options, const InstanceSize& size);

  [[nodiscard]] const Instance& of(GroupId group) const { return by_group_[group.index()]; }
  [[nodiscard]] const InstanceSize& size() const { return size_; }
  /// Under its final key in a run; none where it is only asked whether it fits.
  InstanceId id;

 private:
  InstanceSize size_;
  std::vector<Instance> by_group_;
};

/// The other nodes do not show what it takes from a shared pool; see SharedPools.
struct Placed {
  Placement placement;
  std::vector<std::pair<NodeId, NodeState>> states;  ///< the primary first
};

struct Attempt {
  std::optional<Placed> placed;
  ReasonCounts failures{};
};

/// Whether a candidate may stay; what it drops counts as FailN1.
using Acceptance = std::function<bool(const Placed&)>;

/// The instance on its primary, policy, strict checks and reserve included.
MaybeRefusal put_primary(const Cluster& cluster, const NodeState& before, const InstanceRef& ref,
                         NodeState& after);
/// The same for its secondary.
MaybeRefusal put_secondary(const Cluster& cluster, NodeId node, const NodeState& before,
                           const InstanceRef& ref, NodeState& after);

/// The allowed placement that the Placer ranks first in any group. It is a pair if the instance is
/// mirrored.
std::optional<Placement> best_placement(const Cluster& cluster, const State& state,
                                        const Wanted& wanted, std::span<const NodeId> primaries,
                                        std::span<const NodeId> secondaries,
                                        const Placer::Filter& is_allowed);

/// No acceptance: the first of the ranking is taken. Candidates without secondaries are single
/// nodes.
Attempt place_one_by_one(const Cluster& cluster, const State& state, const Wanted& wanted,
                         std::span<const CapacityCandidate> candidates, const Acceptance& accept);

}  // namespace ballast::ganeti::alloc
