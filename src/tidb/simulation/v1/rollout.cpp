// SPDX-License-Identifier: BSD-2-Clause
// How operator v1 scales and restarts a component.
#include <algorithm>
#include <cassert>
#include <limits>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/v1/engine.hpp"

namespace ballast::tidb {
namespace {

constexpr std::int64_t kUnlimited = std::numeric_limits<std::int32_t>::max();

/// Completes "every pod is ...".
std::string_view healthy_text(const ComponentRow& row) {
  if (row.is_member()) return "a healthy member";
  return row.is_store() ? "Ready and its store is Up" : "Ready and healthy";
}

}  // namespace

/// The most pods that one reconcile adds or removes.
std::int64_t Scaler::parallelism(const std::string& set, Action action) const {
  if (!row_.has_scale_policy) return 1;
  if (!is_v16()) return row_.is_store() ? 1 : kUnlimited;
  const SetSpec* spec = desired(set);
  if (spec == nullptr) return 1;
  return action == Action::ScaleOut ? spec->scale_out_parallelism : spec->scale_in_parallelism;
}

std::string Scaler::pace(const std::string& set, Action action) const {
  const std::int64_t pods = parallelism(set, action);
  if (pods == 1) return "one pod at a time";
  return pods == kUnlimited ? "all at once" : fmt::format("up to {} at a time", pods);
}

/// Consecutive steps of one set and direction share a batch, up to the parallelism.
std::optional<std::int64_t> Scaler::batch_of(const Line& step) {
  const std::int64_t size = parallelism(step.set, step.action);
  if (size <= 1) return std::nullopt;
  std::int64_t pods = 0;
  for (auto earlier = journal_.steps.rbegin(); earlier != journal_.steps.rend(); ++earlier) {
    if (!is_scaling(*earlier)) continue;
    if (earlier->batch != simulation_.batches || earlier->action != step.action ||
        earlier->component != component_ || earlier->set != step.set)
      break;
    ++pods;
  }
  return pods > 0 && pods < size ? simulation_.batches : ++simulation_.batches;
}

bool Scaler::scale() {
  if (!Upgrader(simulation_, rules_).write_templates_before_scaling()) return false;
  for (const SetSpec& spec : sets()) {
    if (running(spec.name) == nullptr && !create_set(spec)) return false;
    if (!scale_out(spec) || (input_.options.set_order && !scale_in(spec.name))) return false;
  }
  return std::ranges::all_of(sets(), [&](const SetSpec& spec) { return scale_in(spec.name); }) &&
         remove_sets();
}

bool Scaler::scale_once(const SetSpec& spec) {
  std::vector<std::int64_t> pods = additions(spec.name);
  const Action action = pods.empty() ? Action::ScaleIn : Action::ScaleOut;
  if (pods.empty()) pods = removals(spec.name);
  pods.resize(std::min(pods.size(), static_cast<std::size_t>(parallelism(spec.name, action))));
  return std::ranges::all_of(pods, [&](std::int64_t ordinal) {
    return action == Action::ScaleOut ? scale_out_pod(spec, ordinal)
                                      : scale_in_pod(*running(spec.name), ordinal);
  });
}

bool Scaler::create_set(const SetSpec& spec) {
  const bool resumes = live_.suspended_of(component_);
  const bool ramps = input_.options.ramp && !resumes;
  if (resumes && !rules_.before_resume(spec)) return false;
  const std::vector<std::int64_t> pods = ordinals(ramps ? 0 : spec.replicas, spec.slots);
  const auto placed = schedule(spec, pods);
  if (!placed) return false;
  if (!resumes) {
    if (initial(spec.name) == nullptr) ObjectManager(simulation_, rules_).create_for_set(spec);
    PvcManager(simulation_, rules_).warn_reused(spec, pods);
  }

  Line& step = emit(Action::CreateStatefulSet, at(spec.name, spec.statefulset),
                    resumes        ? "RESUMED"
                    : live_.exists ? "NEW_SET"
                                   : "NEW_CLUSTER",
                    resumes ? "the component is resumed, so its pods start on their old volumes"
                    : ramps ? "the set is created empty, and pods are added one at a time"
                            : "all pods of a new set start at once",
                    fmt::format("replicas {}", pods.size()));
  step.count = std::ssize(pods);
  if (!resumes) {
    step.changes = {{"image",
                     {},
                     classified_image(spec.image),
                     plan::ChangeKind::Image,
                     std::string(name_of(component_))}};
  } else if (const SetSpec* before =
                 input_.current ? input_.current->find(component_, spec.name) : nullptr) {
    step.changes = template_changes(*before, spec, input_.desired.form);
  }
  for (const Capacity::Placed& pod : *placed)
    step.placements.push_back(fmt::format("{} on {}{}", pod.pod, pod.node,
                                          pod.volume.empty() ? "" : ", volume " + pod.volume));
  step.nodes = mapped(*placed, &Capacity::Placed::node);
  if (!pods.empty())
    step.waits = {
        ready_wait(fmt::format("every pod of {} is {}", spec.statefulset, healthy_text(row_)))};
  step.commands = {watch_set(spec.statefulset)};
  start_set(spec, pods);
  return true;
}

void Scaler::start_set(const SetSpec& spec, const std::vector<std::int64_t>& ordinals) {
  assert(running(spec.name) == nullptr);
  std::optional<bool>& synced = live_.synced_of(component_);
  if (live_.of(component_).empty() && synced) synced = true;
  LiveSet& live = live_.add_set(spec);
  live.replicas = std::ssize(ordinals);
  for (const std::int64_t ordinal : ordinals) {
    LivePod& pod = live.pods.emplace_back();
    pod.ordinal = ordinal;
    pod.name = pod_name(spec.statefulset, ordinal);
    // A pod that starts on an existing volume brings its old store back.
    if (live_.store_of(component_, pod.name) == nullptr) register_pod(pod.name);
    live_.mark_healthy(component_, pod);
  }
}

bool Scaler::remove_sets() {
  for (const std::string& set : removed_sets()) {
    const LiveSet& live = *running(set);
    if (live.pods.empty()) continue;
    journal_.warn(
        "W-REMOVE-UNDRAINED", live.statefulset,
        fmt::format("{} still has {}. Scale it to 0 first, and remove it in a second edit", set,
                    counted(live.pods.size(), "pod")));
    if (!scale_in(set)) return false;
  }
  ObjectManager objects(simulation_, rules_);
  for (const std::string& set : removed_sets()) {
    const LiveSet& live = *running(set);
    assert(live.pods.empty());
    emit(Action::DeleteStatefulSet, at(set, live.statefulset), "SET_REMOVED",
         fmt::format("{} is no longer in the spec and has no pods", set))
        .commands = {watch_set(live.statefulset)};
    objects.delete_for_set(live);
    erase_set(live);
  }
  objects.delete_last_set_service();
  return true;
}

bool Scaler::scale_out(const SetSpec& spec) {
  const std::vector<std::int64_t> added = additions(spec.name);
  if (added.empty()) return true;
  const LiveSet& live = *running(spec.name);
  const bool is_changed = !changed_fields(spec.name).empty();
  const bool uses_old_template =
      is_v16() && !live.pods.empty() && (is_changed || live.gives_old_template());
  const bool is_replaced = replacement(spec.name) != nullptr;
  const auto placed =
      schedule(is_replaced || (uses_old_template && is_changed) ? live.spec : spec, added);
  if (!placed) return false;
  if (uses_old_template && !is_replaced) {
    journal_.warn("W-SCALE-OLD-TEMPLATE", spec.statefulset,
                  is_changed ? "new pods start on the old template and are restarted afterwards; "
                               "upgrade first, then scale out"
                             : "during a rollout, new pods start on the old template and are "
                               "restarted afterwards; scale out when the rollout has finished");
  }
  const auto size = static_cast<std::size_t>(parallelism(spec.name, Action::ScaleOut));
  for (std::size_t i = 0; i < added.size(); ++i) {
    // If delete slots only swap pods, the operator does not consider the set to be scaling.
    if (i % size == 0 && live.replicas == target(spec.name) &&
        !Upgrader(simulation_, rules_).write_template_early(spec.name))
      return false;
    if (!scale_out_pod(spec, added[i])) return false;
    if (i < placed->size()) {
      journal_.steps.back().node = (*placed)[i].node;
      journal_.steps.back().volume = (*placed)[i].volume;
    }
  }
  return true;
}

bool Scaler::scale_out_pod(const SetSpec& spec, std::int64_t ordinal) {
  LiveSet& live = *running(spec.name);
  Line step = scale_step(live, ordinal, 1);
  if (!PvcManager(simulation_, rules_).delete_leftovers(spec, step)) return false;
  step.commands.push_back(watch_pod(step.object));
  if (!rules_.before_add(live, step)) return false;
  explain_scale_out(spec, live, step);
  if (const Replacement* replaced = replacement(spec.name))
    step.has_old_volumes = replaced->gives_old_volumes;
  step.substeps.push_back(
      fmt::format("raise replicas of {} to {}", spec.statefulset, step.replicas_after));
  step.waits.push_back(
      ready_wait(row_.is_member() ? fmt::format("member {} is healthy", step.object)
                                  : fmt::format("pod {} is {}", step.object, healthy_text(row_))));
  step.batch = batch_of(step);
  journal_.emit(std::move(step));
  add_pod(spec, live, ordinal);
  return true;
}

void Scaler::explain_scale_out(const SetSpec& spec, const LiveSet& live, Line& step) const {
  const std::int64_t records = failover_pods(spec.name);
  const std::vector<std::int64_t> all = ordinals(target(spec.name), spec.slots);
  // The failover pods follow the desired ones, in the order of their records.
  const std::int64_t record = std::ranges::find(all, step.ordinal) - all.begin() - spec.replicas;
  if (record < 0) {
    step.reason_code = initial(spec.name) == nullptr ? "NEW_SET" : "REPLICAS_RAISED";
    step.reason = fmt::format("set {} scales out to {} replicas, lowest ordinal first, {}",
                              spec.name, all.size(), pace(spec.name, Action::ScaleOut));
    return;
  }
  if (record >= records && replacement(spec.name) != nullptr) {
    step.reason_code = "SPARE_REPLICA";
    step.reason = "spareVolReplaceReplicas adds this pod while the volumes are replaced";
    return;
  }
  step.reason_code = "FAILOVER_RECORDED";
  step.reason = fmt::format("{} of {} {}", counted(records, "failure record"), spec.name,
                            of_count(records, "adds a pod", "add a pod each"));
  if (!row_.is_store() || record >= records) return;
  const Store* lost =
      live_.store_of(component_, live.failures[static_cast<std::size_t>(record)].pod);
  step.bytes = lost == nullptr ? std::nullopt : lost->used_bytes;
}

bool Scaler::scale_in(const std::string& set) {
  const std::vector<std::int64_t> removed = removals(set);
  const auto size = static_cast<std::size_t>(parallelism(set, Action::ScaleIn));
  for (std::size_t i = 0; i < removed.size(); ++i) {
    LiveSet& live = *running(set);
    if (i % size == 0 && !rules_.before_scale_in(live, std::span(removed).subspan(
                                                           i, std::min(size, removed.size() - i))))
      return false;
    // A forced upgrade may have removed the pod already.
    if (live.pod(removed[i]) != nullptr && !scale_in_pod(live, removed[i])) return false;
    if ((i + 1) % size == 0 && !Upgrader(simulation_, rules_).restart_during_scale_in(set))
      return false;
  }
  return true;
}

bool Scaler::scale_in_pod(LiveSet& live, std::int64_t ordinal) {
  assert(live.pod(ordinal) != nullptr);
  Line step = scale_step(live, ordinal, -1);
  if (const SetSpec* spec = desired(live.name)) {
    const LiveSet* before = initial(live.name);
    const bool has_recovered = before != nullptr && !before->failures.empty() &&
                               live.failures.empty() && before->spec.replicas == spec->replicas;
    step.reason_code = has_recovered ? "FAILOVER_ENDED" : "REPLICAS_LOWERED";
    step.reason =
        fmt::format("set {} scales in to {} replicas, {}highest ordinal first, {}", live.name,
                    target(live.name), spec->slots.empty() ? "" : "without the delete slots, ",
                    pace(live.name, Action::ScaleIn));
  } else {
    step.reason_code = "SET_REMOVED";
    step.reason = fmt::format("{} is no longer in the spec, so it is scaled to 0", live.name);
  }
  step.commands = {watch_pod(step.object)};
  if (!rules_.before_remove(live, *live.pod(ordinal), step)) return false;
  step.batch = batch_of(step);
  PvcManager(simulation_, rules_).mark_for_deletion(live, step);
  if (step.evicts) step.substeps.emplace_back("remove the eviction scheduler");
  step.substeps.push_back(
      fmt::format("lower replicas of {} to {}", live.statefulset, step.replicas_after));
  step.waits.push_back(wait_for(fmt::format("pod {} is gone", step.object)));
  remove_pod(live, ordinal);
  live.reset_partition(input_.options.profile);
  if (journal_.emit(std::move(step)).awaits_majority) regain_majority(live_);
  return true;
}

/// Why an earlier component holds this upgrade back, if one does.
std::optional<Violation> Upgrader::busy_predecessor() const {
  if (!is_v16()) return std::nullopt;
  for (const ComponentRow& other : kComponentTable) {
    if (!row_.upgrades_after.contains(other.component)) continue;
    Violation busy{"B-GATE", fmt::format("{} must finish scaling and upgrading first", other.name),
                   fmt::format("{} is still busy", other.name)};
    bool is_planned = false;
    for (const Line& step : journal_.steps) {
      if (step.component != other.component) continue;
      if (step.action == Action::Blocked && step.code != "B-GATE") return busy;
      is_planned = is_planned || is_step(step);
    }
    // The status reports work that the plan cannot explain, so its end cannot be predicted.
    if (!is_planned && is_changing(lookup(live_.other_phases, std::string(other.name))))
      return busy;
    const ComponentView view(simulation_, other.component);
    for (const SetSpec& spec : view.sets()) {
      const LiveSet* live = view.running(spec.name);
      if (live == nullptr || !view.is_manual(spec, *live) ||
          std::ranges::all_of(live->pods, &LivePod::updated))
        continue;
      busy.observed = fmt::format(
          "{} has updateStrategy OnDelete, so it upgrades only when you delete its pods",
          live->statefulset);
      return busy;
    }
  }
  return std::nullopt;
}

bool Upgrader::is_unpartitioned(const SetSpec& spec) const {
  return is_v16() && (!row_.has_partition || (!row_.upgrades_when_empty && spec.replicas == 0));
}

bool Upgrader::update_configs() {
  return std::ranges::all_of(sets(), [&](const SetSpec& spec) {
    LiveSet* live = running(spec.name);
    return live == nullptr || update_config(spec, *live);
  });
}

bool Upgrader::upgrade() {
  if (!update_configs()) return false;
  const std::optional<Violation> busy = busy_predecessor();
  for (const SetSpec& spec : sets()) {
    if (!needs_upgrade(spec)) continue;
    LiveSet& live = *running(spec.name);
    if (!busy) {
      if (!roll_out(spec, live)) return false;
      continue;
    }
    if (!write_metadata(spec)) return false;
    // Only the upgrade waits. The rest of the component is still reconciled.
    journal_.block(at(spec.name), *busy);
  }
  return true;
}

bool Upgrader::write_metadata(const SetSpec& spec) {
  LiveSet& live = *running(spec.name);
  if (!is_v16() || !row_.has_partition) return true;
  SetSpec relabelled = live.spec;
  relabelled.replicas = spec.replicas;
  relabelled.on_delete = spec.on_delete;
  relabelled.shown = spec.shown;
  for (const char* field : {"annotations", "labels"}) {
    relabelled.pod_template.erase(field);
    if (const auto value = spec.pod_template.find(field); value != spec.pod_template.end())
      relabelled.pod_template.insert(*value);
  }
  return update_template(relabelled, live);
}

bool Upgrader::write_template_early(const std::string& set) {
  if (!is_v16() || changed_fields(set).empty() || replacement(set) != nullptr) return true;
  // The operator reconciles all components in each pass, so an earlier one is still changing.
  if (busy_predecessor() || follows_earlier_change()) return true;
  const SetSpec& spec = *desired(set);
  LiveSet& live = *running(set);
  return !rules_.can_upgrade_early(spec, live) ||
         (rules_.before_upgrade(spec, live) && update_template(spec, live));
}

bool Upgrader::write_templates_before_scaling() {
  return std::ranges::all_of(sets(), [&](const SetSpec& spec) {
    LiveSet* live = running(spec.name);
    if (live == nullptr || !is_unpartitioned(spec)) return true;
    return (!row_.has_partition && busy_predecessor()) || update_template(spec, *live);
  });
}

bool Upgrader::upgrade_before_block(const SetSpec& spec) {
  if (!is_unpartitioned(spec)) return true;
  LiveSet& live = *running(spec.name);
  if (row_.has_partition) return update_template(spec, live);
  // A set without a partition waits for an earlier upgrade, but not for scaling.
  const bool waits = std::ranges::any_of(journal_.steps, [&](const Line& step) {
    return step.action == Action::UpdateTemplate && row_.upgrades_after.contains(*step.component);
  });
  return waits || !needs_upgrade(spec) || roll_out(spec, live);
}

bool Upgrader::restart_during_scale_in(const std::string& set) {
  const SetSpec* spec = desired(set);
  LiveSet& live = *running(set);
  if (spec == nullptr || !is_unpartitioned(*spec) || is_manual(*spec, live) ||
      !changed_fields(set).empty())
    return true;
  const std::int64_t partition = row_.has_partition ? target(set) : 0;
  for (auto pod = live.pods.rbegin(); pod != live.pods.rend() && pod->ordinal >= partition; ++pod) {
    live.partition = partition;
    if (!pod->updated && !restart(*spec, live, *pod)) return false;
    // The next removal follows at once, unless it has to wait for the restarted pod.
    if (!rules_.calls_leaving_pod()) break;
  }
  return true;
}

/// With configUpdateStrategy InPlace, the ConfigMap changes and no pod restarts.
bool Upgrader::update_config(const SetSpec& spec, LiveSet& live) {
  std::vector<std::string> fields = config_fields(live.spec, spec);
  if (live.spec.data_sub_dir != spec.data_sub_dir) fields.emplace_back("dataSubDir");
  if (live.spec.config_rollout || spec.config_rollout || fields.empty()) return true;
  // The new template starts or stops to mount a ConfigMap, so there is none to update.
  if (contains(changed_fields(spec.name), "configMap")) return true;
  if (!check_data_directory(spec, live)) return false;
  Line& step = emit(Action::UpdateConfigMap, at(spec.name, spec.config_map), "TEMPLATE_CHANGED",
                    fmt::format("{} changes in place", join(fields, ", ")));
  step.changes = config_changes(live.spec, spec, input_.desired.form);
  step.commands = {kubectl(CommandUse::Watch, "get configmap {}", spec.config_map)};
  if (!row_.reloads_config)
    journal_.note("N-CONFIG-NEEDS-RESTART",
                  fmt::format("{}: the new configuration takes effect when a pod restarts, and the "
                              "operator restarts none for it",
                              spec.config_map));
  live.spec.config = spec.config;
  live.spec.manages_config = spec.manages_config;
  live.spec.data_sub_dir = spec.data_sub_dir;
  return true;
}

bool Upgrader::update_template(const SetSpec& spec, LiveSet& live) {
  const std::vector<std::string> fields = changed_fields(live.spec, spec);
  if (fields.empty()) return true;
  if (!check_template(spec, live)) return false;
  const bool manual = is_manual(spec, live);
  const bool skips_upgrader = is_v16() && !row_.upgrades_when_empty && spec.replicas == 0;
  const std::int64_t held = skips_upgrader ? target(spec.name) : std::ssize(live.pods);
  const std::int64_t partition =
      manual || !rules_.uses_partition() ? 0 : held + std::ssize(spec.slots);
  const bool restarts_now = !live.pods.empty() && live.pods.back().ordinal >= partition;

  Line& step =
      emit(Action::UpdateTemplate, at(spec.name, live.statefulset), "TEMPLATE_CHANGED",
           manual         ? "the pods restart only when you delete them"
           : restarts_now ? "no partition holds the pods back, so Kubernetes starts to restart them"
                          : "the partition holds all pods back, so nothing restarts yet",
           fmt::format("partition {} fields {}", partition, join(fields, ",")));
  step.partition = partition;
  if (contains(fields, "config") && spec.manages_config)
    step.substeps.push_back(
        fmt::format("write ConfigMap {}, with a hash of its content in the name", spec.config_map));
  step.substeps.push_back(
      fmt::format("change {} in the template of {}", join(fields, ", "), live.statefulset));
  step.commands = {watch_set(live.statefulset)};
  step.changes = template_changes(live.spec, spec, input_.desired.form);

  // The volumes change in steps of their own.
  const auto storage = std::pair(live.spec.storage_bytes, live.spec.storage_class);
  live.spec = spec;
  if (is_v16() && !row_.holds_regions())
    std::tie(live.spec.storage_bytes, live.spec.storage_class) = storage;
  live.partition = partition;
  if (is_v16()) live.rolling_update = !manual;
  live.update_revision = fmt::format("{}-planned", live.statefulset);
  for (LivePod& pod : live.pods) {
    pod.updated = pod.has_wished;
    if (pod.has_wished && !pod.revision.empty()) live.update_revision = pod.revision;
  }
  return true;
}

bool Upgrader::roll_out(const SetSpec& spec, LiveSet& live) {
  // The pods that remain in a rollout need nodes too.
  if (changed_fields(live.spec, spec).empty() && !check_template(spec, live)) return false;
  if (!rules_.before_upgrade(spec, live) || !update_template(spec, live)) return false;
  if (is_v16() && !live.rolling()) return rules_.end_rollout(live, live.pods, false);
  if (is_manual(spec, live)) return rules_.await_deletion(live);
  // A rollback to the current revision ends with the last outdated pod. The operator does not check
  // the pods below it.
  const bool is_rollback =
      is_v16() && !live.update_revision.empty() && live.current_revision == live.update_revision;
  for (std::span rest(live.pods); !rest.empty(); rest = rest.first(rest.size() - 1)) {
    if (is_rollback && std::ranges::all_of(rest, &LivePod::updated)) {
      if (!rules_.end_rollout(live, rest, true)) return false;
      break;
    }
    LivePod& pod = rest.back();
    if (!pod.updated) {
      if (!restart(spec, live, pod)) return false;
      continue;
    }
    if (rules_.is_healthy(pod)) {
      rules_.await_min_ready(live, pod);
    } else if (!rules_.await_healthy(live, pod)) {
      return false;
    }
    rules_.after_restart(spec, pod);
  }
  live.current_revision = live.update_revision;
  live.generation_pending = false;
  return true;
}

bool Upgrader::restart(const SetSpec& spec, LiveSet& live, LivePod& pod) {
  assert(!pod.updated);
  const LiveSet* before = initial(spec.name);
  const std::int64_t partition = is_unpartitioned(spec) ? live.partition.value_or(0) : pod.ordinal;
  Line step =
      make_step(Action::RestartPod, at(spec.name, pod.name),
                before != nullptr && before->rolling() ? "ROLLING_CONTINUES" : "TEMPLATE_CHANGED",
                "the pod runs the old template; pods restart one at a time, highest ordinal first",
                row_.has_partition ? fmt::format("partition {}", partition) : "-");
  step.ordinal = pod.ordinal;
  step.partition = partition;
  if (!rules_.before_restart(spec, live, pod, step)) return false;
  step.commands.push_back(watch_pod(pod.name));
  step.commands.push_back(
      kubectl(CommandUse::Watch,
              "get pod -l app.kubernetes.io/instance={},app.kubernetes.io/component={} -L "
              "controller-revision-hash",
              input_.desired.name, row_.name));
  step.node = simulation_.capacity.node_of(pod.name);
  live.partition = journal_.emit(std::move(step)).partition;
  pod.updated = true;
  live_.mark_healthy(component_, pod);
  return true;
}

}  // namespace ballast::tidb
