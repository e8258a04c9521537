// SPDX-License-Identifier: BSD-2-Clause
// Exclusion: telling the database to move everything off marked groups.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "../../model/operator_release.hpp"
#include "ballast/core/units.hpp"
#include "ballast/core/words.hpp"
#include "ballast/fdb/model/identity.hpp"
#include "ballast/fdb/search/pass/reconcilers.hpp"
#include "ballast/fdb/search/world/coordinators.hpp"
#include "ballast/fdb/search/world/exclusions.hpp"
#include "ballast/fdb/search/world/sizes.hpp"
#include "ballast/fdb/search/world/space.hpp"

namespace ballast::fdb {
namespace {

constexpr std::int64_t kFreshMissing =
    300;  ///< a group that has missed processes for less than this stops its class

constexpr double kLeastFree = 0.1;  ///< share of the disks below which the database refuses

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

/// Zones of a class that would be left, against the replicas that need them.
std::string zone_shortage(const World& world, const std::vector<Member*>& leaving) {
  const int minimum = world.spec.redundancy().minimum_domains;
  const std::set<const Member*> gone(leaving.begin(), leaving.end());
  for (const ProcessClass c : {ProcessClass::Storage, ProcessClass::Log}) {
    if (!contains(leaving, c, &Member::process_class) || world.wanted[index(c)] == 0) continue;
    std::set<std::string_view> zones;
    std::set<std::string_view> before;
    for (const Member& group : world.groups) {
      if (group.process_class != c || group.is_excluded()) continue;
      const bool goes_now = gone.contains(&group);
      if (group.is_marked() && group.has_excluded_process() && !goes_now) continue;
      // A group whose zone nobody tells has one of its own at best.
      const std::string& zone = group.fault_domain.empty() ? group.id : group.fault_domain;
      before.insert(zone);
      if (!goes_now) zones.insert(zone);
    }
    // Servers of other objects in the same data centre serve replicas as well as its own.
    for (const ForeignProcess& other : world.db.foreign) {
      const Process& process = other.process;
      if (process.process_class != c || process.data_center != world.spec.data_center) continue;
      before.insert(process.zone);
      zones.insert(process.zone);
    }
    // What is short already gets no shorter by moves within it.
    if (static_cast<int>(zones.size()) < minimum && zones.size() < before.size()) {
      return fmt::format("only {} of class {} would be left, but {} replicas need {} zones",
                         counted(zones.size(), "zone"), name(c), minimum, minimum);
    }
  }
  return {};
}

/// The data halls that can hold the class, without the groups in `gone`. Under three_data_hall a
/// hall needs one zone for storage and two for logs.
std::set<std::string> usable_halls(const World& world, ProcessClass c,
                                   const std::set<const Member*>& gone) {
  std::map<std::string, std::set<std::string>> zones;
  const auto add = [&](const Process& process) {
    if (!process.is_excluded) zones[process.data_hall].insert(process.zone);
  };
  for (const Member& group : world.groups) {
    if (group.process_class != c || gone.contains(&group)) continue;
    for (const Process& process : group.processes) add(process);
  }
  for (const ForeignProcess& other : world.db.foreign) {
    if (other.process.process_class == c && !other.is_assumed) add(other.process);
  }
  std::set<std::string> halls;
  for (const auto& [hall, in_hall] : zones) {
    // A hall that is not known could be any hall, so nothing can be concluded.
    if (hall.empty() || hall.front() == '<') return {""};
    if (in_hall.size() >= (c == ProcessClass::Log ? 2U : 1U)) halls.insert(hall);
  }
  return halls;
}

/// three_data_hall keeps data in three halls, and logs in two zones of each of two halls.
std::string hall_shortage(const World& world, const std::vector<Member*>& leaving) {
  if (!world.db.configuration ||
      !redundancy_of(world.db.configuration->redundancy_mode).is_three_data_hall)
    return {};
  for (const ProcessClass c : {ProcessClass::Storage, ProcessClass::Log}) {
    const std::size_t needed = c == ProcessClass::Log ? 2 : 3;
    const auto after = usable_halls(world, c, {leaving.begin(), leaving.end()});
    // Without a status, the logs of other objects are not known, but may be enough.
    const bool knows_all = world.db.is_given && world.db.lists_processes;
    if (after.size() >= needed || after.contains("") || (c == ProcessClass::Log && !knows_all))
      continue;
    for (const std::string& hall : usable_halls(world, c, {})) {
      if (hall.empty() || after.contains(hall)) continue;
      return c == ProcessClass::Log
                 ? fmt::format(
                       "data hall {} would have log processes in fewer than 2 zones, but "
                       "three_data_hall needs 2 zones in each of 2 data halls",
                       hall)
                 : fmt::format(
                       "data hall {} would have no storage process, but three_data_hall keeps one "
                       "replica in each of 3 data halls, so the exclusion would never finish",
                       hall);
    }
  }
  return {};
}

void replace_excluded_coordinators(World& world, Reconciler by = Reconciler::ExcludeProcesses) {
  if (const auto choice = choose_coordinators(world)) {
    set_coordinators(world, by, *choice, "coordinator-excluded",
                     "an excluded group was a coordinator");
  } else {
    world.block(by, "coordinators", {}, choice.error().message);
  }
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
  step.checks = space.numbers;
  if (space.is_checked) {
    step.free_share = space.ratio_b;
    step.free_bytes = static_cast<std::int64_t>(space.room * space.ratio_b);
    step.free_bytes_required = static_cast<std::int64_t>(space.room * kLeastFree);
  }
  step.uses_slack = uses_slack;
  step.unserved = shortage;
  add_bytes(world, step, {leaving.begin(), leaving.end()});
  for (Member* group : leaving) {
    group->exclude_running = true;
    group->exclusion_told = true;
    for (Process& process : group->processes) process.is_excluded = true;
  }
  world.recovered();
  if (moves_coordinators && !moves_first) replace_excluded_coordinators(world);
  if (moves_twice) replace_excluded_coordinators(world, Reconciler::ChangeCoordinators);
}

/// Excludes the groups if the database has room for their data and the lock is free.
bool try_exclude(World& world, const std::vector<Member*>& leaving, bool uses_slack) {
  const Reconciler self = Reconciler::ExcludeProcesses;
  const SpaceCheck space = check_space(world, {leaving.begin(), leaving.end()});
  std::string shortage = hall_shortage(world, leaving);
  if (shortage.empty()) shortage = zone_shortage(world, leaving);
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

void hold(World& world, const PerClass<ClassWork>& work, const Admission& admission) {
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
  hold(world, work, admission);
}

}  // namespace ballast::fdb
