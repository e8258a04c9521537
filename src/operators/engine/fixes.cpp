// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/fixes.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <map>

namespace ballast::engine {
namespace {

/// None if the assignments are not valid.
std::optional<plan::Plan> plan_with_fix(const Query& query, const Assignments& fix,
                                        const Planner& planner) {
  Query trial = query.as_trial();
  append_all(trial.request.sets, fix);
  Answer answer = planner(trial);
  return answer ? std::move(answer->plan) : std::nullopt;
}

/// Returns the verdict if it rejects the fix, and otherwise Safe.
report::Level record_trial(const plan::Plan& tried, plan::Remedy& fix) {
  const report::Review review = report::review_of(tried);
  const report::Judged* worst = find_by(review.checks, review.level, report::check_level);
  if (review.level < report::Level::Unsafe || worst == nullptr) return report::Level::Safe;

  if (review.level == report::Level::Unsafe) {
    fix.text += "; not safe: " + (worst->moment.empty() ? worst->text : worst->moment);
  } else {
    fix.blocked_by = tried.blocked.empty() ? std::string(worst->cause) : tried.blocked.front().code;
    fix.text += fmt::format(" (then blocked by {})", report::explained_code(fix.blocked_by));
  }
  return review.level;
}

void prove_spread_rules(const Query& query, const Planner& planner, Response& response) {
  const operators::SpreadAdvice& advice = response.edit.spread;
  plan::Warning* warning =
      find_by(response.plan.value().warnings, operators::kSchedulerChoice, &plan::Warning::code);
  if (warning == nullptr || advice.rules.empty() || !query.request.asks<Edit>()) return;

  Query edit = query;
  if (advice.is_own_stage) {
    const Query first = query.without_edit().with_edit({.sets = advice.rules}).as_trial(true);
    const Answer rolled_out = planner(first);
    if (!rolled_out || !rolled_out->state) return;
    Assignments assignments = query.inputs.capture ? query.inputs.capture->sets : Assignments();
    append_all(assignments, query.request.sets);
    edit = first.after(*rolled_out)
               .with_edit({query.inputs.desired, assignments, query.request.peer_sets});
  }

  const auto tried = plan_with_fix(edit, advice.rules, planner);
  if (!tried || report::is_rejected(*tried) ||
      contains(tried->warnings, warning->code, &plan::Warning::code))
    return;
  warning->text += fmt::format(". To spread the pods, {}: {}",
                               advice.is_own_stage ? "first roll out this edit alone" : "add",
                               stage_options({.sets = advice.rules}));
}

}  // namespace

void prove_fixes(const Query& query, const Planner& planner, Response& response) {
  std::span<const std::function<plan::Plan()>> manual_fixes = response.edit.manual_fixes;
  std::map<Assignments, std::optional<plan::Plan>> trials;  // Several blocks can have the same fix.

  for (plan::Blocked& block : response.plan.value().blocked) {
    std::multimap<report::Level, plan::Remedy> ranked;
    for (std::size_t i = 0; i < block.remedies.size(); ++i) {
      plan::Remedy& fix = block.remedies[i];
      report::Level level = report::Level::Safe;
      if (!fix.blocked_by.empty()) {
        level = report::Level::Blocked;
      } else if (!fix.set.empty() && fix.commands.empty()) {
        const auto [trial, is_new] = trials.try_emplace(fix.set);
        if (is_new) trial->second = plan_with_fix(query, fix.set, planner);
        if (!trial->second) continue;
        level = record_trial(*trial->second, fix);
      } else if (i < manual_fixes.size() && manual_fixes[i]) {
        level = record_trial(manual_fixes[i](), fix);
      }
      ranked.emplace(level, std::move(fix));
    }
    block.remedies = mapped(ranked, [](const auto& entry) { return entry.second; });
    manual_fixes = {};
  }

  response.edit.manual_fixes.clear();
  prove_spread_rules(query, planner, response);
}

}  // namespace ballast::engine
