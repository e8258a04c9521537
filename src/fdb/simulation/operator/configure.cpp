// SPDX-License-Identifier: BSD-2-Clause
// The database's own configuration.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "fdb/model/counts.hpp"
#include "fdb/simulation/database/distributor.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"

namespace ballast::fdb {
namespace {

bool has_lag(World& world) {
  const Database& db = world.db;
  std::string problem;
  if (db.messages.contains("unreadable_configuration"))
    problem = "the configuration cannot be read";
  if (db.data_lag_seconds.value_or(0) > 60)
    problem = fmt::format("the data lag is {:.0f} s, but the limit is 60 s", *db.data_lag_seconds);
  if (db.durability_lag_seconds.value_or(0) > 60) {
    problem = fmt::format("the durability lag is {:.0f} s, but the limit is 60 s",
                          *db.durability_lag_seconds);
  }
  constexpr std::int64_t kQueue = 250LL << 20;
  if (db.log_queue_bytes.value_or(0) > kQueue)
    problem = fmt::format("the log queue has {} bytes, but the limit is {} bytes",
                          *db.log_queue_bytes, kQueue);
  if (db.storage_queue_bytes.value_or(0) > kQueue) {
    problem = fmt::format("the storage queue has {} bytes, but the limit is {} bytes",
                          *db.storage_queue_bytes, kQueue);
  }
  if ((problem.empty() && db.data_is_healthy) || world.options.assume_healthy) return false;
  constexpr Reconciler kConfigurer = Reconciler::UpdateDatabaseConfiguration;
  if (problem.empty() && wait_for_healing(world, kConfigurer, {})) return true;
  world.block(kConfigurer, "lag", {},
              problem.empty() ? "data distribution is not healthy" : problem);
  return true;
}

std::optional<std::int64_t> bytes_to_move(const World& world, const DatabaseConfiguration& live,
                                          const DatabaseConfiguration& next) {
  const auto total = world.db.total_kv_bytes;
  if (!total) return std::nullopt;
  DatabaseConfiguration after = next;
  after.knobs.insert(world.db.configuration->knobs.begin(), world.db.configuration->knobs.end());
  // A gradual migration leaves the work to the wiggle, which rewrites every server even if the
  // engine stays the same.
  const bool migrates = has_wiggle(after) || migration_type(after, after) != "gradual";
  if ((live.storage_engine != next.storage_engine && migrates) ||
      (has_wiggle(next) && !has_wiggle(live)))
    return *total * redundancy_of(live.redundancy_mode).replicas;
  if (!enters_data_halls(live, next))
    return *total * std::max(0, total_replicas(next) - total_replicas(live));

  const auto share = share_copied_into_halls(world, redundancy_of(live.redundancy_mode).replicas);
  if (!share) return std::nullopt;
  return std::llround(*share * static_cast<double>(*total) * total_replicas(next));
}

/// From 7.0 on the database keeps its storage engine while storage_migration_type is "disabled",
/// which it is where nobody sets it; the operator asks again for ever.
bool is_engine_refused(World& world, const DatabaseConfiguration& live,
                       const DatabaseConfiguration& next) {
  if (live.storage_engine == next.storage_engine) return false;
  if (!release_of(world.status.running_version).has_migration_type) return false;
  if (migration_type(*world.db.configuration, next) != "disabled") return false;
  world.block(Reconciler::UpdateDatabaseConfiguration, "storage-migration", {},
              fmt::format("the database rejects a change of its storage engine from {} to {} "
                          "while storage_migration_type is disabled",
                          live.storage_engine, next.storage_engine));
  return true;
}

/// Why the servers that run now cannot hold the copies that the mode wants; empty: they can.
std::string unserved(const World& world, const DatabaseConfiguration& live,
                     const DatabaseConfiguration& next) {
  if (live.redundancy_mode == next.redundancy_mode) return "";
  DatabaseConfiguration anywhere = next;
  // Without a status, the processes of other data centers are not known.
  if (!world.db.is_given || !world.db.lists_processes) anywhere.regions.clear();
  const std::string shortage = replica_shortage(
      anywhere, world.db,
      filtered(workers_of(world), [](const Worker& worker) { return worker.process != nullptr; }));
  return shortage.empty() ? "" : fmt::format("Under {}, {}", next.redundancy_mode, shortage);
}

/// The operator compares engine names literally. If the database reports the engine under another
/// name, the operator configures it again and again. True if that blocks the plan.
bool is_engine_misnamed(World& world) {
  const std::string& wanted = world.wanted_configuration.storage_engine;
  const Version& running = world.status.running_version;
  const std::string reported = reported_engine(wanted, running);
  // The CRD offers no matching name for the memory engines, so those only get a warning.
  if (world.is_upgrading || reported == wanted || wanted.starts_with("memory") ||
      running < Version{7, 1, 0})
    return false;
  world.block(Reconciler::UpdateDatabaseConfiguration, "engine-name", {},
              fmt::format("FoundationDB {} calls the storage engine {}, but the spec calls it {}. "
                          "The operator compares the names and never finishes",
                          to_string(running), reported, wanted));
  world.delay_pass(10);
  return true;
}

bool is_active(const Region& region) { return main_priority(region) >= 0; }

std::string invalid_region(const Region& region) {
  const auto mains = std::ranges::count(region.data_centers, false, &DataCenter::is_satellite);
  if (mains != 1) return fmt::format("a region needs 1 main data center, but one has {}", mains);
  std::set<std::string> ids = {""};
  for (const DataCenter& center : region.data_centers) {
    if (!ids.insert(center.id).second) return "each data center of a region needs its own ID";
  }
  const std::string& mode = region.satellite_redundancy_mode;
  if (satellite_replicas(region) < 0) return mode + " is not a satellite_redundancy_mode";
  if (satellite_replicas(region) > 0 && region.data_centers.size() == 1)
    return fmt::format("region {} uses {}, but has no satellite", main_id(region), mode);
  return "";
}

/// A database that already has regions keeps its storage servers inside them.
std::string storage_outside_regions(const World& world, const DatabaseConfiguration& next) {
  std::vector<std::string> outside;
  for_each_server(world, [&](const Server& server) {
    const std::string& id = server.process->data_center;
    const bool is_own = server.group != nullptr && server.process_class == ProcessClass::Storage;
    if ((is_own || server.process->has_storage_role) && !id.starts_with('<') &&
        !contains(next.regions, id, &main_id))
      append_once(outside, id.empty() ? "no dcid" : "dcid " + id);
  });
  if (outside.empty()) return "";
  return fmt::format("every storage server must be in a region ({}), but some have {}",
                     joined(next.regions, ", ", &main_id), joined(outside, " or "));
}

std::string too_few_workers(const World& world, const DatabaseConfiguration& next) {
  const bool has_status = world.db.is_given && world.db.lists_processes;
  if (!has_status && world.spec.shares_database()) return "";
  if (world.options.assume_healthy && lacks_data(world)) return "";
  std::map<std::string, std::set<std::string>> zones;  // by data center
  for_each_server(world, [&](const Server& server) {
    const ProcessClass c = server.process_class;
    if (c != ProcessClass::Storage && c != ProcessClass::Unset && !is_log_class(c)) return;
    const Process& process = *server.process;
    zones[next.regions.empty() ? "" : process.data_center].insert(
        process.zone.empty() ? own_zone(*server.id) : process.zone);
  });
  if (std::ranges::any_of(zones, [](const auto& dc) { return dc.first.starts_with('<'); }))
    return "";
  const auto lack = [](std::string_view mode, int needed, std::string_view place, auto found) {
    if (found >= needed) return std::string();
    return fmt::format("{} needs storage or log processes in {} zones{}, but they run in {}", mode,
                       needed, place, found);
  };
  const Redundancy redundancy = redundancy_of(next.redundancy_mode);
  const int needed = redundancy.is_three_data_hall ? 4 : redundancy.replicas;
  if (next.regions.empty()) return lack(next.redundancy_mode, needed, "", std::ssize(zones[""]));
  for (const Region& region : next.regions) {
    const std::string id = main_id(region);
    const auto in_satellites = sum_of(region.data_centers, [&](const DataCenter& center) {
      return center.is_satellite ? std::ssize(zones[center.id]) : 0;
    });
    std::string text = lack(next.redundancy_mode, needed, " of " + id, std::ssize(zones[id]));
    if (text.empty() && is_active(region)) {
      text = lack(region.satellite_redundancy_mode, satellite_replicas(region),
                  " of the satellites of " + id, in_satellites);
    }
    if (!text.empty()) return text;
  }
  return "";
}

/// The rules of DatabaseConfiguration::isValid in FoundationDB.
std::string invalid_configuration(const DatabaseConfiguration& configuration) {
  const std::vector<Region>& regions = configuration.regions;
  if (regions.size() > 2) return fmt::format("it has {} regions; the limit is 2", regions.size());
  if (configuration.usable_regions == 2 && regions.size() != 2)
    return fmt::format("usable_regions=2 needs 2 regions, but it has {}", regions.size());
  for (const Region& region : regions) {
    if (std::string text = invalid_region(region); !text.empty()) return text;
  }
  if (regions.size() == 2 && main_id(regions[0]) == main_id(regions[1]))
    return "both regions have the main data center " + main_id(regions[0]);
  if (!regions.empty() && std::ranges::none_of(regions, is_active))
    return "no region has a priority of 0 or more";
  const auto setting = [&](const char* key) { return lookup(configuration.knobs, key, "0"); };
  if (!contains(std::array{"0", "1", "2"}, setting("log_spill"))) return "log_spill must be 1 or 2";
  // The CRD allows these names, but configForToken and KeyValueStoreType::fromString do not.
  if (configuration.storage_engine == "custom") return "custom is not a storage engine";
  const std::string wiggled = setting("perpetual_storage_wiggle_engine");
  if (contains(std::array{"custom", "memory-1", "memory-2", "ssd-rocksdb-experimental"}, wiggled))
    return wiggled + " is not a value of perpetual_storage_wiggle_engine";
  // The range of log versions moves with each release. None from 6.3 to 7.4 accepts others.
  if (!contains(std::array{"0", "4", "5", "6", "7"}, setting("log_version")))
    return "log_version " + setting("log_version") + " is not supported";
  return "";
}

/// The rules of changeConfig in FoundationDB. The operator never skips them with FORCE.
std::string rejected_change(const World& world, const DatabaseConfiguration& live,
                            const DatabaseConfiguration& next) {
  std::string text = invalid_configuration(next);
  if (text.empty() && live.usable_regions != next.usable_regions &&
      std::ranges::count_if(next.regions, is_active) > 1)
    text = "usable_regions can change only while one region has a negative priority";
  if (text.empty() && live.regions.empty() && !next.regions.empty())
    text = storage_outside_regions(world, next);
  return text.empty() ? too_few_workers(world, next) : text;
}

/// True if there is a `reason`. The operator then repeats the command for ever.
bool is_rejected(World& world, const std::string& reason) {
  if (reason.empty()) return false;
  world.block(Reconciler::UpdateDatabaseConfiguration, "configure-refused", {},
              "FoundationDB cannot use the configuration: " + reason);
  return true;
}

void configure_first(World& world) {
  const bool runs = std::any_of(world.groups.begin(), world.groups.end(), [](const Member& g) {
    return g.pod && !g.pod_created && g.conditions.has(Condition::IncorrectConfigMap) == false &&
           !g.processes.empty();
  });
  if (world.status.connection_string.empty() || !runs || world.pass.config_map_written ||
      is_rejected(world, invalid_configuration(world.wanted_configuration))) {
    world.delay_pass(10);
    return;
  }
  TraceStep& step = world.emit(Reconciler::UpdateDatabaseConfiguration, Action::ConfigureDatabase,
                               {}, configure_text(world.wanted_configuration, true));
  step.reason = "configuration";
  step.because = "the database has never been configured";
  step.commands = {step.detail};
  world.set_status(&ClusterStatus::is_configured, true);
  world.db.is_available = true;
  world.db.configuration = world.wanted_configuration;
  world.recovery_pending = true;
}

}  // namespace

void configure_database(World& world) {
  if (!world.spec.automation.configure_database) {
    if (!world.status.is_configured || configuration_differs(world))
      world.block(Reconciler::UpdateDatabaseConfiguration, "config-disabled", {},
                  "configureDatabase is false, so the operator does not configure the database");
    return;
  }
  if (!world.status.is_configured) {
    configure_first(world);
    return;
  }
  if (!world.db.configuration || is_engine_misnamed(world)) return;
  // Separate proxies are configured only once the new version runs.
  if (world.is_upgrading && world.wanted_configuration.grv_proxies > 0 &&
      !release_of(world.status.running_version).splits_proxies)
    return;
  const DatabaseConfiguration live =
      comparable_configuration(*world.db.configuration, world.wanted_configuration);
  if (live == world.wanted_configuration) return;
  const Reconciler self = Reconciler::UpdateDatabaseConfiguration;
  const DatabaseConfiguration next = next_configuration(live, world.wanted_configuration);
  if (has_lag(world) ||
      !passes(world, {self, world.options.flags.uptime_for_configuration, true, {}, true}) ||
      is_rejected(world, rejected_change(world, live, next)) ||
      is_engine_refused(world, live, next) || !takes_lock(world, self, {})) {
    world.delay_pass(10);
    return;
  }
  world.release_gate(self, "recovery-age");
  TraceStep& step = world.emit(self, Action::ConfigureDatabase, {}, configure_text(next, false));
  step.changes = configuration_changes(live, next);
  step.unserved = unserved(world, live, next);
  step.reason = "configuration";
  step.because = "the database configuration differs from the spec";
  step.needs_lock = world.spec.uses_locks;
  step.bytes = bytes_to_move(world, live, next);
  step.moves_data = true;
  const bool adds_replicas =
      redundancy_of(next.redundancy_mode).replicas > redundancy_of(live.redundancy_mode).replicas;
  if (adds_replicas || (enters_data_halls(live, next) && step.bytes != 0))
    step.awaited_mode = next.redundancy_mode;
  // Settings that the wish does not name stay what they are.
  std::map<std::string, std::string> others = std::move(world.db.configuration->knobs);
  world.db.configuration = next;
  world.db.configuration->knobs.merge(others);
  world.recovery_pending = true;
  world.replication_pending = true;
  if (!(next == world.wanted_configuration)) world.delay_pass(30);
}

}  // namespace ballast::fdb
