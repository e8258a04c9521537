// SPDX-License-Identifier: BSD-2-Clause
// How the searches see a metric that is the deviation of a sum: a node's value is `sign` times what
// it holds, as a share of its total, plus a constant. The model computes the value itself
// (ganeti/score/metrics.cpp), and tests/property/limits.cpp compares the two.
#pragma once

#include <algorithm>
#include <array>

#include "ballast/core/numbers.hpp"
#include "ballast/ganeti/model/cluster.hpp"
#include "ballast/plan/ganeti_metrics.hpp"

namespace ballast::ganeti::fast {

struct DemandRow {
  Demand demand;
  /// What an instance adds. `is_forth`: in the metric that includes forthcoming instances.
  double (*amount)(const Instance&, bool is_forth);
  double (*held)(const Node&, const NodeState&);
  double (*total)(const Node&);  ///< 0: the value does not change
  double sign = 1;
};

template <double Load::*Member>
constexpr DemandRow load_row(Demand demand) {
  return {demand, [](const Instance& one, bool) { return one.load.*Member; },
          [](const Node&, const NodeState& on) { return on.load.*Member; },
          [](const Node&) { return 1.0; }};
}

inline double on_local_disks(const Instance& one, std::int64_t amount) {
  return uses_local_disk(one.disk_template) ? as_double(amount) : 0;
}

inline constexpr auto kDemands = std::to_array<DemandRow>({
    {Demand::Memory,
     [](const Instance& one, bool is_forth) {
       return is_forth || one.uses_memory() ? as_double(one.memory_mib) : 0;
     },
     [](const Node& node, const NodeState& on) {
       return node.total_mem - as_double(unallocated_mem(node, on));
     },
     [](const Node& node) { return node.total_mem; }, -1},
    {Demand::Disk, [](const Instance& one, bool) { return on_local_disks(one, one.disk_mib); },
     [](const Node& node, const NodeState& on) {
       return node.total_disk - as_double(on.free_disk);
     },
     [](const Node& node) { return node.total_disk; }, -1},
    {Demand::Cpus,
     [](const Instance& one, bool) { return one.counts_cpu() ? as_double(one.vcpus) : 0; },
     [](const Node&, const NodeState& on) { return as_double(on.used_cpu); },
     [](const Node& node) { return node.total_cpu * node.cpu_speed; }},
    {Demand::Spindles,
     [](const Instance& one, bool) { return on_local_disks(one, one.spindle_use); },
     [](const Node&, const NodeState& on) { return on.inst_spindles; },
     [](const Node& node) { return node.has_exclusive_storage ? 0 : node.high_spindles; }},
    load_row<&Load::cpu>(Demand::CpuLoad),
    load_row<&Load::mem>(Demand::MemLoad),
    load_row<&Load::net>(Demand::NetLoad),
    load_row<&Load::disk>(Demand::DiskLoad),
});

/// Precondition: not Demand::None.
constexpr const DemandRow& row_of_demand(Demand demand) {
  return kDemands[static_cast<std::size_t>(demand) - 1];
}

static_assert(std::ranges::all_of(kMetrics.items,
                                  [](const Metric& metric) {
                                    return metric.demand == Demand::None ||
                                           row_of_demand(metric.demand).demand == metric.demand;
                                  }),
              "Each Demand of a metric needs a row here, in the order of the enumerators.");

}  // namespace ballast::ganeti::fast
