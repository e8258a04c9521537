// SPDX-License-Identifier: BSD-2-Clause
// Which storage unit a disk uses, and the rules for its space.
#include "ganeti/model/storage_units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ganeti/model/lookup.hpp"

namespace ballast::ganeti {

StorageKeyId intern_storage_key(Cluster& cluster, std::string_view type, std::string_view key) {
  StorageKey wanted{canonical_storage_type(type), std::string(key)};
  const auto place = std::find(cluster.storage_keys.begin(), cluster.storage_keys.end(), wanted);
  const auto index = static_cast<std::size_t>(place - cluster.storage_keys.begin());
  if (place == cluster.storage_keys.end()) cluster.storage_keys.push_back(std::move(wanted));
  return StorageKeyId(index);
}

void set_usual_takings(Instance& instance) {
  const std::int64_t more = instance.disk_template == DiskTemplate::Drbd ? kDrbdMetadataMib : 0;
  for (Disk& disk : instance.disks) disk.taken_mib = disk.size_mib + more;
}

void set_takings(const Cluster& cluster, DiskTemplate disk_template, Disk& disk,
                 StorageKeyId metadata_unit) {
  const std::int64_t extent = uses_local_disk(disk_template) ? cluster.extent_mib : 1;
  const std::int64_t metadata = has_secondary(disk_template) ? kDrbdMetadataMib : 0;
  const bool is_apart = metadata > 0 && !metadata_unit.is_none() && metadata_unit != disk.unit;
  disk.meta_unit = is_apart ? metadata_unit : StorageKeyId();
  disk.meta_mib = is_apart ? metadata : 0;
  disk.taken_mib = (disk.size_mib + extent - 1) / extent * extent + metadata - disk.meta_mib;
}

void set_new_takings(const Cluster& cluster, GroupId group, Instance& instance) {
  for (Disk& disk : instance.disks) {
    set_takings(cluster, instance.disk_template, disk,
                disk.names_meta_unit ? disk.meta_unit : cluster[group].metadata_unit);
  }
}

std::optional<std::int64_t> contradicting_disk_sum(const Instance& instance) {
  std::int64_t sizes = 0;
  for (const Disk& disk : instance.disks) sizes += disk.size_mib;
  const std::int64_t sum =
      sizes + kDrbdMetadataMib * std::ranges::count_if(instance.disks, adds_metadata);
  if (!instance.disks_told || instance.disk_mib == sum || instance.disk_mib == sizes)
    return std::nullopt;
  return sum;
}

UnitResolver::UnitResolver(Cluster& cluster, std::vector<StorageKey> defaults)
    : cluster_(cluster), defaults_(std::move(defaults)) {
  for (StorageKey& key : defaults_) key.type = canonical_storage_type(key.type);
  for (const Node& node : cluster.nodes) {
    for (const StorageUnit& unit : node.units) {
      std::vector<StorageKeyId>& keys = keys_[{node.group, cluster[unit.key].type}];
      const auto place = std::lower_bound(keys.begin(), keys.end(), unit.key);
      if (place == keys.end() || *place != unit.key) keys.insert(place, unit.key);
    }
  }
}

std::optional<StorageKeyId> UnitResolver::find(DiskTemplate disk_template, GroupId group,
                                               NodeId primary) {
  const std::optional<std::string_view> type = storage_type_of(disk_template);
  if (!type) return std::nullopt;
  for (const StorageKey& key : defaults_) {
    if (key.type == *type) return intern_storage_key(cluster_, key.type, key.key);
  }
  const auto keys = keys_.find({group, std::string(*type)});
  if (keys == keys_.end()) return std::nullopt;
  if (keys->second.size() == 1) return keys->second.front();
  if (primary.is_none()) return std::nullopt;
  std::optional<StorageKeyId> only;
  for (const StorageUnit& unit : cluster_[primary].units) {
    if (cluster_[unit.key].type != *type) continue;
    if (only) return std::nullopt;
    only = unit.key;
  }
  return only;
}

Status UnitResolver::resolve_request(Instance& instance, GroupId group) {
  const std::optional<std::string_view> type = storage_type_of(instance.disk_template);
  if (!type) return {};
  for (std::size_t i = 0; i < instance.disks.size(); ++i) {
    if (!instance.disks[i].unit.is_none()) continue;
    const std::optional<StorageKeyId> unit = find(instance.disk_template, group, NodeId());
    if (unit) {
      instance.disks[i].unit = *unit;
      continue;
    }
    std::string candidates;
    for (const StorageKeyId key : keys_[{group, std::string(*type)}]) {
      candidates += (candidates.empty() ? "" : ", ") + cluster_[key].key;
    }
    return fail(fmt::format(
        "disk {} of instance {}: {}; select one with --default-storage {}=KEY", i, instance.name,
        candidates.empty()
            ? fmt::format("no node of group {} has a storage unit of type {}", cluster_[group].name,
                          *type)
            : fmt::format("several {} storage units are possible: {}", *type, candidates),
        *type));
  }
  set_new_takings(cluster_, group, instance);
  return {};
}

namespace {

/// One disk takes from one unit, or from two where its DRBD metadata has a volume group of its own.
/// A negative size, which the reference loads, takes nothing.
template <class Visit>
void for_each_unit_take(const Instance& instance, Visit visit) {
  for (std::size_t i = 0; i < instance.disks.size(); ++i) {
    const Disk& disk = instance.disks[i];
    const auto index = static_cast<std::int32_t>(i);
    if (!disk.unit.is_none() && !visit(index, disk.unit, std::max<std::int64_t>(0, disk.taken_mib)))
      return;
    if (!disk.meta_unit.is_none() &&
        !visit(index, disk.meta_unit, std::max<std::int64_t>(0, disk.meta_mib)))
      return;
  }
}

void take_space(Capacity& capacity, std::int64_t size, const FreeFigure& figure) {
  const std::int64_t from_excess = std::min(capacity.*figure.excess, size);
  capacity.*figure.excess -= from_excess;
  capacity.*figure.free -= size - from_excess;
}

void give(Capacity& capacity, std::int64_t size, const FreeFigure& figure) {
  capacity.*figure.free += size;
  const std::int64_t over = std::max<std::int64_t>(0, capacity.*figure.free - capacity.total_mib);
  capacity.*figure.free -= over;
  capacity.*figure.excess += over;
}

/// Before it creates an instance, Ganeti requires the size of each DRBD disk and of its metadata in
/// the volume group of the data, wherever the metadata goes (ComputeDiskSizePerVG).
MaybeRefusal check_admission(const Node& node, NodeId id, NodeState& state,
                             const Instance& instance, const FreeFigure& figure) {
  for (std::size_t i = 0; i < instance.disks.size(); ++i) {
    const Disk& disk = instance.disks[i];
    const std::int32_t index = disk.meta_unit.is_none() ? -1 : capacity_index(node, disk.unit);
    if (index < 0) continue;
    const std::int64_t required = admission_mib(instance, disk.unit);
    const std::int64_t free = state.capacity(index).*figure.free;
    if (required <= free) continue;
    return Refusal{FailReason::Disk,
                   kUnitRules.front().*figure.rule,
                   id,
                   static_cast<std::int32_t>(i),
                   disk.unit,
                   static_cast<double>(required),
                   static_cast<double>(free)};
  }
  return std::nullopt;
}

}  // namespace

std::int64_t admission_mib(const Instance& instance, StorageKeyId unit) {
  std::int64_t mib = 0;
  for (const Disk& disk : instance.disks) {
    if (disk.unit == unit) mib += disk.taken_mib + disk.meta_mib;
  }
  return mib;
}

const FreeFigure kRealFigure{&Capacity::free_mib, &Capacity::excess_mib, &UnitRule::rule};
const FreeFigure kShadowFigure{&Capacity::forth_free_mib, &Capacity::forth_excess_mib,
                               &UnitRule::forthcoming};

std::int32_t capacity_index(const Node& node, StorageKeyId unit) {
  const StorageUnit* held = find_unit(node, unit);
  return held == nullptr ? -1 : held->capacity;
}

void give_units(const Node& node, NodeState& state, const Instance& instance,
                const FreeFigure& figure) {
  for_each_unit_take(instance, [&](std::int32_t, StorageKeyId unit, std::int64_t size) {
    const std::int32_t index = capacity_index(node, unit);
    if (index >= 0 && !state.capacity(index).is_shared) give(state.capacity(index), size, figure);
    return true;
  });
}

void take_units(const Node& node, NodeState& state, const InstanceRef& instance,
                const FreeFigure& figure) {
  for_each_unit_take(*instance.instance, [&](std::int32_t, StorageKeyId unit, std::int64_t size) {
    const std::int32_t index = capacity_index(node, unit);
    if (index < 0) return true;
    Capacity& capacity = state.capacity(index);
    if (!capacity.is_shared || instance.is_new) take_space(capacity, size, figure);
    return true;
  });
}

MaybeRefusal fit_units(const Node& node, NodeId id, NodeState& state, const InstanceRef& instance,
                       const FreeFigure& figure) {
  if (instance.is_new) {
    if (auto no = check_admission(node, id, state, *instance.instance, figure)) return no;
  }
  MaybeRefusal refusal;
  const auto refuse = [&](Rule rule, std::int32_t disk, StorageKeyId unit, std::int64_t size,
                          std::int64_t free) {
    refusal = Refusal{FailReason::Disk,         rule, id, disk, unit, static_cast<double>(size),
                      static_cast<double>(free)};
    return false;
  };
  for_each_unit_take(*instance.instance,
                     [&](std::int32_t disk, StorageKeyId unit, std::int64_t size) {
                       const std::int32_t index = capacity_index(node, unit);
                       if (index < 0) return refuse(Rule::UnitMissing, disk, unit, size, 0);
                       Capacity& capacity = state.capacity(index);
                       if (capacity.is_shared && !instance.is_new) return true;
                       for (const UnitRule& rule : kUnitRules) {
                         const std::int64_t left = capacity.*figure.free - kept_by(rule, capacity);
                         if (rule.asked == Asked::Taking && left < size)
                           return refuse(rule.*figure.rule, disk, unit, size, left);
                       }
                       take_space(capacity, size, figure);
                       return true;
                     });
  return refusal;
}

namespace {

MaybeRefusal check_taken(const Node& node, NodeId id, const NodeState& state,
                         const InstanceRef& instance, const FreeFigure& figure,
                         const UnitRule& rule) {
  MaybeRefusal refusal;
  for_each_unit_take(*instance.instance, [&](std::int32_t disk, StorageKeyId unit, std::int64_t) {
    const std::int32_t index = capacity_index(node, unit);
    if (index < 0) return true;
    const Capacity& capacity = state.capacity(index);
    const std::int64_t kept = kept_by(rule, capacity);
    if (capacity.*figure.free >= kept || (capacity.is_shared && !instance.is_new)) return true;
    refusal = Refusal{FailReason::Disk,
                      rule.*figure.rule,
                      id,
                      disk,
                      unit,
                      static_cast<double>(kept),
                      static_cast<double>(capacity.*figure.free)};
    return false;
  });
  return refusal;
}

}  // namespace

MaybeRefusal check_taken_units(const Node& node, NodeId id, const NodeState& state,
                               const InstanceRef& instance, const FreeFigure& figure) {
  for (const UnitRule& rule : kUnitRules) {
    if (rule.asked != Asked::Taken) continue;
    if (auto no = check_taken(node, id, state, instance, figure, rule)) return no;
  }
  return std::nullopt;
}

void take_shared_units(const Node& node, NodeState& state, const Instance& instance) {
  for_each_unit_take(instance, [&](std::int32_t, StorageKeyId unit, std::int64_t size) {
    const std::int32_t index = capacity_index(node, unit);
    if (index < 0 || !state.capacity(index).is_shared) return true;
    if (!instance.is_forthcoming) take_space(state.capacity(index), size, kRealFigure);
    take_space(state.capacity(index), size, kShadowFigure);
    return true;
  });
}

void take_shared_storage(const Cluster& cluster, State& state, const InstanceRef& instance,
                         NodeId except) {
  if (!cluster.has_storage) return;
  for (const NodeId node : node_ids(cluster)) {
    if (node != except) take_shared_units(cluster[node], state[node], *instance.instance);
  }
}

}  // namespace ballast::ganeti
