// SPDX-License-Identifier: BSD-2-Clause
// Decides on arrays whether the instances of a failed node find new nodes. An answer other than
// Unknown is the one that the model gives. docs/internals/screens.md, section 10, explains
// it.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <vector>

#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/failure_arrays.hpp"

namespace ballast::ganeti::alloc {

/// The instances behind the ids in the lists of the nodes: those of the cluster, or the records of
/// an allocator run if there are any.
struct Roster {
  const Cluster& cluster;
  const InstanceMap* records = nullptr;

  const Instance& operator[](InstanceId id) const {
    return records == nullptr ? cluster[id] : *records->at(id.value()).instance;
  }
};

/// The group that the nodes make up, or none for the cluster. Empty for any other set.
std::optional<GroupId> scope_of(const Cluster& cluster, std::span<const NodeId> nodes);

class FailureSimulator {
 public:
  /// Instances may go to `nodes`, which are in index order. Roster and state must outlive this.
  FailureSimulator(const Roster& roster, const State& state, std::span<const NodeId> nodes);

  /// Call after the node has changed, and after instances were removed from the state's end.
  void changed(NodeId node);
  /// Decides by counting alone. Fails stays true when instances are added. Holds stays true if any
  /// `spare` other nodes receive instances, as long as the failovers remain possible.
  [[nodiscard]] Verdict count(NodeId node, int spare = 0);
  /// The least memory that the node had left in a failure that was counted.
  [[nodiscard]] double least_left(NodeId node) const { return least_left_[node.index()]; }
  /// Decides by counting, and then by a simulation.
  [[nodiscard]] Verdict can_evacuate(NodeId node);
  /// Whether the arrays can estimate scores. They read the metrics at the first call.
  [[nodiscard]] bool has_scores();
  /// Those of `nodes` on which the instance fits and may give the best score, in their order. The
  /// score is that of the group `scope`, or of the cluster if it is none. Empty if the instance
  /// fits nowhere or the arrays cannot tell. Precondition: has_scores().
  [[nodiscard]] std::vector<NodeId> promising_targets(InstanceId id, bool is_restart, GroupId scope,
                                                      std::span<const NodeId> nodes);
  /// The effort so far, as the number of times that an instance was compared with a node.
  [[nodiscard]] std::int64_t work() const { return work_; }

 private:
  /// An instance with exclusion tags that a node has gained (1) or lost (-1) in the simulation.
  struct TagChange {
    NodeId node;
    InstanceId instance;
    std::int64_t sign;
  };

  void read_changes();
  void read_footprint(InstanceId id);
  std::optional<Residents<InstanceId>> regular_residents(NodeId node);
  Verdict judge_by_counts(NodeId node, int spare);
  Verdict judge_failover(InstanceId id);
  Verdict judge_homeless(int spare);
  [[nodiscard]] Verdict judge_one(std::size_t position, int spare);
  void fail_over_all();
  Verdict simulate(std::size_t position);
  Verdict try_each(std::size_t position, std::vector<NodeId> targets);
  /// Sets `costs_`, and returns the highest cost that the best target can have. It is not finite
  /// if the costs are not known.
  double estimate_costs(InstanceId id, const Footprint& footprint, GroupId scope);
  void keep_best_targets(std::size_t position);
  void add_tag_costs(InstanceId id, GroupId scope);
  void note_tags(InstanceId id, NodeId node, std::int64_t sign);
  void place(std::size_t position, NodeId target);

  [[nodiscard]] bool is_restarted(std::size_t position) const {
    return position < leaving_->shared.size();
  }
  /// The instances that need a new node, in the order in which they get one.
  [[nodiscard]] InstanceId homeless(std::size_t position) const {
    return is_restarted(position) ? leaving_->shared[position]
                                  : leaving_->fixed[position - leaving_->shared.size()];
  }
  [[nodiscard]] const Footprint& footprint_at(std::size_t position) const {
    return *footprints_[homeless(position).index()];
  }
  [[nodiscard]] bool is_target(std::size_t position, NodeId node) const;

  const Cluster& cluster_;
  Roster roster_;
  const State& state_;
  FailureArrays arrays_;
  std::optional<GroupId> scope_;  ///< whose score decides where an instance is recreated
  std::vector<bool> is_inside_;
  std::vector<double> least_left_;
  std::vector<std::vector<NodeId>> members_;                     ///< online nodes, by group
  std::set<Footprint> known_;                                    ///< equal instances share one
  std::vector<const Footprint*> footprints_;                     ///< by instance, once needed
  std::vector<std::optional<Residents<InstanceId>>> residents_;  ///< by node, once needed
  std::vector<NodeId> unread_;
  std::vector<bool> is_unread_;
  std::int64_t work_ = 0;
  bool has_migration_tags_ = false;
  bool has_location_tags_ = false;
  bool has_forthcoming_ = false;
  bool are_scores_read_ = false;

  // These describe the failure that is being examined.
  NodeId failed_;
  const Residents<InstanceId>* leaving_ = nullptr;
  std::size_t uncertain_ = 0;         ///< the homeless from this position on always find a node
  bool are_nodes_anonymous_ = false;  ///< no tag distinguishes nodes that the arrays find alike
  std::size_t branches_left_ = 0;
  std::vector<double> largest_;  ///< by resource: of the homeless before the one being judged
  std::vector<double> sum_;      ///< the same
  std::vector<TagChange> tag_changes_;
  std::vector<NodeId> fitting_;
  std::vector<NodeId> targets_;
  std::vector<double> costs_;  ///< of the targets
};

}  // namespace ballast::ganeti::alloc
