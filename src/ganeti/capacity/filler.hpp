// SPDX-License-Identifier: BSD-2-Clause
// The loops that fill a cluster.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/failure_check.hpp"
#include "ganeti/capacity/capacity.hpp"
#include "ganeti/capacity/classes.hpp"
#include "ganeti/capacity/pools.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/move_trials.hpp"

namespace ballast::ganeti::alloc {

// Nodes that could not be emptied before anything was placed: they stop no new instance, as long as
// no more instances are without a place when they fail.

class NoWorse {
 public:
  NoWorse(const Cluster& cluster, const State& state, std::span<const NodeId> nodes);

  [[nodiscard]] bool is_empty() const { return nodes_.empty(); }
  /// Whether each of them leaves at most as many instances without a place as at the beginning.
  [[nodiscard]] bool holds(const Cluster& cluster, const State& state) const {
    return first_worse(cluster, state).is_none();
  }
  /// The first that leaves more; none: there is no such node.
  [[nodiscard]] NodeId first_worse(const Cluster& cluster, const State& state) const;

 private:
  struct Baseline {
    NodeId node;
    std::size_t down = 0;       ///< the instances without a place
    std::int64_t patience = 0;  ///< Loss::patience
  };

  std::vector<Baseline> nodes_;
};

/// The groups in which a new DRBD instance needs the global N+1 test, in index order. They have an
/// instance for which no secondary node reserves memory, so the new one may take what that needs
/// after a failure. Empty unless the options ask for such instances and for capacity checks.
std::vector<GroupId> groups_that_test_pairs(const Cluster& cluster, const State& state,
                                            const CapacityOptions& options);

// The loops that fill a cluster: the reference's bursts and tests.

/// Thrown inside, told as a value outside.
struct CapacityStop {
  CapacityFailure failure;
};

/// Thrown by a filler whose budget is used up. The filler is of no further use.
struct OutOfWork {};

/// What every run of one plan shares.
struct CapacityScene {
  CapacityOptions options;
  std::vector<CapacityCandidate> candidates;
  RedundancyOptions redundancy;  ///< which nodes need not be evacuable
  /// As groups_that_test_pairs(). Unless it is empty, a pair is tested only on the nodes of its own
  /// group, as in hail, and only if that group is listed.
  std::vector<GroupId> pair_groups{};
};

class CapacityFiller {
 public:
  /// A limit on the number of new instances; none: no limit.
  using Limit = std::optional<std::int64_t>;

  /// If `budget` is given, the filler subtracts its work from it, in the unit of
  /// FailureCheck::effort(), and throws OutOfWork once it is negative.
  CapacityFiller(const Cluster& cluster, const State& state, const CapacityScene& scene,
                 std::int64_t* budget = nullptr);
  CapacityFiller(const CapacityFiller&) = delete;
  CapacityFiller& operator=(const CapacityFiller&) = delete;

  /// One size until nothing fits. Why the last attempt failed; where the limit ended the run, the
  /// counts of a last attempt that would have succeeded.
  ReasonCounts fill(const InstanceSize& size, Limit limit);

  /// Tries one more instance of that size without placing it.
  Attempt ask(const InstanceSize& size);
  [[nodiscard]] bool fits(const InstanceSize& size) { return ask(size).placed.has_value(); }
  /// What ask() counts if nothing fits. No failure is simulated: each candidate that has room
  /// counts as FailN1.
  ReasonCounts failures_if_full(const InstanceSize& size);
  /// Whether it is known that no instance of any size can pass the global N+1 test.
  [[nodiscard]] bool is_hopeless() const { return is_hopeless_; }
  [[nodiscard]] bool tests_pairs() const { return !scene_.pair_groups.empty(); }

  [[nodiscard]] std::size_t placed() const { return cluster_.instances.size() - existing_; }
  FilledCluster take();

 private:
  struct Ended {
    ReasonCounts failures{};
    bool nothing_fits = false;  ///< else the limit ended it
  };

  Ended fill_plainly(const InstanceSize& size, bool is_tested, Limit limit);
  /// One without a test of redundancy.
  Attempt attempt_plain(const InstanceSize& size, bool with_failures);
  /// One that keeps the cluster redundant; the counts of failures as attempt_accepted().
  Attempt attempt_tested(const Wanted& wanted, Limit limit);
  /// The same for a mirrored instance, after the best pair has failed the test.
  Attempt search_tested_pairs(const Wanted& wanted);
  /// Whether the pair has failed the test with an instance that is no larger.
  [[nodiscard]] bool is_rejected(CapacityFinder::Pair pair, const InstanceSize& size) const;
  /// Places mirrored instances for as long as counting proves that they would pass the test.
  /// Returns the rest of the limit.
  Limit fill_while_counted(const InstanceSize& size, Limit limit);
  Ended fill_in_bursts(const InstanceSize& size, Limit limit);
  [[nodiscard]] std::int64_t burst_of(const InstanceSize& size, bool is_huge) const;
  void add(const Wanted& wanted, Placed&& placed);
  void spend_per_node(std::int64_t work);
  /// Also charges what the N+1 check has done since the last call.
  void spend(std::int64_t work);
  void forget();
  /// Takes the last instances off again, all of one size and placed by attempt_plain().
  void remove_all_after(std::size_t count);
  void changed(NodeId node);
  /// Call before `next` is tried; see SharedPools::updates().
  void update_pools(const Wanted* next);
  /// Calls `ask` while the instance is in place, and returns its answer.
  template <class Ask>
  auto with_placed(const Wanted& wanted, const Placed& placed, const Ask& ask);
  /// Whether one more instance on the node keeps the cluster redundant, if equal nodes can tell.
  [[nodiscard]] Verdict judge(NodeId node, const Wanted& wanted);
  /// The exact test of the present state. `suspect` is the node that is most likely to fail it.
  [[nodiscard]] bool passes_test(NodeId suspect);
  /// The same for the group that has received a pair on this primary node.
  [[nodiscard]] bool passes_group_test(NodeId primary);
  [[nodiscard]] bool are_evacuable(std::vector<NodeId>& nodes, NodeId suspect);
  [[nodiscard]] bool is_no_worse();
  /// Call after a placement that failed the test has been taken back.
  void note_rejection();
  [[nodiscard]] bool is_redundant();
  /// With the candidate in place.
  [[nodiscard]] bool stays_redundant(const Wanted& wanted, const Placed& placed);
  [[nodiscard]] const State& state() const { return trial_.state(); }
  [[nodiscard]] bool is_mirrored() const {
    return scene_.options.disk_template == DiskTemplate::Drbd;
  }

  const CapacityScene& scene_;
  std::int64_t* budget_;
  std::int64_t spent_effort_ = 0;
  Cluster cluster_;
  FailureCheck check_;
  TrialState& trial_ = check_.trial();
  std::size_t existing_;
  SharedPools pools_;
  CapacityFinder finder_;
  std::vector<NodeId> nodes_;
  bool keeps_burst_ = false;    ///< what was placed since the burst began may be taken back
  std::vector<NodeId> tested_;  ///< must be evacuable
  NoWorse worse_;               ///< need not be, but may not get worse
  /// The nodes of `tested_` in each of the scene's `pair_groups`.
  std::map<GroupId, std::vector<NodeId>> tested_by_group_;
  /// Only if the cluster was empty and no instance is mirrored, because most nodes are equal then.
  std::optional<EqualNodes> equal_nodes_;
  bool is_counting_enough_ = true;         ///< for fill_while_counted()
  bool is_hopeless_ = false;               ///< no further instance can pass the test
  std::optional<std::size_t> hopeful_at_;  ///< placed() when that was last found to be false
  bool has_broken_instance_ = false;       ///< a redundancy test may end the reference
  /// Nodes that the next attempts without a test will choose for that size, the next one last:
  /// bursts are repeated in smaller ones from the same state on.
  std::vector<NodeId> ahead_;
  InstanceSize ahead_size_;
  /// What is known of the present state, forgotten with each new instance: sizes that nothing
  /// takes, the verdicts of judge() by the first of equal nodes, and the last
  /// size with which a pair failed the test.
  std::map<InstanceSize, ReasonCounts> failed_;
  std::map<std::pair<NodeId, InstanceSize>, Verdict> judged_;
  std::map<CapacityFinder::Pair, InstanceSize> rejected_;
  std::optional<std::pair<CapacityFinder::Pair, InstanceSize>> accepted_;  ///< the last that passed
};

}  // namespace ballast::ganeti::alloc
