// SPDX-License-Identifier: BSD-2-Clause
// What a stock Ganeti tells about storage units, but only as the result of jobs: the units of each
// node, and the place of each disk.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "ganeti/backend/json.hpp"
#include "ganeti/backend/luxi_client.hpp"
#include "ganeti/backend/transport.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

/// One storage place of one node; sizes in MiB.
struct StoragePlace {
  std::string name;  ///< volume group or folder
  std::int64_t total_mib = 0;
  std::int64_t free_mib = 0;
};

/// Where one disk lies: a volume group, a provider, or the path of a file.
struct DiskPlace {
  std::string key;
  std::string metadata_key;  ///< DRBD's second volume group; empty: none
  bool is_firmware = false;
};

/// The disk parameter drbd:metavg, which names the volume group for the metadata of new disks.
struct MetadataGroups {
  std::string of_cluster;                            ///< empty if it is unknown
  std::map<std::string, std::string> of_node_group;  ///< by UUID; these override the cluster's
};

struct StorageFacts {
  std::vector<DiskTemplate> templates;  ///< those that the cluster has enabled
  /// Places by node and Ganeti's storage type ("lvm-vg", "file", ...).
  std::map<std::string, std::map<std::string, std::vector<StoragePlace>>> places;
  std::map<std::string, std::vector<DiskPlace>> disks;  ///< by instance, in its disks' order
  MetadataGroups metadata_groups{};
  std::string default_volume_group{};  ///< empty if it is unknown
};

struct JobTimeouts {
  std::chrono::seconds each;
  std::chrono::seconds total = std::chrono::days(1);
};

/// Submits query jobs to the master and waits for them: one per storage type for all online nodes,
/// one for all instances. A job that does not end in time is cancelled if it has not started.
Result<StorageFacts> query_storage(LuxiClient& client, const Cluster& cluster, JobTimeouts timeouts,
                                   std::string_view annotations = kNoAnnotations);
/// The same by the remote API at `url`, one job per node and type, one per instance; needs a user
/// that may write.
Result<StorageFacts> query_storage(const std::string& url, const Cluster& cluster,
                                   const HttpOptions& options);

/// Gives the nodes their units and the disks theirs. A volume group is a unit for DRBD and for
/// plain disks, as far as the cluster has these templates enabled. Returns the instances whose
/// units cannot be told from the facts; their disks stay as they are.
std::vector<std::string> apply_storage(Snapshot& snapshot, const StorageFacts& facts);

// The results of storage and instance query jobs. Errors name the place in the result and what was
// expected.

/// A drained node takes no instances for now, but its units are needed once it does again.
inline bool is_queried(const Node& node) { return !node.is_offline || node.is_drained; }

/// Ganeti's storage types that the enabled templates use and that its query jobs know.
std::vector<std::string> queried_types(const StorageFacts& facts);

/// The place of a disk object with "dev_type" and "logical_id"; none if it has another shape.
std::optional<DiskPlace> disk_place(json::Value disk);

/// Marks the firmware disk, for a source that has no roles itself, such as the remote API.
void mark_firmware(Instance& instance, const std::vector<DiskPlace>& places);

/// The value of drbd:metavg in the "diskparams" of a cluster or a node group; empty if it has none.
std::string metavg_in(json::Value diskparams);

/// Whether disks can be in more than one volume group, so that drbd:metavg matters.
bool has_several_volume_groups(const StorageFacts& facts);

/// Sets the metadata unit of each node group for which `names` has a volume group.
void set_metadata_units(Cluster& cluster, const MetadataGroups& names);

/// The cluster's "enabled_disk_templates", its default volume group and drbd:metavg.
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
