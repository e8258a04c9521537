// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <set>

#include "../world/replication.hpp"
#include "ballast/fdb/search/spread/parts.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"
#include "ballast/fdb/search/world/coordinator_servers.hpp"

namespace ballast::fdb {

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
  const auto reports_it = [](const TraceStep& step) {
    return !step.unserved.empty() || step.action == Action::Blocked;
  };
  if (!world.db.configuration || list.simulation.steps.empty() ||
      std::ranges::any_of(list.simulation.steps, reports_it))
    return;
  const DatabaseConfiguration& last = *world.db.configuration;
  const Workers before = snapshot_workers(list.snapshot);
  const Workers after = workers_of(world);
  if (const std::string text = replica_shortage(last, world.db, after, &before); !text.empty())
    return list.warn("zone-shortage", "Afterwards " + text + ".");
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

}  // namespace

void warn_of_zones(WarningList& list) {
  warn_of_unknown_zones(list);
  warn_of_unsafe_exclusions(list);
  warn_of_final_places(list);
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
