// SPDX-License-Identifier: BSD-2-Clause
// What of the snapshot is sick, stale, inconsistent or not checked.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>

#include "fdb/checks/states.hpp"
#include "fdb/checks/warnings.hpp"
#include "fdb/model/releases.hpp"
#include "kube/object.hpp"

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
    if (!list.start().db.replicas_remaining && !is_whole)
      unchecked.emplace_back("the replication of the data");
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
  const auto moves_storage = [](const TraceStep& step) { return !step.moves.empty(); };
  if (!db.is_given && std::ranges::any_of(list.simulation.steps, moves_storage))
    unchecked.emplace_back("free space");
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
  warn_of_early_restarts(list);
  for (const CodedText& remark : list.snapshot.disagreements)
    list.add(remark.code, plan::Severity::Warning, remark.text);
  const Version& release = list.desired.operator_version;
  if (release >= since::kUnknown && release == list.snapshot.spec.operator_version &&
      !list.simulation.steps.empty())
    list.warn("operator-version", unmodelled_release(release));
  warn_of_unchecked(list);
}

}  // namespace ballast::fdb
