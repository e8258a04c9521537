// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/survival.hpp"
#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/manifest.hpp"
#include "kube/object.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <cassert>
#include <fmt/format.h>

namespace ballast::operators {
namespace {

/// The gravest comes first.
std::vector<plan::Warning> losses_of(const SurvivalChange& change, const Survival& survival) {
  std::vector<plan::Warning> losses;
  const auto add = [&](const std::string& code, const std::string& text,
                       const std::string& advice) {
    losses.push_back({code,
                      report::severity_in_table(code),
                      fmt::format("{} survives the loss of {}. {}", change.title, text, advice),
                      {},
                      {"", change.component, ""}});
  };

  const auto host_advice = [&](const char* usual) {
    return survival.host_advice.empty() ? usual : survival.host_advice;
  };

  const Resilience& after = change.after;
  if (change.before.hosts > 0 && after.hosts == 0)
    add("W-SINGLE-HOST", "any host now, but not afterwards",
        host_advice("Keep enough pods on different hosts"));
  if (change.before.survives_zone_loss() == true && after.survives_zone_loss() == false)
    add(change.zone_code, "a zone now, but not afterwards: " + after.zone_loss.value_or(""),
        change.zone_advice);
  if (const auto promised = std::min(change.before.hosts, survival.hosts);
      after.hosts && after.hosts < promised)
    add(kSurvivalLost,
        fmt::format("{} now, but only of {} afterwards", counted(promised.value_or(0), "host"),
                    *after.hosts),
        host_advice("Keep enough pods and disk space on different hosts"));
  return losses;
}

bool may_hide_loss(const SurvivalChange& change, bool may_have_zones) {
  const auto is_open = [](std::optional<bool> before, std::optional<bool> after) {
    return before != false && after != true && !(before && after);
  };
  const auto survives_host = [](const Resilience& resilience) {
    return resilience.hosts ? std::optional(*resilience.hosts > 0) : std::nullopt;
  };
  return change.is_rearranged &&
         (is_open(survives_host(change.before), survives_host(change.after)) ||
          (may_have_zones &&
           is_open(change.before.survives_zone_loss(), change.after.survives_zone_loss())));
}

/// The gravest result of at least `level` whose cause `other` lacks. Null if there is none.
const report::Check* own_finding(const report::Review& review, const report::Review& other,
                                 report::Level level) {
  const report::Check* gravest = nullptr;
  for (const report::Check& check : review.by_cause) {
    const report::Level own = report::check_level(check);
    const auto is_same = [&](const report::Check& known) {
      return known.code == check.code && known.cause == check.cause &&
             report::check_level(known) >= own;
    };
    if (own >= level && std::ranges::none_of(other.by_cause, is_same) &&
        (gravest == nullptr || own > report::check_level(*gravest)))
      gravest = &check;
  }
  return gravest;
}

}  // namespace

std::vector<plan::Warning> lost_survivals(const Survival& survival) {
  std::vector<plan::Warning> warnings;
  for (const SurvivalChange& change : survival.changes) {
    for (const plan::Warning& loss : losses_of(change, survival)) {
      const auto covers = [&](const plan::Warning& known) {
        return known.subject == loss.subject && known.severity == loss.severity;
      };
      if (std::ranges::none_of(warnings, covers)) warnings.push_back(loss);
    }
  }
  return warnings;
}

void judge_survival(const Survival& survival, plan::Plan& plan) {
  // A block leaves the change half done, and only a danger adds to that.
  append_all(plan.warnings, filtered(lost_survivals(survival), [&](const plan::Warning& warning) {
               return plan.blocked.empty() || warning.severity == plan::Severity::Danger;
             }));
  add_open_survival(survival, plan);
}

void add_open_survival(const Survival& survival, plan::Plan& plan) {
  // Other checks ask for the state, and for the nodes if pods start.
  const bool is_asked_for = survival.has_nodes ? !survival.has_state : plan.totals.added > 0;
  const SurvivalChange* open = find_where(survival.changes, [&](const SurvivalChange& change) {
    return may_hide_loss(change, survival.has_zones || !survival.has_nodes);
  });
  if (open == nullptr || is_asked_for || !plan.blocked.empty()) return;
  plan.assumptions.push_back(
      {survival.has_nodes ? "A-SURVIVAL-PLACES" : "A-SURVIVAL",
       fmt::format("{} survives the same failures afterwards (the hosts or zones of some pods are "
                   "not known)",
                   open->title)});
}

void add_scheduler_choice(const std::string& finding, bool is_avoided, const std::string& advice,
                          plan::Plan& plan) {
  std::string text = fmt::format(
      "the result depends on the scheduler. Another choice of nodes {} this finding: {}{}{}",
      is_avoided ? "avoids" : "adds", finding, advice.empty() ? "" : ". ", advice);
  plan.warnings.push_back({kSchedulerChoice, plan::Severity::Warning, std::move(text), {}, {}});
  if (!contains(plan.assumptions, "A-SCHEDULER-CHOICE", &CodedText::code))
    plan.assumptions.push_back({"A-SCHEDULER-CHOICE", "the scheduler spreads the pods as planned"});
}

SpreadAdvice judge_placements(const Placements& placements, plan::Plan& plan) {
  if (placements.others.empty() || !plan.blocked.empty() ||
      contains(plan.warnings, kSchedulerChoice, &plan::Warning::code))
    return {};
  const report::Review planned = report::review_of(plan);
  const report::Level level = std::max(planned.level, report::Level::Unchecked);

  for (const kube::OtherPlacement& placement : placements.others) {
    assert(placement.strategy != 0);
    const plan::Plan other_plan = placements.plan_with(placement.strategy);
    const report::Review other = report::review_of(other_plan);
    const bool is_better = planned.level >= report::Level::Caution && other.level < planned.level;
    if (!is_better && other.level <= planned.level) continue;
    const report::Check* finding =
        is_better ? own_finding(planned, other, level) : own_finding(other, planned, level);
    if (finding == nullptr) continue;

    const plan::Warning* source =
        find_by((is_better ? plan : other_plan).warnings, finding->cause, &plan::Warning::code);
    const plan::Warning warning = source == nullptr ? plan::Warning() : *source;
    SpreadAdvice advice = placements.advice(placement, warning);
    add_scheduler_choice(source == nullptr ? finding->text : report::first_clause(warning.text),
                         is_better, advice.text, plan);
    return advice;
  }
  return {};
}

std::string spread_assignment(const std::string& path, const doc::Tree* given,
                              const std::string& key, const kube::Labels& labels) {
  using doc::Tree;
  Tree rule = Tree::map({{"topologyKey", kube::text(key)}});
  if (!labels.empty()) {
    rule.set("maxSkew", Tree::integer(1));
    rule.set("whenUnsatisfiable", kube::text("DoNotSchedule"));
    rule.set("labelSelector", Tree::map({{"matchLabels", kube::texts(labels)}}));
  }

  auto rules = filtered(items_of(given),
                        [&](const Tree& old) { return text_at(old, {"topologyKey"}) != key; });
  rules.push_back(std::move(rule));
  return path + "=" + doc::flow_text(Tree::list(std::move(rules)));
}

}  // namespace ballast::operators
