// SPDX-License-Identifier: BSD-2-Clause
// Where FoundationDB puts replicas: the processes of all cluster objects, and the replication
// policies that choose among them (configForToken and DatabaseConfiguration.cpp in its source).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/fdb/search/world/world.hpp"

namespace ballast::fdb {

/// A process of any cluster object, or a process group of this one that has none now. It points
/// into the world or the snapshot that it was made from.
struct Worker {
  std::string_view id;                  ///< of its process group; empty for a stranger
  const ProcessGroup* group = nullptr;  ///< null if it belongs to another object
  const Process* process = nullptr;     ///< null if the group has no running process
  ProcessClass process_class = ProcessClass::Unset;
  std::string_view zone;  ///< the ID stands for a zone that is not known
  std::string_view hall;  ///< empty if it has none
  std::string_view center;
  bool is_excluded = false;
  bool owns_disk = false;  ///< true for one process of each pod, because they share a volume
};
using Workers = std::vector<Worker>;

Workers workers_of(const World& world);
Workers snapshot_workers(const Cluster& snapshot);
/// The workers as they are once the groups in `leaving` are excluded too.
Workers with_exclusions(Workers workers, const std::vector<const Member*>& leaving);

/// A placeholder or a variable stands for a place that no input names.
inline bool is_unknown_place(std::string_view place) {
  return place.starts_with('<') || place.starts_with('$');
}

enum class Locality : std::uint8_t { Zone, Hall, Center };

/// "zone", "data hall" or "data center".
std::string_view noun_of(Locality level);
/// A worker whose place is not known counts as a place of its own.
std::string_view place_of(const Worker& worker, Locality level);

/// Replicas lie in `places` different places, and in `zones` different zones of each.
struct ReplicationPolicy {
  Locality level = Locality::Zone;
  int places = 1;
  int zones = 1;

  [[nodiscard]] int replicas() const { return places * zones; }
};

enum class Replicas : std::uint8_t { Storage, Logs, SatelliteLogs };

/// One full set of replicas, and the workers that may hold it.
struct ReplicaPool {
  Replicas kind = Replicas::Storage;
  ReplicationPolicy policy;
  ReplicationPolicy fallback;        ///< is used when `policy` cannot be met
  std::string region;                ///< its main data center; empty without regions
  std::vector<std::string> centers;  ///< empty means any data center
  bool is_standby = false;           ///< its region has a negative priority, so it never takes over
  bool has_anti_quorum = false;      ///< a commit waits only for the logs of `fallback`

  [[nodiscard]] bool admits(const Worker& worker) const;
};

/// The number of satellite logs that hold each write; 0 without a mode, -1 for an unknown mode.
int satellite_replicas(const Region& region);

/// The pools of all usable regions, starting with those of the primary region.
std::vector<ReplicaPool> pools_of(const DatabaseConfiguration& configuration, const Database& db);

/// The configuration of the running database, or that of the spec if there is none yet.
const DatabaseConfiguration& live_configuration(const Database& db, const ClusterSpec& spec);

using WorkerFilter = std::function<bool(const Worker&)>;

/// How many of the policy's places the chosen workers of the pool fill, from 0 to `policy.places`.
/// The full number means that some data can have all its replicas on these workers.
int filled_places(const ReplicaPool& pool, const ReplicationPolicy& policy, const Workers& workers,
                  const WorkerFilter& is_chosen);

/// Why the configuration cannot place its replicas on the workers that are not excluded. Empty if
/// it can, or if the workers `before` had no more places for them.
std::string replica_shortage(const DatabaseConfiguration& configuration, const Database& db,
                             const Workers& workers, const Workers* before = nullptr);

/// Whether the log classes alone have the places for all logs, so that none runs beside storage.
bool has_dedicated_logs(const DatabaseConfiguration& configuration, const Database& db,
                        const Workers& workers);

}  // namespace ballast::fdb
