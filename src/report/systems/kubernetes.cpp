// SPDX-License-Identifier: BSD-2-Clause
// The checks and actions that all operators share.
#include <algorithm>
#include <array>

#include "../sentences.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/plan/changed_fields.hpp"
#include "ballast/plan/unplanned.hpp"
#include "ballast/report/words.hpp"
#include "findings.hpp"

namespace ballast::report {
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

/// Only hfdb and htidb have a scheduling model, so no input would help here.
void skip_scheduling(Findings& found) {
  check_scheduling(found);
  for (Check& check : found.results) check.needs.clear();
}

constexpr auto kKubernetesChecks = std::to_array<CheckRow>({
    {kCompletion, "whether the operator finishes", check_completion},
    {"service", "the pods that stay up", check_service},
    {"scheduling", "scheduling", skip_scheduling},
    {"settings", "the new settings", check_settings},
    {"operator", "the operator's steps", check_modelled},
});

constexpr auto kKubernetesActions = std::to_array<ActionRow>({
    {"create-pod", ActionKind::Plain, "Create {}", "pod"},
    {"delete-pod", ActionKind::Disruptive, "Delete {}", "pod"},
    {"restart-pod", ActionKind::Disruptive, "Restart {}"},
    {"update-service", ActionKind::Plain, "Update {}", "Service"},
    {"delete-service", ActionKind::Plain, "Delete {}", "Service"},
    {"create-statefulset", ActionKind::Plain, "Create {}"},
    {"delete-statefulset", ActionKind::Plain, "Delete {}"},
    {"expand-volume", ActionKind::Plain, "Expand {}", "PVC"},
    {"wait", ActionKind::Plain, "Wait for {}"},
    {"create-service", ActionKind::Bookkeeping, "Create {}", "Service"},
    {"create-configmap", ActionKind::Bookkeeping, "Create {}", "ConfigMap"},
    {"update-configmap", ActionKind::Bookkeeping, "Update {}", "ConfigMap"},
    {"delete-configmap", ActionKind::Bookkeeping, "Delete {}", "ConfigMap"},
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
    found.unknown("--nodes");
}

void check_service(Findings& found) {
  for (const plan::Weakest& margin : found.plan.weakest) {
    if (margin.what != "replicas" || margin.where == "tikv") continue;
    const std::int64_t left = number_in(margin.left);
    const std::int64_t required = number_in(margin.required);
    const std::string noun = member_noun(margin.where);
    if (left == 0 && margin.step && ends_without(found.plan, margin.where)) {
      found.fail(fmt::format("no {} remains{}", noun,
                             margin.where == "tidb" ? ", so clients cannot connect" : ""));
    } else if (left < required) {
      found.fail_at(margin, left == 0
                                ? fmt::format("no {} is up", noun)
                                : fmt::format("fewer than {} are up", counted(required, noun)));
    } else {
      found.pass(stay_up(left, margin.where));
    }
  }
  // An eviction that an annotation asks for may delete the pod.
  const auto stops_pods = [](const plan::Step& step) {
    return is_kind(step.action, ActionKind::Disruptive) || step.reason.code == "EVICTION_ASKED";
  };
  if (!found.results.empty()) return;
  if (std::ranges::none_of(found.plan.steps, stops_pods)) {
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
    found.pass(fmt::format("the tuning of {} is valid", listed(names, 3)));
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
