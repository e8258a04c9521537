// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/maintenance/settings.hpp"

#include "../options/rows.hpp"
#include "ballast/ganeti/cli/delivery/plan_delivery.hpp"

namespace ballast::ganeti::cli {

// clang-format off
OptionTable hroller_table(HrollerSettings& s) {
  HrollerSettings::Own& own = s.tool;
  return {
      {"offline-maintenance", "hroller:6", common(kTaskHeading), InPlan::Recorded,
       field::flag(own.offline_maintenance), "plan as if every instance were shut down"},
      {"node-tags", "hroller:10", common(kLimitHeading), InPlan::Recorded,
       comma_separated(own.node_tags, "TAG,...", "string"), "reboot only nodes that have one of these tags"},
      {"print-moves", "hroller:13", common(kOutputHeading), InPlan::No,
       field::flag(own.print_moves), "print the moves that evacuate each group"},
      {"full-evacuation", "hroller:14", common(kTaskHeading), InPlan::Recorded,
       field::flag(own.full_evacuation), "also move DRBD secondaries away"},
      {"skip-non-redundant", "hroller:15", common(kTaskHeading), InPlan::Recorded,
       field::flag(own.skip_non_redundant), "skip nodes that have a non-redundant instance"},
      {"ignore-non-redundant", "hroller:16", common(kTaskHeading), InPlan::Recorded,
       field::flag(own.ignore_non_redundant), "shut down non-redundant instances instead of moving them"},
      {"f,force", "hroller:17", kTaskHeading, InPlan::No,
       field::flag(own.force), "continue despite warnings"},
      {"one-step-only", "hroller:18", kLimitHeading, InPlan::Recorded,
       field::flag(own.one_step_only), "print the first step only"},
      {"shared-movable", "hroller", kTaskHeading, InPlan::Recorded,
       field::flag(own.shared_is_movable), "instances on shared storage count as movable, not as non-redundant"},
  };
}

OptionTable hsqueeze_table(HsqueezeSettings& s) {
  return {
      {"minimal-resources", "hsqueeze:4", common(kTaskHeading), InPlan::Recorded,
       real_number(s.tool.minimal_resources, "minimal resources", "FACTOR"), "power on a standby node if a node has capacity for fewer than FACTOR standard instances"},
      {"target-resources", "hsqueeze:5", common(kTaskHeading), InPlan::Recorded,
       real_number(s.tool.target_resources, "target resources", "FACTOR"), "keep capacity for FACTOR standard instances on each node after powering nodes off"},
  };
}
// clang-format on

std::span<const OptionRow<HrollerSettings>> HrollerSettings::own_rows() {
  return released_rows<HrollerSettings, hroller_table>();
}

std::span<const OptionRow<HsqueezeSettings>> HsqueezeSettings::own_rows() {
  return released_rows<HsqueezeSettings, hsqueeze_table>();
}

Value shaping_options(const HrollerSettings& settings) {
  return with_recorded(shaping_options(static_cast<const Settings&>(settings)), hroller_table,
                       settings);
}

Value shaping_options(const HsqueezeSettings& settings) {
  return with_recorded(shaping_options(static_cast<const Settings&>(settings)), hsqueeze_table,
                       settings);
}

}  // namespace ballast::ganeti::cli
