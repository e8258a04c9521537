// SPDX-License-Identifier: BSD-2-Clause
#include "replication.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <map>
#include <set>

#include "ballast/core/contains.hpp"
#include "ballast/core/words.hpp"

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

}  // namespace ballast::fdb
