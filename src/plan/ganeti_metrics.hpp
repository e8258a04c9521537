// SPDX-License-Identifier: BSD-2-Clause
// The metrics of the cluster score: the one place for their order, names, weights and words. All
// that scores, screens, prints or explains reads this table; ballast-score(7) is held against it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace ballast::ganeti {

/// In the order of summation and printing.
enum class MetricId : std::uint8_t {
  FreeMem,
  FreeDisk,
  FailingN1,
  ReservedMem,
  OfflineAll,
  OfflinePrimary,
  CpuRatio,
  CpuLoad,
  MemLoad,
  DiskLoad,
  NetLoad,
  ExclusionTags,
  Spindles,
  ForthFreeMem,
  ForthFreeDisk,
  ForthCpuRatio,
  ForthSpindles,
  Location,
  LocationExclusion,
  ReservedTotal,
};
inline constexpr std::size_t kMetricCount = 20;

/// Position in the order of summation.
constexpr std::size_t index_of(MetricId id) { return static_cast<std::size_t>(id); }

/// One T for each metric. There is no access by number: a metric is always named.
template <class T>
struct PerMetric {
  std::array<T, kMetricCount> items{};

  constexpr T& operator[](MetricId id) { return items[index_of(id)]; }
  constexpr const T& operator[](MetricId id) const { return items[index_of(id)]; }
  constexpr auto begin() { return items.begin(); }
  constexpr auto end() { return items.end(); }
  constexpr auto begin() const { return items.begin(); }
  constexpr auto end() const { return items.end(); }
};

/// All metrics in order; a loop over them is `for (const MetricId m : kMetricIds)`.
inline constexpr auto kMetricIds = [] {
  std::array<MetricId, kMetricCount> ids{};
  for (std::size_t k = 0; k < kMetricCount; ++k) ids[k] = static_cast<MetricId>(k);
  return ids;
}();

/// How the values of the nodes become one: standard deviation, sum, or the count of merged tag
/// pairs.
enum class Statistic : std::uint8_t { Deviation, Sum, TagMap };
/// Whose values: those of the online or of the offline nodes.
enum class Scope : std::uint8_t { Online, Offline };

/// The quantity that an instance adds to a node's value of a metric. The fast search derives its
/// bounds from it. `None` is for metrics that are not such a sum; each of them needs its own code
/// in the fast search, and ganeti/balance/arrays.cpp stops the build if there is none.
enum class Demand : std::uint8_t {
  None,
  Memory,
  Disk,
  Cpus,
  Spindles,
  CpuLoad,
  MemLoad,
  NetLoad,
  DiskLoad,
};

/// For people who do not know the name; the meaning stands word for word in ballast-score(7).
struct MetricWords {
  std::string_view title;
  std::string_view meaning;
};

struct Metric {
  MetricId id;
  std::string_view name;
  double weight;
  Statistic statistic = Statistic::Deviation;
  Scope scope = Scope::Online;
  bool is_forth = false;  ///< counts instances that are only planned as if they were there
  MetricWords words{};
  std::string_view unit_name{};  ///< what it is called once storage units count; empty: the same
  MetricWords unit_words{};
  Demand demand = Demand::None;
  bool counts_on_secondary = false;  ///< a mirrored instance adds its demand to both of its nodes
};

namespace table {

inline constexpr std::string_view kLoad =
    "standard deviation of the instance load per node, from --dynu-file or the monitoring daemons";
inline constexpr std::string_view kForthcoming = "the same metric, including forthcoming instances";

}  // namespace table

inline constexpr PerMetric<Metric> kMetrics{{{
    {.id = MetricId::FreeMem,
     .name = "free_mem_cv",
     .weight = 0.5,
     .words = {"spread of free memory",
               "standard deviation of the fraction of memory that is free"},
     .demand = Demand::Memory},
    {.id = MetricId::FreeDisk,
     .name = "free_disk_cv",
     .weight = 0.5,
     .words = {"spread of free disk",
               "standard deviation of the fraction of disk that is free (of spindles, with "
               "exclusive storage)"},
     .unit_name = "storage_cv",
     .unit_words =
         {"spread of free space in storage units",
          "standard deviation of the free fraction of each storage unit, averaged over the units"},
     .demand = Demand::Disk,
     .counts_on_secondary = true},
    {.id = MetricId::FailingN1,
     .name = "n1_cnt",
     .weight = 1,
     .statistic = Statistic::Sum,
     .words = {"instances on nodes that fail N+1",
               "instances on nodes that lack the memory to take over from a failed node"}},
    {.id = MetricId::ReservedMem,
     .name = "reserved_mem_cv",
     .weight = 1,
     .words = {"spread of reserved memory",
               "standard deviation of the fraction of memory that is reserved for failovers"}},
    {.id = MetricId::OfflineAll,
     .name = "offline_all_cnt",
     .weight = 4,
     .statistic = Statistic::Sum,
     .scope = Scope::Offline,
     .words = {"instances on offline nodes",
               "instances whose primary or secondary node is offline"}},
    {.id = MetricId::OfflinePrimary,
     .name = "offline_pri_cnt",
     .weight = 16,
     .statistic = Statistic::Sum,
     .scope = Scope::Offline,
     .words = {"instances that run on offline nodes", "instances whose primary node is offline"}},
    {.id = MetricId::CpuRatio,
     .name = "vcpu_ratio_cv",
     .weight = 0.5,
     .words = {"spread of vCPUs",
               "standard deviation of the ratio of vCPUs to physical CPUs, divided by the node's "
               "CPU speed"},
     .demand = Demand::Cpus},
    {.id = MetricId::CpuLoad,
     .name = "cpu_load_cv",
     .weight = 1,
     .words = {"spread of CPU load", table::kLoad},
     .demand = Demand::CpuLoad},
    {.id = MetricId::MemLoad,
     .name = "mem_load_cv",
     .weight = 1,
     .words = {"spread of memory load", table::kLoad},
     .demand = Demand::MemLoad},
    {.id = MetricId::DiskLoad,
     .name = "disk_load_cv",
     .weight = 1,
     .words = {"spread of disk load", table::kLoad},
     .demand = Demand::DiskLoad,
     .counts_on_secondary = true},
    {.id = MetricId::NetLoad,
     .name = "net_load_cv",
     .weight = 1,
     .words = {"spread of network load", table::kLoad},
     .demand = Demand::NetLoad},
    {.id = MetricId::ExclusionTags,
     .name = "pri_tags_score",
     .weight = 2,
     .statistic = Statistic::Sum,
     .words = {"exclusion tag conflicts",
               "instances that share an exclusion tag with another instance on their node, not "
               "counting the first"}},
    {.id = MetricId::Spindles,
     .name = "spindles_cv",
     .weight = 0.5,
     .words =
         {"spread of spindle use",
          "standard deviation of spindle use, as a fraction of what the policy allows on the node"},
     .demand = Demand::Spindles,
     .counts_on_secondary = true},
    {.id = MetricId::ForthFreeMem,
     .name = "free_mem_cv_forth",
     .weight = 0.5,
     .is_forth = true,
     .words = {"spread of free memory, with forthcoming instances", table::kForthcoming},
     .demand = Demand::Memory},
    {.id = MetricId::ForthFreeDisk,
     .name = "free_disk_cv_forth",
     .weight = 0.5,
     .is_forth = true,
     .words = {"spread of free disk, with forthcoming instances", table::kForthcoming},
     .unit_name = "storage_cv_forth",
     .unit_words = {"spread of storage units, with forthcoming instances", table::kForthcoming},
     .demand = Demand::Disk,
     .counts_on_secondary = true},
    {.id = MetricId::ForthCpuRatio,
     .name = "vcpu_ratio_cv_forth",
     .weight = 0.5,
     .is_forth = true,
     .words = {"spread of vCPUs, with forthcoming instances", table::kForthcoming},
     .demand = Demand::Cpus},
    {.id = MetricId::ForthSpindles,
     .name = "spindles_cv_forth",
     .weight = 0.5,
     .is_forth = true,
     .words = {"spread of spindle use, with forthcoming instances", table::kForthcoming},
     .demand = Demand::Spindles,
     .counts_on_secondary = true},
    {.id = MetricId::Location,
     .name = "location_score",
     .weight = 1,
     .statistic = Statistic::Sum,
     .words = {"DRBD pairs in one location",
               "instances whose two nodes share a location tag (a rack, a power feed)"}},
    {.id = MetricId::LocationExclusion,
     .name = "location_exclusion_score",
     .weight = 1,
     .statistic = Statistic::TagMap,
     .words = {"exclusion tag conflicts in one location",
               "instances with the same exclusion tag whose primary nodes share a location tag"}},
    {.id = MetricId::ReservedTotal,
     .name = "reserved_mem_rtotal",
     .weight = 0.25,
     .statistic = Statistic::Sum,
     .words = {"memory reserved for failovers",
               "sum of the reserved fractions of memory of all nodes"}},
}}};

constexpr double weight_of(MetricId id) { return kMetrics[id].weight; }

/// The metrics that storage units replace once they count.
constexpr bool is_storage(MetricId id) { return !kMetrics[id].unit_name.empty(); }

constexpr bool is_deviation(MetricId id) { return kMetrics[id].statistic == Statistic::Deviation; }

namespace table {

constexpr bool is_in_order() {
  for (std::size_t k = 0; k < kMetricCount; ++k) {
    if (index_of(kMetrics.items[k].id) != k || kMetrics.items[k].name.empty()) return false;
  }
  return true;
}
static_assert(is_in_order(), "a row of the table stands at another place than its MetricId");

}  // namespace table

/// From this use on, a resource of a node counts as nearly full.
inline constexpr int kNearlyFullPercent = 95;

}  // namespace ballast::ganeti
