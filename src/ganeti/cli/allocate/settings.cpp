// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/allocate/settings.hpp"

#include "../options/rows.hpp"
#include "ballast/ganeti/cli/allocate/allocator_plan.hpp"

namespace ballast::ganeti::cli {
namespace {

Status set_soft_errors(HailSettings& settings, MaybeText value) {
  if (value && *value != "all")
    return fail(fmt::format("Invalid choice '{}', pass 'all' or nothing", *value));
  settings.balance.ignore_soft_errors = true;
  settings.tool.ignore_all_soft_errors = settings.tool.ignore_all_soft_errors || value.has_value();
  return {};
}

}  // namespace

// clang-format off
OptionTable hail_table(HailSettings& s) {
  return {
      {"ignore-soft-errors", "hail:7", kRuleHeading, InPlan::Recorded,
       field::custom("all", "none", std::bind_front(set_soft_errors, std::ref(s))).with_optional_value().recorded_as([&s] { return s.balance.ignore_soft_errors; }),
       "ignore soft limits: policy ratios, N+1, low disk, tags; =all also ignores them on the secondary nodes of new instances"},
      {"restrict-allocation-to", "hail:9", common(kRuleHeading), InPlan::No,
       comma_separated(s.tool.allocation_nodes, "NODE,...", "manynodes"), "place new instances on these nodes only"},
      {"explain", "hail", common(kTaskHeading), InPlan::No,
       field::flag(s.tool.explain).then([&s] { s.load.speaks_by_name = true; }), "explain on standard error why the instance fits or does not fit"},
      {"always-answer", "hail", kAutomationHeading, InPlan::No,
       field::flag(s.tool.always_answer), "respond with \"success\": false if the request is JSON but cannot be used"},
      {"evacuate-in-place", "hail", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.evacuate_in_place), "in evacuation mode \"all\": keep the primary or secondary that is already on another node"},
  };
}

OptionTable hail_file_table(PlanWish& wish) {
  return {
      {"plan", "hail", common(kOutputHeading), InPlan::No,
       any_text(wish.file, "FILE", "file"), "save the moves of the response as a JSON plan in FILE"},
      {"save-explanation", "hail", kOutputHeading, InPlan::No,
       any_text(wish.explanation_file, "FILE", "file"), "save the result of --explain as JSON in FILE"},
  };
}
// clang-format on

std::vector<ballast::cli::Option> plan_options(PlanWish& wish) {
  return tool_options("hail", hail_file_table(wish));
}

std::span<const OptionRow<HailSettings>> HailSettings::own_rows() {
  return released_rows<HailSettings, hail_table>();
}

}  // namespace ballast::ganeti::cli
