// SPDX-License-Identifier: BSD-2-Clause
#include "journal.hpp"
#include "ballast/core/find.hpp"
#include "ballast/tidb/search/basis/end_state.hpp"
#include <algorithm>
#include <cassert>
#include <fmt/format.h>

namespace ballast::tidb {

Line make_step(Action action, Target target, std::string reason_code, std::string reason,
               std::string detail) {
  Line step;
  step.action = action;
  step.component = target.component;
  step.set = std::move(target.set);
  step.object = std::move(target.object);
  step.detail = std::move(detail);
  step.reason_code = std::move(reason_code);
  step.reason = std::move(reason);
  step.bytes = 0;
  return step;
}

Line make_wait(Target pod, std::string reason, plan::Wait wait) {
  Line step =
      make_step(Action::Wait, std::move(pod), "ROLLING_CONTINUES", std::move(reason), "ready");
  step.until_ready = true;
  step.waits = {std::move(wait)};
  return step;
}

Line& Journal::emit(Line step) {
  step.phase = pass;
  return record(std::move(step));
}

Line Journal::make_block(Target target, Violation violation) const {
  Line step = make_step(Action::Blocked, std::move(target), "", "");
  step.phase = pass;
  return blocked(std::move(step), std::move(violation.code), std::move(violation.required),
                 std::move(violation.observed));
}

bool Journal::block(Target target, Violation violation) {
  record(make_block(std::move(target), std::move(violation)));
  return false;
}

bool Journal::block_or_wait(Target target, Violation violation) {
  Line wait = make_wait(
      target,
      fmt::format("assumed to clear by itself ({}): {}", violation.code, violation.observed),
      wait_for(violation.required, violation.required, violation.observed));
  wait.phase = pass;
  wait.commands = {
      {CommandUse::Watch, kubectl(*input_, fmt::format("get pod {} -o wide", wait.object))}};
  return Shared::block_or_wait(make_block(std::move(target), std::move(violation)),
                               std::move(wait));
}

bool Journal::reject(Target target, Violation violation) {
  assert(operators::is_refusal(violation.code));
  const Line block = make_block(std::move(target), std::move(violation));
  return Shared::reject(block, danger_of(block, steps.size()));
}

void Journal::defer(Target target, const std::string& code) {
  Line step = make_step(Action::Deferred, std::move(target), "",
                        fmt::format("not reconciled until the block {} is resolved", code), code);
  step.code = code;
  record(std::move(step));
}

void Journal::warn(std::string code, std::string subject, std::string text) {
  add_warning(*this, std::move(code), std::move(subject), std::move(text));
}

bool Journal::has_steps(Component component) const {
  return contains(steps, component, &Line::component);
}

const Line* Journal::fatal_block() const {
  return find_where(steps, [](const Line& line) {
    return line.action == Action::Blocked && line.code != "B-GATE" && line.code != "B-PD-IN-USE";
  });
}

Outcome Journal::finish() {
  std::ranges::stable_sort(
      warnings, {}, [](const plan::Warning& w) { return std::pair(w.code, w.subject.name); });
  return std::move(static_cast<Outcome&>(*this));
}

}  // namespace ballast::tidb
