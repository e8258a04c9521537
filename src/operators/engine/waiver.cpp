// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/waiver.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::engine {
namespace {

/// A finding that the option may remove.
struct WaivableProblem {
  std::string key;  ///< equal for the same finding in both responses
  std::string clause;
};
using WaivableProblems = std::vector<WaivableProblem>;

WaivableProblems waivable_problems(const plan::Plan& plan) {
  WaivableProblems problems;
  for (const plan::Blocked& block : plan.blocked) {
    // The cause can be only what the operator requires.
    std::string clause = report::first_clause(block.cause.empty() ? block.text : block.cause);
    if (const auto* found = block.observed.get<std::string>();
        found != nullptr && !block.cause.contains(*found))
      clause += fmt::format(" ({})", report::first_clause(*found));
    problems.push_back({fmt::format("block {} {}", block.code, block.subject.name), clause});
  }
  for (const plan::Warning& warning : plan.warnings) {
    if (warning.severity == plan::Severity::Note) continue;
    problems.push_back({fmt::format("{} {} {} {}", to_string(warning.severity), warning.code,
                                    warning.rule, warning.subject.name),
                        warning.text});
  }

  // Only the margins of the plan show these failures.
  for (const report::Check& check : report::review_of(plan).checks) {
    if (check.result == report::CheckResult::Failed && check.cause.empty() &&
        check.code != report::kCompletion)
      problems.push_back({fmt::format("check {} {}", check.code, check.is_danger), check.text});
  }
  return problems;
}

WaivableProblems waivable_problems(const Answer& answer) {
  if (!answer) {
    return mapped(answer.error(), [](const Diagnostic& error) {
      return WaivableProblem{error.message, error.message};
    });
  }
  if (answer->plan) return waivable_problems(*answer->plan);

  WaivableProblems problems;
  for (const auto& database : answer->pool.value().databases) {
    for (const judge::Condition& condition : database->facts().diagnosis.conditions)
      problems.push_back({condition.clause(), condition.clause()});
  }
  return problems;
}

/// The searches of the user's question keep their whole budget.
WaivableProblems probed_problems(const InputSet& inputs, Request request,
                                 const Simulator& simulate) {
  request.budget = std::make_shared<WorkBudget>(*request.budget);
  return waivable_problems(simulate(inputs, request));
}

}  // namespace

Answer simulate_with_waiver(const InputSet& inputs, const Request& request,
                            const Simulator& simulate) {
  if (!request.mode.assume_healthy) return simulate(inputs, request);
  Request strict = request;
  strict.mode.assume_healthy = false;
  if (request.asks<Health>()) return simulate(inputs, strict);

  const WaivableProblems remaining = probed_problems(inputs, request, simulate);
  std::vector<std::string> waived;
  for (const WaivableProblem& problem : probed_problems(inputs, strict, simulate)) {
    if (!contains(remaining, problem.key, &WaivableProblem::key))
      append_once(waived, report::first_clause(problem.clause));
  }
  if (waived.empty()) return simulate(inputs, strict);

  // As a part of the inputs, the assumption also reaches each wave of a roll and the next state.
  InputSet assumed = inputs;
  append_once(assumed.assumptions,
              {kHealthWaived, "these problems clear (--assume-healthy): " + join(waived, "; ")});
  return simulate(assumed, request);
}

}  // namespace ballast::engine
