// SPDX-License-Identifier: BSD-2-Clause
// A state in which instances lie wherever they are put, and how much too full each node then is.
#pragma once

#include "ballast/ganeti/search/balance/way_by_end.hpp"

namespace ballast::ganeti {

class LooseEnd {
 public:
  /// The guest is the instance without an id, and nowhere at first. All must outlive this.
  LooseEnd(const WayScope& scope, const State& start, const EndWish& wish);

  [[nodiscard]] const Instance& instance(InstanceId id) const {
    return id.is_none() ? *wish_.guest : cluster_[id];
  }
  [[nodiscard]] const Placement& operator[](InstanceId id) const {
    return id.is_none() ? guest_ : state_[id];
  }
  [[nodiscard]] const NodeState& operator[](NodeId node) const { return state_[node]; }
  /// Nodes that hold too much, or lack what is wished.
  [[nodiscard]] const std::vector<NodeId>& troubled() const { return troubled_; }

  /// Off its nodes: it is nowhere until it is put.
  void lift(InstanceId id);
  void put(InstanceId id, const Placement& to);
  /// By how much the node's trouble would grow with the lifted instance; about 1 for each rule that
  /// it breaks anew. Without a `primary` as that, else as its secondary.
  [[nodiscard]] double trouble_with(InstanceId id, NodeId node, NodeId primary = {});

 private:
  [[nodiscard]] double excess_of(NodeId node, const NodeState& state) const;
  [[nodiscard]] double trouble_of(NodeId node) const;
  void read(const Placement& nodes);

  const Cluster& cluster_;
  const EndWish& wish_;
  bool is_strict_;
  State state_;
  Placement guest_;
  std::vector<double> excess_at_start_;  ///< by node
  std::vector<double> trouble_;          ///< by node
  std::vector<NodeId> troubled_;
};

}  // namespace ballast::ganeti
