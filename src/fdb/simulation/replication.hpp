// SPDX-License-Identifier: BSD-2-Clause
// Where the replicas are, and which failures they survive.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/fdb/simulation/world.hpp"

namespace ballast::fdb {

// Where FoundationDB puts replicas: the processes of all cluster objects, and the replication
// policies that choose among them (configForToken and DatabaseConfiguration.cpp in its source).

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
  explicit Availability(const World& world);

  /// The state at the moment when the chosen workers fail together.
  [[nodiscard]] Availability without(const WorkerFilter& fails) const;
  /// The state once a recovery has recruited new logs. The database must be available.
  [[nodiscard]] Availability recovered() const;

  /// Why the database is not available; empty if it is.
  [[nodiscard]] std::string loss() const;
  /// How many more units may fail together, whichever they are, from 0 to `most`. The database must
  /// be available.
  [[nodiscard]] int tolerated(FailureUnit unit, int most) const;

  [[nodiscard]] const Workers& workers() const { return workers_; }
  [[nodiscard]] int reachable_coordinators() const;
  /// The zones with storage servers whose replicas are missing.
  [[nodiscard]] std::vector<std::string> degraded_zones() const;

 private:
  struct State {
    bool is_up = true;
    bool holds_data = false;
    bool holds_log = false;
    int coordinators = 0;
  };

  [[nodiscard]] const State& state_of(const Worker& worker) const;
  [[nodiscard]] int lost_places(const ReplicaPool& pool, const ReplicationPolicy& policy) const;
  [[nodiscard]] bool is_lost(const ReplicaPool& pool) const;
  [[nodiscard]] bool can_be_primary(const std::string& region) const;
  void count_hidden_losses(const Database& db);
  /// The positions of the workers of each unit. Units whose failures have the same effect are
  /// listed together.
  [[nodiscard]] std::vector<std::vector<std::vector<std::size_t>>> equal_units(
      FailureUnit unit) const;

  Workers workers_;
  std::vector<State> states_;  ///< one for each worker
  std::vector<ReplicaPool> pools_;
  int coordinators_ = 0;
  int unlisted_coordinators_ = 0;  ///< reachable, but no process of the status
  /// Replicas that the status reports as missing, beyond those of the workers that are down.
  int hidden_data_losses_ = 0;
  int hidden_log_losses_ = 0;
};

// FoundationDB restores lost replicas on the remaining storage servers without the operator.

/// The gate of the wait after which all replicas exist again.
inline constexpr std::string_view kHealingGate = "healing";

inline bool is_healing_wait(const TraceStep& step) {
  return step.action == Action::Wait && step.gate == kHealingGate;
}

/// Records that `reconciler` waits for the replicas. Returns false, and records nothing, unless the
/// status shows that the database is healing and has the zones and the space to finish.
bool wait_for_healing(World& world, Reconciler reconciler, std::vector<std::string> targets);

}  // namespace ballast::fdb
