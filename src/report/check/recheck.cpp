// SPDX-License-Identifier: BSD-2-Clause
#include "recheck.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/report/plan_json.hpp"
#include "ballast/report/words.hpp"

namespace ballast::report {
namespace {

/// Null if the plan does not make the check relevant.
const Judged* worst_result(const Review& review, std::string_view code) {
  const Judged* worst = nullptr;
  for (const Judged& check : review.checks) {
    if (check.code == code && (worst == nullptr || check_level(check) > check_level(*worst)))
      worst = &check;
  }
  return worst;
}

}  // namespace

Recheck::Recheck(const plan::Plan& saved, const PlanCheck& steps, const plan::Plan& rest)
    : saved_(saved),
      steps_(steps),
      rest_(rest),
      before_(review_of(saved)),
      now_(review_of(rest)),
      verdict_(verdict_from(rest, now_)) {
  std::vector<std::string_view> codes;
  for (const Review* review : {&now_, &before_}) {
    for (const Judged& check : review->checks) append_once(codes, check.code);
  }
  for (const std::string_view code : codes) {
    ChangedCheck change{code, Level::Safe, Level::Safe, ""};
    if (const Judged* before = worst_result(before_, code)) change.before = check_level(*before);
    if (const Judged* now = worst_result(now_, code)) {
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
  return std::ranges::any_of(changes_, is_worse) ||
         (now_.level >= Level::Unsafe && std::ranges::any_of(warnings_, is_new));
}

std::string Recheck::headline() const {
  std::string summary = check_summary(saved_, steps_);
  if (now_.level == Level::Unchanged) return summary;
  return fmt::format("{} The verdict is {}.", summary,
                     now_.level == before_.level
                         ? fmt::format("still {}", verdict_word(now_.level))
                         : fmt::format("now {}; it was {}", verdict_word(now_.level),
                                       verdict_word(before_.level)));
}

std::string Recheck::text() const {
  std::string text = headline() + "\n";
  if (!verdict_.assessment.empty()) text += one_line(verdict_.assessment) + "\n";
  for (const std::string& detail : verdict_.details) text += one_line(detail) + "\n";
  text += check_details(saved_, steps_);
  if (!changes_.empty()) text += "\nChecks that have changed\n";
  for (const ChangedCheck& change : changes_) {
    text += fmt::format("  {}: {} -> {}: {}\n", change.code, verdict_word(change.before),
                        verdict_word(change.now),
                        change.text.empty() ? "it no longer applies" : one_line(change.text));
  }
  if (!warnings_.empty())
    text += "\nDangers and new warnings, with the step numbers of hplan resume\n";
  for (const plan::Warning& warning : warnings_)
    text += "  " + one_line(warning_line(rest_.system, warning)) + "\n";
  return text;
}

std::string Recheck::json() const {
  Value document = check_value(saved_, steps_);
  document.set("verdict", verdict_word(now_.level))
      .set("saved_verdict", verdict_word(before_.level));
  if (const std::string text = assessment_text(verdict_); !text.empty())
    document.set("assessment", text);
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
  DataTable table{"changed_checks", {"check", "from", "to", "result"}, {}};
  for (const ChangedCheck& change : changes_)
    table.rows.push_back(
        {change.code, verdict_word(change.before), verdict_word(change.now), change.text});
  document.tables.insert(document.tables.begin(), std::move(table));
  return document;
}

}  // namespace ballast::report
