// SPDX-License-Identifier: BSD-2-Clause
// The checks and actions of FoundationDB and TiDB.
#include <algorithm>
#include <array>

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/report/words.hpp"
#include "report/system_table.hpp"
#include "report/verdict.hpp"

namespace ballast::report {

// The checks and actions of FoundationDB.

namespace {

/// A plan of several clusters has one margin for each.
const plan::Weakest* lowest_margin(const plan::Plan& plan, std::string_view what) {
  const auto spare = [](const plan::Weakest& one) {
    return static_cast<double>(number_in(one.left)) - static_cast<double>(number_in(one.required));
  };
  const plan::Weakest* least = nullptr;
  for (const plan::Weakest& margin : plan.weakest) {
    if (margin.what == what && (least == nullptr || spare(margin) < spare(*least))) least = &margin;
  }
  return least;
}

/// A database without redundancy is down while one of its pods is, but its volumes keep the data.
bool is_redundant(const plan::Plan& plan) {
  return !contains(plan.warnings, "single-replica", &plan::Warning::code);
}

void check_fault_tolerance(Findings& found) {
  const plan::Weakest* pause = find_by(found.plan.weakest, "availability", &plan::Weakest::what);
  if (pause != nullptr && pause->step) {
    found.side_effects.push_back(
        fmt::format("The database is briefly unavailable {}.", Findings::at(*pause->step)));
  }
  const plan::Weakest* least = lowest_margin(found.plan, "redundancy");
  if (least == nullptr) {
    found.pass("the database keeps its fault tolerance");
  } else if (const std::int64_t zones = number_in(least->left); zones < 0) {
    found.fail_at(*least, "more zones are down than the database tolerates").is_danger =
        is_redundant(found.plan);
  } else if (zones == 0) {
    found.pass(fmt::format("the database stays within its fault tolerance (no margin {})",
                           least->step ? Findings::at(*least->step) : "now"));
  } else {
    found.pass(fmt::format("the database can lose {} at every step", counted(zones, "more zone")));
  }
}

void check_coordinators(Findings& found) {
  const plan::Weakest* least = lowest_margin(found.plan, "quorum");
  if (least == nullptr) return;
  if (number_in(least->left) < number_in(least->required)) {
    found.fail_at(*least, "the coordinators have no quorum").is_danger = is_redundant(found.plan);
  } else {
    found
        .pass(fmt::format("at least {} coordinators stay reachable, and a quorum needs {}",
                          number_in(least->left), number_in(least->required)))
        .is_implied = true;
  }
}

void check_storage_space(Findings& found) {
  const auto moves_storage = [](const plan::Step& step) {
    return step.action == "exclude" && (step.subject.group == "storage" ||
                                        contains(step.targets, "storage", &plan::Subject::group));
  };
  const plan::Weakest* least = lowest_margin(found.plan, "free space");
  const plan::Totals& totals = found.plan.totals;
  if (totals.fullest_disk_percent && (least != nullptr || totals.bytes > 0)) {
    found.pass(fmt::format("the fullest disk peaks at {} %", *totals.fullest_disk_percent));
  } else if (least != nullptr) {
    found.pass(fmt::format("at least {} of disk stays free", size_text(number_in(least->left))));
  } else if (std::ranges::any_of(found.plan.steps, moves_storage)) {
    found.unknown("");
  }
}

void check_clients(Findings& found) {
  const auto upgrades = [](const plan::Step& step) {
    return step.action == "update-sidecar-image";
  };
  if (std::ranges::any_of(found.plan.steps, upgrades))
    found.pass("the connected clients support the new version").is_implied = true;
}

constexpr auto kFdbChecks = std::to_array<CheckRow>({
    {kCompletion, "whether the operator finishes", check_completion},
    {"fault-tolerance", "fault tolerance", check_fault_tolerance},
    {"quorum", "the coordinators", check_coordinators},
    {"data", "the safety of the data"},
    {"free-space", "free space", check_storage_space},
    {"version", "the new version"},
    {"clients", "the versions of the clients", check_clients},
    {"scheduling", "scheduling", check_scheduling},
    {"settings", "the new settings", check_settings},
    {"operator", "the operator's steps", check_modelled},
});

constexpr auto kFdbActions = std::to_array<ActionRow>({
    {"mark-for-removal", ActionKind::Plain, "Mark {} for removal"},
    {"recreate-pod", ActionKind::Disruptive, "Recreate {}", "pod"},
    {"update-pod-metadata", ActionKind::Plain, "Update the labels and annotations of {}", "pod"},
    {"update-pvc-metadata", ActionKind::Plain, "Update the PVC labels and annotations of {}"},
    {"update-sidecar-image", ActionKind::Plain, "Stage the new binaries on {}", "pod"},
    {"configure-database", ActionKind::Plain, "Reconfigure {}", "database"},
    {"exclude", ActionKind::Plain, "Exclude {}"},
    {"change-coordinators", ActionKind::Plain, "Move the coordinators to {}"},
    {"kill-processes", ActionKind::Disruptive, "Restart the processes of {} at once", "pod"},
    {"delete-process-group-resources", ActionKind::Plain, "Delete the pods and volumes of {}"},
    {"start-maintenance", ActionKind::Plain, "Start the maintenance of {}", "zone"},
    {"stop-processes", ActionKind::Disruptive, "Stop {}"},
    {"sync-pod-config", ActionKind::Bookkeeping, "Copy the new configuration to {}", "pod"},
    {"set-status", ActionKind::Bookkeeping, "Update the status of {}"},
    {"add-process-group", ActionKind::Bookkeeping},
    {"drop-process-group", ActionKind::Bookkeeping},
    {"include", ActionKind::Bookkeeping},
    {"set-maintenance", ActionKind::Bookkeeping},
    {"reset-maintenance", ActionKind::Bookkeeping},
});

}  // namespace

SystemTable fdb_table() {
  // The lower-case codes would read like a part of the sentence if they came first.
  return {.checks = kFdbChecks,
          .actions = kFdbActions,
          .phase_word = "reconcile",
          .code_format = "{1} [{0}]",
          .member_noun = "process group",
          .count_key = "pods",
          .tracks_data = true};
}

// The checks and actions of TiDB.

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
  if (const auto& peak = found.plan.totals.fullest_disk_percent) {
    found.pass(fmt::format("the fullest store peaks at {} %", *peak));
  } else if (has_step(found.plan, "scale-in", "tikv") ||
             contains(found.plan.notes, "N-PLACEMENT", &plan::CodedText::code)) {
    found.pass("the remaining stores can hold the data");
  }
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
