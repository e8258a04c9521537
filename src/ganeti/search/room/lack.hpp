// SPDX-License-Identifier: BSD-2-Clause
// How far a set of nodes is from taking a new instance.
#pragma once

#include <array>
#include <limits>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "ballast/ganeti/moves/move.hpp"
#include "ballast/ganeti/search/balance/balance.hpp"

namespace ballast::ganeti {

/// By what share of its need the new instance does not fit; 0: it fits. A rule that no figure
/// stands for counts more than any figure.
class RoomLack {
 public:
  RoomLack(const Cluster& cluster, const State& state, std::vector<NodeId> nodes,
           const Instance& wanted, bool force);

  /// Where it would come nearest to fitting.
  struct Nearest {
    double lack = std::numeric_limits<double>::infinity();
    NodeId primary;
    NodeId secondary;
  };
  /// With some nodes in another state.
  struct Outlook {
    Nearest of_all;
    Nearest of_relieved;        ///< of the places with a node that lacks less than it does now
    bool opens_a_role = false;  ///< such a node lacks nothing any more, as primary or as secondary
  };
  [[nodiscard]] Outlook with(std::span<const MoveEffect::Changed> changed) const;
  /// Reads the nodes of a move again from the state.
  void update(const Placement& before, const Placement& after);
  /// All nodes, first those that lack least in a role that they cannot take yet.
  [[nodiscard]] std::vector<NodeId> most_promising() const;
  /// Of the nodes that lack nothing in a role: the two with most memory to spare, and the one with
  /// least.
  [[nodiscard]] std::set<NodeId> some_that_fit() const;

 private:
  using Lacks = std::array<double, 2>;  ///< as primary, as secondary
  using Ranked = std::pair<double, NodeId>;
  [[nodiscard]] Lacks lacks_of(NodeId node, const NodeState& state) const;
  void read(NodeId node);

  const Cluster& cluster_;
  const State& state_;
  std::vector<NodeId> nodes_;
  const Instance& wanted_;
  Checks checks_;
  std::size_t roles_;
  std::vector<std::optional<Lacks>> lacks_;  ///< by NodeId; none: not among them
  std::array<std::set<Ranked>, 2> ranks_;    ///< by role
  mutable NodeState scratch_;                ///< keeps its memory from one question to the next
};

}  // namespace ballast::ganeti
