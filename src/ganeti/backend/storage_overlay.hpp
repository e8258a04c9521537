// SPDX-License-Identifier: BSD-2-Clause
// --storage-from: the storage units of an earlier snapshot, applied to the cluster as it is now.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ganeti/backend/storage_query.hpp"

namespace ballast::ganeti {

/// The nodes that hold the disks of an instance.
inline std::vector<NodeId> disk_nodes(const Placement& placement) {
  if (placement.secondary.is_none()) return {placement.primary};
  return {placement.primary, placement.secondary};
}

/// LVM allocates whole extents, and this is their default size.
inline constexpr std::int64_t kExtentMib = 4;

/// What the master's config.data records about volume groups. Requests and queries omit the volume
/// group of an existing disk, and a query job would wait for the locks of the job that calls hail.
struct MasterConfiguration {
  std::set<std::string> nodes;
  std::string default_volume_group;
  std::map<std::string, std::vector<DiskPlace>> disks;  ///< by instance name, in disk order
  MetadataGroups metadata_groups{};
};

/// Whether the configuration lists exactly the nodes of `cluster`.
bool describes(const MasterConfiguration& configuration, const Cluster& cluster);

/// Returns nothing if `text` is not a configuration of Ganeti 2.16 to 3.1.
std::optional<MasterConfiguration> read_master_configuration(std::string_view text);

struct StorageOverlay {
  Snapshot saved;  ///< from `hscan --storage`, after run_pipeline
  /// Used only if it lists the same nodes as the current cluster.
  std::optional<MasterConfiguration> configuration;
};

/// Gives nodes and disks of `current` their units, matched by name. Call it before run_pipeline.
///
/// Free space is the saved value, adjusted for every disk that was added, removed, grown or moved
/// since. The default volume group has the value that `current` reports. A disk whose unit cannot
/// be determined is charged to every unit that it may be on. If the default volume group of a
/// node has less free space than expected, disks that left the node are not credited.
///
/// Returns the reasons why the saved snapshot is stale, or none if it is not.
Result<std::vector<std::string>> overlay_storage(Snapshot& current, const StorageOverlay& overlay);

}  // namespace ballast::ganeti
