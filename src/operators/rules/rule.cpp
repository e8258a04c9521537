// SPDX-License-Identifier: BSD-2-Clause
// How the findings of a rule reach a plan.
#include "operators/rules/rule.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <range/v3/algorithm/any_of.hpp>
#include <range/v3/view/filter.hpp>
#include <range/v3/view/indirect.hpp>
#include <range/v3/view/transform.hpp>
#include <utility>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "operators/rules/diff.hpp"

namespace ballast::operators {

const ConsequenceRow& consequence_row(Consequence consequence) {
  using enum plan::Severity;
  static constexpr auto kRows = std::to_array<ConsequenceRow>({
      {Consequence::Advice, Note, "N-ADVICE", "note"},
      {Consequence::Unknown, Warning, "W-UNVERIFIED", "not checked"},
      {Consequence::Degrades, Warning, "W-DEGRADES", "warning"},
      {Consequence::Rejected, Danger, "W-INVALID-TEMPLATE", "danger: Kubernetes rejects it"},
      {Consequence::DoesNotStart, Danger, "U-DOES-NOT-START", "danger: does not start"},
      {Consequence::Misread, Danger, "U-SETTING-MISREAD", "danger: misread"},
      {Consequence::Outage, Danger, "U-OUTAGE", "danger: outage"},
      {Consequence::DataLoss, Danger, "U-DATA-LOSS", "danger: data loss"},
  });
  const ConsequenceRow& row = kRows.at(static_cast<std::size_t>(consequence));
  assert(row.consequence == consequence);
  return row;
}

std::string_view needs_text(Needs needs) {
  return std::to_array<std::string_view>({"the manifests", "the database's status",
                                          "the operator's Deployment", "the nodes",
                                          "the StorageClasses"})
      .at(static_cast<std::size_t>(needs));
}

bool is_field_of(std::string_view patterns, std::string_view field) {
  return ranges::any_of(split(patterns, ' '), [&](std::string_view pattern) {
    return matches_glob(pattern, field) || matches_glob(std::string(pattern) + ".*", field);
  });
}

bool RuleInfo::covers(std::string_view field) const { return is_field_of(fields, field); }

std::string_view RuleInfo::code_in(plan::System system) const {
  if (system == plan::System::Fdb && !fdb_code.empty()) return fdb_code;
  return code.empty() ? consequence_row(consequence).code : code;
}

void RuleFindings::add(std::string text, std::vector<int> steps) {
  assert(!text.empty());
  list.push_back({std::string(rule.code_in(system)),
                  consequence_row(rule.consequence).severity,
                  std::move(text),
                  std::move(steps),
                  {"", subject, ""},
                  std::string(rule.name)});
}

void RuleFindings::add_possible(bool is_certain, std::string text, std::vector<int> steps) {
  add(std::move(text), std::move(steps));
  if (!is_certain) list.back().severity = std::min(list.back().severity, plan::Severity::Warning);
}

void RuleFindings::add_if(bool is_broken) {
  if (is_broken) add(std::string(rule.summary));
}

void RuleFindings::move_to(std::vector<plan::Warning>& warnings) {
  std::set<std::pair<std::string, std::string>> seen;
  for (plan::Warning& one : std::exchange(list, {})) {
    if (seen.emplace(one.subject.name, one.text).second) warnings.push_back(std::move(one));
  }
}

void file_findings(plan::Plan& plan) {
  for (const auto& [prefix, texts] : {std::pair("A-", &plan.assumptions), {"N-", &plan.notes}}) {
    const auto belongs = [start = prefix](const plan::Warning& one) {
      return !one.rule.empty() && one.code.starts_with(start);
    };
    for (const plan::Warning& one : plan.warnings | ranges::views::filter(belongs))
      append_once(*texts, {one.code, one.text});
    std::erase_if(plan.warnings, belongs);
  }
}

void adopt_findings(Baseline baseline, plan::Plan found, plan::Plan& plan) {
  file_findings(found);
  std::erase_if(found.warnings, [&](const plan::Warning& one) {
    const auto repeats = [&](const plan::Warning& known) {
      return known.text == one.text && known.severity >= one.severity;
    };
    return one.rule.empty() || ranges::any_of(plan.warnings, repeats) ||
           (baseline == Baseline::Proven && one.severity != plan::Severity::Danger);
  });
  append_all(plan.warnings, found.warnings);
  if (baseline == Baseline::Proven) return;
  for (const CodedText& text : found.assumptions) append_once(plan.assumptions, text);
  for (const CodedText& text : found.notes) append_once(plan.notes, text);
}

void claim_as_found(const RuleFindings& found, plan::Difference& difference) {
  assert(found.rule.consequence == Consequence::Unknown && found.rule.needs == Needs::Manifests);
  if (found.list.empty()) return claim(difference, found.coverage, found.reason);
  claim(difference, plan::Coverage::Unchecked, found.list.front().text);
}

void claim_by_rules(const Registry& rules, const RuleContext& context, std::string_view field,
                    plan::Difference& difference) {
  auto covering = rules | ranges::views::transform(&ListedRule::about) | ranges::views::indirect |
                  ranges::views::filter([&](const RuleInfo& rule) { return rule.covers(field); });
  for (const RuleInfo& rule : covering) {
    if (context.allows(rule)) continue;
    return claim(difference, plan::Coverage::Unchecked,
                 fmt::format("the inputs lack {}", needs_text(rule.needs)));
  }
  if (!covering.empty()) claim(difference, plan::Coverage::Planned);
}

}  // namespace ballast::operators
