// SPDX-License-Identifier: BSD-2-Clause
// From the units and disks of a snapshot to capacities.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <tuple>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/result.hpp"
#include "core/strings.hpp"
#include "ganeti/loading/pipeline.hpp"
#include "ganeti/loading/unlimited_units.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {

/// What is odd about a snapshot's storage, one line for each kind of oddity. Precondition:
/// capacities are set.
std::vector<std::string> storage_warnings(const Snapshot& snapshot);

/// With several volume groups, sets the cluster's default volume group and each node group's unit
/// for DRBD metadata, if the source did not name them and the snapshot shows them.
void infer_volume_groups(Snapshot& snapshot);

// From the units and disks that a snapshot told to capacities and to the unit of each disk.

namespace {

void forget_storage(Snapshot& snapshot) {
  snapshot.cluster.has_storage = false;
  for (Node& node : snapshot.cluster.nodes) {
    node.units.clear();
    node.storage_told = false;
  }
  for (NodeState& state : snapshot.state.nodes) state.capacities.clear();
}

/// Finds the unit of each disk that does not name one.
void resolve_disks(Snapshot& snapshot, const PipelineOptions& options) {
  Cluster& cluster = snapshot.cluster;
  UnitResolver resolver(cluster, options.default_storage);
  for (std::size_t i = 0; i < cluster.instances.size(); ++i) {
    Instance& instance = cluster.instances[i];
    instance.is_unit_unknown = false;
    if (instance.disk_template == DiskTemplate::Diskless) continue;
    const NodeId primary = snapshot.state.placements[i].primary;
    for (Disk& disk : instance.disks) {
      if (!disk.unit.is_none() && !disk.is_unit_found) continue;
      disk.is_unit_found = true;
      const auto unit = resolver.find(instance.disk_template, cluster[primary].group, primary);
      disk.unit = unit.value_or(StorageKeyId());
      instance.is_unit_unknown = instance.is_unit_unknown || !unit;
    }
  }
}

void sort_keys(Cluster& cluster) {
  std::vector<StorageKey>& keys = cluster.storage_keys;
  std::vector<std::size_t> order(keys.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::sort(order.begin(), order.end(),
            [&](std::size_t a, std::size_t b) { return keys[a] < keys[b]; });
  std::vector<StorageKeyId> renamed(keys.size());
  std::vector<StorageKey> sorted(keys.size());
  for (std::size_t i = 0; i < order.size(); ++i) {
    renamed[order[i]] = StorageKeyId(i);
    sorted[i] = std::move(keys[order[i]]);
  }
  keys = std::move(sorted);
  const auto rename = [&](StorageKeyId& id) {
    if (!id.is_none()) id = renamed[id.index()];
  };
  for (Node& node : cluster.nodes) {
    for (StorageUnit& unit : node.units) rename(unit.key);
    std::sort(node.units.begin(), node.units.end(),
              [](const StorageUnit& a, const StorageUnit& b) { return a.key < b.key; });
  }
  for (Group& group : cluster.groups) rename(group.metadata_unit);
  for (Instance& instance : cluster.instances) {
    for (Disk& disk : instance.disks) {
      rename(disk.unit);
      rename(disk.meta_unit);
    }
  }
}

/// The node's other unit on the same volume group that has a capacity already, or -1.
std::int32_t shared_capacity(const Cluster& cluster, const Node& node, const StorageUnit& unit) {
  const StorageKey& key = cluster[unit.key];
  if (!is_volume_group(key)) return -1;
  for (const StorageUnit& other : node.units) {
    if (&other == &unit) break;
    const StorageKey& other_key = cluster[other.key];
    if (is_volume_group(other_key) && other_key.key == key.key) return other.capacity;
  }
  return -1;
}

void set_capacities(const Cluster& cluster, Node& node, NodeState& state) {
  state.capacities.clear();
  for (StorageUnit& unit : node.units) {
    unit.capacity = shared_capacity(cluster, node, unit);
    if (unit.capacity < 0) {
      unit.capacity = static_cast<std::int32_t>(state.capacities.size());
      Capacity capacity;
      capacity.total_mib = unit.total_mib;
      capacity.free_mib = unit.free_mib;
      capacity.is_shared = is_shared_storage_type(cluster[unit.key].type);
      state.capacities.push_back(capacity);
    }
    Capacity& capacity = state.capacity(unit.capacity);
    capacity.total_mib = std::min(capacity.total_mib, unit.total_mib);
    capacity.free_mib = std::min(capacity.free_mib, unit.free_mib);
    capacity.forth_free_mib = capacity.free_mib;
  }
}

/// A forthcoming instance takes its space once from shared storage, which every node that has the
/// unit sees.
void plan_shared_storage(Snapshot& snapshot) {
  Cluster& cluster = snapshot.cluster;
  for (const InstanceId id : instance_ids(cluster)) {
    const Instance& instance = cluster[id];
    const bool is_shared = mirroring_of(instance.disk_template) == Mirroring::External;
    if (instance.is_forthcoming && is_shared) {
      const InstanceRef ref{id, &instance, snapshot.state[id], true};
      take_shared_storage(cluster, snapshot.state, ref, NodeId());
    }
  }
}

}  // namespace

void set_storage(Snapshot& snapshot, const PipelineOptions& options) {
  Cluster& cluster = snapshot.cluster;
  snapshot.warnings.clear();
  if (options.ignore_storage) {
    forget_storage(snapshot);
    return;
  }
  cluster.has_storage = std::any_of(cluster.nodes.begin(), cluster.nodes.end(),
                                    [](const Node& node) { return node.storage_told; });
  if (cluster.has_storage) {
    for (const DiskTemplate each : kUnreportedTemplates) {
      if (contains(cluster.instances, each, &Instance::disk_template))
        add_unlimited_unit(cluster, each);
    }
    resolve_disks(snapshot, options);
    infer_volume_groups(snapshot);
  }
  const bool is_default_known = !cluster.default_volume_group.empty();
  for (const StorageKey& key : options.default_storage) {
    if (is_volume_group(key) && !is_default_known) cluster.default_volume_group = key.key;
  }
  sort_keys(cluster);
  if (!cluster.has_storage) return;
  for (const NodeId id : node_ids(cluster)) {
    set_capacities(cluster, cluster.nodes[id.index()], snapshot.state[id]);
  }
  plan_shared_storage(snapshot);
  snapshot.warnings = storage_warnings(snapshot);
}

namespace {

using NameList = std::vector<std::string>;
using Warnings = std::vector<std::string>;

void warn_unknown_types(const Cluster& cluster, Warnings& lines) {
  std::set<std::string> types;
  for (const StorageKey& key : cluster.storage_keys) {
    if (!is_known_storage_type(key.type)) types.insert(key.type);
  }
  for (const std::string& type : types)
    lines.push_back("storage type " + quoted(type) + " is unknown and is left unchanged");
}

void warn_missing_field(const Cluster& cluster, Warnings& lines) {
  std::string names;
  for (const Node& node : cluster.nodes) {
    if (!node.is_offline && !node.storage_told) names += (names.empty() ? "" : ", ") + node.name;
  }
  if (!names.empty())
    lines.push_back("no disk is placed on these nodes, because they have no storage units: " +
                    names);
}

void warn_different_parameters(const Cluster& cluster, Warnings& lines) {
  std::map<StorageKeyId, const std::vector<std::string>*> first;
  std::set<StorageKeyId> differ;
  for (const Node& node : cluster.nodes) {
    for (const StorageUnit& unit : node.units) {
      const auto [place, is_new] = first.emplace(unit.key, &unit.parameters);
      if (!is_new && *place->second != unit.parameters) differ.insert(unit.key);
    }
  }
  NameList names;
  for (const StorageKeyId key : differ) names.push_back(to_string(cluster[key]));
  if (!names.empty())
    lines.push_back("these storage units have different parameters on different nodes: " +
                    listed(names));
}

std::optional<bool> exclusive_flag(const StorageKey& key, const StorageUnit& unit) {
  if (unit.parameters.empty() || !is_volume_group(key)) return std::nullopt;
  const std::string& text = unit.parameters.front();
  if (text == "Y" || text == "true" || text == "True") return true;
  if (text == "N" || text == "false" || text == "False") return false;
  return std::nullopt;
}

void warn_exclusive_flags(const Cluster& cluster, Warnings& lines) {
  NameList names;
  for (const Node& node : cluster.nodes) {
    for (const StorageUnit& unit : node.units) {
      const auto flag = exclusive_flag(cluster[unit.key], unit);
      if (flag && *flag != node.has_exclusive_storage) {
        names.push_back(fmt::format("{} on {}", to_string(cluster[unit.key]), node.name));
      }
    }
  }
  if (names.empty()) return;
  lines.push_back(
      "the exclusive storage flag of these units differs from their node's, which is used: " +
      listed(names));
}

void warn_volume_groups(const Snapshot& snapshot, Warnings& lines) {
  const Cluster& cluster = snapshot.cluster;
  NameList names;
  for (const NodeId id : node_ids(cluster)) {
    const Node& node = cluster[id];
    for (const StorageUnit& unit : node.units) {
      const Capacity& capacity = snapshot.state[id].capacity(unit.capacity);
      if (unit.free_mib == capacity.free_mib && unit.total_mib == capacity.total_mib) continue;
      names.push_back(fmt::format("{} on {}", cluster[unit.key].key, node.name));
    }
  }
  if (names.empty()) return;
  lines.push_back(
      "drbd8 and lvm-vg report different sizes for these volume groups, so the smaller is used: " +
      listed(names));
}

void warn_disk_sums(const Cluster& cluster, Warnings& lines) {
  NameList names;
  for (const Instance& instance : cluster.instances) {
    if (const auto sum = contradicting_disk_sum(instance))
      names.push_back(
          fmt::format("{} ({} MiB instead of {} MiB)", instance.name, *sum, instance.disk_mib));
  }
  if (!names.empty())
    lines.push_back("the disks of these instances do not add up to their total disk size: " +
                    listed(names));
}

void warn_unknown_units(const Cluster& cluster, Warnings& lines) {
  NameList names;
  for (const Instance& instance : cluster.instances) {
    if (instance.is_unit_unknown) names.push_back(instance.name);
  }
  if (names.empty()) return;
  lines.push_back(
      "these instances are not moved, because their storage unit is unknown (use "
      "--default-storage TYPE=KEY): " +
      listed(names));
}

void warn_missing_units(const Snapshot& snapshot, Warnings& lines) {
  const Cluster& cluster = snapshot.cluster;
  const auto lacks = [&](NodeId node, const Disk& disk) {
    return !node.is_none() && !cluster[node].is_offline && !cluster[node].units.empty() &&
           find_unit(cluster[node], disk.unit) == nullptr;
  };

  NameList names;
  for (const InstanceId id : instance_ids(cluster)) {
    const Placement& at = snapshot.state[id];
    const Disk* disk = find_where(cluster[id].disks, [&](const Disk& candidate) {
      return !candidate.unit.is_none() && !candidate.is_unit_found &&
             (lacks(at.primary, candidate) || lacks(at.secondary, candidate));
    });
    if (disk != nullptr)
      names.push_back(fmt::format("{} ({})", cluster[id].name, to_string(cluster[disk->unit])));
  }
  if (!names.empty())
    lines.push_back("these instances have a disk on a storage unit that their node lacks: " +
                    listed(names));
}

/// Free space plus what the instances on the node take must not be above the total.
void warn_overfull(const Snapshot& snapshot, Warnings& lines) {
  const Cluster& cluster = snapshot.cluster;
  std::vector<std::vector<Capacity>> filled;
  for (const NodeState& state : snapshot.state.nodes) filled.push_back(state.capacities);
  const auto add = [&](NodeId id, const Instance& instance) {
    if (id.is_none()) return;
    NodeState scratch;
    scratch.capacities.swap(filled[id.index()]);
    give_units(cluster[id], scratch, instance, kRealFigure);
    scratch.capacities.swap(filled[id.index()]);
  };
  for (const InstanceId id : instance_ids(cluster)) {
    const Instance& instance = cluster[id];
    if (instance.is_forthcoming) continue;
    add(snapshot.state[id].primary, instance);
    if (has_secondary(instance.disk_template)) add(snapshot.state[id].secondary, instance);
  }
  NameList names;
  for (const NodeId id : node_ids(cluster)) {
    for (const StorageUnit& unit : cluster[id].units) {
      const Capacity& capacity = filled[id.index()][static_cast<std::size_t>(unit.capacity)];
      if (capacity.excess_mib == 0) continue;
      names.push_back(fmt::format("{} on {} by {} MiB", to_string(cluster[unit.key]),
                                  cluster[id].name, capacity.excess_mib));
    }
  }
  if (!names.empty())
    lines.push_back("free space plus disks exceed the total size of these storage units: " +
                    listed(names));
}

}  // namespace

std::vector<std::string> storage_warnings(const Snapshot& snapshot) {
  Warnings lines;
  warn_unknown_types(snapshot.cluster, lines);
  warn_missing_field(snapshot.cluster, lines);
  warn_different_parameters(snapshot.cluster, lines);
  warn_exclusive_flags(snapshot.cluster, lines);
  warn_volume_groups(snapshot, lines);
  warn_disk_sums(snapshot.cluster, lines);
  warn_unknown_units(snapshot.cluster, lines);
  warn_missing_units(snapshot, lines);
  warn_overfull(snapshot, lines);
  return lines;
}

namespace {

/// The volume group whose size every node reports as its own. The free space decides between groups
/// of equal size. Empty if there is not exactly one.
std::string reported_volume_group(const Cluster& cluster, std::set<std::string> names) {
  const auto keep_if = [&](auto is_equal) {
    for (const Node& node : cluster.nodes) {
      if (node.units.empty() || !(node.total_disk > 0)) continue;
      std::erase_if(names, [&](const std::string& name) {
        return std::ranges::none_of(node.units, [&](const StorageUnit& unit) {
          const StorageKey& key = cluster[unit.key];
          return is_volume_group(key) && key.key == name && is_equal(node, unit);
        });
      });
    }
  };
  keep_if([](const Node& node, const StorageUnit& unit) {
    return unit.total_mib == truncated(node.total_disk);
  });
  if (names.size() > 1) {
    keep_if([](const Node& node, const StorageUnit& unit) {
      return unit.free_mib == node.reported_free_disk;
    });
  }
  return names.size() == 1 ? *names.begin() : std::string();
}

/// The unit that holds the most DRBD metadata in a node group. None if all metadata is with its
/// data, because a snapshot may then simply not record it.
StorageKeyId most_used_metadata_unit(const Snapshot& snapshot, GroupId group) {
  const Cluster& cluster = snapshot.cluster;
  std::map<StorageKeyId, int> counts;
  bool is_recorded = false;
  for (const InstanceId id : instance_ids(cluster)) {
    if (!has_secondary(cluster[id].disk_template) ||
        cluster[snapshot.state[id].primary].group != group)
      continue;
    for (const Disk& disk : cluster[id].disks) {
      const bool is_apart = !disk.meta_unit.is_none();
      is_recorded = is_recorded || is_apart;
      if (!disk.unit.is_none()) ++counts[is_apart ? disk.meta_unit : disk.unit];
    }
  }
  if (!is_recorded || counts.empty()) return {};
  const auto rank = [&](const auto& entry) {
    const std::string& name = cluster[entry.first].key;
    return std::tuple(entry.second, name == cluster.default_volume_group, name);
  };
  return std::ranges::max_element(counts, {}, rank)->first;
}

}  // namespace

void infer_volume_groups(Snapshot& snapshot) {
  Cluster& cluster = snapshot.cluster;
  std::set<std::string> names;
  for (const StorageKey& key : cluster.storage_keys) {
    if (is_volume_group(key)) names.insert(key.key);
  }
  if (names.size() < 2) return;
  if (cluster.default_volume_group.empty() && cluster.storage_file.empty())
    cluster.default_volume_group = reported_volume_group(cluster, std::move(names));
  // gnt-cluster init sets drbd:metavg to the default volume group.
  const auto& keys = cluster.storage_keys;
  const auto initial = std::ranges::find(keys, StorageKey{"drbd8", cluster.default_volume_group});
  for (const GroupId id : group_ids(cluster)) {
    StorageKeyId& unit = cluster.groups[id.index()].metadata_unit;
    if (unit.is_none()) unit = most_used_metadata_unit(snapshot, id);
    if (unit.is_none() && initial != keys.end())
      unit = StorageKeyId(static_cast<std::size_t>(initial - keys.begin()));
  }
}

}  // namespace ballast::ganeti
