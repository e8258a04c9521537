// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/report/outline.hpp"
#include "ballast/report/words.hpp"
#include "effort.hpp"
#include "review.hpp"
#include "sentences.hpp"

namespace ballast::report {
namespace {

constexpr std::string_view kEditedCode = "PLAN_EDITED";

/// The clauses of the checks, by what they mean for the reader.
struct Clauses {
  std::vector<std::string> blocks, dangers, cautions, existing, passed;
  std::vector<std::pair<std::string, std::vector<std::string>>> unchecked;  ///< by missing input

  explicit Clauses(const std::vector<Judged>& checks) {
    for (const Judged& check : checks) {
      if (!check.is_implied && !check.is_premised) append_once(list_of(check), check.text);
    }
    // One cause can fail the completion and another check.
    std::erase_if(cautions, [&](const std::string& text) { return contains(blocks, text); });
  }

  std::vector<std::string>& list_of(const Check& check) {
    if (check.result == CheckResult::Passed) return passed;
    if (check.result == CheckResult::NotChecked) {
      auto* known =
          find_where(unchecked, [&](const auto& one) { return one.first == check.needs; });
      return known == nullptr ? unchecked.emplace_back(check.needs, 0).second : known->second;
    }
    if (check.code == kCompletion) return blocks;
    if (check.is_preexisting) return existing;
    return check.is_danger ? dangers : cautions;
  }
};

/// Empty if there are no clauses.
std::string sentence(std::string_view start, std::vector<std::string> clauses,
                     std::size_t most = 6) {
  if (const std::size_t all = clauses.size(); all > most) {
    clauses.resize(most);
    clauses.push_back(fmt::format("and {} more", all - most));
  }
  return clauses.empty() ? "" : fmt::format("{}{}.", start, join(clauses, "; "));
}

std::string unchecked_sentence(const Clauses& found) {
  std::vector<std::string> parts;
  parts.reserve(found.unchecked.size());
  for (const auto& [needs, subjects] : found.unchecked)
    parts.push_back(joined_with_and(subjects) + (needs.empty() ? "" : " (give " + needs + ")"));
  return sentence("Not checked: ", parts, parts.size());
}

std::string blocked_sentence(const plan::Plan& plan, const Clauses& found) {
  if (found.blocks.empty()) return "";
  std::string start =
      plan.result == plan::Outcome::Changes || !plan.steps.empty() ? " in part" : "";
  if (has_operator(plan.system) && !plan.blocked.empty()) {
    start = plan.steps.empty() ? "" : fmt::format(" after step {}", plan.steps.size());
    if (is_unsafe_block(plan.blocked.front())) start = " as unsafe";
  }
  return fmt::format("Blocked{}: {}.", start, found.blocks.front());
}

std::string advice_on_block(const plan::Plan& plan) {
  const auto is_minor = [](const plan::Step& step) {
    return step.action == "wait" || is_bookkeeping(step.action);
  };
  return std::ranges::all_of(plan.steps, is_minor)
             ? "Do not go ahead until that is resolved."
             : "Do not go ahead: the operator would leave the change half done.";
}

/// "Safe" must not make the reader skip the warnings.
std::string warnings_hint(const plan::Plan& plan) {
  const std::int64_t count =
      std::ranges::count(plan.warnings, plan::Severity::Warning, &plan::Warning::severity);
  return count == 0 ? "" : fmt::format(" See {}.", counted(count, "warning"));
}

Safety safety_of(Level level) {
  if (level == Level::Blocked) return Safety::Blocked;
  if (level == Level::Unsafe) return Safety::Unsafe;
  return level > Level::Safe ? Safety::Caution : Safety::Safe;
}

/// The sentences that say whether the plan is safe. The worst finding comes first.
std::vector<std::string> judgement(const plan::Plan& plan, const Review& review) {
  const Clauses found(review.checks);
  const Safety safety = safety_of(review.level);
  if (safety == Safety::Safe) {
    if (review.level == Level::Unchanged) return {};
    return {(found.passed.empty() ? "Safe: all checks passed." : sentence("Safe: ", found.passed)) +
            warnings_hint(plan)};
  }
  // Scripts written for earlier releases search the text for "danger:".
  std::vector<std::string> sentences{sentence("Not safe. The danger: ", found.dangers, 3),
                                     blocked_sentence(plan, found)};
  // A user can run only the first part of a Ganeti plan, but cannot stop an operator there.
  const bool is_stuck = has_operator(plan.system) && !plan.blocked.empty();
  if (is_stuck && found.dangers.empty()) sentences.push_back(advice_on_block(plan));
  sentences.push_back(sentence(safety == Safety::Caution ? "Caution: " : "Also, ", found.cautions));
  if (safety == Safety::Caution && found.cautions.empty()) {
    const std::string open = found.unchecked.empty() ? "" : " " + unchecked_sentence(found);
    sentences.push_back(found.existing.empty() ? "No danger found." + open
                                               : "No danger found in the change.");
  }
  sentences.push_back(sentence("Existing problem: ", found.existing, 3));
  const bool is_said =
      safety == Safety::Caution && found.cautions.empty() && found.existing.empty();
  // What else holds is of no use until the operator can proceed.
  if (!is_said && !is_stuck) sentences.push_back(unchecked_sentence(found));
  if (!is_stuck && found.dangers.empty()) sentences.push_back(sentence("Passed: ", found.passed));
  std::erase(sentences, "");
  return sentences;
}

}  // namespace

std::vector<std::string> nodes_failing_n_plus_one(const Value& nodes) {
  std::vector<std::string> names;
  if (const auto* map = nodes.get<ValueMap>()) {
    for (const auto& [name, node] : *map) {
      const Value* passes = node.find("n_plus_one");
      // An offline node reports no memory, and takes over no instances.
      const bool is_online = node.find("offline") == nullptr;
      if (is_online && passes != nullptr && *passes == Value(false)) names.push_back(name);
    }
  }
  return names;
}

void mark_as_edited(plan::Plan& plan) {
  if (std::ranges::find(plan.warnings, kEditedCode, &plan::Warning::code) != plan.warnings.end())
    return;
  plan.warnings.insert(
      plan.warnings.begin(),
      {std::string(kEditedCode),
       plan::Severity::Warning,
       "The plan file does not match its checksum. Run hplan check before you use it.",
       {},
       {}});
}

std::string_view verdict_word(Level level) {
  return std::to_array<std::string_view>({"unchanged", "safe", "no-danger", "existing-problem",
                                          "unchecked", "caution", "unsafe", "blocked"})
      .at(static_cast<std::size_t>(level));
}

Level check_level(const Judged& check) {
  if (check.result == CheckResult::Passed) return Level::Safe;
  if (check.result == CheckResult::NotChecked)
    return check.is_premised ? Level::NoDanger : Level::Unchecked;
  if (check.code == kCompletion) return Level::Blocked;
  if (check.is_preexisting) return Level::ExistingProblem;
  return check.is_danger ? Level::Unsafe : Level::Caution;
}

Level level_from(const plan::Plan& plan, const std::vector<Judged>& checks) {
  const bool is_empty = plan.steps.empty() && plan.result != plan::Outcome::Changes;
  Level worst = is_empty ? Level::Unchanged : Level::Safe;
  for (const Judged& check : checks) {
    if (check.result != CheckResult::Passed) worst = std::max(worst, check_level(check));
  }
  return worst;
}

std::string assessment_text(const Verdict& verdict) {
  std::vector<std::string> sentences{verdict.assessment};
  append_all(sentences, verdict.details);
  std::erase(sentences, "");
  return join(sentences, " ");
}

Verdict verdict_from(const plan::Plan& plan, const Review& review) {
  Verdict verdict;
  verdict.goal = headline_text(plan);
  verdict.safety = safety_of(review.level);
  if (const auto sentences = judgement(plan, review); !sentences.empty()) {
    verdict.assessment = sentences.front();
    verdict.details.assign(sentences.begin() + 1, sentences.end());
  }
  append_all(verdict.details, review.side_effects);
  verdict.effort = effort_of(plan);
  return verdict;
}

Verdict verdict_of(const plan::Plan& plan) { return verdict_from(plan, review_of(plan)); }

}  // namespace ballast::report
