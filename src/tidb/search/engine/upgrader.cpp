// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/tidb/search/basis/changes.hpp"
#include "reconcilers.hpp"
#include <algorithm>
#include <cassert>

namespace ballast::tidb {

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
  if (!is_v16() || changed_fields(set).empty()) return true;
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
