// SPDX-License-Identifier: BSD-2-Clause
// Nodes that look alike to a new instance are one class: what it does to one of them it does to
// all, so it is worked out once for each class.
#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "../allocate/class_bounds.hpp"
#include "ballast/ganeti/score/sheet.hpp"
#include "place.hpp"

namespace ballast::ganeti::alloc {

/// Appends the bytes of the values, which must have no padding.
template <class... Values>
void append_to_key(std::string& key, const Values&... values) {
  std::array<char, (sizeof(Values) + ...)> bytes{};
  char* end = bytes.data();
  ((end = std::copy_n(reinterpret_cast<const char*>(&values), sizeof values, end)), ...);
  key.append(bytes.data(), bytes.size());
}

/// Everything of the node that decides what an instance without tags does to it.
std::string node_signature(const Cluster& cluster, NodeId node, const NodeState& state);

/// A node of the class before and after the instance came, or why it cannot come.
struct ClassChange {
  MaybeRefusal refusal;
  ColumnValues before;
  ColumnValues after;
  [[nodiscard]] bool fits() const { return !refusal; }
};

class CapacityClasses {
 public:
  /// The first three must outlive this.
  CapacityClasses(const Cluster& cluster, const State& state, const ScoreColumns& columns,
                  std::span<const CapacityCandidate> candidates);

  /// The node's state has changed.
  void update(NodeId node);
  /// The instance that is asked about from now on.
  void set_wanted(const Wanted& wanted);

  /// Classes that have members now. The id of a class that loses its last member is used again.
  [[nodiscard]] const std::vector<ClassId>& live() const { return live_; }
  /// Ascending; at least one in a live class.
  [[nodiscard]] const std::vector<NodeId>& members(ClassId id) const {
    return classes_[id].members;
  }
  [[nodiscard]] GroupId group(ClassId id) const { return classes_[id].group; }
  /// The class of a candidate.
  [[nodiscard]] ClassId of(NodeId node) const { return class_of_[node.index()]; }
  [[nodiscard]] bool is_candidate(NodeId node) const { return is_candidate_[node.index()]; }

  const ClassChange& as_primary(ClassId id);
  /// On a node that already reserves `peer_mib` for the primary (0: nothing).
  const ClassChange& as_secondary(ClassId id, std::int64_t peer_mib);
  /// as_primary() of all live classes.
  const ChangeTable& primaries();
  /// as_secondary() of all live classes, for a primary that they reserve nothing for.
  const ChangeTable& secondaries();

 private:
  struct Class {
    GroupId group;
    std::vector<NodeId> members;
    std::string signature;
    ColumnValues values;  ///< of a member
    // These belong to the wanted instance.
    std::optional<ClassChange> as_primary;
    std::map<std::int64_t, ClassChange> as_secondary;  ///< by the memory reserved for the primary
  };
  /// A table, and the classes that have appeared or disappeared since it was last used.
  struct Role {
    ChangeTable table;
    std::vector<ClassId> stale;
    bool is_filled = false;
  };
  void leave(NodeId node);
  void mark_stale(ClassId id);
  const ChangeTable& refreshed(Role& role, bool is_primary);
  [[nodiscard]] ClassChange change_of(const Class& one, bool is_primary, std::int64_t peer_mib);

  const Cluster& cluster_;
  const State& state_;
  const ScoreColumns& columns_;
  const Wanted* wanted_ = nullptr;
  std::vector<Class> classes_;
  std::vector<ClassId> class_of_;
  std::vector<bool> is_candidate_;
  std::vector<ClassId> live_;
  std::vector<ClassId> unused_;
  std::unordered_map<std::string, ClassId> by_signature_;
  Role primaries_;
  Role secondaries_;
  NodeState with_peer_;
  NodeState scratch_;
};

}  // namespace ballast::ganeti::alloc
