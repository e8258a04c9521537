// SPDX-License-Identifier: BSD-2-Clause
// What adding and removing an instance does to a node.
#include "ganeti/model/node_checks.hpp"

#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {

// What primaries do to a node. The order of the checks and of each floating-point operation is the
// reference's.

namespace {

using Pairs = Counters<std::pair<TagId, TagId>>;

/// Each location with each exclusion tag, sorted, with how often the instance has the tag.
Pairs location_pairs(const Node& node, const Instance& instance) {
  Counters<TagId> tags;
  count_up(tags, instance.exclusion_tags);
  Pairs pairs;
  pairs.reserve(node.location_tags.size() * tags.size());
  for (const TagId location : node.location_tags) {
    for (const auto& [tag, count] : tags) pairs.emplace_back(std::pair(location, tag), count);
  }
  return pairs;
}

/// All at once, in time linear in both: with hundreds of tags on both sides there are very many.
void count_locations(const Node& node, NodeState& state, const Instance& instance, bool add) {
  if (node.location_tags.empty() || instance.exclusion_tags.empty()) return;
  const Pairs changes = location_pairs(node, instance);
  Pairs counts;
  counts.reserve(state.location_exclusions.size() + (add ? changes.size() : 0));
  auto old = state.location_exclusions.begin();
  const auto end = state.location_exclusions.end();
  for (const auto& [key, count] : changes) {
    for (; old != end && old->first < key; ++old) counts.push_back(*old);
    const bool is_there = old != end && old->first == key;
    const std::int64_t before = is_there ? (old++)->second : 0;
    if (add) {
      counts.emplace_back(key, before + count);
    } else if (before > count) {
      counts.emplace_back(key, before - count);
    }
  }
  counts.insert(counts.end(), old, end);
  state.location_exclusions = std::move(counts);
}

/// Shadow disk figures after taking (`sign` -1) or giving back (+1).
void shift_primary_shadow_disk(const Node& node, NodeState& state, const InstanceRef& ref,
                               int sign) {
  const Instance& instance = *ref.instance;
  if (uses_local_disk(instance.disk_template)) state.forth_free_disk += sign * instance.disk_mib;
  state.forth_free_spindles = spindles_left(node, state.forth_free_spindles, instance, sign);
  state.forth_disk_fraction = disk_fraction(node, state.forth_free_disk, state.forth_free_spindles);
}

void shift_shadow_cpu(const Node& node, NodeState& state, const Instance& instance, int sign) {
  if (!instance.counts_cpu()) return;
  state.forth_used_cpu += sign * instance.vcpus;
  state.forth_cpu_ratio = static_cast<double>(state.forth_used_cpu) / node.total_cpu;
}

void set_memory(const Node& node, NodeState& state) {
  const std::int64_t unallocated = unallocated_mem(node, state);
  state.mem_fraction = static_cast<double>(unallocated) / node.total_mem;
  state.fails_n1 = unallocated <= state.reserved_mem;
}

/// The real instance's disk, spindles, CPU, load and locations; `sign` is +1 for adding it.
void shift_real(const Node& node, NodeState& state, const InstanceRef& ref, int sign) {
  const Instance& instance = *ref.instance;
  if (uses_local_disk(instance.disk_template)) state.free_disk -= sign * instance.disk_mib;
  state.free_spindles = spindles_left(node, state.free_spindles, instance, -sign);
  state.inst_spindles = spindle_load(node, state.inst_spindles, instance, sign);
  state.disk_fraction = disk_fraction(node, state.free_disk, state.free_spindles);
  if (instance.counts_cpu()) state.used_cpu += sign * instance.vcpus;
  state.cpu_ratio = static_cast<double>(state.used_cpu) / node.total_cpu;
}

}  // namespace

void remove_primary(const Cluster& cluster, NodeId id, NodeState& state, const InstanceRef& ref) {
  const Node& node = cluster[id];
  const Instance& instance = *ref.instance;
  if (!instance.is_forthcoming) {
    erase_first(state.primaries, ref.id);
    if (instance.uses_memory()) state.inst_mem -= instance.memory_mib;
    set_memory(node, state);
    shift_real(node, state, ref, -1);
    state.load -= instance.load;
    state.location_score -= ref.placement.location_score;
    state.location_score -= location_deficit(instance, node);
    count_locations(node, state, instance, false);
    if (cluster.has_storage) give_units(node, state, instance, kRealFigure);
  }
  count_down(state.primary_tags, instance.exclusion_tags);
  count_down(state.rule_members, instance.rules);
  erase_first(state.forth_primaries, ref.id);
  state.forth_free_mem += instance.memory_mib;
  state.forth_mem_fraction = static_cast<double>(state.forth_free_mem) / node.total_mem;
  shift_primary_shadow_disk(node, state, ref, 1);
  shift_shadow_cpu(node, state, instance, -1);
  state.forth_load -= instance.load;
  state.forth_inst_spindles = spindle_load(node, state.forth_inst_spindles, instance, -1);
  if (cluster.has_storage) give_units(node, state, instance, kShadowFigure);
}

namespace {

/// The strict checks that count forthcoming instances; `after` is the node with the instance.
MaybeRefusal check_shadow_primary(const Cluster& cluster, NodeId id, const Before& before,
                                  NodeState& after, const InstanceRef& ref) {
  const Node& node = cluster[id];
  const Instance& instance = *ref.instance;
  if (after.forth_free_mem <= 0) {
    return refusal(FailReason::Mem, Rule::ForthcomingMemory, id, instance.memory_mib,
                   after.forth_free_mem + instance.memory_mib);
  }
  if (auto no = check_disks<true>(cluster, id, after, ref, before, false)) return no;
  if (node.vcpu_ratio >= 0 && node.vcpu_ratio < after.forth_cpu_ratio) {
    return refusal(FailReason::Cpu, Rule::ForthcomingCpuRatio, id, after.forth_cpu_ratio,
                   node.vcpu_ratio);
  }
  return std::nullopt;
}

MaybeRefusal check_real_primary(const Cluster& cluster, NodeId id, NodeState& state,
                                const InstanceRef& ref, Checks checks, const Before& before) {
  const bool force = checks != Checks::All;
  const Node& node = cluster[id];
  const Instance& instance = *ref.instance;
  const std::int64_t unallocated = unallocated_mem(node, state);
  const std::int64_t need = instance.uses_memory() ? instance.memory_mib : 0;
  if (checks != Checks::Disks && unallocated < (force && cluster.is_recovering ? 0 : 1))
    return refusal(FailReason::Mem, Rule::MemoryUnallocated, id, need, unallocated + need);
  if (auto no = check_disks<false>(cluster, id, state, ref, before, force)) return no;
  if (force) return std::nullopt;
  if (state.fails_n1 && !before.fails_n1) {
    return refusal(FailReason::Mem, Rule::NPlusOne, id, state.reserved_mem, unallocated);
  }
  if (node.vcpu_ratio >= 0 && node.vcpu_ratio < state.cpu_ratio) {
    return refusal(FailReason::Cpu, Rule::CpuRatio, id, state.cpu_ratio, node.vcpu_ratio);
  }
  for (const TagId tag : instance.exclusion_tags) {
    const auto place = counter_place(state.primary_tags, tag);
    if (place != state.primary_tags.end() && place->first == tag) {
      return refusal(FailReason::Tags, Rule::ExclusionTag, id, 1, 0);
    }
  }
  return std::nullopt;
}

void add_shadow_primary(const Node& node, NodeState& state, const InstanceRef& ref) {
  const Instance& instance = *ref.instance;
  push_front(state.forth_primaries, ref.id);
  state.forth_free_mem -= instance.memory_mib;
  state.forth_mem_fraction = static_cast<double>(state.forth_free_mem) / node.total_mem;
  shift_primary_shadow_disk(node, state, ref, -1);
  shift_shadow_cpu(node, state, instance, 1);
  state.forth_load += instance.load;
  state.forth_inst_spindles = spindle_load(node, state.forth_inst_spindles, instance, 1);
}

}  // namespace

MaybeRefusal add_primary(const Cluster& cluster, NodeId id, NodeState& state,
                         const InstanceRef& ref, Checks checks) {
  const Node& node = cluster[id];
  const Instance& instance = *ref.instance;
  const Before before(state);
  add_shadow_primary(node, state, ref);
  if (!instance.is_forthcoming) {
    if (instance.uses_memory()) state.inst_mem += instance.memory_mib;
    set_memory(node, state);
    shift_real(node, state, ref, 1);
    if (checks == Checks::None) {
      if (cluster.has_storage) take_units(node, state, ref, kRealFigure);
    } else if (auto no = check_real_primary(cluster, id, state, ref, checks, before)) {
      return no;
    }
  }
  if (checks == Checks::All) {
    if (auto no = check_shadow_primary(cluster, id, before, state, ref)) return no;
  } else if (cluster.has_storage) {
    take_units(node, state, ref, kShadowFigure);
  }
  if (!instance.is_forthcoming) {
    push_front(state.primaries, ref.id);
    state.load += instance.load;
    state.location_score += ref.placement.location_score;
    state.location_score += location_deficit(instance, node);
    count_locations(node, state, instance, true);
  }
  count_up(state.primary_tags, instance.exclusion_tags);
  count_up(state.rule_members, instance.rules);
  return std::nullopt;
}

void load_primary(const Cluster& cluster, NodeId id, NodeState& state, const InstanceRef& ref) {
  const Node& node = cluster[id];
  const Instance& instance = *ref.instance;
  if (!instance.is_forthcoming) {
    state.primaries.push_back(ref.id);
    if (instance.counts_cpu()) state.used_cpu += instance.vcpus;
    state.cpu_ratio = static_cast<double>(state.used_cpu) / node.total_cpu;
    state.load += instance.load;
    state.inst_spindles = spindle_load(node, state.inst_spindles, instance, 1);
    state.location_score += ref.placement.location_score + location_deficit(instance, node);
    count_locations(node, state, instance, true);
  } else {
    shift_primary_shadow_disk(node, state, ref, -1);
    if (cluster.has_storage) take_units(node, state, ref, kShadowFigure);
  }
  count_up(state.primary_tags, instance.exclusion_tags);
  count_up(state.rule_members, instance.rules);
  state.forth_primaries.push_back(ref.id);
  shift_shadow_cpu(node, state, instance, 1);
  state.forth_load += instance.load;
  if (!instance.uses_memory()) state.forth_free_mem -= instance.memory_mib;
  state.forth_mem_fraction = static_cast<double>(state.forth_free_mem) / node.total_mem;
  state.forth_inst_spindles = spindle_load(node, state.forth_inst_spindles, instance, 1);
}

// What secondaries do to a node, and the memory that it reserves for them.

namespace {

std::int64_t reserved_need(const Instance& instance) {
  return instance.uses_secondary_memory() ? instance.memory_mib : 0;
}

void set_reserved(const Node& node, NodeState& state, std::int64_t reserved) {
  state.reserved_mem = reserved;
  state.reserved_fraction = static_cast<double>(reserved) / node.total_mem;
  state.fails_n1 = unallocated_mem(node, state) <= reserved;
}

void remove_peer(const Node& node, NodeState& state, const InstanceRef& ref) {
  const NodeId primary = ref.placement.primary;
  const std::int64_t old = peer_memory(state, primary);
  const std::int64_t left = old - reserved_need(*ref.instance);
  if (left > 0) {
    set_peer(state, primary, left);
  } else {
    erase_peer(state, primary);
  }
  const std::int64_t largest = state.peers.empty() ? 0 : state.peers.front().second;
  set_reserved(node, state, old < state.reserved_mem ? state.reserved_mem : largest);
}

/// Shadow disk figures; a secondary takes its disk whatever the template (adding), gives it back
/// where it is local.
void shift_shadow_disk(const Node& node, NodeState& state, const Instance& instance,
                       std::int64_t disk_mib, int sign) {
  state.forth_free_disk += sign * disk_mib;
  state.forth_free_spindles = spindles_left(node, state.forth_free_spindles, instance, sign);
  state.forth_disk_fraction = disk_fraction(node, state.forth_free_disk, state.forth_free_spindles);
}

std::int64_t local_disk(const Instance& instance) {
  return uses_local_disk(instance.disk_template) ? instance.disk_mib : 0;
}

MaybeRefusal check_mirrored(NodeId id, const InstanceRef& ref) {
  if (has_secondary(ref.instance->disk_template)) return std::nullopt;
  return refusal(FailReason::Disk, Rule::NotMirrored, id, 0, 0);
}

MaybeRefusal check_shadow_secondary(const Cluster& cluster, NodeId id, const Before& before,
                                    NodeState& after, const InstanceRef& ref) {
  if (auto no = check_mirrored(id, ref)) return no;
  if (auto no = check_disks<true>(cluster, id, after, ref, before, false)) return no;
  const std::int64_t need = reserved_need(*ref.instance);
  if (need >= after.forth_free_mem) {
    return refusal(FailReason::Mem, Rule::ForthcomingMemory, id, need, after.forth_free_mem);
  }
  return std::nullopt;
}

/// `state` has its new figures already, `before` those without the instance.
MaybeRefusal check_real_secondary(const Cluster& cluster, NodeId id, NodeState& state,
                                  const InstanceRef& ref, const Before& before, bool force,
                                  bool ignore_disks) {
  const Node& node = cluster[id];
  const Instance& instance = *ref.instance;
  if (auto no = check_mirrored(id, ref)) return no;
  if (auto no = check_disks<false>(cluster, id, state, ref, before, force, ignore_disks)) return no;
  if (force) return std::nullopt;
  const std::int64_t unallocated = unallocated_mem(node, state);
  const std::int64_t need = reserved_need(instance);
  if (need >= unallocated)
    return refusal(FailReason::Mem, Rule::SecondaryMemory, id, need, unallocated);
  if (state.fails_n1 && !before.fails_n1) {
    return refusal(FailReason::Mem, Rule::NPlusOne, id, state.reserved_mem, unallocated);
  }
  return std::nullopt;
}

void add_real_figures(const Node& node, NodeState& state, const InstanceRef& ref, NodeId primary) {
  const Instance& instance = *ref.instance;
  state.free_disk -= instance.disk_mib;
  state.free_spindles = spindles_left(node, state.free_spindles, instance, -1);
  state.inst_spindles = spindle_load(node, state.inst_spindles, instance, 1);
  state.disk_fraction = disk_fraction(node, state.free_disk, state.free_spindles);
  const std::int64_t peer = peer_memory(state, primary) + reserved_need(instance);
  set_peer(state, primary, peer);
  set_reserved(node, state, std::max(state.reserved_mem, peer));
}

}  // namespace

void set_peer(NodeState& state, NodeId primary, std::int64_t memory) {
  erase_peer(state, primary);
  const auto place = std::find_if(state.peers.begin(), state.peers.end(),
                                  [&](const auto& entry) { return entry.second <= memory; });
  state.peers.insert(place, {primary, memory});
}

void erase_peer(NodeState& state, NodeId primary) {
  const auto place = std::find_if(state.peers.begin(), state.peers.end(),
                                  [&](const auto& entry) { return entry.first == primary; });
  if (place != state.peers.end()) state.peers.erase(place);
}

void remove_secondary(const Cluster& cluster, NodeId id, NodeState& state, const InstanceRef& ref) {
  const Node& node = cluster[id];
  const Instance& instance = *ref.instance;
  if (!instance.is_forthcoming) {
    erase_first(state.secondaries, ref.id);
    state.free_disk += local_disk(instance);
    state.free_spindles = spindles_left(node, state.free_spindles, instance, 1);
    state.inst_spindles = spindle_load(node, state.inst_spindles, instance, -1);
    state.disk_fraction = disk_fraction(node, state.free_disk, state.free_spindles);
    remove_peer(node, state, ref);
    state.load.disk -= instance.load.disk;
    if (cluster.has_storage) give_units(node, state, instance, kRealFigure);
  }
  erase_first(state.forth_secondaries, ref.id);
  shift_shadow_disk(node, state, instance, local_disk(instance), 1);
  state.forth_inst_spindles = spindle_load(node, state.forth_inst_spindles, instance, -1);
  state.forth_load.disk -= instance.load.disk;
  if (cluster.has_storage) give_units(node, state, instance, kShadowFigure);
}

MaybeRefusal check_secondary_disk_first(const Cluster& cluster, NodeId id, const NodeState& state,
                                        const InstanceRef& ref) {
  NodeState copy = state;
  copy.free_disk -= ref.instance->disk_mib;
  copy.free_spindles = 0;  // htools checks the spindles later
  if (auto no = check_mirrored(id, ref)) return no;
  return check_disks<false>(cluster, id, copy, ref, Before(state), true);
}

MaybeRefusal add_secondary(const Cluster& cluster, NodeId id, NodeState& state,
                           const InstanceRef& ref, NodeId primary, Checks checks,
                           bool ignore_disks) {
  const Node& node = cluster[id];
  const Instance& instance = *ref.instance;
  const bool force = checks != Checks::All;
  const Before before(state);
  if (!instance.is_forthcoming) {
    add_real_figures(node, state, ref, primary);
    if (checks == Checks::None) {
      if (cluster.has_storage) take_units(node, state, ref, kRealFigure);
    } else if (auto no =
                   check_real_secondary(cluster, id, state, ref, before, force, ignore_disks)) {
      return no;
    }
    push_front(state.secondaries, ref.id);
    state.load.disk += instance.load.disk;
  }
  shift_shadow_disk(node, state, instance, instance.disk_mib, -1);
  state.forth_inst_spindles = spindle_load(node, state.forth_inst_spindles, instance, 1);
  if (!force) {
    if (auto no = check_shadow_secondary(cluster, id, before, state, ref)) return no;
  } else if (cluster.has_storage) {
    take_units(node, state, ref, kShadowFigure);
  }
  push_front(state.forth_secondaries, ref.id);
  state.forth_load.disk += instance.load.disk;
  return std::nullopt;
}

void load_secondary(const Cluster& cluster, NodeId id, NodeState& state, const InstanceRef& ref) {
  const Node& node = cluster[id];
  const Instance& instance = *ref.instance;
  if (!instance.is_forthcoming) {
    state.secondaries.push_back(ref.id);
    state.load.disk += instance.load.disk;
    state.inst_spindles = spindle_load(node, state.inst_spindles, instance, 1);
  } else {
    shift_shadow_disk(node, state, instance, local_disk(instance), -1);
    if (cluster.has_storage) take_units(node, state, ref, kShadowFigure);
  }
  state.forth_secondaries.push_back(ref.id);
  state.forth_load.disk += instance.load.disk;
  state.forth_inst_spindles = spindle_load(node, state.forth_inst_spindles, instance, 1);
}

MaybeRefusal check_migration(const Cluster& cluster, NodeId from, NodeId to) {
  const std::vector<TagId>& needed = cluster[from].migration_tags;
  const std::vector<TagId>& received = cluster[to].receivable_tags;
  if (std::includes(received.begin(), received.end(), needed.begin(), needed.end()))
    return std::nullopt;
  return refusal(FailReason::Mig, Rule::Migration, to, 0, 0);
}

namespace {

std::int64_t common_tags(const std::vector<TagId>& a, const std::vector<TagId>& b) {
  std::int64_t common = 0;
  for (const TagId tag : a) common += std::binary_search(b.begin(), b.end(), tag) ? 1 : 0;
  return common;
}

}  // namespace

std::int64_t common_location_tags(const Node& a, const Node& b) {
  return common_tags(a.location_tags, b.location_tags);
}

std::int64_t location_deficit(const Instance& instance, const Node& node) {
  return static_cast<std::int64_t>(instance.desired_locations.size()) -
         common_tags(instance.desired_locations, node.location_tags);
}

MaybeRefusal put_primary(const Cluster& cluster, const NodeState& before, const InstanceRef& ref,
                         Checks checks, bool is_joined, const NodeView& view, NodeState& after) {
  const NodeId node = ref.placement.primary;
  if (auto no = check_policy(cluster, node, *ref.instance)) return no;
  after = before;
  if (auto no = add_primary(cluster, node, after, ref, checks)) return no;
  if (auto no = check_reserve(cluster, node, before, after)) return no;
  return check_rules(cluster, {ref.id, ref.instance, {}, {node, NodeId(), 0}, is_joined}, view);
}

MaybeRefusal put_secondary(const Cluster& cluster, NodeId node, const NodeState& before,
                           const InstanceRef& ref, Checks checks, bool is_joined,
                           const NodeView& view, NodeState& after) {
  const NodeId primary = ref.placement.primary;
  after = before;
  if (auto no = add_secondary(cluster, node, after, ref, primary, checks)) return no;
  if (auto no = check_reserve(cluster, node, before, after)) return no;
  return check_rules(
      cluster, {ref.id, ref.instance, {primary, NodeId(), 0}, {primary, node, 0}, is_joined}, view);
}

}  // namespace ballast::ganeti
