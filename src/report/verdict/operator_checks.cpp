// SPDX-License-Identifier: BSD-2-Clause
// The checks and actions of FoundationDB and TiDB.
#include <algorithm>
#include <array>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "report/text/words.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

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

/// Such pods hold no data and no log, and the operator makes none of them a coordinator.
bool touches_only_stateless_pods(const plan::Plan& plan) {
  const auto is_stateless = [](const plan::Subject& one) {
    return one.kind == "process_group" &&
           contains(split("cluster_controller commit_proxy data_distributor grv_proxy master proxy "
                          "ratekeeper resolution stateless",
                          ' '),
                    one.group);
  };
  const auto spares_others = [&](const plan::Step& step) {
    return step.action == "wait" || is_kind(step.action, ActionKind::Bookkeeping) ||
           (is_stateless(step.subject) && std::ranges::all_of(step.targets, is_stateless));
  };
  return std::ranges::any_of(plan.steps, is_stateless, &plan::Step::subject) &&
         std::ranges::all_of(plan.steps, spares_others);
}

void check_fault_tolerance(Findings& found) {
  const plan::Weakest* least = lowest_margin(found.plan, "redundancy");
  const std::int64_t zones = least == nullptr ? 0 : number_in(least->left);
  if (zones < 0) {
    found.fail_at(*least, "more fault domains are down than the database tolerates").is_danger =
        is_redundant(found.plan);
    return;
  }
  if (least == nullptr && !found.plan.tolerance && touches_only_stateless_pods(found.plan)) {
    found.pass("no pod with data, a log or a coordinator is touched").needs_no_status = true;
    return;
  }
  found
      .pass(least == nullptr ? "the database keeps its fault tolerance"
                             : fmt::format("the database can lose {} at its lowest margin",
                                           counted(zones, "more fault domain")))
      .is_implied = found.plan.tolerance.has_value();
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
    {"fault-tolerance", "fault tolerance", check_fault_tolerance, true},
    {"quorum", "the coordinators", check_coordinators, true},
    {"data", "the safety of the data"},
    {"free-space", "free space", check_storage_space, true},
    {"version", "the new version"},
    {"clients", "the versions of the clients", check_clients},
    {"scheduling", "scheduling", check_scheduling},
    {"survival", "the spread of the remaining pods"},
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
    {"exclude", ActionKind::Plain, "Exclude {}", "pod"},
    {"change-coordinators", ActionKind::Plain, "Move the coordinators to {}", "pod"},
    {"kill-processes", ActionKind::Disruptive, "Restart the processes of {} at once", "pod"},
    {"delete-process-group-resources", ActionKind::Plain, "Delete {} with the volumes", "pod", '-'},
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

constexpr std::string_view kRemovalsStay = "the old pods are removed even if you revert the spec";

constexpr auto kFdbConsequences = std::to_array<ConsequenceRow>({
    {"mark-for-removal", "", &Consequences::lasting, kRemovalsStay, "MARKS_STAY",
     "process groups that are marked for removal stay marked, and new ones replace them"},
    {"delete-process-group-resources", "", &Consequences::lasting, kRemovalsStay, "VOLUMES_GONE",
     "the volumes of removed process groups are deleted, so their data is copied again"},
});

/// A new cluster object has clients only if it joins a database.
bool has_clients(const plan::Plan& plan) {
  return plan.pods.empty() ||
         std::ranges::any_of(plan.pods, [](const auto& pod) { return pod.before.has_value(); }) ||
         contains(plan.assumptions, "seed-assumed", &CodedText::code) ||
         contains(plan.notes, "foreign-processes", &CodedText::code);
}

void add_fdb_consequences(const plan::Plan& plan, Consequences& found) {
  std::set<int> pauses;
  for (const plan::Warning& warning : plan.warnings) {
    if (warning.code == "recovery") pauses.insert(warning.steps.begin(), warning.steps.end());
  }
  for (const plan::Weakest& margin : plan.weakest) {
    if (margin.what == "availability" && margin.step) pauses.insert(*margin.step);
  }
  if (!pauses.empty() && has_clients(plan)) {
    found.clients.push_back(fmt::format("transactions pause {}, for a few seconds",
                                        pauses.size() == 1   ? "once"
                                        : pauses.size() == 2 ? "twice"
                                                             : counted(pauses.size(), "time")));
  }
  if (contains(plan.warnings, "coordinator-move", &plan::Warning::code))
    found.clients.emplace_back(
        "a client with a read-only cluster file needs the new connection string");
  const auto series = [](const Value& version) {
    const std::string text = value_text(version);
    return text.substr(0, text.rfind('.'));
  };
  const auto* state = plan.before.get<ValueMap>();
  if (state == nullptr || contains(plan.warnings, "downgrade", &plan::Warning::code)) return;
  // In a plan of several clusters, each key starts with the name of one.
  for (const auto& [key, before] : *state) {
    const Value* after = key.ends_with("running_version") ? plan.after.find(key) : nullptr;
    if (after != nullptr && series(*after) != series(before))
      append_once(found.lasting, "the operator does not downgrade to " + series(before));
  }
}

}  // namespace

SystemTable fdb_table() {
  // The lower-case codes would read like a part of the sentence if they came first.
  return {.checks = kFdbChecks,
          .actions = kFdbActions,
          .phase_word = "reconcile",
          .code_place = CodePlace::After,
          .count_key = "pods",
          .tracks_data = true,
          .consequences = kFdbConsequences,
          .add_consequences = add_fdb_consequences};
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
      found
          .fail(fmt::format("Regions with {} are unavailable while a store restarts",
                            counted(required, "replica")))
          .outage = kWholeDatabase;
    } else {
      found.pass(stay_up(left, "tikv")).is_implied = found.plan.tolerance.has_value();
    }
  }
}

void check_changefeeds(Findings& found) {
  if (contains(found.plan.notes, "N-TICDC-DRAIN", &CodedText::code)) {
    found.pass("each TiCDC pod is drained before it stops");
  } else if (has_step(found.plan, "restart-pod", "ticdc") ||
             has_step(found.plan, "scale-in", "ticdc")) {
    // With a clause of its own, the doubt is not covered by the premise of a healthy cluster.
    found.unknown("", "whether TiCDC's changefeeds move in time");
  }
}

void check_store_space(Findings& found) {
  // Only the placement rules show which TiFlash stores can take a replica.
  if (const auto& peak = found.plan.totals.fullest_disk_percent) {
    // These notes have the same number, with the store and its value before the plan.
    found.pass(fmt::format("the fullest store peaks at {} %", *peak)).is_implied =
        contains(found.plan.notes, "N-PLACEMENT", &CodedText::code) ||
        contains(found.plan.notes, "N-STORE-SPACE", &CodedText::code);
  } else if (has_step(found.plan, "scale-in", "tikv") ||
             contains(found.plan.notes, "N-PLACEMENT", &CodedText::code)) {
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
  if (contains(found.plan.assumptions, "A-VOLUMES", &CodedText::code) &&
      std::ranges::any_of(found.plan.steps, needs_volume))
    found.unknown("--pvs");
}

bool changes_version(const plan::Plan& plan) {
  const auto* sets = plan.before.get<ValueMap>();
  return sets != nullptr && std::ranges::any_of(*sets, [&](const auto& set) {
           const Value* after = plan.after.find(set.first);
           const Value* from = set.second.find("version");
           const Value* to = after == nullptr ? nullptr : after->find("version");
           return from != nullptr && to != nullptr && *from != *to;
         });
}

void check_version(Findings& found) {
  if (changes_version(found.plan))
    found.pass("the version goes up, in the order PD, TiKV, TiDB").is_implied = true;
}

constexpr auto kTidbChecks = std::to_array<CheckRow>({
    {kCompletion, "whether the operator finishes", check_completion},
    {"quorum", "PD's quorum", check_pd_quorum},
    {"replicas", "Region replicas", check_region_replicas},
    {"service", "service availability", check_service},
    {"changefeeds", "whether TiCDC's changefeeds move before a pod stops", check_changefeeds},
    {"data", "the safety of the data"},
    {"free-space", "free space", check_store_space},
    {"version", "the new version", check_version},
    {"scheduling", "scheduling", check_scheduling},
    {"survival", "the spread of the remaining pods"},
    {"volumes", "the volumes of the new pods", check_new_volumes},
    {"settings", "the new settings", check_settings},
    {"operator", "the operator's steps", check_modelled},
});

constexpr auto kTidbActions = std::to_array<ActionRow>({
    {"scale-out", ActionKind::Plain, "Add {}", "", '+'},
    {"scale-in", ActionKind::Disruptive, "Remove {}", "", '-'},
    {"stop-pods", ActionKind::Disruptive, "Stop all pods of {}"},
    {"start-pods", ActionKind::Plain, "Start all pods of {}"},
    {"failover-mark", ActionKind::Plain, "Record {} as failed"},
    {"failover-replace", ActionKind::Plain, "Replace the failed {}"},
    {"failover-clear", ActionKind::Plain, "Clear the failover records of {}"},
    {"modify-volume", ActionKind::Plain, "Modify the disks of {}", "PVC"},
    {"cordon-node", ActionKind::Plain, "Cordon {}"},
    {"transfer-leader", ActionKind::Plain, "Move the PD leadership away from {}"},
    {"evict-leaders", ActionKind::Plain, "Move the Region leaders away from {}"},
    {"move-pod", ActionKind::Disruptive, "Evict and reschedule {}"},
    {"stop-pod", ActionKind::Disruptive, "Evict and leave Pending {}"},
    {"create-discovery", ActionKind::Bookkeeping},
    {"label-pods", ActionKind::Bookkeeping},
    {"mark-instance", ActionKind::Bookkeeping},
});

constexpr std::string_view kStoreIsGone = "a removed store cannot rejoin with its data";
constexpr std::string_view kTombstones =
    "the stores of removed pods are Tombstone, so pods that are added again get empty stores, and "
    "their data is copied again";
constexpr std::string_view kConnectionsClose = "open connections are closed";
constexpr std::string_view kLeadersMove = "latency rises briefly while leaders move";

constexpr auto kTidbConsequences = std::to_array<ConsequenceRow>({
    {"scale-in", "tikv/", &Consequences::lasting, kStoreIsGone, "TOMBSTONES", kTombstones},
    {"scale-in", "tiflash/", &Consequences::lasting, kStoreIsGone, "TOMBSTONES", kTombstones},
    {"failover-replace", "", &Consequences::lasting, "the volume of a failed pod is deleted",
     "VOLUMES_GONE", "the volume of a replaced pod is deleted, so its data is copied again"},
    {"expand-volume", "", &Consequences::lasting, "a volume cannot shrink again", "VOLUMES_GROWN",
     "expanded volumes keep their new size"},
    {"modify-volume", "", &Consequences::lasting, "", "VOLUMES_MODIFIED",
     "the operator waits 6 h before it modifies a volume again"},
    {"modify-volume", "", &Consequences::clients, "latency can rise while the disks are modified"},
    {"delete-statefulset", "", &Consequences::lasting, "", "SETS_DELETED",
     "deleted sets are created again; their old volumes are reused only if the PVCs have the same "
     "names"},
    {"", "tidb/", &Consequences::clients, kConnectionsClose},
    {"", "tiproxy/", &Consequences::clients, kConnectionsClose},
    {"delete-statefulset", "tidb/", &Consequences::clients, kConnectionsClose},
    {"update-service", "", &Consequences::clients, "a Service changes"},
    {"delete-service", "", &Consequences::clients, "a Service is deleted"},
    {"", "tiflash/", &Consequences::clients, "running TiFlash queries can fail"},
    {"", "ticdc/", &Consequences::clients, "changefeeds pause"},
    {"", "pd/", &Consequences::clients, kLeadersMove},
    {"", "tso/", &Consequences::clients, kLeadersMove},
    {"", "tikv/", &Consequences::clients, kLeadersMove},
});

void add_tidb_consequences(const plan::Plan& plan, Consequences& found) {
  if (changes_version(plan))
    found.lasting.emplace_back(contains(plan.warnings, "W-DOWNGRADE", &plan::Warning::code)
                                   ? "the older version can damage the data"
                                   : "TiDB does not support downgrades");
  const auto is_replacement = [](const plan::Step& step) {
    return step.reason.code == "VOLUME_REPLACED" || step.reason.code == "INSTANCE_REPLACED";
  };
  if (std::ranges::any_of(plan.steps, is_replacement))
    found.lasting.emplace_back("the old PVCs are deleted");
  // The mildest effect would only distract from the others.
  if (found.clients.size() > 1) std::erase(found.clients, kLeadersMove);
  if (contains(plan.notes, "N-SMOOTH", &CodedText::code)) found.clients.emplace_back("DDL pauses");
}

}  // namespace

SystemTable tidb_table() {
  // TiDB Operator calls APIs, and restarts a pod by lowering a partition, so it runs no command.
  return {.checks = kTidbChecks,
          .actions = kTidbActions,
          .code_place = CodePlace::Before,
          .command_word = "equivalent to",
          .folds_by_group = true,
          .tracks_data = true,
          .consequences = kTidbConsequences,
          .add_consequences = add_tidb_consequences,
          .survives = "Regions survive"};
}

}  // namespace ballast::report
