// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/cause_words.hpp"

#include <fmt/format.h>

#include "ballast/core/shell.hpp"
#include "ballast/report/words.hpp"
#include "sentences.hpp"
#include "systems/findings.hpp"

namespace ballast::report {
namespace {

const std::string& cause_of(const plan::Blocked& blocked) {
  if (!blocked.cause.empty()) return blocked.cause;
  return blocked.text.empty() ? blocked.code : blocked.text;
}

/// The subject of a block, unless the headline or the cause names it.
plan::Subject unnamed_subject(const plan::Plan& plan, const plan::Blocked& blocked) {
  const bool is_only_cluster =
      blocked.subject.kind == "cluster" && plan.cluster.find("objects") == nullptr;
  const bool is_named = blocked.subject.kind != "instance" &&
                        cause_of(blocked).find(blocked.subject.name) != std::string::npos;
  return is_only_cluster || is_named ? plan::Subject{} : blocked.subject;
}

}  // namespace

std::string after_subject(const std::string& text) { return ": " + text; }

void check_completion(Findings& found) {
  const plan::Plan& plan = found.plan;
  if (plan.blocked.empty()) {
    if (plan.result == plan::Outcome::Blocked) found.fail("the goal is not reached");
    found.pass("the plan reaches its goal").is_implied = true;
    return;
  }
  const plan::Blocked& first = plan.blocked.front();
  const CodeRow* row = code_row(first.code);
  const plan::Subject subject = unnamed_subject(plan, first);
  const bool is_about_subject = subject.kind == "instance" || subject.kind == "process_group" ||
                                (subject.kind == "pod" && first.required != Value(first.cause));
  found.fail(is_unsafe_block(first) && row != nullptr && !row->clause.empty()
                 ? fmt::format("with this change, {}", row->clause)
                 : (is_about_subject ? subject.name + ": " : "") + first_clause(cause_of(first)));
}

std::string cause_text(const plan::Plan& plan, const plan::Blocked& blocked) {
  plan::Subject subject = unnamed_subject(plan, blocked);
  if (subject.kind == "instance") subject.kind.clear();
  std::string text = cause_of(blocked);
  if (!subject.name.empty()) text = subject_text(subject) + ": " + text;
  return has_operator(plan.system) && text != blocked.code
             ? fmt::format("{} [{}]", text, blocked.code)
             : text;
}

std::vector<std::string> cause_values(const plan::Plan& plan, const plan::Blocked& blocked) {
  std::vector<std::string> lines;
  if (!blocked.required.is_null() && blocked.required != Value(blocked.cause))
    lines.push_back("Required: " + value_text(blocked.required));
  if (!blocked.observed.is_null()) lines.push_back("Found: " + value_text(blocked.observed));
  if (has_operator(plan.system) && is_unsafe_block(blocked))
    lines.emplace_back("The operator does not check this. --allow-unsafe shows what it would do.");
  return lines;
}

std::vector<RemarkLine> remedy_lines(const plan::Blocked& blocked) {
  std::vector<RemarkLine> lines;
  for (const plan::Remedy& remedy : blocked.remedies) {
    lines.push_back({remedy_text(remedy)});
    for (const std::string& set : remedy.set) lines.push_back({"--set " + shell_word(set), true});
    for (const std::string& command : remedy.commands) lines.push_back({command, true});
  }
  return lines;
}

std::string remedy_text(const plan::Remedy& remedy) {
  return (remedy.blocked_by.empty() ? "Fix: " : "Not enough by itself: ") + remedy.text;
}

}  // namespace ballast::report
