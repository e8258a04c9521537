// SPDX-License-Identifier: BSD-2-Clause
// The cluster as arrays for the fast search.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "core/numbers.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/model/cluster.hpp"
#include "plan/ganeti_metrics.hpp"

namespace ballast::ganeti::fast {

// What the fast search knows of a cluster before it looks at a state: which deviations there are to
// watch, how much each instance weighs in them, and which instances weigh the same.

/// Channels come in groups of this many, so that one vector operation serves a group.
inline constexpr std::size_t kGroup = 4;

/// One deviation of the score over the online nodes, or several that are always equal. Reserved
/// memory is not among them: it does not depend on sums alone.
struct Channel {
  MetricId metric = MetricId::FreeMem;
  StorageKeyId unit;  ///< for a storage metric
  double weight = 0;  ///< in the score; sums up what was merged
  [[nodiscard]] bool is_forth() const { return kMetrics[metric].is_forth; }
};

/// What an instance adds to a node, before the node's scale.
struct Amounts {
  std::vector<double> primary;    ///< by channel, padded with 0
  std::vector<double> secondary;  ///< by channel, padded with 0
  double memory = 0;              ///< on its primary, now
  double forth_memory = 0;        ///< on its primary, in the shadow figures
  double reserved = 0;            ///< on its secondary
  double cpus = 0;
  double spindles = -1e300;  ///< of its local disks; negative where it has none: always fits
  double disk =
      -1e300;  ///< on the node's own disk; negative where that does not count: always fits
  std::vector<double> units;      ///< by scored unit; negative: does not ask for it
  double own_spindles = 0;        ///< of its disks, on a node with exclusive storage; unknown: 0
  double forth_own_spindles = 0;  ///< the same in the shadow figures
  bool knows_spindles = true;
  bool is_mirrored = false;  ///< drbd: four kinds of moves; else failover to any node
  /// 0 for a forthcoming instance in a layout for the screens: it does not count for N+1, and the
  /// screens leave its capacity checks to the model.
  double residents = 1;
  std::vector<double> demands{};  ///< by resource of the table of limits
  friend bool operator==(const Amounts&, const Amounts&) = default;
};

struct Layout {
  std::vector<NodeId> targets;         ///< online nodes in index order
  std::vector<std::int32_t> position;  ///< NodeId -> index into targets; targets.size(): no target
  std::vector<StorageKeyId> units;     ///< scored
  std::vector<Channel> channels;
  std::size_t width = 0;               ///< channels, rounded up to kGroup
  std::vector<Amounts> classes;        ///< all different
  std::vector<std::int32_t> class_of;  ///< InstanceId -> class; -1: never moved
  /// Neighbouring classes share bounds: each field between these two.
  struct Box {
    Amounts low;
    Amounts high;
    bool is_exact = false;  ///< one class only
  };
  std::vector<Box> boxes;
  std::vector<std::int32_t> box_of;  ///< class -> box
  bool has_offline = false;          ///< a node that is no target
  bool has_migration_tags = false;
  bool has_location_tags = false;
  bool has_exclusive_storage = false;  ///< on a target
  bool is_for_screens = false;         ///< see make_screen_layout

  /// Whether the amounts of the storage channels and Amounts::spindles count the disks' spindles.
  [[nodiscard]] bool counts_spindles() const { return is_for_screens && has_exclusive_storage; }
};

/// Whether the bounds of the fast search are valid: totals are positive, nothing is infinite or
/// huge, all online nodes or none have exclusive storage, and each mirrored instance has a
/// secondary. Other clusters are searched candidate by candidate.
bool is_ordinary(const Cluster& cluster, const State& state, const Part& part);

Layout make_layout(const Cluster& cluster, const State& state, const Part& part);
/// The layout for the screens of the greedy search. Its amounts are the same on every node, also
/// with exclusive storage, and its arrays close the targets that rules exclude.
/// Precondition: is_ordinary.
Layout make_screen_layout(const Cluster& cluster, const State& state, const Part& part);

/// Whether nodes with exclusive storage count this deviation in spindles.
bool is_in_spindles(const Cluster& cluster, const Channel& channel);

/// The channel's value on the node, and what one unit of an amount adds to it. `held`: the node
/// takes part in this deviation.
struct Cell {
  double value = 0;
  double scale = 0;
  bool held = true;
};
Cell cell_of(const Cluster& cluster, const State& state, NodeId node, const Channel& channel);

// The online nodes as arrays: what a target must have room for, and its place in each deviation.
// Rebuilt where nodes changed. The values are centred on means that stay for a stretch of steps;
// their sums are added up anew at each step, so that no rounding piles up.
//
// A deviation with n nodes, sum S and sum of squares Q of centred values is sqrt(G) / n with G = n
// Q - S^2. Changing one node's centred value y by d adds d * (2 (n y - S) + (n - 1) d) to G; two
// nodes by d and e adds both and takes off 2 d e. As S is the same for all, `lean` is 2 n y alone,
// which changes where the node does, and `shift` is 2 S.

/// Rows are walked in steps of this many targets.
inline constexpr std::size_t kLanes = 8;

/// One deviation, now.
struct Deviation {
  double count = 0;   ///< n
  double spread = 0;  ///< G less `slack`: never above the reference's figure, whatever its rounding
  double slack = 0;   ///< bound of all rounding errors of a candidate's G
  double factor = 0;  ///< weight / n, and a hair less for the reference's own rounding
  double squeeze = 0;  ///< n - 1
  double delta = 0;    ///< no node's value changes by more
  double shift = 0;    ///< 2 S
  double drift = 0;    ///< no move changes S by more
};

struct Arrays {
  std::size_t count = 0;  ///< of targets
  std::size_t stride =
      0;  ///< length of each row: count rounded up to kLanes; what is beyond has no room

  // [channel][target]
  std::vector<double> value;
  std::vector<double> centred;  ///< y; 0 where the node does not take part
  std::vector<double> lean;     ///< 2 n y
  std::vector<double> scale;
  std::vector<char> held;
  std::vector<Deviation> deviations;
  // [target or, at `count`, a node that is no target: zeros][channel]
  std::vector<double> node_lean;
  std::vector<double> node_scale;

  // Reserved memory, by target (entry `count` as above).
  Deviation reserved_deviation;
  std::vector<double> reserved;  ///< MiB
  std::vector<double> reserved_centred;
  std::vector<double> reserved_lean;
  std::vector<double> reserved_scale;  ///< 1 / total memory
  // Room, by target.
  struct Room {
    std::vector<double> units;  ///< [unit][target]; -1: no such unit
    /// [resource][target], for every resource in the table of limits. A demand that is not above
    /// its cell passes the check.
    std::vector<double> resources;
  };
  Room strict;
  Room hard;  ///< where the soft checks are lifted
  std::vector<double> unallocated;
  std::vector<double> failing;    ///< 1 where the node fails N+1 already
  std::vector<double> residents;  ///< primaries and secondaries
};

class ArrayBuilder {
 public:
  ArrayBuilder(const Cluster& cluster, const State& state, const Layout& layout);
  /// Reads the node again; a node that is no target is none of its business.
  void update(NodeId node);
  /// Centres everything on the current means: a new stretch begins.
  void centre();
  /// Brings deviations and what depends on the updated nodes up to date, on the means of this
  /// stretch. Returns the targets that were updated since then or since `centre`.
  std::vector<std::size_t> follow();
  [[nodiscard]] const Arrays& arrays() const { return arrays_; }

 private:
  /// What a channel (or, after the last, reserved memory) is centred on.
  struct Centre {
    double count = 0;
    double mean = 0;
    double drift = 0;  ///< as in Deviation
  };

  void update_room(NodeId node, std::size_t target);
  void find_largest();
  void centre_channel(std::size_t channel);
  void centre_reserved();
  void follow_target(std::size_t target);
  void measure();

  const Cluster& cluster_;
  const State& state_;
  const Layout& layout_;
  std::vector<double> largest_delta_;  ///< by channel: largest amount x largest scale
  double largest_reserved_ = 0;
  std::vector<Centre> centres_;
  std::vector<std::size_t> updated_;  ///< targets
  Arrays arrays_;
};

// How the searches see a metric that is the deviation of a sum: a node's value is `sign` times what
// it holds, as a share of its total, plus a constant. The model computes the value itself
// (ganeti/score/metrics.cpp), and tests/property/limits.cpp compares the two.

struct DemandRow {
  Demand demand;
  /// What an instance adds. `is_forth`: in the metric that includes forthcoming instances.
  double (*amount)(const Instance&, bool is_forth);
  double (*held)(const Node&, const NodeState&);
  double (*total)(const Node&);  ///< 0: the value does not change
  double sign = 1;
};

template <double Load::* Member>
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
                                  [](const auto& metric) {
                                    return metric.demand == Demand::None ||
                                           row_of_demand(metric.demand).demand == metric.demand;
                                  }),
              "Each Demand of a metric needs a row here, in the order of the enumerators.");

}  // namespace ballast::ganeti::fast
