// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/operators/plan/trace.hpp"

#include <fmt/format.h>

#include <string_view>

#include "ballast/core/strings.hpp"
#include "ballast/operators/plan/event.hpp"

namespace ballast::operators {

std::string gate_of(std::string_view code) {
  if (code.starts_with("B-") || is_refusal(code)) code.remove_prefix(2);
  return lower_case(code);
}

bool is_refusal(std::string_view code) { return code.starts_with("U-"); }

std::string block_text(std::string_view code) {
  return fmt::format(
      "{} {}",
      is_refusal(code) ? "rejected by the planner as unsafe:" : "the operator does not proceed:",
      code);
}

plan::Step& Trace::emit(std::string action, plan::Subject subject, plan::CodedText reason,
                        bool is_beside) {
  const bool is_same = !plan_.steps.empty() && plan_.steps.back().action == action;
  plan::Step step;
  step.action = std::move(action);
  step.subject = std::move(subject);
  step.reason.code = std::move(reason.code);
  step.reason.text = std::move(reason.text);
  return emit(std::move(step), is_beside && is_same);
}

plan::Step& Trace::emit(plan::Step step, bool is_beside) {
  append(plan_, {std::move(step), is_beside});
  return plan_.steps.back();
}

void Trace::wait(std::string text) {
  if (plan_.steps.empty()) {
    plan_.assumptions.push_back({"BEFORE", "before the first step: " + text});
    return;
  }
  plan::Wait wait;
  wait.text = std::move(text);
  plan_.steps.back().waits_for.push_back(std::move(wait));
}

plan::Blocked& Trace::block(Block block) {
  return plan_.blocked.emplace_back(to_blocked(std::move(block)));
}

void Trace::refuse(Block block, bool is_waved_through) {
  if (is_waved_through) {
    plan_.warnings.push_back({std::move(block.code),
                              plan::Severity::Danger,
                              "overridden by --allow-unsafe: " + block.demand,
                              {},
                              std::move(block.subject)});
  } else {
    this->block(std::move(block));
  }
}

void Trace::finish() { set_totals(plan_); }

}  // namespace ballast::operators
