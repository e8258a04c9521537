// SPDX-License-Identifier: BSD-2-Clause
#include "healing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "ballast/core/contains.hpp"
#include "ballast/fdb/search/world/coordinator_servers.hpp"

namespace ballast::fdb {
namespace {

/// The storage servers of one region, or of one data hall, which must hold a full set of replicas.
struct StoragePool {
  std::set<std::string> zones;
  double used = 0;
  double capacity = 0;
  int pods = 0;
  bool has_sizes = true;
};

std::map<std::string, StoragePool> storage_pools(const World& world, bool by_hall, bool by_region) {
  std::map<std::string, StoragePool> pools;
  for_each_server(world, [&](const Server& server) {
    const Process& process = *server.process;
    if (server.process_class != ProcessClass::Storage || process.is_excluded) return;
    const std::string region = by_region ? process.data_center : "";
    StoragePool& pool = pools[by_hall ? process.data_hall : region];
    const auto free = process.store_free_bytes ? process.store_free_bytes : process.disk_free_bytes;
    const auto used = static_cast<double>(process.used_bytes.value_or(0));
    pool.zones.insert(process.zone);
    pool.has_sizes = pool.has_sizes && free;
    pool.used += used;
    pool.capacity += used;
    // The servers of a pod share one disk.
    if (process.number > 1) return;
    pool.capacity += static_cast<double>(free.value_or(0));
    ++pool.pods;
  });
  return pools;
}

/// The status says "healing" also if the data has nowhere to go.
bool has_room_to_heal(const World& world) {
  constexpr double kMostFull = 0.9;
  const DatabaseConfiguration& live =
      world.db.configuration ? *world.db.configuration : world.spec.database;
  const Redundancy redundancy = redundancy_of(live.redundancy_mode);
  const bool by_hall = redundancy.is_three_data_hall;
  const auto pools = storage_pools(world, by_hall, live.usable_regions > 1);
  const auto lost =
      static_cast<double>(std::ranges::count_if(world.groups, [](const Member& group) {
        return group.process_class == ProcessClass::Storage && group.processes.empty() &&
               !group.addresses.empty() && !group.is_excluded();
      }));
  // The status has no sizes of lost servers, so each counts as an average one in every pool.
  const auto fits = [&](const auto& entry) {
    const StoragePool& pool = entry.second;
    return pool.has_sizes && std::ssize(pool.zones) >= (by_hall ? 1 : redundancy.replicas) &&
           pool.used * (1 + lost / std::max(1, pool.pods)) <= kMostFull * pool.capacity;
  };
  return std::ssize(pools) >= (by_hall ? 3 : std::max(1, live.usable_regions)) &&
         std::ranges::all_of(pools, fits);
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
