// SPDX-License-Identifier: BSD-2-Clause
// Where the replicas are, and which failures they survive.
#include "fdb/simulation/database/replication.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <map>
#include <set>
#include <span>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "fdb/model/startup.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/exclude.hpp"
#include "fdb/simulation/operator/spread.hpp"

namespace ballast::fdb {
namespace {

struct SatelliteMode {
  std::string_view name;
  ReplicationPolicy policy;
  ReplicationPolicy fallback;
  bool has_anti_quorum = false;
};

constexpr auto kSatelliteModes = std::to_array<SatelliteMode>({
    {"one_satellite_single", {Locality::Center, 1, 1}, {Locality::Center, 1, 1}},
    {"one_satellite_double", {Locality::Center, 1, 2}, {Locality::Center, 1, 2}},
    {"one_satellite_triple", {Locality::Center, 1, 3}, {Locality::Center, 1, 3}},
    {"two_satellite_safe", {Locality::Center, 2, 2}, {Locality::Center, 1, 2}},
    {"two_satellite_fast", {Locality::Center, 2, 2}, {Locality::Center, 1, 2}, true},
});

const SatelliteMode* satellite_mode(const Region& region) {
  return find_by(kSatelliteModes, region.satellite_redundancy_mode, &SatelliteMode::name);
}

void add_worker(Workers& workers, std::string_view id, const ProcessGroup* group,
                const Process& process) {
  const std::string_view last_disk = workers.empty() ? "" : disk_of(workers.back());
  workers.push_back(
      {id, group, &process, group != nullptr ? group->process_class : process.process_class,
       process.zone.empty() ? id : process.zone, process.data_hall, process.data_center,
       process.is_excluded || (group != nullptr && group->is_excluded())});
  Worker& worker = workers.back();
  worker.owns_disk = id.empty() || disk_of(worker) != last_disk;
  worker.holds_data = holds_data(process, worker.process_class);
  worker.holds_log = process.has_role && process.has_log_role;
  worker.has_transaction_role =
      worker.holds_log || (process.has_role && process.has_transaction_role);
}

void add_workers(Workers& workers, const ProcessGroup& group, const ClusterSpec& spec,
                 bool has_stranded_data) {
  for (const Process& process : group.processes) add_worker(workers, group.id, &group, process);
  if (!group.processes.empty() && !has_stranded_data) return;
  const std::string_view hall = spec.data_hall;
  workers.push_back({group.id, &group, nullptr, group.process_class,
                     group.fault_domain.empty() ? group.id : group.fault_domain,
                     hall.empty() ? "<unknown>" : hall, spec.data_center, group.is_excluded()});
  workers.back().is_up = false;
  workers.back().holds_data = has_stranded_data;
}

void add_foreign_workers(Workers& workers, const Database& db) {
  for (const ForeignProcess& other : db.foreign) {
    if (!other.is_assumed && !has_just_died(other))
      add_worker(workers, other.group, nullptr, other.process);
  }
}

/// The status lists a process for a while after its pod has stopped.
void apply_pod_state(const World& world, const Member& group, Worker& worker) {
  const bool is_deleted = group.pod_deleted || (group.pod && group.pod->terminating_since);
  worker.member = &group;
  worker.is_up = worker.is_up && !is_deleted && !group.resources_deleted &&
                 (!group.pod || group.pod->phase == Phase::Running);
  if (worker.process == nullptr) {
    worker.is_excluded =
        worker.is_excluded || (group.is_marked() && has_exclusion(world.db, group));
  } else if (group.exclude_running && !world.db.is_given) {
    worker.holds_data = worker.holds_data || group.process_class == ProcessClass::Storage;
  }
  worker.is_expected = !worker.is_up && (!group.pod || group.pod_created || group.pod_deleted ||
                                         is_vanishing(world, group));
}

/// Which processes a recovery may give a role. It uses storage processes only if it lacks others
/// (machineClassFitness).
class Recruitment {
 public:
  Recruitment(const World& world, const Workers& workers) {
    const Workers running = filtered(workers, [](const Worker& one) {
      return one.process != nullptr && !one.is_excluded &&
             one.process_class != ProcessClass::Storage;
    });
    has_logs_ = !knows_all_processes(world) ||
                has_dedicated_logs(live_configuration(world.db, world.spec), world.db, running);
    has_stateless_ = contains(running, ProcessClass::Stateless, &Worker::process_class);
  }

  [[nodiscard]] bool may_log(ProcessClass c) const {
    return is_log_class(c) ||
           ((c == ProcessClass::Storage || c == ProcessClass::Unset) && !has_logs_);
  }
  [[nodiscard]] bool may_transact(ProcessClass c) const {
    return c == ProcessClass::Storage ? !has_logs_ || !has_stateless_ : is_transaction_system(c);
  }

 private:
  bool has_logs_ = false;
  bool has_stateless_ = false;
};

/// A running database has logs and a cluster controller. If no input says where, they may be on any
/// process that a recovery could choose.
void assume_roles(const World& world, Workers& workers) {
  const bool knows_logs = std::ranges::any_of(workers, &Worker::holds_log);
  const bool knows_others = std::ranges::any_of(
      workers, [](const Worker& one) { return one.has_transaction_role && !one.holds_log; });
  if (knows_logs && knows_others) return;
  const Recruitment recruitment(world, workers);
  for (Worker& worker : workers) {
    const bool is_draining = worker.member != nullptr && worker.member->exclude_running;
    if (worker.process == nullptr || (worker.process->is_excluded && !is_draining)) continue;
    if (!knows_logs) worker.holds_log = recruitment.may_log(worker.process_class);
    worker.has_transaction_role |= recruitment.may_transact(worker.process_class);
  }
}

/// The value that the group's node has for the label behind `locality`, or null. An evicted pod has
/// no node, but its fault domain names the nodes on which it may have run.
const std::string* label_of_last_node(const Cluster& cluster, const ProcessGroup& group,
                                      const StartValue& locality) {
  if (!locality.is_node_label()) return nullptr;
  const std::string& zone = group.fault_domain;
  const std::string* found = nullptr;
  for (const auto& [node, labels] : cluster.node_labels) {
    const bool is_in_zone =
        !zone.empty() && (node == zone || lookup(labels, cluster.spec.fault_domain.key) == zone);
    if (host_of(group).empty() ? !is_in_zone : node != host_of(group)) continue;
    const std::string* value = label_behind(labels, locality.source);
    if (value == nullptr || (found != nullptr && *found != *value)) return nullptr;
    found = value;
  }
  return found;
}

Localities localities_of_stopped(const Cluster& cluster, ProcessGroup group) {
  if (!group.pod) group.pod = templated_pod(cluster.spec, cluster.name, group);
  return localities_of(cluster.spec, {cluster, cluster.spec, group});
}

/// A process that is down reports no locality. Its pod or its node may show it, and the other
/// processes of its zone have the same localities.
void complete_localities(Workers& workers, const Cluster& cluster) {
  const auto has_locality = [](const Worker& one) {
    return one.process != nullptr &&
           !(is_unknown_place(one.hall) || (one.hall.empty() && one.center.empty()));
  };
  if (std::ranges::none_of(workers, has_locality)) return;
  for (Worker& worker : workers) {
    if (worker.process != nullptr || worker.group->addresses.empty()) continue;
    const Localities own = localities_of_stopped(cluster, *worker.group);
    const StartValue& hall = own.data_hall;
    if (const auto* label = label_of_last_node(cluster, *worker.group, hall)) worker.hall = *label;
    if (const auto* label = label_of_last_node(cluster, *worker.group, own.data_center))
      worker.center = *label;
    const Worker* neighbor = find_where(workers, [&](const Worker& other) {
      return other.process != nullptr &&
             (other.zone == worker.zone ||
              (hall.is_known() && !hall.text.empty() && other.hall == hall.text));
    });
    if (neighbor == nullptr) continue;
    worker.hall = neighbor->hall;
    worker.center = neighbor->center;
  }
}

/// The regions that hold data, starting with the primary one.
std::vector<Region> usable_regions(const DatabaseConfiguration& configuration, const Database& db) {
  std::vector<Region> regions = configuration.regions;
  std::ranges::stable_sort(regions, std::greater<>(), [&](const Region& region) {
    const int priority = main_priority(region);
    return std::pair(priority >= 0 && main_id(region) == db.active_primary, priority);
  });
  regions.resize(std::clamp<std::size_t>(
      regions.size(), 1, static_cast<std::size_t>(std::max(1, configuration.usable_regions))));
  return regions;
}

/// The replicas that one generation of logs lacks, as they count for the pool.
int missing_logs(const LogSet& set, const ReplicaPool& pool, bool is_primary) {
  const int own = set.factor - 1 - set.tolerance;
  const int satellite = set.satellite_factor - 1 - set.satellite_tolerance;
  // An old generation may have had another primary region. Either kind of log has all its writes.
  if (!set.is_current) return set.satellite_factor > 0 ? std::min(own, satellite) : own;
  if (pool.kind == Replicas::SatelliteLogs) return is_primary ? satellite : 0;
  return is_primary ? own : set.remote_factor - 1 - set.remote_tolerance;
}

bool is_included(const Worker& worker) { return !worker.is_excluded; }

std::string shortage_of(const ReplicaPool& pool, const Workers& workers, int filled) {
  const ReplicationPolicy& policy = pool.fallback;
  std::set<std::string_view> places;
  for (const Worker& worker : workers) {
    const std::string_view place = place_of(worker, policy.level);
    if (!worker.is_excluded && pool.admits(worker) && !place.empty()) places.insert(place);
  }
  const std::string_view what =
      std::to_array<std::string_view>({"the replicas", "the logs", "the satellite logs"})
          .at(static_cast<std::size_t>(pool.kind));
  const bool names_places = policy.level == Locality::Hall && policy.zones == 1 && filled > 0;
  const std::string noun(noun_of(policy.level));
  return fmt::format("{}{}{} would have log or storage processes{}, but {} need {}",
                     filled == 0 ? "no " + noun : "only " + counted(std::int64_t{filled}, noun),
                     names_places ? " (" + joined(places, ", ") + ")" : "",
                     pool.region.empty() ? "" : " of region " + pool.region,
                     policy.zones > 1 ? fmt::format(" in {} zones", policy.zones) : "", what,
                     policy.places);
}

}  // namespace

Workers workers_of(const World& world) {
  Workers workers;
  workers.reserve(world.groups.size() + world.db.foreign.size());
  for (const Member& group : world.groups) {
    const std::size_t first = workers.size();
    add_workers(workers, group, world.spec, group.has_stranded_data);
    for (std::size_t i = first; i < workers.size(); ++i) apply_pod_state(world, group, workers[i]);
  }
  add_foreign_workers(workers, world.db);
  complete_localities(workers, *world.snapshot);
  assume_roles(world, workers);
  if (!world.snapshot->scheduling) return workers;
  for (const kube::Machine& node : world.snapshot->scheduling->nodes) {
    if (node.ready) continue;
    for (Worker& worker : workers) {
      if (node_of(worker) != node.name) continue;
      worker.is_up = false;
      worker.has_unready_node = true;
    }
  }
  return workers;
}

Workers snapshot_workers(const Cluster& snapshot) {
  Workers workers;
  for (const ProcessGroup& group : snapshot.groups)
    add_workers(workers, group, snapshot.spec, false);
  add_foreign_workers(workers, snapshot.database);
  complete_localities(workers, snapshot);
  return workers;
}

void recruit_roles(World& world) {
  const Recruitment recruitment(world, workers_of(world));
  const auto recruit = [&](Process& process, ProcessClass process_class) {
    if (process.is_excluded) return;
    process.has_log_role = recruitment.may_log(process_class);
    process.has_transaction_role = recruitment.may_transact(process_class);
    process.has_role = process.has_role || process.has_transaction_role;
  };
  for (Member& group : world.groups) {
    for (Process& process : group.processes) recruit(process, group.process_class);
  }
  for (ForeignProcess& other : world.db.foreign)
    recruit(other.process, other.process.process_class);
}

Workers with_exclusions(Workers workers, const std::vector<const Member*>& leaving) {
  const std::set<const ProcessGroup*> gone(leaving.begin(), leaving.end());
  for (Worker& worker : workers)
    worker.is_excluded = worker.is_excluded || gone.contains(worker.group);
  return workers;
}

std::string_view noun_of(Locality level) {
  return std::to_array<std::string_view>({"zone", "data hall", "data center"})
      .at(static_cast<std::size_t>(level));
}

std::string_view place_of(const Worker& worker, Locality level) {
  if (level == Locality::Zone) return worker.zone;
  const std::string_view place = level == Locality::Hall ? worker.hall : worker.center;
  return is_unknown_place(place) ? worker.zone : place;
}

bool ReplicaPool::admits(const Worker& worker) const {
  const ProcessClass c = worker.process_class;
  // Logs fall back to storage processes, and data to log processes (machineClassFitness).
  const bool has_class = c == ProcessClass::Storage || c == ProcessClass::Unset ||
                         is_log_class(c) || worker.holds_data;
  const bool is_anywhere = centers.empty() || is_unknown_place(worker.center) ||
                           (worker.process == nullptr && worker.center.empty());
  return has_class && (is_anywhere || contains(centers, worker.center));
}

int satellite_replicas(const Region& region) {
  if (region.satellite_redundancy_mode.empty()) return 0;
  const SatelliteMode* mode = satellite_mode(region);
  return mode == nullptr ? -1 : mode->policy.replicas();
}

std::vector<ReplicaPool> pools_of(const DatabaseConfiguration& configuration, const Database& db) {
  const Redundancy redundancy = redundancy_of(configuration.redundancy_mode);
  const ReplicationPolicy across_zones{Locality::Zone, redundancy.replicas};
  const bool by_hall = redundancy.is_three_data_hall;
  const auto storage = by_hall ? ReplicationPolicy{Locality::Hall, 3} : across_zones;
  const auto logs = by_hall ? ReplicationPolicy{Locality::Hall, 2, 2} : across_zones;
  assert(storage.replicas() == redundancy.replicas);
  std::vector<ReplicaPool> pools;
  for (const Region& region : usable_regions(configuration, db)) {
    const std::string id = main_id(region);
    const auto centers = id.empty() ? std::vector<std::string>() : std::vector{id};
    const bool is_standby = main_priority(region) < 0;
    pools.push_back({Replicas::Storage, storage, storage, id, centers, is_standby});
    pools.push_back({Replicas::Logs, logs, logs, id, centers, is_standby});
    const SatelliteMode* mode = satellite_mode(region);
    if (mode == nullptr || configuration.usable_regions < 2 || is_standby) continue;
    pools.push_back({Replicas::SatelliteLogs, mode->policy, mode->fallback, id,
                     filtered(region.data_centers, &DataCenter::is_satellite, &DataCenter::id),
                     false, mode->has_anti_quorum});
  }
  return pools;
}

const DatabaseConfiguration& live_configuration(const Database& db, const ClusterSpec& spec) {
  return db.configuration ? *db.configuration : spec.database;
}

bool is_entering_data_halls(const World& world, const Workers& workers) {
  const Database& db = world.db;
  const auto loses_data = [](const Worker& worker) {
    return worker.holds_data && (worker.process == nullptr || worker.is_excluded);
  };
  return db.is_healing && !db.has_unhealthy_servers &&
         redundancy_of(live_configuration(db, world.spec).redundancy_mode).is_three_data_hall &&
         std::ranges::none_of(workers, loses_data);
}

int filled_places(const ReplicaPool& pool, const ReplicationPolicy& policy, const Workers& workers,
                  const WorkerFilter& is_chosen) {
  std::map<std::string_view, std::set<std::string_view>> zones;
  int filled = 0;
  for (const Worker& worker : workers) {
    if (filled == policy.places) break;
    if (!is_chosen(worker) || !pool.admits(worker)) continue;
    const std::string_view place = place_of(worker, policy.level);
    if (place.empty()) continue;
    // A worker of an unknown place may be the one that completes another place.
    const bool is_unknown =
        is_unknown_place(policy.level == Locality::Hall ? worker.hall : worker.center);
    const int needed = is_unknown ? 1 : policy.zones;
    auto& own = zones[place];
    if (own.insert(worker.zone).second && std::ssize(own) == needed) ++filled;
  }
  return filled;
}

std::string replica_shortage(const DatabaseConfiguration& configuration, const Database& db,
                             const Workers& workers, const Workers* before) {
  for (const ReplicaPool& pool : pools_of(configuration, db)) {
    // Without a status, other objects may have the places that this one lacks for the logs.
    const bool may_be_elsewhere = pool.kind != Replicas::Storage &&
                                  pool.policy.level != Locality::Zone &&
                                  !(db.is_given && db.lists_processes);
    const int filled = filled_places(pool, pool.fallback, workers, is_included);
    if (filled == pool.fallback.places || may_be_elsewhere) continue;
    if (before == nullptr || filled < filled_places(pool, pool.fallback, *before, is_included))
      return shortage_of(pool, workers, filled);
  }
  return {};
}

bool has_dedicated_logs(const DatabaseConfiguration& configuration, const Database& db,
                        const Workers& workers) {
  const auto is_dedicated = [](const Worker& worker) {
    return !worker.is_excluded && is_log_class(worker.process_class);
  };
  return std::ranges::all_of(pools_of(configuration, db), [&](const ReplicaPool& pool) {
    return pool.kind != Replicas::Logs ||
           filled_places(pool, pool.policy, workers, is_dedicated) == pool.policy.places;
  });
}

namespace {

std::string_view unit_of(const Worker& worker, FailureUnit unit) {
  if (unit == FailureUnit::Node && !node_of(worker).empty()) return node_of(worker);
  if (unit == FailureUnit::Hall) return place_of(worker, Locality::Hall);
  return place_of(worker, unit == FailureUnit::Center ? Locality::Center : Locality::Zone);
}

}  // namespace

std::string_view node_of(const Worker& worker) {
  if (worker.group != nullptr && !host_of(*worker.group).empty()) return host_of(*worker.group);
  return worker.process != nullptr ? std::string_view(worker.process->machine) : "";
}

ZoneMembers zone_members(const Cluster& cluster, std::string_view name) {
  ZoneMembers members;
  if (name.empty()) return members;
  const Workers workers = snapshot_workers(cluster);
  const auto add = [&](const WorkerFilter& is_member) {
    if (!members.groups.empty()) return;
    for (const Worker& worker : filtered(workers, is_member)) {
      members.groups.emplace(worker.id);
      if (worker.group != nullptr) members.nodes.insert(host_of(*worker.group));
    }
  };
  add([&](const Worker& worker) {
    if (worker.group == nullptr) return worker.zone == name;
    const auto domain = bound_domain(*worker.group);
    return name ==
           (domain ? domain_key(worker.process_class, *domain) : worker.group->fault_domain);
  });
  const bool is_fault_domain = !members.groups.empty();
  add([&](const Worker& worker) { return worker.hall == name; });
  add([&](const Worker& worker) { return worker.center == name; });
  std::set<std::string> labelled;
  for (const auto& [node, labels] : cluster.node_labels) {
    if (!is_fault_domain && lookup(labels, "topology.kubernetes.io/zone") == name)
      labelled.insert(node);
  }
  add([&](const Worker& worker) { return labelled.contains(std::string(node_of(worker))); });
  members.nodes.merge(labelled);
  members.nodes.erase("");
  return members;
}

Availability::Availability(const World& world, Workers workers)
    : workers_(std::move(workers)),
      pools_(pools_of(live_configuration(world.db, world.spec), world.db)),
      coordinators_(static_cast<int>(world.db.coordinators.size())) {
  const std::vector<Server> servers = holders(world).any;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    if (!world.db.coordinators[i].is_reachable) continue;
    Worker* holder = find_by(workers_, servers[i].process, &Worker::process);
    const bool is_listed = servers[i].process != nullptr && holder != nullptr;
    ++(is_listed ? holder->coordinators : unlisted_coordinators_);
  }
  // The storage servers of a zone under maintenance may stop at any moment.
  for (Worker& worker : workers_) {
    if (worker.holds_data && worker.zone == world.db.maintenance_zone) worker.is_up = false;
  }
  const auto has_workers = [&](const ReplicaPool& pool) {
    return pool.kind == Replicas::Storage || pool.region != pools_.front().region ||
           filled_places(pool, pool.fallback, workers_, [](const Worker&) { return true; }) ==
               pool.fallback.places;
  };
  is_complete_ = knows_all_processes(world) && std::ranges::all_of(pools_, has_workers);
  if (!world.ignores_health()) count_hidden_losses(world);
}

void Availability::count_hidden_losses(const World& world) {
  const std::vector<int> left = world.db.replicas_remaining.value_or(std::vector<int>());
  const auto is_silent = [](const Worker& one) { return one.process == nullptr && one.holds_data; };
  const bool is_by_region =
      std::ssize(left) == std::ranges::count(pools_, Replicas::Storage, &ReplicaPool::kind);
  std::size_t region = 0;
  for (ReplicaPool& pool : pools_) {
    if (pool.kind != Replicas::Storage) {
      for (const LogSet& set : world.db.logs.value_or(std::vector<LogSet>()))
        pool.hidden_losses =
            std::max(pool.hidden_losses, missing_logs(set, pool, pool.region == primary_region()));
      continue;
    }
    const int replicas = pool.policy.replicas();
    pool.is_misplaced = is_entering_data_halls(world, workers_);
    // The status omits the servers of other objects that are down.
    if (is_complete_ || pool.region != pools_.front().region)
      pool.hidden_losses =
          replicas - filled_places(pool, pool.policy, workers_, &Worker::holds_data);
    if (left.empty()) continue;
    const int reported = std::max(0, is_by_region ? left[region++] : std::ranges::min(left));
    int known = 0;
    for (const ReplicaPool& other : pools_) {
      if (other.kind == Replicas::Storage && (!is_by_region || &other == &pool))
        known = std::max(known, filled_places(other, other.policy, workers_, is_silent));
    }
    pool.hidden_losses = std::max(
        {pool.hidden_losses, replicas - reported - known, world.lacks_foreign_replica ? 1 : 0});
  }
}

Availability Availability::without(const WorkerFilter& fails) const {
  Availability after = *this;
  for (Worker& worker : after.workers_) worker.is_up = worker.is_up && !fails(worker);
  return after;
}

Availability Availability::repaired() const {
  Availability after = *this;
  std::erase_if(after.workers_,
                [](const Worker& worker) { return !worker.is_up && node_of(worker).empty(); });
  for (Worker& worker : after.workers_) worker.is_up = true;
  for (ReplicaPool& pool : after.pools_) {
    pool.hidden_losses = 0;
    pool.is_misplaced = false;
  }
  after.unlisted_coordinators_ += coordinators_ - after.reachable_coordinators();
  return after;
}

Availability Availability::recovered() const {
  assert(loss().empty());
  Availability after = *this;
  // The new logs may be on any eligible worker, in the first region that can recruit them.
  for (Worker& worker : after.workers_) worker.holds_log = worker.is_up;
  std::stable_partition(after.pools_.begin(), after.pools_.end(),
                        [&](const ReplicaPool& pool) { return can_be_primary(pool.region); });
  return after;
}

int Availability::reachable_coordinators() const {
  return unlisted_coordinators_ +
         sum_of(workers_, [](const Worker& one) { return one.is_up ? one.coordinators : 0; });
}

std::vector<std::string> Availability::degraded_zones() const {
  std::vector<std::string> zones;
  for (const Worker& worker : workers_) {
    if (!worker.is_up && worker.holds_data) append_once(zones, std::string(worker.zone));
  }
  return zones;
}

int Availability::lost_places(const ReplicaPool& pool, const ReplicationPolicy& policy) const {
  return filled_places(pool, policy, workers_, [&](const Worker& worker) {
    return !worker.is_up && (pool.kind == Replicas::Storage ? worker.holds_data : worker.holds_log);
  });
}

bool Availability::is_lost(const ReplicaPool& pool) const {
  // A write may be on one satellite only, if it did not wait for both or only one has logs.
  const bool is_whole =
      pool.kind != Replicas::SatelliteLogs ||
      (!pool.has_anti_quorum &&
       filled_places(pool, pool.policy, workers_, &Worker::holds_log) == pool.policy.places);
  ReplicationPolicy policy = is_whole ? pool.policy : pool.fallback;
  if (pool.kind == Replicas::Storage) {
    policy.places -= pool.hidden_losses;
    if (pool.is_misplaced) policy.level = Locality::Zone;
  } else if (pool.hidden_losses > 0) {
    policy = {Locality::Zone, std::max(0, policy.replicas() - pool.hidden_losses)};
  }
  return lost_places(pool, policy) == policy.places;
}

bool Availability::can_be_primary(const std::string& region) const {
  const auto is_usable = [](const Worker& worker) { return worker.is_up && !worker.is_excluded; };
  return std::ranges::all_of(pools_, [&](const ReplicaPool& pool) {
    return pool.region != region || pool.kind == Replicas::Storage ||
           (!pool.is_standby &&
            filled_places(pool, pool.fallback, workers_, is_usable) == pool.fallback.places);
  });
}

std::string Availability::stopped_region() const {
  const auto is_usable = [](const Worker& worker) { return worker.is_up && !worker.is_excluded; };
  const ReplicaPool* stopped = find_where(pools_, [&](const ReplicaPool& pool) {
    return !pool.region.empty() &&
           (is_lost(pool) ||
            filled_places(pool, pool.fallback, workers_, is_usable) < pool.fallback.places);
  });
  return stopped == nullptr ? "" : stopped->region;
}

bool Availability::has_all_data() const {
  // Clients also read from the remote region.
  return std::ranges::any_of(pools_, [&](const ReplicaPool& pool) {
    return pool.kind == Replicas::Storage && !is_lost(pool);
  });
}

std::string Availability::commit_loss() const {
  const int reachable = reachable_coordinators();
  if (coordinators_ > 0 && reachable <= coordinators_ / 2) {
    return fmt::format("only {} of {} coordinators would be reachable, but a quorum needs {}",
                       reachable, coordinators_, coordinators_ / 2 + 1);
  }
  // The logs of the remote region lag behind.
  const auto has_all_writes = [&](const ReplicaPool& pool) {
    return pool.kind != Replicas::Storage && pool.region == pools_.front().region && !is_lost(pool);
  };
  if (std::ranges::none_of(pools_, has_all_writes))
    return "the latest writes would have no replica on a running log server";
  if (is_complete_ &&
      std::ranges::none_of(pools_, [&](const auto& pool) { return can_be_primary(pool.region); }))
    return "the remaining log and storage processes would be in too few zones to recruit logs";
  return {};
}

std::string Availability::loss() const {
  if (has_all_data()) return commit_loss();
  const std::string text = "some data would have no replica on a running storage server";
  return pools_.front().is_misplaced ? text + ", because it is not in three data halls yet" : text;
}

namespace {

/// A worker with numbers instead of names, because large plans compare millions of them.
struct NumberedWorker {
  std::size_t unit = 0;
  std::size_t zone = 0;
  std::size_t traits = 0;  ///< the same for workers that differ only in their zones
  const Worker* worker = nullptr;
};

/// Sorted by unit, zone and traits.
std::vector<NumberedWorker> numbered_workers(const Workers& workers, FailureUnit unit) {
  const auto traits_of = [](const Worker& one) {
    const auto named = [](std::string_view place) { return is_unknown_place(place) ? "<" : place; };
    return std::tuple(one.process_class, one.is_excluded, one.is_up, one.holds_data, one.holds_log,
                      one.coordinators, named(one.hall), named(one.center));
  };
  std::vector<decltype(traits_of(Worker()))> traits;
  std::unordered_map<std::string_view, std::size_t> names(workers.size());
  const auto number_of = [&](std::string_view name) {
    return names.try_emplace(name, names.size()).first->second;
  };
  auto rows = mapped(workers, [&](const Worker& worker) {
    auto known = std::ranges::find(traits, traits_of(worker));
    if (known == traits.end()) known = traits.insert(known, traits_of(worker));
    return NumberedWorker{number_of(unit_of(worker, unit)), number_of(worker.zone),
                          static_cast<std::size_t>(known - traits.begin()), &worker};
  });
  std::ranges::sort(rows, {}, [](const NumberedWorker& one) {
    return std::tuple(one.unit, one.zone, one.traits);
  });
  return rows;
}

/// The workers of each unit. Up to `enough` units whose failures have the same effect are listed
/// together.
std::vector<std::vector<Workers>> equal_units(const Workers& workers, FailureUnit unit,
                                              std::size_t enough) {
  std::vector<NumberedWorker> rows = numbered_workers(workers, unit);
  const auto is_same_part = [](const NumberedWorker& a, const NumberedWorker& b) {
    return a.unit == b.unit && a.zone == b.zone;
  };
  // Of equal workers, one stands for all, but every coordinator has a vote.
  const auto is_repeated = [&](const NumberedWorker& a, const NumberedWorker& b) {
    return is_same_part(a, b) && a.traits == b.traits && a.worker->coordinators == 0;
  };
  rows.erase(std::unique(rows.begin(), rows.end(), is_repeated), rows.end());
  const auto starts_part = [&](std::size_t i) {
    return i == 0 || !is_same_part(rows[i - 1], rows[i]);
  };
  std::vector<int> units_in_zone(2 * workers.size());
  for (std::size_t i = 0; i < rows.size(); ++i)
    units_in_zone[rows[i].zone] += starts_part(i) ? 1 : 0;
  std::vector<std::tuple<bool, std::size_t, std::size_t>> kind;
  std::map<decltype(kind), std::vector<Workers>> kinds;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    // The name of a zone matters only if other units have workers in it too.
    kind.emplace_back(starts_part(i), units_in_zone[rows[i].zone] > 1 ? rows[i].zone + 1 : 0,
                      rows[i].traits);
    if (i + 1 < rows.size() && rows[i + 1].unit == rows[i].unit) continue;
    if (std::vector<Workers>& equal = kinds[kind]; equal.size() < enough) {
      equal.push_back(mapped(std::span(rows).first(i + 1).last(kind.size()),
                             [](const NumberedWorker& one) { return *one.worker; }));
    }
    kind.clear();
  }
  return mapped(kinds, [](const auto& entry) { return entry.second; });
}

}  // namespace

int Availability::tolerated(FailureUnit unit, int most) const {
  assert(loss().empty() && most >= 0);
  if (most == 0) return 0;
  // No policy needs more than four zones, so further units of a kind make no difference.
  const auto kinds =
      equal_units(workers_, unit, static_cast<std::size_t>(std::max(coordinators_, most + 4)));
  Availability trial = *this;
  trial.workers_.clear();
  std::vector<std::vector<std::size_t>> offsets;
  for (const auto& kind : kinds) {
    offsets.emplace_back();
    for (const Workers& members : kind) {
      offsets.back().push_back(trial.workers_.size());
      append_all(trial.workers_, members);
    }
  }
  assert(trial.reachable_coordinators() == reachable_coordinators());
  // Fails `more` further units, from the `next` one of `kind` on. Within a kind, only the first
  // units need to be tried.
  const auto breaks = [&](const auto& self, int more, std::size_t kind, std::size_t next) -> bool {
    if (more == 0) return !trial.loss().empty();
    for (; kind < kinds.size(); ++kind, next = 0) {
      if (next == kinds[kind].size()) continue;
      const Workers& members = kinds[kind][next];
      const auto failed = std::span(trial.workers_).subspan(offsets[kind][next], members.size());
      for (Worker& worker : failed) worker.is_up = false;
      if (self(self, more - 1, kind, next + 1)) return true;
      std::ranges::copy(members, failed.begin());
    }
    return false;
  };
  int count = 0;
  while (count < most && !breaks(breaks, count + 1, 0, 0)) ++count;
  return count;
}

}  // namespace ballast::fdb
