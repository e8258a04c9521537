// SPDX-License-Identifier: BSD-2-Clause
// The one rule that turns results into an exit status.
//
// A plan, a health report and a row of the plugin's table each have a Standing. A run resolves its
// ExitPolicy once, from flags, variables and the configuration file. No format has a say in either.
#pragma once

#include "cli/plan_output.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/verdict.hpp"
#include <span>

namespace ballast::cli {

/// All that the exit status needs to know about a result.
struct Standing {
  report::Level level = report::Level::Unchanged;
  bool has_work = false;  ///< there is something to do, or to look at
  bool is_error = false;  ///< there is no result
};

Standing standing_of(const plan::Plan& plan, const report::Review& review);
Standing standing_of(const plan::Plan& plan);
Standing standing_of(report::Health health);

struct ExitPolicy {
  FailOn fail_on = FailOn::Danger;
  bool reports_work = false;  ///< --detailed-exit-code

  [[nodiscard]] bool rejects(report::Level level) const {
    return report::is_rejected(level, fail_on);
  }
};

/// For any settings with the options --fail-on and --detailed-exit-code.
template <class Options>
ExitPolicy policy_of(const Options& options) {
  return {options.fail_on.value_or(ExitPolicy{}.fail_on), options.detailed_exit_code};
}

/// Fails whenever one of the two does.
ExitPolicy stricter_policy(const ExitPolicy& first, const ExitPolicy& second);

int exit_status(const Standing& standing, const ExitPolicy& policy);

/// The status of a run with several results.
int worst_status(std::span<const int> statuses);

}  // namespace ballast::cli
