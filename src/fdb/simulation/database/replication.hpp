// SPDX-License-Identifier: BSD-2-Clause
// Where the replicas are, and which failures they survive.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/find.hpp"
#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

// Where FoundationDB puts replicas: the processes of all cluster objects, and the replication
// policies that choose among them (configForToken and DatabaseConfiguration.cpp in its source).

/// A process of any cluster object, or a process group of this one that lacks processes. It points
/// into the world or the snapshot that it was made from.
struct Worker {
  std::string_view id;                  ///< of its process group; empty for a stranger
  const ProcessGroup* group = nullptr;  ///< null if it belongs to another object
  const Process* process = nullptr;     ///< null if it does not report
  ProcessClass process_class = ProcessClass::Unset;
  std::string_view zone;  ///< the ID stands for a zone that is not known
  std::string_view hall;  ///< empty if it has none
  std::string_view center;
  bool is_excluded = false;
  bool owns_disk = false;          ///< true for the first of the processes that share a disk
  const Member* member = nullptr;  ///< the group, if the worker is that of a world
  bool is_up = true;
  bool is_expected = false;  ///< it is down, but will run before its data has been copied elsewhere
  bool holds_data = false;
  bool holds_log = false;
  bool has_transaction_role = false;
  int coordinators = 0;           ///< reachable ones; only Availability counts them
  bool has_unready_node = false;  ///< then it is not up, whatever the status says
};
using Workers = std::vector<Worker>;

/// Equal for the workers that share a disk, as those of a pod do.
inline std::string_view disk_of(const Worker& worker) {
  const bool is_named = worker.process != nullptr && !worker.process->disk.empty();
  return is_named ? std::string_view(worker.process->disk) : worker.id;
}

/// A storage process without a role gets one within seconds, unless it is excluded.
inline bool holds_data(const Process& process, ProcessClass c) {
  return (process.has_role && process.has_storage_role) ||
         (c == ProcessClass::Storage && !process.is_excluded);
}

Workers workers_of(const World& world);
Workers snapshot_workers(const Cluster& snapshot);
/// The workers as they are once the groups in `leaving` are excluded too.
Workers with_exclusions(Workers workers, const std::vector<const Member*>& leaving);

/// Whether the database's status is the only input. All its processes then lack a process group.
inline bool is_status_only(const Cluster& snapshot) {
  return contains(snapshot.assumptions, "A-DATABASE-ONLY", &CodedText::code);
}

/// For some seconds after a process has died, the status lists it without any locality.
inline bool has_just_died(const ForeignProcess& other) {
  return other.group.empty() && other.process.zone.empty();
}

/// Without a status, the processes of the other cluster objects are not known.
inline bool knows_all_processes(const World& world) {
  return (world.db.is_given && world.db.lists_processes) || !world.spec.shares_database();
}

/// After a recovery, the roles of the transaction system can be on any process of the best class.
void recruit_roles(World& world);

/// A placeholder or a variable stands for a place that no input names.
inline bool is_unknown_place(std::string_view place) {
  return place.starts_with('<') || place.starts_with('$');
}

enum class Locality : std::uint8_t { Zone, Hall, Center };

/// "zone", "data hall" or "data center".
std::string_view noun_of(Locality level);
/// If the place of a worker is not known, its zone counts as a place of its own.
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
  /// Replicas that the status reports as missing, beyond those of the workers that are down.
  int hidden_losses = 0;
  bool is_misplaced = false;  ///< some data is only in different zones, whatever `policy` demands

  [[nodiscard]] bool admits(const Worker& worker) const;
};

/// The number of satellite logs that hold each write; 0 without a mode, -1 for an unknown mode.
int satellite_replicas(const Region& region);

/// The pools of all usable regions, starting with those of the primary region.
std::vector<ReplicaPool> pools_of(const DatabaseConfiguration& configuration, const Database& db);

/// The configuration of the running database, or that of the spec if there is none yet.
const DatabaseConfiguration& live_configuration(const Database& db, const ClusterSpec& spec);

/// The redundancy mode of the running database if the pools cannot describe it; otherwise empty.
inline std::string unmodelled_mode(const Database& db) {
  const std::string mode = db.configuration ? db.configuration->redundancy_mode : "";
  return is_known_redundancy_mode(mode) ? "" : mode;
}

/// Whether the data is still moving after a change to three data halls. The status does not name
/// the cause of a move. If no storage server has failed or is excluded, it is the policy itself.
bool is_entering_data_halls(const World& world, const Workers& workers);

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

// Whether the database serves reads and writes while some of its processes are down.

/// What fails as a whole.
enum class FailureUnit : std::uint8_t { Node, Zone, Hall, Center };

/// The node of the worker's pod, or else the machine that its process names. Empty if unknown.
std::string_view node_of(const Worker& worker);

struct ZoneMembers {
  std::set<std::string> groups;  ///< of all objects
  std::set<std::string> nodes;   ///< those that run a pod of this object, or have the zone's label
};

/// What a user means by a zone: a fault domain, or else a data hall, a data center, or the nodes
/// with that label topology.kubernetes.io/zone.
ZoneMembers zone_members(const Cluster& cluster, std::string_view name);

/// The status does not list the teams, so any servers that the policy allows may be one.
class Availability {
 public:
  /// The world must outlive the object.
  Availability(const World& world, Workers workers);

  /// The state at the moment when the chosen workers fail together.
  [[nodiscard]] Availability without(const WorkerFilter& fails) const;
  /// The state if all that has failed came back.
  [[nodiscard]] Availability repaired() const;
  /// The state once a recovery has recruited new logs. The database must be available.
  [[nodiscard]] Availability recovered() const;

  /// Why the database is not available; empty if it is.
  [[nodiscard]] std::string loss() const;
  /// The same for commits alone, which need no storage server.
  [[nodiscard]] std::string commit_loss() const;
  [[nodiscard]] bool has_all_data() const;
  /// False if the database must have processes that are not among the workers.
  [[nodiscard]] bool is_complete() const { return is_complete_; }
  /// How many more units may fail together, whichever they are, from 0 to `most`. The database must
  /// be available.
  [[nodiscard]] int tolerated(FailureUnit unit, int most) const;

  [[nodiscard]] const Workers& workers() const { return workers_; }
  [[nodiscard]] const std::string& primary_region() const { return pools_.front().region; }
  [[nodiscard]] int reachable_coordinators() const;
  /// A region that has lost some data, its logs or its satellite logs; empty if there is none.
  [[nodiscard]] std::string stopped_region() const;
  /// The zones with storage servers whose replicas are missing.
  [[nodiscard]] std::vector<std::string> degraded_zones() const;

 private:
  [[nodiscard]] int lost_places(const ReplicaPool& pool, const ReplicationPolicy& policy) const;
  [[nodiscard]] bool is_lost(const ReplicaPool& pool) const;
  [[nodiscard]] bool can_be_primary(const std::string& region) const;
  void count_hidden_losses(const World& world);

  Workers workers_;
  std::vector<ReplicaPool> pools_;
  int coordinators_ = 0;
  int unlisted_coordinators_ = 0;  ///< reachable, but no process of the status
  bool is_complete_ = true;
};

}  // namespace ballast::fdb
