// SPDX-License-Identifier: BSD-2-Clause
// What a failure would do, and the health of a group.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/failover/restarts.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/refusal.hpp"

namespace ballast::ganeti {

// What if a node, a group or a storage unit were gone: who runs on where, who does not and why,
// before anybody plans anything. Instances start as in a recovery, but only with all their memory
// and without migrations. Then those that have lost their disks are recreated.

struct LostUnit {
  StorageKeyId unit;
  NodeId node;  ///< none: on every node
};

/// All of it at once.
struct Loss {
  std::vector<NodeId> nodes;  ///< those of lost groups, too
  std::vector<LostUnit> units;
  /// Limits the search for restarts. With less, more instances may stay down than have to.
  std::int64_t patience = Outage{}.patience;
};

enum class Fate : std::uint8_t {
  FailsOver,    ///< runs on its secondary, without a mirror
  Restarts,     ///< shared storage: runs on another node
  LosesMirror,  ///< runs where it was; its other copy is gone
  Recreatable,  ///< its disks are gone; there is room to make it anew, from a backup
  Stuck,        ///< its disks are there, but no node takes it
  Lost,         ///< its disks are gone, and no node has room to make it anew
};

struct Affected {
  InstanceId instance;
  Fate fate = Fate::FailsOver;
  Placement before;
  NodeId now;                     ///< where it runs, or could be made anew; none: nowhere
  std::vector<Refusal> refusals;  ///< of the nodes that were tried in vain
};

/// A surviving node that takes over something, or should have.
struct Survivor {
  NodeId node;
  std::size_t arrivals = 0;
  std::int64_t free_mib =
      0;  ///< unallocated memory, without what the loss takes off it, before any arrives
  std::int64_t wanted_mib = 0;  ///< memory of the instances that come or should fail over to it
  std::int64_t left_mib = 0;    ///< unallocated memory after those that find room
  double vcpu_ratio = 0;
  double vcpu_limit = 0;
  bool loses_n1 = false;  ///< was N+1 happy, is no longer

  [[nodiscard]] bool lacks_memory() const { return wanted_mib > free_mib && wanted_mib > 0; }
  [[nodiscard]] bool exceeds_cpu() const { return vcpu_ratio > vcpu_limit; }
  [[nodiscard]] bool is_over_committed() const {
    return lacks_memory() || exceeds_cpu() || loses_n1;
  }
};

struct WhatIf {
  std::vector<Affected> affected;   ///< by instance index
  std::vector<Survivor> survivors;  ///< by node index
};

WhatIf what_if(const Cluster& cluster, const State& state, const Loss& loss);

/// Neither running elsewhere nor untouched: stuck, lost, or to be made anew.
bool is_down(Fate fate);

/// The refusal that says most: of the most frequent rule, the one with most room.
const Refusal* telling_refusal(const std::vector<Refusal>& refusals);

// The reference's checks of a cluster, group by group, and the rebalancing that may mend it.

/// In the reference's order.
enum class HealthCheck : std::uint8_t {
  FailsN1,             ///< online nodes that are not N+1 happy
  TagConflicts,        ///< nodes with conflicting primaries, offline ones too
  OfflinePrimaries,    ///< primaries on offline nodes
  OfflineSecondaries,  ///< secondaries on offline nodes
  NotEvacuable,        ///< nodes that cannot be evacuated, offline ones too
};
inline constexpr std::size_t kHealthChecks = 5;

/// What the checks count in one group.
struct GroupHealth {
  GroupId group;
  std::vector<std::int64_t> counts;  ///< by HealthCheck; the last is absent without capacity checks
  double score = 0;
  /// The last count cannot be made: the secondary of a drbd instance is outside the group. The
  /// reference dies there.
  bool is_incomplete = false;
  /// An offline node without instances is no problem, so this is not one of the counts.
  std::int64_t offline_nodes = 0;
};

GroupHealth check_group(const Cluster& cluster, const State& state, const Part& part,
                        bool capacity_checks);
std::vector<GroupHealth> check_groups(const Cluster& cluster, const State& state,
                                      std::span<const Part> parts, bool capacity_checks);

/// Sums over the groups; empty where there are none.
std::vector<std::int64_t> total_counts(std::span<const GroupHealth> groups);
/// The score plays no part.
bool needs_rebalancing(std::span<const GroupHealth> groups);

/// Every group balanced on its own.
struct Rebalancing {
  State state;                                  ///< after all steps
  std::vector<std::vector<BalanceStep>> steps;  ///< by part
  /// Parts that were done when the reference died on a drbd instance without secondary; all of them
  /// where it did not.
  std::size_t parts_done = 0;
};

/// A group whose score is already within `options.min_score` of its lower bound stays as it is.
Rebalancing rebalance(const Cluster& cluster, const State& state, std::span<const Part> parts,
                      const BalanceOptions& options);

// How many nodes a cluster can do without: the largest set that may be down at the same time, and
// the nodes that may leave for good, one after the other.

/// Nodes of one group that may be down together: what_if() then leaves no instance down. Nodes that
/// are offline already count neither as down nor as places.
struct DownTogether {
  GroupId group;
  std::vector<NodeId> nodes;  ///< in index order
  std::size_t online = 0;     ///< nodes of the group that are up
  bool is_largest = false;  ///< every larger set was ruled out, taking it that a set with a set in
                            ///< it that leaves something down does so too
};

/// One for each group with online nodes. At most `most_tries` sets are played through in each.
std::vector<DownTogether> nodes_down_together(const Cluster& cluster, const State& state,
                                              std::size_t most_tries = 4000);

/// A node that leaves, with the moves that empty it first.
struct LeavingNode {
  NodeId node;
  std::vector<BalanceStep> steps;
  std::int64_t copied_mib = 0;
};

/// Why a node cannot leave.
struct KeptNode {
  enum class Why : std::uint8_t {
    InstanceStays,   ///< `instance` does not leave it
    LosesN1,         ///< `other` would lack memory for failovers
    CannotBeEmptied  ///< `other` could not be emptied any more
  };
  NodeId node;
  Why why = Why::InstanceStays;
  InstanceId instance;
  NodeId other;
  std::vector<BalanceStep> steps = {};  ///< that empty it as far as it goes
};

struct Leaving {
  std::vector<LeavingNode> nodes;  ///< in order; each on the cluster without those before
  std::vector<KeptNode> kept;      ///< where fewer leave than were asked for: all others
};

/// The next `count` nodes that may leave for good: everything on them moves away by the rules of
/// balancing (mirrors are made anew), no node that is N+1 happy or can be emptied ceases to be. The
/// one with the fewest MiB to copy, then the fewest steps, goes first. A way that needs moves of
/// instances elsewhere is not looked for. `options` without evacuation, which is set here.
Leaving nodes_to_leave(const Cluster& cluster, const State& state, std::size_t count,
                       const BalanceOptions& options);

/// nodes_down_together() with another limit of work, in the unit of FailureSteps::work(). The
/// groups share it by their size.
std::vector<DownTogether> nodes_down_together_within(const Cluster& cluster, const State& state,
                                                     std::size_t most_tries,
                                                     std::int64_t most_work);

}  // namespace ballast::ganeti
