// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/search/ask/analysis.hpp"
#include "ballast/fdb/search/world/coordinators.hpp"

#include <algorithm>
#include <set>

#include "../world/capacity.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/units.hpp"
#include "ballast/core/words.hpp"
#include "ballast/fdb/model/identity.hpp"
#include "ballast/fdb/search/pass/reconcilers.hpp"
#include "ballast/fdb/search/world/exclusions.hpp"
#include "ballast/fdb/search/world/space.hpp"

namespace ballast::fdb {
namespace {

std::vector<ClassHealth> classes_of(const World& world) {
  PerClass<ClassHealth> all{};
  PerClass<std::set<std::string>> zones;
  for (const Member& group : world.groups) {
    ClassHealth& own = all[index(group.process_class)];
    add_known(own.stored_bytes, group.stored_bytes());
    if (group.is_marked()) {
      ++own.leaving;
      continue;
    }
    ++own.groups;
    own.unhealthy += group.conditions.any() ? 1 : 0;
    if (!group.fault_domain.empty()) zones[index(group.process_class)].insert(group.fault_domain);
  }
  std::vector<ClassHealth> rows;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    ClassHealth& own = all[i];
    own.process_class = class_at(i);
    own.wanted = world.wanted[i];
    own.zones = static_cast<int>(zones[i].size());
    if (own.wanted > 0 || own.groups > 0 || own.leaving > 0) rows.push_back(own);
  }
  return rows;
}

std::vector<RunningExclusion> exclusions_of(const World& world) {
  std::vector<RunningExclusion> list;
  for (const Member& group : world.groups) {
    if (!is_excluded_already(world.db, group) || group.exclusion_skipped) continue;
    RunningExclusion exclusion{group.id, group.is_marked(), false, std::nullopt};
    if (world.db.is_given) {
      exclusion.is_complete = std::ranges::none_of(group.processes, &Process::has_role);
      exclusion.bytes_left =
          exclusion.is_complete ? std::optional<std::int64_t>(0) : group.stored_bytes();
    }
    list.push_back(std::move(exclusion));
  }
  return list;
}

std::vector<TerminatingResource> terminating_of(const World& world) {
  std::vector<TerminatingResource> list;
  const std::int64_t patience = world.spec.automation.ignore_terminating_seconds;
  for (const Member& group : world.groups) {
    const auto since = group.conditions.has(Condition::ResourcesTerminating)
                           ? std::optional(group.conditions.since(Condition::ResourcesTerminating))
                           : std::nullopt;
    const auto add = [&](const char* what, std::optional<Time> from) {
      list.push_back({group.id, what, from, from && world.now - *from > patience});
    };
    if (group.pod && group.pod->terminating_since) add("pod", group.pod->terminating_since);
    if (group.volume && group.volume->is_terminating) add("volume claim", since);
  }
  return list;
}

void add_backup_problems(const Backups& backups, std::vector<Remark>& found) {
  // The agents save the mutation log about every 20 s.
  constexpr std::int64_t kMostBackupLag = 600;
  for (const BackupTag& tag : backups.tags) {
    const bool lags = tag.seconds_behind.value_or(0) > kMostBackupLag;
    if (!tag.has_failed && !(tag.is_running && (lags || backups.is_paused))) continue;
    std::string text = fmt::format("the backup {} {}", tag.name,
                                   tag.has_failed      ? "has failed"
                                   : backups.is_paused ? "is paused"
                                                       : "lags");
    if (lags)
      text += fmt::format("; its last restorable version is {} old",
                          duration_text(*tag.seconds_behind));
    found.push_back({"backup-lag", std::move(text)});
  }
}

std::vector<Remark> problems_of(const Cluster& cluster) {
  constexpr double kMostLag = 60;  // seconds; above it, the operator does not configure
  const Database& db = cluster.database;
  std::vector<Remark> found;
  if (const auto full = nearly_full_groups(cluster); !full.empty())
    found.push_back({"low-space", "less than 10 % of the space is free on " + listed(full)});
  if (!db.limited_by.empty() && db.limited_by != "workload")
    found.push_back({"throttled", "the transaction rate is limited by " + db.limited_by});
  const double lag =
      std::max(db.data_lag_seconds.value_or(0), db.durability_lag_seconds.value_or(0));
  if (lag > kMostLag)
    found.push_back({"lag", fmt::format("a storage server lags by {:.0f} s", lag)});
  if (db.datacenter_lag_seconds > kMostLag)
    found.push_back(
        {"lag", fmt::format("the remote region lags by {:.0f} s", db.datacenter_lag_seconds)});
  if (db.is_available && !db.recovery_state.empty() && db.recovery_state != "fully_recovered")
    found.push_back({"recovery-state", "the recovery state is " + db.recovery_state});
  if (db.degraded_processes > 0)
    found.push_back(
        {"status-message",
         fmt::format("processes that are degraded or report errors: {}", db.degraded_processes)});
  if (contains(cluster.disagreements, "no-pods-listed", &Remark::code))
    found.push_back({"no-pods-listed", "the given Kubernetes objects include no pods"});
  for (const Remark& doubt : cluster.disagreements) {
    if (doubt.code == "W-INPUT-OUTDATED") found.push_back(doubt);
  }
  if (std::string low = low_zone_tolerance(cluster); !low.empty())
    found.push_back({"degraded", std::move(low)});
  add_backup_problems(db.backups, found);
  if (db.is_locked) found.push_back({"locked", "the database is locked"});
  if (!db.data_is_healthy) found.push_back({"data-unhealthy", "data distribution is not healthy"});
  if (!db.messages.empty())
    found.push_back({"status-message", "the status reports " + joined(db.messages, ", ")});
  return found;
}

std::vector<Remark> stalled_conversion(const World& world) {
  const DatabaseConfiguration& live = live_configuration(world.db, world.spec);
  const int left = unconverted_servers(live, workers_of(world));
  if (left == 0 || migration_type(live, live) == "aggressive") return {};
  const std::string obstacle = has_wiggle(live) ? wiggle_obstacle(world) : "it is turned off";
  if (obstacle.empty()) return {};
  return {{"wiggle-paused",
           fmt::format("the storage wiggle has {} left to convert to {}, and does not run: {}",
                       counted(std::int64_t{left}, "server"), final_engine(live), obstacle)}};
}

}  // namespace

Analysis analyse(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options) {
  World world = make_world(snapshot, desired, options);
  update_status(world);
  Analysis result;
  result.is_known = snapshot.database.is_given;
  result.is_available = snapshot.database.is_available;
  result.primary = snapshot.database.active_primary;
  if (result.is_known) {
    result.replication = lacks_fault_tolerance(world).value_or("");
  } else if (!snapshot.database.full_replication.value_or(true)) {
    result.replication = "not fully replicated";
  }
  result.coordinators_total = static_cast<int>(snapshot.database.coordinators.size());
  result.coordinators_reachable = static_cast<int>(
      std::ranges::count(snapshot.database.coordinators, true, &CoordinatorState::is_reachable));
  if (snapshot.database.coordinators_given) result.coordinators = check_coordinators(world).problem;
  for (const Member& group : world.groups) {
    if (!group.is_marked() && group.conditions.any())
      result.unhealthy.push_back(
          group.id + ": " +
          joined(group.conditions.list(), ", ", [](Condition c) { return name(c); }));
  }
  result.problems = problems_of(snapshot);
  append_all(result.problems, stalled_conversion(world));
  result.classes = classes_of(world);
  result.exclusions = exclusions_of(world);
  result.terminating = terminating_of(world);
  result.maintenance_zone = snapshot.database.maintenance_zone;
  result.left = remaining_differences(world);
  const Simulation simulation = simulate(snapshot, desired, options);
  for (const TraceStep& step : simulation.steps) {
    if (step.action == Action::Blocked) {
      result.blocked.push_back(step.gate + (step.observed.empty() ? "" : ": " + step.observed));
    } else {
      ++result.steps;
    }
  }
  return result;
}

}  // namespace ballast::fdb
