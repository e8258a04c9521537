// SPDX-License-Identifier: BSD-2-Clause
// What the data distributor does by itself, and where that leaves the data.
#include "fdb/simulation/database/distributor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/simulation/database/space.hpp"
#include "fdb/simulation/operator/exclude.hpp"

namespace ballast::fdb {
namespace {

bool takes_data(const Worker& worker) {
  return !worker.is_excluded && (worker.is_up || worker.is_expected);
}

std::vector<ReplicaPool> storage_pools(const World& world) {
  return filtered(pools_of(live_configuration(world.db, world.spec), world.db),
                  [](const ReplicaPool& pool) { return pool.kind == Replicas::Storage; });
}

/// The stores that get the replicas of one region.
struct Destination {
  Stores stores;  ///< empty if they would be in too few places
  bool uses_log_pods = false;
  bool in_memory = false;
  std::optional<double> replica;  ///< in bytes
  std::optional<StorageFit> fit;
};

/// Without a complete team, FoundationDB recruits storage servers on log processes
/// (criticalRecruitment). It empties them again once the storage class has a team.
Destination destination_of(const World& world, const ReplicaPool& pool, const Workers& workers) {
  Destination to;
  to.in_memory = is_memory_engine(final_engine(live_configuration(world.db, world.spec)));
  to.replica = to.in_memory ? world.replica.in_memory : world.replica.on_disk;
  const auto is_chosen = [&](const Worker& worker) {
    return takes_data(worker) && pool.admits(worker) &&
           (to.uses_log_pods || !is_log_class(worker.process_class));
  };
  const auto has_team = [&] {
    return filled_places(pool, pool.policy, workers, is_chosen) == pool.policy.places;
  };
  to.uses_log_pods = !has_team();
  if (!has_team()) return {};
  to.stores = stores_of(world, workers, pool.policy.level, to.in_memory, is_chosen);
  // The servers of one pod share its disk, even if they report different places.
  if (std::cmp_less(std::ranges::max(to.stores, {}, &Store::place).place + 1, pool.policy.places))
    return {};
  if (to.replica && std::ranges::min(to.stores, {}, &Store::total).total > 0)
    to.fit = fit_in(pool, to.stores, *to.replica, to.in_memory);
  return to;
}

/// The fill of the fullest server that keeps its data.
double present_fill(const Store& store) {
  double fill = 0;
  for (const Worker& one : store.workers) {
    if (one.process != nullptr && !one.is_excluded)
      fill = std::max(fill, server_fill(*one.process));
  }
  return fill;
}

bool has_receiving_team(const ReplicaPool& pool, const Stores& stores) {
  std::set<std::size_t> places;
  for (const Store& store : stores) {
    if (present_fill(store) <= kClosedShare + 1e-6) places.insert(store.place);
    if (std::ssize(places) == pool.policy.places) return true;
  }
  return false;
}

std::string unknown_of(const World& world, const ReplicaPool& pool, const Destination& to) {
  if (!to.replica) return "no database status gives the size of the data";
  if (!to.fit) {
    return to.in_memory ? "the value of storage_memory is not understood"
                        : "no database status gives the sizes of all storage disks";
  }
  if (to.in_memory && to.replica > 0 &&
      !shows_memory_overhead(*world.snapshot,
                             final_engine(live_configuration(world.db, world.spec)))) {
    return fmt::format(
        "the keys and values alone need {:.0f} % of the storage_memory, and the status does not "
        "show the overhead of the memory engine, which can be several times as much",
        100 * to.fit->share());
  }
  const bool lacks_places = std::ranges::any_of(to.stores, [&](const Store& store) {
    const Worker& worker = store.workers.front();
    return worker.is_up &&
           ((pool.policy.level == Locality::Hall && is_unknown_place(worker.hall)) ||
            (!pool.centers.empty() && is_unknown_place(worker.center)));
  });
  return lacks_places ? "without --nodes, the data halls or centers of new pods are unknown" : "";
}

/// Names the places that have only log pods.
std::string log_pods_of(const ReplicaPool& pool, const Stores& stores) {
  std::map<std::string, bool> has_storage;
  for (const Store& store : stores) {
    const Worker& worker = store.workers.front();
    if (worker.process == nullptr) continue;
    has_storage[std::string(place_of(worker, pool.policy.level))] |=
        !is_log_class(worker.process_class);
  }
  const auto places = filtered(
      has_storage, [](const auto& one) { return !one.second && !is_unknown_place(one.first); },
      [](const auto& one) { return one.first; });
  return places.empty() ? "the log pods" : "the log pods in " + listed(places, 3);
}

/// The rules of perpetualStorageWiggleRest.
std::string wiggle_rest(const World& world, const ReplicaPool& pool, const Destination& to) {
  if (const int servers = sum_of(to.stores, &Store::servers); servers <= pool.policy.replicas()) {
    return fmt::format("it needs more storage servers than the {} replicas, but there are {}",
                       pool.policy.replicas(), servers);
  }
  if (world.status.running_version < Version{7, 3, 60}) return {};
  const std::string need = "it needs 30 % of free space on every storage server, but ";
  if (to.fit && to.fit->share() > kTargetShare) return need + to.fit->text();
  // One server is enough, unless it is about to lose data to an emptier one.
  const auto is_empty = [](const Store& store) {
    const Worker& one = store.workers.front();
    return one.process == nullptr || one.process->stored_bytes == 0;
  };
  const Store fullest = std::ranges::max(to.stores, {}, present_fill);
  if (present_fill(fullest) <= kTargetShare + 1e-6 || world.db.is_wiggling ||
      world.db.moving_bytes > 0 || std::ranges::any_of(to.stores, is_empty))
    return {};
  return fmt::format("{}{} is {:.0f} % full", need, fullest.workers.front().id,
                     100 * present_fill(fullest));
}

void keep_tighter(std::optional<StorageFit>& fit, const std::optional<StorageFit>& other) {
  if (other && (!fit || other->fullest > fit->fullest)) fit = other;
}

/// The tightest fit while one server is emptied. Nothing if none can be spared. The worst server to
/// lose is the largest one, either of all or of the smallest place.
std::optional<StorageFit> fit_without_a_server(const ReplicaPool& pool, const Destination& to) {
  std::vector<double> bytes(std::ranges::max(to.stores, {}, &Store::place).place + 1);
  std::vector<int> servers(bytes.size());
  for (const Store& store : to.stores) {
    bytes[store.place] += store.total;
    servers[store.place] += store.servers;
  }
  const auto can_be_spared = [&](const Store& store) {
    return servers[store.place] > 1 || std::ssize(servers) > pool.policy.places;
  };
  std::optional<StorageFit> tightest;
  for (const bool by_place : {false, true}) {
    Stores rest = to.stores;
    const auto emptied = std::ranges::max_element(rest, {}, [&](const Store& store) {
      return std::tuple(can_be_spared(store), by_place ? -bytes[store.place] : 0,
                        store.total / store.servers);
    });
    if (!can_be_spared(*emptied)) break;
    if (to.in_memory) emptied->total -= emptied->total / emptied->servers;
    if (--emptied->servers == 0) rest.erase(emptied);
    keep_tighter(tightest, fit_in(pool, rest, to.replica.value_or(0), to.in_memory));
  }
  return tightest;
}

/// A server that is still to be converted from a memory engine takes data into its memory, however
/// large its disk is. Nothing if there is no such server.
std::optional<StorageFit> fit_in_old_memory(const World& world, const ReplicaPool& pool,
                                            const Destination& to, bool wiggles) {
  const auto is_old = [](const Worker& one) {
    return one.process != nullptr && !one.is_excluded && stores_in_memory(*one.process);
  };
  const auto count_old = [&](const Store& store) {
    return std::ranges::count_if(store.workers, is_old);
  };
  const auto servers = to.in_memory ? 0 : sum_of(to.stores, count_old);
  if (servers == 0 || !world.replica.in_memory) return std::nullopt;
  Destination mixed{to.stores, to.uses_log_pods, true, world.replica.in_memory, std::nullopt};
  for (Store& store : mixed.stores) {
    const Worker* old = find_where(store.workers, is_old);
    if (old == nullptr) continue;
    store.total = std::max(1.0, static_cast<double>(old->process->store_total_bytes.value_or(0))) *
                  store.servers;
    store.data = server_fill(*old->process) * store.total;
    store.other = 0;
  }
  std::optional<StorageFit> fit = fit_in(pool, mixed.stores, *world.replica.in_memory, true);
  // The wiggle empties the unconverted servers first, so the last one gains nothing.
  if (wiggles && servers > 1) keep_tighter(fit, fit_without_a_server(pool, mixed));
  return fit;
}

/// Teams of empty log pods have the lowest load, so they also get shards that the remaining storage
/// servers hold. Nothing if the log pods cannot form a team.
std::optional<StorageFit> fit_on_log_pods(const ReplicaPool& pool, const Destination& to) {
  const Stores logs = filtered(to.stores, [](const Store& store) {
    return is_log_class(store.workers.front().process_class);
  });
  std::set<std::size_t> places;
  for (const Store& store : logs) places.insert(store.place);
  if (std::ssize(places) < pool.policy.places) return std::nullopt;
  StorageFit fit = fit_in(pool, logs, to.replica.value_or(0), to.in_memory);
  if (!to.in_memory) fit.place = "the log disks";
  return fit;
}

bool is_converting(const World& world, const Workers& workers) {
  const DatabaseConfiguration& live = live_configuration(world.db, world.spec);
  const Cluster& old = *world.snapshot;
  return unconverted_servers(live, workers) > 0 ||
         !is_same_engine(final_engine(live),
                         final_engine(live_configuration(old.database, old.spec)));
}

/// The cause of the moves that the database has been told to make, or must make.
Movement movement_of(const World& world, const Workers& workers) {
  const DatabaseConfiguration& live = live_configuration(world.db, world.spec);
  const auto memory_of = [](const ClusterSpec& spec) {
    return spec.parameter(ProcessClass::Storage, "storage_memory", "");
  };
  bool lacks_replicas = !world.db.data_is_healthy;
  for (const Worker& worker : workers) {
    if (!worker.holds_data || takes_data(worker)) continue;
    if (worker.is_excluded) return Movement::Exclusion;
    lacks_replicas = true;
  }
  const bool in_memory = is_memory_engine(final_engine(live));
  if ((in_memory && memory_of(world.spec) != memory_of(world.snapshot->spec)) ||
      ((in_memory || migration_type(live, live) == "aggressive") && is_converting(world, workers)))
    return Movement::Conversion;
  const DatabaseConfiguration& old =
      live_configuration(world.snapshot->database, world.snapshot->spec);
  const int added = total_replicas(live) - total_replicas(old);
  if (world.replication_pending &&
      (added > 0 || (added == 0 && live.redundancy_mode != old.redundancy_mode)))
    return Movement::Replication;
  return lacks_replicas ? Movement::Healing : Movement::None;
}

/// A store that has less than half the average load is still being filled.
bool is_unbalanced(const Stores& stores) {
  const double average = sum_of(stores, &Store::data) / sum_of(stores, &Store::servers);
  return std::ranges::any_of(stores, [&](const Store& store) {
    return store.data < std::min(average * store.servers, store.total) / 2;
  });
}

}  // namespace

Forecast forecast_of(const World& world, const Workers& workers) {
  const DatabaseConfiguration& live = live_configuration(world.db, world.spec);
  Forecast forecast;
  forecast.movement = movement_of(world, workers);
  const bool is_aggressive =
      migration_type(live, live) == "aggressive" && is_converting(world, workers);
  if (world.db.messages.contains("data_distribution_disabled")) {
    forecast.is_stopped = forecast.movement > Movement::Healing ||
                          (has_wiggle(live) && is_converting(world, workers));
    if (!forecast.is_stopped) return {};
  }
  if (!knows_all_processes(world)) {
    forecast.unknown = "no database status gives the size of the data";
    return forecast;
  }
  for (const ReplicaPool& pool : storage_pools(world)) {
    Destination to = destination_of(world, pool, workers);
    if (to.stores.empty()) {
      forecast.shortage = replica_shortage(live, world.db, filtered(workers, takes_data));
      continue;
    }
    if (to.uses_log_pods) forecast.log_pods = log_pods_of(pool, to.stores);
    if (forecast.unknown.empty()) forecast.unknown = unknown_of(world, pool, to);
    forecast.is_closed |= !has_receiving_team(pool, to.stores);
    const bool wiggles =
        has_wiggle(live) && (world.db.is_wiggling || wiggle_rest(world, pool, to).empty());
    if (wiggles && forecast.movement == Movement::None) forecast.movement = Movement::Wiggle;
    if (!to.fit) continue;
    if (is_unbalanced(to.stores))
      forecast.movement = std::max(forecast.movement, Movement::Rebalancing);
    // The loads of a database at rest are known, so they need no estimate.
    if (forecast.movement == Movement::None) to.fit->fullest = to.fit->share();
    keep_tighter(forecast.settled, to.fit);
    keep_tighter(forecast.peak, to.fit);
    if (to.uses_log_pods && forecast.movement >= Movement::Healing)
      keep_tighter(forecast.peak, fit_on_log_pods(pool, to));
    if (forecast.movement != Movement::None && !is_aggressive)
      keep_tighter(forecast.peak, fit_in_old_memory(world, pool, to, wiggles));
    if (!wiggles && !is_aggressive) continue;
    auto peak = fit_without_a_server(pool, to);
    // Without a spare server, the new store grows beside the old one.
    if (!peak && is_aggressive && !to.in_memory)
      peak = fit_in(pool, to.stores, 2 * to.replica.value_or(0), false);
    keep_tighter(forecast.peak, peak);
    if (wiggles && peak && forecast.unknown.empty() && peak->fullest > kTargetShare &&
        to.fit->fullest <= kDangerousShare)
      forecast.movement = Movement::Wiggle;
  }
  assert(forecast.peak.has_value() == forecast.settled.has_value());
  return forecast;
}

namespace {

/// Gives each server that is not excluded the part `share` of one replica.
void fill_pod(const std::vector<std::reference_wrapper<Process>>& servers, bool is_log,
              double share, const ReplicaSize& replica) {
  std::int64_t grown = 0;
  for (Process& process : servers) {
    const double own = process.is_excluded ? 0 : share;
    if (own == 0 && !process.has_storage_role) continue;
    process.has_storage_role = own > 0 || !is_log;
    process.has_role = process.has_role || own > 0;
    if (replica.stored) process.stored_bytes = std::llround(own * *replica.stored);
    if (!replica.on_disk) continue;
    // An engine keeps its files when data leaves, unless the whole server is removed.
    const std::int64_t before = process.used_bytes.value_or(0);
    const std::int64_t needed = std::llround(own * *replica.on_disk);
    process.used_bytes = own > 0 ? std::max(before, needed) : 0;
    process.reusable_bytes = *process.used_bytes - needed;
    grown += *process.used_bytes - before;
  }
  for (Process& process : servers) {
    if (process.disk_free_bytes) *process.disk_free_bytes -= grown;
    if (!process.store_free_bytes) continue;
    *process.store_free_bytes -= grown;
    if (!stores_in_memory(process)) continue;
    process.store_free_bytes =
        process.store_total_bytes.value_or(0) - std::llround(share * replica.in_memory.value_or(0));
    process.reusable_bytes = 0;
  }
}

}  // namespace

void spread_data(World& world) {
  if (!knows_all_processes(world)) return;
  if (!world.replica.stored) world.replica = replica_size(world);
  Workers workers = workers_of(world);
  // Stranded data stays where it is until the simulation heals it.
  for (Worker& worker : workers) worker.is_expected = worker.holds_data;
  const auto fill = [&](const Store& store, double share) {
    const auto reports = [](const Worker& one) { return one.process != nullptr; };
    // The workers point into the world, which is not constant here.
    const auto server = [](const Worker& one) {
      return std::ref(const_cast<Process&>(*one.process));
    };
    fill_pod(filtered(store.workers, reports, server),
             is_log_class(store.workers.front().process_class), share, world.replica);
  };
  for (const ReplicaPool& pool : storage_pools(world)) {
    const Destination to = destination_of(world, pool, workers);
    if (to.stores.empty()) continue;
    const auto is_emptied = [&](const Worker& one) {
      return one.process != nullptr && one.process->has_storage_role && pool.admits(one) &&
             (one.process->is_excluded || (is_log_class(one.process_class) && !to.uses_log_pods));
    };
    for (const Store& store : stores_of(world, workers, pool.policy.level, false, is_emptied))
      fill(store, 0);
    const double replica = std::max(1.0, to.replica.value_or(1));
    const auto limit = to.fit && replica > 1
                           ? std::optional(std::max(to.fit->fullest, kTargetShare))
                           : std::nullopt;
    const std::vector<double> loads = loads_of(pool, to.stores, replica, limit);
    for (std::size_t i = 0; i < loads.size(); ++i)
      fill(to.stores[i], loads[i] / replica / to.stores[i].servers);
  }
  world.db.moving_bytes = 0;
}

bool rebalances(const Database& db) {
  return !db.is_rebalancing_off && !db.messages.contains("data_distribution_disabled");
}

void finish_rebalancing(World& world) {
  // An exclusion that still runs at the end of a simulation is stuck, and its data stays.
  if (!world.db.is_available || !rebalances(world.db) ||
      std::ranges::any_of(world.groups, &Member::exclude_running) ||
      forecast_of(world, workers_of(world)).is_closed)
    return;
  spread_data(world);
}

// The change to three data halls.

namespace {

using ServerCounts = std::map<std::string_view, double>;

/// The number of ways to choose three servers in three different places.
double count_teams(const ServerCounts& places) {
  double singles = 0;
  double pairs = 0;
  double teams = 0;
  for (const auto& [place, servers] : places) {
    teams += pairs * servers;
    pairs += singles * servers;
    singles += servers;
  }
  return teams;
}

}  // namespace

bool enters_data_halls(const DatabaseConfiguration& from, const DatabaseConfiguration& to) {
  return !redundancy_of(from.redundancy_mode).is_three_data_hall &&
         redundancy_of(to.redundancy_mode).is_three_data_hall;
}

// A team is bad if it is too small or violates the policy (addTeam). Its shards move to a good team
// that is chosen by its load, so a member of that team has the shard only by chance.
std::optional<double> share_copied_into_halls(const World& world, int team_size) {
  ServerCounts zones;
  ServerCounts halls;
  double servers = 0;
  for (const Worker& worker : workers_of(world)) {
    if (!worker.holds_data || worker.process == nullptr) continue;
    if (worker.hall.empty() || is_unknown_place(worker.hall)) return std::nullopt;
    ++zones[worker.zone];
    ++halls[worker.hall];
    ++servers;
  }
  if (count_teams(zones) == 0) return std::nullopt;

  const double good = team_size < 3 ? 0 : std::min(1.0, count_teams(halls) / count_teams(zones));
  return (1 - good) * (1 - team_size / servers);
}

// Healing.

bool reacts_to_failures(const Database& db) {
  return !db.messages.contains("data_distribution_disabled") &&
         !db.messages.contains("data_distribution_disabled_for_ss_failures");
}

namespace {

/// What the stored bytes say about the replicas. The status calls the data healthy until the
/// distributor reacts to a failure, which takes a minute and may never happen.
enum class ByteCount : std::uint8_t {
  Short,
  ShortOfIncluded,  ///< the servers that are down and not excluded account for what is missing
  Inconclusive,
  Complete,
};

/// The operator records a group's zone when one of its processes first reports.
bool has_run(const Member& group) {
  return !group.addresses.empty() && !(group.pod_created && group.fault_domain.empty());
}

/// `missing` is the number of servers whose loss the count must be able to show.
ByteCount count_bytes(const World& world, const ReplicaPool& pool, const Workers& workers,
                      int missing) {
  // The total is an estimate within a few percent, which hides the loss of one among many servers.
  constexpr double kShort = 0.95;
  constexpr double kComplete = 0.99;
  constexpr int kFewServers = 8;
  const auto needed =
      static_cast<double>(world.db.total_kv_bytes.value_or(0)) * pool.policy.replicas();
  if (needed <= 0 || world.has_estimated_sizes) return ByteCount::Inconclusive;
  double stored = 0;
  int servers = 0;
  for (const Worker& worker : workers) {
    if (worker.process == nullptr || !worker.holds_data || !pool.admits(worker)) continue;
    stored += static_cast<double>(worker.process->stored_bytes.value_or(0));
    ++servers;
  }
  if (stored < kShort * needed) {
    const auto down = std::ranges::count_if(workers, [&](const Worker& one) {
      return one.process == nullptr && one.process_class == ProcessClass::Storage &&
             pool.admits(one) && has_run(*one.member) && !has_exclusion(world.db, *one.member);
    });
    const double on_down = stored / std::max(1, servers) * static_cast<double>(down);
    return stored + on_down < kShort * needed ? ByteCount::Short : ByteCount::ShortOfIncluded;
  }
  // All replicas of a shard have the same sample of its bytes, so at rest the sums can be
  // identical.
  if (stored == needed && world.db.moving_bytes == 0) return ByteCount::Complete;
  // A shard that is moving counts on its old servers and on its new ones.
  stored -= static_cast<double>(world.db.moving_bytes) * pool.policy.replicas();
  return servers <= kFewServers * missing && stored >= kComplete * needed ? ByteCount::Complete
                                                                          : ByteCount::Inconclusive;
}

/// The distributor reacts to an exclusion at once, so healthy data at rest proves that it is over.
bool is_emptied_by_exclusion(const Database& db, const Member& group) {
  return reacts_to_failures(db) && has_exclusion(db, group) && db.moving_bytes == 0;
}

/// Whether the distributor has had the time to react. That proves nothing, because it starts
/// counting its 60 s again after a recovery or a maintenance, and the status shows no past
/// maintenance.
bool may_be_noticed(const World& world, const Member& group) {
  constexpr Time kNoticed = 300;
  return reacts_to_failures(world.db) && !is_maintained(world.db, group) &&
         group.conditions.has(Condition::MissingProcesses) &&
         world.now - group.conditions.since(Condition::MissingProcesses) > kNoticed;
}

}  // namespace

void find_stranded_data(World& world) {
  const Database& db = world.db;
  const Workers workers = workers_of(world);
  const auto missing_of = [](const Member& group) {
    return (group.pod ? group.pod->servers : 1) - static_cast<int>(group.processes.size());
  };
  const auto missing = filtered(
      world.groups,
      [&](const Member& one) { return is_stateful(one.process_class) && missing_of(one) > 0; },
      missing_of);
  ByteCount bytes = ByteCount::Complete;
  for (const ReplicaPool& pool : storage_pools(world))
    bytes = std::min(
        bytes, count_bytes(world, pool, workers, missing.empty() ? 1 : std::ranges::min(missing)));
  const bool logs_hold_data = std::ranges::any_of(workers, [](const Worker& worker) {
    return worker.holds_data && is_log_class(worker.process_class);
  });
  const bool is_short = bytes < ByteCount::Inconclusive;
  const bool looks_healthy = db.is_given && db.data_is_healthy && bytes != ByteCount::Short &&
                             (db.replicas_remaining || db.reports_healthy);
  for (Member& group : world.groups) {
    const bool may_hold = group.process_class == ProcessClass::Storage ||
                          (logs_hold_data && is_log_class(group.process_class));
    const bool is_emptied = group.excluded && !group.exclusion_skipped;
    const bool is_restored =
        looks_healthy && (bytes == ByteCount::Complete || is_emptied_by_exclusion(db, group));
    if (!may_hold || !has_run(group) || missing_of(group) <= 0 || is_emptied || is_restored)
      continue;
    group.has_unverified_data = looks_healthy && !is_short && may_be_noticed(world, group);
    group.has_stranded_data = !group.has_unverified_data;
  }
  // The status omits a server that is down, so only the bytes show one of another cluster object.
  world.lacks_foreign_replica = is_short && db.data_is_healthy && db.moving_bytes == 0 &&
                                db.replicas_remaining && !db.foreign.empty() &&
                                world.spec.shares_database() &&
                                std::ranges::none_of(world.groups, &Member::has_stranded_data);
  // Without process groups, nothing else can show the loss, so it counts even while data moves.
  if (is_status_only(*world.snapshot))
    world.lacks_foreign_replica =
        (is_short && db.data_is_healthy) || std::ranges::any_of(db.foreign, has_just_died);
}

bool can_heal(const World& world) {
  // In maintenance mode, the data distributor leaves the replicas of the failed zone alone.
  if (!world.db.is_available || !world.db.maintenance_zone.empty() || !reacts_to_failures(world.db))
    return false;
  constexpr double kMostFull = 0.9;
  const Forecast forecast = forecast_of(world, workers_of(world));
  return forecast.settled && forecast.settled->share() <= kMostFull && forecast.shortage.empty() &&
         !forecast.is_closed;
}

bool wait_for_healing(World& world, Reconciler reconciler, std::vector<std::string> targets) {
  const Database& db = world.db;
  if (!db.is_healing || db.data_is_healthy || !db.replicas_remaining ||
      db.replicas_remaining->empty())
    return false;
  const int least = std::ranges::min(*db.replicas_remaining);
  // The status says "healing" also if the data has nowhere to go.
  if (least < 1 || !can_heal(world)) return false;
  world.wait(reconciler, std::string(kHealingGate), 1, std::move(targets), std::nullopt,
             fmt::format("only {} of {} replicas remain", least, required_zones(db, world.spec)),
             {}, true);
  return true;
}

// The storage wiggle.

bool has_wiggle(const DatabaseConfiguration& configuration) {
  return lookup(configuration.knobs, "perpetual_storage_wiggle", "0") != "0";
}

std::string final_engine(const DatabaseConfiguration& configuration) {
  // With gradual migration, every new storage server gets the wiggle's engine, and the wiggle
  // replaces all others (initializeStorage in DDTeamCollection).
  const std::string engine = lookup(configuration.knobs, "perpetual_storage_wiggle_engine", "none");
  const bool migrates = engine != "none" && !engine.empty() && has_wiggle(configuration) &&
                        migration_type(configuration, configuration) == "gradual";
  return migrates ? engine : configuration.storage_engine;
}

int unconverted_servers(const DatabaseConfiguration& configuration, const Workers& workers) {
  const std::string engine = final_engine(configuration);
  return static_cast<int>(std::ranges::count_if(workers, [&](const Worker& worker) {
    return worker.process != nullptr && !worker.is_excluded && !worker.process->engine.empty() &&
           !is_same_engine(worker.process->engine, engine);
  }));
}

std::string wiggle_obstacle(const World& world) {
  if (!has_wiggle(live_configuration(world.db, world.spec)) || !knows_all_processes(world))
    return {};
  const Workers workers = workers_of(world);
  for (const ReplicaPool& pool : storage_pools(world)) {
    std::string text = wiggle_rest(world, pool, destination_of(world, pool, workers));
    if (!text.empty()) return text;
  }
  return {};
}

}  // namespace ballast::fdb
