// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/gate/acceptance.hpp"

#include <fmt/format.h>
#include <range/v3/range/conversion.hpp>
#include <range/v3/view/filter.hpp>
#include <range/v3/view/transform.hpp>

#include <algorithm>
#include <cctype>
#include <functional>
#include <tuple>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "fdb/checks/warnings.hpp"
#include "operators/engine/comparison.hpp"
#include "plan/changes.hpp"
#include "report/verdict/verdict.hpp"
#include "tidb/checks/rules.hpp"

namespace ballast::kubectl {
namespace {

using report::Level;

bool is_finding_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || contains(std::string_view("-_.:/"), c);
}

void add_block_findings(const plan::Plan& plan, std::vector<NamedFinding>& found) {
  for (const plan::Blocked& block : plan.blocked) {
    found.push_back({Level::Blocked, {block.code}});
    // An unsafe step is a danger, so it does not pass together with another block.
    const auto is_same = [&](const plan::Blocked& other) { return other.code == block.code; };
    if (!report::is_unsafe_block(block) || std::ranges::all_of(plan.blocked, is_same))
      found.back().names.emplace_back(report::verdict_word(Level::Blocked));
  }
}

void add_check_findings(const plan::Plan& plan, const report::Check& check,
                        std::vector<NamedFinding>& found) {
  const Level level = report::check_level(check);
  NamedFinding whole{
      level,
      {std::string(check.rule), std::string(check.cause),
       fmt::format("{}:{}", level == Level::Unchecked ? "unchecked" : "failed", check.code),
       std::string(report::verdict_word(level))}};
  std::erase(whole.names, "");
  const std::size_t before = found.size();
  if (check.code == "settings" && check.cause.empty()) {
    for (const plan::Difference& one : plan::differences_of(plan)) {
      if (one.coverage != plan::Coverage::Unchecked) continue;
      std::string name = "unchecked:" + one.change.path;
      std::erase(name, ']');
      std::ranges::replace_if(name, std::not_fn(is_finding_character), '.');
      std::vector<std::string>& names = found.emplace_back(whole).names;
      names.insert(names.begin(), std::move(name));
    }
  }
  if (found.size() == before) found.push_back(std::move(whole));
}

}  // namespace

std::vector<NamedFinding> named_findings(const plan::Plan& plan) {
  std::vector<NamedFinding> found;
  add_block_findings(plan, found);
  const report::Review review = report::review_of(plan);
  const auto is_finding = [&](const report::Check& check) {
    const Level level = report::check_level(check);
    const bool is_block =
        check.cause.empty()
            ? level == Level::Blocked && !plan.blocked.empty()
            : check.is_implied || engine::repeats_block(plan, check.cause, check.rule);
    return level >= Level::Unchecked && !is_block;
  };
  for (const report::Check& check : review.by_cause | ranges::views::filter(is_finding))
    add_check_findings(plan, check, found);
  // The plan's own verdict also accepts lesser findings, but never a danger.
  for (NamedFinding& one : found) {
    if (one.level < Level::Unsafe) one.names.emplace_back(report::verdict_word(review.level));
  }
  std::ranges::stable_sort(found, std::greater{}, &NamedFinding::level);
  return found;
}

bool mentions_finding(const plan::Plan& plan, const std::string& name) {
  return contains(plan.warnings, name, &plan::Warning::rule) ||
         contains(plan.warnings, name, &plan::Warning::code) ||
         contains(plan.assumptions, name, &CodedText::code);
}

std::string acceptance_hint(std::string_view name) {
  operators::Registry rules = operators::shared_rules();
  append_all(rules, fdb::own_rules());
  append_all(rules, tidb::own_rules());
  const auto name_of = [](const operators::ListedRule& rule) { return rule.about->name; };
  const operators::ListedRule* rule = find_by(rules, name, name_of);
  if (rule == nullptr) {
    const auto near = nearest(name, rules | ranges::views::transform(name_of) | ranges::to_vector);
    return near ? fmt::format(" (did you mean {}?)", *near) : "";
  }
  // Differences and assumptions do not carry the name of their rule.
  if (rule->judges_field) return " (write unchecked:PATH for this rule)";
  return rule->about->code.starts_with("A-")
             ? fmt::format(" (write {} for this rule)", rule->about->code)
             : "";
}

bool is_finding_name(const std::string& text) {
  return !text.empty() && text != "error" && std::ranges::all_of(text, is_finding_character);
}

}  // namespace ballast::kubectl
