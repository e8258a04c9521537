// SPDX-License-Identifier: BSD-2-Clause
// The model on which passes are simulated: the snapshot, the wish, a clock, and what the passes
// leave behind.
#pragma once

#include <algorithm>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "fdb/model/cluster.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/server_config.hpp"
#include "fdb/simulation/pod_scheduling.hpp"
#include "fdb/simulation/trace_step.hpp"
#include "operators/plan/journal.hpp"

namespace ballast::fdb {

/// A process group with what is under way for it until the next pass.
struct Member : ProcessGroup {
  bool is_new = false;             ///< added by the plan
  bool pod_created = false;        ///< in this pass
  bool pod_deleted = false;        ///< in this pass, to be made anew
  bool resources_deleted = false;  ///< in this pass, for good
  bool is_killed = false;          ///< in this pass
  bool was_touched = false;        ///< the plan made its pod (anew): snapshot troubles are over
  bool exclude_running = false;    ///< excluded, its data and roles have not moved away yet
  bool exclusion_told = false;     ///< a step of the plan says that its exclusion runs
  int pods_started = 0;            ///< by the plan: each has an address of its own
  int settled_in = 0;  ///< epoch of the world in which its conditions were found to be lasting
  bool has_bound_domain = false;  ///< fault_domain is a logical one, fixed for life
  bool differs_beyond_version{};  ///< its pod would change without an upgrade, too
  bool has_reloaded{};            ///< its monitor has accepted a configuration since the snapshot
  std::string rejection{};        ///< why its pod cannot load the monitor configuration
  std::optional<std::string> reported_zone{};  ///< cache of deletion_zone()
  bool has_stranded_data{};        ///< a server that is down has replicas that were not restored
  std::vector<Process> stopped{};  ///< the servers of its last pod, whose files the volume keeps
  bool has_unverified_data{};      ///< it is down, and only the passing of time suggests that the
                                   ///< database has healed

  /// The operator ignores tolerations, so it would replace this new group in turn.
  [[nodiscard]] bool is_new_on_tainted_node() const {
    return is_new && conditions.has(Condition::NodeTaintReplacing);
  }
};

/// What the snapshot's pods of a class tell of sizes.
struct ClassSizes {
  std::optional<double> disk_per_request;  ///< bytes of the disk for each byte of the claim
  bool has_stored = false;                 ///< some of them tell what they store
};

/// What one replica of all data takes, in bytes. No step changes it.
struct ReplicaSize {
  std::optional<double> stored;   ///< keys and values
  std::optional<double> on_disk;  ///< without the space that the engine can reuse
  std::optional<double> in_memory;
  bool is_in_memory = false;  ///< all storage servers of the snapshot run a memory engine
};

struct Assessment;

/// A state that a simulation has passed through.
struct AssessedState {
  int serial = 0;  ///< of the last step before it
  std::uint64_t checksum = 0;
  bool lasts = false;  ///< a reconcile ends in it, so the database has time to move data
  std::shared_ptr<const Assessment> assessment;
};

/// Texts as small numbers, so that 2,000 groups compare quickly.
class Interner {
 public:
  int id(const std::string& text) {
    const auto [entry, is_new] = ids_.emplace(text, static_cast<int>(ids_.size()) + 1);
    if (is_new) texts_.push_back(text);
    return entry->second;
  }
  /// The text behind a number; null where there is none.
  [[nodiscard]] const std::string* text(int id) const {
    const auto at = static_cast<std::size_t>(id) - 1;
    return id > 0 && at < texts_.size() ? &texts_[at] : nullptr;
  }

 private:
  std::unordered_map<std::string, int> ids_;
  std::vector<std::string> texts_;  ///< behind number i + 1
};

/// What ended or delayed the pass.
struct PassState {
  int number = 0;
  bool has_ended = false;
  bool made_progress = false;
  std::int64_t delay = 0;         ///< longest delayed requeue asked for, seconds
  std::int64_t end_delay = 0;     ///< of the step that ended the pass
  std::vector<TraceStep> waits;   ///< gates that depend on time or on the world
  std::vector<TraceStep> blocks;  ///< gates that nothing known will open
  bool config_map_written = false;
  bool is_quiet = false;               ///< only the status and the removals were looked at
  bool coordinators_deferred = false;  ///< invalid, and not all addresses are ready for others
  /// Seconds after which the next pass comes.
  [[nodiscard]] std::int64_t requeue() const {
    return has_ended ? end_delay : std::max<std::int64_t>(10, delay);
  }
  /// What the fault tolerance lacked when the pass began: the operator reads the status once.
  std::optional<std::string> tolerance_lack;
  /// Groups that handed the role over in this pass; that status still has them as coordinators.
  std::set<std::string> former_coordinators;
  /// The zone whose maintenance ended in this pass, if that status still has it.
  std::string former_maintenance_zone{};
  /// Keys of the ConfigMap that this pass added, changed or removed.
  std::set<std::string> config_keys_written{};
};

struct World;

/// States of the world that somebody wants to see, each right after a step has been done; after a
/// wait, once it is over.
struct Captures {
  std::set<int> wanted;  ///< serial numbers of steps
  std::map<int, std::shared_ptr<const World>> taken;
  std::set<int> due;         ///< done, but what belongs to them may still follow
  std::set<int> after_pass;  ///< waits: due once the world has moved
};

/// Caches depend on `status` and `groups`. Change those through the methods under "Changes", which
/// keep the caches valid.
struct World : operators::Journal<operators::Log<TraceStep>> {
  const Cluster* snapshot = nullptr;
  ClusterSpec spec;
  PlanOptions options;
  ClusterStatus status;
  std::vector<Member> groups;  ///< sorted by ID
  Database db;
  std::map<std::string, std::string> config_map;
  std::map<std::string, std::string> config_map_metadata;  ///< as the old spec wished it
  bool has_config_map = true;
  int config_map_epoch = 0;  ///< epoch in which it was last compared
  bool has_headless_service = false;
  Time now = 0;
  PerClass<int> wanted{};
  DatabaseConfiguration wanted_configuration;
  Interner commands;
  Interner configs;
  PassState pass;
  Footprint latest_footprint;
  int passes = 0;
  int serial = 0;                 ///< of the latest step, dropped ones counted
  bool is_quiet = false;          ///< only removals are under way
  bool pods_changed = true;       ///< since the densities and images in use were counted
  bool recovery_pending = false;  ///< a configure of this pass causes a recovery afterwards
  bool replication_pending = false;
  bool spread_pending = false;   ///< data has moved in this pass, also to pods that are starting
  PerClass<ClassSizes> sizes{};  ///< of the snapshot's pods, for pods that start
  bool has_estimated_sizes = false;  ///< some servers got a share of the database's sum
  bool is_upgrading = false;         ///< incompatible, servers still run the old version
  bool has_peers = false;            ///< the other objects of the database are planned as well
  bool buggify_done = false;
  bool began_without_own_ips = false;  ///< some pods of the snapshot do not know theirs
  std::map<std::string, Time> maintenance_groups;
  bool coordinators_moved = false;  ///< a pod that holds one went or came since the last pass
  bool has_lost_quorum = false;     ///< by steps of the plan
  bool heals = false;               ///< data that the snapshot lacks comes back with its groups
  bool heals_storage = false;       ///< some of these are storage groups
  Captures captures;
  PodScheduling scheduling;
  std::set<std::string> injected_variables{};  ///< set by a webhook or the image
  ReplicaSize replica{};
  bool lacks_foreign_replica{};         ///< a storage server of another cluster object is down
  std::vector<AssessedState> states{};  ///< starting with that of the snapshot
  int assessed_serial{};                ///< of the last step whose state is among them

  [[nodiscard]] CommandInputs inputs() const {
    return {&spec, &status, &snapshot->name, &snapshot->name_space};
  }
  [[nodiscard]] bool is_seed() const { return options.profile == Profile::Seed; }
  /// --assume-healthy waives the problems of the snapshot, but never an outage that the plan
  /// causes.
  [[nodiscard]] bool ignores_health() const { return options.assume_healthy && !has_lost_quorum; }
  [[nodiscard]] bool by_locality() const {
    return !is_seed() && spec.excludes_by_locality(status.running_version);
  }
  [[nodiscard]] bool is_tls_conversion() const {
    return status.required.tls && status.required.non_tls;
  }
  /// Whether replacements and pod updates wait for an upgrade or a change of TLS.
  [[nodiscard]] bool defers_pod_changes() const;
  /// Whether the operator sees a difference between the group's pod and the spec now.
  [[nodiscard]] bool is_outdated(const Member& group) const;
  Member* find(std::string_view id);
  [[nodiscard]] const Member* find(std::string_view id) const;

  // Changes.

  void begin_pass();
  /// Sets a field of the status on which start commands and configuration files depend.
  template <class T>
  void set_status(T ClusterStatus::* field, std::type_identity_t<T> value) {
    status.*field = std::move(value);
    clear_signature_cache();
  }
  /// Returns the group for a change, after which its conditions are evaluated again.
  Member& edit(Member& group) {
    rouse(group);
    return group;
  }
  /// The same for a change of its pod, its volume or its processes' version. The next pass then
  /// derives the densities, the image types and the running version again.
  Member& edit_pod(Member& group) {
    pods_changed = true;
    return edit(group);
  }
  /// Records that the status reflects all changes of pods so far.
  void mark_pods_counted() { pods_changed = false; }
  /// Marks the group for removal.
  void mark(Member& group);
  /// Both invalidate all pointers to groups. `ids` must be sorted.
  void add_groups(std::vector<Member> added);
  void drop_groups(const std::vector<std::string>& ids);

  // The journal.

  /// Appends a step of this pass. Classes and target order come from `targets`.
  TraceStep& emit(Reconciler reconciler, Action action, std::vector<std::string> targets,
                  std::string detail = {});
  /// A gate that time or the world will open; `until` where it is known. Without targets it holds
  /// the whole pass, and is a step only if `tells_always`.
  void wait(Reconciler reconciler, std::string gate, std::int64_t required,
            std::vector<std::string> targets, std::optional<Time> until, std::string observed = {},
            std::string stopped_by = {}, bool tells_always = false);
  /// A gate that only a change of state opens.
  void block(Reconciler reconciler, std::string gate, std::vector<std::string> targets,
             std::string observed);
  /// What `reconciler` held back at `gate` has happened: its wait lines are final.
  void release(Reconciler reconciler, std::string_view gate, std::int64_t required);
  /// The same for every wait at the gate, whatever it required.
  void release_gate(Reconciler reconciler, std::string_view gate);
  /// Assesses the state, and takes the captures that are due: between two steps, or after a
  /// reconciler.
  void capture();
  void end_pass(std::int64_t delay);
  void delay_pass(std::int64_t delay);

  /// Seconds since the last recovery; very large where it is not known.
  [[nodiscard]] std::int64_t recovery_age() const;
  void recovered() { db.recovered_at = now; }
  [[nodiscard]] int command_id(ProcessClass c, ImageType image, int density);
  [[nodiscard]] int config_id(ProcessClass c, ImageType image, int density);
  /// The same for the group's pod, which must exist.
  [[nodiscard]] int command_id(const Member& group);
  [[nodiscard]] int config_id(const Member& group);
  /// Its conditions stay as they are until something happens to the group.
  [[nodiscard]] bool is_settled(const Member& group) const { return group.settled_in == epoch_; }
  void settle_down(Member& group) const {
    group.settled_in = epoch_;
    knows_awake_ = false;
  }
  /// Positions of the groups to which a pass may do something: those that have not settled, and the
  /// departing ones. The others are as wished, or wait untouched until their replacement begins.
  /// The list stays as it is while it is walked, but not when groups come or go.
  const std::vector<std::size_t>& awake();
  /// Positions of the groups that are marked or whose resources are terminating.
  const std::vector<std::size_t>& departing();
  /// Groups of each class, all and unmarked.
  struct Counts {
    PerClass<int> all{};
    PerClass<int> unmarked{};
  };
  const Counts& counts();
  [[nodiscard]] int epoch() const { return epoch_; }
  /// Pods and volumes there are once what was deleted in this pass is gone.
  [[nodiscard]] Footprint footprint() const;
  /// `latest_footprint` brought up to date where the pass did nothing but remove.
  void shrink_footprint();

  /// Time alone changes something at `until`: a pass comes then, but no step tells of it.
  void look_again(std::string gate, std::optional<Time> until);
  /// Servers that the group should have.
  [[nodiscard]] int expected_processes(const Member& group) const;

 private:
  void clear_signature_cache() {
    command_cache_.clear();
    config_cache_.clear();
    ++epoch_;
    forget_awake();
  }
  void rouse(Member& group) {
    group.settled_in = 0;
    forget_awake();
  }
  void forget_awake() { knows_awake_ = false; }
  void forget_departing() {
    departing_.reset();
    forget_awake();
  }

  int epoch_ = 1;
  std::optional<std::vector<std::size_t>> departing_;
  Counts counts_;  ///< of the time when `departing_` was put together
  std::vector<std::size_t> awake_;
  mutable bool knows_awake_ = false;
  std::map<std::tuple<ProcessClass, ImageType, int>, int> command_cache_;
  std::map<std::tuple<ProcessClass, ImageType, int>, int> config_cache_;
};

/// Storage in the zone under maintenance: the operator neither looks at it nor replaces it.
inline bool is_maintained(const Database& db, const ProcessGroup& group) {
  return !db.maintenance_zone.empty() && group.process_class == ProcessClass::Storage &&
         group.fault_domain == db.maintenance_zone;
}

/// The group's fault domain. A group whose zone is not known counts as a zone of its own.
inline std::string zone_or_own(const ProcessGroup& group) {
  return group.fault_domain.empty() ? own_zone(group.id) : group.fault_domain;
}

/// The zones that the database's current redundancy mode needs.
inline int required_zones(const Database& db, const ClusterSpec& desired) {
  const DatabaseConfiguration& current = db.configuration ? *db.configuration : desired.database;
  return redundancy_of(current.redundancy_mode).minimum_domains;
}

/// The database has a configuration, and it is not the desired one.
inline bool configuration_differs(const World& world) {
  const DatabaseConfiguration& wanted = world.wanted_configuration;
  return world.db.configuration &&
         comparable_configuration(*world.db.configuration, wanted) != wanted;
}

/// "the database is not available", with the cause that the client reported.
std::string unavailable_text(const Database& db);

/// The start of a simulation: snapshot and wish joined, nothing done yet.
World make_world(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options);

/// The pod was made a moment ago and is on its way up, as far as the snapshot can tell.
bool is_starting(const Cluster& snapshot, const ClusterSpec& desired, const ProcessGroup& group);

/// Differences of pods and volumes from the wish, once, at the start of a simulation.
void compare_specs(World& world);

/// The group's pod, or its claim once that is gone, is being deleted and will be gone soon. A pod
/// that has been so for longer than the operator waits for it is stuck, say on a dead node.
bool is_vanishing(const World& world, const Member& group);

/// Some groups with data neither report nor have been emptied, or are being emptied just now.
bool lacks_data(const World& world, std::optional<ProcessClass> of_class = std::nullopt);

/// What happens between two passes. True where anything did.
bool settle(World& world);

/// Killed servers are back and recoveries over: what a step of the last pass set off at once.
void settle_restarts(World& world);

/// Servers of a pod that starts now: running, reporting, holding nothing yet.
void start_processes(World& world, Member& group);

// Gates. Each returns whether it holds; where it does not, the wait or block is recorded and the
// pass ended or delayed.

/// A gate of the database: available, at most 10 generations, and the last recovery at least `age`
/// seconds ago.
struct DatabaseGate {
  Reconciler reconciler = Reconciler::UpdateStatus;
  std::int64_t age = 0;
  bool checks_state = true;
  std::vector<std::string> targets;
  bool tells_always = false;  ///< a wait is a step although it holds no group
};
bool passes(World& world, const DatabaseGate& gate);

/// Takes or extends the lock that operators of one database share, where the object uses it.
bool takes_lock(World& world, Reconciler reconciler, const std::vector<std::string>& targets);
/// The fault tolerance was there when the pass began; `gate.age` is not looked at.
bool is_tolerant(World& world, const DatabaseGate& gate);

/// The fault tolerance that the configured mode wants is there; otherwise why not.
std::optional<std::string> lacks_fault_tolerance(const World& world);
/// Says so if the status tolerates fewer zone failures than the redundancy mode promises; empty
/// otherwise. The operator does not read these numbers.
std::string low_zone_tolerance(const Cluster& cluster);

/// In their order: whoever records a step sorts its targets.
template <class Group>
std::vector<std::string> ids_of(const std::vector<Group*>& groups) {
  return mapped(groups, &Member::id);
}

}  // namespace ballast::fdb
