// SPDX-License-Identifier: BSD-2-Clause
// This directory renders a plan as a shell script. The fixed parts of a roll's script are in
// `roll`.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <string>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "plan/changes.hpp"
#include "plan/procedure.hpp"
#include "report/formats.hpp"
#include "report/pool.hpp"
#include "report/text/procedure.hpp"
#include "report/text/summary.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {

// What every script begins with.

struct ScriptHead {
  std::size_t steps = 0;      ///< 0: there is nothing to go through
  bool has_gates = false;     ///< some step is waited for
  bool has_checks = false;    ///< the state before some step is looked at
  std::string tools;          ///< programs without which no gate can be read, by blanks
  bool submits_jobs = false;  ///< the script runs Ganeti commands instead of watching an operator
  bool copies_disks = false;  ///< some step gives a DRBD instance a new secondary node
  std::int64_t window_seconds = 0;  ///< of --max-time; 0: none
};

/// Options (--resume-from, --timeout, --interval), and the functions begin, require, failed,
/// await, resumes, is_due, resync and recheck that the steps are made of.
std::string script_functions(const ScriptHead& head);

// The shell format. For Ganeti, the script runs the steps in order and verifies each one. For a
// system with an operator, it waits for one step after the other, and runs only the commands of
// those that the user must perform.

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
         std::ranges::find(step.risks, "REMOVED", &CodedText::code) != step.risks.end();
}
constexpr std::string_view kRemovalGuard =
    "echo 'This plan removes an instance before it imports it again, and the import can fail.' "
    ">&2\n"
    "echo 'To get a script without the removal: hplan resume --shell -t SNAPSHOT PLAN.json' >&2\n"
    "exit 1\n";

std::int64_t bounded_fact(const Value& facts, std::string_view key) {
  const Value* fact = facts.find(key);
  return fact == nullptr ? 0 : std::clamp<std::int64_t>(number_in(*fact), 0, kLongestEstimate);
}

std::int64_t estimate_of(const plan::Step& step) {
  return std::clamp<std::int64_t>(step.cost.seconds_at_least.value_or(0), 0, kLongestEstimate);
}

/// A Ganeti plan is timed for parallel jobs, which the script does not submit.
plan::Plan with_serial_time(plan::Plan plan) {
  const std::int64_t seconds = sum_of(plan.steps, estimate_of);
  // The time of each step is rounded up.
  if (seconds - std::ssize(plan.steps) <= plan.totals.seconds_at_least.value_or(seconds))
    return plan;
  plan.totals.seconds_at_least = seconds;
  if (CodedText* time = find_by(plan.assumptions, "TIME", &CodedText::code)) {
    time->text =
        "the total is the sum of the steps' times, because this script runs one step at a time; "
        "slow disks or networks make it longer";
  }
  return plan;
}

class ScriptPrinter {
 public:
  ScriptPrinter(const plan::Plan& plan, cli::FailOn fail_on)
      : plan_(plan),
        review_(review_of(plan)),
        may_start_(may_start(plan, review_, fail_on)),
        is_rejected_(is_rejected(review_.level, fail_on)),
        is_watch_(has_operator(plan.system)),
        window_seconds_(bounded_fact(plan.options, "max-time")) {}

  std::string run() {
    print_head();
    // The steps can take hours, so the user must learn before the first one that they are not
    // enough.
    if (may_start_ && !plan_.blocked.empty() && !plan_.steps.empty())
      line(
          "echo 'Warning: this plan is blocked and will not reach its goal. The causes are at the "
          "end of this script.' >&2");
    if (is_roll()) {
      out_ += roll_script(plan_, may_start_);
    } else {
      for (const PhaseRange& range : phases_of(plan_)) print_phase(range);
    }
    if (!is_watch_) print_rechecks();
    print_end();
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool is_roll() const { return plan_.system == plan::System::Pool; }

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
    const Verdict verdict = verdict_from(plan_, review_);
    comment(verdict.goal);
    comment(verdict.assessment);
    for (const std::string& detail : verdict.details) comment(detail);
    comment(origin_text(plan_));
    for (const plan::Warning& warning : dangers_of(plan_))
      comment(warning_line(plan_.system, warning));
    for (const plan::Warning& warning : other_warnings_of(plan_))
      comment(warning_line(plan_.system, warning));
    for (const std::string& text : figure_lines(plan_)) comment(text);
    for (const Remark& remark : staging_remarks(plan_))
      comments(trimmed(remark_text(remark), "."), mapped(remark.lines, &RemarkLine::text));
    comments("Before and after", change_lines(plan_));
    for (const Section& section : sections_of(plan_)) comments(section.title, section.lines);
    if (is_roll()) {
      line("#");
      comment(
          "This script drains nodes; see its --help. Pods and leaders move meanwhile, so it plans "
          "each wave");
      comment("again. Its first functions are all that it can do to the nodes and the databases.");
      return comment(
          "shellcheck disable=SC2317,SC2329 # Functions are passed to retry, each and trap by "
          "name.");
    }
    if (plan_.steps.empty()) return line("set -eu");
    if (std::ranges::any_of(plan_.steps, is_by_hand)) {
      line("#");
      comment(
          "This script deletes data. It deletes a volume only after its store or member has left");
      comment("the database. It skips the steps that are done, so you can run it again.");
      if (!plan::changed_fields(plan_).empty()) comment("Apply the edit yourself.");
    } else if (is_watch_) {
      line("#");
      comment("This script changes nothing. Apply the change yourself; the operator then performs");
      comment("the steps, and this script waits for each of them.");
    }
    comment("shellcheck disable=SC2317 # Some functions are called only indirectly.");
    line("");
    if (std::ranges::any_of(plan_.steps, removes_instance)) line(kRemovalGuard);
    // A pipe into the shell hides the exit status of the tool that has printed this script.
    if (!may_start_) {
      line(fmt::format("echo {} >&2", quoted_line(assessment_text(lone_verdict(plan_, review_)))));
      line(fmt::format("echo {} >&2", quoted_line(kNotStarted)));
      line("exit 3\n");
    }
    ScriptHead head;
    head.steps = plan_.steps.size();
    head.has_gates = std::ranges::any_of(plan_.steps, has_gate);
    head.has_checks = !is_watch_ && std::ranges::any_of(plan_.steps, [](const plan::Step& step) {
      return std::ranges::any_of(step.commands, is_check);
    });
    head.tools = tools();
    head.submits_jobs = !is_watch_;
    head.copies_disks = !is_watch_ && std::ranges::any_of(plan_.steps, copies_to_mirror);
    head.window_seconds = window_seconds_;
    out_ += script_functions(head);
    if (const std::int64_t seconds = sum_of(plan_.steps, estimate_of);
        window_seconds_ > 0 && seconds > window_seconds_) {
      line(
          fmt::format("[ \"$resumed\" = yes ] || echo 'Warning: the steps take about {}, but this "
                      "script stops after {} (--max-time).' >&2",
                      duration_text(seconds), duration_text(window_seconds_)));
    }
  }

  /// Programs that read gates.
  [[nodiscard]] std::string tools() const {
    constexpr std::array<std::string_view, 4> kTools = {"kubectl", "fdbcli", "pd-ctl", "jq"};
    std::string text;
    for (const std::string_view tool : kTools) {
      const std::string word = std::string(tool) + " ";
      const auto calls = [&](const std::string& command) { return command.contains(word); };
      const bool is_used = std::ranges::any_of(plan_.steps, [&](const plan::Step& step) {
        return std::ranges::any_of(step.done_when, calls, &plan::Gate::command) ||
               (is_by_hand(step) &&
                std::ranges::any_of(step.commands, calls, &plan::Command::text));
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
      if (!is_watch_) print_stop_checks(i);
      print_step(plan_.steps[i]);
    }
  }

  /// The script must not stop between the moves of instances that a rule keeps together.
  void print_stop_checks(std::size_t index) {
    const std::vector<plan::Step>& steps = plan_.steps;
    const auto continues = [&](std::size_t i) {
      return bounded_fact(steps[i - 1].system, "joined") > 1;
    };
    if (index > 0 && continues(index)) return;
    line(fmt::format("check_stop_file {}", steps[index].n));
    if (index == 0 || window_seconds_ == 0) return;

    std::int64_t seconds = estimate_of(steps[index]);
    for (std::size_t i = index + 1; i < steps.size() && continues(i); ++i)
      seconds += estimate_of(steps[i]);
    line(fmt::format("keep_window {} {}", steps[index].n, seconds));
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
      line(fmt::format("under_way() {{ resumes {} && {{ {}; }}; }}", step.n, under_way));
    for (const plan::Command& command : step.commands) {
      if (!is_check(command)) continue;
      const std::string test = one_line(command.text);
      line(fmt::format("holds() {{ {}; }}", can_resume ? "{ " + test + "; } || under_way" : test));
      line(fmt::format("require {} {} {}{}", step.n, done_before,
                       quoted_line(subject_text(step.subject)),
                       command.condition.empty() ? "" : " " + quoted_line(command.condition)));
    }
  }

  /// Prints the comments of a step, and returns its title.
  std::string describe_step(const plan::Step& step) {
    std::string title = fmt::format("{} {}", step.action, subject_text(step.subject));
    const std::string placement = placement_text(step);
    line("");
    comment(fmt::format("step {} of {}: {}{}", step.n, plan_.steps.size(), title,
                        placement.empty() ? "" : ": " + placement));
    for (const Fact& fact : facts_of(step)) {
      const std::string_view word = word_of(fact.kind);
      comment(fmt::format("{}{}{}", word, word.empty() ? "" : ": ", fact.text));
    }
    for (const plan::Command& command : step.commands) {
      const bool is_run = (!is_watch_ || is_by_hand(step)) &&
                          command.use != plan::CommandUse::Watch &&
                          command.use != plan::CommandUse::Undo;
      if (!is_run)
        comment(fmt::format("{}: {}", command_word(plan_.system, step, command.use), command.text));
    }
    return title;
  }

  void print_step(const plan::Step& step) {
    const std::string title = describe_step(step);
    line(fmt::format("if begin {} {}; then", step.n, quoted_line(title)));
    if (const auto* stage = find_by(step.waits_for, plan::kStageGate, &plan::Wait::gate))
      line("  echo " + quoted_line("  This step starts when " + stage->text +
                                   ". hplan check says when you may apply it."));
    add_estimate(step);
    if (!is_watch_ && copies_to_mirror(step)) {
      line(fmt::format("  resync {} {} {} {}", step.n, more_seconds_, shell_word(step.subject.name),
                       shell_word(step.cost.links.front().to)));
    }
    const bool may_be_done = is_by_hand(step) && has_gate(step) && !step.commands.empty();
    if (may_be_done) print_unless_done(step);
    print_actions(step);
    if (may_be_done) line("  fi");
    print_gates(step);
    line("fi");
  }

  /// A query can also fail because its object does not exist yet, so the commands then run. Each of
  /// them is safe to repeat.
  void print_unless_done(const plan::Step& step) {
    const auto test = [](const plan::Gate& gate) { return "{ " + one_line(gate.command) + "; }"; };
    line(fmt::format("  holds() {{ {}; }}", joined(step.done_when, " && ", test)));
    line("  if ! ask 60; then");
    line("  : >\"$work/ok\"");
  }

  void print_actions(const plan::Step& step) {
    bool does_something = has_gate(step);
    for (const plan::Command& command : step.commands) {
      if (is_watch_ && !is_by_hand(step)) break;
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
    line(fmt::format("  holds() {{ {}; }}", one_line(command.skip_if)));
    line(fmt::format("  if is_due {}; then", step.n));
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

  /// An operator's step without a gate is confirmed only by the gate of a later step.
  [[nodiscard]] std::string unconfirmed_notice() const {
    if (!plan_.stages.empty() && plan_.stages.back().steps.empty())
      return "The last stage has no steps, so this script cannot confirm it. Run hplan check.";
    if (!is_watch_ || is_roll() || plan_.steps.empty() || has_gate(plan_.steps.back())) return {};
    const auto confirmed = std::find_if(plan_.steps.rbegin(), plan_.steps.rend(), has_gate);
    return fmt::format(
        "This script cannot confirm the plan from step {} on. Check the database's status.",
        confirmed.base()->n);
  }

  void print_end() {
    line("");
    for (const plan::Blocked& blocked : plan_.blocked) {
      line(fmt::format("echo {} >&2", quoted_line("blocked: " + blocked_text(blocked))));
      plan::Blocked with_route = blocked;
      with_route.remedies = fixes_of(plan_, blocked);
      for (const std::string& text : blocked_lines(with_route)) comment(text);
    }
    // The script cannot see the effect of a change that the planner could not predict.
    std::string notice = plan::incomplete_notice(plan_);
    // If a resumed plan has steps, the first one waits for the copies of the finished steps.
    const auto* unseen = find_by(plan_.warnings, "SYNC_UNKNOWN", &plan::Warning::code);
    if (unseen != nullptr && plan_.steps.empty()) notice = unseen->text;
    if (notice.empty() && has_goal_commands(plan_))
      notice = "The goal is not reached until you run: " + joined(plan_.goal->commands, "; ");
    if (notice.empty() && plan_.blocked.empty()) notice = unconfirmed_notice();
    // A verdict can have no block to show, such as a danger or the skipped steps of a resumed plan.
    const bool fails = is_rejected_ || review_.level == Level::Blocked;
    if (fails && plan_.blocked.empty()) notice = verdict_from(plan_, review_).assessment;
    if (!notice.empty()) line(fmt::format("echo {} >&2", quoted_line(notice)));
    if (fails || !notice.empty()) return line("exit 3");
    if (is_roll() && !plan_.steps.empty()) return line("echo 'all waves are done'");
    line(plan_.steps.empty() ? "echo 'nothing to do'" : "echo \"all $steps steps are done\"");
  }

  const plan::Plan& plan_;
  Review review_;
  bool may_start_;
  bool is_rejected_;
  bool is_watch_;
  std::int64_t window_seconds_;
  std::int64_t more_seconds_ = 0;  ///< that steps without a gate take, before the next one
  std::string out_;
};

}  // namespace

std::string plan_to_shell(const plan::Plan& plan, cli::FailOn fail_on) {
  if (plan.system != plan::System::Ganeti) return ScriptPrinter(plan, fail_on).run();
  return ScriptPrinter(with_serial_time(plan), fail_on).run();
}

std::string failure_to_shell(std::string_view tool, int status) {
  const std::string text =
      fmt::format("This script has no steps, because {} has not made a plan.", tool);
  return fmt::format("#!/bin/sh\necho {} >&2\nexit {}\n", quoted_line(text), status);
}

namespace {

constexpr std::string_view kOptions =
    R"(first=1                           # --resume-from: the steps before this one are done
resumed=no
timeout=${BALLAST_TIMEOUT:-}      # --timeout: limit of each wait in seconds (default: the plan's estimate plus one hour)
interval=${BALLAST_INTERVAL:-10}  # --interval: seconds between two polls

usage() {
  echo "usage: sh $0 [--resume-from STEP] [--timeout SECONDS] [--interval SECONDS]"
}
wrong_usage() {
  echo "$0: $1" >&2
  usage >&2
  exit 2
}
number() {
  case $2 in
    '' | *[!0-9]* | ??????????*) wrong_usage "$1: '$2': expected a whole number" ;;
  esac
}
while [ $# -gt 0 ]; do
  option=$1
  case $option in
    -h | --help) usage; exit 0 ;;
    --*=*) value=${option#*=}; option=${option%%=*} ;;
    *) [ $# -gt 1 ] || wrong_usage "$option: unknown, or its value is missing"
       shift; value=$1 ;;
  esac
  shift
  case $option in
    --resume-from) first=$value; resumed=yes ;;
    --timeout) timeout=$value ;;
    --interval) interval=$value ;;
    *) wrong_usage "$option: unknown" ;;
  esac
done
number --resume-from "$first"
[ -z "$timeout" ] || number --timeout "$timeout"
number --interval "$interval"
if [ "$first" -lt 1 ] || [ "$first" -gt "$steps" ]; then
  wrong_usage "--resume-from $first: there are steps 1 to $steps"
fi
)";

constexpr std::string_view kFunctions = R"(
# begin STEP TITLE: announces a step; false if an earlier run has done it
begin() {
  [ "$1" -ge "$first" ] || return 1
  step=$1
  echo "step $1 of $steps: $2"
}
# failed STEP COMMAND
failed() {
  printf '%s\n' "step $1: failed: $2" >&2
  stopped "$1" 1
}
stopped() {
  echo "stopped in step $1 of $steps; no later step was started. To continue: sh $0 --resume-from $1" >&2
  exit "$2"
}
step=$first
trap 'stopped "$step" 129' HUP
trap 'stopped "$step" 130' INT
trap 'stopped "$step" 143' TERM
)";

constexpr std::string_view kStopFile =
    R"sh(# check_stop_file STEP: exits with 3 before STEP if the stop file exists
check_stop_file() {
  stop_file=${BALLAST_STOP_FILE:-/tmp/stop-htools}
  if [ "$1" -lt "$first" ] || [ ! -e "$stop_file" ]; then return 0; fi
  echo "stopped after $(($1 - 1)) of $steps steps, because $stop_file exists. To continue, remove it and run: sh $0 --resume-from $1" >&2
  exit 3
}
)sh";

/// The first step of a run always starts, so that every run makes progress.
constexpr std::string_view kWindow = R"sh(started=$(date +%s)
# keep_window STEP SECONDS: exits with 4 if STEP, which takes about SECONDS, would end after the window
keep_window() {
  spent=$(($(date +%s) - started))
  if [ "$1" -le "$first" ] || [ $((spent + $2)) -le "$window" ]; then return 0; fi
  echo "step $1 takes about $2 s, and $spent s of the window of $window s (--max-time) have passed." >&2
  echo "stopped after $(($1 - 1)) of $steps steps. To continue in the next window: sh $0 --resume-from $1" >&2
  exit 4
}
)sh";

/// A plan's command lines, also those of earlier releases, use pipes, negations and substitutions,
/// all of which lose the status of a program. So an alias sends every program through `call`, which
/// records a failure in a file that all subshells see. sh allows no function named gnt-node, and
/// macOS has no timeout(1).
constexpr std::string_view kQueries = R"sh(
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
: >"$work/ok"
limit=''
# call PROGRAM...: once a program has failed, no other one runs before the next `ask`
call() {
  if [ -e "$work/ok" ] && ${limit:+query} "$@"; then return 0; fi
  rm -f "$work/ok"
  return 1
}
# query PROGRAM...: prints the output only if the program succeeds within $limit seconds
query() {
  "$@" >"$work/output" &
  program=$!
  {
    while [ "$limit" -gt 0 ] && [ -d "$work" ]; do
      command -p sleep 1 2>/dev/null || : # It outlives the timer, and must not hold a pipe open.
      limit=$((limit - 1))
    done
    echo "$1 did not respond in time" >&2
    kill -KILL "$program"
  } >/dev/null &
  timer=$! status=0
  wait "$program" 2>/dev/null || status=$?
  { kill -KILL "$timer" && wait "$timer"; } 2>/dev/null
  [ "$status" -eq 0 ] && is_complete "$@" <"$work/output" || return 1
  cat "$work/output" || : # The reader may stop early.
}
# ask SECONDS: true if `holds` and all of its queries succeed; a query gets at least 5 s
ask() {
  : >"$work/ok"
  limit=$(($1 > 5 ? $1 : 5))
  { set +e; holds; } >/dev/null 2>"$work/errors" &
  limit=''
  wait $! && [ -e "$work/ok" ]
}
print_errors() {
  LC_ALL=C tr -c '\n -~' '[?*]' <"$work/errors" >&2
}
)sh";

/// The gates of an operator's plan test the content themselves.
constexpr std::string_view kOperatorPrograms = R"(is_complete() { :; }
export KUBERC=off  # A kuberc file can add options to any command of kubectl.
alias kubectl='call kubectl' fdbcli='call fdbcli' pd-ctl='call pd-ctl'
)";

constexpr std::string_view kGanetiPrograms =
    R"(# is_complete PROGRAM...: tests the output; gnt-cluster exits with 0 even if it does not reach the node
is_complete() {
  case "$1 $2" in
    'gnt-cluster command') tail -n 1 | grep -qx 'return code = [01]' ;;
    'gnt-job list' | 'gnt-node list-tags' | 'gnt-node power') ;;
    *) grep -q '^' ;;
  esac || { printf '%s\n' "no result from: $*" >&2; return 1; }
}
alias gnt-cluster='call gnt-cluster' gnt-instance='call gnt-instance' gnt-job='call gnt-job' gnt-node='call gnt-node'
# decide STEP [CONDITION]: asks once; a failed query is neither yes nor no, so it stops the script
decide() {
  if ask "${timeout:-3600}"; then return 0; fi
  [ ! -e "$work/ok" ] || return 1
  print_errors
  echo "step $1: a query failed${2:+, so it is not confirmed that $2}. If the cluster has changed, make a new plan." >&2
  stopped "$1" 1
}
)";

/// Resuming the same script would stop at the same check, so the user needs a new one.
constexpr std::string_view kRequire =
    R"(# require STEP DONE NAME [CONDITION]: stops unless `holds`, a precondition of STEP, succeeds; DONE is the last finished step
require() {
  made=$(($2 >= first ? $2 : first - 1))
  if [ "$first" -gt "$1" ] || decide $((made + 1)) "${4:-}"; then return 0; fi
  echo "step $1: not in the expected state: $3" >&2
  [ $# -lt 4 ] || echo "The step requires that $4." >&2
  echo "stopped after $made of $steps steps. The cluster differs from the plan, so this script would stop here again." >&2
  echo "To get a script for the remaining steps: hplan resume --made $made --shell -t SNAPSHOT PLAN.json" >&2
  exit 1
}
)";

constexpr std::string_view kAwait =
    R"(# await STEP SECONDS CONDITION: polls `holds` until it succeeds, or exits with 4; SECONDS is the plan's estimate
await() {
  patience=${timeout:-$((3600 + $2))}
  since=$(date +%s)
  waited=0
  until ask $((patience - waited)); do
    [ "$waited" -gt 0 ] || echo "  waiting: $3"
    elapsed=$(($(date +%s) - since))
    [ "$waited" -ge "$elapsed" ] || waited=$elapsed
    if [ "$waited" -ge "$patience" ]; then
      echo "step $1: timed out after $waited s, waiting until $3" >&2
      print_errors
      stopped "$1" 4
    fi
    sleep "$interval"
    waited=$((waited + (interval > 0 ? interval : 1)))
  done
}
)";

constexpr std::string_view kResume =
    R"(# resumes STEP: true if an earlier run may have done a part of STEP
resumes() {
  [ "$resumed" = yes ] && [ "$1" -eq "$first" ]
}
# is_due STEP: false if `holds` shows that an earlier run is past the next command
is_due() {
  ! resumes "$1" || ! decide "$1"
}
# A Ganeti job outlives the command that submitted it. Wait for it, so that it is not submitted twice.
if resumes "$first"; then
  holds() {
    jobs=$(gnt-job list --no-headers -o status,summary) && ! printf %s "$jobs" | grep -E \
      '^(queued|waiting|running|canceling) .*(INSTANCE_(MIGRATE|FAILOVER|MOVE|REPLACE|SET|SHUTDOWN|STARTUP|(DE)?ACTIVATE)|NODE_(ADD|SET)|OOB_|TAGS_)' >&2
  }
  await "$first" 0 'the jobs of the interrupted run have finished'
fi
)";

/// A forthcoming instance has no disks, and Ganeti reports no state for inactive ones.
constexpr std::string_view kResync =
    R"(# resync STEP SECONDS INSTANCE NODE: if an earlier run began to copy INSTANCE to NODE, waits for that copy
# Ganeti records the new secondary node before it copies, and keeps it if the copy fails.
resync() {
  resumes "$1" || return 0
  copied=$3
  holds() { gnt-instance list --no-headers --separator=: -o pnode,snodes,forthcoming,admin_state,disks_active -- "$copied"; }
  decide "$1"
  now=$(cat "$work/output")
  case :$now: in *:"$4":*) ;; *) return 0 ;; esac
  case $now in
    *:Y:*:?) return 0 ;;
    *:down:N | *:offline:N)
      gnt-instance activate-disks --wait-for-sync -- "$3" || failed "$1" "gnt-instance activate-disks --wait-for-sync $3"
      gnt-instance deactivate-disks -- "$3" || failed "$1" "gnt-instance deactivate-disks $3" ;;
  esac
  holds() {
    info=$(gnt-instance info -- "$copied") && ! printf %s "$info" | grep -E '[*](RECOVERING|DEGRADED|MISSING DISK|UNCERTAIN STATE)[*]' >&2
  }
  ask "${timeout:-3600}" ||
    printf '%s\n' "  The copy of $3 is incomplete. If $4 is up, gnt-instance activate-disks continues it. If not, make a new plan." >&2
  await "$1" "$2" 'the interrupted copy is complete'
}
)";

constexpr std::string_view kRecheck =
    R"(# recheck STEP CONDITION: after the last step, fails unless `holds` still succeeds
recheck() {
  if ask "${timeout:-3600}"; then return 0; fi
  problem='the cluster is not in the planned state'
  [ -e "$work/ok" ] || problem='a query failed, so the final state is unknown'
  echo "step $1: $problem. The plan expects that $2." >&2
  print_errors
  echo "No step is left to run. To see what differs: hplan check -L PLAN.json" >&2
  exit 1
}
)";

}  // namespace

std::string script_functions(const ScriptHead& head) {
  std::string text = "set -eu\nPOSIXLY_CORRECT=1  # Otherwise, bash ignores aliases.\n\n";
  text += fmt::format("steps={}\n", head.steps);
  text += kOptions;
  if (!head.tools.empty()) {
    text += fmt::format("for tool in {}; do\n", head.tools);
    text +=
        "  command -v \"$tool\" >/dev/null || { echo \"$0: $tool is not installed\" >&2; "
        "exit 1; }\n"
        "done\n";
  }
  text += kFunctions;
  if (head.submits_jobs) text += kStopFile;
  if (head.window_seconds > 0) text += fmt::format("window={}\n{}", head.window_seconds, kWindow);
  if (!head.has_gates && !head.submits_jobs) return text;

  text += kQueries;
  text += head.submits_jobs ? kGanetiPrograms : kOperatorPrograms;
  if (head.has_checks) text += kRequire;
  text += kAwait;
  if (head.submits_jobs) text += kResume;
  if (head.copies_disks) text += kResync;
  if (head.has_gates && head.submits_jobs) text += kRecheck;
  return text;
}

}  // namespace ballast::report
