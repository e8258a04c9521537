// SPDX-License-Identifier: BSD-2-Clause
// Without storage units, a snapshot has the space of the default volume group only. This finds the
// disks that lie elsewhere, without a job.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ganeti/backend/storage_overlay.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

struct UncheckedDisks {
  std::vector<InstanceId> instances;  ///< ascending
  std::string evidence;               ///< a sentence without its full stop
  bool is_configured = false;  ///< the evidence is the master's configuration, not an inference
};

/// The instances that have a disk or DRBD metadata outside the default volume group.
UncheckedDisks configured_outside(const Cluster& cluster, const MasterConfiguration& configuration);

/// A file may be written by hand, and then often leaves small amounts such as DRBD metadata out of
/// the used space. A master's values are exact.
inline constexpr std::int64_t kLeastExcessOfFileMib = 1024;
inline constexpr std::int64_t kLeastExcessOfMasterMib = 1;

/// The instances that may have one, because the disks on one of their nodes exceed its used space
/// by `least_excess_mib` or more. Both nodes of a DRBD disk use the same volume group, so an
/// instance is cleared if the disks on its other node match the used space as closely.
UncheckedDisks evidently_outside(const Snapshot& snapshot, std::int64_t least_excess_mib);

/// Whether the facts show one volume group, whose size is the disk space of each node.
bool has_only_reported_volume_group(const Cluster& cluster, const StorageFacts& facts);

}  // namespace ballast::ganeti
