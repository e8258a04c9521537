// SPDX-License-Identifier: BSD-2-Clause
// What was verified about a plan, what failed, and what could not be checked.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ballast::report {

enum class CheckResult : std::uint8_t { Passed, Failed, NotChecked };

/// "passed", "failed" or "not_checked".
std::string_view to_string(CheckResult result);

/// The check that fails if a plan is blocked.
inline constexpr std::string_view kCompletion = "completion";

/// How a finding relates to the change.
enum class Origin : std::uint8_t { Introduced, Worsened, Inherited, Cured };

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
  bool is_worsened = false;     ///< the cluster already has the problem, and the change adds to it
  std::string_view cure{};   ///< of an existing problem that the plan ends: the clause that says so
  bool is_denied = false;    ///< not made, because the kubectl plugin could not read its evidence
  bool is_whole = false;     ///< not made at all, as opposed to one particular doubt
  bool is_premised = false;  ///< not made, and a premise of the plan says what is assumed instead
  std::string_view cause{};  ///< the code behind it, in the plan; empty if the steps show it
  std::string_view rule{};   ///< the rule that emitted this code, if any
  std::vector<std::string_view> inputs{};  ///< the parts of `needs`, which point into the tables
  std::string moment{};                    ///< of a failure at one step: `text` without that step
  std::string outage{};                    ///< what the failure makes unavailable, if anything
  bool lacks_input = false;                ///< not made only because an input is missing
  bool needs_no_status = false;  ///< passed, whatever the database's own status would show
  std::string brief{};           ///< of a block: replaces `text` if the output also has the cause
  /// Set if the check is open only because scheduling is. It is what holds if the pods can start,
  /// and empty if another result says as much.
  std::optional<std::string> if_scheduled{};

  /// Empty if the result is not a finding: the check was not made, or there never was a problem.
  [[nodiscard]] std::optional<Origin> origin() const {
    if (result == CheckResult::Failed) {
      if (is_preexisting) return Origin::Inherited;
      return is_worsened ? Origin::Worsened : Origin::Introduced;
    }
    const bool is_cured = result == CheckResult::Passed && is_preexisting;
    return is_cured ? std::optional(Origin::Cured) : std::nullopt;
  }
};

}  // namespace ballast::report
