// SPDX-License-Identifier: BSD-2-Clause
#include "cli/exit_policy.hpp"
#include "core/contains.hpp"
#include "plan/changes.hpp"
#include <algorithm>
#include <array>

namespace ballast::cli {

Standing standing_of(const plan::Plan& plan, const report::Review& review) {
  // An operator applies some edits without any step.
  const bool has_edit =
      plan.system != plan::System::Ganeti && plan.result == plan::Outcome::Changes;
  return {.level = review.level,
          .has_work = has_edit || !plan.steps.empty() || !plan::unplanned_names(plan).empty()};
}

Standing standing_of(const plan::Plan& plan) { return standing_of(plan, report::review_of(plan)); }

Standing standing_of(report::Health health) {
  using report::Level;
  constexpr std::array kLevels{Level::Safe, Level::Unchecked, Level::Caution, Level::Unsafe};
  static_assert(kLevels.size() == static_cast<std::size_t>(report::Health::Unhealthy) + 1);
  return {.level = kLevels.at(static_cast<std::size_t>(health)),
          .has_work = health >= report::Health::Caution};
}

bool fails(const plan::Plan& plan, FailOn level) {
  return report::is_rejected(report::review_of(plan).level, level);
}

ExitPolicy stricter_policy(const ExitPolicy& first, const ExitPolicy& second) {
  static_assert(FailOn::Never < FailOn::Danger && FailOn::Danger < FailOn::Unchecked);
  return {.fail_on = std::max(first.fail_on, second.fail_on),
          .reports_work = first.reports_work || second.reports_work};
}

int exit_status(const Standing& standing, const ExitPolicy& policy) {
  if (standing.is_error) return kFailed;
  if (policy.rejects(standing.level)) return kBlocked;
  return policy.reports_work && standing.has_work ? kHasChanges : kDone;
}

int worst_status(std::span<const int> statuses) {
  for (const int status : {kFailed, kBlocked, kHasChanges}) {
    if (contains(statuses, status)) return status;
  }
  return kDone;
}

}  // namespace ballast::cli
