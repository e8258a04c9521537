// SPDX-License-Identifier: BSD-2-Clause
// Moving the disks of an instance to another tier of storage.
#include "ganeti/model/tier.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/contains.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/model/tier_route.hpp"

namespace ballast::ganeti {
namespace {

/// put_on_tier(), in whole extents.
void put_on_extents(const Cluster& cluster, Instance& instance, const Tier& tier) {
  put_on_tier(instance, tier);
  for (Disk& disk : instance.disks) set_takings(cluster, tier.disk_template, disk, disk.meta_unit);
}

/// The disks alone: memory and CPUs are there already, and so is what rules say of the primary.
Instance disks_alone(const Cluster& cluster, const Instance& instance, const Tier& tier) {
  Instance disks = instance;
  put_on_extents(cluster, disks, tier);
  disks.memory_mib = 0;
  disks.vcpus = 0;
  disks.spindle_use = 0;
  disks.exclusion_tags.clear();
  std::erase_if(disks.rules,
                [&](RuleId rule) { return cluster.rules[rule].kind != RuleKind::Pin; });
  return disks;
}

/// The volumes that the move creates on a node that already has the instance. A disk that stays in
/// its volume group keeps its data volume, and needs only the metadata of a new mirror.
Instance new_volumes(const Cluster& cluster, const Instance& old, const Tier& tier,
                     bool keeps_secondary) {
  Instance added = disks_alone(cluster, old, tier);
  if (!cluster.has_storage || !uses_local_disk(old.disk_template) ||
      !uses_local_disk(tier.disk_template))
    return added;
  const TierRoute route = tier_route(cluster, old, tier, keeps_secondary);
  for (std::size_t d = 0; d < added.disks.size(); ++d) {
    if (contains(route.copied_disks, d)) continue;
    Disk& disk = added.disks[d];
    disk.size_mib = 0;
    disk.spindles = 0;
    set_takings(cluster, tier.disk_template, disk, disk.meta_unit);
    if (keeps_secondary) disk.unit = disk.meta_unit = StorageKeyId();
  }
  return added;
}

MaybeRefusal check_primary(const Cluster& cluster, const NodeState& now, Instance added,
                           bool stays_in_lvm, NodeId primary) {
  NodeState after = now;
  // Ganeti applies the admission check of new disks to the primary only if they enter LVM.
  const InstanceRef ref{InstanceId(), &added, {primary, NodeId(), 0}, !stays_in_lvm};
  if (auto no = add_primary(cluster, primary, after, ref, Checks::Disks)) return no;
  if (auto no = check_reserve(cluster, primary, now, after)) return no;
  for (Disk& disk : added.disks) {
    if (disk.taken_mib == 0) disk.unit = StorageKeyId();
  }
  return check_units(cluster, added, primary);
}

MaybeRefusal check_secondary(const Cluster& cluster, const NodeState& now, const Instance& disks,
                             const Placement& after, bool is_new, const NodeView& view) {
  NodeState mirrored = now;
  const InstanceRef ref{InstanceId(), &disks, after, is_new};
  if (!is_new && cluster.has_storage) {
    // A mirror that stays needs only space.
    const Node& node = cluster[after.secondary];
    for (const FreeFigure& figure : {kRealFigure, kShadowFigure}) {
      if (auto no = fit_units(node, after.secondary, mirrored, ref, figure)) return no;
      if (auto no = check_taken_units(node, after.secondary, mirrored, ref, figure)) return no;
    }
  } else if (auto no = add_secondary(cluster, after.secondary, mirrored, ref, after.primary,
                                     Checks::All)) {
    return no;
  }
  // A node that already fails N+1 passes the check above, but it must not get worse.
  if (mirrored.fails_n1 && mirrored.reserved_mem > now.reserved_mem) {
    return refusal(FailReason::Mem, Rule::NPlusOne, after.secondary, mirrored.reserved_mem,
                   unallocated_mem(cluster[after.secondary], mirrored));
  }
  if (auto no = check_reserve(cluster, after.secondary, now, mirrored)) return no;
  return check_rules(cluster, {InstanceId(), &disks, {after.primary, NodeId(), 0}, after, true},
                     view);
}

}  // namespace

DiskHome home_of(const Tier& tier, std::size_t disk) {
  if (tier.by_disk.empty()) return {tier.unit, {}};
  return tier.by_disk[std::min(disk, tier.by_disk.size() - 1)];
}

void put_on_tier(Instance& instance, const Tier& tier) {
  for (Disk& disk : instance.disks) disk.size_mib = data_mib(instance, disk);
  if (instance.disk_template == DiskTemplate::Drbd)
    std::erase_if(instance.disks, [](const Disk& disk) { return disk.size_mib == 0; });
  instance.disk_template = tier.disk_template;
  instance.is_unit_unknown = false;
  set_usual_takings(instance);
  for (std::size_t d = 0; d < instance.disks.size(); ++d) {
    Disk& disk = instance.disks[d];
    disk.unit = home_of(tier, d).unit;
    disk.meta_unit = home_of(tier, d).meta_unit;
    const bool has_meta = !disk.meta_unit.is_none();
    disk.meta_mib = has_meta ? kDrbdMetadataMib : 0;
    if (has_meta) disk.taken_mib = disk.size_mib;
  }
  instance.disk_mib = 0;
  for (const Disk& disk : instance.disks)
    instance.disk_mib += disk.unit.is_none() ? disk.size_mib : disk.taken_mib + disk.meta_mib;
}

std::int64_t data_mib(const Instance& instance, const Disk& disk) {
  const bool has_metadata = instance.disk_template == DiskTemplate::Drbd && !disk.unit.is_none() &&
                            disk.meta_unit.is_none() && disk.taken_mib == disk.size_mib;
  return has_metadata ? std::max<std::int64_t>(0, disk.size_mib - kDrbdMetadataMib) : disk.size_mib;
}

std::int64_t size_of_disks(const Instance& instance) {
  std::int64_t mib = 0;
  for (const Disk& disk : instance.disks) mib += data_mib(instance, disk);
  return mib;
}

bool is_on_tier(const Instance& instance, const Tier& tier) {
  if (instance.disk_template != tier.disk_template) return false;
  for (std::size_t d = 0; d < instance.disks.size(); ++d) {
    const DiskHome home = home_of(tier, d);
    const Disk& disk = instance.disks[d];
    if (disk.unit != home.unit) return false;
    if (!tier.by_disk.empty() && disk.meta_unit != home.meta_unit) return false;
  }
  return true;
}

std::string tier_hindrance(const Instance& instance, const Tier& tier) {
  const auto has_one_place = [](DiskTemplate one) {
    return one == DiskTemplate::Rbd || one == DiskTemplate::Gluster || one == DiskTemplate::File ||
           one == DiskTemplate::SharedFile;
  };
  if (instance.is_forthcoming) return "it does not exist yet";
  if (const std::size_t count = data_disks(instance).size();
      tier.by_disk.size() > 1 && tier.by_disk.size() != count)
    return fmt::format("it has {} disks instead of {}", count, tier.by_disk.size());
  if (instance.disk_template == DiskTemplate::Diskless ||
      tier.disk_template == DiskTemplate::Diskless ||
      tier.disk_template == DiskTemplate::Blockdev) {
    return fmt::format("Ganeti does not convert {} to {}", text_of(instance.disk_template),
                       text_of(tier.disk_template));
  }
  if (instance.disk_template == tier.disk_template && has_one_place(tier.disk_template)) {
    return fmt::format("Ganeti cannot select a pool or directory for a single {} instance",
                       text_of(tier.disk_template));
  }
  return {};
}

TierCost tier_cost(const Cluster& cluster, const Instance& instance, const Tier& tier,
                   bool has_secondary_then) {
  const std::int64_t size = size_of_disks(instance);
  const std::int64_t mirror = has_secondary_then ? size : 0;
  const bool stays_mirrored = has_secondary_then && has_secondary(instance.disk_template);
  const bool stays_in_lvm =
      uses_local_disk(instance.disk_template) && uses_local_disk(tier.disk_template);
  std::int64_t local = stays_in_lvm ? 0 : size;
  const std::vector<Disk> disks = data_disks(instance);
  for (const std::size_t d : tier_route(cluster, instance, tier, stays_mirrored).copied_disks)
    local += data_mib(instance, disks[d]);
  return {local, mirror};
}

MaybeRefusal check_tier(const Cluster& cluster, const State& state, InstanceId id, const Tier& tier,
                        NodeId secondary) {
  const Placement& now = state[id];
  if (cluster[id].is_kept) {
    return Refusal{FailReason::Tags,   Rule::InstanceKept, now.primary, -1, {}, 0, 0, -1,
                   cluster[id].kept_by};
  }
  if (cluster[now.primary].is_offline)
    return Refusal{FailReason::Disk, Rule::TargetOffline, now.primary, -1, {}, 0, 0};
  const DiskTemplate old = cluster[id].disk_template;
  const bool keeps_secondary = has_secondary(old) && has_secondary(tier.disk_template) &&
                               (secondary.is_none() || secondary == now.secondary);
  const bool stays_in_lvm = uses_local_disk(old) && uses_local_disk(tier.disk_template);
  Instance disks = new_volumes(cluster, cluster[id], tier, keeps_secondary);
  if (auto no = check_primary(cluster, state[now.primary], disks, stays_in_lvm, now.primary))
    return no;
  if (secondary.is_none()) return std::nullopt;
  if (cluster[secondary].is_offline)
    return Refusal{FailReason::Disk, Rule::TargetOffline, secondary, -1, {}, 0, 0};
  if (!keeps_secondary) disks = disks_alone(cluster, cluster[id], tier);
  // A new secondary must be able to start the instance. The old one reserves its memory already.
  const bool is_new = secondary != now.secondary;
  if (is_new) disks.memory_mib = cluster[id].memory_mib;
  return check_secondary(cluster, state[secondary], disks, {now.primary, secondary, 0}, is_new,
                         view_of(state));
}

void apply_tier(Cluster& cluster, State& state, InstanceId id, const Tier& tier, NodeId secondary) {
  const Placement before = state[id];
  const InstanceRef old{id, &cluster[id], before, false};
  remove_primary(cluster, before.primary, state[before.primary], old);
  if (!before.secondary.is_none())
    remove_secondary(cluster, before.secondary, state[before.secondary], old);
  Instance& instance = cluster.instances[id.index()];
  put_on_extents(cluster, instance, tier);
  Placement after{before.primary, secondary, 0};
  if (!secondary.is_none())
    after.location_score = common_location_tags(cluster[after.primary], cluster[secondary]);
  const InstanceRef now{id, &instance, after, true};
  (void)add_primary(cluster, after.primary, state[after.primary], now, Checks::None);
  if (!secondary.is_none()) {
    (void)add_secondary(cluster, secondary, state[secondary], now, after.primary, Checks::None);
  }
  take_shared_storage(cluster, state, now, after.primary);
  state[id] = after;
}

std::string conversion_volume_group(const Cluster& cluster) {
  if (!cluster.default_volume_group.empty()) return cluster.default_volume_group;
  std::set<std::string> groups;
  for (const StorageKey& key : cluster.storage_keys) {
    if (is_volume_group(key)) groups.insert(key.key);
  }
  return groups.size() == 1 ? *groups.begin() : std::string();
}

TierCost tier_cost(const Cluster& cluster, const Instance& instance, const Tier& tier,
                   const Placement& before, const Placement& after) {
  TierCost cost = tier_cost(cluster, instance, tier, !after.secondary.is_none());
  if (!after.secondary.is_none() && after.secondary == before.secondary)
    cost.mirror_mib = std::min(cost.mirror_mib, cost.local_mib);
  return cost;
}

std::int64_t copied_while_down(const TierCost& cost, const Placement& before,
                               const Placement& after) {
  return cost.local_mib + (before.secondary == after.secondary ? cost.mirror_mib : 0);
}

std::vector<Disk> data_disks(const Instance& instance) {
  std::vector<Disk> disks = instance.disks;
  if (instance.disk_template == DiskTemplate::Drbd)
    std::erase_if(disks, [&](const Disk& disk) { return data_mib(instance, disk) == 0; });
  return disks;
}

TierRoute tier_route(const Cluster& cluster, const Instance& instance, const Tier& tier,
                     bool keeps_secondary) {
  TierRoute route;
  if (cluster.has_storage && uses_local_disk(tier.disk_template)) {
    const auto group_of = [&](StorageKeyId unit) {
      return unit.is_none() ? std::string() : cluster[unit].key;
    };
    const std::vector<Disk> disks = data_disks(instance);
    for (std::size_t d = 0; d < disks.size(); ++d) {
      const DiskHome home = home_of(tier, d);
      const std::string group = uses_local_disk(instance.disk_template)
                                    ? group_of(disks[d].unit)
                                    : conversion_volume_group(cluster);
      const bool moves_metadata =
          keeps_secondary && !tier.by_disk.empty() && disks[d].meta_unit != home.meta_unit;
      if (!home.unit.is_none() && (group != group_of(home.unit) || moves_metadata))
        route.copied_disks.push_back(d);
    }
  }
  if (route.copied_disks.empty()) {
    route.converts_to_target = true;
  } else if (!keeps_secondary) {
    route.converts_to_plain = instance.disk_template != DiskTemplate::Plain;
    route.converts_to_target = tier.disk_template != DiskTemplate::Plain;
  }
  return route;
}

}  // namespace ballast::ganeti
