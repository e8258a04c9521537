// SPDX-License-Identifier: BSD-2-Clause
// Groups that leave without their data being moved away, or that nobody asked to leave.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "ballast/core/contains.hpp"
#include "ballast/core/units.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/fdb/model/identity.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"
#include "ballast/fdb/search/world/exclusions.hpp"

namespace ballast::fdb {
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
           " is new and does not report yet, so shrinking another class marks it for "
           "removal. Make the two changes one after the other";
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
      const auto severity =
          list.snapshot.find(id) == nullptr ? plan::Severity::Warning : plan::Severity::Danger;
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

}  // namespace ballast::fdb
