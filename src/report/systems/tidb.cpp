// SPDX-License-Identifier: BSD-2-Clause
// The checks and actions of TiDB.
#include <algorithm>
#include <array>

#include "../sentences.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/words.hpp"
#include "findings.hpp"

namespace ballast::report {
namespace {

bool has_step(const plan::Plan& plan, std::string_view action, std::string_view component) {
  return std::ranges::any_of(plan.steps, [&](const plan::Step& step) {
    return step.action == action && step.subject.group.starts_with(fmt::format("{}/", component));
  });
}

void check_pd_quorum(Findings& found) {
  const plan::Weakest* least = find_by(found.plan.weakest, "quorum", &plan::Weakest::what);
  if (least == nullptr) return;
  if (number_in(least->left) < number_in(least->required)) {
    found.fail_at(*least, "PD has no quorum");
  } else {
    found.pass("PD keeps its quorum");
  }
}

void check_region_replicas(Findings& found) {
  for (const plan::Weakest& margin : found.plan.weakest) {
    if (margin.what != "replicas" || margin.where != "tikv") continue;
    const std::int64_t left = number_in(margin.left);
    const std::int64_t required = number_in(margin.required);
    if (left <= required / 2) {
      found.fail_at(margin, "Regions have no majority of their replicas");
    } else if (required < 3 && has_step(found.plan, "restart-pod", "tikv")) {
      found.fail(fmt::format("Regions with {} are unavailable while a store restarts",
                             counted(required, "replica")));
    } else {
      found.pass(stay_up(left, "tikv"));
    }
  }
}

/// No input shows the captures, and the operator stops a pod even if its drain has failed.
void check_changefeeds(Findings& found) {
  if (has_step(found.plan, "restart-pod", "ticdc") || has_step(found.plan, "scale-in", "ticdc"))
    found.unknown("");
}

void check_store_space(Findings& found) {
  // Only the placement rules show which TiFlash stores can take a replica.
  if (has_step(found.plan, "scale-in", "tikv") ||
      contains(found.plan.notes, "N-PLACEMENT", &plan::CodedText::code))
    found.pass("the remaining stores can hold the data");
}

/// With a list of volumes, the scheduling check covers this.
void check_new_volumes(Findings& found) {
  const auto needs_volume = [](const plan::Step& step) {
    const std::string& group = step.subject.group;
    return (step.action == "scale-out" || step.action == "create-statefulset") &&
           !group.starts_with("tidb/") && !group.starts_with("tiproxy/");
  };
  if (contains(found.plan.assumptions, "A-VOLUMES", &plan::CodedText::code) &&
      std::ranges::any_of(found.plan.steps, needs_volume))
    found.unknown("--pvs");
}

void check_version(Findings& found) {
  const auto* sets = found.plan.before.get<ValueMap>();
  if (sets == nullptr) return;
  for (const auto& [name, before] : *sets) {
    const Value* after = found.plan.after.find(name);
    const Value* from = before.find("version");
    const Value* to = after == nullptr ? nullptr : after->find("version");
    if (from != nullptr && to != nullptr && *from != *to)
      found.pass("the version goes up, in the order PD, TiKV, TiDB").is_implied = true;
  }
}

constexpr auto kTidbChecks = std::to_array<CheckRow>({
    {kCompletion, "whether the operator finishes", check_completion},
    {"quorum", "PD's quorum", check_pd_quorum},
    {"replicas", "Region replicas", check_region_replicas},
    {"service", "the pods that stay up", check_service},
    {"changefeeds", "whether TiCDC's changefeeds move before a pod stops", check_changefeeds},
    {"data", "the safety of the data"},
    {"free-space", "free space", check_store_space},
    {"version", "the new version", check_version},
    {"scheduling", "scheduling", check_scheduling},
    {"volumes", "the volumes of the new pods", check_new_volumes},
    {"settings", "the new settings", check_settings},
    {"operator", "the operator's steps", check_modelled},
});

constexpr auto kTidbActions = std::to_array<ActionRow>({
    {"scale-out", ActionKind::Plain, "Add {}"},
    {"scale-in", ActionKind::Disruptive, "Remove {}"},
    {"stop-pods", ActionKind::Disruptive, "Stop all pods of {}"},
    {"start-pods", ActionKind::Plain, "Start all pods of {}"},
    {"failover-mark", ActionKind::Plain, "Record {} as failed"},
    {"failover-replace", ActionKind::Plain, "Replace the failed {}"},
    {"failover-clear", ActionKind::Plain, "Clear the failover records of {}"},
    {"cordon-node", ActionKind::Plain, "Cordon {}"},
    {"transfer-leader", ActionKind::Plain, "Move the PD leadership away from {}"},
    {"evict-leaders", ActionKind::Plain, "Move the Region leaders away from {}"},
    {"move-pod", ActionKind::Disruptive, "Evict and reschedule {}"},
    {"stop-pod", ActionKind::Disruptive, "Evict and leave Pending {}"},
    {"create-discovery", ActionKind::Bookkeeping},
    {"label-pods", ActionKind::Bookkeeping},
    {"mark-instance", ActionKind::Bookkeeping},
});

}  // namespace

SystemTable tidb_table() {
  // TiDB Operator calls APIs, and restarts a pod by lowering a partition, so it runs no command.
  return {.checks = kTidbChecks,
          .actions = kTidbActions,
          .code_format = "{0}: {1}",
          .command_word = "equivalent to",
          .folds_by_group = true,
          .tracks_data = true};
}

}  // namespace ballast::report
