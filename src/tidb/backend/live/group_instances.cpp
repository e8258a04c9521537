// SPDX-License-Identifier: BSD-2-Clause
#include "builder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace ballast::tidb {

namespace {

constexpr std::size_t kSuffix = 6;

bool here(const LiveSources& sources, const std::string& ns) {
  const std::string& own = sources.current->ns;
  return own.empty() || ns.empty() || ns == own;
}

std::vector<LivePod> shown_by_kubectl(const LiveSources& sources, const LiveSet& group) {
  std::vector<LivePod> pods;
  for (const KubePod& kube : sources.kube.pods) {
    if (!here(sources, kube.ns) || !is_instance_of(group.statefulset, kube.pod.name)) continue;
    if (!kube.instance.empty() && kube.instance != sources.current->name) continue;
    LivePod& pod = pods.emplace_back(observed_pod(kube, group, *sources.desired));
    pod.is_primary = std::ranges::any_of(sources.kube.primaries, [&](const std::string& instance) {
      return pod_of_instance(group, instance) == pod.name;
    });
    // A dump without selectors and volumes is abridged, because every real pod mounts its
    // ConfigMap.
    if (const doc::Tree* selector = kube.spec.find("nodeSelector");
        selector != nullptr || kube.spec.find("volumes") != nullptr)
      pod.node_selector = kube::read_texts(selector);
  }
  return pods;
}

std::vector<std::string> known_by_pd(const LiveSources& sources, const LiveSet& group) {
  std::vector<std::string> names;
  const auto add = [&](const std::string& pod) {
    if (is_instance_of(group.statefulset, pod)) names.push_back(pod);
  };
  if (row_of(group.component).is_store()) {
    for (const Store& store : sources.pd.stores) {
      if (store.state != StoreState::Tombstone) add(store.pod);
    }
  }
  if (row_of(group.component).is_member()) {
    for (const Member& member : sources.pd.members) add(pod_of_instance(group, member.name));
  }
  if (static_cast<std::int64_t>(names.size()) != group.replicas) names.clear();
  return names;
}

}  // namespace

bool lists_instances(const LiveSources& sources, Component c) {
  return std::ranges::any_of(sources.current->of(c), [&](const SetSpec& group) {
    return std::ranges::any_of(sources.kube.pods, [&](const KubePod& kube) {
      return here(sources, kube.ns) && is_instance_of(group.statefulset, kube.pod.name);
    });
  });
}

bool is_instance_of(std::string_view group, std::string_view pod) {
  if (pod.size() != group.size() + 1 + kSuffix || !pod.starts_with(group)) return false;
  pod.remove_prefix(group.size());
  return pod.front() == '-' &&
         std::ranges::all_of(pod.substr(1), [](unsigned char c) { return std::isalnum(c) != 0; });
}

std::vector<LivePod> group_instances(const LiveSources& sources, const LiveSet& group) {
  std::vector<LivePod> pods = shown_by_kubectl(sources, group);
  if (!lists_instances(sources, group.component)) {
    const std::vector<std::string> names = known_by_pd(sources, group);
    for (std::int64_t i = 0; i < group.replicas; ++i) {
      LivePod& pod = pods.emplace_back();
      pod.name = names.empty() ? fmt::format("{}-{}", group.statefulset, std::string(kSuffix, '?'))
                               : names[static_cast<std::size_t>(i)];
      pod.updated = is_assumed_updated(group, i);
    }
  }
  std::ranges::stable_sort(pods, {}, &LivePod::name);
  for (std::size_t i = 0; i < pods.size(); ++i) pods[i].ordinal = static_cast<std::int64_t>(i);
  return pods;
}

}  // namespace ballast::tidb
