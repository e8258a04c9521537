// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/loading/unlimited_units.hpp"

#include <algorithm>
#include <string>

#include "core/contains.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {

void add_unlimited_unit(Cluster& cluster, DiskTemplate disk_template) {
  constexpr std::int64_t kUnlimitedMib = std::int64_t{1} << 30U;
  if (!contains(kUnreportedTemplates, disk_template) ||
      std::ranges::none_of(cluster.nodes, &Node::storage_told))
    return;
  const std::string_view type = *storage_type_of(disk_template);
  const auto has_real_unit = [&](const Node& node) {
    return std::ranges::any_of(node.units, [&](const StorageUnit& unit) {
      return cluster[unit.key].type == type && cluster[unit.key].key != kUnlimitedKey;
    });
  };
  if (std::ranges::any_of(cluster.nodes, has_real_unit)) return;

  StorageUnit unlimited;
  unlimited.key = intern_storage_key(cluster, type, kUnlimitedKey);
  unlimited.total_mib = unlimited.free_mib = kUnlimitedMib;
  for (Node& node : cluster.nodes) {
    if (!node.storage_told || contains(node.units, unlimited.key, &StorageUnit::key)) continue;
    node.units.push_back(unlimited);
    std::ranges::sort(node.units, {}, &StorageUnit::key);
  }
  for (Instance& instance : cluster.instances) {
    if (instance.disk_template != disk_template) continue;
    for (Disk& disk : instance.disks) {
      disk.unit = unlimited.key;
      disk.is_unit_found = false;
    }
  }
}

void use_unlimited_units(const Cluster& cluster, std::span<Instance* const> instances) {
  const auto& keys = cluster.storage_keys;
  for (Instance* instance : instances) {
    const auto type = storage_type_of(instance->disk_template);
    if (!type) continue;
    const auto key =
        std::ranges::find(keys, StorageKey{std::string(*type), std::string(kUnlimitedKey)});
    if (key == keys.end()) continue;
    for (Disk& disk : instance->disks)
      disk.unit = StorageKeyId(static_cast<std::size_t>(key - keys.begin()));
  }
}

}  // namespace ballast::ganeti
