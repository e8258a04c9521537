// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/balance/settings.hpp"

#include "../options/rows.hpp"
#include "ballast/plan/estimate.hpp"

namespace ballast::ganeti::cli {

// clang-format off
OptionTable hbal_table(HbalSettings& s) {
  return {
      {"first-job-group", "hbal:11", kOutputHeading, InPlan::No,
       field::flag(s.tool.first_job_group), "print or execute only the first job set"},
      {"explain", "hbal", common(kTaskHeading), InPlan::No,
       any_text(s.tool.explained_instance, "NAME", "oneinstance").then([&s] { s.load.speaks_by_name = true; }),
       "explain whether an instance can move, whether a node (or node=NAME) can be drained, or what prevents a better balance (group)"},
      {"parallel", "hbal", kOutputHeading, InPlan::Recorded,
       field::integer(s.output.parallel, "N", {1, plan::kAllTransfers}).then([&s] { s.tool.by_dependencies = true; })
           .recorded_as([&s] { return s.tool.by_dependencies ? Value(s.output.parallel) : Value(); }),
       "run steps by dependencies, not job sets, with N copies or live migrations at a time (with --minimize: 4)"},
  };
}
// clang-format on

std::span<const OptionRow<HbalSettings>> HbalSettings::own_rows() {
  return released_rows<HbalSettings, hbal_table>();
}

}  // namespace ballast::ganeti::cli
