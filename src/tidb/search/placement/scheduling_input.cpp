// SPDX-License-Identifier: BSD-2-Clause
#include "scheduling_input.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include "ballast/core/find.hpp"
#include "ballast/tidb/model/names.hpp"

namespace ballast::tidb {
namespace {

/// The lists of `live` say which objects exist, because remedies and replays edit them. `given`
/// adds the details of those that were read from Kubernetes objects.
void add_persistent_volumes(const Live& live, const kube::SchedulingState& given,
                            kube::SchedulingState& state) {
  std::map<std::string_view, const kube::PersistentVolume*> details;
  for (const kube::PersistentVolume& volume : given.volumes) details.emplace(volume.name, &volume);
  state.volumes.reserve(live.volumes.size());
  for (const Volume& volume : live.volumes) {
    if (const auto found = details.find(volume.name); found != details.end()) {
      state.volumes.push_back(*found->second);
      state.volumes.back().available = volume.available && found->second->available;
      continue;
    }
    kube::PersistentVolume& added = state.volumes.emplace_back();
    added.name = volume.name;
    added.storage_class = volume.storage_class;
    const auto fallback = std::ranges::find(given.classes, true, &kube::StorageClass::is_default);
    if (added.storage_class.empty() && fallback != given.classes.end())
      added.storage_class = fallback->name;
    added.bytes = volume.bytes;
    added.available = volume.available;
    added.claim = volume.claim;
    if (!volume.node.empty())
      added.node_terms.emplace_back().fields.push_back(
          {"metadata.name", Requirement::Op::In, {volume.node}});
  }
}

void add_other_pods(const Live& live, const kube::SchedulingState& given,
                    kube::SchedulingState& state) {
  std::multimap<std::string_view, kube::PodPointer> details;
  for (const kube::PodPointer& pod : given.pods) details.emplace(pod->name, pod);
  // A cluster of the same name in another namespace has pods of the same names.
  for (const LiveSet& set : all_sets(live)) {
    for (const LivePod& pod : set.pods) {
      const auto [first, last] = details.equal_range(pod.name);
      const auto own = std::find_if(first, last, [&](const auto& entry) {
        return live.ns.empty() || entry.second->name_space == live.ns;
      });
      if (own != last) details.erase(own);
    }
  }
  for (const OtherPod& pod : live.other_pods) {
    const auto [first, last] = details.equal_range(pod.name);
    const auto found = std::find_if(first, last, [&](const auto& entry) {
      return pod.node.empty() || entry.second->node == pod.node;
    });
    if (found != last) {
      state.pods.push_back(found->second);
      details.erase(found);
      continue;
    }
    kube::PodRules rules;
    rules.name = pod.name;
    rules.name_space = live.ns;
    rules.node = pod.node;
    rules.requests = {{"cpu", pod.cpu_milli}, {"memory", pod.memory_bytes}};
    state.pods.push_back(std::make_shared<const kube::PodRules>(std::move(rules)));
  }
}

}  // namespace

kube::SchedulingState scheduling_state(const Live& live, const std::string& name_space) {
  static const kube::SchedulingState kNothing;
  const kube::SchedulingState& given = live.scheduling ? *live.scheduling : kNothing;
  kube::SchedulingState state;
  state.nodes = live.nodes;
  state.daemon_sets = given.daemon_sets;
  state.classes = given.classes;
  state.namespaces = given.namespaces;
  if (live.volumes_known) add_persistent_volumes(live, given, state);
  add_other_pods(live, given, state);
  for (const Claim& claim : live.claims) {
    // The operator deletes such a claim before it uses the ordinal again.
    if (claim.deferred) {
      for (kube::PersistentVolume& volume : state.volumes) {
        if (volume.name == claim.volume) volume.claim.clear();
      }
      continue;
    }
    kube::ClaimRequest request{claim.name, std::nullopt, claim.request_bytes.value_or(0)};
    if (!claim.storage_class.empty()) request.storage_class = claim.storage_class;
    state.claims.push_back({name_space, std::move(request), claim.volume});
  }
  return state;
}

kube::PodRules pod_rules(const Placement& placement) {
  kube::PodRules pod;
  if (placement.pod) {
    pod = *placement.pod;
  } else {
    for (const auto& term : placement.node_terms) pod.node_terms.push_back({term});
    for (const AntiAffinity& term : placement.anti_affinity)
      pod.anti_affinity.push_back({term.topology_key, term.selector});
  }
  pod.node_selector = placement.node_selector;
  pod.tolerations = placement.tolerations;
  pod.scheduler = placement.scheduler;
  pod.requests["cpu"] = placement.cpu_milli + placement.extra_cpu_milli;
  pod.requests["memory"] = placement.memory_bytes + placement.extra_memory_bytes;
  return pod;
}

kube::PodRules pod_rules(const SetSpec& set, const std::string& name_space,
                         const std::string& pod) {
  kube::PodRules rules = pod_rules(set.placement);
  rules.name = pod;
  rules.name_space = name_space;
  rules.group = name_of(set.component);
  for (const std::string& name : set.claim_templates) {
    kube::ClaimRequest claim{name, std::nullopt, set.storage_bytes.value_or(0)};
    if (!set.storage_class.empty()) claim.storage_class = set.storage_class;
    claim.access_modes = {"ReadWriteOnce"};
    if (const auto* other = find_by(set.placement.claims, name, &kube::ClaimRequest::name))
      claim = *other;
    claim.name = claim_name(name, pod);
    rules.claims.push_back(std::move(claim));
  }
  return rules;
}

}  // namespace ballast::tidb
