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
    int left = 0;
    for (const ProcessGroup& other : list.snapshot.groups)
      left += other.process_class == group->process_class && !other.is_marked() &&
                      !contains(without, other.id)
                  ? 1
                  : 0;
    text += fmt::format(". Remaining {1} process groups: {0}; the fault tolerance is {2}", left,
                        name(group->process_class), list.desired.redundancy().fault_tolerance);
  }
  if (group != nullptr && group->addresses.empty() &&
      supports_locality_exclusion(list.snapshot.status.running_version) &&
      !list.desired.automation.use_localities) {
    text += ". With automationOptions.useLocalitiesForExclusion=true, it would be excluded first";
  }
  list.add("removal-without-exclusion", plan::Severity::Danger, text, {step}, id);
}

void without_exclusion(WarningList& list) {
  for (const auto& [id, step] : unemptied_removals(list)) warn_without_exclusion(list, id, step);
}

/// It is a tester, which holds nothing, or the snapshot has its exclusion and the operator waits
/// for the end of that.
bool needs_no_exclude(const WarningList& list, const std::string& id) {
  const ProcessGroup* group = list.snapshot.find(id);
  if (group == nullptr) {
    const auto parsed = parse_group_id(id);
    return parsed && parsed->class_name == name(ProcessClass::Test);
  }
  if (group->process_class == ProcessClass::Test) return true;
  const Database& db = list.snapshot.database;
  if (group->exclusion_skipped || has_unchecked_exclusion(db, *group)) return false;
  if (group->excluded) return true;
  const auto& without = list.desired.groups_to_remove_without_exclusion;
  if (std::ranges::find(without, id) != without.end()) return false;
  return has_exclusion(db, *group) || std::ranges::any_of(group->processes, &Process::is_excluded);
}

/// The database cannot tell whether a server that it does not see has been emptied.
void unseen_exclusions(WarningList& list) {
  if (!list.snapshot.given.database) return;
  for (std::size_t i = 0; i < list.simulation.steps.size(); ++i) {
    const TraceStep& step = list.simulation.steps[i];
    if (!excludes_servers(step)) continue;
    for (const std::string& id : step.targets) {
      const ProcessGroup* group = list.snapshot.find(id);
      if (group == nullptr || !group->processes.empty()) continue;
      list.add("exclusion-unverified", plan::Severity::Note,
               id + " does not report to the database, so the operator cannot see that its "
                    "exclusion is complete and repeats it before the removal",
               {list.numbers()[i]}, id);
    }
  }
}

int unmarked_groups(const WarningList& list, ProcessClass c) {
  int count = 0;
  for (const ProcessGroup& group : list.snapshot.groups)
    count += group.process_class == c && !group.is_marked() ? 1 : 0;
  return count;
}

void shrink_victim(WarningList& list, const std::string& id, int step) {
  const ProcessGroup* group = list.snapshot.find(id);
  if (group == nullptr) {
    list.add("shrink-marks-silent", plan::Severity::Danger,
             id + " is new and does not report yet, so shrinking another class marks it for "
                  "removal. Make the two changes one after the other",
             {step}, id);
    return;
  }
  const bool shrinks = wanted_pods(list.desired)[index(group->process_class)] <
                       unmarked_groups(list, group->process_class);
  if (!shrinks) {
    std::string text = fmt::format(
        "{} is marked for removal although class {} does not shrink, because it has not reported "
        "to the database",
        id, name(group->process_class));
    if (group->conditions.has(Condition::MissingProcesses)) {
      text += fmt::format(
          " for {}", age(list.snapshot.now - group->conditions.since(Condition::MissingProcesses)));
    }
    list.add("shrink-marks-silent", plan::Severity::Danger,
             text + ". Wait until it reports before you shrink the cluster", {step}, id);
    return;
  }
  for (const ProcessGroup& sick : list.snapshot.groups) {
    if (sick.process_class != group->process_class || sick.is_marked() || sick.id == id ||
        group->conditions.any())
      continue;
    if (list.simulation.world.find(sick.id) == nullptr) continue;
    for (std::size_t k = 0; k < kConditionCount; ++k) {
      const auto c = static_cast<Condition>(k);
      if (!triggers_replacement(c) || !sick.conditions.has(c)) continue;
      const auto bytes = group->stored_bytes();
      list.add(
          "shrink-marks-silent", plan::Severity::Danger,
          fmt::format("{} (healthy, {} to move) is removed, while {} ({} for {}) stays. To remove "
                      "the unhealthy one instead, add processGroupsToRemove: [{}] to the same edit",
                      id, bytes ? size_text(*bytes) : "an unknown amount of data", sick.id, name(c),
                      age(list.snapshot.now - sick.conditions.since(c)), sick.id),
          {step}, id);
      return;
    }
  }
}

void shrink_silent(WarningList& list) {
  for (std::size_t i = 0; i < list.simulation.steps.size(); ++i) {
    const TraceStep& step = list.simulation.steps[i];
    if (step.action != Action::MarkForRemoval || step.reason != "shrink") continue;
    for (const std::string& id : step.targets) shrink_victim(list, id, list.numbers()[i]);
  }
}

}  // namespace

std::vector<UnemptiedRemoval> unemptied_removals(const WarningList& list) {
  std::vector<UnemptiedRemoval> found;
  std::set<std::string> excluded;  // so far: the exclude that follows a deletion saves nothing
  for (std::size_t i = 0; i < list.simulation.steps.size(); ++i) {
    const TraceStep& step = list.simulation.steps[i];
    if (excludes_servers(step)) excluded.insert(step.targets.begin(), step.targets.end());
    if (step.action != Action::DeleteResources) continue;
    for (const std::string& id : step.targets) {
      if (!excluded.contains(id) && !needs_no_exclude(list, id))
        found.push_back({id, list.numbers()[i]});
    }
  }
  return found;
}

void warn_of_removals(WarningList& list) {
  without_exclusion(list);
  unseen_exclusions(list);
  shrink_silent(list);
}

}  // namespace ballast::fdb
