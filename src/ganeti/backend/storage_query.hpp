// SPDX-License-Identifier: BSD-2-Clause
// The results of storage and instance query jobs. Errors name the place in the result and what was
// expected.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "ballast/ganeti/backend/json.hpp"
#include "ballast/ganeti/backend/storage_query.hpp"

namespace ballast::ganeti {

/// A drained node takes no instances for now, but its units are needed once it does again.
inline bool is_queried(const Node& node) { return !node.is_offline || node.is_drained; }

/// Ganeti's storage types that the enabled templates use and that its query jobs know.
std::vector<std::string> queried_types(const StorageFacts& facts);

/// The place of a disk object with "dev_type" and "logical_id"; none if it has another shape.
std::optional<DiskPlace> disk_place(json::Value disk);

/// The value of drbd:metavg in the "diskparams" of a cluster or a node group; empty if it has none.
std::string metavg_in(json::Value diskparams);

/// Whether disks can be in more than one volume group, so that drbd:metavg matters.
bool has_several_volume_groups(const StorageFacts& facts);

/// Sets the metadata unit of each node group for which `names` has a volume group.
void set_metadata_units(Cluster& cluster, const MetadataGroups& names);

/// The cluster's "enabled_disk_templates" and drbd:metavg.
Status read_templates(StorageFacts& facts, json::Value cluster_info);
/// Rows [node, name, size, free]; where `node` is given, rows [name, size, free] of that node.
Status read_places(StorageFacts& facts, std::string_view type, json::Value rows,
                   const std::optional<std::string>& node);
/// {"NAME": {"disks": [...], ...}, ...}
Status read_details(StorageFacts& facts, json::Value details);

/// The result of a job's only operation, once the job has ended; nothing: it runs. Its status and
/// results are those of the keys or positions "status" and "opresult".
Result<std::optional<json::Value>> job_result(json::Value status, json::Value results,
                                              std::string_view job);

}  // namespace ballast::ganeti
