// SPDX-License-Identifier: BSD-2-Clause
// This directory judges a plan. Every format and every exit status follows from that one judgement.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "report/checks.hpp"
#include "report/verdict.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::report {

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
