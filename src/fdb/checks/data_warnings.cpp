// SPDX-License-Identifier: BSD-2-Clause
// The warnings about losing data or running out of space.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/checks/states.hpp"
#include "fdb/checks/warnings.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"
#include "fdb/simulation/database/logs.hpp"
#include "fdb/simulation/database/space.hpp"
#include "fdb/simulation/operator/exclude.hpp"

namespace ballast::fdb {

// Edits that take away a whole class, copies of the data, or every server: nothing of that comes
// back by putting the spec back.

namespace {

struct Present {
  std::size_t groups = 0;
  std::int64_t stored_bytes = 0;
};

Present present(const WarningList& list, ProcessClass c) {
  Present sum;
  for (const ProcessGroup& group : list.snapshot.groups) {
    if (group.process_class != c || group.is_marked()) continue;
    ++sum.groups;
    sum.stored_bytes += group.stored_bytes().value_or(0);
  }
  return sum;
}

std::string consequence(ProcessClass c, std::int64_t stored_bytes) {
  if (c == ProcessClass::Storage) {
    return stored_bytes > 0
               ? fmt::format(
                     "they hold all the data ({} with all replicas), and no process is left to "
                     "take it",
                     size_text(stored_bytes))
               : std::string("they hold all the data, and no process is left to take it");
  }
  if (is_log_class(c)) return "their logs move to other log processes or to storage processes";
  return "their roles move to processes of other classes, if any are eligible";
}

void warn_of_lost_classes(WarningList& list) {
  const PerClass<int> wanted = wanted_pods(list.desired);
  for (std::size_t i = 0; i < kClassCount; ++i) {
    const ProcessClass c = class_at(i);
    const Present now = present(list, c);
    const auto takes_over = [&](const ForeignProcess& other) {
      return !other.is_assumed && other.process.process_class == c && !other.process.is_excluded &&
             other.process.data_center == list.desired.data_center;
    };
    if (now.groups == 0 || wanted[i] != 0 ||
        std::ranges::any_of(list.simulation.world.db.foreign, takes_over))
      continue;
    list.add("class-removed",
             is_stateful(c) && !is_log_class(c) ? plan::Severity::Danger : plan::Severity::Warning,
             fmt::format("The spec has no process group of class {}, so {} would be removed; {}",
                         name(c), counted(now.groups, "group"), consequence(c, now.stored_bytes)),
             list.steps_with([c](const TraceStep& step) {
               return (step.classes & class_bit(c)) != 0 &&
                      (step.action == Action::MarkForRemoval || step.action == Action::Exclude ||
                       step.action == Action::DeleteResources);
             }));
  }
}

std::set<std::string> region_ids(const DatabaseConfiguration& configuration) {
  std::set<std::string> ids;
  for (const Region& region : configuration.regions) {
    for (const DataCenter& dc : region.data_centers) {
      if (!dc.is_satellite) ids.insert(dc.id);
    }
  }
  return ids;
}

void warn_of_fewer_copies(WarningList& list) {
  const auto steps = list.steps_of(Action::ConfigureDatabase);
  const auto& live = list.snapshot.database.configuration;
  if (steps.empty() || !live) return;
  const DatabaseConfiguration& wanted = list.desired.database;
  const int before = total_replicas(*live);
  const int after = total_replicas(wanted);
  if (after < before) {
    const bool is_last = redundancy_of(wanted.redundancy_mode).fault_tolerance == 0;
    list.add("fewer-copies", is_last ? plan::Severity::Danger : plan::Severity::Warning,
             fmt::format("The number of replicas falls from {} to {}{}.", before, after,
                         is_last ? ", so the loss of any zone loses data" : ""),
             steps);
  }
  const std::set<std::string> kept = region_ids(wanted);
  for (const std::string& id : region_ids(*live)) {
    if (kept.contains(id)) continue;
    list.warn("region-dropped", fmt::format("Region {} is dropped with all its data.", id), steps);
  }
}

/// Pods whose data was not moved away before they are deleted for good, in more zones than may
/// fail. A block may come before the deletions, which follow as soon as it is resolved.
void warn_of_lost_data(WarningList& list) {
  std::vector<std::string> ids = mapped(unemptied_removals(list), &UnemptiedRemoval::id);
  const bool waits = ids.empty() && list.simulation.ending == Ending::Blocked;
  if (waits) ids = list.desired.groups_to_remove_without_exclusion;
  std::erase_if(ids, [&](const std::string& id) {
    const ProcessGroup* group = list.snapshot.find(id);
    if (group == nullptr || !is_stateful(group->process_class)) return true;
    if (waits) return group->excluded || group->processes.empty();
    return group->processes.empty() && group->addresses.empty();  // it never ran
  });
  std::set<std::string> zones;
  for (const std::string& id : ids) {
    const std::string& zone = list.snapshot.find(id)->fault_domain;
    zones.insert(zone.empty() ? id : zone);
  }
  const int tolerance = list.desired.redundancy().fault_tolerance;
  if (std::ssize(zones) <= tolerance) return;
  const char* text =
      waits ? "The spec removes {} in {} without exclusion, but the fault tolerance is {}. "
              "Once the block is resolved, data that has no replica elsewhere is lost."
            : "{} in {} are deleted before their data has moved, but the fault tolerance "
              "is {}. Data that has no replica elsewhere is lost.";
  list.warn(
      "data-loss",
      fmt::format(fmt::runtime(text), joined(ids, ", "), counted(zones.size(), "zone"), tolerance),
      waits ? std::vector<int>() : list.steps_of(Action::DeleteResources));
}

void warn_of_stopped_servers(WarningList& list) {
  const Buggify& buggify = list.desired.buggify;
  if (buggify.empty_monitor_conf) {
    list.warn("servers-stop",
              "With buggify.emptyMonitorConf, no pod starts a process, so the database stops. The "
              "plan treats the processes as running.");
  }
  if (contains(buggify.crash_loop, "*")) {
    list.warn("servers-stop",
              "buggify.crashLoop names all pods, so every recreated pod crashes. The plan treats "
              "them as running.");
  }
}

}  // namespace

void warn_of_destruction(WarningList& list) {
  warn_of_lost_classes(list);
  warn_of_lost_data(list);
  warn_of_fewer_copies(list);
  warn_of_stopped_servers(list);
}

// Groups that leave without their data being moved away, or that nobody asked to leave.

namespace {

std::string age(std::int64_t seconds) {
  return seconds < 7200 ? fmt::format("{} s", seconds) : fmt::format("{} h", seconds / 3600);
}

void warn_without_exclusion(WarningList& list, const std::string& id, int step) {
  const ProcessGroup* group = list.snapshot.find(id);
  std::string text = id + " is removed without being excluded";
  if (group != nullptr && group->addresses.empty())
    text += ", because it has never had an address and cannot be excluded by address";
  if (group != nullptr && has_unchecked_exclusion(list.snapshot.database, *group))
    text +=
        ", because the status records an exclusion that the database does not have. Exclude it "
        "manually";
  if (group != nullptr && group->addresses.empty() &&
      group->conditions.has(Condition::PodPending)) {
    text += fmt::format(". It has been Pending for {} s, and the operator removes it after 3600 s",
                        list.snapshot.now - group->conditions.since(Condition::PodPending));
  }
  if (group != nullptr) {
    const auto& without = list.desired.groups_to_remove_without_exclusion;
    const auto left = std::ranges::count_if(list.snapshot.groups, [&](const ProcessGroup& other) {
      return other.process_class == group->process_class && !other.is_marked() &&
             !contains(without, other.id);
    });
    text += fmt::format(". Remaining {1} process groups: {0}; the fault tolerance is {2}", left,
                        name(group->process_class), list.desired.redundancy().fault_tolerance);
  }
  if (group != nullptr && group->addresses.empty() &&
      supports_locality_exclusion(list.snapshot.status.running_version) &&
      !list.desired.automation.use_localities) {
    text += ". With automationOptions.useLocalitiesForExclusion=true, it would be excluded first";
  }
  list.warn("removal-without-exclusion", text, {step}, id);
}

/// It is a tester, which holds nothing, or the snapshot has its exclusion and the operator waits
/// for the end of that.
bool needs_no_exclude(const WarningList& list, const std::string& id) {
  const ProcessGroup* group = list.snapshot.find(id);
  if (group == nullptr) return class_of_id(id) == ProcessClass::Test;
  if (group->process_class == ProcessClass::Test) return true;
  const Database& db = list.snapshot.database;
  if (group->exclusion_skipped || has_unchecked_exclusion(db, *group)) return false;
  if (group->excluded) return true;
  if (contains(list.desired.groups_to_remove_without_exclusion, id)) return false;
  return has_exclusion(db, *group) || group->has_excluded_process();
}

/// The operator repeats the exclusion of a silent group until no data is assigned to it. That ends
/// if every shard and log still has a replica, and the other servers have the space.
bool can_be_emptied(const Database& db, const ProcessGroup& group, const TraceStep& step) {
  if (group.process_class == ProcessClass::Storage) {
    return step.free_share && db.replicas_remaining && !db.replicas_remaining->empty() &&
           std::ranges::min(*db.replicas_remaining) > 0;
  }
  return db.is_available && db.recovery_state == "fully_recovered";
}

/// The database cannot tell whether a server that it does not see has been emptied.
void unseen_exclusions(WarningList& list) {
  if (!list.snapshot.given.database) return;
  for (const TraceStep& step : list.simulation.steps) {
    if (!excludes_servers(step)) continue;
    for (const std::string& id : step.targets) {
      const ProcessGroup* group = list.snapshot.find(id);
      if (group == nullptr || !group->processes.empty() ||
          can_be_emptied(list.snapshot.database, *group, step))
        continue;
      list.warn("exclusion-unverified",
                id + " does not report to the database, so the operator cannot see that its "
                     "exclusion is complete and repeats it before the removal",
                {list.number_of(step)}, id);
    }
  }
}

/// Why the shrink should not have taken this group; empty if it is a good choice.
std::string shrink_danger(const WarningList& list, const std::string& id) {
  const ProcessGroup* group = list.snapshot.find(id);
  if (group == nullptr) {
    return id +
           " has not yet joined the database when another class shrinks, so the operator "
           "removes it too. Make the two changes one after the other";
  }
  const bool shrinks = wanted_pods(list.desired)[index(group->process_class)] <
                       unmarked_counts(list.snapshot.groups)[index(group->process_class)];
  if (!shrinks) {
    std::string text = fmt::format(
        "{} is marked for removal although class {} does not shrink, because it has not reported "
        "to the database",
        id, name(group->process_class));
    if (group->conditions.has(Condition::MissingProcesses)) {
      text += fmt::format(
          " for {}", age(list.snapshot.now - group->conditions.since(Condition::MissingProcesses)));
    }
    return text + ". Wait until it reports before you shrink the cluster";
  }
  if (group->conditions.any()) return {};
  for (const ProcessGroup& sick : list.snapshot.groups) {
    if (sick.process_class != group->process_class || sick.is_marked()) continue;
    if (list.simulation.world.find(sick.id) == nullptr) continue;
    for (const Condition c : sick.conditions.list()) {
      if (!triggers_replacement(c)) continue;
      const auto bytes = group->stored_bytes();
      return fmt::format(
          "{} (healthy, {} to move) is removed, while {} ({} for {}) stays. To remove "
          "the unhealthy one instead, add processGroupsToRemove: [{}] to the same edit",
          id, bytes ? size_text(*bytes) : "an unknown amount of data", sick.id, name(c),
          age(list.snapshot.now - sick.conditions.since(c)), sick.id);
    }
  }
  return {};
}

/// The database has given the group up and is moving its data, so an exclusion takes nothing away.
bool is_being_healed(const WarningList& list, const std::string& id) {
  const ProcessGroup* group = list.snapshot.find(id);
  return list.snapshot.database.is_healing && group != nullptr &&
         group->process_class == ProcessClass::Storage && group->processes.empty() &&
         group->conditions.has(Condition::MissingProcesses);
}

void shrink_silent(WarningList& list) {
  for (const TraceStep& step : list.simulation.steps) {
    if (step.action != Action::MarkForRemoval || step.reason != "shrink") continue;
    for (const std::string& id : step.targets) {
      if (is_being_healed(list, id)) continue;
      // A new group holds no data, so its removal only wastes work.
      const ProcessGroup* group = list.snapshot.find(id);
      const bool is_new =
          group == nullptr || (group->addresses.empty() && group->fault_domain.empty());
      const auto severity = is_new ? plan::Severity::Warning : plan::Severity::Danger;
      if (const std::string text = shrink_danger(list, id); !text.empty())
        list.add("shrink-marks-silent", severity, text, {list.number_of(step)}, id);
    }
  }
}

}  // namespace

std::vector<UnemptiedRemoval> unemptied_removals(const WarningList& list) {
  std::vector<UnemptiedRemoval> found;
  std::set<std::string> excluded;  // so far: the exclude that follows a deletion saves nothing
  for (const TraceStep& step : list.simulation.steps) {
    if (excludes_servers(step)) excluded.insert(step.targets.begin(), step.targets.end());
    if (step.action != Action::DeleteResources) continue;
    for (const std::string& id : step.targets) {
      if (!excluded.contains(id) && !needs_no_exclude(list, id))
        found.push_back({id, list.number_of(step)});
    }
  }
  return found;
}

void warn_of_removals(WarningList& list) {
  for (const auto& [id, step] : unemptied_removals(list)) warn_without_exclusion(list, id, step);
  unseen_exclusions(list);
  shrink_silent(list);
}

// Room on disks: refused, tight or uneven.

namespace {

/// Logs hold no lasting data, so their present use says little. Ratekeeper lets each queue grow to
/// TARGET_BYTES_PER_TLOG.
void warn_of_small_log_volumes(WarningList& list) {
  constexpr std::int64_t kQueueBytes = 2'400'000'000;
  for (const ProcessClass c : {ProcessClass::Log, ProcessClass::Transaction}) {
    const std::int64_t bytes = list.desired.of(c).volume.bytes;
    const auto has_more = [&](const ProcessGroup& group) {
      return group.process_class == c && group.volume && group.volume->request_bytes > bytes;
    };
    if (list.simulation.world.wanted[index(c)] <= 0 ||
        std::ranges::none_of(list.snapshot.groups, has_more) ||
        bytes >= kQueueBytes * list.desired.density(c))
      continue;
    list.add_for(list.steps_of(Action::Exclude), "tight-space", plan::Severity::Danger,
                 fmt::format("The new {} volumes have {}, but the queue of each log server can "
                             "grow to 2.4 GB.",
                             name(c), size_text(bytes)));
  }
}

/// The judge weighs the logs of the snapshot. An edit can also shrink them, or stop a storage
/// server for longer than they last.
void warn_of_log_time(WarningList& list) {
  constexpr std::int64_t kRestartSeconds = 120;
  if (list.simulation.steps.empty()) return;
  const auto before = first_full_log_after_failure(list.start());
  if (!before) return;
  const LogDisk after = first_full_log_after_failure(list.simulation.world).value_or(*before);
  const LogDisk& least = after.seconds() < before->seconds() ? after : *before;
  const TraceStep* restart = find_where(list.simulation.steps, [](const TraceStep& step) {
    return step.action == Action::DeletePod &&
           (step.classes & class_bit(ProcessClass::Storage)) != 0;
  });
  if (restart != nullptr && least.seconds() < kRestartSeconds) {
    list.add_for(
        {list.number_of(*restart)}, "log-deadline", plan::Severity::Danger,
        "The logs keep all writes while a storage pod is recreated: " + least.text() + ".");
  } else if (after.seconds() < kLeastLogSeconds && before->seconds() >= kLeastLogSeconds) {
    list.warn("log-deadline",
              "If a storage server stops after this change, the logs keep all writes: " +
                  after.text() + ".");
  }
}

/// The formula of the database counts files instead of data, so it can be near its limit although
/// the data fits. The files of a memory engine also grow and shrink with the writes.
void warn_of_exclusion_margin(WarningList& list) {
  const TraceStep* close = find_where(list.simulation.steps, [](const TraceStep& step) {
    return step.total_share > kDangerousShare && step.free_share >= 1 - kTargetShare;
  });
  if (close == nullptr) return;
  list.warn(
      "exclusion-margin",
      fmt::format("By FoundationDB's own formula, which counts the size of the files, the "
                  "remaining servers would be {:.1f} % full. It rejects the exclusion from 90 % "
                  "on, and writes can make the files grow until then. Keep more storage pods.",
                  100 * close->total_share),
      {list.number_of(*close)});
}

/// Without the sizes of the data, only a condition can be stated.
void note_less_capacity(WarningList& list) {
  const auto bytes_per_replica = [](const ClusterSpec& spec) {
    return static_cast<double>(spec.of(ProcessClass::Storage).volume.bytes) *
           wanted_pods(spec)[index(ProcessClass::Storage)] / spec.redundancy().replicas;
  };
  const double before = bytes_per_replica(list.snapshot.spec);
  const double after = bytes_per_replica(list.desired);
  if (list.snapshot.database.is_given || list.snapshot.groups.empty() || after <= 0 ||
      after >= before)
    return;
  list.add("N-LESS-CAPACITY", plan::Severity::Note,
           fmt::format("The data fits if the storage disks are under {} % full now.",
                       static_cast<int>(100 * kDangerousShare * after / before)));
}

}  // namespace

void warn_of_space(WarningList& list) {
  warn_of_data_movement(list);
  for (const TraceStep& step : list.simulation.steps) {
    if (is_block(step, "no-space")) list.warn("no-space", step.observed);
  }
  warn_of_exclusion_margin(list);
  warn_of_small_log_volumes(list);
  warn_of_log_time(list);
  note_less_capacity(list);
}

}  // namespace ballast::fdb
