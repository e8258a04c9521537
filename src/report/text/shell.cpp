// SPDX-License-Identifier: BSD-2-Clause
// The shell format. For Ganeti, the script runs the steps in order and verifies each one. For a
// system with an operator, it changes nothing and only waits for one step after the other.
#include "ballast/core/shell.hpp"
#include "../systems/findings.hpp"
#include "ballast/core/find.hpp"
#include "ballast/report/render.hpp"

#include "ballast/plan/unplanned.hpp"
#include "ballast/report/facts.hpp"
#include "ballast/report/outline.hpp"
#include "ballast/report/verdict.hpp"
#include "ballast/report/words.hpp"
#include "shell_head.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

namespace ballast::report {
namespace {

/// What a gate is given beyond --timeout for data that are copied: 10 MiB/s is slow.
constexpr std::int64_t kSlowBytesPerSecond = 10L * 1024 * 1024;
/// The shell must be able to add up the seconds of a plan.
constexpr std::int64_t kLongestEstimate = 100L * 365 * 24 * 3600;

/// For echo, which acts on backslashes in some shells.
std::string quoted_line(std::string_view text) {
  std::string line;
  for (const char c : one_line(text)) line += c == '\\' ? "\\\\" : std::string(1, c);
  return shell_quoted(line);
}

bool has_gate(const plan::Step& step) { return !step.done_when.empty(); }

bool is_check(const plan::Command& command) { return command.use == plan::CommandUse::Check; }

bool copies_to_mirror(const plan::Step& step) {
  return is_instance_move(step) && step.to.find("secondary") != nullptr && !step.cost.links.empty();
}

/// Stored tier plans of earlier releases remove an instance before they import it again.
bool removes_instance(const plan::Step& step) {
  return step.subject.kind == "instance" &&
         std::ranges::find(step.risks, "REMOVED", &plan::CodedText::code) != step.risks.end();
}
constexpr std::string_view kRemovalGuard =
    "echo 'This plan removes an instance before it imports it again, and the import can fail.' "
    ">&2\n"
    "echo 'To get a script without the removal: hplan resume --shell -t SNAPSHOT PLAN.json' >&2\n"
    "exit 1\n";

class ScriptPrinter {
 public:
  explicit ScriptPrinter(const plan::Plan& plan)
      : plan_(plan), is_watch_(has_operator(plan.system)) {}

  std::string run() {
    print_head();
    // The steps can take hours, so the user must learn before the first one that they are not
    // enough.
    if (!plan_.blocked.empty() && !plan_.steps.empty())
      line(
          "echo 'Warning: this plan is blocked and will not reach its goal. The causes are at the "
          "end of this script.' >&2");
    for (const PhaseRange& range : phases_of(plan_)) print_phase(range);
    if (!is_watch_) print_rechecks();
    print_end();
    return std::move(out_);
  }

 private:
  void line(std::string_view text) {
    out_ += text;
    out_ += '\n';
  }
  void comment(std::string_view text) {
    if (!text.empty()) line("# " + one_line(text));
  }
  void comments(std::string_view title, const std::vector<std::string>& lines) {
    if (lines.empty()) return;
    line("#");
    comment(std::string(title) + ":");
    for (const std::string& text : lines) comment("  " + text);
  }

  void print_head() {
    line("#!/bin/sh");
    const Verdict verdict = verdict_of(plan_);
    comment(verdict.goal);
    comment(verdict.assessment);
    for (const std::string& detail : verdict.details) comment(detail);
    comment(origin_text(plan_));
    for (const plan::Warning& warning : dangers_of(plan_))
      comment(warning_line(plan_.system, warning));
    for (const plan::Warning& warning : other_warnings_of(plan_))
      comment(warning_line(plan_.system, warning));
    for (const std::string& text : figure_lines(plan_)) comment(text);
    comments("Before and after", change_lines(plan_));
    for (const Section& section : sections_of(plan_)) comments(section.title, section.lines);
    if (plan_.steps.empty()) return line("set -eu");
    if (is_watch_) {
      line("#");
      comment("This script changes nothing. Apply the change yourself; the operator then performs");
      comment("the steps, and this script waits for each of them.");
    }
    line("");
    if (std::ranges::any_of(plan_.steps, removes_instance)) line(kRemovalGuard);
    ScriptHead head;
    head.steps = plan_.steps.size();
    head.has_gates = std::ranges::any_of(plan_.steps, has_gate);
    head.has_checks = !is_watch_ && std::ranges::any_of(plan_.steps, [](const plan::Step& step) {
      return std::ranges::any_of(step.commands, is_check);
    });
    head.tools = tools();
    head.submits_jobs = !is_watch_;
    head.copies_disks = !is_watch_ && std::ranges::any_of(plan_.steps, copies_to_mirror);
    out_ += script_functions(head);
  }

  /// Programs that read gates.
  [[nodiscard]] std::string tools() const {
    constexpr std::array<std::string_view, 4> kTools = {"kubectl", "fdbcli", "pd-ctl", "jq"};
    std::string text;
    for (const std::string_view tool : kTools) {
      const std::string word = std::string(tool) + " ";
      const bool is_used = std::ranges::any_of(plan_.steps, [&](const plan::Step& step) {
        return std::ranges::any_of(step.done_when, [&](const plan::Gate& gate) {
          return gate.command.find(word) != std::string::npos;
        });
      });
      if (is_used) text += (text.empty() ? "" : " ") + std::string(tool);
    }
    return text;
  }

  void print_phase(const PhaseRange& range) {
    line("");
    comment(fmt::format("{} {}", phase_word(plan_.system), range.phase));
    for (std::size_t i = range.first; i < range.last && !is_watch_; ++i)
      print_checks(plan_.steps[i], plan_.steps[range.first].n - 1);
    for (std::size_t i = range.first; i < range.last; ++i) {
      // The steps before this one may have taken hours.
      if (i > range.first && !is_watch_) print_checks(plan_.steps[i], plan_.steps[i].n - 1);
      print_step(plan_.steps[i]);
    }
  }

  /// The checks describe the state before the step. A resumed step may have left that state, which
  /// one of its guards then shows.
  void print_checks(const plan::Step& step, int done_before) {
    std::string under_way;
    for (const plan::Command& command : step.commands) {
      const std::string test = fmt::format("{{ {}; }}", one_line(command.skip_if));
      if (command.skip_if.empty() || under_way.find(test) != std::string::npos) continue;
      under_way += (under_way.empty() ? "" : " || ") + test;
    }
    const bool can_resume = !under_way.empty() && std::ranges::any_of(step.commands, is_check);
    if (can_resume)
      line(fmt::format("under_way() {{ resumes {} && {{ {}; }} >/dev/null; }}", step.n, under_way));
    for (const plan::Command& command : step.commands) {
      if (!is_check(command)) continue;
      line(fmt::format("[ \"$first\" -gt {0} ] || {{ {1}; }}{2} || unexpected {0} {3} {4}{5}",
                       step.n, one_line(command.text), can_resume ? " || under_way" : "",
                       done_before, quoted_line(subject_text(step.subject)),
                       command.condition.empty() ? "" : " " + quoted_line(command.condition)));
    }
  }

  void print_step(const plan::Step& step) {
    const std::string title = fmt::format("{} {}", step.action, subject_text(step.subject));
    const std::string placement = placement_text(step);
    line("");
    comment(fmt::format("step {} of {}: {}{}", step.n, plan_.steps.size(), title,
                        placement.empty() ? "" : ": " + placement));
    for (const Fact& fact : facts_of(step)) {
      const std::string_view word = word_of(fact.kind);
      comment(fmt::format("{}{}{}", word, word.empty() ? "" : ": ", fact.text));
    }
    for (const plan::Command& command : step.commands) {
      const bool is_run = !is_watch_ && command.use != plan::CommandUse::Watch &&
                          command.use != plan::CommandUse::Undo;
      if (!is_run)
        comment(fmt::format("{}: {}", command_word(plan_.system, command.use), command.text));
    }
    line(fmt::format("if begin {} {}; then", step.n, quoted_line(title)));
    add_estimate(step);
    if (!is_watch_ && copies_to_mirror(step)) {
      line(fmt::format("  resync {} {} {} {}", step.n, more_seconds_, shell_word(step.subject.name),
                       shell_word(step.cost.links.front().to)));
    }
    print_actions(step);
    print_gates(step);
    line("fi");
  }

  void print_actions(const plan::Step& step) {
    bool does_something = has_gate(step);
    for (const plan::Command& command : step.commands) {
      if (is_watch_) break;
      if (command.use == plan::CommandUse::Wait) {
        print_wait(step, command.condition, command.text);
      } else if (command.use == plan::CommandUse::Hand) {
        print_command(step, command);
      } else {
        continue;
      }
      does_something = true;
    }
    if (!does_something) line("  : # nothing to poll; the next step shows that this one is done");
  }

  void print_command(const plan::Step& step, const plan::Command& command) {
    const std::string text = one_line(command.text);
    const std::string run = fmt::format("{} || failed {} {}", text, step.n, shell_quoted(text));
    if (command.skip_if.empty()) return line("  " + run);
    line(fmt::format("  if ! resumes {} || ! {{ {}; }} >/dev/null; then", step.n,
                     one_line(command.skip_if)));
    line("    " + run);
    line("  fi");
  }

  void print_wait(const plan::Step& step, std::string_view condition, std::string_view test) {
    line(fmt::format("  holds() {{ {}; }}", one_line(test)));
    line(fmt::format("  await {} {} {}", step.n, more_seconds_, quoted_line(condition)));
  }

  void add_estimate(const plan::Step& step) {
    more_seconds_ += step.cost.bytes.value_or(0) > 0 ? *step.cost.bytes / kSlowBytesPerSecond : 0;
    // The commands of a Ganeti move return only when it is done.
    const bool is_move = step.system.find("other_seconds") != nullptr;
    std::int64_t waits = is_move ? 0 : step.cost.seconds_at_least.value_or(0);
    for (const plan::Wait& wait : step.waits_for)
      waits = std::max(waits, wait.seconds_at_least.value_or(0));
    // Other work shares the rate limits of a database, so it gets twice the longest estimate.
    if (const Value* longest = step.system.find("copy_seconds_at_most"))
      waits = std::max(waits, 2 * std::min(number_in(*longest), kLongestEstimate));
    more_seconds_ += std::max<std::int64_t>(waits, 0);
  }

  void print_gates(const plan::Step& step) {
    for (const plan::Gate& gate : step.done_when) print_wait(step, gate.text, gate.command);
    if (has_gate(step)) more_seconds_ = 0;
  }

  /// Others can change the cluster during the run, and --resume-from can skip a step that failed.
  /// So the result of the last step for each instance and node is tested again.
  void print_rechecks() {
    const auto key_of = [](const plan::Step& step) {
      return std::tuple(step.subject.kind, step.subject.name, step.to.is_null());
    };
    std::map<std::tuple<std::string, std::string, bool>, int> last;
    for (const plan::Step& step : plan_.steps) last[key_of(step)] = step.n;
    if (std::ranges::none_of(plan_.steps, has_gate)) return;
    line("");
    comment("the final state");
    for (const plan::Step& step : plan_.steps) {
      if (last.at(key_of(step)) != step.n) continue;
      for (const plan::Gate& gate : step.done_when) {
        line(fmt::format("holds() {{ {}; }}", one_line(gate.command)));
        line(fmt::format("recheck {} {}", step.n, quoted_line(gate.text)));
      }
    }
  }

  void print_end() {
    line("");
    for (const plan::Blocked& blocked : plan_.blocked) {
      line(fmt::format("echo {} >&2", quoted_line("blocked: " + blocked_text(blocked))));
      for (const std::string& text : blocked_lines(blocked)) comment(text);
    }
    // The script cannot see the effect of a change that the planner could not predict.
    std::string notice = plan::incomplete_notice(plan_);
    // If a resumed plan has steps, the first one waits for the copies of the finished steps.
    const auto* unseen = find_by(plan_.warnings, "SYNC_UNKNOWN", &plan::Warning::code);
    if (unseen != nullptr && plan_.steps.empty()) notice = unseen->text;
    if (!notice.empty()) line(fmt::format("echo {} >&2", quoted_line(notice)));
    if (!plan_.blocked.empty() || !notice.empty()) return line("exit 3");
    line(plan_.steps.empty() ? "echo 'nothing to do'" : "echo \"all $steps steps are done\"");
  }

  const plan::Plan& plan_;
  bool is_watch_;
  std::int64_t more_seconds_ = 0;  ///< that steps without a gate take, before the next one
  std::string out_;
};

}  // namespace

std::string plan_to_shell(const plan::Plan& plan) { return ScriptPrinter(plan).run(); }

}  // namespace ballast::report
