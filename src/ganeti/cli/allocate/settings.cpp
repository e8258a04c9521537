// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/allocate/settings.hpp"

#include <array>

#include "ballast/ganeti/cli/options/values.hpp"

namespace ballast::ganeti::cli {
namespace {

Status set_soft_errors(HailSettings& settings, MaybeText value) {
  if (value && *value != "all")
    return fail(fmt::format("Invalid choice '{}', pass 'all' or nothing", *value));
  settings.balance.ignore_soft_errors = true;
  settings.tool.ignore_all_soft_errors = settings.tool.ignore_all_soft_errors || value.has_value();
  return {};
}

// clang-format off
const auto kHailRows = std::to_array<OptionRow<HailSettings>>({
    {0, "ignore-soft-errors", Takes::OptionalValue, "all", "none",
     "ignore soft limits: policy ratios, N+1, low disk, tags; =all also ignores them on the secondary nodes of new instances", kReference,
     set_soft_errors},
    {0, "restrict-allocation-to", Takes::Value, "NODE,...", "manynodes", "place new instances on these nodes only", kReference,
     [](HailSettings& s, MaybeText v) -> Status { s.tool.allocation_nodes = comma_list(v); return {}; }},
    {0, "always-answer", Takes::Nothing, "", "none", "respond with \"success\": false if the request is JSON but cannot be used", kOurs,
     [](HailSettings& s, MaybeText) -> Status { s.tool.always_answer = true; return {}; }},
    {0, "evacuate-in-place", Takes::Nothing, "", "none",
     "in evacuation mode \"all\": keep the primary or secondary that is already on another node", kOurs,
     [](HailSettings& s, MaybeText) -> Status { s.tool.evacuate_in_place = true; return {}; }},
    {0, "explain", Takes::Nothing, "", "none", "explain on standard error why the instance fits or does not fit", kOurs,
     [](HailSettings& s, MaybeText) -> Status { s.tool.explain = true; s.load.speaks_by_name = true; return {}; }},
});
// clang-format on

}  // namespace

std::span<const OptionRow<HailSettings>> HailSettings::own_rows() { return kHailRows; }

}  // namespace ballast::ganeti::cli
