// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/comparison.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "operators/engine/fixes.hpp"
#include "plan/changes.hpp"
#include "report/text/words.hpp"
#include "report/verdict/system_table.hpp"
#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <range/v3/range/conversion.hpp>
#include <range/v3/view/filter.hpp>

namespace ballast::engine {
namespace {

/// The kind of subject by which a saved plan marks the findings of a comparison.
constexpr const char* kRevisionKind = "revision";

/// The operator does not stop where only the planner does. This adds the dangers that follow such a
/// block, from a plan of the same input with --allow-unsafe.
void add_later_dangers(const plan::Plan& continued, plan::Plan& plan) {
  const auto is_new_danger = [&](const plan::Warning& warning) {
    const auto is_same = [&](const plan::Warning& known) {
      return known.code == warning.code && known.rule == warning.rule &&
             known.severity == warning.severity;
    };
    return warning.severity == plan::Severity::Danger &&
           !repeats_block(plan, warning.code, warning.rule) &&
           std::ranges::none_of(plan.warnings, is_same);
  };
  for (plan::Warning& danger :
       continued.warnings | ranges::views::filter(is_new_danger) | ranges::to_vector) {
    danger.steps.clear();  // The blocked plan lacks these steps.
    plan.warnings.push_back(std::move(danger));
  }
}

/// Likewise, this adds the blocks at which the operator does stop.
void add_later_blocks(const plan::Plan& continued, plan::Plan& plan) {
  for (const plan::Blocked& block : continued.blocked) {
    if (!contains(plan.blocked, block.code, &plan::Blocked::code))
      plan.blocked.emplace_back(block).step.reset();
  }
}

/// The assignments of the remedy that changes the fewest fields. Empty if no edit lifts a block.
std::vector<std::string> smallest_fix(const plan::Plan& plan) {
  // An assignment that starts with a plus adds a whole object.
  const auto size_of = [](const std::vector<std::string>& fix) {
    return std::tuple(fix.empty(), !fix.empty() && fix.front().starts_with('+'), fix.size());
  };
  std::vector<std::string> smallest;
  for (const plan::Blocked& block : plan.blocked) {
    for (const plan::Remedy& remedy : block.remedies) {
      if (size_of(remedy.set) < size_of(smallest)) smallest = remedy.set;
    }
  }
  return smallest;
}

/// A premise cannot stand for the capacity that the edit itself takes away.
void doubt_lower_capacity(plan::Plan& plan) {
  for (plan::Warning& note : plan.warnings) {
    if (note.code != "N-LESS-CAPACITY") continue;
    note.code = "W-LESS-CAPACITY";
    note.severity = plan::Severity::Warning;
    if (plan.system != plan::System::Fdb)
      append_once(plan.assumptions,
                  {"A-STORE-PLACEMENT", "every zone keeps enough stores for its replicas"});
  }
}

bool takes_capacity(const plan::Plan& plan, bool is_drain) {
  if (plan.steps.empty()) return false;
  const auto is_resource = [](const plan::Change& change) {
    constexpr std::array kKeys{"requests", "limits", "resources", "nodeSelector", "affinity"};
    return std::ranges::any_of(kKeys, [&](const char* key) { return change.path.contains(key); });
  };
  const plan::Totals& totals = plan.totals;
  return totals.added.value_or(0) > 0 || totals.replaced.value_or(0) > 0 ||
         (is_drain && totals.restarted.value_or(0) > 0) ||
         std::ranges::any_of(plan::changed_fields(plan), is_resource);
}

}  // namespace

bool repeats_block(const plan::Plan& plan, std::string_view code, std::string_view rule) {
  return rule.empty() && contains(plan.blocked, code, &plan::Blocked::code);
}

void add_premise(Premise premise, InputSet& inputs) {
  if (premise == Premise::WholeCluster) {
    inputs.assumptions.push_back(
        {kPremise,
         "each cluster is healthy, runs the base revision, and has enough node "
         "capacity and disk space (no cluster was read)"});
  }

  const auto is_denied = [](const CodedText& remark) {
    return report::has_trait(remark.code, report::Trait::Unread);
  };
  if (premise != Premise::WhatIsDenied || std::ranges::none_of(inputs.assumptions, is_denied))
    return;

  std::erase_if(inputs.assumptions,
                [](const CodedText& remark) { return remark.code == kNoDryRun; });
  append_once(inputs.assumptions,
              {kPremise,
               "what this account did not read is healthy and has enough capacity, and the API "
               "server accepts what the CRDs allow"});
}

void add_comparison(const Request& request, plan::Plan& plan) {
  std::vector<plan::Warning> findings = request.comparison.findings;
  for (plan::Warning& finding : findings) finding.subject.kind = kRevisionKind;
  if (request.saved != nullptr && !request.asks<Undo>()) {
    append_all(findings, filtered(request.saved->warnings, [](const plan::Warning& warning) {
                 return warning.subject.kind == kRevisionKind;
               }));
  }
  append_all(plan.warnings, findings);
  if (contains(plan.assumptions, kPremise, &CodedText::code)) doubt_lower_capacity(plan);

  const std::vector<std::string>& edits = request.comparison.edits;
  if (plan.result != plan::Outcome::NoChange || (edits.empty() && findings.empty())) return;
  const Value* name = plan.cluster.find("name");
  const std::string cluster = name != nullptr ? report::value_text(*name) : "the cluster";
  plan.result = plan::Outcome::Changes;
  plan.headline = edits.empty()
                      ? fmt::format("Change what {} depends on, but not its manifest.", cluster)
                      : fmt::format("Change {} of {}, without any step.", listed(edits), cluster);
}

void look_past_blocks(const InputSet& inputs, Request request, const Simulator& simulate,
                      plan::Plan& plan) {
  if (plan.blocked.empty()) return;
  request.mode.allow_unsafe = true;
  request.wants_state = false;

  const Planner planner = [&](const Query& query) { return simulate(query.inputs, query.request); };
  constexpr int kMostBlocks = 5;
  for (int passed = 0; passed < kMostBlocks; ++passed) {
    Answer continued = simulate(inputs, request);
    if (!continued || !continued->plan) break;
    add_fixes({inputs, request}, planner, *continued, FixList::WithHarmful);
    add_later_dangers(*continued->plan, plan);
    if (passed == 0) add_later_blocks(*continued->plan, plan);

    // The rest of the edit runs once somebody has lifted the block, and no review sees it then.
    const std::vector<std::string> fix = smallest_fix(*continued->plan);
    if (fix.empty()) return;
    append_all(request.selection.sets, fix);
  }
  plan.assumptions.push_back({"A-BEHIND-BLOCK", "the steps behind the block are safe"});
}

void share_capacity(std::span<const SharingPlan> plans, bool are_drains) {
  const auto growing = filtered(
      plans, [&](const SharingPlan& cluster) { return takes_capacity(*cluster.plan, are_drains); });
  if (growing.size() < 2) return;

  for (const SharingPlan& cluster : growing | ranges::views::filter(&SharingPlan::is_reviewed)) {
    cluster.plan->assumptions.push_back(
        {"A-SHARED-CAPACITY", fmt::format("the nodes can also hold the new or larger pods of {}",
                                          counted(growing.size() - 1, "other cluster"))});
  }
}

}  // namespace ballast::engine
