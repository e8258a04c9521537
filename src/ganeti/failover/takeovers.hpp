// SPDX-License-Identifier: BSD-2-Clause
// Which node failures a cluster survives, while instances move.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "ganeti/failover/restarts.hpp"

namespace ballast::ganeti {

/// Follows a state, and knows for each online node whether the others could start its instances
/// with all their memory and without a migration. Instances that are stopped, or whose disks no
/// other online node has, do not count.
class Takeovers {
 public:
  using Stranded = std::map<NodeId, std::vector<InstanceId>>;

  Takeovers(const Cluster& cluster, const State& state, std::span<const NodeId> nodes);

  /// The instances that stay down if a node fails. A node stays listed whatever moves later.
  [[nodiscard]] const Stranded& stranded() const { return stranded_; }
  /// Call after each move. Returns false if it adds a node to stranded().
  bool follow(const State& state, InstanceId id, const Placement& before);
  /// What follow() would return. The move may be reverted afterwards.
  [[nodiscard]] bool are_kept(const State& state, InstanceId id, const Placement& before) const;

 private:
  /// The memory that a failure takes on a host.
  struct Claim {
    NodeId node;
    std::int64_t mib;
  };
  struct Takeover {
    std::vector<Claim> claims{};  ///< one for each host
    std::vector<InstanceId> left_down{};

    std::int64_t& claim_on(NodeId host);
  };

  /// The nodes whose takeover the move may have spoilt.
  [[nodiscard]] std::vector<NodeId> doubtful(const State& state, InstanceId id,
                                             const Placement& before) const;
  /// With `needs_all`, the result only tells whether some instance is left down.
  [[nodiscard]] Takeover simulate(const State& state, NodeId failed, bool needs_all) const;
  /// None if that does not start all instances, or if one has a placement rule.
  [[nodiscard]] std::optional<Takeover> first_fit(const State& state, NodeId failed) const;
  void update(const State& state, NodeId failed);

  const Cluster& cluster_;
  std::vector<std::vector<NodeId>> online_;  ///< by GroupId
  /// By failed node: the claims of its last simulation, which is repeated only if they lack memory.
  std::vector<std::vector<Claim>> claims_of_;
  std::vector<std::vector<Claim>> claims_on_;  ///< the same by host; each names the failed node
  Stranded stranded_;
};

/// Guides a search towards states in which Takeovers strands nothing. It packs greedily on arrays,
/// and can err in both directions, so it decides nothing.
class TakeoverEstimate {
 public:
  /// `hosts` are the online nodes of one group.
  TakeoverEstimate(const Cluster& cluster, std::vector<NodeId> hosts);

  /// The MiB by which the other hosts would be overfull, summed over the failures of `nodes`.
  std::int64_t shortage_mib(const State& state, std::span<const NodeId> nodes);
  /// The MiB that are missing even if the free memory of the other hosts is pooled. No move
  /// between the hosts lowers this, because it takes as much memory as it frees.
  [[nodiscard]] std::int64_t pooled_shortage_mib(const State& state, NodeId failed) const;

 private:
  std::int64_t pack(const State& state, NodeId failed, bool is_best_fit);
  const std::vector<NodeId>& hosts_for(const State& state, InstanceId id);

  const Cluster& cluster_;
  std::vector<NodeId> hosts_;
  std::vector<std::optional<std::vector<NodeId>>> allowed_;  ///< by InstanceId, once needed
  std::vector<std::int64_t> usable_mib_;                     ///< by NodeId
  std::vector<std::int64_t> left_mib_;                       ///< the same, during one failure
  std::vector<std::pair<std::int64_t, InstanceId>> shared_;
};

}  // namespace ballast::ganeti
