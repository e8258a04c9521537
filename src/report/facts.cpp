// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/facts.hpp"

#include "ballast/core/collect.hpp"
#include "ballast/core/words.hpp"
#include "ballast/report/cause_words.hpp"
#include "ballast/report/checks.hpp"
#include "ballast/report/figures.hpp"
#include "ballast/report/words.hpp"
#include "review.hpp"
#include "sentences.hpp"
#include "systems/table.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::report {
namespace {

/// Targets; neighbours of one kind and group are told together: "pod a, b, c (storage)".
std::vector<std::string> target_texts(const std::vector<plan::Subject>& targets) {
  std::vector<plan::Subject> merged;
  for (const plan::Subject& target : targets) {
    if (!merged.empty() && merged.back().kind == target.kind &&
        merged.back().group == target.group) {
      merged.back().name += ", " + target.name;
    } else {
      merged.push_back(target);
    }
  }
  std::vector<std::string> texts;
  texts.reserve(merged.size());
  for (const plan::Subject& subject : merged) texts.push_back(subject_text(subject));
  return texts;
}

class FactList {
 public:
  void add(FactKind kind, const std::string& text) {
    if (!text.empty()) facts_.push_back({kind, one_line(text)});
  }
  std::vector<Fact> take() { return std::move(facts_); }

 private:
  std::vector<Fact> facts_;
};

void add_section(std::vector<Section>& sections, std::string_view title,
                 std::vector<std::string> lines) {
  if (!lines.empty()) sections.push_back({title, std::move(lines)});
}

std::vector<std::string> coded_lines(plan::System system,
                                     const std::vector<plan::CodedText>& texts) {
  std::vector<std::string> lines;
  lines.reserve(texts.size());
  for (const plan::CodedText& text : texts) lines.push_back(coded_text(system, text));
  return lines;
}

}  // namespace

std::vector<std::string> touched_texts(const plan::Step& step) {
  std::vector<plan::Subject> touched = {step.subject};
  touched.insert(touched.end(), step.targets.begin(), step.targets.end());
  return target_texts(touched);
}

std::vector<Fact> facts_of(const plan::Step& step) {
  FactList facts;
  for (const std::string& text : target_texts(step.targets)) facts.add(FactKind::Target, text);
  for (const plan::Change& change : step.changes) facts.add(FactKind::Change, change_text(change));
  facts.add(FactKind::Why, reason_text(step.reason));
  facts.add(FactKind::Detail, detail_text(step));
  for (const plan::Wait& wait : step.waits_for) {
    if (!is_named_wait(step) || &wait != &step.waits_for.front()) {
      facts.add(FactKind::Wait, wait_text(wait));
    } else if (wait.observed.is_string()) {
      facts.add(FactKind::Detail, value_text(wait.observed));
    }
  }
  facts.add(FactKind::Cost, cost_text(step.cost));
  for (std::string& text : unprotected_texts(step.unprotected))
    facts.add(FactKind::Unprotected, text);
  for (const plan::CodedText& risk : step.risks)
    facts.add(FactKind::Risk, risk.text.empty() ? risk.code : risk.text);
  for (const Value& substep : step.substeps) facts.add(FactKind::Substep, value_text(substep));
  return facts.take();
}

std::string_view word_of(FactKind kind) {
  switch (kind) {
    case FactKind::Target:
      return "also";
    case FactKind::Change:
      return "change";
    case FactKind::Why:
      return "why";
    case FactKind::Detail:
      return "detail";
    case FactKind::Substep:
      return "";
    case FactKind::Wait:
      return "waits for";
    case FactKind::Cost:
      return "cost";
    case FactKind::Unprotected:
      return "at risk";
    case FactKind::Risk:
      return "risk";
  }
  return "";
}

bool is_alarm(FactKind kind) { return kind == FactKind::Unprotected || kind == FactKind::Risk; }

std::string_view command_word(plan::System system, plan::CommandUse use) {
  return use == plan::CommandUse::Hand ? table_of(system).command_word : to_string(use);
}

std::vector<std::string> blocked_lines(const plan::Blocked& blocked) {
  std::vector<std::string> lines;
  if (!blocked.cycle.empty()) lines.push_back(deadlock_text(blocked));
  for (const RemarkLine& line : remedy_lines(blocked))
    lines.push_back((line.is_command ? "  " : "") + line.text);
  return lines;
}

std::vector<Section> sections_of(const plan::Plan& plan) {
  std::vector<Section> sections;
  std::vector<std::string> checks;
  for (const Judged& check : review_of(plan).checks) {
    // The verdict and the warnings already say why a check failed.
    std::string line = fmt::format("{}: {}", check.code, key_in_words(to_string(check.result)));
    if (check.result != CheckResult::Failed) line += ": " + check.text;
    if (const auto origin = check.origin())
      line += fmt::format(" ({} by the change)", origin_word(*origin));
    if (!check.needs.empty()) line += " (give " + check.needs + ")";
    append_once(checks, std::move(line));
  }
  add_section(sections, "Checks", std::move(checks));
  add_section(sections, "Not part of this plan", coded_lines(plan.system, plan.deferred));
  add_section(sections, "Later", coded_lines(plan.system, plan.later));
  std::vector<std::string> queues;
  for (const plan::Queue& queue : plan.queues) queues.push_back(queue_text(queue));
  add_section(sections, "Queues", std::move(queues));
  add_section(sections, "Assumptions", coded_lines(plan.system, plan.assumptions));
  add_section(sections, "Notes", coded_lines(plan.system, plan.notes));
  return sections;
}

std::vector<std::string> figure_lines(const plan::Plan& plan) {
  std::vector<std::string> lines = {"Result: " + std::string(outcome_text(plan.result))};
  if (!plan.steps.empty()) lines.push_back("Total: " + totals_text(plan));
  if (plan.score) {
    lines.push_back(fmt::format("Score: {} -> {}", score_text(plan.score->before),
                                score_text(plan.score->after)));
  }
  for (const plan::Weakest& weakest : plan.weakest)
    lines.push_back("Lowest margin " + weakest_text(weakest));
  if (plan.totals.peak) {
    const std::string peak = peak_text(*plan.totals.peak);
    if (!peak.empty()) lines.push_back("Peak: " + peak);
  }
  return lines;
}

std::vector<std::string> change_lines(const plan::Plan& plan) {
  std::vector<std::string> lines;
  for (const FigureSection& section : figure_sections(plan)) {
    for (const FigureRow& row : section.rows) {
      if (!row.is_changed()) continue;
      lines.push_back(fmt::format(
          "{}: {}{} -> {}", row.name, section.title == kPlainFigure ? "" : section.title + " ",
          figure_text(section.is_bytes, row.before), figure_text(section.is_bytes, row.after)));
    }
  }
  return lines;
}

}  // namespace ballast::report
