// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>
#include <unordered_map>

#include "ballast/core/words.hpp"
#include "ballast/fdb/search/moments/weak_moments.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"

namespace ballast::fdb {
namespace {

std::set<std::string> coordinator_zones(const WarningList& list) {
  std::set<std::string> zones;
  for (const Member& group : list.simulation.world.groups) {
    if (list.desired.is_eligible_coordinator(group.process_class) && !group.is_marked() &&
        !group.fault_domain.empty())
      zones.insert(group.fault_domain);
  }
  // The operator chooses among the processes of all objects of the database.
  for (const ForeignProcess& other : list.simulation.world.db.foreign) {
    if (!other.is_assumed && !other.process.is_excluded &&
        list.desired.is_eligible_coordinator(other.process.process_class))
      zones.insert(other.process.zone);
  }
  return zones;
}

/// Groups that become coordinators in one step and are marked, excluded or, where a new pod has
/// another address, made anew in a later one, in the order in which they become so.
std::vector<std::string> churned_groups(const WarningList& list) {
  const std::vector<TraceStep>& steps = list.simulation.steps;
  const Routing& routing = list.desired.routing;
  const bool loses_address =
      !routing.dns_in_cluster_file && routing.public_ip_source == IpSource::Pod;
  std::unordered_map<std::string, std::size_t> leaves;  // last step that sends the group away
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const bool sends_away = steps[i].action == Action::MarkForRemoval ||
                            steps[i].action == Action::Exclude ||
                            (loses_address && steps[i].action == Action::DeletePod);
    if (!sends_away) continue;
    for (const std::string& id : steps[i].targets) leaves[id] = i;
  }
  std::vector<std::string> churned;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (steps[i].action != Action::ChangeCoordinators) continue;
    for (const std::string& id : steps[i].targets) {
      const auto leave = leaves.find(id);
      if (leave == leaves.end() || leave->second < i) continue;
      append_once(churned, id);
    }
  }
  return churned;
}

/// Classes with volumes of which the plan replaces no group.
std::set<ProcessClass> quiet_classes(const WarningList& list) {
  ClassSet replaced = 0;
  for (const TraceStep& step : list.simulation.steps)
    replaced |= step.action == Action::MarkForRemoval ? step.classes : 0;
  std::set<ProcessClass> quiet;
  for (const ProcessGroup& group : list.snapshot.groups) {
    const ProcessClass c = group.process_class;
    if (is_stateful(c) && (replaced & class_bit(c)) == 0) quiet.insert(c);
  }
  return quiet;
}

/// The selection that keeps coordinators off the groups that come and go, if it saves changes.
std::optional<std::string> better_selection(const WarningList& list, std::size_t changes) {
  for (const ProcessClass c : quiet_classes(list)) {
    ClusterSpec spec = list.desired;
    spec.coordinator_selection = {{c, 10}, {ProcessClass::Storage, 0}};
    if (c == ProcessClass::Storage) spec.coordinator_selection.pop_back();
    const Simulation other = simulate(list.snapshot, spec, list.options);
    const auto fewer = filtered(other.steps, [](const TraceStep& step) {
      return step.action == Action::ChangeCoordinators;
    });
    if (other.ending == Ending::Blocked || fewer.size() >= changes || fewer.empty()) continue;
    const std::string entries = joined(spec.coordinator_selection, ", ", [](const auto& entry) {
      return fmt::format("{{processClass: {}, priority: {}}}", name(entry.first), entry.second);
    });
    return fmt::format("coordinatorSelection=[{}] ({}, to {})", entries,
                       counted(fewer.size(), "change"), fmt::join(fewer.back().targets, ", "));
  }
  return std::nullopt;
}

void warn_of_churn(WarningList& list, const std::vector<int>& changes) {
  const auto churned = churned_groups(list);
  if (churned.empty()) return;
  const auto better = better_selection(list, changes.size());
  list.warn("coordinator-churn",
            fmt::format("The coordinators change {} times, because {} become coordinators and are "
                        "replaced or recreated later. To avoid that, prefer a class that is not "
                        "being replaced until the change is done: {}",
                        changes.size(), fmt::join(churned, ", "),
                        better.value_or(
                            "coordinatorSelection (but none of the existing classes would help)")),
            changes);
}

void warn_of_move(WarningList& list, const std::vector<int>& changes) {
  bool had_any = false;
  for (const ProcessGroup& group : list.snapshot.groups) {
    if (!group.is_coordinator()) continue;
    had_any = true;
    const Member* now = list.simulation.world.find(group.id);
    if (now != nullptr && now->is_coordinator()) return;
  }
  if (!had_any) return;
  list.warn("coordinator-move",
            "All coordinators change. Clients that cannot update their cluster file need the new "
            "connection string before the old coordinators are removed.",
            changes);
}

void warn_of_spare(WarningList& list, const std::vector<int>& changes) {
  const std::size_t zones = coordinator_zones(list).size();
  const std::size_t coordinators = list.simulation.world.db.coordinators.size();
  if (zones > coordinators) return;
  list.add(
      "zone-shortage", plan::Severity::Warning,
      fmt::format(
          "There is no spare zone for coordinators: {} zones hold {} coordinators. If one zone "
          "fails, no valid replacement exists. Add a zone before you replace a stateful pod.",
          zones, coordinators),
      changes);
}

/// Pods that go take their addresses with them. Without a majority of its coordinators a database
/// is down, and nobody can give it others.
void warn_of_quorum(WarningList& list) {
  if (!list.simulation.world.has_lost_quorum) return;
  const auto moments = reachable_coordinators(list.snapshot, list.simulation.steps);
  const auto lost = std::ranges::find_if(moments, [](const ReachableCoordinators& moment) {
    return moment.reachable <= moment.all / 2;
  });
  if (lost == moments.end()) return;
  const int step = list.numbers()[static_cast<std::size_t>(lost->step - 1)];
  list.warn(
      "coordinators-lost",
      fmt::format("Afterwards, {} of {} coordinators are reachable, and the old addresses "
                  "never return. The database is down until you set a new connection string (see "
                  "hfdb fix-addresses). To avoid this, set routing.useDNSInClusterFile first.",
                  lost->reachable, lost->all),
      {step});
}

/// The simulation treats these pods as running again, so it may not show a lasting loss.
void warn_of_buggified_quorum(WarningList& list) {
  if (list.simulation.world.has_lost_quorum) return;
  const std::vector<TraceStep>& steps = list.simulation.steps;
  const auto step =
      std::ranges::find(steps, Reconciler::DeletePodsForBuggification, &TraceStep::reconciler);
  if (step == steps.end()) return;
  const auto moments = reachable_coordinators(list.snapshot, steps);
  const auto lost =
      std::ranges::find(moments, step - steps.begin() + 1, &ReachableCoordinators::step);
  if (lost == moments.end() || lost->reachable > lost->all / 2 || lost->reachable == lost->before)
    return;
  list.warn("coordinators-lost",
            fmt::format(
                "The operator deletes pods for buggify without any check, which leaves {} of {} "
                "coordinators reachable. The database is down until a majority of them runs again.",
                lost->reachable, lost->all),
            {list.numbers()[static_cast<std::size_t>(lost->step - 1)]});
}

}  // namespace

void warn_of_coordinators(WarningList& list) {
  warn_of_quorum(list);
  warn_of_buggified_quorum(list);
  const auto changes = list.steps_of(Action::ChangeCoordinators);
  if (changes.empty()) return;
  warn_of_churn(list, changes);
  warn_of_move(list, changes);
  warn_of_spare(list, changes);
}

}  // namespace ballast::fdb
