// SPDX-License-Identifier: BSD-2-Clause
// What was verified about a plan, what failed, and what could not be checked.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"

namespace ballast::report {

enum class CheckResult : std::uint8_t { Passed, Failed, NotChecked };

/// "passed", "failed" or "not_checked".
std::string_view to_string(CheckResult result);

/// The check that fails if a plan is blocked.
inline constexpr std::string_view kCompletion = "completion";

/// One result of a check. A check has several if it fails in several ways, but it passes only if
/// it has no other result.
struct Check {
  std::string_view code;  ///< listed in ballast-codes(7)
  CheckResult result = CheckResult::NotChecked;
  std::string text;             ///< one clause; if not checked, a noun phrase
  std::string needs{};          ///< the input that would settle it; empty if none would
  bool is_danger = false;       ///< data or a quorum is at risk
  bool is_preexisting = false;  ///< the cluster fails this check without the change too
  bool is_implied = false;      ///< another result says as much, so the verdict leaves it out
};

/// The checks that the plan's steps, changed fields and warnings make relevant. They follow from
/// codes and numbers alone, so a stored plan has the same checks as a fresh one.
std::vector<Check> checks_of(const plan::Plan& plan);

}  // namespace ballast::report
