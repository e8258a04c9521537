// SPDX-License-Identifier: BSD-2-Clause
// What of the snapshot is sick, stale, inconsistent or not checked.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <set>

#include "ballast/fdb/checks/warnings.hpp"
#include "ballast/kube/object.hpp"
#include "fdb/simulation/replication.hpp"

namespace ballast::fdb {
namespace {

constexpr std::int64_t kStale = 600;

void tell_leftovers(WarningList& list) {
  const bool is_blocked =
      !list.steps_with([](const TraceStep& step) {
             return step.gate == "left-unhealthy" || step.gate == "replacement-budget";
           })
           .empty();
  if (is_blocked) return;  // the dead ends tell them all
  for (const LeftUnhealthy& left : list.simulation.left) {
    std::string text = fmt::format("{} still has the condition {} after the plan (since {})",
                                   left.group, left.condition, kube::format_time(left.since));
    if (!left.obstacle.empty()) text += "; " + left.obstacle;
    list.warn("left-unhealthy", text, {}, left.group);
  }
}

void tell_frozen_and_tainted(WarningList& list) {
  if (!list.snapshot.database.maintenance_zone.empty()) {
    list.warn("maintenance-zone", "the process groups in zone " +
                                      list.snapshot.database.maintenance_zone +
                                      " are not changed while it is under maintenance");
  }
  std::vector<std::string> tainted;
  for (const ProcessGroup& group : list.snapshot.groups) {
    if (!group.taints.empty() || group.conditions.has(Condition::NodeTaintDetected))
      tainted.push_back(group.id);
  }
  if (!tainted.empty() && !list.desired.automation.replacements.taints.empty()) {
    list.warn("taint", fmt::format("these process groups run on tainted nodes: {}",
                                   fmt::join(tainted, ", ")));
  }
}

void warn_of_age(WarningList& list) {
  const auto& time = list.snapshot.database.timestamp;
  if (time && std::abs(*time - list.snapshot.now) > kStale) {
    list.warn("stale-snapshot",
              "The time of the status differs from --now by more than 10 minutes.");
  }
  const auto& work = list.snapshot.status.work_under_way;
  if (!work.empty()) {
    list.warn("stale-snapshot", fmt::format("status.generations shows a change in progress: {}",
                                            fmt::join(work, ", ")));
  }
}

/// The steps of one kind that run before the database has its replicas again.
std::vector<int> steps_before_recovery(const WarningList& list, Action action) {
  std::set<std::string> down;
  for (const ProcessGroup& group : list.snapshot.groups) {
    if (is_stateful(group.process_class) && group.processes.empty() && !group.is_excluded())
      down.insert(group.id);
  }
  std::vector<int> numbers;
  for (const TraceStep& step : list.simulation.steps) {
    const auto is_running = [&](const std::string& id) { return !down.contains(id); };
    if (step.action == action && std::ranges::any_of(step.targets, is_running))
      numbers.push_back(list.number_of(step));
    if (is_healing_wait(step)) break;
    if (down.empty() || (step.action != Action::CreatePod && step.gate != "exclusion-complete"))
      continue;
    for (const std::string& id : step.targets) down.erase(id);
    if (down.empty()) break;
  }
  return numbers;
}

void warn_of_early_restarts(WarningList& list, Action action, plan::Severity severity) {
  list.add_for(steps_before_recovery(list, action), "restart-while-degraded", severity,
               "Processes restart before the database has regained its fault tolerance. Wait until "
               "it has, and make the change then.");
}

/// The operator restarts processes and changes the configuration without checking the replicas.
void warn_of_degradation(WarningList& list) {
  const Database& db = list.snapshot.database;
  const auto& steps = list.simulation.steps;
  if (!db.is_available || list.options.assume_healthy || steps.empty()) return;
  const auto lack = db.is_given ? lacks_fault_tolerance(list.start()) : std::nullopt;
  if (lack || (!db.is_given && db.full_replication == false))
    warn_of_early_restarts(list, Action::KillProcesses, plan::Severity::Danger);
  const auto reports_it = [](const TraceStep& step) { return is_block(step, "fault-tolerance"); };
  if (!db.is_given || std::ranges::any_of(steps, reports_it)) return;
  if (!lack) {
    const std::string low = low_zone_tolerance(list.snapshot);
    if (low.empty()) return;
    list.warn("degraded", fmt::format("Before the plan starts, {}.", low));
    // Without any margin, the restart of one zone can stop the database.
    if (db.zone_failures <= 0)
      warn_of_early_restarts(list, Action::DeletePod, plan::Severity::Warning);
    return;
  }
  const bool has_lost_data = db.replicas_remaining && contains(*db.replicas_remaining, 0);
  list.add("degraded", has_lost_data ? plan::Severity::Danger : plan::Severity::Warning,
           fmt::format("The database lacks fault tolerance before the plan starts: {}.", *lack));
}

/// The operator waits for these steps without looking at the switch of the data distributor.
void warn_of_stopped_distribution(WarningList& list) {
  if (!list.snapshot.database.messages.contains("data_distribution_disabled")) return;
  const auto needs_it = [](const TraceStep& step) {
    return step.moves_data || step.action == Action::ConfigureDatabase;
  };
  list.warn_for(list.steps_with(needs_it), "distribution-off",
                "Data distribution is turned off, so no data moves and exclusions do not finish. "
                "First run datadistribution on in fdbcli.");
}

/// A database that fails its own probes, or whose logs are incomplete, has no margin for a change.
void warn_of_failed_probes(WarningList& list) {
  if (list.simulation.steps.empty() || list.options.assume_healthy) return;
  for (const char* name :
       {"commit_timeout", "read_timeout", "transaction_start_timeout", "possibly_losing_data"}) {
    if (!list.snapshot.database.messages.contains(name)) continue;
    list.warn("degraded", fmt::format("Before the plan starts, the status reports {}.", name));
  }
}

void warn_of_unchecked(WarningList& list) {
  const Database& db = list.snapshot.database;
  // A database that does not exist yet has no health to check.
  const bool is_new = !db.is_given && list.snapshot.groups.empty() &&
                      !list.snapshot.status.is_configured &&
                      list.desired.seed_connection_string.empty();
  if (list.simulation.steps.empty() || is_new) return;
  std::vector<std::string> unchecked;
  if (!db.is_given) {
    unchecked.emplace_back("the health of the database (no database status was given)");
  } else {
    // The client calls the database healthy only if all storage teams are complete, and a recovery
    // ends only when all logs are recruited. That is enough if the status lacks the details.
    const bool is_whole = db.reports_healthy && db.recovery_state == "fully_recovered" &&
                          db.messages.empty() && db.lists_processes && !lacks_data(list.start());
    if (!db.replicas_remaining && !is_whole) unchecked.emplace_back("the replication of the data");
    if (!db.logs && !is_whole) unchecked.emplace_back("the replication of the logs");
    const Version& running = list.snapshot.status.running_version;
    if (!db.recovered_at && (!running.is_known() || reports_recovery_age(running)))
      unchecked.emplace_back("the time since the last recovery");
  }
  if (!(db.is_given && db.lists_processes) && list.snapshot.status.is_configured &&
      list.desired.shares_database()) {
    list.warn_for(list.steps_of(Action::ConfigureDatabase), "configure-unchecked",
                  "FoundationDB rejects the configuration if too few processes run in the other "
                  "parts of the database. Without the database's status, this is not checked.");
  }
  const auto blind = list.steps_with([](const TraceStep& step) {
    return step.action == Action::Exclude && step.moves_data && step.checks.empty() &&
           !step.moves.empty();
  });
  if (db.is_given && !blind.empty()) {
    list.warn("space-unchecked",
              "Whether the excluded data fits was not checked: the status does not have the sizes "
              "of all storage processes.");
  } else if (!blind.empty()) {
    unchecked.emplace_back("free space");
  }
  if (unchecked.empty()) return;
  list.warn("not-checked", fmt::format("Not checked: {}.", fmt::join(unchecked, ", ")));
  if (db.is_given) {
    list.warn("status-incomplete",
              fmt::format("The status does not show {}.", fmt::join(unchecked, ", ")));
  }
}

}  // namespace

void warn_of_snapshot(WarningList& list) {
  tell_leftovers(list);
  tell_frozen_and_tainted(list);
  warn_of_age(list);
  warn_of_degradation(list);
  warn_of_failed_probes(list);
  warn_of_stopped_distribution(list);
  for (const Remark& remark : list.snapshot.disagreements)
    list.add(remark.code, plan::Severity::Warning, remark.text);
  warn_of_unchecked(list);
}

}  // namespace ballast::fdb
