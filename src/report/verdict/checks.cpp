// SPDX-License-Identifier: BSD-2-Clause
// Combines what the steps and margins show with what the codes of a plan mean for each check.

#include <algorithm>
#include <array>
#include <tuple>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "report/number_runs.hpp"
#include "report/text/summary.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

constexpr auto kGeneralChecks =
    std::to_array<CheckRow>({{"input", "the input"}, {"other", "an unknown finding"}});

/// A code that occurs in the plan.
struct Mention {
  std::string_view code;
  std::string_view text;
  CodeRow row;
  bool is_danger = false;
  bool is_block = false;
  bool has_steps = false;
  std::string_view rule{};
};

bool is_failure(Effect effect) {
  return effect == Effect::Fails || effect == Effect::Existing || effect == Effect::Worsens;
}

bool is_missing_evidence(Effect effect) {
  return effect == Effect::Assumes || effect == Effect::Denied || effect == Effect::Lacks;
}

/// A danger always fails a check, even if no table knows it.
CodeRow code_row_of(std::string_view code, plan::Severity severity, const plan::Plan& plan) {
  const SystemTable& table = table_of(plan.system);
  const CodeRow* known = code_row(code);
  CodeRow row = known == nullptr ? CodeRow{} : *known;
  if (row.effect == Effect::FailsIfDanger) {
    if (severity == plan::Severity::Danger) {
      row.effect = Effect::Fails;
    } else {
      // Without the differences, the plan does not show whether the edit touches the field.
      row = plan.differences
                ? CodeRow{}
                : CodeRow{Effect::Unchecked, row.checks, split(row.clause, '|').front(), ""};
    }
  }
  if (severity == plan::Severity::Danger && !is_failure(row.effect))
    row = {Effect::Fails, "other", "", ""};
  const auto has_check = [&](std::string_view check) {
    return contains(table.checks, check, &CheckRow::code) || check == "input";
  };
  const bool counts_always = is_failure(row.effect) || is_always_open(row.effect);
  if (counts_always && std::ranges::none_of(split(row.checks, ' '), has_check))
    row.checks = table.other_check;
  return row;
}

std::vector<Mention> mentions_in(const plan::Plan& plan) {
  std::vector<Mention> mentions;
  std::set<std::tuple<std::string_view, plan::Severity, bool, std::string_view>> seen;
  const auto add = [&](std::string_view code, std::string_view text, plan::Severity severity,
                       bool is_block = false, bool has_steps = false, std::string_view rule = "") {
    if (!seen.emplace(code, severity, has_steps, rule).second) return;
    mentions.push_back({code, text.empty() ? code : text, code_row_of(code, severity, plan),
                        severity == plan::Severity::Danger, is_block, has_steps, rule});
  };

  for (const plan::Warning& warning : plan.warnings) {
    const bool is_block = contains(plan.blocked, warning.code, &plan::Blocked::code) &&
                          !has_trait(warning.code, Trait::OwnHarm);
    add(warning.code, warning.text, warning.severity, is_block, !warning.steps.empty(),
        warning.rule);
  }
  for (const plan::Blocked& block : plan.blocked)
    add(block.code, block.text, plan::Severity::Note, true);
  for (const CodedText& text : plan.assumptions) add(text.code, text.text, plan::Severity::Note);
  for (const CodedText& note : plan.notes) {
    // A note may share its code with a warning, but it fails no check.
    if (const CodeRow* row = code_row(note.code); row != nullptr && !is_failure(row->effect))
      add(note.code, note.text, plan::Severity::Note);
  }
  for (const plan::Step& step : plan.steps) {
    for (const CodedText& risk : step.risks) {
      // Only plans of release 0.1.0 have a tier move that removes the instance.
      add(risk.code, risk.text,
          risk.code == "REMOVED" ? plan::Severity::Danger : plan::Severity::Note);
    }
  }
  // A check is confirmed before it is doubted, and the cause of a missing input comes last.
  std::ranges::stable_sort(mentions, {}, [](const Mention& one) {
    return std::pair(one.row.effect != Effect::Confirms,
                     one.row.effect == Effect::Denied || one.row.effect == Effect::Lacks);
  });
  return mentions;
}

/// The clause of the plan's note that cures `code`. Empty if it has none.
std::string_view cure_of(const plan::Plan& plan, std::string_view code) {
  for (const CodedText& note : plan.notes) {
    const CodeRow* row = code_row(note.code);
    if (row != nullptr && row->effect == Effect::Cures && contains(split(row->checks, ' '), code))
      return row->clause;
  }
  return "";
}

void add_failure(const Mention& mention, Findings& found) {
  const auto clauses = split(mention.row.clause, '|');
  const std::string_view clause = clauses.empty()     ? ""
                                  : mention.is_danger ? clauses.back()
                                                      : clauses.front();
  Check& check =
      found.fail(clause.empty() ? first_clause(std::string(mention.text)) : std::string(clause));
  check.is_danger = mention.is_danger;
  check.is_implied = mention.is_block;
  check.cause = mention.code;
  check.rule = mention.rule;
  // To stop a process of a database that is already in danger adds to that danger.
  const auto stops = [](const plan::Step& step) {
    return is_kind(step.action, ActionKind::Disruptive);
  };
  const bool is_existing = mention.row.effect == Effect::Existing && !mention.has_steps;
  check.is_worsened =
      mention.row.effect == Effect::Worsens ||
      (is_existing && mention.is_danger && std::ranges::any_of(found.plan.steps, stops));
  check.is_preexisting = is_existing && !check.is_worsened;
  if (check.is_preexisting && !check.is_danger) check.cure = cure_of(found.plan, mention.code);
}

/// The option with which an entry of the column `needs` ends; empty if it has none.
std::string_view option_in(std::string_view input) {
  return input.substr(std::min(input.rfind("--"), input.size()));
}

void apply_mention(const Mention& mention, Findings& found, Review& review) {
  const CodeRow& row = mention.row;
  const auto leave_open = [&](std::string_view clause) {
    found.unknown(row.needs, clause);
    found.results.back().cause = mention.code;
    found.results.back().rule = mention.rule;
    found.results.back().lacks_input =
        is_missing_evidence(row.effect) || row.effect == Effect::Unseen;
  };
  if (row.effect == Effect::Premise) return;
  if (is_failure(row.effect)) return add_failure(mention, found);
  if (is_always_open(row.effect)) return leave_open(row.clause);
  if (row.effect == Effect::Doubts && contains(split(row.checks, ' '), found.code()))
    return leave_open(row.clause);
  // The other effects concern only checks that the steps make relevant.
  if (found.results.empty()) return;
  if (row.effect == Effect::Doubts) return leave_open("");
  const bool is_of_status = row.checks == "database" || row.checks == "replication";
  if (is_of_status && std::ranges::all_of(found.results, &Check::needs_no_status)) return;
  const auto asks = [](const Check& check) { return !check.inputs.empty(); };
  if (row.effect == Effect::Lacks) {
    std::erase_if(found.results, [&](const Check& check) {
      return contains(check.inputs, row.needs) || contains(check.inputs, option_in(row.needs));
    });
  } else if (row.effect != Effect::Assumes) {
    std::erase_if(found.results, asks);
  } else if (!row.needs.empty() || std::ranges::any_of(found.results, asks)) {
    // If the verdict asks for no input, only the assumption says what the given input lacks.
    review.reported.insert(mention.code);
  }
  if (row.effect != Effect::Confirms) {
    leave_open(row.clause);
    found.results.back().is_denied = row.effect == Effect::Denied;
  } else if (!contains(found.results, CheckResult::Passed, &Check::result)) {
    found.pass(std::string(row.clause));
  }
}

/// Null if the plan has none. A premise does not explain inputs that are doubtful or incomplete.
const Mention* premise_in(const std::vector<Mention>& mentions) {
  const auto effect = [](const Mention& one) { return one.row.effect; };
  if (contains(mentions, Effect::Doubts, effect) || contains(mentions, Effect::Lacks, effect))
    return nullptr;
  return find_by(mentions, Effect::Premise, effect);
}

/// A premise stands for missing evidence, but not for a particular doubt, which has its own clause.
void apply_premise(const Mention& premise, const CheckRow& row, Findings& found) {
  const bool is_covered = contains(split(premise.row.checks, ' '), row.code);
  for (Check& one : found.results) {
    if (one.result != CheckResult::NotChecked) continue;
    one.is_premised = is_covered && (one.is_denied || one.is_whole);
    one.inputs.clear();
  }
}

/// A problem counts as cured only if nothing else keeps its check from passing.
void apply_cures(Findings& found) {
  const auto is_curable = [](const Check& one) { return !one.cure.empty(); };
  const Check* cured = find_where(found.results, is_curable);
  if (cured == nullptr || !std::ranges::all_of(found.results, [&](const Check& one) {
        return is_curable(one) || one.result == CheckResult::Passed;
      }))
    return;
  std::string clause(cured->cure);
  found.results.clear();
  found.cure(std::move(clause));
}

/// Appends the distinct results of one check. It has passed only if it has no other result.
void settle(std::vector<Check> results, std::vector<Check>& checks) {
  const auto has_passed = [](const Check& check) { return check.result == CheckResult::Passed; };
  if (!std::ranges::all_of(results, has_passed)) std::erase_if(results, has_passed);
  for (Check& result : results) {
    Check* same = find_where(checks, [&](const Check& check) {
      return std::tie(check.code, check.result, check.text, check.is_danger) ==
             std::tie(result.code, result.result, result.text, result.is_danger);
    });
    if (same == nullptr) {
      checks.push_back(std::move(result));
      continue;
    }
    // A failure is inherited only if all its causes are, but one cure makes a pass a cure.
    same->is_preexisting = has_passed(result) ? same->is_preexisting || result.is_preexisting
                                              : same->is_preexisting && result.is_preexisting;
    // Equal wording must not let a premise cover a result that it does not stand for.
    same->is_premised = same->is_premised && result.is_premised;
    same->lacks_input = same->lacks_input || result.lacks_input;
    merge_inputs(same->inputs, result.inputs);
    same->needs = joined(same->inputs, " and ");
  }
}

/// Any input that another check lacks could show a reason for which the operator never finishes.
void doubt_completion(const SystemTable& table, std::vector<Check>& checks) {
  Check* completion = find_by(checks, kCompletion, &Check::code);
  const Check* open = find_where(checks, [](const Check& check) { return !check.needs.empty(); });
  if (open == nullptr)
    open = find_where(checks, [](const Check& one) { return one.is_denied || one.is_premised; });
  if (completion == nullptr || completion->result != CheckResult::Passed || open == nullptr) return;
  *completion = {kCompletion, CheckResult::NotChecked, std::string(table.checks.front().subject),
                 open->needs};
  completion->is_implied = true;
  completion->is_premised = open->is_premised;
}

/// Without the inputs for scheduling, the simulation starts every pod, which may not happen.
void doubt_started_pods(const SystemTable& table, std::vector<Check>& checks) {
  const Check* open = find_where(checks, [](const Check& one) {
    return one.code == "scheduling" && (!one.needs.empty() || one.is_denied);
  });
  // A premise already states that the pods are assumed to fit.
  if (open == nullptr || open->is_premised) return;

  for (Check& check : checks) {
    const CheckRow* row = find_by(table.checks, check.code, &CheckRow::code);
    // review_of() withdraws a cure, so that the existing problem is reported.
    if (row == nullptr || !row->needs_scheduling || check.result != CheckResult::Passed ||
        check.needs_no_status || check.origin() == Origin::Cured)
      continue;
    std::string clause = check.is_implied ? "" : check.text;
    check = {row->code, CheckResult::NotChecked, std::string(row->subject), open->needs};
    check.is_implied = true;
    check.if_scheduled = std::move(clause);
  }
}

Review reviewed(const plan::Plan& plan, bool counts_cures) {
  Review review;
  const std::vector<Mention> mentions = mentions_in(plan);
  const Mention* premise = premise_in(mentions);
  if (premise != nullptr) review.premise = first_clause(std::string(premise->text));
  for (const Mention& one : mentions) {
    if (premise != nullptr &&
        (one.row.effect == Effect::Assumes || contains(split(premise->row.clause, ' '), one.code)))
      review.premised.insert(one.code);
  }
  for (const auto rows :
       {table_of(plan.system).checks, std::span<const CheckRow>(kGeneralChecks)}) {
    for (const CheckRow& row : rows) {
      Findings found(plan, row);
      if (row.assess != nullptr) row.assess(found);
      // Without steps there is nothing to vouch for.
      std::erase_if(found.results, [&](const Check& check) {
        return plan.steps.empty() && check.result == CheckResult::Passed;
      });
      for (const Mention& mention : mentions) {
        if (affects(mention.row, plan.system, row.code)) apply_mention(mention, found, review);
      }
      if (premise != nullptr) apply_premise(*premise, row, found);
      if (counts_cures) apply_cures(found);
      for (Check& one : found.results) one.needs = joined(one.inputs, " and ");
      append_all(review.by_cause, found.results);
      settle(std::move(found.results), review.checks);
      append_all(review.side_effects, found.side_effects);
    }
  }
  doubt_started_pods(table_of(plan.system), review.checks);
  if (has_operator(plan.system)) doubt_completion(table_of(plan.system), review.checks);
  review.level = level_from(plan, review.checks);
  if (premise != nullptr && review.level == Level::Safe) review.level = Level::NoDanger;
  return review;
}

/// The findings that were added to a whole procedure, such as a wrong checksum.
std::vector<Mention> mentions_outside_stages(const plan::Plan& procedure) {
  std::set<std::string_view> codes;
  for (const plan::Plan& stage : procedure.stages) {
    for (const Mention& mention : mentions_in(stage)) codes.insert(mention.code);
  }
  return filtered(mentions_in(procedure),
                  [&](const Mention& mention) { return !codes.contains(mention.code); });
}

/// Names every stage that has the finding, so that the verdict states it only once.
std::string stage_suffix(std::span<const Review> stages, const Check& finding) {
  const auto is_same = [&](const Check& check) {
    return std::tie(check.code, check.result, check.text, check.is_preexisting) ==
           std::tie(finding.code, finding.result, finding.text, finding.is_preexisting);
  };
  std::vector<int> numbers;
  for (std::size_t i = 0; i < stages.size(); ++i) {
    if (std::ranges::any_of(stages[i].checks, is_same)) numbers.push_back(static_cast<int>(i) + 1);
  }
  return fmt::format(" ({})", number_runs("stage", numbers));
}

/// Each stage is judged alone, so that a later one can neither confirm nor cure an earlier one.
Review reviewed_in_stages(const plan::Plan& procedure) {
  Review review;
  std::vector<Check> results;
  const std::vector<Review> stages =
      mapped(procedure.stages, [](const plan::Plan& stage) { return review_of(stage); });
  for (const Review& own : stages) {
    for (Check check : own.checks) {
      const std::string suffix = stage_suffix(stages, check);
      if (check.result != CheckResult::NotChecked && !check.is_preexisting) check.text += suffix;
      if (!check.moment.empty()) check.moment += suffix;
      if (!check.brief.empty()) check.brief += suffix;
      // What one stage passes, such as "no pod is restarted", need not be true of the others.
      if (check.result == CheckResult::Passed) check.is_implied = true;
      if (check.if_scheduled) check.if_scheduled = "";
      results.push_back(std::move(check));
    }
    append_all(review.by_cause, own.by_cause);
    if (review.premise.empty()) review.premise = own.premise;
    review.level = std::max(review.level, own.level);
  }

  const std::vector<Mention> mentions = mentions_outside_stages(procedure);
  for (const auto rows :
       {table_of(procedure.system).checks, std::span<const CheckRow>(kGeneralChecks)}) {
    for (const CheckRow& row : rows) {
      Findings found(procedure, row);
      found.results = filtered(results, [&](const Check& check) { return check.code == row.code; });
      for (const Mention& mention : mentions) {
        if (affects(mention.row, procedure.system, row.code)) apply_mention(mention, found, review);
      }
      settle(std::move(found.results), review.checks);
    }
  }
  review.level = std::max(review.level, level_from(procedure, review.checks));
  return review;
}

}  // namespace

void merge_inputs(std::vector<std::string_view>& inputs, std::span<const std::string_view> more) {
  for (const std::string_view input : more) {
    if (!contains(inputs, input, option_in)) append_once(inputs, input);
  }
}

Review review_of(const plan::Plan& plan) {
  if (!plan.stages.empty()) return reviewed_in_stages(plan);
  Review review = reviewed(plan, true);
  // A problem is cured only if the operator is known to finish.
  const auto is_cured = [](const Check& check) { return check.origin() == Origin::Cured; };
  const Check* completion = find_by(review.checks, kCompletion, &Check::code);
  if (completion != nullptr && completion->result == CheckResult::NotChecked &&
      std::ranges::any_of(review.checks, is_cured))
    return reviewed(plan, false);
  return review;
}

Level shown_level(const Review& review) {
  const auto is_for_review = [](const Check& check) {
    if (check.result != CheckResult::NotChecked) return check.result == CheckResult::Failed;
    if (has_effect(check.cause, Effect::Doubts)) return true;
    return !check.lacks_input && check.inputs.empty() && !check.is_premised && !check.is_implied;
  };
  const bool lacks_only_inputs =
      review.level == Level::Unchecked && std::ranges::none_of(review.checks, is_for_review);
  return lacks_only_inputs ? Level::NoDanger : review.level;
}

bool is_harmful_block(const plan::Plan& plan, const plan::Blocked& blocked) {
  const auto adds_pods = [](const plan::Difference& one) {
    return one.change.path.ends_with(".replicas") &&
           number_in(one.change.to) > number_in(one.change.from);
  };
  // A new pod that stays Pending takes nothing from those that run.
  const bool is_scale_out = plan.differences && !plan.differences->empty() &&
                            std::ranges::all_of(*plan.differences, adds_pods);
  return is_unsafe_block(blocked) && !(blocked.code == "U-CAPACITY" && is_scale_out);
}

bool stops_early(const plan::Plan& plan) {
  return std::ranges::any_of(plan.blocked, [](const auto& one) { return one.gate != kGoalGate; });
}

bool is_rejected(Level level, cli::FailOn fail_on) {
  if (fail_on == cli::FailOn::Never) return false;
  return level >= (fail_on == cli::FailOn::Danger ? Level::Unsafe : Level::Unchecked);
}

bool may_start(const plan::Plan& plan, const Review& review, cli::FailOn fail_on) {
  if (!is_rejected(review.level, fail_on)) return true;

  // The other actions take a node or a disk out of service, which needs the whole plan.
  // But a shortage that hsqueeze reports is in another node group than the nodes it powers off.
  const bool is_block_elsewhere =
      !plan.blocked.empty() && std::ranges::all_of(plan.blocked, [](const plan::Blocked& one) {
        return one.code == "NOT_ENOUGH_CAPACITY";
      });
  const auto only_gains = [&](const plan::Step& step) {
    return is_instance_move(step) || step.action == "power_on" ||
           (step.action == "power_off" && is_block_elsewhere);
  };
  return fail_on == cli::FailOn::Danger && plan.system == plan::System::Ganeti &&
         std::ranges::all_of(plan.steps, only_gains) &&
         !contains(review.checks, Level::Unsafe, check_level);
}

bool is_optional(const Check& check) {
  return check.result == CheckResult::NotChecked &&
         severity_in_table(check.cause) == plan::Severity::Note;
}

bool needs_attention(const plan::Plan& plan, const Review& review) {
  const auto is_finding = [](const Check& check) {
    return check_level(check) > Level::NoDanger && !is_optional(check);
  };
  // With one of these, "nothing to do" is not what the edit was meant to do.
  const auto is_unmet = [](const plan::Warning& one) {
    return has_effect(one.code, Effect::Unmet) || has_effect(one.code, Effect::FailsIfDanger);
  };
  // Without steps, no check needs the status of the database, but its absence can hide work.
  const auto hides_work = [](const CodedText& one) {
    const CodeRow* row = code_row(one.code);
    return row != nullptr && row->effect == Effect::Denied && row->checks == "database" &&
           row->severity != plan::Severity::Note;
  };
  return plan.result != plan::Outcome::NoChange || !plan.steps.empty() ||
         std::ranges::any_of(review.checks, is_finding) ||
         std::ranges::any_of(plan.warnings, is_unmet) ||
         std::ranges::any_of(plan.assumptions, hides_work) ||
         (plan.differences &&
          contains(*plan.differences, plan::Coverage::Reported, &plan::Difference::coverage));
}

std::string_view origin_word(Origin origin) {
  return std::to_array<std::string_view>({"introduced", "worsened", "inherited", "cured"})
      .at(static_cast<std::size_t>(origin));
}

Value checks_value(const std::vector<Check>& checks) {
  return value_list(checks, [](const Check& check) {
    Value item = Value::map();
    item.set("code", check.code).set("result", to_string(check.result)).set("text", check.text);
    if (!check.needs.empty()) item.set("needs", check.needs);
    if (check.is_danger) item.set("danger", true);
    if (check.origin() == Origin::Inherited) item.set("preexisting", true);
    if (const auto origin = check.origin()) item.set("origin", origin_word(*origin));
    return item;
  });
}

std::string_view to_string(CheckResult result) {
  return std::to_array<std::string_view>({"passed", "failed", "not_checked"})
      .at(static_cast<std::size_t>(result));
}

}  // namespace ballast::report
