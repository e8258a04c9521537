// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/plan/unplanned.hpp"
#include "ballast/report/outline.hpp"
#include "ballast/report/words.hpp"
#include "concerns.hpp"
#include "effort.hpp"
#include "evidence.hpp"
#include "sentences.hpp"

namespace ballast::report {
namespace {

/// Without the live state, htidb assumes that the cluster is healthy, and "Safe" depends on that.
std::string health_condition(const plan::Plan& plan) {
  constexpr auto kParts = std::to_array<CodeClause>(
      {{"A-MEMBERS", "PD members"}, {"A-STORES", "stores"}, {"A-PODS", "pods"}});
  std::vector<std::string> assumed;
  for (const auto& [code, part] : kParts) {
    if (contains(plan.assumptions, code, &plan::CodedText::code)) assumed.emplace_back(part);
  }
  if (assumed.size() == kParts.size()) return " on a healthy cluster";
  return assumed.empty() ? "" : fmt::format(" if the {} are healthy", joined_with_and(assumed));
}

std::string safe_text(std::string_view start, const plan::Plan& plan, const Evidence& found) {
  return fmt::format("{}{}: {}.", start, health_condition(plan), join(found.assurances, "; "));
}

/// "Safe" must not make the reader skip the warnings.
std::string warnings_hint(const plan::Plan& plan) {
  const std::int64_t count =
      std::ranges::count(plan.warnings, plan::Severity::Warning, &plan::Warning::severity);
  return count == 0 ? "" : fmt::format(" See {} below.", counted(count, "warning"));
}

/// Empty if nothing is unsafe.
std::string unsafe_sentence(const plan::Plan& plan, const Evidence& found) {
  const std::vector<std::string> clauses = danger_clauses(plan);
  // Scripts written for earlier releases search the text for "danger:".
  if (!clauses.empty()) return fmt::format("Not safe. The danger: {}.", join(clauses, "; "));
  return found.unsafe.empty() ? "" : fmt::format("Not safe: {}.", join(found.unsafe, "; "));
}

std::string advice_on_block(const plan::Plan& plan, const Evidence& found) {
  // Without a block, only a change of volumes has no effect.
  if (plan.blocked.empty())
    return found.cautions.empty() ? "Apart from that, no danger was found." : "";
  const auto is_minor = [](const plan::Step& step) {
    return step.action == "wait" || is_bookkeeping(step.action);
  };
  return std::ranges::all_of(plan.steps, is_minor)
             ? "Do not go ahead until that is resolved."
             : "Do not go ahead: the operator would take the steps below and leave the change half "
               "done.";
}

std::string also_sentence(std::span<const std::string> cautions) {
  return cautions.empty() ? "" : fmt::format("Also, {}.", join(cautions, "; "));
}

/// A plan can have several unrelated cautions, so only the first one follows `start`.
std::vector<std::string> caution_lines(std::string_view start, const Evidence& found) {
  return {fmt::format("{}: {}.", start, found.cautions.front()),
          also_sentence(std::span(found.cautions).subspan(1)),
          contains(found.assurances, kNoDowntime) ? "No instance is shut down." : ""};
}

/// The sentences that say whether the plan is safe. The worst finding comes first.
std::vector<std::string> judgement(const plan::Plan& plan, const Evidence& found,
                                   const std::string& blocked, const std::string& unsafe) {
  const bool is_ganeti = plan.system == plan::System::Ganeti;
  const std::string also = also_sentence(found.cautions);
  if (!unsafe.empty()) return {unsafe, blocked, also};
  if (blocked.empty()) {
    if (found.cautions.empty()) return {plan.steps.empty() ? "" : safe_text("Safe", plan, found)};
    if (is_ganeti) return caution_lines("Caution", found);
    return {fmt::format("Caution: {}.", join(found.cautions, "; "))};
  }
  // A user can run only the first part of a Ganeti plan, but cannot stop an operator there. If only
  // a change of volumes has no effect, the operator does not stop either.
  const bool only_keeps_volumes = plan.blocked.empty() && !plan.steps.empty() && !also.empty();
  if (!is_ganeti && !only_keeps_volumes) return {blocked, advice_on_block(plan, found), also};
  if (plan.steps.empty()) return {blocked, also};
  if (found.cautions.empty()) return {blocked, safe_text("The steps are safe", plan, found)};
  std::vector<std::string> sentences = caution_lines("The steps can run, with caution", found);
  sentences.insert(sentences.begin(), blocked);
  return sentences;
}

void assess(const plan::Plan& plan, Verdict& verdict) {
  const Evidence found = evidence_of(plan);
  const std::string blocked = blocked_sentence(plan);
  const std::string unsafe = unsafe_sentence(plan, found);
  if (!found.cautions.empty()) verdict.safety = Safety::Caution;
  if (!unsafe.empty()) verdict.safety = Safety::Unsafe;
  if (!blocked.empty()) verdict.safety = Safety::Blocked;
  const std::vector<std::string> sentences = judgement(plan, found, blocked, unsafe);
  verdict.assessment = sentences.front();
  verdict.details.assign(sentences.begin() + 1, sentences.end());
  const bool is_safe = verdict.safety == Safety::Safe;
  if (!found.outage.empty()) {
    const std::string outage = fmt::format("briefly unavailable {}.", found.outage);
    // "It" needs the database of an assurance before it.
    if (is_safe) verdict.assessment += " It is " + outage;
    if (!is_safe) verdict.details.push_back("The database is also " + outage);
  }
  if (is_safe && !plan.steps.empty()) verdict.assessment += warnings_hint(plan);
  append_all(verdict.details, found.side_effects);
  std::erase(verdict.details, "");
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

Verdict verdict_of(const plan::Plan& plan) {
  Verdict verdict;
  verdict.goal = headline_text(plan);
  const std::string notice = plan::incomplete_notice(plan);
  if (!verdict.goal.starts_with(notice)) verdict.goal = notice + " " + verdict.goal;
  assess(plan, verdict);
  verdict.effort = effort_of(plan);
  return verdict;
}

}  // namespace ballast::report
