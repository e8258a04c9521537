// SPDX-License-Identifier: BSD-2-Clause
#include "healing.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "capacity.hpp"

namespace ballast::fdb {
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
