// SPDX-License-Identifier: BSD-2-Clause
// How operator v1 manages Services, ConfigMaps and PVCs.
#include <algorithm>
#include <cassert>

#include "core/find.hpp"
#include "kube/quantity.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/v1/engine.hpp"
#include "tidb/simulation/volume_modifier.hpp"

namespace ballast::tidb {

void ObjectManager::service(Action action, const std::string& set, const std::string& name,
                            std::string reason) {
  const char* code = action == Action::CreateService   ? (live_.exists ? "NEW_SET" : "NEW_CLUSTER")
                     : action == Action::DeleteService ? "SET_REMOVED"
                                                       : "SERVICE_CHANGED";
  emit(action, at(set, name), code, std::move(reason)).commands = {
      kubectl(CommandUse::Watch, "get service {}", name)};
}

bool ObjectManager::has_set_services(std::size_t sets) const {
  return row_.services == ServiceLayout::PerSet && sets > 1 && input_.desired.form != Form::Hetero;
}

void ObjectManager::create_services() {
  const std::string& cluster = input_.desired.name;
  const auto& before = input_.live.of(component_);
  if (before.empty()) {
    if (sets().empty() || live_.suspended_of(component_)) return;
    const std::string client = client_service(cluster, component_);
    const std::string peer = peer_service(cluster, component_);
    if (row_.services == ServiceLayout::PeerAndClient) {
      service(Action::CreateService, "", client,
              fmt::format("clients reach {} through it", row_.title));
      service(Action::CreateService, "", peer,
              fmt::format("the headless Service gives the {} pods their DNS names", row_.title));
    } else {
      service(Action::CreateService, "", peer,
              "the headless Service gives the pods their DNS names");
    }
    if (row_.services == ServiceLayout::PerSet)
      service(Action::CreateService, "", client,
              fmt::format("the main Service selects all {} pods", row_.title));
  }
  if (!has_set_services(sets().size())) return;
  if (before.size() == 1) label_default_set();
  for (const SetSpec& spec : sets()) {
    if (before.size() > 1 && running(spec.name) != nullptr) continue;
    service(Action::CreateService, spec.name, set_service(cluster, spec.name),
            fmt::format("each {} set gets its own Service", row_.title));
  }
}

void ObjectManager::label_default_set() {
  const LiveSet* live = running(kDefaultSet);
  if (live == nullptr || live->pods.empty() || desired(kDefaultSet) == nullptr) return;
  Line& step =
      emit(Action::LabelPods, at(live->name, live->statefulset), "NEW_SET",
           "the Service of the default set selects its pods by this label; the pods do not restart",
           fmt::format("pods {}-{}", live->pods.front().ordinal, live->pods.back().ordinal));
  step.commands = {kubectl(
      CommandUse::Watch,
      "get pod -l app.kubernetes.io/instance={},app.kubernetes.io/component={} --show-labels",
      input_.desired.name, row_.name)};
  for (const LivePod& pod : live->pods)
    step.commands.push_back(kubectl(
        CommandUse::Hand, "label pod {} tidb.pingcap.com/statefulset-name=default", pod.name));
}

void ObjectManager::update_services() {
  if (!input_.current || !input_.current->given_of(component_) ||
      row_.services == ServiceLayout::Peer)
    return;
  const ClusterSpec& current = *input_.current;
  const bool is_optional = row_.services == ServiceLayout::PerSet;
  const auto is_changed = [&](std::string_view set) {
    const SetSpec* before = current.find(component_, set);
    if (before == nullptr || desired(set) == nullptr) return false;
    // The operator does not delete a Service that the spec no longer has.
    if (is_optional && desired(set)->service.empty()) return false;
    // A key such as "labels.team" is merged into the Service, so its removal changes nothing.
    return std::ranges::any_of(
        differing(before->service, desired(set)->service), [&](const std::string& key) {
          return key.find('.') == std::string::npos || desired(set)->service.contains(key);
        });
  };
  const std::string client = client_service(input_.desired.name, component_);
  const bool is_chart = current.form == Form::Values || input_.desired.form == Form::Values;
  // In the chart, the cluster-level field `services` configures the Service of PD.
  if (is_chart && row_.is_member()) {
    if (current.services != input_.desired.services ||
        (current.form == input_.desired.form && is_changed(kDefaultSet)))
      service(Action::UpdateService, "", client, "its settings change");
  } else if (is_changed(kDefaultSet)) {
    const bool is_new =
        is_optional && !is_chart && current.find(component_, kDefaultSet)->service.empty();
    service(is_new ? Action::CreateService : Action::UpdateService, "", client,
            is_new ? "the spec now has a Service" : "its settings change");
  }
  if (!has_set_services(current.of(component_).size()) || !has_set_services(sets().size())) return;
  for (const SetSpec& spec : sets()) {
    if (is_changed(spec.name))
      service(Action::UpdateService, spec.name, set_service(input_.desired.name, spec.name),
              "its settings change");
  }
}

void ObjectManager::create_for_set(const SetSpec& spec) {
  if (input_.desired.form == Form::Hetero && spec.name != kDefaultSet) {
    // A separate TidbCluster has its own Services.
    service(Action::CreateService, spec.name, spec.statefulset + "-peer",
            "the headless Service gives the pods their DNS names");
    if (row_.services != ServiceLayout::Peer)
      service(Action::CreateService, spec.name, spec.statefulset,
              "clients reach its pods through it");
  }
  if (!spec.manages_config && adds_tidb_cluster(input_.desired) && is_v16() && spec.replicas > 0) {
    return journal_.warn("W-CONFIG-MISSING", spec.statefulset,
                         fmt::format("{} has no config, so the operator does not create ConfigMap "
                                     "{}, and the pods cannot start without it. Add config: {{}}",
                                     row_.name, spec.config_map));
  }
  Line& step = emit(Action::CreateConfigMap, at(spec.name, spec.config_map),
                    live_.exists ? "NEW_SET" : "NEW_CLUSTER",
                    spec.config_rollout
                        ? "each set has a ConfigMap, whose name ends in a hash of the content"
                        : "each set has a ConfigMap");
  step.commands = {kubectl(CommandUse::Watch, "get configmap {}", spec.config_map)};
}

void ObjectManager::delete_for_set(const LiveSet& live) {
  if (has_set_services(input_.live.of(component_).size()))
    service(Action::DeleteService, live.name, set_service(input_.desired.name, live.name),
            "its set is deleted");
  emit(Action::DeleteConfigMap, at(live.name, live.spec.config_map), "SET_REMOVED",
       "its set is deleted");
}

void ObjectManager::delete_last_set_service() {
  if (removed_sets().empty() || sets().size() != 1 ||
      !has_set_services(input_.live.of(component_).size()))
    return;
  const std::string& set = sets().front().get().name;
  service(Action::DeleteService, set, set_service(input_.desired.name, set),
          "only one set remains, so the main Service is enough");
}

bool PvcManager::delete_leftovers(const SetSpec& spec, Line& step) {
  if (row_.pvcs == PvcPolicy::Ignore) return true;
  for (const std::string& claim_template : spec.claim_templates) {
    const std::string name = claim_name(claim_template, step.object);
    const auto claim = std::ranges::find(live_.claims, name, &Claim::name);
    if (claim == live_.claims.end()) continue;
    if (claim->deferred) {
      step.substeps.push_back(fmt::format(
          "delete PVC {}, marked when its pod was scaled in; wait until it is gone", name));
      step.commands.push_back(kubectl(CommandUse::Watch, "get pvc {}", name));
      live_.claims.erase(claim);
    } else if (is_v16() && row_.pvcs == PvcPolicy::BlockOnLeftover) {
      return journal_.block(
          at(spec.name, step.object),
          {"B-STALE-CLAIM",
           fmt::format("the leftover PVC {} must be deleted or marked for deferred deletion", name),
           fmt::format("PVC {} exists and is not marked", name)});
    } else {
      journal_.warn(
          "W-CLAIM-REUSED", name,
          row_.is_member()
              ? "the new pod reuses this leftover PVC, and PD may fail to join with old member data"
              : "the new pod reuses this leftover PVC");
    }
  }
  return true;
}

void PvcManager::warn_reused(const SetSpec& spec, const std::vector<std::int64_t>& ordinals) {
  for (const std::int64_t ordinal : ordinals) {
    for (const std::string& claim_template : spec.claim_templates) {
      const std::string name = claim_name(claim_template, pod_name(spec.statefulset, ordinal));
      if (!contains(live_.claims, name, &Claim::name)) continue;
      journal_.warn("W-CLAIM-REUSED", name,
                    "the new pod reuses this PVC of an earlier set. A pod cannot start on the data "
                    "of a Tombstone store");
    }
  }
}

void PvcManager::mark_for_deletion(const LiveSet& live, Line& step) {
  if (row_.pvcs == PvcPolicy::Ignore) return;
  for (const std::string& claim_template : live.spec.claim_templates) {
    const std::string name = claim_name(claim_template, step.object);
    step.substeps.push_back(fmt::format("mark PVC {} for later deletion", name));
    step.commands.push_back(kubectl(
        CommandUse::Hand,
        "annotate pvc {} tidb.pingcap.com/pvc-defer-deleting=\"$(date -u +%Y-%m-%dT%H:%M:%SZ)\"",
        name));
    live_.claim_named(name).deferred = true;
  }
}

void PvcManager::expand() {
  for (const SetSpec& spec : sets()) {
    LiveSet* live = running(spec.name);
    if (live == nullptr || live->spec.claim_templates.empty() || uses_replacement(*live, spec))
      continue;
    VolumeModifier(simulation_, component_).modify(spec, live->pods);
    std::vector<Resize> grown;
    for (const Resize& resize : resizes(spec, *live)) {
      const std::string from = kube::format_bytes(resize.from_bytes);
      const std::string to = kube::format_bytes(resize.to_bytes);
      const std::string_view obstacle = expansion_obstacle(live_, resize.storage_class);
      if (resize.to_bytes < resize.from_bytes) {
        journal_.warn(
            "W-STORAGE-SHRINK", live->statefulset,
            fmt::format("volumes cannot shrink, so the PVCs of {} stay at {} instead of {}",
                        live->statefulset, from, to));
      } else if (!obstacle.empty()) {
        journal_.warn("W-STORAGE-IGNORED", live->statefulset,
                      fmt::format("{}, so the change {}->{} has no effect", obstacle, from, to));
      } else {
        assume_expansion(resize.storage_class);
        grown.push_back(resize);
        if (resize.claim_template == row_.data_volume) live->spec.storage_bytes = resize.to_bytes;
      }
    }
    for (const LivePod& pod : live->pods) {
      for (const Resize& resize : grown)
        expand_claim(*live, pod, resize, &pod == &live->pods.back() && &resize == &grown.back());
    }
  }
}

std::vector<PvcManager::Resize> PvcManager::resizes(const SetSpec& spec,
                                                    const LiveSet& live) const {
  const LiveSet* before = initial(spec.name);
  // The class that a volume has decides whether it can grow, even if the edit names another one.
  const auto class_of = [&](const std::string& claim_template) {
    return running_class(input_.live, before != nullptr ? *before : live, claim_template);
  };

  std::vector<Resize> result;
  if (spec.storage_bytes && live.spec.storage_bytes &&
      spec.storage_bytes != live.spec.storage_bytes)
    result.push_back({live.spec.claim_templates.front(),
                      class_of(live.spec.claim_templates.front()), *live.spec.storage_bytes,
                      *spec.storage_bytes});
  if (before == nullptr || row_.is_microservice()) return result;
  for (const kube::ClaimRequest& claim : spec.placement.claims) {
    const auto* old = find_by(before->spec.placement.claims, claim.name, &kube::ClaimRequest::name);
    if (old != nullptr && old->bytes != claim.bytes && claim.name != row_.data_volume)
      result.push_back({claim.name, class_of(claim.name), old->bytes, claim.bytes});
  }
  return result;
}

/// PVC templates are immutable, so the operator finally recreates the StatefulSet around its pods.
void PvcManager::expand_claim(const LiveSet& live, const LivePod& pod, const Resize& resize,
                              bool is_last) {
  const std::string name = claim_name(resize.claim_template, pod.name);
  const Claim* known = find_by(live_.claims, name, &Claim::name);
  if (!is_last && known != nullptr && known->request_bytes >= resize.to_bytes) return;
  const std::string from = kube::format_bytes(resize.from_bytes);
  const std::string size = kube::format_bytes(resize.to_bytes);
  if (known != nullptr && known->capacity_bytes > resize.to_bytes) {
    return journal_.warn(
        "W-STORAGE-SHRINK", live.statefulset,
        fmt::format(
            "the operator takes {} for a shrink and skips the PVCs whose capacity is already {}",
            size, kube::format_bytes(known->capacity_bytes.value_or(0))));
  }
  Line& step = emit(Action::ExpandVolume, at(live.name, name), "STORAGE_RAISED",
                    "the PVC is expanded in place, lowest ordinal first", from + "->" + size);
  step.ordinal = pod.ordinal;
  step.changes = {
      {name + ".spec.resources.requests.storage", from, size, plan::ChangeKind::VolumeSize}};
  step.substeps = {fmt::format("set the request of {} to {}", name, size)};
  if (is_last)
    step.substeps.push_back(fmt::format(
        "delete StatefulSet {} but keep its pods, then recreate it with the new PVC template",
        live.statefulset));
  step.commands = {kubectl(CommandUse::Watch, "get pvc {}", name)};
}

}  // namespace ballast::tidb
