// SPDX-License-Identifier: BSD-2-Clause
// The limits of a node as the searches see them.
#pragma once

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <cstdint>
#include <utility>

#include "core/numbers.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/refusal.hpp"

namespace ballast::ganeti {

/// Bisects for the largest size in [yes, no) that `accepts`. Neither end is tried.
template <class Accepts>
std::int64_t last_accepted(std::int64_t yes, std::int64_t no, const Accepts& accepts) {
  while (no - yes > 1) {
    const std::int64_t middle = yes + (no - yes) / 2;
    (accepts(middle) ? yes : no) = middle;
  }
  return yes;
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::limits {

// The limits of a node as the searches see them: what an instance demands, and how much headroom a
// node has. The exact model (ganeti/model) makes every decision, and tests/property/limits.cpp
// compares this table with it. The limits of storage units are in ganeti/model/storage_units.hpp.

/// The headroom of a limit that does not apply to the node.
inline constexpr double kUnlimited = 1e300;
/// The demand of an instance that is exempt. A demand of 0 is rejected by an overfull node.
inline constexpr double kExempt = -1e300;

/// The memory that a node can give away and still take over the instances of any one peer.
constexpr double n1_headroom(double unallocated_mib, double reserved_mib) {
  return unallocated_mib - reserved_mib - 1;
}
constexpr bool fails_n1(double unallocated_mib, double reserved_mib) {
  return n1_headroom(unallocated_mib, reserved_mib) < 0;
}

/// A node in some state. A search may adjust the copied values to ask about a state that it has not
/// built, such as the node without one of its instances.
struct Host {
  Host(const Cluster& cluster, NodeId id, const NodeState& now)
      : node(cluster[id]),
        state(now),
        has_units(cluster.has_storage),
        is_failing_n1(now.fails_n1),
        unallocated_mib(as_double(unallocated_mem(node, now))),
        forthcoming_mib(as_double(now.forth_free_mem)),
        reserved_mib(as_double(now.reserved_mem)) {}

  /// The headroom above `kept_mib` of the node's disk, which storage units replace.
  [[nodiscard]] double disk(std::int64_t free_mib, std::int64_t kept_mib) const {
    return has_units ? kUnlimited : as_double(free_mib) - as_double(kept_mib);
  }
  /// The model compares a rounded quotient with the ratio, so the largest count is found by trial.
  [[nodiscard]] double vcpus(std::int64_t used) const {
    const double above = node.vcpu_ratio * node.total_cpu + 0.5;
    if (!(node.vcpu_ratio >= 0 && node.total_cpu >= 0 && above < 1e15)) return kUnlimited;
    double most = as_double(static_cast<std::int64_t>(above));
    while (node.vcpu_ratio < most / node.total_cpu) most -= 1;
    return most - as_double(used);
  }
  [[nodiscard]] double spindle_use(double used) const {
    return node.has_exclusive_storage ? kUnlimited : std::floor(node.high_spindles) - used;
  }
  [[nodiscard]] double spindles(std::int64_t free) const {
    return node.has_exclusive_storage ? as_double(free) : kUnlimited;
  }

  const Node& node;
  const NodeState& state;
  bool has_units;
  bool is_failing_n1;  ///< until the node changes, this follows from the memory that it reported
  double unallocated_mib;
  double forthcoming_mib;  ///< free, with forthcoming and stopped instances counted
  double reserved_mib;
};

/// The positions in kResources.
enum Resource : std::size_t {
  Memory,
  ForthcomingMemory,
  Vcpus,
  SpindleUse,
  NodeDisk,
  Spindles,
  // The resources from here on are compared with a demand, but not used up by it.
  StandbyMemory,
  PeerMemory,  ///< the demand also includes what the node already reserves for the same primary
  ResourceCount,
};
inline constexpr std::size_t kAdditiveCount = StandbyMemory;

enum class Role : std::uint8_t { Primary, Secondary, Both };

struct ResourceRow {
  Role role;  ///< of the nodes that must meet the demand
  double (*demand)(const Instance&);
  double (*total)(const Node&);         ///< an excess is weighed as a share of this
  double Node::* overcommit = nullptr;  ///< how often the policy hands out the total
};

inline double total_memory(const Node& node) { return node.total_mem; }
inline double standby_memory(const Instance& one) {
  return one.uses_secondary_memory() ? as_double(one.memory_mib) : 0;
}
inline double if_local(const Instance& one, std::int64_t demand) {
  return uses_local_disk(one.disk_template) ? as_double(demand) : kExempt;
}

inline constexpr auto kResources = std::to_array<ResourceRow>({
    {Role::Primary,
     [](const Instance& one) { return one.uses_memory() ? as_double(one.memory_mib) : 0; },
     total_memory},
    {Role::Primary, [](const Instance& one) { return as_double(one.memory_mib); }, total_memory},
    {Role::Primary, [](const Instance& one) { return one.counts_cpu() ? as_double(one.vcpus) : 0; },
     [](const Node& node) { return node.total_cpu; }, &Node::vcpu_ratio},
    {Role::Both, [](const Instance& one) { return if_local(one, one.spindle_use); },
     [](const Node& node) { return node.high_spindles; }},
    {Role::Both, [](const Instance& one) { return if_local(one, one.disk_mib); },
     [](const Node& node) { return node.total_disk; }},
    {Role::Both, [](const Instance& one) { return if_local(one, one.disk_spindles().value_or(0)); },
     [](const Node& node) { return as_double(node.total_spindles); }},
    {Role::Secondary, standby_memory, total_memory},
    {Role::Secondary, standby_memory, total_memory},
});
static_assert(kResources.size() == ResourceCount);

enum Strength : std::uint8_t {
  Hard,  ///< checked whenever an instance is added, also in a simulated node failure
  Soft,  ///< lifted by --ignore-soft-errors, and for an instance that leaves an offline node
  Step,  ///< checked after a whole step, which may not break the limit or make it worse
};

struct Limit {
  Rule rule;  ///< under which the model rejects an instance
  Resource resource;
  Strength strength;
  /// The largest demand that the node can still meet, as a whole number. It is negative if the node
  /// is beyond the limit.
  double (*headroom)(const Host&);
  bool is_repaired = false;  ///< whether hbal --repair brings a node back within the limit
};

inline constexpr bool kRepaired = true;

inline constexpr auto kLimits = std::to_array<Limit>({
    {Rule::MemoryUnallocated, Memory, Hard, [](const Host& h) { return h.unallocated_mib - 1; }},
    {Rule::NPlusOne, Memory, Soft,
     [](const Host& h) { return n1_headroom(h.unallocated_mib, h.reserved_mib); }, kRepaired},
    {Rule::MemoryReserve, Memory, Step,
     [](const Host& h) {
       const std::int64_t kept = h.node.memory_reserve;
       return kept > 0 ? h.unallocated_mib - as_double(kept) : kUnlimited;
     },
     kRepaired},
    {Rule::ForthcomingMemory, ForthcomingMemory, Soft,
     [](const Host& h) { return h.forthcoming_mib - 1; }},

    {Rule::CpuRatio, Vcpus, Soft, [](const Host& h) { return h.vcpus(h.state.used_cpu); },
     kRepaired},
    {Rule::ForthcomingCpuRatio, Vcpus, Soft,
     [](const Host& h) { return h.vcpus(h.state.forth_used_cpu); }},

    {Rule::SpindleRatio, SpindleUse, Soft,
     [](const Host& h) { return h.spindle_use(h.state.inst_spindles); }, kRepaired},
    {Rule::ForthcomingSpindleRatio, SpindleUse, Soft,
     [](const Host& h) { return h.spindle_use(h.state.forth_inst_spindles); }},
    {Rule::Spindles, Spindles, Hard,
     [](const Host& h) { return h.spindles(h.state.free_spindles); }},
    {Rule::ForthcomingSpindles, Spindles, Soft,
     [](const Host& h) { return h.spindles(h.state.forth_free_spindles); }},

    {Rule::DiskFree, NodeDisk, Hard, [](const Host& h) { return h.disk(h.state.free_disk, 1); }},
    {Rule::DiskLowWater, NodeDisk, Soft,
     [](const Host& h) { return h.disk(h.state.free_disk, h.node.low_disk); }},
    {Rule::ForthcomingDisk, NodeDisk, Soft,
     [](const Host& h) { return h.disk(h.state.forth_free_disk, 1); }},
    {Rule::ForthcomingDiskLowWater, NodeDisk, Soft,
     [](const Host& h) { return h.disk(h.state.forth_free_disk, h.node.low_disk); }},
    {Rule::NodeReserve, NodeDisk, Step,
     [](const Host& h) {
       const std::int64_t free = std::min(h.state.free_disk, h.state.forth_free_disk);
       return h.node.disk_reserve > 0 ? h.disk(free, h.node.disk_reserve) : kUnlimited;
     }},

    {Rule::SecondaryMemory, StandbyMemory, Soft,
     [](const Host& h) { return h.unallocated_mib - 1; }},
    {Rule::ForthcomingMemory, StandbyMemory, Soft,
     [](const Host& h) { return h.forthcoming_mib - 1; }},
    {Rule::NPlusOne, PeerMemory, Soft,
     [](const Host& h) {
       const bool fails = fails_n1(h.unallocated_mib, h.reserved_mib);
       return fails ? -kUnlimited : n1_headroom(h.unallocated_mib, 0);
     }},
});

// The questions that searches ask of the table of limits. Nothing here changes for a new limit.

using PerResource = std::array<double, ResourceCount>;

/// The loop is unrolled at compile time, so that the functions of the rows can be inlined.
template <class Visit>
[[gnu::always_inline, gnu::flatten]] inline void for_each_limit(const Visit& visit) {
  [&]<std::size_t... Row>(std::index_sequence<Row...>) {
    (visit(kLimits[Row]), ...);
  }(std::make_index_sequence<kLimits.size()>());
}

/// The first row with this rule, or null.
constexpr const Limit* find_limit(Rule rule) {
  const auto row = std::ranges::find(kLimits, rule, &Limit::rule);
  return row == kLimits.end() ? nullptr : &*row;
}

/// Whether a node in this role must meet the demand for the resource.
constexpr bool counts_on(std::size_t resource, Role role) {
  assert(role != Role::Both);
  return kResources[resource].role == role || kResources[resource].role == Role::Both;
}

[[gnu::flatten]] inline PerResource demands_of(const Instance& instance) {
  return [&]<std::size_t... Row>(std::index_sequence<Row...>) {
    return PerResource{kResources[Row].demand(instance)...};
  }(std::make_index_sequence<ResourceCount>());
}

/// The least headroom of each resource, by the strength of the limits.
struct Headroom {
  Headroom() {
    for (PerResource& row : by_strength) row.fill(kUnlimited);
  }
  void lower(const Limit& limit, double headroom) {
    double& least = by_strength[limit.strength][limit.resource];
    least = std::min(least, headroom);
  }
  /// For an instance that only passes through the node. `force` lifts the soft limits.
  [[nodiscard]] double in_passing(std::size_t resource, bool force) const {
    return std::min(by_strength[Hard][resource], force ? kUnlimited : by_strength[Soft][resource]);
  }
  /// For an instance that stays on the node.
  [[nodiscard]] double of(std::size_t resource, bool force) const {
    return std::min(in_passing(resource, force), by_strength[Step][resource]);
  }

  std::array<PerResource, 3> by_strength;
};

/// How far the node is from its limits. A negative value is an excess.
[[gnu::always_inline]] inline Headroom headroom_of(const Host& host) {
  Headroom all;
  for_each_limit([&](const Limit& limit) { all.lower(limit, limit.headroom(host)); });
  return all;
}

/// The largest demand that the model accepts under this limit. It differs from the headroom in two
/// cases: a node that already fails N+1 is not checked for it, and a step may keep an excess.
inline double allowance_of(const Limit& limit, const Host& host) {
  if (limit.rule == Rule::NPlusOne && host.is_failing_n1) return kUnlimited;
  const double headroom = limit.headroom(host);
  return limit.strength == Step ? std::max(0.0, headroom) : headroom;
}

[[gnu::always_inline]] inline Headroom allowances_of(const Host& host) {
  Headroom all;
  for_each_limit([&](const Limit& limit) { all.lower(limit, allowance_of(limit, host)); });
  return all;
}

inline bool is_broken(const Limit& limit, const Host& host) {
  return limit.rule == Rule::NPlusOne ? host.is_failing_n1 : limit.headroom(host) < 0;
}

/// The excess behind a negative headroom, as a share of what the node may hand out.
inline double excess_share(std::size_t resource, const Node& node, double headroom) {
  const ResourceRow& row = kResources[resource];
  const double total = row.total(node) * (row.overcommit == nullptr ? 1 : node.*row.overcommit);
  return total > 0 ? -headroom / total : 1;
}

/// Whether a limit of this strength applies to the node, on a resource other than the `known` ones.
/// A shortcut that models only some resources asks this, and leaves such a node to the model.
inline bool has_limit(const Host& host, Strength strength,
                      std::initializer_list<Resource> known = {}) {
  bool applies = false;
  for_each_limit([&](const Limit& limit) {
    if (limit.strength == strength && std::ranges::count(known, limit.resource) == 0)
      applies = applies || limit.headroom(host) < kUnlimited;
  });
  return applies;
}

/// Whether an instance that fits can make a failover to this node fail by more than its memory.
inline bool has_other_hard_limit(const Host& host) {
  return has_limit(host, Hard, {Memory, NodeDisk});
}

}  // namespace ballast::ganeti::limits
