// SPDX-License-Identifier: BSD-2-Clause
// Whether the data fits on the storage servers, given where its replicas must go.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "fdb/simulation/database/replication.hpp"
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

/// One disk with this share stops all writes (MIN_AVAILABLE_SPACE_RATIO).
inline constexpr double kFullShare = 0.95;

/// Above this share, no team with the server receives data, not even to restore replicas
/// (MIN_AVAILABLE_SPACE_RATIO_SAFETY_BUFFER).
inline constexpr double kClosedShare = 0.94;

/// A forecast above this share is within its error of kClosedShare.
inline constexpr double kDangerousShare = 0.85;

/// Above this share, the data distributor prefers other servers (TARGET_AVAILABLE_SPACE_RATIO).
inline constexpr double kTargetShare = 0.7;

inline bool is_memory_engine(std::string_view engine) { return engine.starts_with("memory"); }

/// The share of the process's disk or store that is free, as it reports it.
std::optional<double> free_share(const Process& process);

/// Whether the process runs a memory engine, so that the sizes of its store describe memory. During
/// a conversion, this differs from server to server.
bool stores_in_memory(const Process& process);

/// The share in use of the server's disk or memory, as the data distributor sees it; 0 if unknown.
double server_fill(const Process& process);

/// Whether less than a tenth of its space is free. The files of a storage server keep their size
/// when data leaves, but only a log on the same disk cannot use the space inside them.
bool is_nearly_full(const Process& process);

/// Whether enough data is in this memory engine to show its overhead. That depends on the number of
/// keys, which the status does not report. An empty name stands for any memory engine.
bool shows_memory_overhead(const Cluster& snapshot, const std::string& engine);

/// The size of the data in a world that no step has changed yet.
ReplicaSize replica_size(const World& world);

/// The size of the disk that the group's PVC gets, as other pods of its class show it.
std::optional<std::int64_t> expected_disk_bytes(const World& world, const Member& group);

/// The disk that the servers of a pod share, or their memory under a memory engine. Sizes are in
/// bytes.
struct Store {
  std::span<const Worker> workers;
  std::size_t place = 0;  ///< the number of its zone or data hall, from 0
  int servers = 0;        ///< that take data
  double total = 0;       ///< 0 if it is not known
  double other = 0;       ///< taken by logs and by files that are no part of the database
  double data = 0;        ///< taken by replicas now
};
using Stores = std::vector<Store>;

/// The stores of the pods that have a chosen worker. They point into `workers`.
Stores stores_of(const World& world, const Workers& workers, Locality level, bool in_memory,
                 const WorkerFilter& is_chosen);

/// The part of the database that fills first. Sizes are in bytes.
struct StorageFit {
  double needed = 0;
  double capacity = 0;
  std::string place;  ///< "the storage disks of data hall a"
  /// The share of the fullest store. It exceeds share() if small and large stores get equal loads.
  double fullest = 0;

  [[nodiscard]] double share() const { return needed / std::max(1.0, capacity); }
  /// "the replicas need 80 % of the storage disks (8 GiB of 10 GiB)"
  [[nodiscard]] std::string text() const;
};

/// The fit once the stores hold the pool's replicas, each of `replica` bytes. The stores must have
/// known sizes, and the places that the pool needs.
StorageFit fit_in(const ReplicaPool& pool, const Stores& stores, double replica, bool in_memory);

/// The bytes that each store gets. The data distributor gives every server the same, but no place
/// more than one replica. No store grows beyond `limit`, which must be at least the fit's
/// share.
std::vector<double> loads_of(const ReplicaPool& pool, const Stores& stores, double replica,
                             std::optional<double> limit);

}  // namespace ballast::fdb
