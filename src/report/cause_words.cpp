// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/cause_words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "ballast/report/words.hpp"

namespace ballast::report {
namespace {

/// The text of a TiDB block is only its code, so the unmet requirement is the cause.
bool states_requirement(const plan::Plan& plan, const plan::Blocked& blocked) {
  return plan.system == plan::System::Tidb && blocked.required.is_string() &&
         blocked.text.ends_with(": " + blocked.code);
}

}  // namespace

std::string after_subject(const std::string& text) {
  constexpr auto kVerbs =
      std::to_array<std::string_view>({"is ", "has ", "stays ", "cannot ", "would ", "does "});
  const auto starts = [&](std::string_view verb) { return text.starts_with(verb); };
  return (std::ranges::any_of(kVerbs, starts) ? " " : ": ") + text;
}

std::string cause_text(const plan::Plan& plan, const plan::Blocked& blocked) {
  plan::Blocked cause{
      blocked.step, blocked.code, blocked.text, blocked.subject, {}, {}, {}, {}, {}};
  // The headline names the cluster. If the plan has several, the text does.
  if (cause.subject.kind == "cluster" || cause.text.starts_with(cause.subject.name + " "))
    cause.subject = {};
  if (states_requirement(plan, blocked))
    cause.text = value_text(blocked.required) + ": " + blocked.code;
  if (cause.subject.kind == "instance") {
    const std::string when = cause.step ? fmt::format(" (step {})", *cause.step) : "";
    return cause.subject.name + when + after_subject(cause.text.empty() ? cause.code : cause.text);
  }
  // The verdict already says whether the operator or the planner stops.
  const std::string mark = ": " + blocked.code + ": ";
  if (const std::size_t at = cause.text.find(mark); at != std::string::npos) {
    cause.text = cause.text.substr(at + mark.size()) + ": " + blocked.code;
    if (cause.text.find(cause.subject.name) != std::string::npos) cause.subject = {};
  }
  const std::string text = blocked_text(cause);
  const bool lacks_code = plan.system == plan::System::Fdb && !blocked.text.empty();
  return lacks_code ? coded_text(plan.system, {blocked.code, text}) : text;
}

std::vector<std::string> cause_values(const plan::Plan& plan, const plan::Blocked& blocked) {
  std::vector<std::string> lines;
  const bool is_stated = states_requirement(plan, blocked);
  if (!blocked.required.is_null() && !is_stated)
    lines.push_back("Required: " + value_text(blocked.required));
  if (!blocked.observed.is_null()) lines.push_back("Found: " + value_text(blocked.observed));
  if (plan.system == plan::System::Tidb && blocked.code.starts_with("U-"))
    lines.emplace_back("The operator does not check this. --allow-unsafe shows what it would do.");
  return lines;
}

std::string remedy_text(const plan::Remedy& remedy) {
  const bool falls_short = remedy.text.find(" blocked by ") != std::string::npos;
  return (falls_short ? "Not enough by itself: " : "Fix: ") + remedy.text;
}

}  // namespace ballast::report
