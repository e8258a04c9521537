// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/simulation/v1/volume_replacer.hpp"

#include <algorithm>
#include <cassert>
#include <set>
#include <span>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/quantity.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/pd/assessment.hpp"
#include "tidb/simulation/pd/forecast.hpp"
#include "tidb/simulation/replacement.hpp"
#include "tidb/simulation/review.hpp"

namespace ballast::tidb {
namespace {

std::string templates_text(const SetSpec& spec) {
  const std::string text =
      joined(claim_templates_of(spec), ", ", [](const kube::ClaimRequest& one) {
        return fmt::format("{} {}{}", one.name, kube::format_bytes(one.bytes),
                           one.storage_class ? " of class " + *one.storage_class : "");
      });
  return text.empty() ? "none" : text;
}

}  // namespace

bool VolumeReplacer::begin() {
  if (!is_v16()) return true;
  for (const SetSpec& spec : sets()) {
    LiveSet* live = running(spec.name);
    if (live == nullptr) continue;
    if (!check_end(spec, *live)) return false;

    const bool is_due = is_replacement_due(live_, *live, spec);
    if (is_due ? !can_start(spec, *live) : !live->is_replacing || row_.is_optional) continue;
    // PD keeps its spare members until the last replaced one has joined.
    const std::int64_t kept =
        row_.is_member()
            ? std::clamp<std::int64_t>(live->replicas - target(spec.name), 0, spec.spare_replicas)
            : 0;
    simulation_.replacements[&spec] = {is_due ? spec.spare_replicas : kept,
                                       gives_old_volumes(spec, *live)};
    if (live->is_replacing && !await_new_pods(spec, *live)) return false;
  }
  return true;
}

/// Warns if the set needs a replacement for which the plan has no steps.
bool VolumeReplacer::can_start(const SetSpec& spec, const LiveSet& live) const {
  if (row_.is_optional && row_.is_store()) {
    journal_.warn("W-STEPS-UNCERTAIN", live.statefulset,
                  "the plan lacks the steps in which the operator replaces each of its stores");
    return false;
  }
  if (row_.is_optional) {
    journal_.warn("W-REPLACEMENT-STALLS", live.statefulset,
                  fmt::format("the operator starts to replace the volumes of {}, but cannot do so "
                              "for this component. Turn volume replacement off first",
                              row_.title));
    return false;
  }

  if (!live_.scheduling || live_.scheduling->classes.empty() ||
      !input_.options.reads_storage_classes)
    return true;
  for (const kube::ClaimRequest& volume : claim_templates_of(spec)) {
    if (!volume.storage_class ||
        contains(live_.scheduling->classes, *volume.storage_class, &kube::StorageClass::name))
      continue;
    journal_.warn("W-REPLACEMENT-STALLS", live.statefulset,
                  fmt::format("the operator replaces no volume until StorageClass {} exists",
                              quoted(*volume.storage_class)));
    return false;
  }
  return true;
}

/// Rejects a replacement after which a pod would still differ from the spec.
bool VolumeReplacer::check_end(const SetSpec& spec, const LiveSet& live) const {
  if (!uses_replacement(live, spec) || row_.is_optional) return true;
  const auto reject = [&](std::string cause) {
    return journal_.reject(
        at(spec.name),
        {"U-REPLACEMENT-LOOP",
         "a replaced pod must have exactly the desired volumes, or it is replaced again",
         std::move(cause)});
  };

  for (const doc::Tree& volume : items_of(or_null(spec.block.get()).find("additionalVolumes"))) {
    if (const doc::Tree* claim = volume.at({"persistentVolumeClaim", "claimName"}))
      return reject(
          fmt::format("additionalVolumes has PVC {}, which the operator deletes too. Turn volume "
                      "replacement off",
                      quoted(claim->text())));
  }

  const auto has_same_size = [](const kube::ClaimRequest& a, const kube::ClaimRequest& b) {
    return a.name == b.name && a.bytes == b.bytes;
  };
  return input_.options.reads_storage_classes || !gives_old_volumes(spec, live) ||
         !std::ranges::equal(claim_templates_of(live.spec), claim_templates_of(spec),
                             has_same_size) ||
         reject(
             "without -cluster-permission-sc, the operator leaves the old class in the "
             "StatefulSet. Change the size too");
}

bool VolumeReplacer::gives_old_volumes(const SetSpec& spec, const LiveSet& live) const {
  std::vector<kube::ClaimRequest> volumes = claim_templates_of(live.spec);
  // A template without a class gets the default one, as the PVCs of the running pods did.
  if (!live.pods.empty()) {
    for (const kube::ClaimRequest& bound : pod_volumes(live_, live, live.pods.back())) {
      auto* volume = find_by(volumes, bound.name, &kube::ClaimRequest::name);
      if (volume != nullptr && !volume->storage_class) volume->storage_class = bound.storage_class;
    }
  }
  return !are_desired_volumes(volumes, spec);
}

bool VolumeReplacer::has_joined(const LivePod& pod) const {
  if (row_.is_member()) return live_.member_of(pod.name) != nullptr;
  if (!row_.is_store()) return pod.ready && pod.healthy;
  const Store* store = live_.store_of(component_, pod.name);
  return store != nullptr && store->state != StoreState::Tombstone;
}

/// A pod that is starting gets a step, so that the forecast counts its store.
bool VolumeReplacer::await_new_pods(const SetSpec& spec, LiveSet& live) {
  const std::vector<std::int64_t> regular = ordinals(spec.replicas, spec.slots);
  for (const std::int64_t ordinal : ordinals(target(spec.name), spec.slots)) {
    LivePod* pod = live.pod(ordinal);
    if (pod == nullptr || pod->asks_replacement || (has_joined(*pod) && rules_.is_healthy(*pod)))
      continue;
    const bool is_outdated = has_outdated_volumes(live_, live, *pod, spec);
    if (is_outdated && (has_joined(*pod) || contains(regular, ordinal))) continue;

    const bool is_stuck =
        !stuck_because(*pod, pod->ready ? pod->ready_since : pod->not_ready_since, input_.options)
             .empty();
    if (has_joined(*pod) && !pod->ready && !rules_.await_healthy(live, *pod)) return false;
    if (has_joined(*pod)) continue;
    if (is_stuck && !journal_.block_or_wait(
                        at(live.name, pod->name),
                        {"B-REPLACEMENT-WAITS",
                         "a new pod must join the database before the replacement continues",
                         pod->name + " is stuck"}))
      return false;

    std::erase_if(live.pods, [&](const LivePod& one) { return one.ordinal == ordinal; });
    if (!recreate_pod(live, ordinal)) return false;
    journal_.steps.back().has_old_volumes = is_outdated;
  }
  return true;
}

/// The operator serves the annotation replace-volume first, even if replacement is turned off.
std::vector<std::int64_t> VolumeReplacer::outdated_pods(const SetSpec& spec,
                                                        const LiveSet& live) const {
  std::vector<std::int64_t> result =
      filtered(live.pods, &LivePod::asks_replacement, &LivePod::ordinal);
  const Replacement* replaced = replacement(spec.name);
  if (replaced == nullptr) return result;

  const LiveSet& before = *initial(spec.name);
  for (const LivePod& pod : live.pods) {
    const LivePod* given = before.pod(pod.ordinal);
    if (!pod.asks_replacement &&
        (given == nullptr ? replaced->gives_old_volumes
                          : has_outdated_volumes(input_.live, before, *given, spec)))
      result.push_back(pod.ordinal);
  }
  return result;
}

bool VolumeReplacer::replace() {
  return !is_v16() || row_.is_optional || std::ranges::all_of(sets(), [&](const SetSpec& spec) {
    return replace_set(spec, *running(spec.name));
  });
}

bool VolumeReplacer::replace_set(const SetSpec& spec, LiveSet& live) {
  const std::vector<std::int64_t> outdated = outdated_pods(spec, live);
  const Replacement* replaced = replacement(spec.name);
  if (replaced != nullptr && !Upgrader(simulation_, rules_).update_configs()) return false;
  if (replaced != nullptr && has_outdated_templates(live, spec) && !recreate_set(spec, live))
    return false;

  // The last spare pod of TiKV is removed as soon as it is recreated, so it gets next to no data.
  const bool has_spare_store = row_.is_store() && replaced != nullptr && replaced->spare_pods > 0;
  for (const std::int64_t ordinal : outdated) {
    const bool returns =
        !has_spare_store || ordinal != outdated.back() || ordinal != live.pods.back().ordinal;
    if (!require_healthy(live, *live.pod(ordinal)) ||
        !(returns ? renew_volumes(live, ordinal) : delete_pod(live, ordinal, false)))
      return false;
  }
  if (replaced == nullptr) return true;

  live.rolling_update = !spec.on_delete;
  if (std::ranges::all_of(live.pods, &LivePod::updated))
    live.current_revision = live.update_revision;
  return remove_spares(spec);
}

bool VolumeReplacer::renew_volumes(LiveSet& live, std::int64_t ordinal) {
  if (!delete_pod(live, ordinal, true)) return false;
  const std::size_t deletion = journal_.steps.size() - 1;
  if (!recreate_pod(live, ordinal)) return false;
  // Between the two steps, the new pod is Pending on its node.
  journal_.steps[deletion].nodes = {journal_.steps.back().node};
  return true;
}

/// The new StatefulSet has the desired pod template too, whatever the other components do.
bool VolumeReplacer::recreate_set(const SetSpec& spec, LiveSet& live) {
  if (!check_data_directory(spec, live)) return false;
  Line& step =
      emit(Action::UpdateTemplate, at(spec.name, live.statefulset), kVolumeReplaced,
           "the PVC templates of a StatefulSet cannot change, so it is recreated", "volumes");
  step.replaces_volumes = true;
  step.changes = template_changes(live.spec, spec, input_.desired.form);
  step.changes.push_back({live.statefulset + ".spec.volumeClaimTemplates",
                          templates_text(live.spec), templates_text(spec)});
  step.substeps = {fmt::format(
      "delete StatefulSet {} but keep its pods, then recreate it with the strategy OnDelete",
      live.statefulset)};
  step.commands = {watch_set(live.statefulset)};

  if (!changed_fields(spec.name).empty()) {
    for (LivePod& pod : live.pods) pod.updated = pod.has_wished;
  }
  live.spec = spec;
  live.current_revision = live.update_revision;
  live.generation_pending = false;
  return true;
}

/// The operator takes a pod out only while all of the set are healthy, including that one.
bool VolumeReplacer::require_healthy(LiveSet& live, const LivePod& leaving) {
  const Store* store = live_.store_of(component_, leaving.name);
  const bool has_begun =
      store != nullptr
          ? store->state == StoreState::Offline || store->state == StoreState::Tombstone
          : row_.membership != Membership::None && leaving.asks_replacement && !has_joined(leaving);
  if (has_begun) return true;

  for (LivePod& pod : live.pods) {
    if (rules_.is_healthy(pod)) continue;
    if (!journal_.block_or_wait(
            at(live.name, pod.name),
            {"B-REPLACEMENT-WAITS",
             fmt::format("every pod of {} must be healthy before a volume is replaced",
                         live.statefulset),
             pod.name + " is not"}))
      return false;
    live_.mark_healthy(component_, pod);
  }

  const Store* orphan = find_where(live_.stores, [&](const Store& one) {
    const auto split = split_pod_name(one.pod);
    return !one.peer && one.state != StoreState::Tombstone && one.state != StoreState::Offline &&
           split && split->first == live.statefulset && live.pod(split->second) == nullptr;
  });
  return orphan == nullptr ||
         journal_.block(
             at(live.name, leaving.name),
             {"B-REPLACEMENT-WAITS", "every store must have a pod before a volume is replaced",
              fmt::format("store {} has none", orphan->id)});
}

bool VolumeReplacer::delete_pod(LiveSet& live, std::int64_t ordinal, bool returns) {
  assert(live.pod(ordinal) != nullptr && initial(live.name) != nullptr);
  const LivePod& pod = *live.pod(ordinal);
  Line step = scale_step(live, ordinal, -1);
  if (!rules_.before_replace(live, pod, step)) return false;

  const SetSpec& old = initial(live.name)->spec;
  for (const std::string& name : pod.claim_templates.value_or(old.claim_templates))
    step.substeps.push_back("delete PVC " + claim_name(name, pod.name));
  step.substeps.push_back("delete pod " + pod.name);
  step.replaces_volumes = returns;
  step.reason_code = kVolumeReplaced;
  step.reason = "its volumes are replaced; one pod at a time, lowest ordinal first";
  if (returns) {
    step.detail = "old volumes";
  } else {
    step.reason = "the spare pod has old volumes too, and is removed once it is recreated";
    PvcManager(simulation_, rules_).mark_for_deletion(live, step);
    step.substeps.push_back(
        fmt::format("lower replicas of {} to {}", live.statefulset, step.replicas_after));
  }
  step.waits.push_back(wait_for(fmt::format("pod {} is gone", pod.name)));
  step.commands.push_back(watch_pod(pod.name));

  remove_pod(live, ordinal);
  simulation_.capacity.delete_claims(old, step.object, input_.desired.reclaim_policy == "Delete");
  journal_.emit(std::move(step));
  return true;
}

bool VolumeReplacer::recreate_pod(LiveSet& live, std::int64_t ordinal) {
  Line step = scale_step(live, ordinal, 1);
  step.node = simulation_.capacity.node_of(step.object);
  if (step.node.empty()) {
    const auto placed = schedule(live.spec, {ordinal});
    if (!placed) return false;
    for (const Capacity::Placed& one : *placed) {
      step.node = one.node;
      step.volume = one.volume;
    }
  }

  step.replaces_volumes = true;
  step.reason_code = kVolumeReplaced;
  step.reason = "the StatefulSet creates the pod with empty volumes";
  step.detail = "new volumes";
  step.waits = {wait_for(fmt::format("pod {} is Ready and healthy", step.object))};
  step.commands = {watch_pod(step.object)};
  journal_.emit(std::move(step));
  add_pod(live.spec, live, ordinal);
  live.pod(ordinal)->updated = true;
  return true;
}

bool VolumeReplacer::remove_spares(const SetSpec& spec) {
  simulation_.replacements.erase(&spec);
  const std::size_t first = journal_.steps.size();
  const bool is_done = Scaler(simulation_, rules_).scale_in(spec.name);
  for (Line& step : std::span(journal_.steps).subspan(first)) {
    if (step.action != Action::ScaleIn) continue;
    step.reason_code = kSpareReplica;
    step.reason = "all volumes are replaced, so the spare pod is removed";
  }
  return is_done;
}

/// Unlike a scale-in, this evicts no leaders, and only PD checks the number of stores.
bool StoreRules::before_replace(const LiveSet& live, const LivePod& pod, Line& step) {
  Store* store = active_store(pod.name);
  if (store == nullptr) return true;
  const std::int64_t others = std::ranges::count_if(live_.stores, [&](const Store& other) {
    return &other != store && owns(other) && other.state == StoreState::Up;
  });
  const std::int64_t needed = row_.holds_regions() ? input_.max_replicas : 1;
  if (others < needed && !needs_unseen_peers(input_, component_)) {
    return journal_.block(
        at(live.name, pod.name),
        {"B-NO-SPARE",
         fmt::format("{} must be Up to take its Regions", counted(needed, "other store")),
         fmt::format("only {} {}", others, of_count(others, "is", "are"))});
  }

  step.store = store->id;
  step.bytes = store->used_bytes;
  StoreRules::drain(*store, pod, step);
  store->state = StoreState::Tombstone;
  return true;
}

bool PdRules::before_replace(const LiveSet& live, const LivePod& pod, Line& step) {
  const Member* own = live_.member_of(pod.name);
  if (own == nullptr) return true;
  const Target target = at(live.name, pod.name);
  const Member* other =
      find_where(live_.members, [&](const Member& one) { return one.name != pod.name; });
  if (other == nullptr && !needs_unseen_peers(input_, component_))
    return journal_.block(
        target, {"B-NO-SPARE", "another PD member must take over", "this is the only one"});
  if (!check_removal(target, live_.healthy_members() - (own->healthy ? 1 : 0), members() - 1))
    return false;

  // The operator takes the first member of PD's list, where new members have a random position.
  if (live_.leader == pod.name && other != nullptr) live_.leader = step.leader = other->name;
  step.substeps = {"if this member is leader: transfer the leadership to another member",
                   "delete member " + pod.name};
  step.commands = {pdctl(CommandUse::Watch, "member")};
  std::erase_if(live_.members, [&](const Member& member) { return member.name == pod.name; });
  return true;
}

namespace {

/// Why the operator can depart from the steps that replace the volumes of the set; empty if not.
std::string_view replacement_doubt(const Input& input, const Outcome& outcome, const LiveSet& live,
                                   const SetSpec& spec) {
  if (!restart_fields(live.spec, spec).empty() && live.spec.version != spec.version)
    return "the replaced pods get the new version without regard to the order of the components. "
           "Upgrade in a separate edit";
  if (live.is_replacing && !spec.claim_templates.empty() && input.live.claims.empty())
    return "only the PVCs show which volumes are already replaced. Give them with --kube";

  for (const Line& line : outcome.steps) {
    if (line.component != live.component) continue;
    if (line.set != live.name &&
        (line.action == Action::ScaleIn || line.action == Action::RestartPod))
      return "pods of another set can stop at the same time. Use --stages";
    if (line.set == live.name && line.action == Action::RestartPod)
      return "the StatefulSet can keep the strategy OnDelete, so that its pods restart only when "
             "you delete them";
  }
  return "";
}

/// The forecast may rely on a new pod that happens to start in the zone of the next old one. It is
/// at least as likely to start on the node that its predecessor has just left.
void check_same_nodes(const Input& input, Outcome& outcome) {
  const auto is_reported = [](const plan::Warning& one) {
    return one.severity == Severity::Danger;
  };
  if (!contains(outcome.steps, true, &Line::replaces_volumes) ||
      has_unseen_peers(input, Component::Tikv) ||
      std::ranges::any_of(outcome.warnings, is_reported))
    return;

  StoreChanges changes = store_changes(input, outcome.steps, Component::Tikv);
  bool has_moved = false;
  for (StoreLoad& store : changes.stores) {
    const StoreLoad& old = *find_by(changes.stores, store.pod, &StoreLoad::pod);
    if (store.first_wave == 0 || store.labels == old.labels) continue;
    store.labels = old.labels;
    has_moved = true;
  }
  if (!has_moved || changes.rules.sets.empty() || sum_of(changes.stores, &StoreLoad::weight) <= 0)
    return;

  const ReplicaLayout layout = layout_of(changes);
  const Forecast result = forecast(changes, layout, true);
  const Scenario* harm = result.possible_harm();
  if (harm == nullptr) return;
  add_warning(outcome, "W-PLACEMENT-OPEN", "tikv",
              fmt::format("if the replaced pods return to their nodes, PD cannot {}. For a spare "
                          "store in each zone, raise spareVolReplaceReplicas",
                          harm->stuck.empty() ? "keep the replicas of a Region apart"
                                              : "drain every store"));
}

}  // namespace

void review_replacements(const Input& input, Outcome& outcome) {
  if (input.options.by_hand) return;
  check_same_nodes(input, outcome);
  for (const LiveSet& live : all_sets(input.live)) {
    const SetSpec* spec = input.desired.find(live.component, live.name);
    if (spec == nullptr) continue;
    if (live.is_replacing && !spec->may_replace_volumes) {
      add_warning(outcome, "W-REPLACEMENT-STALLS", live.statefulset,
                  "volume replacement is turned off before it has ended, so the spare pods stay, "
                  "and no change reaches the pod template. Turn it on again");
    }
    const auto deletes_volumes = [&](const Line& line) {
      return line.replaces_volumes && line.action == Action::ScaleIn &&
             line.component == live.component && line.set == live.name;
    };
    if (!spec->may_replace_volumes || std::ranges::none_of(outcome.steps, deletes_volumes))
      continue;

    if (live.component == Component::Pd && predates(input.live, since::kPdReplacementWait)) {
      add_warning(
          outcome, "W-PD-REPLACEMENT-RACE", live.statefulset,
          fmt::format("operator {} can remove a spare member while the last replaced one "
                      "still joins. PD then keeps a member without a pod, and its pods "
                      "crash. Upgrade the operator to {} or later first",
                      input.live.operator_version, release_name(since::kPdReplacementWait)));
    }
    if (const auto doubt = replacement_doubt(input, outcome, live, *spec); !doubt.empty())
      add_warning(outcome, "W-STEPS-UNCERTAIN", live.statefulset, std::string(doubt));
    if (input.desired.reclaim_policy != "Delete" && !live.spec.claim_templates.empty())
      append_once(outcome.notes, {"N-VOLUMES-RETAINED",
                                  "with pvReclaimPolicy Retain, the replaced PersistentVolumes "
                                  "stay until you delete them"});

    plan::Warning* lost = find_by(outcome.warnings, "W-ISOLATION-LOST", &plan::Warning::code);
    if (lost != nullptr && live.component == Component::Tikv &&
        spec->spare_replicas < input.max_replicas)
      lost->text += fmt::format(
          ". For a spare store in each zone, raise {}.spareVolReplaceReplicas", spec->path);
  }
}

}  // namespace ballast::tidb
