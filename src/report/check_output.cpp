// SPDX-License-Identifier: BSD-2-Clause
// The output of `hplan check` and `hplan diff`.
#include "report/check_output.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "plan/changes.hpp"
#include "plan/match.hpp"
#include "plan/new_groups.hpp"
#include "report/formats.hpp"
#include "report/number_runs.hpp"
#include "report/text/summary.hpp"
#include "report/text/words.hpp"
#include "report/verdict/causes.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

const plan::Step& step_of(const plan::Plan& plan, int number) {
  return plan.steps[static_cast<std::size_t>(number) - 1];
}

bool only_keeps_records(const plan::Plan& plan, int step) {
  return is_kind(step_of(plan, step).action, ActionKind::Bookkeeping);
}

std::size_t failed_steps(const PlanCheck& check) {
  std::set<int> steps;
  for (const plan::StepProblem& problem : check.problems) steps.insert(problem.step);
  // The problems of a plan without steps have the number 0.
  return steps.size() - steps.count(0);
}

std::size_t steps_that_hold(const plan::Plan& plan, const PlanCheck& check) {
  // The steps that an undo cannot revert are both done and failed.
  return plan.steps.size() - std::min(plan.steps.size(), check.made.size() + failed_steps(check));
}

std::string_view problem_word(plan::ProblemKind kind) {
  switch (kind) {
    case plan::ProblemKind::UnknownName:
      return "unknown_name";
    case plan::ProblemKind::OtherState:
      return "other_state";
    case plan::ProblemKind::BrokenRule:
      return "broken_rule";
    case plan::ProblemKind::NotAStep:
      return "not_a_step";
  }
  return "";
}

std::string problem_text(const plan::Plan& plan, const plan::StepProblem& problem) {
  if (problem.step == 0) return one_line(problem.problem.text);
  const plan::Step& step = step_of(plan, problem.step);
  // The action of a move names one of several command sequences, which says little to a reader.
  const bool is_move = is_instance_move(step);
  return one_line(fmt::format("step {} ({} {}){}", step.n, is_move ? "move" : step.action,
                              subject_text(step.subject), after_subject(problem.problem.text)));
}

/// The window of a drain is half of what the logs last. The write rate fluctuates, so a saved
/// window is rejected only if it is half as long again as today's.
void check_window(const plan::Plan& planned, const plan::Plan& today, PlanCheck& check) {
  constexpr std::int64_t kFullWindow = 3600;
  const auto* saved = find_by(planned.steps, "start-maintenance", &plan::Step::action);
  const auto* now = find_by(today.steps, "start-maintenance", &plan::Step::action);
  if (saved == nullptr || now == nullptr) return;
  const auto seconds = [&](const plan::Step& step) {
    const Value* value = step.system.find("shortened_seconds");
    return value == nullptr ? kFullWindow : number_in(*value);
  };
  if (seconds(*saved) <= seconds(*now) * 3 / 2) return;
  check.problems.push_back(
      {saved->n,
       {plan::ProblemKind::OtherState, fmt::format("lasts {} s, but the logs now allow only {} s",
                                                   seconds(*saved), seconds(*now))}});
}

Value problem_value(const plan::StepProblem& problem) {
  Value value = Value::map();
  // The schema counts from 1, so an empty plan lacks its step 1.
  value.set("step", std::max(1, problem.step))
      .set("kind", problem_word(problem.problem.kind))
      .set("text", problem.problem.text);
  return value;
}

Value weakest_value(const plan::Weakest& weakest) {
  Value value = Value::map();
  if (weakest.step) value.set("step", *weakest.step);
  value.set("what", weakest.what).set("where", weakest.where);
  set_if(value, "left", weakest.left);
  set_if(value, "required", weakest.required);
  return value;
}

}  // namespace

std::string problems_to_text(const plan::Plan& plan,
                             const std::vector<plan::StepProblem>& problems) {
  std::string text;
  for (const plan::StepProblem& problem : problems) text += problem_text(plan, problem) + "\n";
  return text;
}

std::string sync_unknown_text(const std::vector<int>& steps) {
  return fmt::format(
      "a snapshot does not show whether the disks copied in {} of the saved plan are in sync; "
      "to find out, run hplan check -L on the master",
      number_runs("step", steps));
}

std::string check_summary(const plan::Plan& plan, const PlanCheck& check) {
  const std::size_t all = plan.steps.size();
  const std::size_t failed = failed_steps(check);
  const std::size_t hold = steps_that_hold(plan, check);
  const std::string_view elsewhere =
      check.end_drifts.empty() ? "" : ", but the result differs from the planned one";
  if (contains(check.problems, 0, &plan::StepProblem::step))
    return fmt::format("The {} has no steps, but some are needed now.",
                       all == 0 ? "plan" : "first stage");
  if (all == 0) return fmt::format("The plan has no steps{}.", elsewhere);
  if (check.made.empty() && failed == 0) {
    return all == 1 ? fmt::format("The only step is valid{}.", elsewhere)
                    : fmt::format("All {} steps are valid{}.", all, elsewhere);
  }
  const std::string_view do_not_hold = of_count(failed, "is not valid", "are not valid");
  if (check.made.empty())
    return fmt::format("{} of {} {}.", failed, counted(all, "step"), do_not_hold);
  // An operator's steps may also have become needless.
  std::string text = fmt::format("{} of {} {} done{} ({})", check.made.size(), counted(all, "step"),
                                 of_count(check.made.size(), "is", "are"),
                                 plan::has_operator(plan.system) ? " or no longer needed" : "",
                                 number_runs("step", check.made));
  if (hold > 0) text += fmt::format("; {} {} valid", hold, of_count(hold, "is", "are"));
  if (failed > 0) text += fmt::format("; {} {}", failed, do_not_hold);
  return fmt::format("{}{}.", text, elsewhere);
}

PlanCheck check_against(const plan::Plan& planned, const plan::Plan& today) {
  PlanCheck check;
  check.fingerprint = today.fingerprint;
  check.drifts = plan::find_drift(planned.before, today.before);
  check.objects = plan::find_object_drift(planned.objects, today.objects);
  check.end_drifts = plan::find_drift(planned.after, today.after);
  std::erase_if(check.end_drifts, [&](const plan::Drift& drift) {
    return !plan::is_of_one_snapshot(planned, today) &&
           plan::is_choice_of_coordinators(drift, planned, today);
  });
  // Once the pods have stopped, a temporary drain has nothing left to plan, and so no final state.
  if (contains(planned.steps, "stop-processes", &plan::Step::action) &&
      today.result == plan::Outcome::NoChange)
    check.end_drifts.clear();
  plan::Match match = plan::match_plans(planned, today);
  // On the snapshot that the plan was made from nothing is made yet: it is among the problems.
  if (!plan::is_of_one_snapshot(planned, today)) {
    check.made = match.made;
    // The operator updates its own records and files as often as the order of the steps requires.
    std::erase_if(match.added, [&](int step) { return only_keeps_records(today, step); });
    std::erase_if(match.pairs,
                  [&](const auto& pair) { return only_keeps_records(today, pair.today); });
  }
  check.problems = plan::mismatches(planned, today, match);
  if (!plan::is_of_one_snapshot(planned, today)) check_window(planned, today, check);
  // A step that the plan lacks is reported at a step of the plan, which must not count twice.
  std::erase_if(check.made,
                [&](int step) { return contains(check.problems, step, &plan::StepProblem::step); });
  check.weakest = plan::weakest_moments(planned, {});
  return check;
}

std::string check_details(const plan::Plan& plan, const PlanCheck& check) {
  std::string text;
  if (!check.sync_unknown.empty())
    text += fmt::format("Warning: {}.\n", sync_unknown_text(check.sync_unknown));
  if (!plan.blocked.empty())
    text +=
        "The plan was blocked when it was made, so its steps do not reach its goal. See hplan "
        "show.\n";
  if (std::ranges::any_of(plan::changed_fields(plan), has_free_text, &plan::Change::to))
    text += "The plan has no values that may be passwords, so these were not compared.\n";
  if (check.fingerprint == plan.fingerprint) {
    text += "The snapshot is the same as when the plan was made.\n";
  } else {
    text += fmt::format("The snapshot ({}) has changed since the plan was made ({}).\n",
                        check.fingerprint.substr(0, 12), one_line(plan.fingerprint.substr(0, 12)));
  }
  text += drifts_text("Objects that were added, removed, moved or resized", check.objects);
  // What a made step of Ganeti's has changed is taken back first; operators' drift is as it is.
  const bool is_beyond = !check.made.empty() && !has_operator(plan.system);
  text += drifts_text(is_beyond ? "Differences that the finished steps do not explain"
                                : "Differences in the current state",
                      check.drifts);
  text += drifts_text("Differences in the final state", check.end_drifts);
  if (!check.problems.empty()) text += "\nInvalid steps\n" + problems_to_text(plan, check.problems);
  if (!check.weakest.empty()) text += "\nLowest margins\n";
  for (const plan::Weakest& weakest : check.weakest)
    text += "  " + one_line(weakest_text(weakest)) + "\n";
  return text;
}

Document check_document(const plan::Plan& plan, const PlanCheck& check) {
  Document document;
  document.tool = "hplan";
  document.fingerprint = check.fingerprint;
  document.summary.set("steps", plan.steps.size())
      .set("done", check.made.size())
      .set("valid", steps_that_hold(plan, check))
      .set("not_valid", failed_steps(check))
      .set("same_snapshot", plan.fingerprint == check.fingerprint)
      .set("checksum_matches", check.seal_holds);
  for (const plan::StepProblem& problem : check.problems) {
    document.findings.push_back({Severity::Error, std::string(problem_word(problem.problem.kind)),
                                 problem_text(plan, problem)});
  }
  if (!check.sync_unknown.empty()) {
    document.findings.push_back(
        {Severity::Warning, "SYNC_UNKNOWN", sync_unknown_text(check.sync_unknown)});
  }
  document.tables = {drift_table("changed_objects", check.objects),
                     drift_table("differences_in_the_current_state", check.drifts),
                     drift_table("differences_in_the_final_state", check.end_drifts)};
  DataTable moments{"lowest_margins", {"margin"}, {}};
  for (const plan::Weakest& weakest : check.weakest)
    moments.rows.push_back({weakest_text(weakest)});
  document.tables.push_back(std::move(moments));
  return document;
}

Value check_value(const plan::Plan& plan, const PlanCheck& check) {
  Value document = Value::map();
  document.set("kind", "report").set("format", "ballast-check").set("version", 1);
  document.set("planned_on", plan.fingerprint).set("checked_on", check.fingerprint);
  document.set("same_snapshot", plan.fingerprint == check.fingerprint)
      .set("seal_holds", check.seal_holds);
  document.set("steps", plan.steps.size()).set("steps_that_hold", steps_that_hold(plan, check));
  document.set("summary", check_summary(plan, check));
  if (!check.made.empty())
    document.set("made", list_of(check.made, [](int step) { return Value(step); }));
  if (!check.sync_unknown.empty())
    document.set("sync_unknown", list_of(check.sync_unknown, [](int step) { return Value(step); }));
  document.set("drift", list_of(check.drifts, drift_value));
  if (!check.objects.empty()) document.set("objects", list_of(check.objects, drift_value));
  if (!check.end_drifts.empty())
    document.set("drift_at_end", list_of(check.end_drifts, drift_value));
  document.set("problems", list_of(check.problems, problem_value));
  document.set("weakest", list_of(check.weakest, weakest_value));
  return document;
}

namespace {

std::string steps_text(std::string_view title, const plan::Plan& plan,
                       const std::vector<int>& numbers) {
  std::string text = numbers.empty() ? "" : fmt::format("\n{}\n", title);
  for (const int number : numbers) {
    const plan::Step& step = step_of(plan, number);
    std::string line = fmt::format("{:4}. {} {}", step.n, step.action, subject_text(step.subject));
    if (const std::string placement = placement_text(step); !placement.empty())
      line += ": " + placement;
    text += one_line(line) + "\n";
  }
  return text;
}

DataTable steps_table(std::string name, const plan::Plan& plan, const std::vector<int>& numbers) {
  DataTable table{std::move(name), {"step", "action", "subject", "placement"}, {}};
  for (const int number : numbers) {
    const plan::Step& step = step_of(plan, number);
    table.rows.push_back(
        {step.n, words_of_key(step.action), subject_text(step.subject), placement_text(step)});
  }
  return table;
}

std::string lines_text(std::string_view title, const std::vector<std::string>& lines) {
  std::string text = lines.empty() ? "" : fmt::format("\n{}\n", title);
  for (const std::string& line : lines) text += "  " + one_line(line) + "\n";
  return text;
}

struct ConditionList {
  std::vector<CodedText> plan::Diff::* list;
  std::string_view key;
  std::string_view title;
  Severity severity;
};

constexpr auto kConditionLists = std::to_array<ConditionList>({
    {&plan::Diff::appeared, "appeared", "Conditions that appeared", Severity::Warning},
    {&plan::Diff::ended, "ended", "Conditions that ended", Severity::Note},
    {&plan::Diff::unconfirmed, "unconfirmed",
     "Conditions that the second snapshot cannot confirm or rule out", Severity::Warning},
});

std::string margin_change_text(const plan::Drift& drift) {
  const ClusterFigure* figure = find_by(kClusterFigures, drift.name, &ClusterFigure::key);
  const bool is_size = drift.name.ends_with("_bytes");
  const auto shown = [&](const Value& value) -> std::string {
    if (value.is_null()) return "unknown";
    if (const bool* holds = value.get<bool>()) return *holds ? "yes" : "no";
    if (const auto* factor = value.get<double>()) return fmt::format("{}", *factor);
    return is_size ? size_text(number_in(value)) : value_text(value);
  };
  std::string text =
      fmt::format("{}: {} -> {}", figure == nullptr ? std::string_view(drift.name) : figure->words,
                  shown(drift.planned), shown(drift.found));
  const auto before = static_cast<double>(number_in(drift.planned));
  if (is_size && before > 0 && !drift.found.is_null())
    text += fmt::format(" ({:+.1f} %)",
                        100 * (static_cast<double>(number_in(drift.found)) / before - 1));
  return text;
}

/// An offline Ganeti node reports no sizes, so they only seem to change.
std::vector<plan::Drift> real_changes(const plan::Diff& diff) {
  std::set<std::string> switched;
  for (const plan::Drift& one : diff.summary) {
    if (one.figure == "offline" && !diff.is_of_plans) switched.insert(one.name);
  }
  return filtered(diff.summary, [&](const plan::Drift& one) {
    return one.figure == "offline" || !switched.contains(one.name);
  });
}

Value step_value(const plan::Plan& plan, int number) {
  const plan::Step& step = step_of(plan, number);
  Value value = Value::map().set("step", step.n).set("action", step.action);
  value.set("kind", step.subject.kind).set("name", step.subject.name);
  set_if(value, "from", step.from);
  set_if(value, "to", step.to);
  return value;
}

}  // namespace

std::string diff_to_text(const plan::Diff& diff, const plan::Plan& first,
                         const plan::Plan& second) {
  std::string text;
  if (diff.is_empty() || diff.is_of_plans) text = diff_summary(diff) + ".\n";
  if (diff.is_empty()) return text;
  if (diff.is_of_plans && first.score && second.score) {
    text += fmt::format("Score: {} -> {} in the first plan, {} -> {} in the second.\n",
                        score_text(first.score->before), score_text(first.score->after),
                        score_text(second.score->before), score_text(second.score->after));
  }
  for (const ConditionList& one : kConditionLists)
    text += lines_text(one.title, mapped(diff.*one.list, &CodedText::text));
  text += lines_text("Data and reserves", mapped(diff.margins, margin_change_text));
  text += drifts_text("Objects that were added, removed, moved or resized", diff.objects);
  text += steps_text("Steps only in the first plan", first, diff.gone);
  text += steps_text("Steps only in the second plan", second, diff.added);
  text += lines_text("Messages only in the first plan", diff.said_before);
  text += lines_text("Messages only in the second plan", diff.said_now);
  text += drifts_text(diff.is_of_plans ? "Differences in the initial state" : "Differences",
                      real_changes(diff), "before");
  text += outcomes_text(diff.summary_end);
  // The first part has no line above it.
  return text.starts_with('\n') ? text.substr(1) : text;
}

std::string diff_summary(const plan::Diff& diff) {
  if (diff.is_empty())
    return diff.is_of_plans
               ? "The plans are equivalent"
               : "The snapshots have the same conditions, placements and sizes of data";
  if (!diff.is_of_plans) return "The snapshots differ";
  return fmt::format("The plans differ: {} in both, {} only in the first, {} only in the second",
                     counted(diff.common, "step"), diff.gone.size(), diff.added.size());
}

Document diff_document(const plan::Diff& diff, const plan::Plan& first, const plan::Plan& second) {
  Document document;
  document.tool = "hplan";
  if (diff.is_of_plans && first.score && second.score) {
    const auto way = [](const plan::Score& score) {
      return fmt::format("{} → {}", score_text(score.before), score_text(score.after));
    };
    document.summary.set("score_of_the_first_plan", way(*first.score))
        .set("score_of_the_second_plan", way(*second.score));
  }
  for (const ConditionList& one : kConditionLists) {
    for (const CodedText& condition : diff.*one.list)
      document.findings.push_back(
          {one.severity, condition.code, fmt::format("{}: {}", one.key, condition.text)});
  }
  for (const plan::Drift& drift : diff.margins)
    document.findings.push_back({Severity::Note, drift.name, margin_change_text(drift)});
  for (const std::string& said : diff.said_before)
    document.findings.push_back({Severity::Note, "only in the first plan", said});
  for (const std::string& said : diff.said_now)
    document.findings.push_back({Severity::Warning, "only in the second plan", said});
  const std::string_view begin =
      diff.is_of_plans ? "differences_in_the_initial_state" : "differences";
  document.tables = {drift_table("changed_objects", diff.objects),
                     steps_table("steps_only_in_the_first_plan", first, diff.gone),
                     steps_table("steps_only_in_the_second_plan", second, diff.added),
                     drift_table(std::string(begin), real_changes(diff)),
                     drift_table("differences_in_the_final_state", diff.summary_end)};
  return document;
}

std::string diff_to_json(const plan::Diff& diff, const plan::Plan& first,
                         const plan::Plan& second) {
  Value document = Value::map();
  document.set("kind", "report").set("format", "ballast-diff").set("version", 1);
  document.set("of", diff.is_of_plans ? "plans" : "snapshots").set("same", diff.is_empty());
  document.set("objects", list_of(diff.objects, drift_value));
  document.set("summary", list_of(diff.summary, drift_value));
  if (!diff.is_of_plans) {
    for (const ConditionList& one : kConditionLists) {
      document.set(one.key, value_list(diff.*one.list, [](const CodedText& condition) {
                     return ValueMap{{"code", condition.code}, {"text", condition.text}};
                   }));
    }
    document.set("margins", value_list(diff.margins, [](const plan::Drift& drift) {
                   return ValueMap{
                       {"name", drift.name}, {"before", drift.planned}, {"after", drift.found}};
                 }));
    return value_to_json(document);
  }
  const auto in = [](const plan::Plan& plan) {
    return [&plan](int number) { return step_value(plan, number); };
  };
  const auto text = [](const std::string& line) { return Value(line); };
  document.set("summary_end", list_of(diff.summary_end, drift_value));
  document.set("steps_in_both", diff.common);
  document.set("steps_gone", list_of(diff.gone, in(first)));
  document.set("steps_new", list_of(diff.added, in(second)));
  document.set("said_before", list_of(diff.said_before, text));
  document.set("said_now", list_of(diff.said_now, text));
  return value_to_json(document);
}

namespace {

/// Null if the plan does not make the check relevant.
const Check* worst_result(const Review& review, std::string_view code) {
  const Check* worst = nullptr;
  for (const Check& check : review.checks) {
    if (check.code == code && (worst == nullptr || check_level(check) > check_level(*worst)))
      worst = &check;
  }
  return worst;
}

/// Whether one of the `made` steps can be behind a danger. If the plan names no step, any can that
/// does more than keep the operator's records.
bool has_begun(const Check& danger, const plan::Plan& saved, const std::vector<int>& made) {
  std::vector<int> steps;
  for (const plan::Warning& warning : saved.warnings) {
    if (warning.code == danger.cause) append_all(steps, warning.steps);
  }
  for (const plan::Weakest& margin : saved.weakest) {
    if (!danger.moment.empty() && margin.step &&
        number_in(margin.left) < number_in(margin.required))
      steps.push_back(*margin.step);
  }
  return std::ranges::any_of(made, [&](int one) {
    return steps.empty() ? !only_keeps_records(saved, one) : contains(steps, one);
  });
}

}  // namespace

plan::Plan with_past_harm(const plan::Plan& saved, const std::vector<int>& made, plan::Plan rest) {
  for (const Check& check : review_of(saved).checks) {
    if (check_level(check) != Level::Unsafe || !has_begun(check, saved, made)) continue;
    rest.warnings.push_back(
        {"HARM_DONE",
         plan::Severity::Danger,
         "a step that has run was not safe: " + (check.moment.empty() ? check.text : check.moment),
         {},
         {}});
  }
  return rest;
}

Recheck::Recheck(const plan::Plan& saved, const PlanCheck& steps, const plan::Plan& rest,
                 StageProgress progress)
    : saved_(saved),
      steps_(steps),
      rest_(rest),
      progress_(progress),
      before_(review_of(saved)),
      now_(review_of(rest)),
      verdict_(lone_verdict(rest, now_)) {
  std::vector<std::string_view> codes;
  for (const Review* review : {&now_, &before_}) {
    for (const Check& check : review->checks) append_once(codes, check.code);
  }
  for (const std::string_view code : codes) {
    ChangedCheck change{code, Level::Safe, Level::Safe, ""};
    if (const Check* before = worst_result(before_, code)) change.before = check_level(*before);
    if (const Check* now = worst_result(now_, code)) {
      change.now = check_level(*now);
      change.text = now->text;
    }
    if (change.before != change.now) changes_.push_back(std::move(change));
  }
  warnings_ = filtered(rest.warnings, [&](const plan::Warning& warning) {
    // The report on the steps has its own lines for these.
    if (warning.code == "SYNC_UNKNOWN" || warning.code == "NO_LONGER" ||
        warning.code == "NOT_PLANNED")
      return false;
    return warning.severity == plan::Severity::Danger ||
           (warning.severity == plan::Severity::Warning &&
            !contains(saved.warnings, warning.code, &plan::Warning::code));
  });
  for (const CodedText& assumed : rest.assumptions) {
    if (has_trait(assumed.code, Trait::Rechecked))
      warnings_.push_back({assumed.code, plan::Severity::Note, assumed.text, {}, {}});
  }
}

bool Recheck::has_new_danger() const {
  const auto is_worse = [](const ChangedCheck& change) {
    return change.now >= Level::Unsafe && change.now > change.before;
  };
  // A check that was already unsafe can fail for one more reason.
  const auto is_new = [&](const plan::Warning& warning) {
    return warning.severity == plan::Severity::Danger &&
           !contains(saved_.warnings, warning.code, &plan::Warning::code);
  };
  // The remaining steps merely inherit a danger that the finished ones may have caused.
  const bool has_run = plan::has_operator(saved_.system) && !steps_.made.empty();
  return std::ranges::any_of(changes_, is_worse) ||
         ((now_.level >= Level::Unsafe || has_run) && std::ranges::any_of(warnings_, is_new));
}

std::string_view Recheck::stage_obstacle() const {
  if (progress_.state == StageProgress::State::Running)
    return "steps or commands are left, or a pod is away";
  if (progress_.state == StageProgress::State::Unknown)
    return "the inputs do not show how far the procedure has come";
  if (has_new_danger() || now_.level >= Level::Unsafe)
    return "the remaining stages are blocked or not safe";
  if (!steps_.holds()) return "the cluster differs from the plan";

  const auto is_worse = [](const ChangedCheck& change) { return change.now > change.before; };
  return std::ranges::any_of(changes_, is_worse) ? "a check has a worse result than in the plan"
                                                 : "";
}

bool Recheck::holds_up_stage() const {
  return progress_.applied < saved_.stages.size() && !stage_obstacle().empty();
}

std::string Recheck::stage_headline() const {
  constexpr std::array kStates{"is running", "has finished",
                               "is applied, but its progress is unknown"};
  const std::size_t applied = progress_.applied;
  std::string text = applied == 0
                         ? "No stage has started."
                         : fmt::format("Stage {} of {} {}.", applied, saved_.stages.size(),
                                       kStates.at(static_cast<std::size_t>(progress_.state)));
  if (applied == 0 && progress_.state == StageProgress::State::Unknown)
    text = "The cluster has its original spec, which a later stage restores.";
  if (applied == saved_.stages.size()) return text;

  const std::string_view obstacle = stage_obstacle();
  if (obstacle.empty()) return fmt::format("{} Stage {} may start.", text, applied + 1);
  return fmt::format("{} Do not start stage {}: {}.", text, applied + 1, obstacle);
}

std::string Recheck::headline() const {
  return saved_.stages.empty() ? steps_headline() : stage_headline() + " " + steps_headline();
}

std::string Recheck::steps_headline() const {
  std::string summary = check_summary(saved_, steps_);
  if (now_.level == Level::Unchanged) return summary;
  // These are the words of the verdict that follows.
  const std::string_view label = verdict_label(shown_level(now_));
  const std::string_view earlier = verdict_label(shown_level(before_));
  if (label != earlier)
    return fmt::format(R"({} The verdict is now "{}"; it was "{}".)", summary, label, earlier);
  // Valid steps must not read as a pass.
  if (now_.level >= Level::Unsafe) return fmt::format("The plan is still {}. {}", label, summary);
  return fmt::format(R"({} The verdict is still "{}"{}.)", summary, label,
                     now_.level == before_.level ? "" : ", but for another reason");
}

std::string Recheck::text() const {
  std::string text = headline() + "\n";
  if (rest_.goal) {
    text += "Goal: " + one_line(rest_.goal->text) + "\n";
    for (const RemarkLine& line : goal_lines(*rest_.goal))
      text += "  " + one_line(line.text) + "\n";
  }
  if (!verdict_.assessment.empty()) text += one_line(verdict_.assessment) + "\n";
  for (const std::string& detail : verdict_.details) text += one_line(detail) + "\n";

  const auto is_assumption = [](const plan::Warning& warning) {
    return warning.severity == plan::Severity::Note;
  };
  for (const plan::Warning& assumed : filtered(warnings_, is_assumption))
    text += fmt::format("Assumed: {} [{}]\n", one_line(assumed.text), assumed.code);

  text += check_details(saved_, steps_);
  if (!changes_.empty()) text += "\nChecks that have changed\n";
  for (const ChangedCheck& change : changes_) {
    text += fmt::format(
        "  {}: {} -> {}: {}\n", change.code, verdict_word(change.before), verdict_word(change.now),
        change.text.empty() ? "it does not apply to the remaining steps" : one_line(change.text));
  }

  const auto findings = filtered(warnings_, std::not_fn(is_assumption));
  if (!findings.empty())
    text += "\nDangers and new warnings, with the step numbers of hplan resume\n";
  for (const plan::Warning& warning : findings)
    text += "  " + one_line(warning_line(rest_.system, warning)) + "\n";
  return text;
}

std::string Recheck::json() const {
  Value document = check_value(saved_, steps_);
  document.set("verdict", verdict_word(now_.level))
      .set("saved_verdict", verdict_word(before_.level));
  // The key `checks` has the findings, so this is the same sentence as in the remaining plan.
  if (const std::string text = assessment_text(verdict_from(rest_, now_)); !text.empty())
    document.set("assessment", text);
  if (!saved_.stages.empty()) {
    constexpr std::array kStates{"running", "finished", "unknown"};
    document.set("stage", ValueMap{{"applied", progress_.applied},
                                   {"count", saved_.stages.size()},
                                   {"state", kStates.at(static_cast<std::size_t>(progress_.state))},
                                   {"next_may_start", progress_.applied < saved_.stages.size() &&
                                                          stage_obstacle().empty()}});
  }
  document.set("checks", checks_value(now_.checks));
  document.set("changed_checks", value_list(changes_, [](const ChangedCheck& change) {
                 return Value(ValueMap{{"code", change.code},
                                       {"from", verdict_word(change.before)},
                                       {"to", verdict_word(change.now)}});
               }));
  document.set("warnings", value_list(warnings_, [](const plan::Warning& warning) {
                 return Value(ValueMap{{"code", warning.code},
                                       {"severity", to_string(warning.severity)},
                                       {"text", warning.text}});
               }));
  return value_to_json(document);
}

Document Recheck::document() const {
  Document document = check_document(saved_, steps_);
  document.summary.set("verdict", verdict_word(now_.level));
  if (const std::string text = assessment_text(verdict_); !text.empty())
    document.summary.set("assessment", text);
  for (const plan::Warning& warning : warnings_) {
    document.findings.push_back(
        {warning.severity == plan::Severity::Danger ? Severity::Error : Severity::Warning,
         warning.code, warning.text});
  }
  if (rest_.goal) {
    const std::string edit = joined(goal_lines(*rest_.goal), " ", &RemarkLine::text);
    document.findings.push_back({.code = "goal", .text = rest_.goal->text, .action = edit});
  }
  DataTable table{"changed_checks", {"check", "from", "to", "result"}, {}};
  for (const ChangedCheck& change : changes_)
    table.rows.push_back(
        {change.code, verdict_word(change.before), verdict_word(change.now), change.text});
  document.tables.insert(document.tables.begin(), std::move(table));
  return document;
}

}  // namespace ballast::report
