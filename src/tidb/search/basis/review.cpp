// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/search/basis/review.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "../../../operators/diff/diff.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/words.hpp"
#include "ballast/plan/unplanned.hpp"
#include "ballast/tidb/search/basis/end_state.hpp"
#include "checks.hpp"

namespace ballast::tidb {

namespace {

bool is_of_region_store(const Line& line) {
  return line.component && row_of(*line.component).holds_regions();
}

void assume_pd_config(const Input& input, Outcome& outcome) {
  const bool stops_store = std::ranges::any_of(outcome.steps, [](const Line& line) {
    return is_of_region_store(line) &&
           (line.action == Action::ScaleIn || line.action == Action::RestartPod ||
            line.action == Action::FailoverReplace);
  });
  // Without the stores, the plan already says that these checks were not made.
  if (stops_store && input.live.stores_known && !input.live.replication_known)
    outcome.assumptions.push_back(assumed_replication(input));
}

/// Operator v1 ends each reconcile early while a store drains, before it looks at any volume.
void check_late_expansion(const Input& input, Outcome& outcome) {
  if (input.options.profile != Profile::V16) return;
  const Line* removal = nullptr;
  for (const Line& line : outcome.steps) {
    if (line.action == Action::ScaleIn && row_of(*line.component).is_store()) removal = &line;
    if (removal == nullptr || line.action != Action::ExpandVolume) continue;
    return add_warning(outcome, "W-EXPANSION-WAITS", removal->object,
                       "the volumes grow only after this store has been drained, so its data must "
                       "fit on their current size. Grow them first, in a separate edit");
  }
}

/// No step waits for the rebalancing, so it is not part of the bytes of a step.
void note_rebalancing(const Input& input, Outcome& outcome) {
  const bool rebalances = std::ranges::any_of(outcome.steps, [&](const Line& line) {
    const bool adds_pods = line.action == Action::ScaleOut
                               ? line.replicas_after > line.replicas_before
                               : line.action == Action::CreateStatefulSet && line.count > 0;
    return adds_pods && line.bytes == 0 && row_of(*line.component).is_store() &&
           std::ranges::any_of(input.live.of(*line.component),
                               [](const LiveSet& set) { return !set.pods.empty(); });
  });
  if (rebalances) {
    outcome.notes.push_back({"N-REBALANCE",
                             "PD moves Regions to the new stores in the background, and the plan "
                             "does not wait for it"});
  }
}

void add_operator_assumptions(const Input& input, Outcome& outcome) {
  // A component gets its new template only when those before it are done.
  const auto is_awaited = [&](Component c) {
    const std::string& phase = input.live.phase_of(c);
    return (phase == "Upgrade" || phase == "Scale") &&
           row_of(Component::Tidb).upgrades_after.contains(c);
  };
  if (std::ranges::any_of(kAllComponents, is_awaited))
    outcome.assumptions.push_back(
        {"A-PENDING-EDITS",
         "no unseen edit of a later component waits for the changes in progress"});
}

/// How operator v1.6.6 is known to depart from the simulation for this set; empty if it does not.
std::string_view known_difference(const Input& input, const LiveSet& live, const SetSpec& spec) {
  const std::vector<std::string> fields = restart_fields(live.spec, spec);
  const std::int64_t added = spec.replicas + live.failover_pods(Profile::V16) - live.replicas;
  const bool resizes = spec.storage_bytes != live.spec.storage_bytes;
  if (resizes && input.desired.paused)
    return "the operator deletes the StatefulSet, but not its pods, in spite of the pause";
  if (spec.component == Component::Pump && spec.replicas == 0 && added < 0)
    return "a change to TiDB or TiCDC starts while Pump still has pods";
  if (spec.storage_class != live.spec.storage_class &&
      input.options.features.contains("VolumeModifying"))
    return "the operator modifies the existing volumes through the cloud provider's API";
  if (spec.component == Component::Tikv && added > 0 && (live.rolling() || !fields.empty()))
    return "the first leader eviction can start on another store, and new pods can restart "
           "together or twice";
  if (fields.empty()) return "";
  if (added <= -2 && (contains(fields, "labels") || contains(fields, "annotations")))
    return "pods that are removed later also restart, without moving their leaders first";
  if (spec.component == Component::Ticdc && std::abs(added) >= 2)
    return "the operator scales and restarts these pods at the same time";
  if (spec.component == Component::Tikv && added == 0 &&
      contains(input.live.stores, StoreState::Offline, &Store::state))
    return "an Offline store can become Tombstone first, and its pod then restarts with the next "
           "one";
  if (spec.component == Component::Pump && resizes)
    return "the operator restarts Pump without waiting for PD and TiKV";
  const bool suspends = std::ranges::any_of(all_sets(input.desired), [&](const SetSpec& other) {
    return other.suspended && !input.live.suspended_of(other.component);
  });
  return suspends ? "the rollout can stop earlier or later, because of the suspension" : "";
}

/// The operator gets through some reconciles before it reaches a block that follows scaling.
bool races_with_block(const Input& input, const Outcome& outcome) {
  const Line* block = outcome.first_block();
  if (block == nullptr ||
      (block->code != "B-VOLUME-MOUNT" && std::ranges::none_of(outcome.steps, is_scaling)))
    return false;
  return std::ranges::any_of(all_sets(input.live), [&](const LiveSet& live) {
    const SetSpec* spec = input.desired.find(live.component, live.name);
    return spec != nullptr && !restart_fields(live.spec, *spec).empty();
  });
}

void assume_starting_pods(const Input& input, Outcome& outcome) {
  for (const Line& line : outcome.steps) {
    if (line.action != Action::Wait || !line.component) continue;
    const Member* member = input.live.member_of(line.object);
    const bool is_joining =
        row_of(*line.component).is_member() && (member == nullptr || !member->healthy);
    const auto is_starting = [&](const LivePod& pod) {
      return pod.name == line.object && (!pod.ready || is_joining);
    };
    if (std::ranges::none_of(all_pods(input.live, *line.component), is_starting)) continue;
    append_once(outcome.assumptions,
                {"A-POD-STARTS",
                 fmt::format("{} becomes Ready; otherwise the operator stops there{}", line.object,
                             row_of(*line.component).is_member()
                                 ? ". The leader can then move to it instead of the member shown"
                                 : "")});
  }
}

/// The chart names each ConfigMap after its content, and Helm deletes the previous one.
void check_chart_config_maps(const Input& input, Outcome& outcome) {
  if (input.desired.form != Form::Values) return;
  for (const LiveSet& live : all_sets(input.live)) {
    const SetSpec* spec = input.desired.find(live.component, live.name);
    if (spec == nullptr || !live.rolling() || !contains(restart_fields(live.spec, *spec), "config"))
      continue;
    add_warning(outcome, "W-CONFIGMAP-DELETED", live.statefulset,
                "Helm deletes the ConfigMap of the rollout in progress, so a pod that is being "
                "recreated can stay in ContainerCreating. Wait until the rollout has finished");
  }
}

void check_first_configs(const Input& input, Outcome& outcome) {
  for (const LiveSet& live : all_sets(input.live)) {
    const SetSpec* spec = input.desired.find(live.component, live.name);
    if (spec == nullptr || live.spec.manages_config || !spec->manages_config) continue;
    add_warning(outcome, "W-CONFIG-REPLACED", live.statefulset,
                fmt::format("its first config replaces all settings of ConfigMap {}, which the "
                            "operator did not manage",
                            spec->config_map));
  }
}

void check_known_differences(const Input& input, Outcome& outcome) {
  if (contains(outcome.warnings, "U-PD-QUORUM", &plan::Warning::code)) {
    add_warning(outcome, "W-STEPS-UNCERTAIN", input.desired.name,
                "without a PD quorum, the later steps may never happen, or be forced all at once");
  } else if (races_with_block(input, outcome)) {
    add_warning(outcome, "W-STEPS-UNCERTAIN", input.desired.name,
                "before the block, the rollout can get further, or less far, than the plan shows");
  }
  for (const LiveSet& live : all_sets(input.live)) {
    const SetSpec* spec = input.desired.find(live.component, live.name);
    const std::string_view difference = spec == nullptr ? "" : known_difference(input, live, *spec);
    if (difference.empty()) continue;
    add_warning(outcome, "W-STEPS-UNCERTAIN", live.statefulset,
                fmt::format("unlike in the plan, {}. Use separate edits", difference));
  }
}

/// The simulation of operator v2 lets a starting instance become Ready after one reconcile.
void check_starting_instances(const Input& input, Outcome& outcome) {
  for (const LiveSet& live : all_sets(input.live)) {
    const LivePod* pod = find_by(live.pods, false, &LivePod::ready);
    const auto stops_another = [&](const Line& line) {
      return line.component == live.component && line.set == live.name &&
             line.object != pod->name &&
             (line.action == Action::RestartPod || line.action == Action::ScaleIn);
    };
    if (pod == nullptr || live.spec.suspended || std::ranges::none_of(outcome.steps, stops_another))
      continue;
    add_warning(outcome, "W-STEPS-UNCERTAIN", live.statefulset,
                fmt::format("the order of the steps depends on when {} becomes Ready", pod->name));
  }
}

/// Operator v1 never cancels the removal of a store, even if the spec keeps its pod.
void check_offline_stores(const Input& input, Outcome& outcome) {
  if (input.options.profile == Profile::V2) return;
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    if (live == nullptr || live->spec.replicas >= spec.replicas) continue;
    for (const std::int64_t ordinal : ordinals(spec.replicas, spec.slots)) {
      const Store* store = input.live.store_of(pod_name(spec.statefulset, ordinal));
      if (store == nullptr || store->state != StoreState::Offline) continue;
      add_warning(outcome, "W-STORE-OFFLINE", store->pod,
                  fmt::format("its store stays Offline and PD goes on draining it. To keep the "
                              "store, run: {}",
                              pdctl(input, fmt::format("store cancel-delete {}", store->id))));
    }
  }
}

plan::Warning warning_of(const Edit& edit) {
  if (edit.kind == Edit::Kind::Pruned)
    return operators::rejected_field(edit.code, edit.path, edit.text);
  plan::Warning warning = plan::unplanned_change(edit.code, edit.path, edit.text);
  warning.severity = edit.kind == Edit::Kind::InPlace ? Severity::Note : severity_of(edit.code);
  if (edit.kind != Edit::Kind::Unplanned) warning.subject.kind = "field";
  if (edit.code == "U-DELETE-WITH-DATA")
    warning.text += ". The steps below show the safe order instead: " + edit.workaround;
  return warning;
}

}  // namespace

void block_at(Outcome& outcome, std::size_t index, Line block, Remedy remedy) {
  outcome.steps.resize(index);
  outcome.steps.push_back(std::move(block));
  for (plan::Warning& warning : outcome.warnings) {
    if (warning.steps.empty()) continue;
    std::erase_if(warning.steps, [&](int line) { return static_cast<std::size_t>(line) > index; });
    if (warning.steps.empty()) warning.code.clear();
  }
  std::erase_if(outcome.warnings, [&](const plan::Warning& warning) {
    const bool is_about_removal =
        warning.code == "W-CLAIM-LEFT" || warning.code == "W-REMOVE-UNDRAINED";
    return warning.code.empty() || (index == 0 && is_about_removal);
  });
  if (outcome.first_block() != &outcome.steps.back()) return;
  outcome.remedies = {std::move(remedy)};
  outcome.snippet.clear();
}

void review(const Input& input, Outcome& outcome) {
  const std::vector<Edit>& edits = input.desired.edits;
  // The edits say the same as the simulation's general warning, but field by field.
  if (input.desired.edits_known)
    std::erase_if(outcome.warnings, [](const auto& one) { return one.code == "W-NOT-PLANNED"; });
  bool is_blocked = false;
  for (const Edit& edit : edits) {
    const bool blocks = edit.kind == Edit::Kind::Rejected ||
                        (edit.kind == Edit::Kind::Unsafe && !input.options.allow_unsafe);
    if (!blocks) {
      outcome.warnings.push_back(warning_of(edit));
      continue;
    }
    Line block;
    block.action = Action::Blocked;
    block.other = "cluster";
    block.object = edit.path;
    block.code = block.detail = edit.code;
    block.reason = edit.text;
    Remedy remedy{edit.workaround.empty() ? "revert " + edit.path : edit.workaround};
    remedy.set = edit.set;
    block_at(outcome, is_blocked ? outcome.steps.size() : 0, std::move(block), std::move(remedy));
    is_blocked = true;
  }
  check_pd_obstacles(input, outcome);
  check_drains(input, outcome);
  assume_pd_config(input, outcome);
  check_late_expansion(input, outcome);
  check_independent_sets(input, outcome);
  if (input.options.profile == Profile::V16) check_known_differences(input, outcome);
  if (input.options.profile == Profile::V2) check_starting_instances(input, outcome);
  if (!outcome.steps.empty() || !edits.empty()) add_operator_assumptions(input, outcome);
  check_operator_release(input, outcome);
  check_offline_stores(input, outcome);
  check_chart_config_maps(input, outcome);
  check_first_configs(input, outcome);
  assume_starting_pods(input, outcome);
  note_rebalancing(input, outcome);
}

}  // namespace ballast::tidb
