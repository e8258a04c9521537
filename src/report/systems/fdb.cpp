// SPDX-License-Identifier: BSD-2-Clause
// The checks and actions of FoundationDB.
#include <algorithm>
#include <array>

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/words.hpp"
#include "ballast/report/words.hpp"
#include "findings.hpp"

namespace ballast::report {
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
  if (const plan::Weakest* least = lowest_margin(found.plan, "free space")) {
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

}  // namespace ballast::report
