// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "ballast/fdb/search/warn/warning_list.hpp"

namespace ballast::fdb {

void warn_of_modes(WarningList& list) {
  const auto removes = list.steps_of(Action::DeleteResources);
  const auto recreates = list.steps_of(Action::DeletePod);
  const Automation& rules = list.desired.automation;
  // With one replica, any restart stops the database, but the volumes keep the data.
  const bool is_single = list.desired.redundancy().fault_tolerance == 0 &&
                         required_zones(list.snapshot.database, list.snapshot.spec) == 1;
  const bool removes_all = rules.removal_mode == Mode::All && !removes.empty();
  const bool recreates_all = rules.deletion_mode == Mode::All && !recreates.empty();
  if (removes_all || recreates_all) {
    const std::string_view modes = !removes_all    ? "deletionMode"
                                   : recreates_all ? "deletionMode and removalMode"
                                                   : "removalMode";
    list.add("mode-all", is_single ? plan::Severity::Warning : plan::Severity::Danger,
             fmt::format("All affected pods are deleted at once, with no wait between zones. To "
                         "avoid this, change {} in automationOptions from All to Zone.",
                         modes),
             removes_all ? removes : recreates);
  }
  const auto is_mode_none = [](const TraceStep& step) { return is_block(step, "mode-none"); };
  if (std::ranges::any_of(list.simulation.steps, is_mode_none))
    list.warn("mode-none", "removalMode or deletionMode is None, so the change never finishes.");
  if (is_single) {
    list.warn_for(recreates, "single-replica",
                  "Redundancy mode single keeps only one replica of the data, so the database is "
                  "unavailable while a pod restarts.");
  } else if (list.desired.redundancy().fault_tolerance == 0 &&
             !(removes.empty() && recreates.empty())) {
    list.add("low-tolerance", plan::Severity::Danger,
             "Redundancy mode single keeps only one replica of the data.");
  }
  for (const TraceStep& step : list.simulation.steps) {
    if (is_block(step, "fault-tolerance")) {
      list.add("low-tolerance", plan::Severity::Warning, step.observed + ", so removals wait");
    }
    if (is_block(step, "no-address")) {
      list.warn("no-address", fmt::format("{}: {}", fmt::join(step.targets, ", "), step.observed),
                {}, step.targets.front());
    }
  }
  list.warn_for(list.steps_of(Action::MarkForRemoval), "mark-is-permanent",
                "Reverting the spec does not bring back groups that are marked for removal.");
}

}  // namespace ballast::fdb
