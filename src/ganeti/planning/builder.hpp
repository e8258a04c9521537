// SPDX-License-Identifier: BSD-2-Clause
// A search result as a plan.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/refusal.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/score/metrics.hpp"
#include "plan/estimate.hpp"

namespace ballast::ganeti {

// A balancing result as the value that all renderers print.

/// Why a step was chosen: the metric whose weighted value falls most, and for the storage metric
/// the unit whose deviation falls most.
struct StepReason {
  MetricId metric = MetricId::FreeMem;
  double gain = 0;    ///< by how much the score falls
  StorageKeyId unit;  ///< none: not a matter of one unit
};

/// One reason per step. Precondition: the steps replay.
std::vector<StepReason> step_reasons(const Cluster& cluster, const State& before, const Part& part,
                                     const std::vector<BalanceStep>& steps);

/// Name of a metric for people: "storage_cv of lvm-vg/xenvg", "free_mem_cv".
std::string reason_text(const Cluster& cluster, const StepReason& reason);

/// MiB that the whole plan copies.
std::int64_t total_copied_mib(const Cluster& cluster, const std::vector<BalanceStep>& steps);

/// The metrics before and after, with their storage units.
plan::Score plan_score(const Cluster& cluster, const ScoreDetail& before, const ScoreDetail& after,
                       double lower_bound);

/// Summary of the nodes of a part: name -> memory, disk, counts, storage units. Sizes in bytes.
Value node_summary(const Cluster& cluster, const State& state, const Part& part);

/// The instances of a part with their nodes, memory, disk and virtual CPUs: kind "instance".
Value instance_inventory(const Cluster& cluster, const State& state, const Part& part);

/// Plan::objects: these, and kind "node" with group and location tags where the nodes are of more
/// than one group or have locations.
Value inventory(const Cluster& cluster, const State& state, const Part& part);

/// The steps with their reasons and waits; phases are job sets, numbers count from 1.
std::vector<plan::Step> balance_steps(const Cluster& cluster, const State& before, const Part& part,
                                      const std::vector<BalanceStep>& steps,
                                      const std::vector<std::vector<std::size_t>>& job_sets);

/// The plan without what the tool knows: tool, version, options, fingerprint. Precondition: the
/// steps replay.
plan::Plan balance_plan(const Cluster& cluster, const State& before, const Part& part,
                        const BalanceResult& result,
                        const std::vector<std::vector<std::size_t>>& job_sets,
                        bool ignore_soft_errors);

// Sums over all nodes of a cluster, as hspace reports them.

/// Memory and disk in MiB. Whole numbers wrap; doubles are summed in node order.
struct ClusterTotals {
  std::int64_t free_mem = 0;       ///< unallocated
  std::int64_t available_mem = 0;  ///< unallocated and not reserved
  std::int64_t largest_available_mem = 0;
  std::int64_t free_disk = 0;
  std::int64_t available_disk = 0;  ///< above the low-water mark
  std::int64_t largest_available_disk = 0;
  std::int64_t free_spindles = 0;
  std::int64_t inst_mem = 0;
  std::int64_t inst_disk = 0;
  std::int64_t inst_spindles = 0;
  std::int64_t inst_cpus = 0;  ///< the nodes' own included
  std::int64_t overhead_mem = 0;
  double total_mem = 0;
  double total_disk = 0;
  double total_spindles = 0;
  double total_cpus = 0;
  std::int64_t virtual_cpus = 0;  ///< what the policies' ratios allow
  double used_cpus = 0;           ///< inst_cpus in physical ones, by the policies' ratios
  std::int64_t instances = 0;     ///< primaries; forthcoming ones are none
  double score = 0;

  [[nodiscard]] double mem_efficiency() const { return static_cast<double>(inst_mem) / total_mem; }
  [[nodiscard]] double disk_efficiency() const {
    return static_cast<double>(inst_disk) / total_disk;
  }
  [[nodiscard]] double cpu_efficiency() const {
    return static_cast<double>(inst_cpus) / static_cast<double>(virtual_cpus);
  }
  [[nodiscard]] double spindle_efficiency() const {
    return static_cast<double>(inst_spindles) / total_spindles;
  }
};

ClusterTotals cluster_totals(const Cluster& cluster, const State& state);

// The rule that keeps something from moving, with its figures, in what a plan could not reach.

/// Sets gate, required and observed ("memory_unallocated", "40960 MiB", "29696 MiB on n2"); the
/// last two only where the rule has figures.
void set_rule(plan::Blocked& blocked, const Cluster& cluster, const Refusal& refusal);

/// The same for an instance that no move can take along, as its disks have no second copy.
void set_without_copy(plan::Blocked& blocked, DiskTemplate disk_template);

/// How far a refused move is from being allowed: the share of what it needs that is missing.
double lack_of(const Refusal& refusal);

// Instances that remain on an offline or drained node.

/// Whether its primary or its secondary node is offline or drained.
bool is_left_behind(const Cluster& cluster, const State& state, InstanceId id);

/// Adds the warning LEFT_ON_OFFLINE if it applies. An evacuation reports blocks instead.
void warn_of_staying(const Cluster& cluster, const State& after, const Part& part,
                     plan::Plan& plan);

// As much of a plan as fits into a window of time, and into what each node may read and write.

struct Window {
  std::optional<std::int64_t> seconds;
  std::optional<double> rate_mib;            ///< MiB/s of one copy; none: the cluster's limit
  std::int64_t parallel = 1;                 ///< transfers at a time
  std::optional<std::int64_t> per_node_mib;  ///< most that a node receives, and most that it sends
  bool by_dependencies = false;              ///< instead of job sets

  [[nodiscard]] bool is_open() const { return !seconds && !per_node_mib; }
};

/// What each command of a step takes besides its transfer.
inline constexpr double kStepSeconds = 30;
/// A rate for callers of step_tasks() that know none.
inline constexpr double kDefaultRateMib = 100;

/// What a step has to itself, as in NodeUse: its nodes by index, and after all nodes the rules that
/// tie its instance to others. Its validity depends on nothing else.
std::vector<std::size_t> resources_of(const Cluster& cluster, const BalanceStep& step);

/// Each step depends on the last earlier user of each of its resources. Joined moves take their
/// resources together, so that once the first has started, the others wait for no further step.
/// Copies also wait for the steps before the first copy that start instances which are down.
std::vector<plan::Task> step_tasks(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                                   double rate_mib, double step_seconds);

bool is_within(const Cluster& cluster, const std::vector<BalanceStep>& steps, const Window& window);

/// The estimated time of the steps.
std::int64_t seconds_of(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                        const Window& window);

}  // namespace ballast::ganeti
