// SPDX-License-Identifier: BSD-2-Clause
// How many more instances fit.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/refusal.hpp"

namespace ballast::ganeti {

// How many more instances fit: imaginary ones are placed until nothing fits any more. Each goes
// where hail would put it.

/// What each new instance asks for. Memory and disk in MiB; `spindles` are those of its one disk,
/// which count on nodes with exclusive storage.
struct InstanceSize {
  std::int64_t memory_mib = 0;
  std::int64_t disk_mib = 0;
  std::int64_t vcpus = 0;
  std::int64_t spindles = 1;
  friend auto operator<=>(const InstanceSize&, const InstanceSize&) = default;
};
InstanceSize size_of(const InstanceSpec& spec);

struct CapacityOptions {
  DiskTemplate disk_template = DiskTemplate::Diskless;
  std::int64_t spindle_use = 1;  ///< load of each new instance on nodes without exclusive storage
  bool capacity_checks = true;   ///< global N+1
  bool independent_groups = false;      ///< a group that is not N+1 redundant only bars itself
  bool accept_existing_errors = false;  ///< of N+1; offline nodes need not be evacuable
  /// Nodes that lack N+1 memory or cannot be emptied as things are stop nothing; but no more
  /// instances may be without a place when such a node fails.
  bool no_worse = false;
  std::int64_t max_length = -1;  ///< the most instances of a run; negative: no limit
  /// Storage unit of the new disks by group; empty where storage does not count.
  std::vector<StorageKeyId> units;
  /// The disks of each new instance, which share its disk size in the proportion of their sizes.
  /// One without a unit gets that of `units`. Empty: one disk.
  std::vector<Disk> disks{};
};

inline constexpr std::size_t kReasonCount = 9;
using ReasonCounts = std::array<std::int64_t, kReasonCount>;  ///< by FailReason

/// The cluster with what was placed: instances from `existing` on are new, named new-0, new-1, ...
struct FilledCluster {
  Cluster cluster;
  State state;
  std::size_t existing = 0;
  [[nodiscard]] std::size_t placed() const { return cluster.instances.size() - existing; }
};

struct CapacityRun {
  FilledCluster filled;
  /// Why the last attempt failed, candidate by candidate.
  ReasonCounts failures{};
  bool is_suppressed = false;  ///< bad nodes: nothing was tried, `failures` is one FailN1
  InstanceSize last_size;      ///< of that last attempt
};

enum class CapacityFailure {
  NoOnlineNodes,      ///< no candidate for a template on one node
  NotEnoughNodes,     ///< nor a pair for drbd
  NoMemory,           ///< the reference divides by an instance memory of 0
  ReferenceWouldDie,  ///< a drbd instance without secondary in a redundancy test
  TooMany,            ///< more than kMostPlaced fit
};

/// As many are placed in a run: each takes memory, whatever the input's size.
inline constexpr std::size_t kMostPlaced = 1'000'000;

template <class T>
using OrCapacityFailure = std::expected<T, CapacityFailure>;

/// A node that can hold new instances as primary, and its possible partners (drbd only).
struct CapacityCandidate {
  NodeId primary;
  std::vector<NodeId> secondaries;
};

struct ThoroughRun;
struct FullNode;

/// The initial cluster with what follows from it. It must outlive the planner.
class CapacityPlanner {
 public:
  CapacityPlanner(const Cluster& cluster, const State& state, CapacityOptions options);
  ~CapacityPlanner();
  CapacityPlanner(const CapacityPlanner&) = delete;
  CapacityPlanner& operator=(const CapacityPlanner&) = delete;

  /// Online nodes that lack N+1 memory as loaded.
  [[nodiscard]] const std::vector<NodeId>& bad_nodes() const;
  /// Groups that are not globally N+1 redundant. Computed when first asked for, or when a run needs
  /// them.
  OrCapacityFailure<std::vector<GroupId>> bad_groups();
  /// In index order; nodes without a partner are left out for drbd.
  OrCapacityFailure<std::vector<CapacityCandidate>> candidates();

  /// As many as fit of one size.
  OrCapacityFailure<CapacityRun> fixed(const InstanceSize& size);
  /// Each size of the list in turn, shrinking where it no longer fits.
  OrCapacityFailure<CapacityRun> tiered(std::span<const InstanceSize> sizes);
  /// Tiers whose sizes are searched; see below.
  OrCapacityFailure<ThoroughRun> thorough(std::span<const InstanceSize> sizes,
                                          const InstanceSize& standard);
  /// Who refuses one more of the run's last size; see below.
  OrCapacityFailure<std::vector<FullNode>> why_full(const CapacityRun& run);
  /// The rules that why_full() finds, once for each node. This is quick, because it simulates no
  /// failure. Precondition: this planner made the run, and `max_length` did not end it.
  std::vector<Refusal> refusals(const CapacityRun& run);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// The unit that new disks of the template ask for, by group: --default-storage, or the only one of
/// its type. Empty where storage does not count. The error names the units to choose from.
Result<std::vector<StorageKeyId>> units_of_new_disks(Cluster& cluster,
                                                     const std::vector<StorageKey>& defaults,
                                                     DiskTemplate disk_template);

/// Why a candidate of the run's end refuses one more of that size, unit by unit.
struct UnitRefusals {
  StorageKeyId unit;
  std::size_t full = 0;     ///< nodes that hold the unit, without room for the disk
  std::size_t missing = 0;  ///< nodes that lack it
};
/// Empty where no unit refuses.
std::vector<UnitRefusals> refusing_units(const CapacityRun& run, const CapacityOptions& options,
                                         std::span<const CapacityCandidate> candidates);

// A straight line through figures of several days, and how sure its slope is.

struct DayFigure {
  double day = 0;
  double figure = 0;
};

struct Trend {
  double per_day = 0;           ///< least squares
  std::optional<double> error;  ///< half the width of the 95 % interval of it; none: two days only
};

/// Precondition: at least two different days.
Trend linear_trend(std::span<const DayFigure> figures);

/// Days until `left` is used up at that growth per day, 0 where nothing is left; none: it does not
/// shrink.
std::optional<double> days_until_gone(double left, double per_day);

// A thorough tiered run: several first sizes are tried, and wherever nothing more fits the largest
// size that does is searched to the MiB, in place of the reference's fixed steps by the most
// frequent reason.

/// A size that is smaller than the standard one in one figure, and how many of it fit.
struct SmallerSize {
  InstanceSize size;
  std::size_t placed = 0;
};

/// An instance is worth as many standard instances as fit into it: the least of its figures, each
/// divided by the standard one. A run is worth the sum.
struct ThoroughRun {
  CapacityRun run;                   ///< the one that is worth most
  double worth = 0;                  ///< never below the next two
  double usual_worth = 0;            ///< of tiered()
  std::size_t standard_placed = 0;   ///< how many of the standard size fit: that is their worth
  std::vector<SmallerSize> smaller;  ///< the largest of each figure of which more fit
  /// False if the search stopped at its limit of work. `worth` is then a lower bound, and `smaller`
  /// may be incomplete.
  bool is_complete = true;
};

/// `counts_disk`: the template has disks.
double worth_of(const FilledCluster& filled, const InstanceSize& standard, bool counts_disk);

// Why no node takes one more instance: the rule that each one meets, and for global N+1 the node
// that could not be emptied any more, of which instance, and whether that was so before.

struct FullNode {
  NodeId primary;
  NodeId secondary;  ///< none: the primary refuses, or there is no other node
  /// GlobalNPlusOne: `node` is the one that could not be emptied, `wanted` the stuck one's memory.
  Refusal refusal;
  std::string stuck_instance;  ///< GlobalNPlusOne; NPlusOne of a run that tried nothing
  bool is_stuck_new = false;   ///< that instance is one of those that the run placed
  bool was_so_before = false;  ///< the same node could not be emptied before anything was placed
  bool gets_worse = false;     ///< and, with no_worse, would leave one more without a place
};

}  // namespace ballast::ganeti
