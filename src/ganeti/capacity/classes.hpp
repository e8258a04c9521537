// SPDX-License-Identifier: BSD-2-Clause
// Classes of nodes that look alike to a new instance.
#pragma once

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "ganeti/allocate/class_bounds.hpp"
#include "ganeti/allocate/emptying.hpp"
#include "ganeti/capacity/place.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti::alloc {

// Nodes that look alike to a new instance are one class: what it does to one of them it does to
// all, so it is worked out once for each class.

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

// Nodes that are equal and hold equal instances are interchangeable. The failure of one stands for
// the failures of all, and so does a new instance on one of them. This is true only of a verdict
// that does not depend on rounding, such as that of FailureCheck::judge().

class EqualNodes {
 public:
  /// Cluster and state must outlive this. The `tested` nodes must be evacuable.
  EqualNodes(const Cluster& cluster, const State& state, std::span<const NodeId> tested);

  /// Call after the node has changed, and after instances were removed from the cluster's end. The
  /// node is read when the next question is asked.
  void changed(NodeId node);

  /// The first of the nodes that are interchangeable with this one.
  [[nodiscard]] NodeId first_like(NodeId node);
  /// The nodes whose failures stand for those of all tested nodes, after `receiver` has taken a new
  /// instance. `receiver` may be none.
  [[nodiscard]] std::vector<NodeId> to_test(NodeId receiver = {});

 private:
  using Classes = std::map<std::string, std::set<NodeId>>;

  [[nodiscard]] std::int32_t kind_of(InstanceId instance);
  [[nodiscard]] std::string key_of(NodeId node);
  void read_changes();

  const Cluster& cluster_;
  const State& state_;
  std::vector<bool> is_tested_;
  Classes classes_;                          ///< none is empty
  std::vector<Classes::iterator> class_of_;  ///< by node
  std::vector<NodeId> unread_;
  std::map<std::string, std::int32_t> kinds_;  ///< equal instances share a number
  std::vector<std::int32_t> kind_of_;          ///< by instance, as far as they were read
};

// place_one_by_one without an acceptance, fast: equal nodes are looked at once, and what is chosen
// is still the reference's choice to the last bit.

class CapacityFinder {
 public:
  using Pair = std::pair<NodeId, NodeId>;  ///< primary, secondary
  using PairFilter = std::function<bool(Pair)>;

  /// All three must outlive this. `state` may change between the calls, if it is told.
  CapacityFinder(const Cluster& cluster, const State& state,
                 std::span<const CapacityCandidate> candidates);

  void update(NodeId node);
  /// `wanted` must outlive the attempts; its id does not matter.
  void set_wanted(const Wanted& wanted);
  /// The failures are only counted where nothing fits or `with_failures` asks for them.
  Attempt attempt(bool with_failures);
  /// The candidates that have no room, by reason.
  ReasonCounts refusals();
  /// As attempt() where it is known to choose the node for an instance without partner, as after
  /// the same state came back. None: the classes do not help.
  std::optional<Attempt> attempt_known(NodeId node, bool with_failures);
  /// With an acceptance, for instances on one node. The failures are right only where nothing is
  /// placed. `accept` decides where `judge` does not know. None: neither does, or the classes do
  /// not help.
  std::optional<Attempt> attempt_accepted(const std::function<Verdict(NodeId)>& judge,
                                          const Acceptance& accept = {});
  /// The same for a mirrored instance. `passes` sees the pairs roughly from best to worst, and only
  /// those that can still win.
  std::optional<Attempt> attempt_accepted_pair(const PairFilter& passes);
  [[nodiscard]] Placed placed_on(NodeId primary, NodeId secondary = {}) const;

 private:
  /// The nodes to choose from; empty: all.
  using NodeFilter = std::function<bool(NodeId)>;

  [[nodiscard]] const Running& running();
  [[nodiscard]] bool is_usable();
  struct ScoredPair {
    Pair pair;
    double score;
  };
  /// With storage units, the Placer chooses, and the classes only say where the instance fits.
  [[nodiscard]] std::optional<Pair> find_by_placer(const NodeFilter& filter);
  [[nodiscard]] std::optional<Pair> find_pair();
  /// Offers the pairs of these classes whose bounds are not above `best`. Both are sorted by bound.
  void offer_classes(std::span<const BoundedClass> primaries,
                     std::span<const BoundedClass> secondaries, std::optional<ScoredPair>& best);
  /// Replaces `best` if a pair from these two classes is better. The sums include the primary.
  void offer_pairs(const Running& with_primary, ClassId primary, ClassId secondary,
                   std::optional<ScoredPair>& best);
  void count_pair_failures(ReasonCounts& failures);
  void count_peer_failures(ClassId secondary, ReasonCounts& failures);

  /// The classes that take the instance and have a node that passes the filter.
  [[nodiscard]] std::vector<BoundedClass> screen_singles(const NodeFilter& filter);
  /// Their nodes that pass the filter, roughly from best to worst.
  [[nodiscard]] std::vector<NodeId> rank_singles(const NodeFilter& filter);
  [[nodiscard]] std::optional<NodeId> find_single(const NodeFilter& filter);
  [[nodiscard]] NodeId best_exactly(std::span<const NodeId> nodes);
  void count_single_failures(ReasonCounts& failures);

  const Cluster& cluster_;
  const State& state_;
  std::span<const CapacityCandidate> candidates_;
  ScoreSheet sheet_;
  std::optional<Running> running_;    ///< of the present state; none: not asked for yet
  std::optional<Running> with_pair_;  ///< kept to reuse its memory
  CapacityClasses classes_;
  const Wanted* wanted_ = nullptr;
  PairFilter passes_;  ///< set only during attempt_accepted_pair()
  bool is_pair_;
  bool has_negative_memory_;  ///< htools accepts it, and such an instance lowers a reserve
  bool found_infinite_ = false;
};

}  // namespace ballast::ganeti::alloc
