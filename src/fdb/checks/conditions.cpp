// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/checks/conditions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>

#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/checks/states.hpp"
#include "fdb/checks/status_messages.hpp"
#include "fdb/checks/workloads.hpp"
#include "fdb/simulation/database/logs.hpp"
#include "fdb/simulation/database/space.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/exclude.hpp"
#include "fdb/simulation/operator/flags.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"

namespace ballast::fdb {
namespace {

using judge::Kind;

/// Above this lag in seconds, the operator does not configure the database.
constexpr double kMostLag = 60;

struct Examined {
  const World& world;  ///< with an updated status
  const Database& db;
  const Assessment& state;
  const Planned* rest;
};

std::vector<std::string> groups_with(const World& world, Condition condition) {
  const auto has_it = [&](const Member& one) {
    return !one.is_marked() && one.conditions.has(condition);
  };
  return filtered(world.groups, has_it, &Member::id);
}

/// With only the status, these stand in for the process groups that have a problem.
template <class Predicate>
std::vector<std::string> loose_processes(const World& world, Predicate has_problem) {
  std::vector<std::string> ids;
  if (!is_status_only(*world.snapshot)) return ids;
  for (const ForeignProcess& other : world.db.foreign) {
    if (!has_just_died(other) && std::invoke(has_problem, other.process))
      append_once(ids, other.group);
  }
  return ids;
}

void add_group_conditions(const World& world, std::initializer_list<Condition> conditions,
                          judge::Conditions& found) {
  for (const Condition condition : conditions) {
    if (auto ids = groups_with(world, condition); !ids.empty())
      found.push_back({fmt::format("{}: {}", listed(ids), name(condition)), std::move(ids)});
  }
}

/// The operator's own conditions do not cover a zone under maintenance, or a node that is lost.
std::string failure_of(const World& world, const Member& group) {
  constexpr std::array kFailures{Condition::PodFailing, Condition::PodPending,
                                 Condition::MissingPod, Condition::MissingProcesses,
                                 Condition::SidecarUnreachable};
  const auto names = filtered(
      kFailures, [&](Condition one) { return group.conditions.has(one); },
      [](Condition one) { return name(one); });
  if (!names.empty()) return fmt::format("{}: {}", group.id, joined(names, ", "));
  const bool is_silent = world.db.is_given && world.db.lists_processes && group.processes.empty();
  const bool runs = group.pod && group.pod->phase == Phase::Running && group.pod->is_ready;
  return runs && !is_silent ? "" : group.id + " is down";
}

judge::Pod judged_pod(const World& world, const Member& group) {
  const Cluster& snapshot = *world.snapshot;
  judge::Pod pod{group.id, pod_name(snapshot.name, group.process_class, group.number),
                 std::string(name(group.process_class)), host_of(group)};
  pod.is_stateful = is_stateful(group.process_class) || group.is_coordinator();
  pod.holds_data = group.process_class == ProcessClass::Storage;
  pod.is_leaving = group.is_leaving() && snapshot.find(group.id)->is_leaving();
  if (!pod.is_leaving) pod.failure = failure_of(world, group);
  // The operator deletes a pod only for a change, and creates the next one within seconds.
  const bool is_long_gone = std::ranges::any_of(group.conditions.list(), [&](Condition one) {
    return triggers_replacement(one) &&
           world.now - group.conditions.since(one) > world.spec.automation.ignore_pending_seconds;
  });
  pod.is_awaited = !group.pod && !snapshot.status.is_reconciled && !is_long_gone;
  pod.is_prepared =
      !world.db.maintenance_zone.empty() && group.fault_domain == world.db.maintenance_zone;
  if (group.volume) pod.claims = {group.volume->name};
  pod.lacks_claim =
      snapshot.given.volumes && group.pod && !group.volume && is_stateful(group.process_class);
  return pod;
}

/// The assessment counts a zone under maintenance as down even while its processes run.
bool is_readable_now(const Examined& at) {
  if (at.state.is_readable || at.db.maintenance_zone.empty()) return at.state.is_readable;
  World running = at.world;
  running.db.maintenance_zone.clear();
  return assess(running, workers_of(running)).is_readable;
}

void find_outage(const Examined& at, judge::Conditions& found) {
  if (is_seen_working(at.db)) return;
  if (!at.db.is_available) {
    found.push_back({unavailable_text(at.db), {}, "repair that first"});
  } else if (!at.state.outage.empty()) {
    found.push_back({at.state.outage, {}, "repair that first"});
  } else if (at.db.is_given && !is_readable_now(at)) {
    found.push_back({.text = "more zones are down than the database tolerates",
                     .codes = {"unavailable", "degraded"}});
  }
}

void find_excess_failures(const Examined& at, judge::Conditions& found) {
  if (is_seen_working(at.db) && !is_readable_now(at))
    found.push_back(
        {"the database commits, but has more failures than it is sure to survive, so some data may "
         "be unreadable",
         {},
         "repair that first"});
}

/// The stateful groups that are down explain a lack, if there are any.
std::vector<std::string> absent_groups(const Examined& at) {
  std::vector<std::string> ids = at.state.down;
  for (const Member& group : at.world.groups) {
    const bool has_role = is_stateful(group.process_class) && !group.addresses.empty();
    const bool is_awaited = contains(at.db.coordinators, group.id, &CoordinatorState::held_by);
    if ((has_role || is_awaited) && !group.is_leaving() && !failure_of(at.world, group).empty())
      append_once(ids, group.id);
  }
  return ids;
}

/// Only storage servers stand in for storage servers. The margins of a drain count the logs and the
/// coordinators of pods that are down.
judge::Condition with_role(const World& world, judge::Condition condition) {
  const auto is_storage = [&](const std::string& id) {
    const Member* group = find_by(world.groups, id, &Member::id);
    return group != nullptr && group->process_class == ProcessClass::Storage;
  };
  if (!condition.pods.empty() && std::ranges::all_of(condition.pods, is_storage))
    condition.role = "storage";
  return condition;
}

/// Whether only the address of a coordinator is out of date. A recreated pod gets a new one, and
/// the operator then needs some minutes to change the coordinators.
bool awaits_new_coordinators(const Examined& at) {
  constexpr std::int64_t kRecentSeconds = 600;
  const auto is_new = [&](const Member& one) {
    return one.pod && one.pod->created > at.world.now - kRecentSeconds;
  };
  if (at.state.missing.empty() || !absent_groups(at).empty() ||
      std::ranges::none_of(at.world.groups, is_new) || !lacks_fault_tolerance(at.world))
    return false;
  World later = at.world;
  for (CoordinatorState& one : later.db.coordinators) one.is_reachable = true;
  return !lacks_fault_tolerance(later);
}

/// Whether the status alone shows that the zone under maintenance is down, and nothing else. It
/// omits the stopped processes, but a failed storage server elsewhere would end the maintenance.
bool lacks_only_maintained_zone(const Examined& at) {
  if (!is_status_only(*at.world.snapshot) || at.db.maintenance_zone.empty() ||
      !at.db.data_is_healthy || !at.state.is_readable)
    return false;
  const Workers workers = workers_of(at.world);
  if (contains(workers, at.db.maintenance_zone, &Worker::zone)) return false;

  const auto lost = filtered(at.db.coordinators, std::not_fn(&CoordinatorState::is_reachable));
  const auto is_beside_lost = [&](const Worker& worker) {
    return contains(worker.process->addresses, lost.front().address.host, &Address::host);
  };
  return lost.empty() || (lost.size() == 1 && std::ranges::none_of(workers, is_beside_lost));
}

/// A clause for each region of which the status lists no process, although it lists another's.
std::string lost_regions(const Examined& at) {
  const auto centers = filtered(workers_of(at.world), &Worker::is_up, &Worker::center);
  const auto pools = pools_of(live_configuration(at.db, at.world.spec), at.db);
  const auto runs = [&](const ReplicaPool& pool) { return contains(centers, pool.region); };
  if (!at.db.is_given || !at.db.lists_processes || std::ranges::none_of(pools, runs)) return "";

  std::string text;
  for (const ReplicaPool& pool : pools) {
    if (pool.kind == Replicas::Storage && !runs(pool))
      text += fmt::format("region {} has no running process; ", pool.region);
  }
  return text;
}

void find_missing_replicas(const Examined& at, judge::Conditions& found) {
  if (!at.db.is_available || awaits_new_coordinators(at) || lacks_only_maintained_zone(at)) return;
  if (!at.state.missing.empty())
    return found.push_back(
        with_role(at.world, {lost_regions(at) + at.state.missing, absent_groups(at)}));

  std::vector<std::string> down = at.state.down;
  for (const Worker& worker : workers_of(at.world)) {
    if (worker.group == nullptr && worker.is_up) std::erase(down, worker.id);
  }
  const auto keeps_data = [](const auto& one) { return one.has_storage_role || one.has_log_role; };
  for (const Member& group : at.world.groups) {
    const judge::Pod pod = judged_pod(at.world, group);
    // The assessment counts a zone under maintenance as down even while its pods run.
    if (pod.is_prepared && pod.failure.empty()) std::erase(down, group.id);
    // The status lists a process between two of its crashes, so the worse input counts.
    if (!pod.failure.empty() && group.pod && !group.pod->is_ready &&
        std::ranges::any_of(group.processes, keeps_data))
      append_once(down, group.id);
  }
  if (!down.empty())
    found.push_back(
        with_role(at.world, {fmt::format("the replicas on {} are down", listed(down)), down}));
}

void find_unverified_replicas(const Examined& at, judge::Conditions& found) {
  const auto ids = filtered(at.world.groups, &Member::has_unverified_data, &Member::id);
  if (ids.empty()) return;
  found.push_back(
      {fmt::format("the status cannot show whether the replicas on {} have been restored elsewhere",
                   listed(ids)),
       ids, "check that the data is still healthy in two minutes, or replace the pods", "storage"});
}

void find_low_tolerance(const Examined& at, judge::Conditions& found) {
  // Beyond this, the operator restarts and reconfigures nothing either.
  constexpr int kMostGenerations = 10;
  if (at.state.missing.empty() && at.state.down.empty() && !at.state.lack.empty() &&
      !at.state.is_small)
    found.push_back({at.state.lack});
  if (at.db.active_generations > kMostGenerations)
    found.push_back({fmt::format("recoveries do not finish, and have left {} generations of logs",
                                 *at.db.active_generations)});
}

/// A pod that has moved can share its zone with another replica, which no count of replicas shows.
void find_healing(const Examined& at, judge::Conditions& found) {
  if (awaits_new_coordinators(at))
    found.push_back({.text = at.state.missing, .codes = {"replication"}});
  if (!at.db.is_available || !at.state.missing.empty()) return;
  if (at.db.replicas_remaining == std::vector<int>()) {
    found.push_back({"the replication is not known, because the data distributor is starting"});
  } else if (at.db.data_is_healthy) {
    return;
  } else if (std::ranges::any_of(at.world.groups, &Member::has_excluded_process) ||
             !loose_processes(at.world, &Process::is_excluded).empty()) {
    // FoundationDB calls every exclusion of a storage server "healing".
    found.push_back({.text = "the database moves data away from excluded servers",
                     .role = "storage",
                     .codes = {"not-reconciled"}});
  } else if (is_entering_data_halls(at.world, workers_of(at.world))) {
    found.push_back({.text = "some data is not in three data halls yet, so no hall may fail",
                     .role = "storage"});
  } else {
    found.push_back({.text = "data distribution is not healthy", .role = "storage"});
  }
}

void find_maintenance(const Examined& at, judge::Conditions& found) {
  const std::string& zone = at.db.maintenance_zone;
  if (zone.empty()) return;
  if (!at.state.missing.empty() && lacks_only_maintained_zone(at))
    return found.push_back(
        {fmt::format("zone {} is under maintenance, and its processes are down", zone),
         {},
         "when they are back, run maintenance off in fdbcli"});

  const auto is_there = [&](const Worker& one) { return one.zone == zone; };
  found.push_back(
      {fmt::format("zone {} is under maintenance", zone),
       filtered(workers_of(at.world), is_there, [](auto& one) { return std::string(one.id); }),
       "when its processes are back, run maintenance off in fdbcli", "storage"});
}

void find_unschedulable_pods(const Examined& at, judge::Conditions& found) {
  for (const Member& group : at.world.groups) {
    if (group.pod && !group.pod->unschedulable.empty() && !group.is_marked())
      found.push_back({.text = "it stays Pending: " + group.pod->unschedulable,
                       .pods = {group.id},
                       .subject = group.id});
  }
}

void find_low_space(const Examined& at, judge::Conditions& found) {
  std::vector<std::string> full = nearly_full_groups(*at.world.snapshot);
  append_all(full, loose_processes(at.world, is_nearly_full));
  if (!full.empty()) {
    found.push_back({"less than 10 % of the space is free on " + listed(full), std::move(full)});
  } else if (at.state.fullest > kDangerousShare + 1e-6) {
    found.push_back({"the fullest disk has too little space to take over from a failed one"});
  }
}

bool is_limited_by_space(const Database& db) { return db.limited_by.contains("min_free_space"); }

void find_exhausted_space(const Examined& at, judge::Conditions& found) {
  if (is_limited_by_space(at.db))
    found.push_back({"the database is throttled because it is low on space: " + at.db.limited_by});
  else if (is_seen_working(at.db) && !at.state.outage.empty())
    found.push_back(
        {.text = "the database still commits, but " + at.state.outage, .codes = {"low-space"}});
}

void find_low_log_space(const Examined& at, judge::Conditions& found) {
  std::vector<std::string> full;
  for (const Worker& one : snapshot_workers(*at.world.snapshot)) {
    const bool is_for_logs = is_log_class(one.process_class) ||
                             (one.process_class == ProcessClass::Unset && one.holds_log);
    if (one.process != nullptr && is_for_logs &&
        free_share(*one.process).value_or(1) < 1 - kDangerousShare)
      append_once(full, std::string(one.id));
  }
  if (full.empty()) return;
  found.push_back(
      {fmt::format("the disks of {} are over {:.0f} % full, and must keep all writes for "
                   "a storage server that stops",
                   listed(full), 100 * kDangerousShare),
       full, "", "storage"});
}

/// Reports the logs that fill now, if they last at least `from` seconds, but less than `to`.
void add_filling_log(const Examined& at, std::int64_t from, std::int64_t to,
                     judge::Conditions& found) {
  const auto log = first_full_log(at.world, workers_of(at.world));
  if (log && log->seconds() >= from && log->seconds() < to)
    found.push_back({"the logs keep all writes while storage servers are down: " + log->text(),
                     at.state.down, "bring the servers back, or reduce the writes", "storage"});
}

void find_unknown_log_space(const Examined& at, judge::Conditions& found) {
  const Workers workers = workers_of(at.world);
  if (shows_writes(at.world, workers) && !shows_log_sizes(workers))
    found.push_back({.text = "the log disks, whose sizes the status lacks, do not fill",
                     .role = "storage",
                     .codes = {"log-size-unknown"}});
}

void find_unknown_load(const Examined& at, judge::Conditions& found) {
  if (at.db.is_given && !shows_writes(at.world, workers_of(at.world)))
    found.push_back({.text = "the log disks would last while a storage server is down (the status "
                             "has no write rate to check this)",
                     .role = "storage"});
}

void find_short_log_time(const Examined& at, judge::Conditions& found) {
  add_filling_log(at, kLeastLogSeconds, kMaintenanceSeconds, found);
  if (first_full_log(at.world, workers_of(at.world))) return;
  if (const auto log = first_full_log_after_failure(at.world);
      log && log->seconds() < kLeastLogSeconds)
    found.push_back({"if a storage server stops, the logs keep all writes: " + log->text(),
                     {},
                     "enlarge the log volumes, or reduce the writes",
                     "storage"});
}

void find_filling_logs(const Examined& at, judge::Conditions& found) {
  add_filling_log(at, 0, kLeastLogSeconds, found);
}

void find_server_lag(const Examined& at, judge::Conditions& found) {
  if (const double lag = at.db.data_lag_seconds.value_or(0); lag > kMostLag) {
    found.push_back(
        {fmt::format("a storage server lags by {:.0f} s, so it cannot serve reads", lag),
         {},
         "wait until it has caught up",
         "storage"});
  }
}

void find_region_lag(const Examined& at, judge::Conditions& found) {
  if (at.db.datacenter_lag_seconds > kMostLag) {
    found.push_back(
        {fmt::format("the remote region lags by {:.0f} s", at.db.datacenter_lag_seconds),
         {},
         "before it takes over, wait until it has caught up"});
  }
}

void find_disk_errors(const Examined& at, judge::Conditions& found) {
  add_group_conditions(at.world, {Condition::ProcessHasIoError}, found);
  if (auto ids = loose_processes(at.world, &Process::has_io_error); !ids.empty())
    found.push_back({"disk errors or timeouts on " + listed(ids), std::move(ids)});
}

void find_stopped_movement(const Examined& at, judge::Conditions& found) {
  if (at.db.messages.contains("data_distribution_disabled")) {
    found.push_back(
        {"data distribution is turned off, so no data moves and exclusions do not finish",
         {},
         "run datadistribution on in fdbcli"});
  }
}

void find_stopped_balancing(const Examined& at, judge::Conditions& found) {
  if (at.db.is_rebalancing_off)
    found.push_back({"rebalancing is turned off, which never expires",
                     {},
                     "after the maintenance, run datadistribution enable rebalance in fdbcli"});
}

void find_unplanned_exclusions(const Examined& at, judge::Conditions& found) {
  const auto is_stray = [&](const Member& one) {
    return !one.is_marked() && is_excluded_already(at.db, one);
  };
  if (auto ids = filtered(at.world.groups, is_stray, &Member::id); !ids.empty())
    found.push_back({"excluded, but not marked for removal: " + listed(ids), std::move(ids)});

  const auto is_leaving = [](const Process& one) { return one.is_excluded && one.has_role; };
  if (const auto ids = loose_processes(at.world, is_leaving); !ids.empty())
    found.push_back({fmt::format("the exclusion of {} has not finished", listed(ids))});
}

void find_rollout(const Examined& at, judge::Conditions& found) {
  const auto stops = [](const TraceStep& step) {
    return step.action == Action::KillProcesses || step.action == Action::DeletePod;
  };
  if (std::ranges::any_of(at.rest->simulation.steps, stops))
    found.push_back({"the operator has yet to restart processes or recreate pods",
                     {},
                     "before a drain, wait until it has finished"});
}

void find_unfinished_change(const Examined& at, judge::Conditions& found) {
  const std::string problem = at.db.coordinators_given ? check_coordinators(at.world).problem : "";
  if (!problem.empty())
    found.push_back({.text = problem, .codes = {"coordinators", "not-reconciled"}});
  for (std::string& text : remaining_differences(at.world)) {
    if (text != problem) found.push_back({std::move(text)});
  }
  add_group_conditions(
      at.world,
      {Condition::IncorrectPodSpec, Condition::IncorrectPodMetadata, Condition::IncorrectConfigMap,
       Condition::IncorrectCommandLine, Condition::IncorrectSidecarImage, Condition::MissingPvc,
       Condition::MissingService, Condition::NodeTaintDetected},
      found);
  if (const auto ids = filtered(at.world.groups, &Member::is_marked, &Member::id); !ids.empty())
    found.push_back({"the operator is removing " + listed(ids)});
}

void find_trouble_ahead(const Examined& at, judge::Conditions& found) {
  WarningList list(*at.world.snapshot, at.world.spec, at.world.options, at.rest->simulation);
  warn_of_data_movement(list);
  for (const plan::Warning& one : list.take()) {
    if (one.severity != plan::Severity::Danger)
      found.push_back({.text = one.text, .codes = {one.code}});
  }
  const DatabaseConfiguration& live = live_configuration(at.db, at.world.spec);
  const int left = unconverted_servers(live, workers_of(at.world));
  if (left == 0 || migration_type(live, live) == "aggressive") return;
  const std::string obstacle = has_wiggle(live) ? wiggle_obstacle(at.world) : "it is turned off";
  if (obstacle.empty()) return;
  found.push_back(
      {.text = fmt::format("the storage wiggle has {} left to convert to {}, and does not run: {}",
                           counted(std::int64_t{left}, "server"), final_engine(live), obstacle),
       .codes = {"wiggle-paused"}});
}

void find_lock(const Examined& at, judge::Conditions& found) {
  if (at.db.is_locked)
    found.push_back({"the database is locked, so only lock-aware clients can use it"});
}

void find_backup_lag(const Examined& at, judge::Conditions& found) {
  // The agents save the mutation log about every 20 s.
  constexpr std::int64_t kMostBackupLag = 600;
  const Backups& backups = at.db.backups;
  for (const BackupTag& tag : backups.tags) {
    const std::int64_t behind = tag.seconds_behind.value_or(0);
    const bool lags = behind > kMostBackupLag;
    if (!tag.has_failed && !(tag.is_running && (lags || backups.is_paused))) continue;
    std::string_view fault = backups.is_paused ? "is paused" : "lags";
    if (tag.has_failed) fault = "has failed";
    std::string text = fmt::format("the backup {} {}", tag.name, fault);
    if (lags) text += fmt::format("; its last restorable version is {} old", duration_text(behind));
    found.push_back({std::move(text)});
  }
}

void find_unsettled(const Examined& at, judge::Conditions& found) {
  const Database& db = at.db;
  const auto note = [&](const char* code, std::string text) {
    found.push_back({.text = std::move(text), .codes = {code}});
  };
  if (!db.limited_by.empty() && db.limited_by != "workload" && !is_limited_by_space(db))
    note("throttled", "the transaction rate is limited by " + db.limited_by);
  if (const double lag = db.durability_lag_seconds.value_or(0);
      lag > kMostLag && db.data_lag_seconds.value_or(0) <= kMostLag)
    note("lag", fmt::format("a storage server lags by {:.0f} s in writing to its disk", lag));
  if (db.is_available && !unfinished_recovery(db).empty())
    note("recovery-state", unfinished_recovery(db));
  // Without an operator, any layout that survives a failure is the owner's choice.
  if (at.state.is_small && (db.zone_failures == 0 || !is_status_only(*at.world.snapshot)))
    found.push_back({.text = at.state.lack + ", because it has too few zones or coordinators",
                     .codes = {"degraded", "degraded"}});
  if (db.degraded_processes > 0)
    note("status-message",
         fmt::format("processes that are degraded or report errors: {}", db.degraded_processes));
  if (const auto messages = serious_messages(db); !messages.empty())
    note("status-message", "the status reports " + joined(messages, ", "));
  add_group_conditions(
      at.world, {Condition::ProcessHasHighRunLoopBusy, Condition::NodeTaintReplacing}, found);
}

constexpr auto kFdbDetectors = std::to_array<judge::Detector<Examined>>({
    {Kind::Unavailable, find_outage},
    {Kind::BeyondTolerance, find_excess_failures},
    {Kind::ServerFailed, nullptr, "a process that does not report makes its pod count as failed"},
    {Kind::ReplicasMissing, find_missing_replicas},
    {Kind::ReplicasUnverified, find_unverified_replicas},
    {Kind::LowTolerance, find_low_tolerance},
    {Kind::Healing, find_healing},
    {Kind::Maintenance, find_maintenance},
    {Kind::PodStuck, find_unschedulable_pods},
    {Kind::StartFails, nullptr,
     "the operator restarts for every new setting, which is a danger ahead"},
    {Kind::SpaceLow, find_low_space},
    {Kind::SpaceUnknown, find_unknown_log_space},
    {Kind::LoadUnknown, find_unknown_load},
    {Kind::ReserveNear, nullptr, "a process reserves no space when it starts"},
    {Kind::ServerFull, nullptr, "one full disk throttles the whole database"},
    {Kind::SpaceExhausted, find_exhausted_space},
    {Kind::LogSpaceLow, find_low_log_space},
    {Kind::LogTimeShort, find_short_log_time},
    {Kind::LogsFilling, find_filling_logs},
    {Kind::ServerLags, find_server_lag},
    {Kind::RegionLags, find_region_lag},
    {Kind::DiskErrors, find_disk_errors},
    {Kind::MovementStopped, find_stopped_movement},
    {Kind::BalancingStopped, find_stopped_balancing},
    {Kind::NoLeaders, nullptr, "all replicas of a shard are equal"},
    {Kind::UnplannedRemoval, find_unplanned_exclusions},
    {Kind::RolloutRunning, find_rollout},
    {Kind::ChangeUnfinished, find_unfinished_change},
    {Kind::TroubleAhead, find_trouble_ahead},
    {Kind::Locked, find_lock},
    {Kind::BackupLags, find_backup_lag},
    {Kind::Unsettled, find_unsettled},
    {Kind::Mismatch, nullptr, "objects that do not match count as inputs that disagree"},
});

/// Whether the group has no process left, and the database has all its replicas without it.
bool is_dispensable(const Examined& at, const Member& group) {
  return at.db.is_given && at.db.is_available && at.db.data_is_healthy && at.state.lack.empty() &&
         is_stateful(group.process_class) && group.processes.empty() &&
         !contains(at.state.down, group.id);
}

/// The operator may make any of these pods a coordinator, so the failures of all classes add up.
judge::PeerGroup stateful_group(const Examined& at, const std::vector<judge::Pod>& pods) {
  judge::PeerGroup group{at.world.snapshot->name,
                         {},
                         at.state.zone_failures,
                         !knows_all_processes(at.world) || !at.db.foreign.empty()};
  for (const judge::Pod& pod : pods) {
    if (pod.is_stateful) group.roles.insert(pod.role);
  }
  return group;
}

std::vector<judge::Pod> judged_processes(const World& world) {
  std::vector<judge::Pod> pods;
  for (const Worker& worker : workers_of(world)) {
    const std::string id(worker.id);
    if (pods.empty() || pods.back().id != id)
      pods.push_back({id, id, std::string(name(worker.process_class))});
    judge::Pod& pod = pods.back();
    pod.node = node_of(worker);
    pod.holds_data = pod.holds_data || worker.holds_data;
    pod.is_stateful =
        pod.is_stateful || worker.holds_data || worker.holds_log || worker.process->is_coordinator;
    // A process without a class can have any role.
    if (worker.holds_data) pod.role = "storage";
  }
  return pods;
}

judge::State judged_state(const Examined& at) {
  const World& world = at.world;
  const Cluster& snapshot = *world.snapshot;
  judge::State state{plan::System::Fdb, snapshot.name_space, snapshot.now};
  state.doubts = snapshot.disagreements;
  state.assumptions = snapshot.assumptions;
  if (const std::string mode = unmodelled_mode(snapshot.database); !mode.empty())
    state.assumptions.push_back(
        {"mode-not-modelled",
         fmt::format("the replicas and logs are placed as the mode {} requires "
                     "(hfdb does not model it)",
                     mode)});
  if (is_status_only(snapshot)) {
    state.is_database_only = true;
    state.pods = judged_processes(world);
    return state;
  }

  state.pods = mapped(world.groups, [&](const Member& one) {
    judge::Pod pod = judged_pod(world, one);
    pod.is_dispensable = is_dispensable(at, one);
    return pod;
  });
  add_workloads(world, state.pods);
  state.groups = {stateful_group(at, state.pods)};
  state.prepares_one_zone = true;
  state.has_pods = snapshot.given.pods;
  state.health = snapshot.object_health;
  if (snapshot.surroundings) state.objects = *snapshot.surroundings;
  if (world.spec.skip) state.pause_field = "spec.skip";
  if (const std::string field = forbidden_field(world.spec, world.options.flags); !field.empty())
    state.rejection = "the operator rejects the spec, because its flag " + field;
  if (!snapshot.database.is_given) {
    state.assumptions.push_back(
        {"database-assumed", "the database's own status shows no problem (give --status)"});
  } else if (!snapshot.database.coordinators_given) {
    state.assumptions.push_back(
        {"database-assumed", "the coordinators are reachable (the status does not list them)"});
  }
  if (!snapshot.given.pods)
    state.assumptions.push_back({"pods-assumed", "no pod has a problem (give the pods in --kube)"});
  state.survives = [&world,
                    now = std::optional<Availability>()](const judge::NameSet& down) mutable {
    if (!now) now.emplace(world, workers_of(world));
    const auto stops = [&](const Worker& one) {
      return one.group != nullptr && one.group->pod && down.contains(one.group->pod->name);
    };
    return now->without(stops).loss().empty();
  };
  return state;
}

}  // namespace

judge::Diagnosis diagnose(World start, judge::Question question, const Planned* rest) {
  const std::shared_ptr<const Assessment> state = record_state(start).assessment;
  update_status(start);
  if (rest != nullptr) question.rest = &rest->plan;
  const Examined at{start, start.snapshot->database, *state, rest};
  judge::Diagnosis diagnosis = judge::diagnose_with<kFdbDetectors>(at, judged_state(at), question);
  if (start.options.assume_healthy) {
    std::erase_if(diagnosis.conditions, [](const judge::Condition& one) {
      return one.kind == Kind::PodFailed || one.kind == Kind::PodAbandoned ||
             one.kind == Kind::NodeNotReady || one.kind == Kind::Locked ||
             (one.kind >= Kind::Unavailable && one.kind <= Kind::Healing);
    });
  }
  return diagnosis;
}

Planned without_operator(const World& start) {
  Planned rest{{start, Ending::Reconciled, {}, {}, {}, 0}, {}};
  rest.plan.system = plan::System::Fdb;
  // No step ends this state, so its forecast applies.
  rest.simulation.world.states.front().lasts = true;

  WarningList list(*start.snapshot, start.spec, start.options, rest.simulation);
  warn_of_data_movement(list);
  rest.plan.warnings = list.take();
  return rest;
}

judge::Diagnosis diagnose_for_drain(const World& start) {
  const Cluster& snapshot = *start.snapshot;
  PlanOptions options = start.options;
  options.drained_nodes.clear();
  const Planned rest = is_status_only(snapshot)
                           ? without_operator(start)
                           : make_plan(snapshot, snapshot.spec, options, snapshot.generation);
  return diagnose(start, {judge::Purpose::Drain}, &rest);
}

}  // namespace ballast::fdb
