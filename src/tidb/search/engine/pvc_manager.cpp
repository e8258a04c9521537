// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/find.hpp"
#include "ballast/kube/quantity.hpp"
#include "reconcilers.hpp"
#include <algorithm>
#include <cassert>

namespace ballast::tidb {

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

/// A class that one side omits may be the default class, unless the edit itself changes it.
bool PvcManager::is_class_changed(const SetSpec& spec, const LiveSet& live) const {
  if (spec.storage_class == live.spec.storage_class) return false;
  if (!spec.storage_class.empty() && !live.spec.storage_class.empty()) return true;
  const SetSpec* before = input_.current ? input_.current->find(component_, spec.name) : nullptr;
  return before != nullptr && before->storage_class != spec.storage_class;
}

void PvcManager::expand() {
  const std::string workaround = fmt::format(
      ". To replace them, add a {} with the desired storage, and scale the old pods to 0",
      new_set_noun(input_.desired));
  const auto shown = [](const std::string& name) { return name.empty() ? "(default)" : name; };
  for (const SetSpec& spec : sets()) {
    LiveSet* live = running(spec.name);
    if (live == nullptr || live->spec.claim_templates.empty()) continue;
    if (is_class_changed(spec, *live) && !input_.desired.replace_volumes) {
      journal_.warn(
          "W-CLASS-IGNORED", live->statefulset,
          fmt::format("the existing PVCs ignore the change of storageClassName from {} to {}{}",
                      shown(live->spec.storage_class), shown(spec.storage_class), workaround));
    }
    std::vector<Resize> grown;
    for (const Resize& resize : resizes(spec, *live)) {
      const std::string from = kube::format_bytes(resize.from_bytes);
      const std::string to = kube::format_bytes(resize.to_bytes);
      const bool is_local = std::ranges::any_of(live_.volumes, [&](const Volume& volume) {
        return volume.storage_class == resize.storage_class && !volume.node.empty();
      });
      if (resize.to_bytes < resize.from_bytes) {
        journal_.warn(
            "W-STORAGE-SHRINK", live->statefulset,
            fmt::format("volumes cannot shrink, so the PVCs of {} stay at {} instead of {}{}",
                        live->statefulset, from, to, workaround));
      } else if (is_local || contains(live_.fixed_size_classes, resize.storage_class)) {
        journal_.warn("W-STORAGE-IGNORED", live->statefulset,
                      fmt::format("{}, so the change {}->{} has no effect{}",
                                  is_local ? "local volumes cannot grow"
                                           : "the StorageClass lacks allowVolumeExpansion",
                                  from, to, workaround));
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
  std::vector<Resize> result;
  if (spec.storage_bytes && live.spec.storage_bytes &&
      spec.storage_bytes != live.spec.storage_bytes)
    result.push_back({live.spec.claim_templates.front(), spec.storage_class,
                      *live.spec.storage_bytes, *spec.storage_bytes});
  const LiveSet* before = initial(spec.name);
  if (before == nullptr || row_.is_microservice() || input_.desired.replace_volumes) return result;
  for (const kube::ClaimRequest& claim : spec.placement.claims) {
    const auto* old = find_by(before->spec.placement.claims, claim.name, &kube::ClaimRequest::name);
    if (old != nullptr && old->bytes != claim.bytes && claim.name != row_.data_volume)
      result.push_back({claim.name, claim.storage_class.value_or(""), old->bytes, claim.bytes});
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
  step.changes = {{name + ".spec.resources.requests.storage", from, size}};
  step.substeps = {fmt::format("set the request of {} to {}", name, size)};
  if (is_last)
    step.substeps.push_back(fmt::format(
        "delete StatefulSet {} but keep its pods, then recreate it with the new PVC template",
        live.statefulset));
  step.commands = {kubectl(CommandUse::Watch, "get pvc {}", name)};
}

}  // namespace ballast::tidb
