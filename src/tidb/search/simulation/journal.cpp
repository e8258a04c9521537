// SPDX-License-Identifier: BSD-2-Clause
#include "journal.hpp"
#include "ballast/core/contains.hpp"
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

Line& Journal::emit(Line step) {
  step.phase = pass;
  return outcome.steps.emplace_back(std::move(step));
}

bool Journal::block(Target target, Violation violation) {
  emit(blocked(make_step(Action::Blocked, std::move(target), "", ""), std::move(violation.code),
               std::move(violation.required), std::move(violation.observed)));
  return false;
}

bool Journal::block_or_wait(Target target, Violation violation) {
  if (!input_->options.assume_healthy) return block(std::move(target), std::move(violation));
  Line& step = emit(make_step(
      Action::Wait, std::move(target), "ROLLING_CONTINUES",
      fmt::format("assumed to clear by itself ({}): {}", violation.code, violation.observed),
      "ready"));
  step.until_ready = true;
  step.waits = {wait_for(violation.required, violation.required, violation.observed)};
  step.commands = {
      {CommandUse::Watch, kubectl(*input_, fmt::format("get pod {} -o wide", step.object))}};
  return true;
}

bool Journal::reject(Target target, Violation violation) {
  assert(violation.code.starts_with("U-"));
  if (!input_->options.allow_unsafe) return block(std::move(target), std::move(violation));
  outcome.wave_through(violation.code, target.object, violation.required, violation.observed);
  return true;
}

void Journal::defer(Target target, const std::string& code) {
  Line step = make_step(Action::Deferred, std::move(target), "",
                        fmt::format("not reconciled until the block {} is resolved", code), code);
  step.code = code;
  outcome.steps.push_back(std::move(step));
}

void Journal::warn(std::string code, std::string subject, std::string text) {
  add_warning(outcome, std::move(code), std::move(subject), std::move(text));
}

void Journal::note(std::string code, std::string text) {
  plan::CodedText note{std::move(code), std::move(text)};
  if (!contains(outcome.notes, note)) outcome.notes.push_back(std::move(note));
}

void Journal::assume(std::string code, std::string text) {
  plan::CodedText assumption{std::move(code), std::move(text)};
  if (!contains(outcome.assumptions, assumption))
    outcome.assumptions.push_back(std::move(assumption));
}

bool Journal::has_steps(Component component) const {
  return std::ranges::any_of(steps(),
                             [&](const Line& step) { return step.component == component; });
}

const Line* Journal::fatal_block() const {
  const auto found = std::ranges::find_if(steps(), [](const Line& line) {
    return line.action == Action::Blocked && line.code != "B-GATE" && line.code != "B-PD-IN-USE";
  });
  return found == steps().end() ? nullptr : &*found;
}

const Line* Journal::block_in(ComponentSet components) const {
  const auto found = std::ranges::find_if(steps(), [&](const Line& line) {
    return line.action == Action::Blocked && line.code != "B-GATE" &&
           components.contains(*line.component);
  });
  return found == steps().end() ? nullptr : &*found;
}

Outcome Journal::finish() {
  std::ranges::stable_sort(outcome.warnings, {}, [](const plan::Warning& w) {
    return std::pair(w.code, w.subject.name);
  });
  return std::move(outcome);
}

}  // namespace ballast::tidb
