// SPDX-License-Identifier: BSD-2-Clause
// The tables of checks, actions and codes that each system fills.
#include "report/verdict/system_table.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <map>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/embedded.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "plan/changes.hpp"
#include "report/text/words.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

/// In the order of Effect.
constexpr auto kEffectWords = std::to_array<std::string_view>(
    {"", "routine", "fails", "existing", "unchecked", "assumes", "denied", "confirms", "worsens",
     "cures", "doubts", "lacks", "premise", "fails-if-danger", "outage", "qualifies", "unmet",
     "unseen"});

/// In the order of Trait.
constexpr auto kTraitWords = std::to_array<std::string_view>(
    {"lasting", "unread", "not-in-roll", "rechecked", "instruction", "mailed", "no-line",
     "ignored-move", "store-survival", "passable", "one-group", "own-harm"});

/// In the order of plan::System.
const std::array<SystemTable, 5>& system_tables() {
  static const std::array tables{ganeti_table(), fdb_table(), tidb_table(), kubernetes_table(),
                                 pool_table()};
  return tables;
}

CodeRow read_code_row(const std::vector<std::string_view>& cells) {
  const auto* word = std::ranges::find(kEffectWords, cells.at(1));
  assert(word != kEffectWords.end());
  CodeRow row{static_cast<Effect>(word - kEffectWords.begin()), cells.at(2), cells.at(3),
              cells.at(4)};
  for (const std::string_view trait : split(cells.at(5), ' ')) {
    const auto* known = std::ranges::find(kTraitWords, trait);
    assert(known != kTraitWords.end());
    row.traits.push_back(static_cast<Trait>(known - kTraitWords.begin()));
  }

  // The last column is for the manual. Only the tables of the operators have two more before it.
  if (cells.size() == 7) return row;
  for (const plan::Severity severity : {plan::Severity::Note, plan::Severity::Danger}) {
    if (cells.at(6) == to_string(severity)) row.severity = severity;
  }
  row.block = cells.at(7);
  return row;
}

std::map<std::string_view, CodeRow> read_code_rows() {
  std::map<std::string_view, CodeRow> rows;
  for (const embedded::File& table : embedded::kCodeTables) {
    for (const auto& cells : tsv_rows(table.text)) rows[cells.at(0)] = read_code_row(cells);
  }
  return rows;
}

std::span<const std::string_view> evidence_for(plan::System system, std::string_view check) {
  static const auto table = [] {
    std::map<std::pair<std::string_view, std::string_view>, std::vector<std::string_view>> rows;
    for (const auto& cells : tsv_rows(embedded::content(embedded::kReportFiles, "evidence.tsv")))
      rows[{cells.at(0), cells.at(1)}] = split(cells.at(2), ' ');
    return rows;
  }();
  const auto found = table.find({to_string(system), check});
  return found == table.end() ? std::span<const std::string_view>() : found->second;
}

}  // namespace

const SystemTable& table_of(plan::System system) {
  return system_tables().at(static_cast<std::size_t>(system));
}

const ActionRow* action_row(std::string_view action) {
  for (const SystemTable& table : system_tables()) {
    if (const ActionRow* row = find_by(table.actions, action, &ActionRow::action)) return row;
  }
  return nullptr;
}

bool is_kind(std::string_view action, ActionKind kind) {
  const ActionRow* row = action_row(action);
  return row != nullptr && row->kind == kind;
}

bool may_stop_pod(const plan::Step& step) {
  // An eviction that an annotation asks for may delete the pod.
  return is_kind(step.action, ActionKind::Disruptive) || step.reason.code == "EVICTION_ASKED";
}

const CodeRow* code_row(std::string_view code) {
  static const std::map<std::string_view, CodeRow> rows = read_code_rows();
  const auto found = rows.find(code);
  return found == rows.end() ? nullptr : &found->second;
}

plan::Severity severity_in_table(std::string_view code) {
  const CodeRow* row = code_row(code);
  return row == nullptr ? plan::Severity::Warning : row->severity;
}

bool affects(const CodeRow& row, plan::System system, std::string_view check) {
  const auto names = split(row.checks, ' ');
  const auto evidence = evidence_for(system, check);
  if (row.effect == Effect::Assumes || row.effect == Effect::Denied || row.effect == Effect::Lacks)
    return std::ranges::find_first_of(names, evidence) != names.end();
  return contains(names, check) || (row.effect == Effect::Doubts && !evidence.empty());
}

bool is_routine(std::string_view code) {
  const CodeRow* row = code_row(code);
  return row != nullptr && (row->effect == Effect::Routine || row->effect == Effect::Confirms ||
                            row->effect == Effect::Cures || row->effect == Effect::Premise);
}

bool has_effect(std::string_view code, Effect effect) {
  const CodeRow* row = code_row(code);
  return row != nullptr && row->effect == effect;
}

bool has_trait(std::string_view code, Trait trait) {
  const CodeRow* row = code_row(code);
  return row != nullptr && contains(row->traits, trait);
}

bool fails_completion(std::string_view code) {
  const CodeRow* row = code_row(code);
  return row != nullptr && (row->effect == Effect::Fails || row->effect == Effect::Existing) &&
         contains(split(row->checks, ' '), kCompletion);
}

// The checks and actions that all operators share.

namespace {

/// Whether every set of the component ends with 0 replicas.
bool ends_without(const plan::Plan& plan, const std::string& component) {
  const auto* sets = plan.after.get<ValueMap>();
  if (sets == nullptr) return false;
  bool is_listed = false;
  for (const auto& [name, set] : *sets) {
    const Value* replicas = set.find("replicas");
    if (!name.starts_with(component + "/") || replicas == nullptr) continue;
    if (number_in(*replicas) > 0) return false;
    is_listed = true;
  }
  return is_listed;
}

/// A planner misses volumes only if it has the nodes, so the user must not be asked for those
/// again.
std::string_view input_for_scheduling(const plan::Plan& plan) {
  for (const CodedText& assumption : plan.assumptions) {
    const CodeRow* row = code_row(assumption.code);
    if (row != nullptr && row->effect == Effect::Assumes && row->checks == "volumes")
      return row->needs;
  }
  return "--nodes";
}

/// Only hfdb and htidb have a scheduling model, so no input would help here.
void skip_scheduling(Findings& found) {
  check_scheduling(found);
  for (Check& check : found.results) check.inputs.clear();
}

constexpr auto kKubernetesChecks = std::to_array<CheckRow>({
    {kCompletion, "whether the operator finishes", check_completion},
    {"service", "service availability", check_service},
    {"scheduling", "scheduling", skip_scheduling},
    {"settings", "the new settings", check_settings},
    {"operator", "the operator's steps", check_modelled},
});

constexpr auto kKubernetesActions = std::to_array<ActionRow>({
    {"create-pod", ActionKind::Plain, "Create {}", "pod", '+'},
    {"delete-pod", ActionKind::Disruptive, "Delete {}", "pod", '-'},
    {"restart-pod", ActionKind::Disruptive, "Restart {}"},
    {"update-service", ActionKind::Plain, "Update {}", "Service"},
    {"delete-service", ActionKind::Plain, "Delete {}", "Service", '-'},
    {"create-statefulset", ActionKind::Plain, "Create {}", "", '+'},
    {"delete-statefulset", ActionKind::Plain, "Delete {}", "", '-'},
    {"expand-volume", ActionKind::Plain, "Expand {}", "PVC"},
    {"wait", ActionKind::Plain, "Wait for {}"},
    {"create-service", ActionKind::Bookkeeping, "Create {}", "Service", '+'},
    {"create-configmap", ActionKind::Bookkeeping, "Create {}", "ConfigMap", '+'},
    {"update-configmap", ActionKind::Bookkeeping, "Update {}", "ConfigMap"},
    {"delete-configmap", ActionKind::Bookkeeping, "Delete {}", "ConfigMap", '-'},
    {"update-template", ActionKind::Bookkeeping, "Update the pod template of {}"},
    {"create-pvc", ActionKind::Bookkeeping},
});

}  // namespace

void check_modelled(Findings& found) {
  if (const auto names = plan::unplanned_names(found.plan); !names.empty())
    found.unknown("", "the steps for the change to " + listed(names, 2));
}

void check_scheduling(Findings& found) {
  constexpr auto kStarts = std::to_array<std::string_view>(
      {"create-pod", "restart-pod", "scale-out", "start-pods", "failover-replace", "move-pod"});
  const auto starts_pods = [&](const plan::Step& step) { return contains(kStarts, step.action); };
  // The scheduling model confirms this check with a code of its own, or fails it.
  const auto fails_it = [&](const auto& one) {
    const CodeRow* row = code_row(one.code);
    return row != nullptr && row->effect == Effect::Fails && row->checks == found.code();
  };
  if (std::ranges::any_of(found.plan.blocked, fails_it) ||
      std::ranges::any_of(found.plan.assumptions, fails_it))
    return;
  if (std::ranges::any_of(found.plan.steps, starts_pods) || found.plan.totals.added.value_or(0) > 0)
    found.unknown(input_for_scheduling(found.plan));
  else if (contains(found.plan.warnings, "W-STAYS-PENDING", &plan::Warning::code))
    found.pass("the evicted pods wait for their nodes").is_implied = true;
}

void check_service(Findings& found) {
  for (const plan::Weakest& margin : found.plan.weakest) {
    if (margin.what != "replicas" || margin.where == "tikv") continue;
    const std::int64_t left = number_in(margin.left);
    const std::int64_t required = number_in(margin.required);
    const std::string noun = member_noun(margin.where);
    constexpr auto kEssential = std::to_array<std::string_view>({"tidb", "tiproxy", "tso"});
    const std::string outage =
        contains(kEssential, margin.where) ? std::string(kWholeDatabase) : "every " + noun;
    if (left == 0 && margin.step && ends_without(found.plan, margin.where)) {
      Check& check = found.fail(fmt::format(
          "no {} remains{}", noun, margin.where == "tidb" ? ", so clients cannot connect" : ""));
      check.outage = outage;
      check.is_danger = outage == kWholeDatabase;
    } else if (left < required) {
      found.fail_at(margin,
                    left == 0 ? fmt::format("no {} is up", noun)
                              : fmt::format("fewer than {} are up", counted(required, noun)),
                    left == 0 ? outage : "");
    } else {
      found.pass(stay_up(left, margin.where));
    }
  }
  if (!found.results.empty()) return;
  if (std::ranges::none_of(found.plan.steps, may_stop_pod)) {
    found.pass("no running pod is restarted or removed");
  } else if (found.plan.weakest.empty()) {
    found.unknown("");
  }
}

void check_settings(Findings& found) {
  const std::vector<plan::Difference> differences = plan::differences_of(found.plan);
  const auto names_with = [&](plan::Coverage coverage) {
    std::vector<std::string> names;
    for (const plan::Difference& one : differences) {
      if (one.coverage == coverage) append_once(names, plan::short_path(one.change.path));
    }
    return names;
  };
  if (const auto names = names_with(plan::Coverage::Unchecked); !names.empty())
    found.unknown("", "the change to " + listed(names, 3));
  if (const auto names = names_with(plan::Coverage::Tuning); !names.empty())
    found.pass(fmt::format("{} {}", listed(names, 3),
                           of_count(names.size(), "gets a valid value", "get valid values")));
  // Without its differences, a plan does not show the fields that an operator applies in place.
  const bool may_hide_fields =
      (found.plan.steps.empty() && found.plan.result == plan::Outcome::Changes &&
       plan::unplanned_names(found.plan).empty()) ||
      (found.plan.system == plan::System::Tidb &&
       contains(found.plan.steps, "update-service", &plan::Step::action));
  if (!found.plan.differences && may_hide_fields) found.unknown("");
}

SystemTable kubernetes_table() {
  return {.checks = kKubernetesChecks, .actions = kKubernetesActions};
}

}  // namespace ballast::report
