// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/maintenance/settings.hpp"

#include <array>

#include "ballast/ganeti/cli/delivery/plan_delivery.hpp"
#include "ballast/ganeti/cli/options/values.hpp"

namespace ballast::ganeti::cli {
namespace {

// clang-format off
const auto kHrollerRows = std::to_array<OptionRow<HrollerSettings>>({
    {0, "offline-maintenance", Takes::Nothing, "", "none", "plan as if every instance were shut down", kReference,
     [](HrollerSettings& s, MaybeText) -> Status { s.tool.offline_maintenance = true; return {}; }},
    {0, "node-tags", Takes::Value, "TAG,...", "string", "reboot only nodes that have one of these tags", kReference,
     [](HrollerSettings& s, MaybeText v) -> Status { s.tool.node_tags = comma_list(v); return {}; }},
    {0, "print-moves", Takes::Nothing, "", "none", "print the moves that evacuate each group", kReference,
     [](HrollerSettings& s, MaybeText) -> Status { s.tool.print_moves = true; return {}; }},
    {0, "full-evacuation", Takes::Nothing, "", "none", "also move DRBD secondaries away", kReference,
     [](HrollerSettings& s, MaybeText) -> Status { s.tool.full_evacuation = true; return {}; }},
    {0, "skip-non-redundant", Takes::Nothing, "", "none", "skip nodes that have a non-redundant instance",
     kReference, [](HrollerSettings& s, MaybeText) -> Status { s.tool.skip_non_redundant = true; return {}; }},
    {0, "ignore-non-redundant", Takes::Nothing, "", "none", "shut down non-redundant instances instead of moving them", kReference,
     [](HrollerSettings& s, MaybeText) -> Status { s.tool.ignore_non_redundant = true; return {}; }},
    {'f', "force", Takes::Nothing, "", "none", "continue despite warnings", kReference,
     [](HrollerSettings& s, MaybeText) -> Status { s.tool.force = true; return {}; }},
    {0, "one-step-only", Takes::Nothing, "", "none", "print the first step only", kReference,
     [](HrollerSettings& s, MaybeText) -> Status { s.tool.one_step_only = true; return {}; }},
    {0, "shared-movable", Takes::Nothing, "", "none",
     "instances on shared storage count as movable, not as non-redundant", kOurs,
     [](HrollerSettings& s, MaybeText) -> Status { s.tool.shared_is_movable = true; return {}; }},
});
// clang-format on

// clang-format off
const auto kHsqueezeRows = std::to_array<OptionRow<HsqueezeSettings>>({
    {0, "minimal-resources", Takes::Value, "FACTOR", "float",
     "power on a standby node if a node has capacity for fewer than FACTOR standard instances", kReference,
     [](HsqueezeSettings& s, MaybeText v) { return set_double(s.tool.minimal_resources, "minimal resources", v); }},
    {0, "target-resources", Takes::Value, "FACTOR", "float", "keep capacity for FACTOR standard instances on each node after powering nodes off",
     kReference, [](HsqueezeSettings& s, MaybeText v) { return set_double(s.tool.target_resources, "target resources", v); }},
});
// clang-format on

}  // namespace

std::span<const OptionRow<HrollerSettings>> HrollerSettings::own_rows() { return kHrollerRows; }

std::span<const OptionRow<HsqueezeSettings>> HsqueezeSettings::own_rows() { return kHsqueezeRows; }

Value shaping_options(const HrollerSettings& settings) {
  Value options = shaping_options(static_cast<const Settings&>(settings));
  const HrollerSettings::Own& own = settings.tool;
  if (own.offline_maintenance) options.set("offline-maintenance", true);
  if (own.node_tags) options.set("node-tags", text_list(*own.node_tags));
  if (own.full_evacuation) options.set("full-evacuation", true);
  if (own.skip_non_redundant) options.set("skip-non-redundant", true);
  if (own.ignore_non_redundant) options.set("ignore-non-redundant", true);
  if (own.one_step_only) options.set("one-step-only", true);
  if (own.shared_is_movable) options.set("shared-movable", true);
  return options;
}

Value shaping_options(const HsqueezeSettings& settings) {
  Value options = shaping_options(static_cast<const Settings&>(settings));
  const HsqueezeSettings::Own usual;
  const HsqueezeSettings::Own& own = settings.tool;
  if (own.minimal_resources != usual.minimal_resources)
    options.set("minimal-resources", own.minimal_resources);
  if (own.target_resources != usual.target_resources)
    options.set("target-resources", own.target_resources);
  return options;
}

}  // namespace ballast::ganeti::cli
