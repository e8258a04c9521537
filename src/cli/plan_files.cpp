// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/cli/plan_files.hpp"

#include "ballast/core/file.hpp"
#include "ballast/report/metrics.hpp"
#include "ballast/report/plan_json.hpp"
#include "option_table.hpp"

namespace ballast::cli {

OptionTable plan_file_rows(PlanFiles& files, const std::string& planning,
                           const std::string& gated) {
  // clang-format off
  return {
      TableRow{"save-plan", planning + " (all) kubectl", common(kPlanOutputHeading), InPlan::No, field::text(files.plan, "FILE", "file"),
       "also save the plan as JSON in FILE"}.for_one_cluster(),
      TableRow{"metrics", gated + " (all) kubectl", kPlanOutputHeading, InPlan::No, field::text(files.metrics, "FILE", "file"),
       "write Prometheus metrics to FILE"}.for_one_cluster(),
      {"quiet-if-nothing", gated + " (all) kubectl", kPlanOutputHeading, InPlan::No, field::flag(files.quiet_if_nothing),
       "print nothing if there is nothing to do"},
  };
  // clang-format on
}

std::vector<Option> plan_file_options(PlanFiles& files) {
  return subcommand_options(plan_file_rows(files, "all", "all"));
}

Status write_plan_files(const plan::Plan& plan, const PlanFiles& files) {
  if (!files.plan.empty()) {
    if (auto written = write_file(files.plan, report::plan_to_json(plan)); !written) return written;
  }
  if (files.metrics.empty()) return {};
  return report::write_plan_metrics(plan, files.metrics);
}

bool is_nothing(const plan::Plan& plan) {
  return plan.result == plan::Outcome::NoChange && plan.steps.empty() && plan.blocked.empty();
}

}  // namespace ballast::cli
