// SPDX-License-Identifier: BSD-2-Clause
// Pods that are made anew in place, zone by zone, and the maintenance mode around it.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/contains.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"

namespace ballast::fdb {
namespace {

constexpr Reconciler kUpdater = Reconciler::UpdatePods;

bool is_pending_long(const World& world, const Member& group) {
  return group.conditions.has(Condition::PodPending) &&
         group.conditions.since(Condition::PodPending) <
             world.now - world.spec.automation.ignore_pending_seconds;
}

/// Groups whose pods are never made anew in place are not looked at, whatever becomes of them.
bool is_looked_at(const World& world, const Member& group) {
  return !group.is_marked() && !is_pending_long(world, group) &&
         !is_replaced_by_strategy(world, group);
}

std::set<std::string> unavailable_zones(World& world) {
  std::set<std::string> zones;
  for (const std::size_t i : world.awake()) {
    const Member& group = world.groups[i];
    if (!is_stateful(group.process_class)) continue;
    const Conditions& c = group.conditions;
    if (c.has(Condition::PodPending) || c.has(Condition::MissingProcesses) ||
        c.has(Condition::PodFailing) || !group.pod || group.pod->terminating_since) {
      zones.insert(group.fault_domain);
    }
  }
  return zones;
}

std::vector<Member*> candidates(World& world) {
  std::vector<Member*> list;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (!is_looked_at(world, group) || !group.pod || group.pod_created) continue;
    if (!world.is_outdated(group)) continue;
    // The operator asks the pod for its zone, and passes over one that cannot answer.
    if (group.pod->phase != Phase::Running || has_never_started(group)) continue;
    if (!replacement_reason(world, group).empty()) continue;
    list.push_back(&group);
  }
  return list;
}

/// Only groups in zones that are unavailable anyway, where the limit is reached. False: nothing may
/// be updated.
bool apply_zone_limit(World& world, std::vector<Member*>& list) {
  const auto& limit = world.spec.max_unavailable_zones;
  if (!limit) return true;
  const auto zones = unavailable_zones(world);
  const auto allowed = static_cast<std::size_t>(std::max(0, *limit));
  const auto all = ids_of(list);
  if (zones.size() == allowed) {
    std::erase_if(list, [&](const Member* g) { return !zones.contains(g->fault_domain); });
  }
  if (zones.size() <= allowed && !list.empty()) return true;
  if (!all.empty()) {
    world.block(kUpdater, "unavailable-zones", all,
                fmt::format("{} zones have unavailable pods, and maxZonesWithUnavailablePods is {}",
                            zones.size(), *limit));
  }
  return false;
}

bool is_unsettled(World& world) {
  return std::ranges::any_of(world.awake(), [&](std::size_t i) {
    const Member& group = world.groups[i];
    if (!is_looked_at(world, group)) return false;
    if (group.pod_deleted) return true;
    if (group.pod_created) return !predates(world.spec, since::kPodStartWait);
    const Conditions& c = group.conditions;
    if (c.has(Condition::MissingPod) && world.now - c.since(Condition::MissingPod) < 90)
      return true;
    return group.pod && group.pod->terminating_since &&
           world.now - *group.pod->terminating_since <
               world.spec.automation.ignore_terminating_seconds;
  });
}

/// The pods that go together under the deletion mode.
std::vector<Member*> batch(const World& world, const std::vector<Member*>& list,
                           std::string& zone) {
  const Mode mode = world.spec.automation.deletion_mode;
  if (mode == Mode::All) return list;
  std::map<std::string, std::vector<Member*>> zones;
  for (Member* group : list) {
    if (!group->reported_zone) group->reported_zone = deletion_zone(world, *group);
    zones[*group->reported_zone].push_back(group);
  }
  const std::string& maintained = world.db.maintenance_zone.empty()
                                      ? world.pass.former_maintenance_zone
                                      : world.db.maintenance_zone;
  std::vector<Member*> chosen;
  for (const auto& [name, members] : zones) {
    const bool has_storage = contains(members, ProcessClass::Storage, &Member::process_class);
    // One by one, nobody asks for a maintenance that the operator itself did not begin.
    if (mode == Mode::Zone && !maintained.empty() && name != maintained && has_storage) continue;
    // The operator picks a zone at random, so the plan must not rely on it to repair a failed
    // storage server before it stops another.
    const bool repairs =
        world.db.is_given && std::ranges::any_of(members, &Member::has_stranded_data);
    if (!chosen.empty() && (repairs || !has_storage)) continue;
    zone = name;
    chosen = mode == Mode::Zone ? members : std::vector<Member*>{members.front()};
    if (!repairs) break;
  }
  return chosen;
}

/// Another zone is under maintenance, until that is ended or ends by itself.
void hold_for_maintenance(World& world, const std::vector<Member*>& list) {
  const std::string observed = "zone " + world.db.maintenance_zone + " is under maintenance";
  if (world.db.maintenance_until) {
    world.wait(kUpdater, "maintenance", 1, ids_of(list), world.db.maintenance_until, observed);
  } else {
    world.block(kUpdater, "maintenance", ids_of(list), observed);
  }
}

bool has_terminating_pod(const Member* group) { return group->pod->terminating_since.has_value(); }

/// False where another zone is under maintenance.
bool enter_maintenance(World& world, const std::vector<Member*>& list, const std::string& zone) {
  const bool has_storage = contains(list, ProcessClass::Storage, &Member::process_class);
  if (!world.spec.automation.use_maintenance_checker || !has_storage || zone.empty()) return true;
  if (!world.db.maintenance_zone.empty() && world.db.maintenance_zone != zone) {
    hold_for_maintenance(world, list);
    world.delay_pass(15);
    return false;
  }
  const std::int64_t seconds = world.spec.automation.maintenance_seconds;
  world.db.maintenance_zone = zone;
  world.db.maintenance_until = world.now + seconds;
  for (const Member* group : list) world.maintenance_groups[group->id] = world.now;
  if (std::ranges::all_of(list, has_terminating_pod)) {
    // For pods that hang it is prolonged with each try, and so never ends by itself.
    world.db.maintenance_until.reset();
    return true;
  }
  TraceStep& step = world.emit(kUpdater, Action::SetMaintenance, {zone}, std::to_string(seconds));
  step.because =
      "storage pods of the zone are about to restart; the database need not copy their data "
      "meanwhile";
  step.commands = {fmt::format("maintenance on {} {}", zone, seconds)};
  return true;
}

}  // namespace

void update_pods(World& world) {
  if (world.defers_pod_changes()) {
    world.delay_pass(5);
    return;
  }
  std::vector<Member*> list = candidates(world);
  if (list.empty() || !apply_zone_limit(world, list)) return;
  if (is_unsettled(world)) {
    world.delay_pass(15);
    world.look_again("pods-settled", world.now + 15);
    return;
  }
  const Automation& rules = world.spec.automation;
  if (rules.update_strategy == UpdateStrategy::Replace) {
    world.end_pass(0);
    return;
  }
  if (rules.deletion_mode == Mode::None) {
    world.block(kUpdater, "mode-none", ids_of(list),
                "deletionMode is None, so the operator recreates no pod");
    world.end_pass(0);
    return;
  }
  std::string zone;
  std::vector<Member*> chosen = batch(world, list, zone);
  if (chosen.empty()) {
    hold_for_maintenance(world, list);
    world.end_pass(15);
    return;
  }
  if (!is_tolerant(world, {kUpdater, 0, false, ids_of(chosen)})) {
    world.end_pass(15);
    return;
  }
  if (rules.deletion_mode != Mode::All && !takes_lock(world, kUpdater, ids_of(chosen))) {
    world.delay_pass(15);
    return;
  }
  const bool may_maintain =
      rules.deletion_mode == Mode::Zone || !predates(world.spec, since::kGroupMaintenance);
  if (may_maintain && !enter_maintenance(world, chosen, zone)) return;
  const std::vector<std::string> tried = ids_of(chosen);
  std::erase_if(chosen, has_terminating_pod);
  if (chosen.empty()) {
    world.block(kUpdater, "held-pods", tried, "finalizers keep the pods from being deleted");
    world.delay_pass(10);
    return;
  }
  world.release(kUpdater, "maintenance", 1);
  TraceStep& step = world.emit(kUpdater, Action::DeletePod, ids_of(chosen));
  step.reason = "pod-spec";
  step.because = "the pod spec has changed; the pod is recreated and keeps its name and volume";
  step.needs_lock = world.spec.uses_locks && rules.deletion_mode != Mode::All;
  step.changes = pod_changes(world, step.targets);
  for (Member* group : chosen) {
    const ProcessGroup* old = world.snapshot->find(group->id);
    const bool is_other =
        zone_or_own(*group) != zone || (old != nullptr && zone_or_own(*old) != zone);
    if (rules.deletion_mode == Mode::Zone && is_other) step.deletion_group = zone;
    world.edit(*group).pod_deleted = true;
    if (!group->fault_domain.empty()) step.pod_zones[group->id] = group->fault_domain;
  }
  world.delay_pass(2);
}

void end_maintenance(World& world) {
  // The tolerance in the status is lower by one during a maintenance.
  if (!world.snapshot->database.maintenance_zone.empty()) world.db.zone_failures.reset();
  world.db.maintenance_zone.clear();
  world.db.maintenance_until.reset();
  world.maintenance_groups.clear();
}

void check_maintenance(World& world) {
  const Automation& rules = world.spec.automation;
  if (!(rules.use_maintenance_checker || rules.reset_maintenance) ||
      world.db.maintenance_zone.empty())
    return;
  for (const auto& [id, since] : world.maintenance_groups) {
    const Member* group = world.find(id);
    if (group == nullptr) continue;
    const bool is_back =
        !group->processes.empty() &&
        std::all_of(group->processes.begin(), group->processes.end(),
                    [&, from = since](const Process& p) { return p.started && *p.started > from; });
    if (!is_back) {
      world.delay_pass(5);
      return;
    }
  }
  const Database& db = world.db;
  if (!passes(world, {Reconciler::MaintenanceModeChecker, 0, true, {}})) return;
  constexpr std::int64_t kQueue = 250LL << 20;
  const bool lags =
      db.data_lag_seconds.value_or(0) > 60 || db.durability_lag_seconds.value_or(0) > 60 ||
      db.log_queue_bytes.value_or(0) > kQueue || db.storage_queue_bytes.value_or(0) > kQueue;
  if (lags && !predates(world.spec, since::kMaintenanceLag)) {
    world.block(Reconciler::MaintenanceModeChecker, "lag", {}, "the database lags behind");
    return;
  }
  TraceStep& step = world.emit(Reconciler::MaintenanceModeChecker, Action::ResetMaintenance,
                               {db.maintenance_zone});
  step.because = "all pods of the zone are back";
  step.commands = {"maintenance off"};
  if (predates(world.spec, since::kMaintenanceReset))
    world.pass.former_maintenance_zone = db.maintenance_zone;
  end_maintenance(world);
}

void delete_terminal_pods(World& world) {
  if (predates(world.spec, since::kTerminalPods)) return;
  std::vector<std::string> old;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (!group.pod || group.pod->is_assumed ||
        group.conditions.has(Condition::ResourcesTerminating))
      continue;
    if (group.pod->phase != Phase::Failed && group.pod->phase != Phase::Succeeded) continue;
    if (has_terminating_pod(&group)) continue;
    const std::int64_t age = world.now - group.pod->created.value_or(0);
    if (age < world.options.flags.terminal_pod_age) {
      world.delay_pass(world.options.flags.terminal_pod_age - age);
      world.look_again("terminal-pod", world.now + world.options.flags.terminal_pod_age - age);
      continue;
    }
    world.edit(group).pod_deleted = true;
    old.push_back(group.id);
  }
  if (!old.empty()) {
    world.emit(Reconciler::DeleteTerminalPods, Action::DeletePod, std::move(old)).because =
        "the pods have terminated and will not restart";
  }
}

void delete_buggified_pods(World& world) {
  if (world.buggify_done) return;
  world.buggify_done = true;
  const Buggify& old = world.snapshot->spec.buggify;
  const Buggify& now = world.spec.buggify;
  const auto differs = [](const std::vector<std::string>& a, const std::vector<std::string>& b,
                          const std::string& id) {
    const auto has = [&](const auto& list) { return contains(list, id) || contains(list, "*"); };
    return has(a) != has(b);
  };
  std::vector<std::string> changed;
  for (Member& group : world.groups) {
    if (!group.pod || group.is_marked()) continue;
    if (!differs(old.no_schedule, now.no_schedule, group.id) &&
        !differs(old.crash_loop, now.crash_loop, group.id))
      continue;
    world.edit(group).pod_deleted = true;
    changed.push_back(group.id);
  }
  if (changed.empty()) return;
  world.emit(Reconciler::DeletePodsForBuggification, Action::DeletePod, std::move(changed))
      .because = "the buggify settings of the pods have changed";
  world.end_pass(0);
}

}  // namespace ballast::fdb
