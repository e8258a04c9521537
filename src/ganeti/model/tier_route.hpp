// SPDX-License-Identifier: BSD-2-Clause
// The operations that take an instance's disks to another tier. None of them removes the instance.
//
// Ganeti converts between disk templates in place, but a conversion cannot choose the volume group:
// LVM disks stay in theirs, and other disks go to the cluster's default. To change the volume
// group, a new disk is added to the instance, filled, compared with the old one, and takes its
// place.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "ganeti/model/tier.hpp"

namespace ballast::ganeti {

/// The members are in the order of execution.
struct TierRoute {
  bool converts_to_plain = false;  ///< the instance is converted to plain before disks are copied
  /// The disks that are copied to another volume group, numbered as Ganeti numbers them.
  std::vector<std::size_t> copied_disks;
  bool converts_to_target = false;
};

/// `keeps_secondary`: the instance is mirrored to the same node before and after the move. Its
/// disks are then replaced by new DRBD disks, so that its data is mirrored at all times.
TierRoute tier_route(const Cluster& cluster, const Instance& instance, const Tier& tier,
                     bool keeps_secondary);

/// The volume group that receives converted disks: the one named by --default-storage, or the only
/// one in the snapshot. Empty if it is unknown.
std::string conversion_volume_group(const Cluster& cluster);

/// What a move from `before` to `after` copies. A secondary that stays receives only the disks that
/// are replaced, but a new one receives all of them.
TierCost tier_cost(const Cluster& cluster, const Instance& instance, const Tier& tier,
                   const Placement& before, const Placement& after);

/// MiB that are copied while the instance is down. A new secondary is filled after the restart, but
/// a secondary that stays receives the new disks during the copy.
std::int64_t copied_while_down(const TierCost& cost, const Placement& before,
                               const Placement& after);

/// The instance's disks without the entries that only stand for DRBD metadata.
std::vector<Disk> data_disks(const Instance& instance);

}  // namespace ballast::ganeti
