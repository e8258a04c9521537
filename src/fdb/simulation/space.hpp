// SPDX-License-Identifier: BSD-2-Clause
// Whether the data fits on the storage servers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

// Room on the disks of the simulated database.

/// Refusal of an exclude for lack of room.
struct SpaceCheck {
  bool is_refused = false;
  bool is_checked = false;
  double ratio_a = 0;  ///< the fullest disk, scaled; rejected above 0.9 before FoundationDB 7.1.24
  double ratio_b = 0;  ///< refused at or below 0.1
  double utilisation = 0;
  double room = 0;  ///< bytes of the disks that keep data: in use and free
  int processes = 0;
  int excluded = 0;
  std::vector<std::string> numbers;  ///< for people
  double total_share{};  ///< in use by the formula of the database, which rejects from 0.9 on
};
/// `is_refused` follows the database, which adds up all disks. The sizes are those of the part that
/// fills first, such as one data hall.
SpaceCheck check_space(const World& world, const std::vector<const Member*>& leaving);
/// The groups whose disks or memory stores have less than 10 % of free space.
std::vector<std::string> nearly_full_groups(const Cluster& cluster);
/// Moves the data to where the data distributor would put it.
void spread_data(World& world);

/// Storage servers that tell no size of their own get an even share of what the database tells for
/// all: total_kv_size_bytes times the replicas, total_disk_used_bytes. True where any got one.
bool estimate_sizes(World& world);

/// What pods of each class tell of sizes; disks as the first by ID that tells has them.
PerClass<ClassSizes> class_sizes(const std::vector<Member>& groups);

/// What a group can hold at most: the request of its volume claim.
std::optional<std::int64_t> most_bytes(const ProcessGroup& group);

}  // namespace ballast::fdb
