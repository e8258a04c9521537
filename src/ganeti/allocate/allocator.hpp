// SPDX-License-Identifier: BSD-2-Clause
// Answers to allocator requests.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "ganeti/allocate/scoped_cluster.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/request.hpp"

namespace ballast::ganeti {

// Answers to allocator requests: where a new instance goes, where evacuated ones go. Same choices,
// ties and texts as the reference.

struct AllocatorOptions {
  bool ignore_soft_errors = false;
  bool ignore_all_soft_errors =
      false;  ///< secondaries of new instances too, which the reference always checks strictly
  bool capacity_checks = true;                                ///< global N+1
  std::optional<std::vector<std::string>> restrict_to_nodes;  ///< overrides the request's
  bool evacuate_in_place =
      false;  ///< "all": keep the half of a mirrored instance that is outside already
  bool lists_instances = true;  ///< in the answer, which costs a copy of each
};

/// One step of a job.
struct AllocatorOperation {
  enum class Kind : std::uint8_t { Migrate, Failover, ReplaceSecondary };
  Kind kind = Kind::Migrate;
  NodeId target;  ///< none: to the secondary
};

struct PlacedInstance {
  std::string name;
  std::vector<NodeId> nodes;
};

struct MovedInstance {
  InstanceId instance;
  GroupId group;  ///< of the new primary
  std::vector<NodeId> nodes;
  std::vector<AllocatorOperation> job;
  /// Of instances that a rule keeps together and that follow one another in the answer: how many
  /// are left of them, this one included. 0: it moves alone.
  std::int32_t set_left = 0;
};

struct FailedInstance {
  std::string name;
  std::string text;
  MaybeRefusal rule;  ///< that keeps it together with others, where not all of them find a place
};

struct MultiAllocateResult {
  std::vector<PlacedInstance> placed;
  std::vector<FailedInstance> failed;
};

struct EvacuateResult {
  std::vector<MovedInstance> moved;
  std::vector<FailedInstance> failed;
};

struct SecondaryResult {
  NodeId node;
};

/// Empty nodes list: nothing was found.
using AllocatorResult =
    std::variant<std::vector<NodeId>, SecondaryResult, MultiAllocateResult, EvacuateResult>;

/// The instance map after the answer, in key order (a single new instance comes first, as the
/// reference saves it).
struct InstanceAfter {
  Instance instance;
  Placement placement;
};

struct AllocatorAnswer {
  bool success = false;
  std::string info;  ///< without "Request successful: " or "Request failed: "
  AllocatorResult result;
  std::vector<NodeId> nodes;  ///< what the node table after the answer shows
  State state;                ///< nodes by index; placements of the snapshot's instances
  std::vector<InstanceAfter> instances;
  /// The reference dies here, looking up this key: no answer.
  std::optional<std::int64_t> dies_at_key;
};

/// Is this request answered by the lost-allocations metric instead of the score?
bool is_dedicated(const Cluster& cluster, const Request& request);

/// Pure and deterministic. `state` is the loaded cluster.
AllocatorAnswer answer_request(const Cluster& cluster, const State& state, const Request& request,
                               const AllocatorOptions& options);

}  // namespace ballast::ganeti

namespace ballast::ganeti::alloc {

// A new instance on shared storage takes its size from one pool, once.

/// The scope before a new instance and, where its disks lie on shared storage, the scope in which
/// the pool holds them: wherever the instance goes, its size is gone from every node's view of the
/// pool. Elsewhere both are the same. In the later scope the instance exists: whoever moves it
/// there, the test of redundancy above all, takes nothing from the pool any more.
class NewOnShared {
 public:
  NewOnShared(const ScopedCluster& before, const Record& wanted);
  NewOnShared(const NewOnShared&) = delete;
  NewOnShared& operator=(const NewOnShared&) = delete;

  [[nodiscard]] const ScopedCluster& scope() const { return is_shared_ ? taken_ : *before_; }

  /// The instance as primary of the node, the node's policy included: its state in scope(). What
  /// the pool cannot hold is refused. Afterwards the record is that of an existing instance.
  MaybeRefusal place(Record& record, NodeId primary, NodeId secondary, bool force,
                     NodeState& state) const;

  /// What else a placement on `node` changes: every other node's view of the pool.
  void add_others(NodeId node, std::vector<std::pair<NodeId, NodeState>>& states) const;

 private:
  const ScopedCluster* before_;
  bool is_shared_;
  ScopedCluster taken_;
  StateStore store_;
};

}  // namespace ballast::ganeti::alloc
