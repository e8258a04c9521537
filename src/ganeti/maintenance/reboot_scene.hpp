// SPDX-License-Identifier: BSD-2-Clause
// Where instances go while their nodes reboot.
#pragma once

#include <initializer_list>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "ganeti/maintenance/reboot.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/node_ops.hpp"

namespace ballast::ganeti {

// The cluster while nodes are emptied for a reboot.

/// The search of htools works on this. Changes can be taken back to a mark.
class RebootScene {
 public:
  RebootScene(const Cluster& cluster, const State& state);

  [[nodiscard]] const NodeState& state(NodeId node) const { return nodes_[node.index()]; }
  [[nodiscard]] const Placement& placement(InstanceId instance) const {
    return placements_[instance.index()];
  }

  /// Keeps more memory of the node free for the DRBD instances that migrate there, or less if `mib`
  /// is negative. Only move_primary() respects this, and take_back() does not revert it.
  void reserve(NodeId node, std::int64_t mib) { reserved_mib_[node.index()] += mib; }
  /// The memory that an instance could still take on the node; negative if it is overbooked.
  [[nodiscard]] std::int64_t spare_mib(NodeId node) const;

  /// Hard limits only. Tells why not; then nothing is changed. `is_joined`: what a rule keeps
  /// together with it comes along.
  MaybeRefusal move_primary(InstanceId instance, NodeId to, bool is_joined = false);
  MaybeRefusal move_secondary(InstanceId instance, NodeId to);
  /// Precondition: the instance has a secondary.
  MaybeRefusal fail_over(InstanceId instance, bool is_joined = false);
  /// All of them, or none: then nothing is changed, and the instance that keeps them is told.
  /// `is_joined`: others that they are kept together with go there, too.
  std::optional<NotThere> move_primaries(const std::vector<InstanceId>& set, NodeId to,
                                         bool is_joined);
  /// `is_whole`: nothing that they are kept together with stays behind.
  std::optional<NotThere> fail_over_all(const std::vector<InstanceId>& set, bool is_whole);

  /// By how much what breaches of priced rules cost would rise if the set ran there; 0 without
  /// such rules.
  [[nodiscard]] double price_on(const std::vector<InstanceId>& set, NodeId to) const;

  using Mark = std::pair<std::size_t, std::size_t>;
  [[nodiscard]] Mark mark() const { return {old_nodes_.size(), old_placements_.size()}; }
  void take_back(Mark mark);
  /// Marks taken before are void.
  void forget_history();

 private:
  struct ChangedState {
    NodeId node;
    NodeState state;
  };

  [[nodiscard]] ChangedState copy_of(NodeId node) const { return {node, state(node)}; }
  [[nodiscard]] InstanceRef ref(InstanceId instance) const;
  /// Where storage counts, what asks for a unit that is not known stays where it is.
  [[nodiscard]] MaybeRefusal unknown_unit(const InstanceRef& moved, NodeId to) const;
  /// Rules of administrators, and their memory reserves on the nodes that change.
  [[nodiscard]] MaybeRefusal check(const InstanceRef& moved, const Placement& after,
                                   std::initializer_list<const ChangedState*> changed,
                                   bool is_joined = false) const;
  void commit(ChangedState changed);
  void place(InstanceId instance, const Placement& placement);

  const Cluster* cluster_;
  std::vector<NodeState> nodes_;
  std::vector<std::int64_t> reserved_mib_;
  std::vector<Placement> placements_;
  bool has_rules_ = false;  ///< of administrators, reserves included
  std::vector<ChangedState> old_nodes_;
  std::vector<std::pair<InstanceId, Placement>> old_placements_;
};

/// The nodes with the other halves of what is mirrored on this one.
std::set<NodeId> mirror_partners(const Cluster& cluster, const State& state, NodeId node);

// Where a set that a rule keeps together meets while its node reboots, if some of it is mirrored:
// on one of its secondary nodes. None of those reboots at the same time.

/// The set's online secondary nodes; the one that holds most of its disks first, since least is to
/// be copied there.
std::vector<NodeId> mirror_nodes(const Cluster& cluster, const RebootScene& scene,
                                 const std::vector<InstanceId>& set);

/// Makes the node the primary of all of the set that no failover takes there; their mirrors stay.
/// Tells why not; then nothing is changed.
std::optional<NotThere> meet_on(const Cluster& cluster, RebootScene& scene,
                                const std::vector<InstanceId>& set, NodeId to);

/// The same for the wholly mirrored sets of these nodes. One that can meet nowhere stays as it is.
void meet_mirrored_sets(const Cluster& cluster, RebootScene& scene,
                        const std::vector<NodeId>& nodes);

}  // namespace ballast::ganeti
