// SPDX-License-Identifier: BSD-2-Clause
// The snapshot: what there is (Cluster, constant while a plan is made) and where it is (State, what
// steps change).
#pragma once

#include <cassert>
#include <optional>
#include <string>
#include <vector>

#include "ganeti/model/ids.hpp"
#include "ganeti/model/instance.hpp"
#include "ganeti/model/node.hpp"
#include "ganeti/model/policy.hpp"
#include "ganeti/model/rules.hpp"
#include "ganeti/model/storage.hpp"

namespace ballast::ganeti {

/// The searches are built without the checks of the standard library, so a wrong id would read or
/// write other memory.
template <class List, class Tag>
[[gnu::always_inline]] inline auto& element_of(List& list, Id<Tag> id) {
  assert(id.index() < list.size());
  return list[id.index()];
}

struct Group {
  std::string name;
  std::string uuid;
  AllocPolicy alloc_policy = AllocPolicy::Preferred;
  std::vector<std::string> tags;
  std::vector<std::string> networks;  ///< UUIDs
  InstancePolicy policy = default_policy();
  /// The unit that receives the metadata of new DRBD disks (Ganeti's disk parameter drbd:metavg).
  /// If it is none, the metadata is charged to the unit of the data.
  StorageKeyId metadata_unit{};
  /// The limit that the disk parameters and DRBD's defaults put on the copy of each disk. It is
  /// positive, and empty if the source does not say.
  std::optional<std::int64_t> resync_kib_per_s{};
  /// The rates that recent copy jobs achieved, in ascending order.
  std::vector<double> measured_mib_per_s{};
};

struct Cluster {
  std::vector<Group> groups;
  std::vector<Node> nodes;
  std::vector<Instance> instances;
  std::vector<std::string> tags;
  InstancePolicy policy = default_policy();  ///< printed and saved only
  std::vector<std::string> symbols;          ///< TagId -> text, sorted
  std::vector<StorageKey>
      storage_keys;          ///< StorageKeyId -> (type, key), sorted; keys no node holds may follow
  bool has_storage = false;  ///< some node told its storage: units count for all
  std::int32_t first_node_index =
      0;        ///< what listings show for node 0: 1 for simulated clusters, as in the reference
  Rules rules;  ///< of administrators; none by default
  std::string common_suffix;  ///< of all node and instance names; aliases leave it out
  /// The volume group that Ganeti uses if a command names none; empty if it is unknown.
  std::string default_volume_group{};
  /// The file that supplied the storage units of a live cluster; empty if none did.
  std::string storage_file{};
  /// Logical volumes take a multiple of this size. It is 1 unless the units are known to be LVM's.
  std::int64_t extent_mib = 1;
  /// The limit of a live migration: KVM's parameter migration_bandwidth. It is 0 if Ganeti sets no
  /// limit, as for the other hypervisors, and empty if the source does not say.
  std::optional<std::int64_t> migration_mib_per_s{};
  std::string ganeti_version{};  ///< such as "3.1.0~rc2"; empty if the source does not say
  /// Text snapshots of this cluster get the parameter columns, which htools does not write.
  bool is_saved_in_full = false;
  /// A recovery is planned. A forced move may then take the last MiB of a node's memory.
  bool is_recovering = false;

  [[nodiscard]] const Group& operator[](GroupId id) const { return element_of(groups, id); }
  [[nodiscard]] const Node& operator[](NodeId id) const { return element_of(nodes, id); }
  [[nodiscard]] const Instance& operator[](InstanceId id) const {
    return element_of(instances, id);
  }
  [[nodiscard]] const StorageKey& operator[](StorageKeyId id) const {
    return element_of(storage_keys, id);
  }
};

struct State {
  std::vector<NodeState> nodes;       ///< by NodeId
  std::vector<Placement> placements;  ///< by InstanceId

  [[nodiscard]] const NodeState& operator[](NodeId id) const { return element_of(nodes, id); }
  [[nodiscard]] NodeState& operator[](NodeId id) { return element_of(nodes, id); }
  [[nodiscard]] const Placement& operator[](InstanceId id) const {
    return element_of(placements, id);
  }
  [[nodiscard]] Placement& operator[](InstanceId id) { return element_of(placements, id); }
};

/// One group's share, in index order: its nodes, and the instances whose primary is one of them.
/// Indices stay those of the cluster.
struct Part {
  GroupId group;
  std::vector<NodeId> nodes;
  std::vector<InstanceId> instances;
};

/// The parts of all groups that have at least one node, in index order of the groups.
std::vector<Part> parts_of(const Cluster& cluster, const State& state);
/// The whole cluster as one set; its group is none.
Part whole_part(const Cluster& cluster);
/// The part of one group, which may be empty.
Part part_of(const Cluster& cluster, const State& state, GroupId group);

/// Removes the later nodes, which must have no instances, also from the rules.
void keep_first_nodes(Cluster& cluster, State& state, std::size_t count);

/// The cluster with the free memory that its nodes would report in `state`, which must come from
/// the loading pipeline. Memory that the records do not explain stays missing.
Cluster with_free_memory_of(Cluster cluster, const State& state);

}  // namespace ballast::ganeti
