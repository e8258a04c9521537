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

/// Nodes by index, where moving a secondary files a copy of the primary's node under the index of
/// the old secondary (a quirk that is kept): so an index does not tell whose node stands there.
/// Changes can be taken back to a mark.
class RebootScene {
 public:
  RebootScene(const Cluster& cluster, const State& state);

  [[nodiscard]] const NodeState& state(NodeId index) const { return nodes_[index.index()].state; }
  /// Whose node is filed under the index.
  [[nodiscard]] NodeId self(NodeId index) const { return nodes_[index.index()].self; }
  [[nodiscard]] GroupId group(NodeId index) const { return (*cluster_)[self(index)].group; }
  [[nodiscard]] const Placement& placement(InstanceId instance) const {
    return placements_[instance.index()];
  }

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
  struct FiledNode {
    NodeId self;
    NodeState state;
  };

  [[nodiscard]] InstanceRef ref(InstanceId instance) const;
  /// Where storage counts, what asks for a unit that is not known stays where it is.
  [[nodiscard]] MaybeRefusal unknown_unit(const InstanceRef& moved, NodeId to) const;
  /// Rules of administrators, and their memory reserves on the nodes that change.
  [[nodiscard]] MaybeRefusal check(const InstanceRef& moved, const Placement& after,
                                   std::initializer_list<const FiledNode*> changed,
                                   bool is_joined = false) const;
  void file(NodeId index, FiledNode node);
  void place(InstanceId instance, const Placement& placement);

  const Cluster* cluster_;
  std::vector<FiledNode> nodes_;
  std::vector<Placement> placements_;
  bool has_rules_ = false;  ///< of administrators, reserves included
  std::vector<std::pair<NodeId, FiledNode>> old_nodes_;
  std::vector<std::pair<InstanceId, Placement>> old_placements_;
};

// Where instances go while their node reboots, alone or as a set that a rule keeps together.

/// Where the search wants the instance while the group reboots; none where it does not move it.
std::optional<Placement> told_place(InstanceId instance, const RebootGroup& group);

/// New primary nodes for the set of this instance: where the search wants it first, then its
/// mirror, then any other node of its group of nodes that does not reboot.
std::vector<NodeId> set_targets(const Cluster& cluster, const State& state, InstanceId instance,
                                const RebootGroup& group);

/// Each as the options want it moved at all: to the place that was told, onto its mirror, or, where
/// it was told another place, just there. None: one of them does not go there.
std::optional<std::vector<std::pair<InstanceId, Placement>>> places_on(
    const Cluster& cluster, const State& state, NodeId target, const std::vector<InstanceId>& set,
    const RebootGroup& group, const RebootOptions& options);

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
