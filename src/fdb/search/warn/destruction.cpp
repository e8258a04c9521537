// SPDX-License-Identifier: BSD-2-Clause
// Edits that take away a whole class, copies of the data, or every server: nothing of that comes
// back by putting the spec back.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "ballast/core/contains.hpp"
#include "ballast/core/units.hpp"
#include "ballast/core/words.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"

namespace ballast::fdb {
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
/// fail.
void warn_of_lost_data(WarningList& list) {
  std::set<std::string> zones;
  std::vector<std::string> ids;
  for (const auto& [id, step] : unemptied_removals(list)) {
    const ProcessGroup* group = list.snapshot.find(id);
    if (group == nullptr || !is_stateful(group->process_class)) continue;
    if (group->processes.empty() && group->addresses.empty()) continue;  // it never ran
    ids.push_back(id);
    zones.insert(group->fault_domain.empty() ? id : group->fault_domain);
  }
  const int tolerance = list.desired.redundancy().fault_tolerance;
  if (static_cast<int>(zones.size()) <= tolerance) return;
  list.warn("data-loss",
            fmt::format("{} in {} are deleted before their data has moved, but the fault tolerance "
                        "is {}. Data that has no replica elsewhere is lost.",
                        fmt::join(ids, ", "), counted(zones.size(), "zone"), tolerance),
            list.steps_of(Action::DeleteResources));
}

/// A block may come before the deletions. They follow as soon as it is resolved.
void warn_of_blocked_loss(WarningList& list) {
  if (list.simulation.ending != Ending::Blocked || !unemptied_removals(list).empty()) return;
  std::set<std::string> zones;
  std::vector<std::string> ids;
  for (const std::string& id : list.desired.groups_to_remove_without_exclusion) {
    const ProcessGroup* group = list.snapshot.find(id);
    if (group == nullptr || !is_stateful(group->process_class) || group->excluded ||
        group->processes.empty())
      continue;
    ids.push_back(id);
    zones.insert(group->fault_domain.empty() ? id : group->fault_domain);
  }
  const int tolerance = list.desired.redundancy().fault_tolerance;
  if (static_cast<int>(zones.size()) <= tolerance) return;
  list.warn(
      "data-loss",
      fmt::format("The spec removes {} in {} without exclusion, but the fault tolerance is {}. "
                  "Once the block is resolved, data that has no replica elsewhere is lost.",
                  fmt::join(ids, ", "), counted(zones.size(), "zone"), tolerance));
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
  warn_of_blocked_loss(list);
  warn_of_fewer_copies(list);
  warn_of_stopped_servers(list);
}

}  // namespace ballast::fdb
