// SPDX-License-Identifier: BSD-2-Clause
// The failure simulation: where the instances of failed nodes start. A recovery, the N+1 verdict,
// hbal --minimize and hcheck --what-if all ask here. docs/internals/search.md has the method.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "ganeti/model/move.hpp"

namespace ballast::ganeti {

struct Outage {
  std::vector<InstanceId> down;  ///< Instances that a rule keeps together with these go along.
  /// The online nodes for instances on shared storage. A DRBD instance can only use its secondary.
  std::span<const NodeId> hosts;
  /// A condition besides memory, storage units and the hard placement rules; may be empty.
  std::function<bool(InstanceId, NodeId)> may_use{};
  /// Running instances that may migrate to make room. No rule may keep them together with others.
  std::vector<InstanceId> migratable{};
  bool uses_minmem = false;
  bool needs_all = false;  ///< The search ends once it is clear that some instance stays down.
  /// The search gives up after this many tried moves without progress.
  std::int64_t patience = 20'000;
  /// Of the ways that start as many instances, one with few exclusion conflicts is searched.
  bool avoids_conflicts = false;
};

struct Restart {
  InstanceId instance;
  Move move;
};

/// Failovers and migrations, in a valid order, that start as many instances as the search can.
std::vector<Restart> find_restarts(const Cluster& cluster, const State& state,
                                   const Outage& outage);

/// The move that makes `node` the primary node without a copy.
inline Move failover_to(const Instance& instance, NodeId node) {
  return has_secondary(instance.disk_template) ? Move{MoveKind::Failover, {}}
                                               : Move{MoveKind::FailoverToAny, node};
}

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

 private:
  void simulate(const State& state, NodeId failed);

  const Cluster& cluster_;
  std::map<GroupId, std::vector<NodeId>> online_;
  /// The MiB that a host gives to each failed node. A simulation is repeated only if they are gone.
  std::map<NodeId, std::map<NodeId, std::int64_t>> promised_;
  std::map<NodeId, std::vector<NodeId>> hosts_of_;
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
