// SPDX-License-Identifier: BSD-2-Clause
// The doctor's checks of storage units.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/terminal_text.hpp"
#include "ganeti/cli/doctor.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti::doctor {

// Online nodes where no disk fits, disks on units that their node does not list, disks whose unit
// nobody knows.

namespace {

Finding without_storage(const Cluster& cluster, const Node& node) {
  Finding finding;
  finding.severity = Severity::Warning;
  finding.code = "node-without-storage";
  finding.subject.set("node", node.name);
  if (!cluster.has_storage) {
    finding.text = fmt::format("{} is online and has no disk space at all", node.name);
    finding.action =
        "check its volume group (gnt-cluster verify); only instances without local "
        "disks can run there";
  } else if (node.storage_told) {
    finding.text =
        fmt::format("{} is online but has no storage units, so no disk is placed there", node.name);
    finding.action = fmt::format(
        "add storage to it, or, to exclude it from allocation, run: gnt-node modify --drained=yes "
        "--auto-promote {}",
        shell_operand(node.name));
  } else {
    finding.text = fmt::format(
        "the snapshot lists no storage for the online node {}, so no disk is placed there",
        node.name);
    finding.action = "take a new snapshot with hscan --storage";
  }
  return finding;
}

void look_at_placement(const Patient& patient, InstanceId id, NodeId place, Findings& findings) {
  const Cluster& cluster = patient.cluster;
  const Instance& instance = cluster[id];
  if (place.is_none() || cluster[place].is_offline || !cluster[place].storage_told) return;
  for (std::size_t d = 0; d < instance.disks.size(); ++d) {
    const Disk& disk = instance.disks[d];
    if (disk.unit.is_none() || find_unit(cluster[place], disk.unit) != nullptr) continue;
    const std::string unit = to_string(cluster[disk.unit]);
    Finding finding;
    finding.severity = Severity::Error;
    finding.code = "disk-on-missing-unit";
    finding.text = fmt::format("disk {} of {} ({} MiB) is recorded on {}, but {} has no such unit",
                               d, instance.name, disk.taken_mib, unit, cluster[place].name);
    finding.subject.set("instance", instance.name)
        .set("node", cluster[place].name)
        .set("unit", unit);
    finding.figures.set("disk", d).set("size_bytes", bytes_of(disk.taken_mib));
    finding.action = disk.is_unit_found
                         ? "record the disk's unit (hscan --storage), or use --default-storage"
                         : "correct the snapshot: the disk's unit or the node's storage";
    findings.push_back(std::move(finding));
  }
}

Finding unknown_unit(const Instance& instance) {
  Finding finding;
  finding.severity = Severity::Warning;
  finding.code = "unit-unknown";
  finding.text =
      fmt::format("{}: the storage unit of a disk is not known, so it is not moved", instance.name);
  finding.subject.set("instance", instance.name);
  finding.figures.set("disk_bytes", bytes_of(instance.disk_mib));
  finding.action = "take a snapshot with hscan --storage, or use --default-storage TYPE=KEY";
  return finding;
}

/// Whether a node of the group could miss its disks: some other has any, or an instance uses them.
bool needs_storage(const Patient& patient, GroupId group) {
  const Cluster& cluster = patient.cluster;
  const bool has_any = std::ranges::any_of(cluster.nodes, [&](const Node& node) {
    return node.group == group && (cluster.has_storage ? !node.units.empty() : node.total_disk > 0);
  });
  bool has_instances = false;
  for (const InstanceId id : instance_ids(cluster)) {
    if (cluster[patient.state[id].primary].group != group) continue;
    has_instances = true;
    const DiskTemplate own = cluster[id].disk_template;
    const bool uses_units = cluster.has_storage && own != DiskTemplate::Diskless;
    if (uses_local_disk(own) || own == DiskTemplate::File || uses_units) return true;
  }
  return has_any && !has_instances;
}

}  // namespace

void look_at_missing_storage(const Patient& patient, Findings& findings) {
  const Cluster& cluster = patient.cluster;
  for (const Node& node : cluster.nodes) {
    const bool has_none = cluster.has_storage ? node.units.empty() : !(node.total_disk > 0);
    if (!node.is_offline && has_none && needs_storage(patient, node.group))
      findings.push_back(without_storage(cluster, node));
  }
  if (!cluster.has_storage) return;
  for (const InstanceId id : instance_ids(cluster)) {
    if (cluster[id].is_unit_unknown) {
      findings.push_back(unknown_unit(cluster[id]));
      continue;
    }
    look_at_placement(patient, id, patient.state[id].primary, findings);
    if (has_secondary(cluster[id].disk_template))
      look_at_placement(patient, id, patient.state[id].secondary, findings);
  }
}

// Storage units whose figures do not add up, and disks that are not the instance's disk.

namespace {

constexpr std::int64_t kToleranceMib = 1024;
/// Rounding to LVM's default extents of 4 MiB adds at most this much to a disk.
constexpr std::int64_t kRoundingMib = 3;

/// Nothing but volumes takes space from a volume group, so even leftover DRBD metadata shows.
std::int64_t tolerance_mib(const Patient& patient, std::size_t node, const StorageKey& key) {
  if (!is_volume_group(key)) return kToleranceMib;
  const NodeState& state = patient.state.nodes[node];
  std::int64_t rounding = 0;
  for (const auto* list : {&state.primaries, &state.secondaries}) {
    for (const InstanceId id : *list) {
      for (const Disk& disk : patient.cluster[id].disks)
        rounding += disk.taken_mib % (kRoundingMib + 1) == 0 ? 0 : kRoundingMib;
    }
  }
  return kDrbdMetadataMib - 1 + rounding;
}

/// MiB that disks take of each capacity, by node and capacity index.
class Usage {
 public:
  explicit Usage(const Patient& patient) : cluster_(patient.cluster) {
    for (const NodeState& state : patient.state.nodes) used_.emplace_back(state.capacities.size());
    for (const InstanceId id : instance_ids(cluster_)) {
      const Instance& instance = cluster_[id];
      if (instance.is_forthcoming) continue;
      const Placement& place = patient.state[id];
      add(instance, place.primary);
      if (has_secondary(instance.disk_template)) add(instance, place.secondary);
    }
  }

  [[nodiscard]] std::int64_t at(std::size_t node, std::size_t capacity) const {
    return used_[node][capacity];
  }

 private:
  void add(const Instance& instance, NodeId node) {
    if (node.is_none()) return;
    for (const Disk& disk : instance.disks) {
      add(node, disk.unit, disk.taken_mib);
      add(node, disk.meta_unit, disk.meta_mib);
    }
  }

  void add(NodeId node, StorageKeyId unit, std::int64_t mib) {
    for (const StorageUnit& one : cluster_[node].units) {
      if (one.key == unit) used_[node.index()][static_cast<std::size_t>(one.capacity)] += mib;
    }
  }

  const Cluster& cluster_;
  std::vector<std::vector<std::int64_t>> used_;
};

Finding unit_figures_finding(const Node& node, const std::string& unit, const Capacity& room,
                             std::int64_t used) {
  const std::int64_t missing = room.total_mib - room.free_mib - used;
  const bool is_missing = missing > 0;
  Finding finding;
  finding.severity = is_missing ? Severity::Note : Severity::Warning;
  finding.code = is_missing ? "unit-space-unaccounted" : "unit-above-total";
  finding.text = fmt::format(
      "{} on {}: {} MiB {} (in MiB: total {}, disks {}, free {})", unit, node.name,
      is_missing ? missing : -missing,
      is_missing ? "is in use but belongs to no instance" : "is counted in excess of the total",
      room.total_mib, used, room.free_mib);
  finding.subject.set("node", node.name).set("unit", unit);
  finding.figures.set("total_bytes", bytes_of(room.total_mib))
      .set("disks_bytes", bytes_of(used))
      .set("free_bytes", bytes_of(room.free_mib))
      .set("missing_bytes", bytes_of(missing));
  finding.action = is_missing ? "look for orphan volumes, snapshots or other users of the unit"
                              : "disks are recorded on the wrong unit, or the snapshot is stale: "
                                "run hscan --storage again";
  return finding;
}

void compare_units(const Patient& patient, Findings& findings) {
  const Usage usage(patient);
  for (std::size_t n = 0; n < patient.cluster.nodes.size(); ++n) {
    const Node& node = patient.cluster.nodes[n];
    if (node.is_offline) continue;
    std::vector<bool> is_told(patient.state.nodes[n].capacities.size());
    for (const StorageUnit& unit : node.units) {
      const auto index = static_cast<std::size_t>(unit.capacity);
      const Capacity& room = patient.state.nodes[n].capacities[index];
      // A shared pool is also used by what runs elsewhere.
      if (room.is_shared || is_told[index]) continue;
      is_told[index] = true;
      const std::int64_t used = usage.at(n, index);
      const std::int64_t missing = room.total_mib - room.free_mib - used;
      if (missing > tolerance_mib(patient, n, patient.cluster[unit.key]) || missing < 0)
        findings.push_back(
            unit_figures_finding(node, to_string(patient.cluster[unit.key]), room, used));
    }
  }
}

void compare_disks(const Cluster& cluster, Findings& findings) {
  for (const Instance& instance : cluster.instances) {
    const auto sum = contradicting_disk_sum(instance);
    if (!sum) continue;
    Finding finding;
    finding.severity = Severity::Note;
    finding.code = "disks-do-not-add-up";
    finding.text = fmt::format("{}: its disks add up to {} MiB, but its total disk size is {} MiB",
                               instance.name, *sum, instance.disk_mib);
    finding.subject.set("instance", instance.name);
    finding.figures.set("disks_bytes", bytes_of(*sum))
        .set("instance_bytes", bytes_of(instance.disk_mib));
    finding.action = "correct the snapshot; placement uses the sizes of the individual disks";
    findings.push_back(std::move(finding));
  }
}

}  // namespace

void look_at_storage_figures(const Patient& patient, Findings& findings) {
  if (!patient.cluster.has_storage) return;
  compare_units(patient, findings);
  compare_disks(patient.cluster, findings);
}

// Units that could not take the largest single disk of their group that asks for them: no mirror of
// it can be rebuilt there, no snapshot of it taken.

namespace {

struct LargestDisk {
  std::int64_t size_mib = 0;
  InstanceId instance;
};

std::map<StorageKeyId, LargestDisk> largest_disks(const Patient& patient, const Part& part) {
  std::map<StorageKeyId, LargestDisk> largest;
  for (const InstanceId id : part.instances) {
    for (const Disk& disk : patient.cluster[id].disks) {
      if (disk.unit.is_none()) continue;
      LargestDisk& known = largest[disk.unit];
      if (disk.taken_mib > known.size_mib) known = {disk.taken_mib, id};
    }
  }
  return largest;
}

Finding node_unit_finding(const Cluster& cluster, const Node& node, StorageKeyId unit,
                          std::int64_t free_mib, const LargestDisk& largest, std::size_t roomy) {
  const std::string name = to_string(cluster[unit]);
  Finding finding;
  finding.severity = roomy == 0 ? Severity::Warning : Severity::Note;
  finding.code = "unit-without-room";
  finding.text = fmt::format(
      "{} has {} MiB free on {}, less than the largest disk on that unit ({} MiB, {}); {} in the "
      "group {} enough free space",
      node.name, free_mib, name, largest.size_mib, cluster[largest.instance].name,
      roomy == 0 ? "no node" : counted(roomy, "node"), roomy == 1 || roomy == 0 ? "has" : "have");
  finding.subject.set("node", node.name)
      .set("unit", name)
      .set("instance", cluster[largest.instance].name);
  finding.figures.set("free_bytes", bytes_of(free_mib))
      .set("largest_disk_bytes", bytes_of(largest.size_mib))
      .set("nodes_with_room", roomy);
  finding.action = fmt::format("grow {} on {}, or keep space free with hbal --reserve {}=largest",
                               name, node.name, name);
  return finding;
}

}  // namespace

void look_at_unit_room(const Patient& patient, Findings& findings) {
  const Cluster& cluster = patient.cluster;
  if (!cluster.has_storage) return;
  for (const Part& part : patient.parts) {
    for (const auto& [unit, largest] : largest_disks(patient, part)) {
      std::vector<std::pair<NodeId, std::int64_t>> full;
      std::size_t roomy = 0;
      for (const NodeId id : part.nodes) {
        if (cluster[id].is_offline) continue;
        for (const StorageUnit& one : cluster[id].units) {
          if (one.key != unit) continue;
          const Capacity& room = patient.state[id].capacity(one.capacity);
          if (room.free_mib < largest.size_mib)
            full.emplace_back(id, room.free_mib);
          else
            ++roomy;
        }
      }
      for (const auto& [id, free_mib] : full)
        findings.push_back(node_unit_finding(cluster, cluster[id], unit, free_mib, largest, roomy));
    }
  }
}

}  // namespace ballast::ganeti::doctor
