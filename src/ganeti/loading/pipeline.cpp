// SPDX-License-Identifier: BSD-2-Clause
// From what a backend has read to a cluster that can be searched.
#include "ganeti/loading/pipeline.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "core/strings.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/node_checks.hpp"
#include "ganeti/model/node_ops.hpp"

namespace ballast::ganeti {
namespace {

void apply_utilisation(Cluster& cluster, const PipelineOptions& options) {
  const Load start = options.ignore_dynamic ? Load{0, 0, 0, 0} : Load{1, 1, 1, 1};
  for (Instance& instance : cluster.instances) instance.load = start;
  if (options.ignore_dynamic || options.utilisation.empty()) return;
  std::unordered_map<std::string_view, Instance*> by_name;  // nullptr: several have the name
  for (Instance& instance : cluster.instances) {
    const auto [place, is_new] = by_name.emplace(instance.name, &instance);
    if (!is_new) place->second = nullptr;
  }
  for (const Utilisation& entry : options.utilisation) {
    const auto place = by_name.find(entry.name);
    if (place != by_name.end() && place->second != nullptr) place->second->load = entry.load;
  }
}

/// Full names of what the texts mean; texts that mean nothing go to `unknown`.
std::unordered_set<std::string> resolve_all(const std::vector<Instance>& instances,
                                            const std::vector<std::string>& texts,
                                            std::vector<std::string>& unknown) {
  std::unordered_set<std::string> names;
  for (const std::string& text : texts) {
    if (const auto index = resolve_name(instances, text)) {
      names.insert(instances[*index].name);
    } else {
      unknown.push_back(text);
    }
  }
  return names;
}

Status set_movable(Cluster& cluster, const PipelineOptions& options) {
  std::vector<std::string> unknown;
  const auto selected = resolve_all(cluster.instances, options.selected_instances, unknown);
  const auto excluded = resolve_all(cluster.instances, options.excluded_instances, unknown);
  if (!unknown.empty())
    return fail("Unknown instance(s): " + shown_list(std::span<const std::string>(unknown)));
  for (Instance& instance : cluster.instances) {
    instance.is_excluded = (!selected.empty() && !selected.contains(instance.name)) ||
                           (!excluded.empty() && excluded.contains(instance.name));
    instance.is_movable = is_movable_by_default(instance.disk_template) && !instance.is_excluded;
  }
  return {};
}

void mark_crashes(Snapshot& snapshot) {
  Cluster& cluster = snapshot.cluster;
  for (const InstanceId id : instance_ids(cluster)) {
    Instance& instance = cluster.instances[id.index()];
    const Placement& at = snapshot.state[id];
    for (const NodeId used : {at.primary, at.secondary}) {
      if (used.is_none()) continue;
      Node& node = cluster.nodes[used.index()];
      const bool is_reported = used == at.primary && instance.is_node_reported_down();
      if (is_down(node) || (node.is_offline && is_reported))
        node.has_crashed = cluster.is_recovering = true;
    }
    if (const auto status = std::exchange(instance.hidden_status, {})) instance.status = *status;
    // A failover also starts an instance that had failed before its node did.
    if (cluster[at.primary].has_crashed && instance.status == InstanceStatus::ErrorDown)
      instance.status = InstanceStatus::ErrorNodeOffline;
  }
}

/// The longest suffix of the first name that begins with a dot and ends all others.
std::string common_suffix(const Cluster& cluster) {
  std::string_view common;
  bool is_first = true;
  const auto narrow = [&](std::string_view name) {
    if (is_first) {
      common = name;
      is_first = false;
    }
    if (name.ends_with(common)) return;
    std::size_t length = 0;
    const std::size_t most = std::min(common.size(), name.size());
    while (length < most && common[common.size() - 1 - length] == name[name.size() - 1 - length])
      ++length;
    common.remove_prefix(common.size() - length);
  };
  for (const Node& node : cluster.nodes) narrow(node.name);
  for (const Instance& instance : cluster.instances) narrow(instance.name);
  const std::size_t dot = common.find('.');
  return dot == std::string_view::npos ? std::string() : std::string(common.substr(dot));
}

void set_aliases(Cluster& cluster) {
  cluster.common_suffix = common_suffix(cluster);
  const std::size_t cut = cluster.common_suffix.size();
  for (Node& node : cluster.nodes) node.alias.assign(node.name, 0, node.name.size() - cut);
  for (Instance& instance : cluster.instances)
    instance.alias.assign(instance.name, 0, instance.name.size() - cut);
}

/// Ganeti's total and free disk space of a node describe its default volume group only, so disks in
/// other storage units must not be subtracted from them.
std::int64_t reported_disk_mib(const Cluster& cluster, const Node& node, const Instance& instance) {
  const auto is_default = [&](StorageKeyId unit) {
    return is_volume_group(cluster[unit]) && cluster[unit].key == cluster.default_volume_group;
  };
  if (reported_unit(cluster, node) == nullptr) return instance.disk_mib;
  std::int64_t mib = 0;
  for (const Disk& disk : instance.disks) {
    if (disk.unit.is_none() || is_default(disk.unit)) mib += disk.taken_mib;
    if (!disk.meta_unit.is_none() && is_default(disk.meta_unit)) mib += disk.meta_mib;
  }
  return instance.disks.empty() ? instance.disk_mib : mib;
}

/// Memory statistics; the message where the node's figures do not add up.
std::optional<std::string> finish_statistics(const Cluster& cluster, const Node& node,
                                             NodeState& state) {
  constexpr std::int64_t kMostLostMib = 512;
  constexpr std::int64_t kMostLostDiskMib = 1024;
  state.inst_mem = 0;
  std::int64_t disk = 0;
  for (const InstanceId id : state.primaries) {
    const Instance& instance = cluster[id];
    if (instance.uses_memory()) state.inst_mem += instance.memory_mib;
    disk += reported_disk_mib(cluster, node, instance);
  }
  for (const InstanceId id : state.secondaries)
    disk += reported_disk_mib(cluster, node, cluster[id]);
  state.lost_mem = recorded_free_mem(node, state) - node.free_mem;
  state.mem_fraction = static_cast<double>(unallocated_mem(node, state)) / node.total_mem;
  const std::int64_t lost_disk = truncated(node.total_disk) - state.free_disk - disk;
  if (state.lost_mem <= kMostLostMib && lost_disk <= kMostLostDiskMib) return std::nullopt;
  return fmt::format("node {} is missing {} MB ram and {} GB disk", node.name, state.lost_mem,
                     lost_disk >> 10U);
}

/// The reported free memory includes what guests have not touched yet, so the unallocated memory
/// decides. An exact fit is enough for a failover, and a node that is no secondary has nothing to
/// take over.
void check_n1(const Node& node, NodeState& state) {
  if (state.reserved_mem > 0) state.fails_n1 = unallocated_mem(node, state) < state.reserved_mem;
}

}  // namespace

Result<std::vector<std::string>> run_pipeline(Snapshot& snapshot, const PipelineOptions& options) {
  Cluster& cluster = snapshot.cluster;
  apply_utilisation(cluster, options);
  if (const Status status = set_movable(cluster, options); !status) return fail(status.error());
  if (options.recovers) mark_crashes(snapshot);
  set_aliases(cluster);
  set_tags(snapshot, options.exclusion_prefixes);
  set_storage(snapshot, options);
  attach_instances(snapshot);
  if (options.measured_loads) {
    if (const Status status = options.measured_loads(snapshot); !status)
      return fail(status.error());
  }
  if (options.static_kvm_memory > 0) {
    for (Node& node : cluster.nodes) {
      if (node.hypervisor == "kvm") node.node_mem = options.static_kvm_memory;
    }
  }
  std::vector<std::string> messages;
  for (std::size_t i = cluster.nodes.size(); i-- > 0;) {
    auto message = finish_statistics(cluster, cluster.nodes[i], snapshot.state.nodes[i]);
    if (message) messages.push_back(std::move(*message));
    check_n1(cluster.nodes[i], snapshot.state.nodes[i]);
  }
  return messages;
}

Status set_offline(Snapshot& snapshot, const std::vector<std::string>& names) {
  std::vector<Node>& nodes = snapshot.cluster.nodes;
  std::unordered_set<std::string> offline;
  std::vector<std::string> bad;
  for (const std::string& text : names) {
    if (const auto index = resolve_name(nodes, text)) {
      offline.insert(nodes[*index].name);
    } else {
      bad.push_back(text);
    }
  }
  std::reverse(bad.begin(), bad.end());
  if (!bad.empty()) return fail("wrong node name(s) set as offline: " + join(bad, ","));
  for (Node& node : nodes) {
    if (!offline.contains(node.name)) continue;
    node.is_offline = true;
    node.is_vm_capable = true;  // Being offline takes precedence.
  }
  return {};
}

void set_min_disk(Snapshot& snapshot, double ratio) {
  for (Node& node : snapshot.cluster.nodes) node.low_disk = floored(ratio * node.total_disk);
  for (NodeState& state : snapshot.state.nodes) {
    for (Capacity& capacity : state.capacities) {
      capacity.low_water_mib = floored(ratio * static_cast<double>(capacity.total_mib));
    }
  }
}

void set_max_cpu(Snapshot& snapshot, double ratio) {
  for (Node& node : snapshot.cluster.nodes) node.vcpu_ratio = ratio;
}

namespace {

void set_location_score(const Cluster& cluster, Placement& placement) {
  const bool has_both = !placement.secondary.is_none();
  placement.location_score =
      has_both ? common_location_tags(cluster[placement.primary], cluster[placement.secondary]) : 0;
}

/// Who is on each node, ascending. As in the reference, an instance whose two nodes are one is only
/// that node's secondary.
struct Attached {
  InstanceId instance;
  bool is_primary;
};
std::vector<std::vector<Attached>> attached_by_node(const Snapshot& snapshot) {
  std::vector<std::vector<Attached>> by_node(snapshot.cluster.nodes.size());
  for (auto& one : by_node) one.reserve(3 * snapshot.cluster.instances.size() / by_node.size());
  for (const InstanceId id : instance_ids(snapshot.cluster)) {
    const Placement& placement = snapshot.state[id];
    if (placement.primary != placement.secondary)
      by_node[placement.primary.index()].push_back({id, true});
    if (!placement.secondary.is_none()) by_node[placement.secondary.index()].push_back({id, false});
  }
  return by_node;
}

/// Node by node: what is read and written then stays near. Loading appends to the node's lists,
/// which have the newest first.
void attach(Snapshot& snapshot, NodeId node, const std::vector<Attached>& attached) {
  const Cluster& cluster = snapshot.cluster;
  NodeState& state = snapshot.state[node];
  const auto primaries =
      static_cast<std::size_t>(std::ranges::count(attached, true, &Attached::is_primary));
  for (auto* list : {&state.primaries, &state.forth_primaries}) list->reserve(primaries);
  for (auto* list : {&state.secondaries, &state.forth_secondaries})
    list->reserve(attached.size() - primaries);
  state.peers.reserve(attached.size() - primaries);
  for (const auto& [id, is_primary] : attached) {
    const InstanceRef ref{id, &cluster[id], snapshot.state[id], false};
    is_primary ? load_primary(cluster, node, state, ref)
               : load_secondary(cluster, node, state, ref);
  }
  for (auto* list :
       {&state.primaries, &state.secondaries, &state.forth_primaries, &state.forth_secondaries})
    std::ranges::reverse(*list);
}

/// A node's instances lie anywhere among many: waiting for each in turn is most of attaching them.
void fetch_ahead(const Snapshot& snapshot, const std::vector<Attached>& attached) {
  for (const Attached& one : attached) {
    const Instance& instance = snapshot.cluster[one.instance];
    for (const void* part : std::initializer_list<const void*>{
             &instance.memory_mib, &instance.load, &instance.is_forthcoming,
             &instance.exclusion_tags, &instance.rules, &snapshot.state[one.instance]})
      __builtin_prefetch(part);
  }
}

/// From the first attached to the last; an entry is made even for an amount of 0.
void build_peers(const Snapshot& snapshot, const Node& node, NodeState& state) {
  state.peers.clear();
  for (std::size_t i = state.secondaries.size(); i-- > 0;) {
    const InstanceId id = state.secondaries[i];
    const Instance& instance = snapshot.cluster[id];
    const bool reserves = instance.uses_secondary_memory() && !instance.is_forthcoming;
    const NodeId primary = snapshot.state[id].primary;
    set_peer(state, primary, peer_memory(state, primary) + (reserves ? instance.memory_mib : 0));
  }
  state.reserved_mem = state.peers.empty() ? 0 : state.peers.front().second;
  state.reserved_fraction = static_cast<double>(state.reserved_mem) / node.total_mem;
  state.fails_n1 = node.free_mem < state.reserved_mem;
}

}  // namespace

void attach_instances(Snapshot& snapshot) {
  Cluster& cluster = snapshot.cluster;
  for (Placement& placement : snapshot.state.placements) set_location_score(cluster, placement);
  const auto attached = attached_by_node(snapshot);
  for (std::size_t i = 0; i < cluster.nodes.size(); ++i) {
    if (i + 1 < attached.size()) fetch_ahead(snapshot, attached[i + 1]);
    attach(snapshot, NodeId(i), attached[i]);
    Node& node = cluster.nodes[i];
    const InstancePolicy& policy = cluster[node.group].policy;
    node.high_spindles = policy.spindle_ratio * static_cast<double>(node.total_spindles);
    node.vcpu_ratio = policy.vcpu_ratio;
    build_peers(snapshot, node, snapshot.state.nodes[i]);
  }
  for (std::size_t i = 0; i < cluster.instances.size(); ++i) {
    const Placement& placement = snapshot.state.placements[i];
    if (placement.secondary.is_none()) continue;
    if (cluster[placement.primary].group != cluster[placement.secondary].group)
      cluster.instances[i].is_movable = false;
  }
}

namespace {

/// The largest single disk per group, by unit; key none: on the node's own disk.
using LargestDisks = std::map<std::pair<GroupId, StorageKeyId>, std::int64_t>;

LargestDisks largest_disks(const Snapshot& snapshot) {
  LargestDisks largest;
  const Cluster& cluster = snapshot.cluster;
  for (const InstanceId id : instance_ids(cluster)) {
    const Instance& instance = cluster[id];
    const GroupId group = cluster[snapshot.state[id].primary].group;
    for (const Disk& disk : instance.disks) {
      std::int64_t& by_unit = largest[{group, disk.unit}];
      by_unit = std::max(by_unit, disk.taken_mib);
      if (!uses_local_disk(instance.disk_template)) continue;
      std::int64_t& on_node = largest[{group, StorageKeyId()}];
      on_node = std::max(on_node, disk.taken_mib);
    }
  }
  return largest;
}

const Reserve* reserve_for(const std::vector<Reserve>& reserves, const StorageKey* key) {
  const Reserve* general = nullptr;
  const Reserve* named = nullptr;
  for (const Reserve& reserve : reserves) {
    if (!reserve.unit) general = &reserve;
    if (reserve.unit && key != nullptr && *reserve.unit == *key) named = &reserve;
  }
  return named != nullptr ? named : general;
}

Status check_reserved_units(const Cluster& cluster, const std::vector<Reserve>& reserves) {
  for (const Reserve& reserve : reserves) {
    if (!reserve.unit) continue;
    const bool is_held =
        std::any_of(cluster.nodes.begin(), cluster.nodes.end(), [&](const Node& node) {
          return std::any_of(node.units.begin(), node.units.end(), [&](const StorageUnit& unit) {
            return cluster[unit.key] == *reserve.unit;
          });
        });
    if (!is_held)
      return fail(
          fmt::format("--reserve: no node has a storage unit {}", to_string(*reserve.unit)));
  }
  return {};
}

}  // namespace

Status set_reserves(Snapshot& snapshot, const std::vector<Reserve>& given) {
  Cluster& cluster = snapshot.cluster;
  std::vector<Reserve> reserves = given;
  for (Reserve& reserve : reserves) {
    if (reserve.unit) reserve.unit->type = canonical_storage_type(reserve.unit->type);
  }
  if (Status status = check_reserved_units(cluster, reserves); !status) return status;
  const LargestDisks largest = largest_disks(snapshot);
  const auto amount = [&](const Reserve& reserve, GroupId group,
                          StorageKeyId unit) -> std::int64_t {
    if (reserve.size_mib) return *reserve.size_mib;
    const auto place = largest.find({group, unit});
    return place == largest.end() ? 0 : place->second;
  };
  for (std::size_t i = 0; i < cluster.nodes.size(); ++i) {
    Node& node = cluster.nodes[i];
    const Reserve* on_node = reserve_for(reserves, nullptr);
    node.disk_reserve = on_node == nullptr ? 0 : amount(*on_node, node.group, StorageKeyId());
    std::vector<Capacity>& capacities = snapshot.state.nodes[i].capacities;
    for (Capacity& capacity : capacities) capacity.reserve_mib = 0;
    for (const StorageUnit& unit : node.units) {
      if (capacities.empty()) break;
      const Reserve* reserve = reserve_for(reserves, &cluster[unit.key]);
      if (reserve == nullptr) continue;
      Capacity& capacity = capacities[static_cast<std::size_t>(unit.capacity)];
      capacity.reserve_mib = std::max(capacity.reserve_mib, amount(*reserve, node.group, unit.key));
    }
  }
  return {};
}

}  // namespace ballast::ganeti
