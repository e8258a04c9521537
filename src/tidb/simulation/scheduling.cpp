// SPDX-License-Identifier: BSD-2-Clause
// Whether new pods find a node and a volume.
#include "tidb/simulation/scheduling.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "kube/limit_range.hpp"
#include "kube/quantity.hpp"
#include "kube/scheduling_state.hpp"
#include "operators/input/object_health.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::tidb {

kube::PodRules pod_rules(const Placement& placement);

namespace {

/// The high availability rule of tidb-scheduler for PD and TiKV. It limits the pods per topology
/// and keeps only the nodes of the least used topologies.
struct HighAvailabilityRule {
  Component component{};
  std::string topology_key;
  std::int64_t replicas = 0;
  bool is_v10 = false;
  std::string owner;  ///< with which the names of its groups end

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
    const std::string prefix = fmt::format("{}/", name_of(component));
    std::map<std::string, std::int64_t> counts;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      for (const auto& [group, pods] : loads[i].groups) {
        if (pods > 0 && group.starts_with(prefix) && group.ends_with(owner))
          counts[topology(i)] += pods;
      }
    }
    const auto count_at = [&](std::size_t i) { return kube::amount_of(counts, topology(i)); };
    std::erase_if(feasible, [&](std::size_t i) { return !allows(count_at(i), counts.size()); });
    if (feasible.empty()) return;
    const std::int64_t fewest = count_at(*std::ranges::min_element(feasible, {}, count_at));
    std::erase_if(feasible, [&](std::size_t i) { return count_at(i) != fewest; });
  }
};

void add_operator_labels(const SetSpec& set, const std::string& cluster, Profile profile,
                         bool is_heterogeneous, kube::PodRules& pod) {
  pod.labels["app.kubernetes.io/name"] = "tidb-cluster";
  pod.labels["app.kubernetes.io/managed-by"] = "tidb-operator";
  // A set in a TidbCluster of its own has that name.
  const bool is_own_cluster = is_heterogeneous && set.name != kDefaultSet;
  pod.labels["app.kubernetes.io/instance"] = is_own_cluster ? set.name : cluster;
  pod.labels["app.kubernetes.io/component"] = name_of(set.component);
  if (profile == Profile::V2) {
    pod.labels["pingcap.com/managed-by"] = "tidb-operator";
    pod.labels["pingcap.com/cluster"] = cluster;
    pod.labels["pingcap.com/component"] = name_of(set.component);
    pod.labels["pingcap.com/group"] = set.name;
  } else if (set.name != kDefaultSet) {
    pod.labels["tidb.pingcap.com/statefulset-name"] = set.name;
  }
}

/// Operator v2 pins an instance to its topology for life.
void pin_to_topology(const SetSpec& set, const Machine& node, kube::PodRules& pod) {
  if (const auto topology = topology_of(set.spread, node)) {
    for (const auto& [key, value] : set.spread[*topology].labels) pod.node_selector[key] = value;
  }
}

std::vector<doc::Tree> limit_ranges_of(const Live& live) {
  if (!live.object_health || !live.object_health->admission) return {};
  return live.object_health->admission->limit_ranges;
}

void add_defaults(const SetSpec& set, const std::vector<doc::Tree>& ranges, kube::PodRules& pod) {
  if (set.placement.pod_spec)
    kube::raise_requests(pod, kube::default_requests(*set.placement.pod_spec, ranges));
}

std::string topology_key_of(const ClusterSpec& cluster) {
  return cluster.topology_key.empty() ? "kubernetes.io/hostname" : cluster.topology_key;
}

kube::SchedulingPolicy scheduling_policy(const SetSpec& set, std::int64_t total,
                                         const std::string& topology_key, Profile profile,
                                         const std::string& owner) {
  if (set.placement.scheduler != "tidb-scheduler") return {};
  // tidb-scheduler has rules only for PD and TiKV pods.
  if (const Membership kind = row_of(set.component).membership;
      kind != Membership::PdMember && kind != Membership::TikvStore)
    return {"", [](const auto&, const auto&, auto&) {}};
  return {
      "", HighAvailabilityRule{set.component, topology_key, total, profile == Profile::V10, owner},
      fmt::format("tidb-scheduler allows no further {} pod in this topology, with {} pods in all",
                  name_of(set.component), total)};
}

kube::PodPointer shared(kube::PodRules pod) {
  return std::make_shared<const kube::PodRules>(std::move(pod));
}

}  // namespace

kube::Labels pod_labels(const Input& input, const SetSpec& set) {
  kube::PodRules pod;
  if (set.placement.pod) pod.labels = set.placement.pod->labels;
  add_operator_labels(set, input.desired.name, input.options.profile,
                      input.desired.form == Form::Hetero, pod);
  return std::move(pod.labels);
}

std::map<std::string, kube::RecreatedPod> recreated_pods(const Input& input) {
  const ClusterSpec& cluster = input.desired;
  const Profile profile = input.options.profile;
  // Other databases on the same nodes have sets of the same names.
  const std::string owner = fmt::format("@{}/{}", namespace_of(input), cluster.name);

  const std::vector<doc::Tree> ranges = limit_ranges_of(input.live);
  std::map<std::string, kube::RecreatedPod> pods;
  for (const LiveSet& set : all_sets(input.live)) {
    const auto policy = scheduling_policy(set.spec, std::ssize(all_pods(input.live, set.component)),
                                          topology_key_of(cluster), profile, owner);
    for (const LivePod& pod : set.pods) {
      if (pod.node.empty()) continue;
      kube::PodRules rules = pod_rules(set.spec, namespace_of(input), pod.name);
      rules.node = pod.node;
      rules.group += owner;
      add_defaults(set.spec, ranges, rules);
      add_operator_labels(set.spec, cluster.name, profile, cluster.form == Form::Hetero, rules);
      if (const Machine* node = find_by(input.live.nodes, pod.node, &Machine::name))
        pin_to_topology(set.spec, *node, rules);
      pods[pod.name] = {std::move(rules), policy};
    }
  }
  return pods;
}

Capacity::Capacity(const Input& input)
    : active_(input.live.nodes_known),
      volumes_known_(input.live.volumes_known),
      is_heterogeneous_(input.desired.form == Form::Hetero),
      profile_(input.options.profile),
      topology_key_(topology_key_of(input.desired)),
      cluster_(input.desired.name),
      namespace_(namespace_of(input)),
      limit_ranges_(limit_ranges_of(input.live)),
      scheduler_(input.live.nodes.empty() ? kube::SchedulingState()
                                          : scheduling_state(input.live, namespace_),
                 namespace_) {
  if (input.live.nodes.empty()) return;
  scheduler_.follow(input.options.scheduler_strategy);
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
  // The scheduler knows a PVC by its name, and must not take the new one for the deleted one.
  if (renewed_.contains(name)) {
    for (kube::ClaimRequest& claim : pod.claims) claim.name += " (new)";
  }
  add_operator_labels(set, cluster_, profile_, is_heterogeneous_, pod);
  add_defaults(set, limit_ranges_, pod);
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
  return scheduling_policy(set, total, topology_key_, profile_, "");
}

void Capacity::remove(const std::string& pod) { scheduler_.remove(pod); }

void Capacity::delete_claims(const SetSpec& set, const std::string& pod, bool reclaims) {
  if (active_ && reclaims) {
    for (const std::string& name : set.claim_templates)
      scheduler_.delete_claim(claim_name(name, pod));
  }
  renewed_.insert(pod);
}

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
    pin_to_topology(set, *old_node, pod);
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

std::vector<CodedText> Capacity::assumptions() const {
  std::vector<CodedText> list = scheduler_.assumptions();
  // The plan already says that no volumes were given.
  std::erase_if(list, [&](const CodedText& one) {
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

std::string name_of(const Topology& topology) {
  std::string name;
  for (const auto& [key, value] : topology.labels) name += (name.empty() ? "" : "/") + value;
  return name;
}

std::optional<std::size_t> topology_of(const std::vector<Topology>& spread, const Machine& node) {
  const auto found = std::ranges::find_if(spread, [&](const Topology& topology) {
    return std::ranges::includes(node.labels, topology.labels);
  });
  if (found == spread.end()) return std::nullopt;
  return static_cast<std::size_t>(found - spread.begin());
}

std::vector<std::size_t> least_filled(const std::vector<Topology>& spread,
                                      const std::vector<std::int64_t>& counts) {
  const std::int64_t total = sum_of(counts);
  const std::int64_t weight = sum_of(spread, &Topology::weight);
  std::vector<std::size_t> result;
  std::int64_t most = 0;
  for (std::size_t i = 0; i < spread.size(); ++i) {
    const std::int64_t count = counts[i] == 0 ? -std::ssize(spread) : counts[i];
    const std::int64_t below = spread[i].weight * total - count * weight;
    if (below > most) result.clear();
    if (below >= most) result.push_back(i);
    most = std::max(most, below);
  }
  return result;
}

std::size_t emptiest(const std::vector<Topology>& spread, const std::vector<std::int64_t>& counts) {
  return spread.empty() ? 0 : least_filled(spread, counts).front();
}

std::string counts_text(const std::vector<Topology>& spread,
                        const std::vector<std::int64_t>& counts) {
  std::string text;
  for (std::size_t i = 0; i < spread.size(); ++i)
    text += fmt::format("{}{} {}", i == 0 ? "" : ", ", name_of(spread[i]), counts[i]);
  return text;
}

std::string node_refusal(const Machine& node, const Placement& asked) {
  return kube::node_mismatch(node, pod_rules(asked));
}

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
  rules.group = fmt::format("{}/{}", name_of(set.component), set.name);
  rules.preferences.is_spread_by_group = true;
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
