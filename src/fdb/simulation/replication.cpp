// SPDX-License-Identifier: BSD-2-Clause
// Where the replicas are, and which failures they survive.
#include "fdb/simulation/replication.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <map>
#include <set>

#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/fdb/simulation/coordinators.hpp"
#include "ballast/fdb/simulation/spread.hpp"
#include "fdb/model/startup.hpp"
#include "fdb/simulation/space.hpp"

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

template <class Group>
Workers list_workers(const std::vector<Group>& groups, const Database& db,
                     const ClusterSpec& spec) {
  Workers workers;
  workers.reserve(groups.size() + db.foreign.size());
  const auto add = [&](std::string_view id, const ProcessGroup* group, const Process& process) {
    const bool is_first = workers.empty() || id.empty() || workers.back().id != id;
    workers.push_back(
        {id, group, &process, group != nullptr ? group->process_class : process.process_class,
         process.zone.empty() ? id : process.zone, process.data_hall, process.data_center,
         process.is_excluded || (group != nullptr && group->is_excluded()), is_first});
  };
  for (const ProcessGroup& group : groups) {
    for (const Process& process : group.processes) add(group.id, &group, process);
    if (!group.processes.empty()) continue;
    const std::string_view hall = spec.data_hall;
    workers.push_back({group.id, &group, nullptr, group.process_class,
                       group.fault_domain.empty() ? group.id : group.fault_domain,
                       hall.empty() ? "<unknown>" : hall, spec.data_center, group.is_excluded()});
  }
  for (const ForeignProcess& other : db.foreign) {
    if (!other.is_assumed) add(other.group, nullptr, other.process);
  }
  return workers;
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
  return fmt::format("{}{}{} would have {} processes{}, but {} need {}",
                     filled == 0 ? "no " + noun : "only " + counted(std::int64_t{filled}, noun),
                     names_places ? " (" + joined(places, ", ") + ")" : "",
                     pool.region.empty() ? "" : " of region " + pool.region,
                     pool.kind == Replicas::Storage ? "storage" : "log or storage",
                     policy.zones > 1 ? fmt::format(" in {} zones", policy.zones) : "", what,
                     policy.places);
}

}  // namespace

Workers workers_of(const World& world) { return list_workers(world.groups, world.db, world.spec); }

Workers snapshot_workers(const Cluster& snapshot) {
  return list_workers(snapshot.groups, snapshot.database, snapshot.spec);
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
  return is_unknown_place(place) ? worker.id : place;
}

bool ReplicaPool::admits(const Worker& worker) const {
  const ProcessClass c = worker.process_class;
  // Logs fall back to storage processes (machineClassFitness). Data moves to log processes only
  // when no team is left, which no plan should rely on.
  const bool has_class =
      c == ProcessClass::Storage || c == ProcessClass::Unset ||
      (kind == Replicas::Storage ? worker.process != nullptr && worker.process->has_storage_role
                                 : is_log_class(c));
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

int filled_places(const ReplicaPool& pool, const ReplicationPolicy& policy, const Workers& workers,
                  const WorkerFilter& is_chosen) {
  std::map<std::string_view, std::set<std::string_view>> zones;
  int filled = 0;
  for (const Worker& worker : workers) {
    if (filled == policy.places) break;
    if (!pool.admits(worker) || !is_chosen(worker)) continue;
    const std::string_view place = place_of(worker, policy.level);
    if (place.empty()) continue;
    // A worker of an unknown place may be the one that completes another place.
    const int needed = place == worker.id ? 1 : policy.zones;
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

/// The data distributor notices a failure only after a minute, and the status says "healthy" until
/// then. In maintenance mode it never does.
bool has_been_healed(const World& world, const ProcessGroup& group) {
  constexpr Time kNoticed = 300;
  const bool is_long_ago =
      group.conditions.has(Condition::MissingProcesses) &&
      world.now - group.conditions.since(Condition::MissingProcesses) > kNoticed;
  return group.addresses.empty() || (world.db.data_is_healthy && !is_maintained(world.db, group) &&
                                     (is_long_ago || group.excluded));
}

/// A process that is down reports no locality. Its pod may show the data hall, and the other
/// processes of its zone have the same localities.
void complete_localities(Workers& workers, const Cluster& cluster) {
  for (Worker& worker : workers) {
    if (worker.process != nullptr) continue;
    const StartValue hall =
        worker.group->pod
            ? localities_of(cluster.spec, {cluster, cluster.spec, *worker.group}).data_hall
            : StartValue();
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
  Workers workers = snapshot_workers(cluster);
  complete_localities(workers, cluster);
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

Availability::Availability(const World& world)
    : workers_(workers_of(world)),
      pools_(pools_of(live_configuration(world.db, world.spec), world.db)),
      coordinators_(static_cast<int>(world.db.coordinators.size())) {
  complete_localities(workers_, *world.snapshot);
  const bool knows_logs = std::ranges::any_of(workers_, [](const Worker& one) {
    return one.process != nullptr && one.process->has_log_role;
  });
  for (const Worker& worker : workers_) {
    const bool is_storage = worker.process_class == ProcessClass::Storage;
    if (worker.process == nullptr) {
      states_.push_back({false, is_storage && !has_been_healed(world, *worker.group)});
      continue;
    }
    states_.push_back(
        {true, worker.process->has_storage_role || (is_storage && !worker.is_excluded),
         knows_logs ? worker.process->has_log_role : is_stateful(worker.process_class)});
  }
  const std::vector<Server> servers = holders(world).any;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    if (!world.db.coordinators[i].is_reachable) continue;
    const auto holder = std::ranges::find(workers_, servers[i].process, &Worker::process);
    const bool is_listed = servers[i].process != nullptr && holder != workers_.end();
    ++(is_listed ? states_[static_cast<std::size_t>(holder - workers_.begin())].coordinators
                 : unlisted_coordinators_);
  }
  count_hidden_losses(world.db);
}

void Availability::count_hidden_losses(const Database& db) {
  int known = 0;
  for (const ReplicaPool& pool : pools_) {
    if (pool.kind == Replicas::Storage) known = std::max(known, lost_places(pool, pool.policy));
  }
  const int replicas = pools_.front().policy.replicas();
  for (const int left : db.replicas_remaining.value_or(std::vector<int>()))
    hidden_data_losses_ = std::clamp(replicas - left - known, hidden_data_losses_, replicas);
  for (const LogSet& set : db.logs.value_or(std::vector<LogSet>()))
    hidden_log_losses_ = std::max(hidden_log_losses_, set.factor - 1 - set.tolerance);
}

const Availability::State& Availability::state_of(const Worker& worker) const {
  return states_.at(static_cast<std::size_t>(&worker - workers_.data()));
}

Availability Availability::without(const WorkerFilter& fails) const {
  Availability after = *this;
  for (std::size_t i = 0; i < workers_.size(); ++i)
    after.states_[i].is_up = states_[i].is_up && !fails(workers_[i]);
  return after;
}

Availability Availability::recovered() const {
  assert(loss().empty());
  Availability after = *this;
  // The new logs may be on any eligible worker, in the first region that can recruit them.
  for (State& state : after.states_) state.holds_log = state.is_up;
  std::stable_partition(after.pools_.begin(), after.pools_.end(),
                        [&](const ReplicaPool& pool) { return can_be_primary(pool.region); });
  return after;
}

int Availability::reachable_coordinators() const {
  return unlisted_coordinators_ +
         sum_of(states_, [](const State& state) { return state.is_up ? state.coordinators : 0; });
}

std::vector<std::string> Availability::degraded_zones() const {
  std::vector<std::string> zones;
  for (const Worker& worker : workers_) {
    if (!state_of(worker).is_up && state_of(worker).holds_data)
      append_once(zones, std::string(worker.zone));
  }
  return zones;
}

int Availability::lost_places(const ReplicaPool& pool, const ReplicationPolicy& policy) const {
  return filled_places(pool, policy, workers_, [&](const Worker& worker) {
    const State& state = state_of(worker);
    return !state.is_up && (pool.kind == Replicas::Storage ? state.holds_data : state.holds_log);
  });
}

bool Availability::is_lost(const ReplicaPool& pool) const {
  const auto holds_log = [&](const Worker& worker) { return state_of(worker).holds_log; };
  // A write may be on one satellite only, if it did not wait for both or only one has logs.
  const bool is_complete =
      pool.kind != Replicas::SatelliteLogs ||
      (!pool.has_anti_quorum &&
       filled_places(pool, pool.policy, workers_, holds_log) == pool.policy.places);
  ReplicationPolicy policy = is_complete ? pool.policy : pool.fallback;
  if (pool.kind == Replicas::Storage) {
    policy.places -= hidden_data_losses_;
  } else if (hidden_log_losses_ > 0) {
    policy = {Locality::Zone, std::max(0, policy.replicas() - hidden_log_losses_)};
  }
  return lost_places(pool, policy) == policy.places;
}

bool Availability::can_be_primary(const std::string& region) const {
  const auto is_usable = [&](const Worker& worker) {
    return state_of(worker).is_up && !worker.is_excluded;
  };
  return std::ranges::all_of(pools_, [&](const ReplicaPool& pool) {
    return pool.region != region || pool.kind == Replicas::Storage ||
           (!pool.is_standby &&
            filled_places(pool, pool.fallback, workers_, is_usable) == pool.fallback.places);
  });
}

std::string Availability::loss() const {
  if (const int reachable = reachable_coordinators(); reachable <= coordinators_ / 2) {
    return fmt::format("only {} of {} coordinators would be reachable, but a quorum needs {}",
                       reachable, coordinators_, coordinators_ / 2 + 1);
  }
  const auto survives = [&](bool is_storage) {
    return std::ranges::any_of(pools_, [&](const ReplicaPool& pool) {
      // Clients also read from the remote region, but its logs lag behind.
      return is_storage == (pool.kind == Replicas::Storage) &&
             (is_storage || pool.region == pools_.front().region) && !is_lost(pool);
    });
  };
  if (!survives(true)) return "some data would have no replica on a running storage server";
  if (!survives(false)) return "the latest writes would have no replica on a running log server";
  if (std::ranges::none_of(pools_, [&](const auto& pool) { return can_be_primary(pool.region); }))
    return "the remaining log and storage processes would be in too few zones to recruit logs";
  return {};
}

std::vector<std::vector<std::vector<std::size_t>>> Availability::equal_units(
    FailureUnit unit) const {
  std::map<std::string_view, std::map<std::string_view, std::vector<std::size_t>>> units;
  std::map<std::string_view, std::size_t> zone_sizes;
  for (std::size_t i = 0; i < workers_.size(); ++i) {
    units[unit_of(workers_[i], unit)][workers_[i].zone].push_back(i);
    ++zone_sizes[workers_[i].zone];
  }
  std::map<std::multiset<std::set<std::string>>, std::vector<std::vector<std::size_t>>> kinds;
  for (const auto& [name, zones] : units) {
    std::multiset<std::set<std::string>> kind;
    std::vector<std::size_t> members;
    for (const auto& [zone, positions] : zones) {
      // The name of a zone matters only if other units have workers in it too.
      std::set<std::string> traits = {fmt::format(
          "{} {}",
          sum_of(positions,
                 [&](std::size_t i) { return states_[i].is_up ? states_[i].coordinators : 0; }),
          positions.size() == zone_sizes[zone] ? "" : zone)};
      for (const std::size_t i : positions) {
        const Worker& worker = workers_[i];
        const State& state = states_[i];
        traits.insert(fmt::format("{}\n{}\n{} {} {} {} {}", place_of(worker, Locality::Center),
                                  place_of(worker, Locality::Hall), index(worker.process_class),
                                  worker.is_excluded, state.is_up, state.holds_data,
                                  state.holds_log));
      }
      kind.insert(std::move(traits));
      append_all(members, positions);
    }
    kinds[kind].push_back(std::move(members));
  }
  return mapped(kinds, [](const auto& entry) { return entry.second; });
}

int Availability::tolerated(FailureUnit unit, int most) const {
  assert(loss().empty() && most >= 0);
  const auto kinds = equal_units(unit);
  Availability trial = *this;
  // Fails `more` further units, from the `next` one of `kind` on. Within a kind, only the first
  // units need to be tried.
  const auto breaks = [&](const auto& self, int more, std::size_t kind, std::size_t next) -> bool {
    if (more == 0) return !trial.loss().empty();
    for (; kind < kinds.size(); ++kind, next = 0) {
      if (next == kinds[kind].size()) continue;
      for (const std::size_t i : kinds[kind][next]) trial.states_[i].is_up = false;
      if (self(self, more - 1, kind, next + 1)) return true;
      for (const std::size_t i : kinds[kind][next]) trial.states_[i].is_up = states_[i].is_up;
    }
    return false;
  };
  int count = 0;
  while (count < most && !breaks(breaks, count + 1, 0, 0)) ++count;
  return count;
}

namespace {

/// The status says "healing" also if the data has nowhere to go.
bool has_room_to_heal(const World& world) {
  constexpr double kMostFull = 0.9;
  const DatabaseConfiguration& live = live_configuration(world.db, world.spec);
  const Workers running =
      filtered(workers_of(world), [](const Worker& worker) { return worker.process != nullptr; });
  const auto fit = storage_fit(world, live, running);
  return fit && fit->share() <= kMostFull && replica_shortage(live, world.db, running).empty();
}

}  // namespace

bool wait_for_healing(World& world, Reconciler reconciler, std::vector<std::string> targets) {
  const Database& db = world.db;
  // In maintenance mode, the data distributor leaves the replicas of the failed zone alone.
  const bool is_moving = db.is_available && db.is_healing && !db.data_is_healthy &&
                         db.maintenance_zone.empty() &&
                         !db.messages.contains("data_distribution_disabled") &&
                         !db.messages.contains("data_distribution_disabled_for_ss_failures");
  if (!is_moving || !db.replicas_remaining || db.replicas_remaining->empty()) return false;
  const int least = std::ranges::min(*db.replicas_remaining);
  if (least < 1 || !has_room_to_heal(world)) return false;
  world.wait(reconciler, std::string(kHealingGate), 1, std::move(targets), std::nullopt,
             fmt::format("only {} of {} replicas remain", least, required_zones(db, world.spec)),
             {}, true);
  return true;
}

}  // namespace ballast::fdb
