// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/search/placement/capacity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "ballast/kube/quantity.hpp"
#include "ballast/tidb/search/placement/group_spread.hpp"
#include "scheduling_input.hpp"

namespace ballast::tidb {
namespace {

/// The high availability rule of tidb-scheduler for PD and TiKV. It limits the pods per topology
/// and keeps only the nodes of the least used topologies.
struct HighAvailabilityRule {
  Component component{};
  std::string topology_key;
  std::int64_t replicas = 0;
  bool is_v10 = false;

  [[nodiscard]] bool allows(std::int64_t count, std::size_t used_topologies) const {
    if (is_v10) return replicas < 3 || count + 1 < (replicas + 1) / 2;
    if (row_of(component).is_member())
      return count < std::max<std::int64_t>(1, (replicas + 1) / 2 - 1);
    return replicas < 3 || count < (used_topologies < 3 ? 1 : (replicas + 2) / 3);
  }

  void operator()(const std::vector<Machine>& nodes, const std::vector<kube::NodeLoad>& loads,
                  std::vector<std::size_t>& feasible) const {
    const auto topology = [&](std::size_t i) -> const std::string& {
      const auto label = nodes[i].labels.find(topology_key);
      return label == nodes[i].labels.end() ? nodes[i].name : label->second;
    };
    const std::string group(name_of(component));
    std::map<std::string, std::int64_t> counts;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      if (const std::int64_t pods = kube::amount_of(loads[i].groups, group); pods > 0)
        counts[topology(i)] += pods;
    }
    const auto count_at = [&](std::size_t i) { return kube::amount_of(counts, topology(i)); };
    std::erase_if(feasible, [&](std::size_t i) { return !allows(count_at(i), counts.size()); });
    if (feasible.empty()) return;
    const std::int64_t fewest = count_at(*std::ranges::min_element(feasible, {}, count_at));
    std::erase_if(feasible, [&](std::size_t i) { return count_at(i) != fewest; });
  }
};

kube::PodPointer shared(kube::PodRules pod) {
  return std::make_shared<const kube::PodRules>(std::move(pod));
}

}  // namespace

Capacity::Capacity(const Input& input)
    : active_(input.live.nodes_known),
      volumes_known_(input.live.volumes_known),
      profile_(input.options.profile),
      topology_key_(input.desired.topology_key.empty() ? "kubernetes.io/hostname"
                                                       : input.desired.topology_key),
      cluster_(input.desired.name),
      namespace_(namespace_of(input)),
      scheduler_(input.live.nodes.empty() ? kube::SchedulingState()
                                          : scheduling_state(input.live, namespace_),
                 namespace_) {
  if (input.live.nodes.empty()) return;
  std::map<std::string_view, const kube::PodRules*> given;
  if (input.live.scheduling) {
    for (const kube::PodPointer& pod : input.live.scheduling->pods) {
      if (pod->name_space == namespace_) given.emplace(pod->name, pod.get());
    }
  }
  // Only a bound volume can locate a pod whose node is not given.
  const bool has_claims =
      !input.live.claims.empty() ||
      !std::ranges::all_of(input.live.volumes, &std::string::empty, &Volume::claim) ||
      (input.live.scheduling && !input.live.scheduling->volumes.empty());
  for (const LiveSet& set : all_sets(input.live)) {
    for (const LivePod& pod : set.pods) {
      const auto found = given.find(pod.name);
      if (has_claims || !pod.node.empty())
        scheduler_.add_running(
            shared(running_pod(set, pod, found == given.end() ? nullptr : found->second)));
      if (pod.scheduled && scheduler_.node_of(pod.name) == nullptr) has_unplaced_pods_ = true;
    }
  }
}

kube::PodRules Capacity::pod_of(const SetSpec& set, const std::string& name) const {
  kube::PodRules pod = pod_rules(set, namespace_, name);
  pod.labels["app.kubernetes.io/name"] = "tidb-cluster";
  pod.labels["app.kubernetes.io/managed-by"] = "tidb-operator";
  pod.labels["app.kubernetes.io/instance"] = cluster_;
  pod.labels["app.kubernetes.io/component"] = pod.group;
  if (profile_ == Profile::V2) {
    pod.labels["pingcap.com/managed-by"] = "tidb-operator";
    pod.labels["pingcap.com/cluster"] = cluster_;
    pod.labels["pingcap.com/component"] = pod.group;
    pod.labels["pingcap.com/group"] = set.name;
  } else if (set.name != kDefaultSet) {
    pod.labels["tidb.pingcap.com/statefulset-name"] = set.name;
  }
  return pod;
}

/// The template of the set stands in for whatever a shortened Pod object leaves out.
kube::PodRules Capacity::running_pod(const LiveSet& set, const LivePod& pod,
                                     const kube::PodRules* given) const {
  kube::PodRules rules = pod_of(set.spec, pod.name);
  rules.node = pod.node;
  if (const auto node = scheduler_.volumes().bound_node(rules); node && rules.node.empty())
    rules.node = scheduler_.nodes()[*node].name;
  if (given == nullptr) {
    if (pod.requests_known) rules.requests = {{"cpu", pod.cpu_milli}, {"memory", pod.memory_bytes}};
    return rules;
  }
  // The API server gives every pod a scheduler name.
  const bool is_complete = !given->scheduler.empty();
  if (is_complete) rules.labels.clear();
  for (const auto& [key, value] : given->labels) rules.labels[key] = value;
  if (is_complete || !given->requests.empty()) rules.requests = given->requests;
  if (is_complete || !given->anti_affinity.empty()) rules.anti_affinity = given->anti_affinity;
  if (is_complete || !given->ports.empty()) rules.ports = given->ports;
  rules.is_terminating = given->is_terminating;
  return rules;
}

kube::SchedulingPolicy Capacity::policy_for(const SetSpec& set, std::int64_t total) const {
  if (set.placement.scheduler != "tidb-scheduler") return {};
  // tidb-scheduler has rules only for PD and TiKV pods.
  if (const Membership kind = row_of(set.component).membership;
      kind != Membership::PdMember && kind != Membership::TikvStore)
    return {"", [](const auto&, const auto&, auto&) {}};
  return {
      "", HighAvailabilityRule{set.component, topology_key_, total, profile_ == Profile::V10},
      fmt::format("tidb-scheduler allows no further {} pod in this topology, with {} pods in all",
                  name_of(set.component), total)};
}

void Capacity::remove(const std::string& pod) { scheduler_.remove(pod); }

std::string Capacity::node_of(const std::string& pod) const {
  const Machine* found = scheduler_.node_of(pod);
  return found == nullptr ? "" : found->name;
}

const Machine* Capacity::node(const std::string& name) const { return scheduler_.node(name); }

std::optional<Capacity::Refusal> Capacity::add(const SetSpec& set,
                                               const std::vector<std::string>& pods,
                                               std::int64_t total, std::vector<Placed>& placed) {
  if (!active_) return std::nullopt;
  const auto added =
      mapped(pods, [&](const std::string& name) { return shared(pod_of(set, name)); });
  const auto bindings = scheduler_.schedule(added, policy_for(set, total));
  if (!bindings) return Refusal{bindings.error().pod, bindings.error().reason};
  for (const kube::Binding& one : *bindings) placed.push_back({one.pod, one.node, one.volume});
  return std::nullopt;
}

std::optional<Capacity::Refusal> Capacity::restart(const SetSpec& set,
                                                   const std::vector<std::string>& pods,
                                                   std::int64_t total) {
  if (!active_) return std::nullopt;
  std::vector<kube::PodPointer> recreated;
  for (const std::string& name : pods) {
    const Machine* old_node = scheduler_.node_of(name);
    if (old_node == nullptr) {
      restarts_unplaced_pods_ = true;
      continue;
    }
    kube::PodRules pod = pod_of(set, name);
    const kube::Resources& before = scheduler_.running(name)->requests;
    const auto is_unchanged = [&](const char* resource) {
      return kube::amount_of(before, resource) == kube::amount_of(pod.requests, resource);
    };
    if (is_unchanged("cpu") && is_unchanged("memory")) pod.node = old_node->name;
    for (kube::ClaimRequest& claim : pod.claims) claim.mounted_on = old_node->name;
    // Operator v2 pins an instance to its topology for life.
    if (const auto topology = topology_of(set.spread, *old_node)) {
      for (const auto& [key, value] : set.spread[*topology].labels) pod.node_selector[key] = value;
    }
    recreated.push_back(shared(std::move(pod)));
  }
  const auto bindings = scheduler_.schedule(recreated, policy_for(set, total));
  if (!bindings) return Refusal{bindings.error().pod, bindings.error().reason};
  return std::nullopt;
}

std::vector<std::string> Capacity::leftovers() const {
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < scheduler_.nodes().size(); ++i) {
    const kube::Resources& free = scheduler_.loads()[i].free;
    std::string text = fmt::format("{}: cpu {}, memory {}", scheduler_.nodes()[i].name,
                                   kube::format_cpu(kube::amount_of(free, "cpu")),
                                   kube::format_bytes(kube::amount_of(free, "memory")));
    for (const auto& [volume, count] : scheduler_.volumes().free_on(i))
      text += fmt::format(", {} x {}", count, volume);
    lines.push_back(std::move(text));
  }
  return lines;
}

std::vector<ballast::Remark> Capacity::assumptions() const {
  std::vector<ballast::Remark> list = scheduler_.assumptions();
  // The plan already says that no volumes were given.
  std::erase_if(list, [&](const ballast::Remark& one) {
    return !volumes_known_ && (one.code == "A-VOLUME-AFFINITY" || one.code == "A-PROVISIONING");
  });
  if (restarts_unplaced_pods_) {
    list.push_back(
        {"A-POD-NODES",
         "running pods whose node is not known use no capacity and can be scheduled again"});
  } else if (has_unplaced_pods_ && !list.empty()) {
    list.push_back({"A-POD-NODES", "running pods whose node is not known use no capacity"});
  }
  return list;
}

}  // namespace ballast::tidb
