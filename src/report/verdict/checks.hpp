// SPDX-License-Identifier: BSD-2-Clause
// This directory judges a plan. Every format and every exit status follows from that one judgement.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "report/verdict/verdict.hpp"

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

/// The verdict in one word, in order of increasing concern. Each value of --fail-on is a threshold.
enum class Level : std::uint8_t {
  Unchanged,        ///< there is nothing to do, and nothing to report
  Safe,             ///< every relevant check passed
  NoDanger,         ///< the only checks that were not made are those that a premise stands for
  ExistingProblem,  ///< the only failures are those that the change inherits
  Unchecked,        ///< a check was not made
  Caution,          ///< the change fails a check, without a risk to data or a quorum
  Unsafe,           ///< the change puts data or a quorum at risk
  Blocked,          ///< the change never finishes
};

/// The words of the JSON keys `verdict` and `origin`.
std::string_view verdict_word(Level level);
std::string_view origin_word(Origin origin);

/// The verdict for people: "no changes", "safe", "no danger found", "needs review", "not safe" or
/// "blocked".
std::string_view verdict_label(Level level);

/// The verdict of a plan that has only this result.
Level check_level(const Check& check);
Level level_from(const plan::Plan& plan, const std::vector<Check>& checks);

struct Review {
  Level level = Level::Unchanged;
  std::vector<Check> checks;
  std::vector<std::string> side_effects;
  std::set<std::string_view> reported;  ///< the codes of assumptions that a check stands for
  std::set<std::string_view> premised;  ///< the codes that the plan's premise stands for
  std::vector<Check> by_cause;          ///< `checks` before equal results are merged
  std::string premise{};  ///< the clause that says what is assumed; empty without a premise
};

/// The checks follow from codes and numbers alone, so a stored plan has the same as a fresh one.
Review review_of(const plan::Plan& plan);

/// Whether --fail-on with this value rejects the level.
bool is_rejected(Level level, cli::FailOn fail_on);
/// Whether a script or -X may make the first step. A Ganeti plan that reaches only a part of its
/// goal may still move what it can, if nothing else is rejected.
bool may_start(const plan::Plan& plan, const Review& review, cli::FailOn fail_on);

/// Whether --fail-on danger rejects the plan.
inline bool is_rejected(const plan::Plan& plan) { return review_of(plan).level >= Level::Unsafe; }

/// The level that people read. If only inputs are missing, there is nothing to review.
Level shown_level(const Review& review);

/// The gate of a block that stops no step: all steps can run, but they do not reach the goal.
inline constexpr std::string_view kGoalGate = "goal";
/// Whether any other block stops the plan.
bool stops_early(const plan::Plan& plan);

/// Whether the operator would go past the block, and do harm there.
bool is_harmful_block(const plan::Plan& plan, const plan::Blocked& blocked);

/// Whether the check was not made for lack of something that a read-only account may never have.
bool is_optional(const Check& check);
/// Whether cron sends a mail for the plan: it has work to do, a finding, or a doubt.
bool needs_attention(const plan::Plan& plan, const Review& review);

/// Appends the inputs that are not asked for yet. "all pods in --kube" also asks for "--kube".
void merge_inputs(std::vector<std::string_view>& inputs, std::span<const std::string_view> more);

/// Whether the verdict is about the change, so that only the warnings describe existing problems.
bool leaves_problems_to_warnings(const Review& review);
/// How many of them a verdict names otherwise.
inline constexpr std::int64_t kMostExistingProblems = 3;

/// For the formats of a plan, which also show its causes and warnings.
Verdict verdict_from(const plan::Plan& plan, const Review& review);
/// For an output without those, so it quotes them.
Verdict lone_verdict(const plan::Plan& plan, const Review& review);

/// The label in quotes, and the gravest failure or else the effort.
std::string short_verdict(const plan::Plan& plan);

/// The assessment and its details as one paragraph. Empty if there is nothing to assess.
std::string assessment_text(const Verdict& verdict);

/// The list that JSON documents have under the key `checks`.
Value checks_value(const std::vector<Check>& checks);

}  // namespace ballast::report
