// SPDX-License-Identifier: BSD-2-Clause
// Trying moves without changing the state.
#pragma once

#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "ganeti/model/cluster.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/model/node_ops.hpp"

namespace ballast::ganeti {

// Where moves lead, and what they change: what all searches ask of a move without making it.

/// The new primary and secondary of an instance that had these two. `Place` is whatever names a
/// node.
template <class Place>
constexpr std::pair<Place, Place> ends_after(MoveKind kind, Place primary, Place secondary,
                                             Place target) {
  const std::array<Place, 3> places{primary, secondary, target};  // in the order of MoveEnd
  const MoveEnds ends = ends_of(kind);
  return {places[static_cast<std::size_t>(ends.primary)],
          places[static_cast<std::size_t>(ends.secondary)]};
}

/// The placement after the move, its location score left out (0).
inline Placement after(const Placement& from, Move move) {
  const auto [primary, secondary] =
      ends_after(move.kind, from.primary, from.secondary, move.target);
  return {primary, secondary, 0};
}

/// The nodes that a move changes, each in its new state.
inline std::span<const MoveEffect::Changed> changed_nodes(const MoveEffect& effect) {
  return std::span(effect.nodes).first(static_cast<std::size_t>(effect.count));
}
inline std::span<MoveEffect::Changed> changed_nodes(MoveEffect& effect) {
  return std::span(effect.nodes).first(static_cast<std::size_t>(effect.count));
}

// The moves of an instance that is not the state's own, on nodes that somebody else keeps.

/// Where a move finds the nodes as they are.
class NodeStates {
 public:
  virtual const NodeState& at(NodeId node) const = 0;

 protected:
  ~NodeStates() = default;
};

/// Those of anything that gives a node's state by [], and outlives this.
template <class Holder>
class StatesOf final : public NodeStates {
 public:
  explicit StatesOf(const Holder& holder) : holder_(holder) {}
  [[nodiscard]] const NodeState& at(NodeId node) const override { return holder_[node]; }

 private:
  const Holder& holder_;
};

/// As evaluate(), but neither reserves nor unknown units are looked at. Nodes are looked up in the
/// order in which the reference needs them, which tells what it dies of.
std::expected<MoveEffect, Refusal> evaluate_on(const Cluster& cluster, const NodeStates& nodes,
                                               const InstanceRef& instance, Move move,
                                               Checks checks);

// A state on which steps are tried and taken back: what each step replaced is kept, so that no copy
// of the whole state is needed.

class TrialState {
 public:
  explicit TrialState(State start) : state_(std::move(start)) {}

  /// Its nodes stay where they are in memory.
  [[nodiscard]] const State& state() const { return state_; }

  /// What was done before a mark is not touched by back_to(). Marks end with forget().
  using Mark = std::size_t;
  [[nodiscard]] Mark mark() const { return replaced_.size(); }

  void make(InstanceId instance, MoveEffect&& effect) {
    for (MoveEffect::Changed& changed : changed_nodes(effect))
      replace(changed.node, std::move(changed.state));
    replaced_.emplace_back(std::pair(instance, std::exchange(state_[instance], effect.placement)));
  }
  void replace(NodeId node, NodeState&& after) {
    std::swap(state_[node], after);
    replaced_.emplace_back(MoveEffect::Changed{node, std::move(after)});
  }
  /// A new instance, the state's last; its nodes are replaced apart.
  void add(const Placement& placement) {
    state_.placements.push_back(placement);
    replaced_.emplace_back(Added{});
  }
  /// Takes back all that was done since the mark, the last first; `visit` gets the nodes that are
  /// as before again, each as often as it was replaced.
  template <class Visit>
  void back_to(Mark mark, Visit&& visit) {
    for (; replaced_.size() > mark; replaced_.pop_back()) {
      if (auto* node = std::get_if<MoveEffect::Changed>(&replaced_.back())) {
        state_[node->node] = std::move(node->state);
        visit(node->node);
      } else if (const auto* moved =
                     std::get_if<std::pair<InstanceId, Placement>>(&replaced_.back())) {
        state_[moved->first] = moved->second;
      } else {
        state_.placements.pop_back();
      }
    }
  }
  void back_to(Mark mark) {
    back_to(mark, [](NodeId) {});
  }
  /// What was done stays.
  void forget() { replaced_.clear(); }
  [[nodiscard]] State take() { return std::move(state_); }

 private:
  struct Added {};

  State state_;
  std::vector<std::variant<MoveEffect::Changed, std::pair<InstanceId, Placement>, Added>> replaced_;
};

/// The soft rule that a move is made against: one that evaluate() lifts because it is forced, or
/// because the instance leaves an offline node. None: the move keeps all rules, or cannot be made.
MaybeRefusal soft_refusal(const Cluster& cluster, const State& state, InstanceId instance,
                          Move move);

}  // namespace ballast::ganeti
