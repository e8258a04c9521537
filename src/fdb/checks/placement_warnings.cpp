// SPDX-License-Identifier: BSD-2-Clause
// The warnings about coordinators and zones.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>
#include <unordered_map>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "fdb/checks/margins.hpp"
#include "fdb/checks/warnings.hpp"
#include "fdb/model/spec.hpp"
#include "fdb/simulation/database/replication.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "operators/judge/uneven_spread.hpp"

namespace ballast::fdb {
namespace {

std::set<std::string> coordinator_zones(const ClusterSpec& spec, const World& world) {
  std::set<std::string> zones;
  for (const Member& group : world.groups) {
    if (spec.is_eligible_coordinator(group.process_class) && !group.is_marked() &&
        !group.fault_domain.empty())
      zones.insert(group.fault_domain);
  }
  // The operator chooses among the processes of all objects of the database.
  for (const ForeignProcess& other : world.db.foreign) {
    if (!other.is_assumed && !other.process.is_excluded &&
        spec.is_eligible_coordinator(other.process.process_class))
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
  const std::size_t zones = coordinator_zones(list.desired, list.simulation.world).size();
  const std::size_t coordinators = list.simulation.world.db.coordinators.size();
  if (zones > coordinators) return;
  // Three availability zones for three coordinators are a common layout, and no fault of this edit.
  const World& start = list.start();
  if (coordinators == start.db.coordinators.size() &&
      coordinator_zones(list.snapshot.spec, start).size() <= zones)
    return;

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

namespace {

/// Dead ends of the planner alone, passed because that is allowed.
void warn_of_unsafe_exclusions(WarningList& list) {
  for (const TraceStep& step : list.simulation.steps) {
    if (step.action != Action::Exclude || step.unserved.empty()) continue;
    list.warn("zone-shortage", "After the exclusion, " + step.unserved + ".",
              {list.number_of(step)});
  }
}

/// Recreated pods and new localities can take places away without any exclusion.
void warn_of_final_places(WarningList& list) {
  const World& world = list.simulation.world;
  const auto reports_it = [](const TraceStep& step) { return !step.unserved.empty(); };
  if (!world.db.configuration || list.simulation.steps.empty() ||
      std::ranges::any_of(list.simulation.steps, reports_it))
    return;

  // A block explains the pods that are missing, but the exclusions before it have taken effect.
  const bool is_blocked = contains(list.simulation.steps, Action::Blocked, &TraceStep::action);
  if (is_blocked && list.steps_of(Action::Exclude).empty()) return;

  const DatabaseConfiguration& last = *world.db.configuration;
  const Workers before = snapshot_workers(list.snapshot);
  const Workers after = workers_of(world);
  if (const std::string text = replica_shortage(last, world.db, after, &before); !text.empty()) {
    if (!is_blocked) list.warn("zone-shortage", "Afterwards " + text + ".");
    return;
  }

  const Database& db = list.snapshot.database;
  if (world.wanted[index(ProcessClass::Log)] > 0 && !has_dedicated_logs(last, world.db, after) &&
      has_dedicated_logs(live_configuration(db, list.snapshot.spec), db, before)) {
    list.warn("logs-on-storage",
              fmt::format("The log processes are in too few zones for {} redundancy, so some logs "
                          "run on storage processes. They share the disk, which slows commits.",
                          last.redundancy_mode));
  }
}

/// Without nodes, each new pod gets a zone of its own. That is unlikely if zones span many nodes.
void warn_of_unknown_zones(WarningList& list) {
  const FaultDomain& domain = list.desired.fault_domain;
  const ClusterSpec& old = list.snapshot.spec;
  if (domain.value_from.empty() || domain.value_from == "spec.nodeName" ||
      domain.key.starts_with("foundationdb.org/") || domain.distribution.enabled ||
      list.simulation.steps.empty() || list.simulation.world.scheduling.decides_zones())
    return;
  const int needed = wanted_coordinators(list.simulation.world);
  if (domain.key == old.fault_domain.key && domain.value_from == old.fault_domain.value_from &&
      list.options.drained_zones.empty() &&
      needed <= coordinator_count(old.redundancy(), old.database.usable_regions))
    return;
  list.warn(
      "zones-unchecked",
      fmt::format("The coordinators need {} zones, but the values of {} on the available nodes "
                  "are unknown. Give nodes with the label {} in --nodes to check this.",
                  needed, domain.value_from, domain.key));
}

void warn_of_disabled_distribution(WarningList& list) {
  if (list.snapshot.spec.uses_distribution() || list.desired.uses_distribution()) return;
  const auto is_ignored = [](const FieldChange& change) {
    return change.path.starts_with("spec.faultDomain.distribution.") &&
           !lower_case(change.path).ends_with(".enabled");
  };
  if (std::ranges::none_of(changed_fields(list.snapshot.spec, list.desired), is_ignored)) return;
  list.warn("distribution-disabled",
            "The change to faultDomain.distribution has no effect, because logical fault domains "
            "are off. To plan them, also set faultDomain.distribution.enabled=true.");
}

void warn_of_uneven_spread(WarningList& list) {
  const Cluster& snapshot = list.snapshot;
  const std::vector<TraceStep>& steps = list.simulation.steps;
  if (!snapshot.scheduling || contains(steps, Action::Blocked, &TraceStep::action)) return;

  std::set<std::string> deleted;
  std::set<std::string> created;
  for (const TraceStep& step : steps) {
    if (step.action == Action::DeleteResources)
      deleted.insert(step.targets.begin(), step.targets.end());
    if (step.action == Action::CreatePod) created.insert(step.targets.begin(), step.targets.end());
  }

  for (const ProcessClass process_class : desired_classes(list)) {
    const auto gets_a_pod = [&](const Member& group) {
      return group.process_class == process_class && created.contains(group.id);
    };
    if (!is_stateful(process_class) ||
        std::ranges::any_of(list.simulation.world.groups, gets_a_pod))
      continue;

    judge::ShrunkSet shrunk{.name = fmt::format("the class {}", name(process_class)),
                            .name_space = snapshot.name_space,
                            .pods = {},
                            .removed = {}};
    for (const ProcessGroup& group : snapshot.groups) {
      if (group.process_class != process_class || !group.pod) continue;
      shrunk.pods.insert(group.pod->name);
      if (deleted.contains(group.id)) shrunk.removed.insert(group.pod->name);
    }
    if (shrunk.removed.empty()) continue;
    if (const auto danger = judge::broken_spread(*snapshot.scheduling, shrunk))
      list.add_all({*danger});
  }
}

}  // namespace

void warn_of_zones(WarningList& list) {
  warn_of_disabled_distribution(list);
  warn_of_unknown_zones(list);
  warn_of_unsafe_exclusions(list);
  warn_of_final_places(list);
  warn_of_uneven_spread(list);
  const Redundancy redundancy = list.desired.redundancy();
  if (const Distribution& packing = list.desired.fault_domain.distribution; packing.enabled) {
    const SpreadOptions options{packing.domains, packing.is_required,
                                list.options.spreads_by_class};
    for (const SpreadWarning& one : plan_spread(list.snapshot, list.desired, options).warnings)
      list.add(one.code, one.is_danger ? plan::Severity::Danger : plan::Severity::Warning,
               one.text);
  }
  const auto& database = list.snapshot.database.configuration;
  const int wanted = coordinator_count(redundancy, list.desired.database.usable_regions);
  if (!database || wanted <= coordinator_count(redundancy_of(database->redundancy_mode),
                                               database->usable_regions))
    return;
  std::set<std::string> reporting;
  for (const ProcessGroup& group : list.snapshot.groups) {
    if (is_stateful(group.process_class) && !group.processes.empty())
      reporting.insert(group.fault_domain);
  }
  for (const ForeignProcess& other : list.snapshot.database.foreign) {
    if (!other.is_assumed && is_stateful(other.process.process_class))
      reporting.insert(other.process.zone);
  }
  if (static_cast<int>(reporting.size()) < wanted) {
    list.add("zone-shortage", plan::Severity::Warning,
             fmt::format("{} coordinators need {} zones, but only {} zones report now. New pods "
                         "must be scheduled in additional zones.",
                         wanted, wanted, reporting.size()));
  }
}

}  // namespace ballast::fdb
