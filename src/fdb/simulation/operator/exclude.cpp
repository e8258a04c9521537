// SPDX-License-Identifier: BSD-2-Clause
// Exclusions, and the check that they are complete.
#include "fdb/simulation/operator/exclude.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/numbers.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/database/assessment.hpp"
#include "fdb/simulation/database/space.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "kube/object.hpp"

namespace ballast::fdb {

// Exclusion: telling the database to move everything off marked groups.

namespace {

constexpr std::int64_t kFreshMissing =
    300;  ///< a group that has missed processes for less than this stops its class

enum class Standing { NotConcerned, ToExclude, Ongoing };

Standing standing(const World& world, const Member& group) {
  if (!group.is_marked() || group.is_excluded() || group.process_class == ProcessClass::Test)
    return Standing::NotConcerned;
  if (world.db.exclusions.contains(locality_target(group.id))) return Standing::Ongoing;
  if (world.by_locality()) return Standing::ToExclude;
  if (escapes_exclusion(world, group)) return Standing::Ongoing;  // the removal tells the dead end
  if (group.addresses.empty()) return Standing::Ongoing;
  return has_all_addresses_excluded(world.db, group) ? Standing::Ongoing : Standing::ToExclude;
}

struct ClassWork {
  std::vector<Member*> targets;
  int ongoing = 0;
  int valid = 0;
  /// Set while a group has been missing for less than five minutes: when the last such time ends.
  std::optional<Time> fresh_until;
  int budget = 0;
};

PerClass<ClassWork> class_work(World& world) {
  PerClass<ClassWork> work;
  for (std::size_t i = 0; i < kClassCount; ++i) work[i].valid = world.counts().all[i];
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    ClassWork& own = work[index(group.process_class)];
    const Standing how = standing(world, group);
    if (how == Standing::ToExclude) own.targets.push_back(&group);
    if (how == Standing::Ongoing) ++own.ongoing;
    const bool is_missing = group.conditions.has(Condition::MissingProcesses);
    own.valid -= group.is_leaving() || is_missing ? 1 : 0;
    if (group.is_leaving() || !is_missing) continue;
    const Time over = group.conditions.since(Condition::MissingProcesses) + kFreshMissing;
    if (over > world.now) own.fresh_until = std::max(own.fresh_until.value_or(over), over);
  }
  const int tolerance = world.spec.redundancy().fault_tolerance;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    ClassWork& own = work[i];
    own.budget =
        own.fresh_until ? 0 : std::max(0, own.valid + tolerance - world.wanted[i] - own.ongoing);
    if (world.is_seed()) own.budget = static_cast<int>(own.targets.size());
  }
  return work;
}

void add_bytes(const World& world, TraceStep& step, const std::vector<const Member*>& leaving) {
  std::int64_t sum = 0;
  std::int64_t most = 0;
  bool is_known = true;
  for (const Member* group : leaving) {
    if (group->process_class != ProcessClass::Storage) continue;
    auto bytes = group->stored_bytes();
    if (!bytes && world.db.is_given && world.db.lists_processes && group->processes.empty())
      bytes = 0;  // nobody reports there: nothing to read from it
    step.moves.push_back({group->id, bytes, bytes ? std::nullopt : most_bytes(*group)});
    is_known = is_known && bytes.has_value();
    sum += bytes.value_or(0);
    most += bytes ? *bytes : most_bytes(*group).value_or(0);
  }
  if (!is_known && most > 0)
    step.listing.push_back("at most " + size_text(most) + ": the size of the volumes");
  step.moves_data = true;
  if (is_known) step.bytes = sum;
  step.detail = is_known ? fmt::format("bytes {}", sum) : "bytes ?";
}

/// Why the replicas would have too few places after the exclusion; empty if they have enough.
std::string place_shortage(const World& world, const std::vector<const Member*>& leaving) {
  const Workers before = workers_of(world);
  const Workers after = with_exclusions(before, leaving);
  // A new redundancy mode may be configured only later.
  const std::string live =
      replica_shortage(live_configuration(world.db, world.spec), world.db, after, &before);
  return live.empty() ? replica_shortage(world.spec.database, world.db, after, &before) : live;
}

void replace_excluded_coordinators(World& world, Reconciler by = Reconciler::ExcludeProcesses) {
  if (const auto choice = choose_coordinators(world)) {
    set_coordinators(world, by, *choice, "coordinator-excluded",
                     "an excluded group was a coordinator");
  } else {
    world.block(by, "coordinators", {}, choice.error().message);
  }
}

/// An exclusion causes a recovery only if it displaces a role of the transaction system. The waits
/// that follow are part of a lower bound, so a process that merely may have a log does not count.
bool is_recovery_certain(const World& world, const std::vector<Member*>& leaving) {
  const std::set<const Member*> gone(leaving.begin(), leaving.end());
  const Time recovered = world.db.recovered_at.value_or(world.snapshot->now);
  std::map<std::string_view, int> kept_logs;
  std::set<std::string_view> losing_centers;
  for (const Worker& one : workers_of(world)) {
    if (!one.is_up || one.process->is_excluded) continue;
    if (!gone.contains(one.member)) {
      // Only a recovery gives a log to a new pod.
      const bool is_new =
          one.group != nullptr && one.group->pod && one.group->pod->created >= recovered;
      kept_logs[one.center] += one.holds_log && !is_new ? 1 : 0;
    } else if (one.process->has_commit_role) {
      return true;
    } else if (one.holds_log) {
      losing_centers.insert(one.center);
    }
  }
  const int logs = std::max(1, live_configuration(world.db, world.spec).logs);
  return std::ranges::any_of(losing_centers, [&](auto center) { return kept_logs[center] < logs; });
}

/// `space` and `shortage` are what the checks before the exclude found.
void exclude_now(World& world, const std::vector<Member*>& leaving, const SpaceCheck& space,
                 const std::string& shortage, bool uses_slack) {
  std::string command = "exclude no_wait";
  bool hits_coordinator = false;
  for (Member* group : leaving) {
    for (const std::string& target : exclusion_targets(world, *group)) {
      if (world.db.exclusions.insert(target).second) command += " " + target;
    }
    hits_coordinator = hits_coordinator || group->is_coordinator();
  }
  const bool moves_coordinators =
      hits_coordinator && !world.is_seed() && !predates(world.spec, since::kCoordinatorsFirst);
  const bool moves_first = moves_coordinators && predates(world.spec, since::kExclusionFirst);
  // Without the wait, the next reconciler acts on the status that this pass read at its start.
  const bool moves_twice = moves_coordinators && predates(world.spec, since::kCoordinatorWait) &&
                           !check_coordinators(world).are_valid;
  if (moves_first) replace_excluded_coordinators(world);
  world.release(Reconciler::ExcludeProcesses, "exclude-budget", 1);
  world.release(Reconciler::ExcludeProcesses, "recovery-age",
                world.options.flags.recovery_for_exclusion);
  TraceStep& step = world.emit(Reconciler::ExcludeProcesses, Action::Exclude, ids_of(leaving));
  step.reason = "already-marked";
  step.because = "they are marked for removal; the database moves their data and roles away";
  step.commands = {command};
  step.needs_lock = world.spec.uses_locks;
  if (space.is_checked) record_margin(space, step);
  step.uses_slack = uses_slack;
  step.unserved = shortage;
  add_bytes(world, step, {leaving.begin(), leaving.end()});
  if (world.options.assumes_recoveries || is_recovery_certain(world, leaving)) world.recovered();
  for (Member* group : leaving) {
    group->exclude_running = true;
    group->exclusion_told = true;
    for (Process& process : group->processes) process.is_excluded = true;
  }
  if (moves_coordinators && !moves_first) replace_excluded_coordinators(world);
  if (moves_twice) replace_excluded_coordinators(world, Reconciler::ChangeCoordinators);
}

/// Excludes the groups if the database has room for their data and the lock is free.
bool try_exclude(World& world, const std::vector<Member*>& leaving, bool uses_slack) {
  const Reconciler self = Reconciler::ExcludeProcesses;
  const SpaceCheck space = check_space(world, {leaving.begin(), leaving.end()});
  const std::string shortage = place_shortage(world, {leaving.begin(), leaving.end()});
  if (space.is_refused) {
    world.block(self, "no-space", ids_of(leaving), joined(space.numbers, "; "));
  } else if (!shortage.empty() && !world.options.allow_unsafe) {
    world.block(self, "zone-shortage", ids_of(leaving), shortage);
  } else if (!takes_lock(world, self, ids_of(leaving))) {
    world.delay_pass(10);
  } else {
    exclude_now(world, leaving, space, shortage, uses_slack);
    return true;
  }
  return false;
}

struct Admission {
  std::vector<Member*> chosen;
  std::vector<Member*> held;
  std::string stopped_by;  ///< classes that hold up the groups of others
  bool uses_slack = false;
};

/// Groups that the budgets let go now; none where a transaction-system class has no budget.
Admission admit(const World& world, const PerClass<ClassWork>& work) {
  Admission admission;
  std::vector<std::string_view> stopping;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    const ClassWork& own = work[i];
    const auto fitting =
        std::min(own.targets.size(), static_cast<std::size_t>(std::max(0, own.budget)));
    const auto split = own.targets.begin() + static_cast<std::ptrdiff_t>(fitting);
    admission.chosen.insert(admission.chosen.end(), own.targets.begin(), split);
    admission.held.insert(admission.held.end(), split, own.targets.end());
    admission.uses_slack = admission.uses_slack ||
                           (fitting > 0 && !world.is_seed() &&
                            own.valid - static_cast<int>(fitting) - own.ongoing < world.wanted[i]);
    if (!own.targets.empty() && own.budget == 0 && is_transaction_system(class_at(i)) &&
        !predates(world.spec, since::kJointExclusions))
      stopping.push_back(name(class_at(i)));
  }
  if (stopping.empty()) return admission;
  if (!admission.chosen.empty()) admission.stopped_by = joined(stopping, ", ");
  append_all(admission.held, admission.chosen);
  admission.chosen.clear();
  return admission;
}

/// Pods of the classes that find no node, with the scheduler's words.
std::string unschedulable(const World& world, const PerClass<ClassWork>& work) {
  std::string text;
  for (const Member& group : world.groups) {
    const bool is_meant = !work[index(group.process_class)].targets.empty();
    if (!is_meant || group.is_marked() || !group.pod || group.pod->unschedulable.empty()) continue;
    text += fmt::format("{}{}: {}", text.empty() ? "" : "; ", group.id, group.pod->unschedulable);
  }
  return text;
}

std::string budget_text(const World& world, ProcessClass c, const ClassWork& own) {
  if (own.fresh_until)
    return fmt::format(
        "{}: no exclusion starts while a process group has been missing its processes for less "
        "than 5 min",
        name(c));
  const int tolerance = world.spec.redundancy().fault_tolerance;
  const int wanted = world.wanted[index(c)];
  return fmt::format(
      "class {} has too few healthy process groups ({} healthy + {} fault tolerance - {} desired - "
      "{} being excluded = {} exclusions allowed)",
      name(c), own.valid, tolerance, wanted, own.ongoing,
      own.valid + tolerance - wanted - own.ongoing);
}

void hold_exclusions(World& world, const PerClass<ClassWork>& work, const Admission& admission) {
  const bool is_partial = !admission.chosen.empty();
  std::optional<Time> until;
  bool waits_for_world = false;
  std::string observed;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    const ClassWork& own = work[i];
    if (own.targets.empty()) continue;
    if (own.budget == 0) until = std::max(until, own.fresh_until);
    if (own.budget < static_cast<int>(own.targets.size()))
      observed += (observed.empty() ? "" : "; ") + budget_text(world, class_at(i), own);
    waits_for_world = waits_for_world || own.ongoing > 0;
  }
  if (until || waits_for_world || is_partial) {
    world.wait(Reconciler::ExcludeProcesses, "exclude-budget", 1, ids_of(admission.held), until,
               observed, admission.stopped_by);
    return;
  }
  const std::string pending = unschedulable(world, work);
  if (pending.empty()) {
    world.block(Reconciler::ExcludeProcesses, "exclude-budget", ids_of(admission.held), observed);
  } else {
    world.block(Reconciler::ExcludeProcesses, "replacement-unschedulable", ids_of(admission.held),
                pending);
  }
}

}  // namespace

void tell_exclusion(World& world, const std::vector<const Member*>& moving) {
  const Reconciler self = Reconciler::RemoveProcessGroups;
  world.wait(self, "exclusion-complete", 1, ids_of(moving), std::nullopt,
             "they are already excluded, and their data and roles are still moving");
  world.pass.waits.pop_back();
  TraceStep& step = world.steps.back();
  add_bytes(world, step, moving);
  step.detail = "exclusion-complete " + step.detail;
  step.is_released = true;
}

void exclude_processes(World& world) {
  const PerClass<ClassWork> work = class_work(world);
  std::vector<Member*> all;
  for (const ClassWork& own : work) all.insert(all.end(), own.targets.begin(), own.targets.end());
  if (all.empty()) return;
  const DatabaseGate gate{Reconciler::ExcludeProcesses, world.options.flags.recovery_for_exclusion,
                          true, ids_of(all)};
  if (!passes(world, gate)) {
    world.delay_pass(10);
    return;
  }
  const Admission admission = admit(world, work);
  if (!admission.chosen.empty() && !try_exclude(world, admission.chosen, admission.uses_slack))
    return;
  if (admission.held.empty()) return;
  world.delay_pass(admission.chosen.empty() || predates(world.spec, since::kExclusionDelay) ? 2
                                                                                            : 300);
  hold_exclusions(world, work, admission);
}

// Whether exclusions are complete, before anything is deleted.

namespace {

constexpr std::int64_t kPendingForgiven =
    3600;  ///< a pod without address that is pending for longer holds nothing

bool is_excluded_by(const World& world, const Member& group) {
  if (world.by_locality()) return world.db.exclusions.contains(locality_target(group.id));
  return has_all_addresses_excluded(world.db, group);
}

bool has_ended_roles(const Member& group) {
  return std::none_of(group.processes.begin(), group.processes.end(), [](const Process& p) {
    return !p.is_excluded || p.has_role || p.is_coordinator;
  });
}

/// A coordinator is never removed as one, whatever was excluded.
bool holds_up_as_coordinator(World& world, const Member& group) {
  if (!group.is_coordinator())
    return !world.is_seed() && world.pass.former_coordinators.contains(group.id);
  // Before its exclusion nobody asks it to hand that over: what holds the exclusion up is told.
  if (!group.is_excluded() && !is_excluded_by(world, group)) return true;
  world.block(kRemover, "coordinators", {group.id},
              "it is still a coordinator, and the operator never removes a coordinator");
  return true;
}

/// Whether the exclusion of the group is complete; emits a block where it never will be.
bool is_done(World& world, Member& group) {
  if (group.process_class == ProcessClass::Test)
    group.exclusion_skipped = true;  // it holds nothing
  if (!world.by_locality() && group.addresses.empty() && !group.exclusion_skipped) {
    const bool is_pending = group.conditions.has(Condition::PodPending);
    const Time since = is_pending ? group.conditions.since(Condition::PodPending) : world.now;
    if (is_pending && world.now - since > kPendingForgiven) {
      group.exclusion_skipped = true;
      return true;
    }
    std::string text = "it has never had an address, so it cannot be excluded by address";
    if (is_pending)
      text += "; the operator would remove it without exclusion after " +
              kube::format_time(since + kPendingForgiven);
    world.block(kRemover, "no-address", {group.id}, text);
    return false;
  }
  if (escapes_exclusion(world, group)) {
    world.block(kRemover, "wrong-address", {group.id},
                "the operator and the database know the process group by different addresses. The "
                "operator would exclude nothing, treat the exclusion as complete, and delete "
                "processes that still hold data");
    return false;
  }
  if (holds_up_as_coordinator(world, group)) return false;
  // Not visible: the operator confirms by running the exclude once more.
  if (group.processes.empty()) return true;
  return group.exclusion_skipped || has_ended_roles(group);
}

/// Names of the group under which no server reports. Logs are asked for by their addresses, too.
std::vector<std::string> unseen_targets(const World& world, const Member& group) {
  if (group.processes.empty()) return exclusion_targets(world, group);
  if (world.by_locality() && !is_log_class(group.process_class)) return {};
  if (escapes_exclusion(world, group)) return {};
  std::vector<std::string> former = group.addresses;
  std::erase_if(former, [&](const std::string& ip) { return answers_at(group, ip); });
  return former;
}

/// The excludes that confirm what nobody sees: whole groups (those that leave without exclusion
/// too, once their pods are gone), or else former addresses of groups that report. A step where the
/// exclude is the first of its group.
void exclude_unseen(World& world, const std::vector<Member*>& groups, bool whole_groups) {
  std::vector<std::string> unseen;
  std::string command = "exclude";
  for (const Member* group : groups) {
    if (group->processes.empty() != whole_groups) continue;
    const std::vector<std::string> targets = unseen_targets(world, *group);
    const bool is_first = !targets.empty() && !has_exclusion(world.db, *group);
    if (is_first) unseen.push_back(group->id);
    for (const std::string& target : targets) {
      if (world.db.exclusions.insert(target).second && is_first) command += " " + target;
    }
  }
  if (unseen.empty()) return;
  const SpaceCheck space =
      whole_groups ? check_space(world, {groups.begin(), groups.end()}) : SpaceCheck();
  TraceStep& step = world.emit(kRemover, Action::Exclude, std::move(unseen), "bytes 0");
  // The other servers must hold the replicas that these groups had.
  if (space.is_checked) record_margin(space, step);
  step.reason = whole_groups ? "already-marked" : "former-address";
  step.because = whole_groups ? "none of their processes report to the database; the exclusion "
                                "finishes only when no data is left there"
                              : "no process reports from these former addresses; the running "
                                "processes are not affected";
  step.commands = {command};
  world.recovery_pending |= world.options.assumes_recoveries;
}

/// What keeps the operator from telling whether an exclusion is complete.
std::optional<std::string> hides_roles(const World& world) {
  if (world.options.assume_healthy || world.is_seed()) return std::nullopt;
  if (world.db.active_generations.value_or(1) > 1) {
    return fmt::format(
        "there are {} active generations, and exclusions are confirmed only when there is 1",
        *world.db.active_generations);
  }
  for (const char* message : {"unreadable_configuration", "full_replication_timeout",
                              "storage_servers_error", "log_servers_error"}) {
    if (world.db.messages.contains(message))
      return fmt::format("the status is not complete: {}", message);
  }
  return std::nullopt;
}

}  // namespace

Removals collect_removals(World& world) {
  Removals work;
  for (const std::size_t i : world.departing()) {
    Member& group = world.groups[i];
    if (!group.is_marked()) continue;
    const bool needs_check =
        !group.is_excluded() ||
        (group.processes.empty() && !predates(world.spec, since::kExclusionRecheck));
    if (needs_check) {
      work.to_verify.push_back(&group);
    } else if (holds_up_as_coordinator(world, group)) {
      work.waiting.push_back(&group);
    } else {
      (is_terminating(group) ? work.terminating : work.ready).push_back(&group);
    }
  }
  return work;
}

bool verify_exclusions(World& world, Removals& work) {
  if (work.to_verify.empty()) return true;
  const std::int64_t age = world.options.flags.recovery_for_exclusion;
  std::vector<Member*> held;
  for (Member* group : work.to_verify) {
    // What holds up a group whose resources vanish is told where it is included.
    if (!is_terminating(*group) && (group->is_excluded() || is_excluded_by(world, *group)))
      held.push_back(group);
  }
  // Where there is neither a locality nor an address to ask for, the database is not asked.
  const bool asks = world.by_locality() || std::ranges::any_of(work.to_verify, [](const Member* g) {
                      return !g->addresses.empty();
                    });
  if (asks && !passes(world, {kRemover, age, true, ids_of(held)})) {
    world.end_pass(10);  // an error, not a delay
    return false;
  }
  if (const auto hidden = hides_roles(world)) {
    if (!wait_for_recovery(world, kRemover, ids_of(work.to_verify)))
      world.block(kRemover, "generations", ids_of(work.to_verify), *hidden);
    work.waiting = work.to_verify;
    return true;
  }
  std::vector<Member*> confirmed;
  for (Member* group : work.to_verify) {
    if (group->exclude_running || !is_done(world, *group)) {
      work.waiting.push_back(group);
    } else {
      confirmed.push_back(group);
    }
  }
  exclude_unseen(world, confirmed, true);
  if (std::ranges::any_of(confirmed, &Member::has_stranded_data)) record_state(world).lasts = true;
  exclude_unseen(world, work.to_verify, false);
  // That command returns only when the replicas of a silent group have been restored elsewhere.
  bool has_moved = false;
  for (Member* group : confirmed) {
    if (group->processes.empty()) has_moved |= std::exchange(group->has_stranded_data, false);
  }
  // Copying takes far longer than the start of a pod, so the new pods get their share.
  const bool awaits_servers = std::ranges::any_of(world.groups, [](const Member& group) {
    return group.pod_created && group.process_class == ProcessClass::Storage;
  });
  world.spread_pending |= has_moved && awaits_servers;
  if (has_moved && !awaits_servers) spread_data(world);
  for (Member* group : confirmed) {
    if (!group->excluded) {
      group->excluded = world.now;
      world.pass.made_progress = true;  // its replacement no longer counts as one under way
    }
    if (is_terminating(*group)) {
      work.terminating.push_back(group);
      continue;
    }
    group->conditions.clear_all();
    work.ready.push_back(group);
  }
  return true;
}

std::vector<std::string> exclusion_targets(const World& world, const Member& group) {
  if (world.by_locality()) return {locality_target(group.id)};
  return group.addresses;
}

bool has_exclusion(const Database& db, const ProcessGroup& group) {
  const auto& listed = db.exclusions;
  return listed.contains(locality_target(group.id)) ||
         std::ranges::any_of(group.addresses,
                             [&](const std::string& ip) { return listed.contains(ip); });
}

bool has_all_addresses_excluded(const Database& db, const ProcessGroup& group) {
  const auto is_listed = [&](const std::string& ip) { return db.exclusions.contains(ip); };
  return !group.addresses.empty() && std::ranges::all_of(group.addresses, is_listed);
}

bool is_excluded_already(const Database& db, const ProcessGroup& group) {
  return group.has_excluded_process() || db.exclusions.contains(locality_target(group.id)) ||
         has_all_addresses_excluded(db, group);
}

bool is_under_exclusion(const World& world, const Member& group, const Process& process) {
  const auto& listed = world.db.exclusions;
  return listed.contains(locality_target(group.id)) ||
         (!process.addresses.empty() && listed.contains(process.addresses.front().host));
}

bool answers_at(const Member& group, const std::string& ip) {
  return std::ranges::any_of(group.processes, [&](const Process& process) {
    return process.addresses.empty() || process.addresses.front().host == ip;
  });
}

bool escapes_exclusion(const World& world, const Member& group) {
  if (world.by_locality() || group.exclusion_skipped || group.addresses.empty()) return false;
  return !std::ranges::all_of(group.processes, &Process::is_excluded) &&
         std::ranges::none_of(group.addresses,
                              [&](const std::string& ip) { return answers_at(group, ip); });
}

bool has_unchecked_exclusion(const Database& db, const ProcessGroup& group) {
  if (!db.is_given || !group.excluded || group.exclusion_skipped || group.processes.empty() ||
      group.has_excluded_process())
    return false;
  return (group.pod && group.pod->terminating_since) || is_maintained(db, group);
}

}  // namespace ballast::fdb
