// SPDX-License-Identifier: BSD-2-Clause
// What a simulated operator does, in terms that do not depend on the system, and the conversion of
// a simulation to a plan.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "ballast/operators/plan/trace.hpp"

namespace ballast::operators {

/// A change that the operator does not reach until the block `code` is resolved.
struct Deferral {
  std::string code;
  std::string text;
};

struct Event {
  /// A step has no number and no phase yet.
  std::variant<plan::Step, plan::Blocked, Deferral> what;
  bool is_concurrent = false;  ///< the step runs in the phase of the previous step
  std::optional<int> phase{};  ///< overrides that, for an operator that numbers its reconciles
};

/// Adds the standard text and the name of the gate.
plan::Blocked to_blocked(Block block);

/// Returns the number of the new step, or 0 if the event is not a step.
int append(plan::Plan& plan, Event event);

/// Sets the result and the totals. Pods are counted by the actions create-*, delete-*, restart-*.
void set_totals(plan::Plan& plan);

/// Converts the records of a simulation to the steps, blocks, warnings and totals of `plan`.
/// `describe(record, number)` returns the Event of a record; `number` is the one it gets if it is a
/// step. `warnings` refer to records by position, from 1.
template <class Record, class Describe>
void to_plan(const std::vector<Record>& records, std::vector<plan::Warning> warnings,
             Describe describe, plan::Plan& plan) {
  std::vector<int> numbers{0};
  for (const Record& record : records)
    numbers.push_back(append(plan, describe(record, static_cast<int>(plan.steps.size()) + 1)));
  for (plan::Warning& warning : warnings) {
    for (int& step : warning.steps)
      step = step < std::ssize(numbers) ? numbers[static_cast<std::size_t>(step)] : 0;
    std::erase(warning.steps, 0);
    plan.warnings.push_back(std::move(warning));
  }
  set_totals(plan);
}

}  // namespace ballast::operators
