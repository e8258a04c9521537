// SPDX-License-Identifier: BSD-2-Clause
// The snapshot: process groups, their pods, and the status of the database.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/contains.hpp"
#include "core/result.hpp"
#include "doc/tree.hpp"
#include "fdb/model/condition.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/spec.hpp"
#include "kube/scheduling_state.hpp"

namespace ballast::operators {
struct ObjectHealth;
}

namespace ballast::fdb {

// A process group: one pod, its volume and service, the servers in it, and what the operator
// remembers of it.

enum class Phase : std::uint8_t { Pending, Running, Succeeded, Failed };

struct Pod {
  std::string name;
  std::string node;                     ///< empty: not known
  std::vector<std::string> public_ips;  ///< of the service where that is the source
  std::string own_ip;                   ///< of the pod itself; empty: not known
  std::optional<Time> created;
  std::optional<Time> terminating_since;
  bool is_held = false;  ///< by a finalizer: once deleted, it stays and terminates for ever
  Phase phase = Phase::Running;
  bool is_ready = true;
  std::string unschedulable;  ///< the scheduler's message of a pending pod
  int servers = 1;
  ImageType image_type = ImageType::Unified;
  int ip_family = 0;
  IpSource public_ip_source = IpSource::Pod;
  Pairs node_selector;
  Pairs labels, annotations;  ///< all that were given
  std::vector<Container> containers;
  std::vector<Container> init_containers;
  std::optional<std::int64_t> run_as_user, run_as_group, fs_group;
  std::string fs_group_change_policy;
  std::string distribution_key;
  std::string claim_name;       ///< of the data volume
  std::string version;          ///< tag of the main image; empty: not known
  std::string sidecar_version;  ///< tag of the sidecar's image; empty: not known
  /// Leaves of its spec, named as those of a template. Null unless the pod was given whole, so
  /// that what is not among them is not in the pod. Shared: worlds are copied often.
  std::shared_ptr<const std::map<std::string, std::string>> fields;
  bool knows_own_ip = true;  ///< its environment names it, so servers can be told to listen there
  bool is_isolated = false;
  bool is_assumed = false;    ///< no pods were given: made up from the spec
  bool spec_differs = false;  ///< from the wanted pod spec (see the planner's rule)
  bool metadata_differs = false;
  bool has_config_hash = true;
  std::string config_hash;  ///< annotation: of the config map that its files were copied from
  std::optional<Time> outdated_seen;  ///< annotation: when its files last lagged behind the map
  bool has_node_note = false;  ///< annotation that names its node; written after it was scheduled
  int config = 0;              ///< number of the configuration it runs with; the planner's
  /// The variables that the monitor of the unified image reports in its annotation. Null if the pod
  /// has no such annotation.
  std::shared_ptr<const std::map<std::string, std::string>> reported_variables{};
  std::shared_ptr<const doc::Tree> spec{};  ///< from which `fields` were read; null without them
};

struct Volume {
  std::string name;
  std::string spec_hash;      ///< annotation; empty: none
  Pairs labels, annotations;  ///< all that were given
  std::int64_t request_bytes = 0;
  std::int64_t capacity_bytes = 0;  ///< 0: not known
  bool is_assumed = false;
  bool is_terminating = false;
  bool metadata_differs = false;
};

/// One server that the database reports.
struct Process {
  int number = 1;                  ///< within the pod, from 1
  std::vector<Address> addresses;  ///< the first is the one it is known by
  ProcessClass process_class = ProcessClass::Unset;
  std::string zone, machine, data_center, data_hall, dns_name;
  bool is_excluded = false;
  bool is_coordinator = false;
  bool has_role = false;  ///< any role besides coordinator
  bool has_storage_role = false;
  bool has_log_role = false;
  bool has_io_error = false;
  /// It tells no start command or no version although others do: something is wrong with it, and it
  /// counts as missing.
  bool is_incomplete = false;
  double run_loop_busy = 0;
  std::string version;       ///< empty: not reported
  std::string command_line;  ///< empty: not reported
  std::optional<Time> started;
  std::optional<std::int64_t> stored_bytes, used_bytes, store_free_bytes, store_total_bytes;
  std::optional<std::int64_t> disk_free_bytes, disk_total_bytes;
  int command = 0;                  ///< number of the start command it runs with; the planner's
  std::int64_t reusable_bytes = 0;  ///< part of `used_bytes` that the storage engine can reuse
  std::string engine{};             ///< of its storage server; empty: not reported
  bool has_transaction_role{};      ///< a role whose loss causes a recovery
  bool has_commit_role{};  ///< the status shows such a role, besides a log or the data distributor
  double log_bytes_per_second{};                                    ///< that its logs receive
  std::optional<std::int64_t> log_free_bytes{}, log_total_bytes{};  ///< of the disk of its logs
  std::int64_t log_file_bytes{};
  double disk_writes{}, disk_writes_per_second{};  ///< of the whole device; 0 if not reported
  std::string disk_id{};                           ///< the locality, which only a user sets
  /// Equal for the processes that share a disk. If it is empty, the process group stands for it.
  std::string disk{};
  bool is_disk_assumed{};  ///< the status cannot show whether that disk is shared
  /// The used bytes of the other datasets in its pool, which were added to the size of its disk.
  std::int64_t pooled_bytes{};

  /// A machine that is not known is told apart as its zone is.
  [[nodiscard]] const std::string& machine_or_zone() const {
    return machine.empty() ? zone : machine;
  }
};

struct ProcessGroup {
  std::string id;
  ProcessClass process_class = ProcessClass::Unset;
  std::string prefix;
  int number = 0;
  std::vector<std::string> addresses;  ///< oldest first; what it is excluded under
  std::optional<Time> marked;          ///< removal timestamp
  std::optional<Time> excluded;        ///< exclusion timestamp
  bool exclusion_skipped = false;
  bool marked_time_unknown = false;
  Conditions conditions;
  /// Conditions of the snapshot that no given input can confirm or refute; they hold until the pod
  /// is made anew.
  Conditions carried;
  std::string fault_domain;

  std::optional<Pod> pod;
  std::optional<Volume> volume;
  bool has_service = false;
  std::string service_ip;
  std::vector<Process> processes;                    ///< reporting, by number
  std::vector<std::pair<std::string, Time>> taints;  ///< of its node: key, since

  [[nodiscard]] bool is_marked() const { return marked.has_value(); }
  [[nodiscard]] bool is_excluded() const { return excluded.has_value() || exclusion_skipped; }
  [[nodiscard]] bool is_leaving() const { return is_marked() && is_excluded(); }
  [[nodiscard]] bool is_being_removed() const { return is_marked() && !is_excluded(); }
  [[nodiscard]] bool is_coordinator() const;
  [[nodiscard]] bool has_excluded_process() const;
  /// Its servers that report all they have to.
  [[nodiscard]] int reporting() const;
  /// Sum over its servers; nothing where none is reported.
  [[nodiscard]] std::optional<std::int64_t> stored_bytes() const;
};

/// The number of groups of each class that are not marked for removal.
template <class Group>
PerClass<int> unmarked_counts(const std::vector<Group>& groups) {
  PerClass<int> counts{};
  for (const Group& group : groups) counts[index(group.process_class)] += group.is_marked() ? 0 : 1;
  return counts;
}

// What the database says of itself (machine-readable status), apart from its processes.

struct CoordinatorState {
  Address address;
  bool is_reachable = true;
  std::string held_by = {};  ///< group whose server answers there, or did last; empty: not known
  bool is_lost = false;      ///< not reachable since its server went, not from the start
};

/// Replication of one generation of logs: factor 0 means that the kind of log is not in use.
struct LogSet {
  int factor = 0, tolerance = 0;
  int remote_factor = 0, remote_tolerance = 0;
  int satellite_factor = 0, satellite_tolerance = 0;
  bool is_current = true;
};

/// A version of the client library, and who has none that is newer.
struct ClientVersion {
  std::string version;
  std::string protocol;
  std::vector<std::pair<std::string, std::string>> clients;  ///< address, log group
};

/// One release of the client library. A sample lists addresses and log groups.
struct ClientLibrary {
  Version version;
  std::int64_t count = 0;  ///< of all clients that have loaded it
  std::vector<std::pair<std::string, std::string>> sample;
  /// The clients that have no newer protocol. One library of each protocol has them all.
  std::int64_t newest_count = 0;
  std::vector<std::pair<std::string, std::string>> newest_sample;
};

struct Clients {
  std::int64_t count = 0;
  std::vector<ClientLibrary> libraries;
};

struct BackupAgent {
  Version version;
  std::string host;  ///< empty if its release does not report it
};

struct BackupTag {
  std::string name;
  bool is_running = false;
  bool has_failed = false;
  std::optional<std::int64_t> seconds_behind;  ///< of the last restorable version
};

/// What the backup agents report in `cluster.layers.backup`.
struct Backups {
  std::vector<BackupAgent> agents;
  std::vector<BackupTag> tags;
  bool is_paused = false;
};

/// A server that belongs to no group of the object: of other objects of the same database, or of
/// nobody that is known. Coordinators are judged by all servers, groups by their own.
struct ForeignProcess {
  std::string group;  ///< its instance ID; empty: none
  Process process;
  bool is_assumed = false;  ///< no status was given: made up from the connection string
};

struct Database {
  bool is_given = false;  ///< a status document was read
  bool is_available = true;
  bool coordinators_given = false;
  bool quorum_reachable = true;
  std::vector<CoordinatorState> coordinators;
  std::set<std::string> exclusions;  ///< addresses and localities
  std::optional<DatabaseConfiguration> configuration;
  std::optional<Time> recovered_at;  ///< nothing: not known, taken as long ago
  std::optional<int> active_generations;
  std::string recovery_state;
  std::optional<std::vector<int>>
      replicas_remaining;                   ///< per team tracker; nothing: section missing
  std::optional<std::vector<LogSet>> logs;  ///< nothing: section missing
  bool data_is_healthy = true;
  std::optional<double> data_lag_seconds, durability_lag_seconds;
  std::optional<std::int64_t> log_queue_bytes, storage_queue_bytes;
  bool can_clean_bounce = true;
  std::string maintenance_zone;
  std::optional<Time> maintenance_until;  ///< when the database ends it by itself; nothing: unknown
  std::set<std::string> messages;
  std::vector<Address> incompatible_connections;
  std::vector<ClientVersion> clients;
  std::optional<std::int64_t> total_kv_bytes, total_disk_used_bytes;
  bool layers_missing_configuration = false;
  std::string connection_string;
  std::optional<bool> full_replication;
  std::string active_primary;
  std::string limited_by;
  std::optional<Time> timestamp;
  std::vector<ForeignProcess> foreign;
  // What the operators of several objects tell each other; known where they are planned together.
  std::string lock_owner;  ///< ID of the object that holds the lock; empty: nobody
  Time lock_until = 0;
  std::set<std::string> lock_denied;       ///< IDs that may not have it
  std::set<std::string> pending_upgrades;  ///< groups whose binaries are ready

  /// False if the status had no process list, as when the database is unavailable. That says
  /// nothing about the processes, so they are assumed as if no status had been given.
  bool lists_processes = true;
  std::string client_message;  ///< why the client could not get a full status
  bool is_locked{};            ///< by `lock` in fdbcli, a restore or a DR switchover
  /// How many more zones may fail before data or availability is lost, whichever is fewer.
  std::optional<int> zone_failures{};
  int degraded_processes{};         ///< marked as degraded, or with error messages
  double datacenter_lag_seconds{};  ///< of the remote region
  bool is_healing{};                ///< the data distributor is restoring missing replicas
  bool reports_healthy{};           ///< client.database_status.healthy
  Clients connected{};
  Backups backups{};
  std::string tenant_mode{};    ///< empty: not reported
  std::int64_t moving_bytes{};  ///< of the shards that are being moved or are queued
  bool is_wiggling{};           ///< the storage wiggle has chosen a server to empty
  bool is_rebalancing_off{};
  bool has_probe_results{};           ///< the status has started a transaction, read and committed
  double written_bytes_per_second{};  ///< by the clients, without replicas
  /// The free space of the fullest log, less the reserve at which the ratekeeper stops writes.
  std::optional<std::int64_t> log_operating_bytes{};
  std::string encryption_at_rest_mode{};  ///< empty: not reported
  std::string recovery_need{};            ///< what the recovery in the status waits for
  /// The issues or the reasons that the status lists for some of `messages`.
  std::map<std::string, std::vector<std::string>> message_details{};
  bool has_unhealthy_servers{};  ///< the data distributor counts a failed or unwanted server
};

// The snapshot that is planned on.

struct RequiredAddresses {
  bool tls = false;
  bool non_tls = true;
  friend bool operator==(const RequiredAddresses&, const RequiredAddresses&) = default;
};

/// The operator's notes on the whole cluster.
struct ClusterStatus {
  Version running_version;
  bool is_configured = false;
  std::string connection_string;
  std::optional<DatabaseConfiguration> configuration;
  RequiredAddresses required;
  bool has_listen_ips = true;  ///< hasListenIPsForAllPods: start commands may name the pod's own IP
  std::vector<int> storage_densities;
  std::vector<int> log_densities;
  std::vector<ImageType> image_types;
  std::vector<std::string> work_under_way;  ///< states that the operator saw after its last success
  std::optional<PerClass<int>> counts;      ///< groups per class, which early operators noted
  bool is_reconciled = false;  ///< the operator reports that it has reconciled this generation
};

/// Which kinds of input were there. A kind that is given is complete; one that is not is assumed
/// healthy.
struct Given {
  bool status = false;  ///< the object had a status with groups
  bool pods = false;
  bool volumes = false;
  bool services = false;
  bool config_maps = false;
  bool nodes = false;
  bool database = false;
};

/// What the operator's own Deployment or pods show.
struct OperatorProcess {
  std::vector<std::string> arguments;
  /// The versions in the tags of its init containers, such as "7.3". They provide its binaries.
  std::vector<std::string> binaries;
  bool is_stopped = false;  ///< every Deployment has 0 replicas
  bool lacks_certificate = false;
  std::string selector{};  ///< its --label-selector; empty if it has none
  friend bool operator==(const OperatorProcess&, const OperatorProcess&) = default;
};

struct Cluster {
  std::string name;
  std::string name_space = "default";
  std::string uid;
  std::int64_t generation = 0;
  bool is_v1beta1 = false;
  ClusterSpec spec;  ///< the snapshot's own
  ClusterStatus status;
  std::vector<ProcessGroup> groups;  ///< sorted by ID, bytewise
  Database database;
  Given given;
  bool has_headless_service = false;
  std::optional<std::map<std::string, std::string>>
      config_map;  ///< data; nothing where none was given
  std::map<std::string, std::vector<std::pair<std::string, Time>>> node_taints;
  std::map<std::string, std::map<std::string, std::string>> node_labels;
  Time now = 0;
  std::vector<CodedText> notes;          ///< aliases resolved, things kept but not understood
  std::vector<CodedText> disagreements;  ///< between status, pods, volumes and database
  std::vector<CodedText> assumptions;    ///< made while loading; every plan lists them
  std::shared_ptr<const kube::SchedulingState> scheduling;  ///< null if no nodes were given
  /// Paths in either spec that hfdb does not know, but that may have an effect.
  std::vector<std::string> unknown_fields;
  /// The paths that the edit adds and the API server rejects, each with advice on the real name.
  std::map<std::string, std::string> rejected_fields{};
  /// All other paths in either spec that the CRD does not have.
  std::vector<std::string> dropped_fields{};
  std::optional<OperatorProcess> operator_process{};  ///< nothing if it was not given
  /// Like `scheduling`, but also set if budgets were given without nodes.
  std::shared_ptr<const kube::SchedulingState> surroundings{};
  std::shared_ptr<const operators::ObjectHealth> object_health{};  ///< may be null

  [[nodiscard]] const ProcessGroup* find(std::string_view id) const;
  /// The name that the headless service gives to a pod.
  [[nodiscard]] std::string dns_name(const std::string& pod, const Routing& routing) const {
    return pod + "." + name + "." + name_space + ".svc." + routing.dns_domain;
  }
};

/// Whether the group's pod is so new that its processes are still expected to start.
inline bool has_starting_pod(const Cluster& snapshot, const ClusterSpec& desired,
                             const ProcessGroup& group) {
  if (!group.pod || !group.pod->created || group.pod->terminating_since) return false;
  const Pod& pod = *group.pod;
  const std::int64_t age = snapshot.now - *pod.created;
  if (age >= desired.automation.ignore_pending_seconds || !pod.unschedulable.empty()) return false;
  const bool waits = pod.phase == Phase::Pending && !pod.is_assumed;
  return waits || (pod.phase == Phase::Running && pod.is_ready && group.processes.empty() &&
                   snapshot.database.is_given);
}

// Pods and volume claims as the wish describes them.

/// The pod that the operator would make for the group now; nothing of it has run yet.
Pod templated_pod(const ClusterSpec& spec, std::string_view cluster, const ProcessGroup& group);
Volume templated_volume(const ClusterSpec& spec, std::string_view cluster,
                        const ProcessGroup& group);

/// Whether a new group of class `c` must do without the ID although none of its class has that
/// number: an exclusion or a list of removals names it, or a group of the snapshot has it against
/// its own class.
inline bool is_reserved_id(const std::string& id, ProcessClass c, const Cluster& snapshot,
                           const ClusterSpec& spec, const Database& db) {
  const ProcessGroup* namesake = snapshot.find(id);
  return (namesake != nullptr && namesake->process_class != c) ||
         db.exclusions.contains(locality_target(id)) || contains(spec.groups_to_remove, id) ||
         contains(spec.groups_to_remove_without_exclusion, id);
}

/// The numbers of all groups of the class, including those that are leaving.
template <class Group>
std::set<int> taken_numbers(const std::vector<Group>& groups, ProcessClass c) {
  std::set<int> taken;
  for (const Group& group : groups) {
    if (group.process_class == c) taken.insert(group.number);
  }
  return taken;
}

/// The lowest number above `last` that is neither taken nor reserved.
inline int next_free_number(int last, ProcessClass c, const std::set<int>& taken,
                            const Cluster& snapshot, const ClusterSpec& spec, const Database& db) {
  int number = last + 1;
  while (taken.contains(number) ||
         is_reserved_id(group_id(spec.group_prefix, c, number), c, snapshot, spec, db))
    ++number;
  return number;
}

}  // namespace ballast::fdb
