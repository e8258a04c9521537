// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/model/volumes.hpp"

#include <algorithm>

#include "core/find.hpp"

namespace ballast::tidb {
namespace {

const Claim* listed_claim(const Live& live, const std::string& claim_template, const LivePod& pod) {
  const std::string name = claim_name(claim_template, pod.name);
  const auto found = std::ranges::lower_bound(live.claims, name, {}, &Claim::name);
  return found != live.claims.end() && found->name == name ? &*found : nullptr;
}

}  // namespace

const VolumeClass* find_class(const Live& live, const std::string& name) {
  if (!name.empty()) return find_by(live.classes, name, &VolumeClass::name);
  const VolumeClass* newest = nullptr;
  for (const VolumeClass& one : live.classes) {
    if (one.is_default && (newest == nullptr || one.created > newest->created)) newest = &one;
  }
  return newest;
}

std::vector<kube::ClaimRequest> claim_templates_of(const SetSpec& set) {
  return mapped(set.claim_templates, [&](const std::string& name) {
    kube::ClaimRequest request{.name = name, .access_modes = {"ReadWriteOnce"}};
    const auto* other = find_by(set.placement.claims, name, &kube::ClaimRequest::name);
    if (other != nullptr) request = *other;
    if (other == nullptr || name == row_of(set.component).data_volume) {
      request.bytes = set.storage_bytes.value_or(request.bytes);
      if (!set.storage_class.empty()) request.storage_class = set.storage_class;
    }
    return request;
  });
}

std::vector<kube::ClaimRequest> pod_volumes(const Live& live, const LiveSet& set,
                                            const LivePod& pod) {
  const std::vector<kube::ClaimRequest> templates = claim_templates_of(set.spec);
  return mapped(pod.claim_templates.value_or(set.spec.claim_templates),
                [&](const std::string& name) {
                  const auto* known = find_by(templates, name, &kube::ClaimRequest::name);
                  kube::ClaimRequest volume = known != nullptr ? *known : kube::ClaimRequest{name};
                  if (const Claim* claim = listed_claim(live, name, pod)) {
                    volume.bytes = claim->request_bytes.value_or(volume.bytes);
                    if (!claim->storage_class.empty() || set.is_replacing)
                      volume.storage_class = claim->storage_class;
                  }
                  return volume;
                });
}

bool are_desired_volumes(const std::vector<kube::ClaimRequest>& volumes, const SetSpec& spec) {
  return volumes.size() == spec.claim_templates.size() &&
         std::ranges::all_of(claim_templates_of(spec), [&](const kube::ClaimRequest& desired) {
           const auto* own = find_by(volumes, desired.name, &kube::ClaimRequest::name);
           return own != nullptr && own->bytes == desired.bytes &&
                  (desired.storage_class.value_or("").empty() ||
                   own->storage_class == desired.storage_class);
         });
}

bool can_replace_volumes(const LiveSet& set, std::int64_t desired_replicas) {
  const ComponentRow& row = row_of(set.component);
  if (!row.holds_regions()) return desired_replicas > 0 && !row.is_microservice();

  // The operator has this constant, whatever max-replicas is.
  constexpr std::int64_t kFewestStores = 3;
  const std::int64_t spares = set.is_replacing ? set.spec.spare_replicas : 0;
  return desired_replicas + set.failover_pods(Profile::V16) + spares >= kFewestStores;
}

bool has_outdated_templates(const LiveSet& set, const SetSpec& spec) {
  return uses_replacement(set, spec) && !are_desired_volumes(claim_templates_of(set.spec), spec);
}

bool has_outdated_volumes(const Live& live, const LiveSet& set, const LivePod& pod,
                          const SetSpec& spec) {
  if (!uses_replacement(set, spec)) return false;
  if (!are_desired_volumes(pod_volumes(live, set, pod), spec)) return true;

  // During a replacement, the templates say nothing about a pod that already runs.
  const auto is_unlisted = [&](const std::string& name) {
    return listed_claim(live, name, pod) == nullptr;
  };
  return set.is_replacing && pod.ready &&
         ((!pod.claim_templates && !pod.updated) ||
          std::ranges::any_of(spec.claim_templates, is_unlisted));
}

bool is_replacement_due(const Live& live, const LiveSet& set, const SetSpec& spec) {
  return uses_replacement(set, spec) && (has_outdated_templates(set, spec) ||
                                         std::ranges::any_of(set.pods, [&](const LivePod& pod) {
                                           return has_outdated_volumes(live, set, pod, spec);
                                         }));
}

}  // namespace ballast::tidb
