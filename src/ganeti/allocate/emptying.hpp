// SPDX-License-Identifier: BSD-2-Clause
// Global N+1: whether every node can be emptied.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "ganeti/allocate/scoped_cluster.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/refusal.hpp"

namespace ballast::ganeti {

// What it means that a node can be emptied, whatever keeps the state: mirrored instances fail over,
// then those on shared storage start elsewhere, then the others are made anew, most memory first.

/// The instances on a node by what becomes of them; `Key` is what the steps call an instance.
template <class Key>
struct Residents {
  std::vector<Key> mirrored;
  std::vector<Key> shared;
  std::vector<Key> fixed;  ///< most memory first
};

template <class Key, class InstanceOf>
Residents<Key> residents_of(const std::vector<Key>& primaries, InstanceOf&& instance_of) {
  Residents<Key> all;
  for (const Key& key : primaries) {
    const DiskTemplate disk_template = instance_of(key).disk_template;
    (has_secondary(disk_template)              ? all.mirrored
     : is_shared_for_evacuation(disk_template) ? all.shared
                                               : all.fixed)
        .push_back(key);
  }
  std::ranges::stable_sort(all.fixed, [&](const Key& a, const Key& b) {
    return instance_of(a).memory_mib > instance_of(b).memory_mib;
  });
  return all;
}

/// `steps` has fail_over(key), restart(key), recreate(key), which give what stops the emptying, or
/// nothing; and surely_take(shared, fixed): true where it is known that all of these find a place.
template <class Steps, class Key>
auto empty_by(Steps& steps, const Residents<Key>& all) -> decltype(steps.fail_over(Key())) {
  for (const Key& key : all.mirrored) {
    if (auto stopped = steps.fail_over(key)) return stopped;
  }
  if (all.shared.empty() && all.fixed.empty()) return {};
  if (steps.surely_take(all.shared, all.fixed)) return {};
  for (const Key& key : all.shared) {
    if (auto stopped = steps.restart(key)) return stopped;
  }
  for (const Key& key : all.fixed) {
    if (auto stopped = steps.recreate(key)) return stopped;
  }
  return {};
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::alloc {

// The allocator's global N+1 test: with a candidate in place, can each node be emptied?

class CapacitySummary;

/// A placement under test.
struct Candidate {
  std::span<const ChangedNode>
      changes;                     ///< one or two nodes, the record not yet renamed in their lists
  const Record* record = nullptr;  ///< as placed
};

/// Which node could not be emptied, and of whom.
struct StuckNode {
  NodeId node;
  const Instance* instance = nullptr;
  Refusal refusal;
};

/// Prepared for many candidates on one scope. Dies like the reference on broken DRBD instances.
class CapacityTest {
 public:
  explicit CapacityTest(const ScopedCluster& scope);
  /// Only these nodes need to be evacuable; none: all.
  CapacityTest(const ScopedCluster& scope, std::optional<std::vector<NodeId>> tested);
  CapacityTest(const CapacityTest&) = delete;
  CapacityTest& operator=(const CapacityTest&) = delete;
  ~CapacityTest();

  [[nodiscard]] bool holds(const Candidate& candidate) const;
  /// True only where holds() would be false whatever the states are: cheap, for a record alone.
  [[nodiscard]] bool surely_fails(const Record& record) const;
  /// The slow, exact form; says which node is the first that is stuck.
  [[nodiscard]] std::optional<StuckNode> first_stuck(const Candidate& candidate) const;

 private:
  std::optional<std::vector<NodeId>> tested_;
  std::unique_ptr<CapacitySummary> summary_;
};

enum class Verdict { Holds, Fails, Unknown };

}  // namespace ballast::ganeti::alloc

namespace ballast::ganeti {

// Global N+1: what if a node failed? Its mirrored instances fail over, shared ones start elsewhere,
// the rest is created anew.

enum class Evacuation {
  Possible,
  Impossible,
  ReferenceWouldDie,  ///< a DRBD instance without secondary
};

/// Who found no other place, and why: one refusal per node that was tried.
struct StuckInstance {
  InstanceId instance;
  std::vector<Refusal> refusals;
};

/// Keeps one copy of the state, which is put back after each question.
class EvacuationCheck {
 public:
  /// `nodes` in index order: escapes go to nodes of the failed node's group among these. `cluster`
  /// must outlive this.
  EvacuationCheck(const Cluster& cluster, const State& state, std::span<const NodeId> nodes);
  ~EvacuationCheck();
  EvacuationCheck(const EvacuationCheck&) = delete;
  EvacuationCheck& operator=(const EvacuationCheck&) = delete;

  /// Offline nodes can be asked about too. The instances are those of the node's list, their
  /// records those of the state.
  Evacuation can_evacuate(NodeId node);
  /// After an answer Impossible: the first instance that was stuck.
  [[nodiscard]] const std::optional<StuckInstance>& stuck() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

struct RedundancyOptions {
  bool online_only = false;               ///< offline nodes need not be evacuable
  std::vector<GroupId> exempt;            ///< nor nodes of these groups
  std::vector<NodeId> exempt_nodes = {};  ///< nor these
};

/// Nodes that cannot be emptied, in index order, offline ones included.
std::vector<NodeId> nodes_that_cannot_be_emptied(const Cluster& cluster, const State& state);

/// Whether that node has to be evacuable.
bool must_be_evacuable(const Cluster& cluster, NodeId node, const RedundancyOptions& options);

/// Whether every node can be evacuated; the answer of the first that cannot.
Evacuation global_redundancy(const Cluster& cluster, const State& state,
                             std::span<const NodeId> nodes, const RedundancyOptions& options = {});

}  // namespace ballast::ganeti
