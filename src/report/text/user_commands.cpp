// SPDX-License-Identifier: BSD-2-Clause
#include "report/text/user_commands.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "report/verdict/consequences.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

struct Instruction {
  std::string_view code;
  std::string_view label;
  bool precedes_start = false;
};

constexpr auto kInstructions = std::to_array<Instruction>({
    {"N-POWER-OFF", "Before", true},
    {"N-DRAIN", "Drain"},
    {"N-AFTER-DRAIN", "Afterwards"},
    {"drain-end", "Afterwards"},
});

/// The notes of one code share a label. A command gets a line of its own, so that every format
/// can show it as code.
void add_notes(const plan::Plan& plan, const Instruction& instruction, std::vector<Remark>& into) {
  std::vector<RemarkLine> lines;
  for (const CodedText& note : plan.notes) {
    if (note.code != instruction.code) continue;
    const std::size_t mark = note.text.find(kCommandMark);
    const std::size_t end = mark == std::string::npos ? mark : mark + kCommandMark.size() - 1;
    const std::string moment = note.text.substr(0, end);
    lines.push_back({lines.empty() ? moment : capitalized(moment)});
    if (end != std::string::npos) lines.push_back({note.text.substr(end + 1), true});
  }
  if (!lines.empty())
    into.push_back({instruction.label, lines.front().text, {lines.begin() + 1, lines.end()}});
}

bool has_steps_by_hand(const plan::Plan& plan) {
  return std::ranges::any_of(plan.steps, [](const plan::Step& step) {
    return is_by_hand(step) && !step.commands.empty();
  });
}

Remark steps_by_hand(const plan::Plan& plan) {
  Remark start{"To start", "write the script with --format shell, or run these commands in order"};
  std::vector<std::string> conditions;
  const auto end_wait = [&] {
    if (!conditions.empty())
      start.lines.push_back({"Wait until " + joined_with_and(conditions) + "."});
    conditions.clear();
  };
  for (const plan::Step& step : plan.steps) {
    for (const plan::Command& command : step.commands) {
      if (command.use == plan::CommandUse::Wait) append_once(conditions, command.condition);
      if (command.use != plan::CommandUse::Hand || !is_by_hand(step)) continue;
      end_wait();
      start.lines.push_back({command.text, true});
    }
    if (step.action == "cordon-node") continue;
    for (const plan::Gate& gate : step.done_when) append_once(conditions, gate.text);
  }
  end_wait();
  return start;
}

Remark start_commands(const plan::Plan& plan) {
  const auto lines = mapped(plan.start_commands,
                            [](const std::string& command) { return RemarkLine{command, true}; });
  if (is_temporary_drain(plan)) return {"Before", "to prepare the drain, run:", lines};
  return {"To start", "run these commands", lines};
}

}  // namespace

std::vector<Remark> user_commands(const plan::Plan& plan) {
  const bool is_manual = has_steps_by_hand(plan);
  if (!is_manual && plan.start_commands.empty()) return {};

  std::vector<Remark> remarks;
  for (const Instruction& instruction : kInstructions) {
    if (instruction.precedes_start) add_notes(plan, instruction, remarks);
  }
  if (is_manual) remarks.push_back(steps_by_hand(plan));
  if (!plan.start_commands.empty()) remarks.push_back(start_commands(plan));
  for (const Instruction& instruction : kInstructions) {
    if (!instruction.precedes_start) add_notes(plan, instruction, remarks);
  }
  return remarks;
}

bool is_among_commands(std::string_view code) {
  return contains(kInstructions, code, &Instruction::code);
}

}  // namespace ballast::report
