// SPDX-License-Identifier: BSD-2-Clause
// What the plan risks.
#include "ballast/fdb/search/warn/warning_list.hpp"

#include "../../../report/systems/table.hpp"
#include "upgrade.hpp"

namespace ballast::fdb {

void WarningList::warn(const std::string& code, std::string text, std::vector<int> steps,
                       const std::string& subject) {
  add(code, report::severity_in_table(code), std::move(text), std::move(steps), subject);
}

void WarningList::warn_for(std::vector<int> steps, const std::string& code, std::string text) {
  add_for(std::move(steps), code, report::severity_in_table(code), std::move(text));
}

std::vector<plan::Warning> find_warnings(const Cluster& snapshot, const ClusterSpec& desired,
                                         const PlanOptions& options, const Simulation& simulation) {
  WarningList list(snapshot, desired, options, simulation);
  warn_of_destruction(list);
  warn_of_removals(list);
  warn_of_servers(list);
  warn_of_upgrade(list);
  warn_of_operator_rules(list);
  warn_of_modes(list);
  warn_of_coordinators(list);
  warn_of_replacements(list);
  warn_of_recoveries(list);
  warn_of_zones(list);
  warn_of_space(list);
  warn_of_configuration(list);
  warn_of_snapshot(list);
  warn_of_zone_order(list);
  return list.take();
}

}  // namespace ballast::fdb
