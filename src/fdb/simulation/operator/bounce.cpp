// SPDX-License-Identifier: BSD-2-Clause
// Restarts of servers whose start command changed.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/contains.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/database/assessment.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"

namespace ballast::fdb {
namespace {

bool never_restarts(const Member& group) {
  return group.process_class == ProcessClass::Test ||
         group.conditions.has(Condition::ResourcesTerminating);
}

/// From when on it has been away for so long that restarts go on without it.
std::optional<Time> ignored_from(const World& world, const Member& group) {
  const Automation& rules = world.spec.automation;
  std::optional<Time> from;
  for (const auto& [condition, seconds] :
       {std::pair(Condition::MissingProcesses, rules.ignore_missing_seconds),
        std::pair(Condition::PodPending, rules.ignore_pending_seconds)}) {
    if (!group.conditions.has(condition)) continue;
    const Time over = group.conditions.since(condition) + seconds + 1;
    from = std::min(from.value_or(over), over);
  }
  return from;
}

bool is_match(const World& world, const Member& group) {
  const Conditions& conditions = group.conditions;
  if (!conditions.has(Condition::IncorrectCommandLine)) return false;
  if (conditions.has(Condition::IncorrectConfigMap) ||
      conditions.has(world.is_upgrading ? Condition::IncorrectSidecarImage
                                        : Condition::SidecarUnreachable))
    return false;
  if (conditions.has(Condition::IncorrectPodMetadata) &&
      predates(world.spec, since::kMetadataCondition))
    return false;
  return world.defers_pod_changes() || !conditions.has(Condition::IncorrectPodSpec);
}

std::int64_t uptime(const World& world) {
  std::int64_t least = world.recovery_age();
  for (const Member& group : world.groups) {
    if (group.process_class == ProcessClass::Test) continue;
    for (const Process& process : group.processes) {
      if (process.is_excluded || !process.started) continue;
      const std::int64_t own = world.now - *process.started;
      if (own > 0) least = std::min(least, own);
    }
  }
  return least;
}

bool may_restart(World& world, const std::vector<std::string>& ids) {
  const Reconciler self = Reconciler::BounceProcesses;
  if (!world.ignores_health()) {
    if (!world.db.is_available) {
      world.block(self, "unavailable", ids, unavailable_text(world.db));
    } else if (world.db.active_generations.value_or(1) > 10) {
      world.block(self, "generations", ids, "more than 10 active generations");
    } else if (!world.db.can_clean_bounce) {
      if (wait_for_recovery(world, self, ids)) {
        world.end_pass(15);
        return false;
      }
      world.block(self, "bounce", ids, "the database cannot restart cleanly now");
    }
    if (!world.pass.blocks.empty() && world.pass.blocks.back().reconciler == self) {
      world.end_pass(15);
      return false;
    }
  }
  const std::int64_t minimum = world.spec.minimum_uptime_seconds;
  const std::int64_t now = uptime(world);
  if (world.is_seed() || now >= minimum) return true;
  world.wait(self, "uptime", minimum, ids, world.now + (minimum - now));
  world.end_pass(std::max<std::int64_t>(15, minimum - now));
  return false;
}

/// Servers of both protocols cannot talk: the operators of one database restart all of them at
/// once, when each has put the new binaries in place.
bool all_staged(World& world, const std::vector<std::string>& ids) {
  if (!world.is_upgrading || !world.spec.uses_locks || world.is_seed()) return true;
  for (const Member& group : world.groups) world.db.pending_upgrades.insert(group.id);
  std::set<std::string> late;
  for (const ForeignProcess& other : world.db.foreign) {
    const bool is_done = other.process.version == to_string(world.spec.version);
    if (!other.group.empty() && !is_done && !world.db.pending_upgrades.contains(other.group))
      late.insert(other.group);
  }
  if (late.empty()) {
    world.release(Reconciler::BounceProcesses, "other-objects", 1);
    return true;
  }
  const std::string observed =
      fmt::format("{} process groups of other clusters are not ready for version {}", late.size(),
                  to_string(world.spec.version));
  world.wait(Reconciler::BounceProcesses, "other-objects", 1, ids, std::nullopt, observed);
  if (world.has_peers) return false;
  // Nothing is known of when they are: the plan goes on as if it were at once.
  world.release(Reconciler::BounceProcesses, "other-objects", 1);
  return true;
}

struct Readiness {
  PerClass<int> ignored{};  ///< missing for so long that nobody waits for them
  PerClass<int> marked{};
  std::vector<std::string> missing;  ///< groups that are waited for
  std::optional<Time> ignored_from;  ///< when the last of them no longer counts
};

/// An incompatible upgrade kills all at once or nobody: servers of two versions do not see each
/// other. False where some that should be there are not ready.
bool are_all_ready(World& world, const Readiness& readiness, const std::vector<Member*>& matches) {
  int expected = 0;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    const int groups = world.wanted[i] - readiness.ignored[i] + readiness.marked[i];
    expected += groups * world.spec.density(class_at(i));
  }
  int ready = 0;
  for (const Member* group : matches) ready += static_cast<int>(group->processes.size());
  if (ready >= expected) return true;
  if (readiness.missing.empty()) {
    world.block(
        Reconciler::BounceProcesses, "all-processes-ready", {},
        fmt::format("the version and the number of processes cannot change in one edit. The "
                    "upgrade waits for {} processes, but {} run, and no pod is replaced during it",
                    expected, ready));
  } else {
    world.wait(Reconciler::BounceProcesses, "all-processes-ready", expected, readiness.missing,
               readiness.ignored_from, fmt::format("{} of {} processes are ready", ready, expected),
               {}, true);
  }
  world.delay_pass(5);
  return false;
}

/// The group as one that an upgrade waits for.
void await(const World& world, const Member& group, Readiness& readiness) {
  readiness.missing.push_back(group.id);
  readiness.ignored_from = std::max(readiness.ignored_from, ignored_from(world, group));
}

/// The conditions of a pod that has hung for long stay as they are, also once its servers run the
/// wanted command: the operator restarts them again and again.
bool restarts_in_vain(World& world, const std::vector<Member*>& matches) {
  const auto is_in_vain = [&world](const Member* group) {
    return group->pod && group->pod->is_held && group->pod->terminating_since &&
           group->processes.front().command == world.command_id(*group);
  };
  if (world.is_upgrading || !std::ranges::all_of(matches, is_in_vain)) return false;
  world.block(Reconciler::BounceProcesses, "held-pods", ids_of(matches),
              "finalizers keep the pods from being deleted, so the operator restarts their "
              "processes forever");
  world.end_pass(15);
  return true;
}

/// Whether the group restarted with a monitor configuration that its sidecar has not copied. The
/// sidecar copies only on request, and the operator sends none to a group that is marked.
bool restarted_with_old_files(const World& world, const Member& group) {
  if (!group.is_marked() || group.is_leaving() || !group.pod || group.processes.empty() ||
      group.pod->image_type != ImageType::Split ||
      group.processes.front().started <= world.snapshot->now)
    return false;
  const std::string file = monitor_key(group.process_class, ImageType::Split, group.pod->servers);
  const auto is_of_file = [&](const plan::Change& change) {
    return change.kind == plan::ChangeKind::FileArgument && change.owner == file;
  };
  bool has_restarted = false;
  for (auto step = world.steps.rbegin(); step != world.steps.rend(); ++step) {
    if (has_restarted && std::ranges::any_of(step->changes, is_of_file)) return true;
    if (!std::ranges::binary_search(step->targets, group.id)) continue;
    if (step->action == Action::SyncPodConfig || step->action == Action::CreatePod ||
        step->action == Action::UpdateSidecarImage)
      return false;
    has_restarted = has_restarted || step->action == Action::KillProcesses;
  }
  return false;
}

/// Each restart resets the time since the last recovery, so the operator never gets to confirm the
/// exclusion that would end the restarts.
bool restarts_forever(World& world) {
  std::vector<std::string> ids;
  for (const std::size_t i : world.departing()) {
    if (restarted_with_old_files(world, world.groups[i])) ids.push_back(world.groups[i].id);
  }
  if (ids.empty() || world.is_seed()) return false;
  world.block(Reconciler::BounceProcesses, "restart-loop", std::move(ids),
              "the operator does not send the new command line to split-image pods that it is "
              "removing, so it restarts their processes forever");
  world.end_pass(15);
  return true;
}

std::string kill_command(const std::vector<Member*>& groups, int& processes) {
  std::string list;
  for (const Member* group : groups) {
    for (const Process& process : group->processes) {
      ++processes;
      if (process.addresses.empty()) continue;
      // fdbcli's kill command lists processes without the :tls suffix and accepts only that form.
      const Address& address = process.addresses.front();
      list += " " + to_string(Address{address.host, address.port, false});
    }
  }
  return "kill; kill" + list + "; sleep 5";
}

/// Where the servers listen once they are back.
std::vector<std::string> public_ports(const World& world, const std::vector<Member*>& groups) {
  int servers = 1;
  for (const Member* group : groups)
    servers = std::max(servers, static_cast<int>(group->processes.size()));
  std::vector<std::string> lines;
  for (int i = 1; i <= servers; ++i) {
    lines.push_back(fmt::format("server {} of a pod listens on {} afterwards", i,
                                public_address(world.status.required, "IP", i)));
  }
  return lines;
}

void kill_servers(World& world, const std::vector<Member*>& matches) {
  const std::vector<std::string> ids = ids_of(matches);
  int processes = 0;
  const std::string command = kill_command(matches, processes);
  Changes changes = command_changes(world, ids);
  if (world.is_upgrading)
    record_change(changes,
                  {"status.runningVersion", to_string(world.status.running_version),
                   to_string(world.spec.version), plan::ChangeKind::Status, "", "runningVersion"});
  TraceStep& step = world.emit(Reconciler::BounceProcesses, Action::KillProcesses, ids,
                               fmt::format("processes {}", processes));
  step.reason = world.is_upgrading ? "version" : world.is_tls_conversion() ? "tls" : "command-line";
  step.because = "their command line has changed; all of them restart at once";
  step.commands = {command};
  step.changes = std::move(changes);
  step.needs_lock = world.spec.uses_locks;
  if (world.is_tls_conversion() || world.spec.enable_tls != world.snapshot->spec.enable_tls)
    step.listing = public_ports(world, matches);
  for (Member* group : matches) world.edit(*group).is_killed = true;
  world.recovered();
  if (world.is_upgrading) {
    step.ends_pass = true;
    world.end_pass(0);
  }
}

}  // namespace

void bounce_processes(World& world) {
  if (restarts_forever(world)) return;
  std::vector<Member*> matches;
  Readiness readiness;
  bool has_old_config = false;
  bool lacks_address = false;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (never_restarts(group)) continue;
    const auto c = index(group.process_class);
    readiness.marked[c] += group.is_marked() ? 1 : 0;
    if (world.is_upgrading && group.is_leaving()) {
      // Servers of the old version must not stay behind.
      if (!group.processes.empty()) matches.push_back(&group);
      continue;
    }
    if (const auto from = ignored_from(world, group); from && *from <= world.now) {
      ++readiness.ignored[c];
      continue;
    }
    if (group.pod_created || !is_match(world, group) || group.processes.empty())
      await(world, group, readiness);
    has_old_config = has_old_config || group.conditions.has(Condition::IncorrectConfigMap);
    if (group.pod_created) continue;
    if (!is_match(world, group) || group.processes.empty() ||
        contains(world.spec.buggify.ignore_during_restart, group.id))
      continue;
    lacks_address = lacks_address || group.processes.front().addresses.empty();
    matches.push_back(&group);
  }
  if (matches.empty()) return;
  const std::vector<std::string> ids = ids_of(matches);
  if (!world.spec.automation.kill_processes) {
    world.block(Reconciler::BounceProcesses, "config-disabled", ids,
                "killProcesses is false, so the operator restarts no process");
    return;
  }
  if (has_old_config || lacks_address) {
    if (readiness.ignored_from) world.look_again("pod-config", readiness.ignored_from);
    world.delay_pass(2);
    return;
  }
  if (world.is_upgrading && !are_all_ready(world, readiness, matches)) return;
  if (!may_restart(world, ids) || restarts_in_vain(world, matches)) return;
  if (!takes_lock(world, Reconciler::BounceProcesses, ids) || !all_staged(world, ids)) {
    world.end_pass(15);
    return;
  }
  world.release(Reconciler::BounceProcesses, "uptime", world.spec.minimum_uptime_seconds);
  world.release_gate(Reconciler::BounceProcesses, "all-processes-ready");
  kill_servers(world, matches);
}

}  // namespace ballast::fdb
