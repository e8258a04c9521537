// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <set>

#include "ballast/fdb/search/spread/parts.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"

namespace ballast::fdb {

namespace {

/// Dead ends of the planner alone, passed because that is allowed.
void warn_of_unsafe_exclusions(WarningList& list) {
  for (const TraceStep& step : list.simulation.steps) {
    if (step.action != Action::Exclude || step.unserved.empty()) continue;
    list.add("zone-shortage", plan::Severity::Danger,
             step.unserved + ", so the data cannot be replicated as the redundancy mode requires",
             {list.number_of(step)});
  }
}

}  // namespace

void warn_of_zones(WarningList& list) {
  warn_of_unsafe_exclusions(list);
  const Redundancy redundancy = list.desired.redundancy();
  const Distribution& packing = list.desired.fault_domain.distribution;
  if (const auto text = domain_shortage(redundancy, packing.domains);
      packing.enabled && !text.empty())
    list.add("zone-shortage", plan::Severity::Warning, text);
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
  if (static_cast<int>(reporting.size()) < wanted) {
    list.add("zone-shortage", plan::Severity::Warning,
             fmt::format("{} coordinators need {} zones, but only {} zones report now. New pods "
                         "must be scheduled in additional zones.",
                         wanted, wanted, reporting.size()));
  }
}

}  // namespace ballast::fdb
