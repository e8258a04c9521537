// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/simulation/pod_scheduling.hpp"
#include "fdb/simulation/database/replication.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "fdb/model/startup.hpp"
#include "fdb/simulation/operator/domain_affinity.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "fdb/simulation/world.hpp"
#include "kube/limit_range.hpp"
#include "operators/input/object_health.hpp"
#include "operators/plan/volume_gaps.hpp"

namespace ballast::fdb {

kube::ClaimRequest data_claim(const VolumeTemplate& volume, std::string claim_name,
                              std::vector<std::string>& unchecked) {
  constexpr std::string_view kMatchLabels = "selector.matchLabels.";
  kube::ClaimRequest claim{std::move(claim_name), std::nullopt, volume.bytes};
  for (const auto& [path, value] : volume.fields) {
    if (path == "storageClassName") claim.storage_class = value;
    if (path == "volumeMode") claim.is_block = value == "Block";
    if (path.starts_with("accessModes[")) claim.access_modes.push_back(value);
    if (path.starts_with(kMatchLabels))
      claim.selector.push_back(
          {path.substr(kMatchLabels.size()), kube::Requirement::Op::In, {value}});
    if (path.starts_with("selector.matchExpressions") || path.starts_with("dataSource") ||
        path == "volumeName")
      unchecked.push_back("volumeClaimTemplate.spec." + path.substr(0, path.find('[')));
  }
  if (claim.access_modes.empty()) claim.access_modes = {"ReadWriteOnce"};
  return claim;
}

namespace {

/// The rules of a logical fault domain replace the operator's default anti-affinity.
void add_domain_rules(const World& world, const ClusterSpec& spec, const ProcessGroup& group,
                      kube::PodRules& pod) {
  const Distribution& packing = spec.fault_domain.distribution;
  const std::string& key = group.pod->distribution_key;
  pod.labels[kDomainLabel] = key;
  pod.labels.emplace(kDomainClusterLabel, world.snapshot->name);
  // These keys are no labels of nodes, so the rules cannot tell any two nodes apart.
  if (spec.fault_domain.key.starts_with("foundationdb.org/")) return;

  const kube::PodRules rules = kube::read_pod_rules(doc::Tree::map(
      {{"affinity",
        domain_affinity({packing.domains, packing.is_required, world.options.spreads_by_class},
                        spec.fault_domain.key, *world.snapshot, group.process_class, key)}}));
  append_all(pod.anti_affinity, rules.anti_affinity);
  append_all(pod.preferences.pods, rules.preferences.pods);
}

/// The operator prefers to keep the pods of a class in different fault domains. Its pods have no
/// StatefulSet, so only the headless Service can give them the default spreading.
void add_placement_rules(const World& world, const ClusterSpec& spec, const ProcessGroup& group,
                         kube::PodRules& pod) {
  kube::Selector selector = mapped(spec.match_labels, [](const auto& label) {
    return kube::Requirement{label.first, kube::Requirement::Op::In, {label.second}};
  });
  if (spec.routing.headless_service && spec.routing.public_ip_source == IpSource::Pod)
    pod.preferences.service_selector = selector;
  if (!group.pod->distribution_key.empty()) return add_domain_rules(world, spec, group, pod);

  for (const std::string& key : spec.class_labels)
    selector.push_back({key, kube::Requirement::Op::In, {pod.group}});
  pod.preferences.pods.push_back({{spec.fault_domain.key, std::move(selector)}, -1});
}

}  // namespace

kube::PodRules operator_pod(const World& world, const ClusterSpec& spec,
                            const ProcessGroup& group) {
  const ProcessSettings& settings = spec.processes[index(group.process_class)];
  const auto pod_spec = doc::parse_json(settings.pod.canonical, "");
  kube::PodRules pod;
  if (pod_spec && !pod_spec->empty()) {
    pod = kube::read_pod_rules(pod_spec->front());
    if (const auto& health = world.snapshot->object_health; health && health->admission)
      kube::raise_requests(
          pod, kube::default_requests(pod_spec->front(), health->admission->limit_ranges));
  }
  pod.name = group.pod->name;
  pod.name_space = world.snapshot->name_space;
  pod.group = name(group.process_class);
  pod.labels.insert(settings.pod.labels.begin(), settings.pod.labels.end());
  for (const auto& [key, value] : spec.match_labels) pod.labels[key] = value;
  for (const std::string& key : spec.class_labels) pod.labels[key] = pod.group;
  for (const std::string& key : spec.id_labels) pod.labels[key] = group.id;
  add_placement_rules(world, spec, group, pod);
  if (group.volume)
    pod.claims.push_back(data_claim(settings.volume, group.volume->name, pod.unchecked));
  return pod;
}

namespace {

/// What the zone is set from: the node's name, one of its labels, or a variable that usually holds
/// its label for the fault domain key. Empty if the zone does not depend on the node.
std::string node_domain(const FaultDomain& domain, const kube::Machine& node) {
  if (domain.key.starts_with("foundationdb.org/")) return "";
  if (domain.value_from.empty() || domain.value_from == "spec.nodeName") return node.name;
  const std::string* label = label_behind(node.labels, domain.value_from.substr(1));
  return label != nullptr ? *label : lookup(node.labels, domain.key);
}

bool is_cordoned(const PlanOptions& options, const kube::Machine& node) {
  return contains(options.drained_nodes, node.name) ||
         std::ranges::any_of(options.drained_node_labels, [&](const auto& wanted) {
           const auto label = node.labels.find(wanted.first);
           return label != node.labels.end() && label->second == wanted.second;
         });
}

}  // namespace

std::set<std::string> nodes_in_zone(const Cluster& cluster, const std::string& zone) {
  std::set<std::string> names = zone_members(cluster, zone).nodes;
  if (!cluster.scheduling || cluster.spec.uses_distribution()) return names;
  // The database may know the zone under another name than the nodes' label has.
  std::set<std::string> domains = {zone};
  for (const kube::Machine& node : cluster.scheduling->nodes) {
    if (names.contains(node.name)) domains.insert(node_domain(cluster.spec.fault_domain, node));
  }
  domains.erase("");
  for (const kube::Machine& node : cluster.scheduling->nodes) {
    if (domains.contains(node_domain(cluster.spec.fault_domain, node))) names.insert(node.name);
  }
  return names;
}

std::string node_without(const World& world, const Member& group, const std::string& variable) {
  if (!world.snapshot->scheduling || world.has_peers) return "";
  kube::SchedulingState state = *world.snapshot->scheduling;
  std::erase_if(state.nodes, [&](const kube::Machine& node) {
    return node.labels.empty() || label_behind(node.labels, variable) != nullptr;
  });
  if (state.nodes.empty()) return "";
  // Pods come and go, so only the constraints of the template count.
  state.pods.clear();
  kube::PodRules rules = operator_pod(world, world.spec, group);
  rules.claims.clear();
  const auto bindings =
      kube::Scheduler(std::move(state), world.snapshot->name_space)
          .schedule({std::make_shared<const kube::PodRules>(std::move(rules))}, {});
  return bindings ? bindings->front().node : "";
}

std::map<std::string, kube::RecreatedPod> recreated_pods(const World& world) {
  std::map<std::string, kube::RecreatedPod> pods;
  for (const Member& group : world.groups) {
    if (host_of(group).empty()) continue;
    kube::PodRules rules = operator_pod(world, world.spec, group);
    rules.node = host_of(group);
    // Other databases on the same nodes have the same classes.
    rules.group += fmt::format("@{}/{}", world.snapshot->name_space, world.snapshot->name);
    pods[group.id] = {std::move(rules)};
  }
  return pods;
}

void PodScheduling::start(const World& world) {
  has_started_ = true;
  const Cluster& snapshot = *world.snapshot;
  if (!snapshot.scheduling) return;
  kube::SchedulingState state = *snapshot.scheduling;
  if (std::ranges::none_of(state.nodes, [](const auto& node) { return node.cpu_milli > 0; }))
    return;
  PlanOptions options = world.options;
  for (const std::string& zone : options.drained_zones)
    append_all(options.drained_nodes, nodes_in_zone(snapshot, zone));
  for (kube::Machine& node : state.nodes) {
    if (!is_cordoned(options, node) || node.unschedulable) continue;
    node.unschedulable = true;
    if (assumptions_.empty())
      assumptions_.push_back({"A-CORDON", "the drained nodes are cordoned before the edit"});
  }
  std::set<std::string> names;
  for (const ProcessGroup& group : snapshot.groups) {
    if (group.pod) names.insert(group.pod->name);
  }
  const kube::Labels match(snapshot.spec.match_labels.begin(), snapshot.spec.match_labels.end());
  std::map<std::string, kube::PodPointer> own;
  std::erase_if(state.pods, [&](const kube::PodPointer& pod) {
    const bool has_own_labels = std::ranges::includes(pod->labels, match) &&
                                pod->labels.contains(snapshot.spec.id_labels.front());
    const bool is_own =
        pod->name_space == snapshot.name_space && (names.contains(pod->name) || has_own_labels);
    if (is_own) own.emplace(pod->name, pod);
    return is_own;
  });
  scheduler_.emplace(std::move(state), snapshot.name_space);
  scheduler_->follow(world.options.scheduler_strategy);
  bool has_unplaced_pods = false;
  for (const ProcessGroup& group : snapshot.groups) {
    Tracked& tracked = tracked_[group.id];
    if (group.volume) tracked.claim = group.volume->name;
    if (!group.pod) continue;
    const auto given = own.find(group.pod->name);
    kube::PodRules pod =
        given != own.end() ? *given->second : operator_pod(world, snapshot.spec, group);
    pod.group = name(group.process_class);
    pod.node = group.pod->is_assumed ? group.fault_domain : group.pod->node;
    tracked.pod = pod.name;
    const kube::Machine* node = scheduler_->node(pod.node);
    if (node == nullptr) {
      has_unplaced_pods = has_unplaced_pods || group.pod->phase != Phase::Pending;
      continue;
    }
    tracked.node = node->name;
    if (!group.fault_domain.empty() && !snapshot.spec.uses_distribution() &&
        zone_variable(snapshot.spec) == zone_variable(world.spec))
      zones_.emplace(node_domain(snapshot.spec.fault_domain, *node), group.fault_domain);
    scheduler_->add_running(std::make_shared<const kube::PodRules>(std::move(pod)));
  }
  if (has_unplaced_pods) {
    assumptions_.push_back(
        {"A-POD-NODES", "running pods whose node is not known use no capacity of the given nodes"});
  }
  queue_pending_pods(world);
}

/// A pod that waits for capacity starts when old pods have gone. If the model finds a node although
/// none has just gone, the real obstacle is unknown, and the pod stays Pending.
void PodScheduling::queue_pending_pods(const World& world) {
  const bool has_freed_node = std::ranges::any_of(
      world.snapshot->groups,
      [](const ProcessGroup& group) { return group.is_marked() && !group.pod; });
  for (const Member& group : world.groups) {
    if (!group.pod || group.pod->phase != Phase::Pending || !group.pod->node.empty() ||
        group.pod_created || group.pod->spec_differs)
      continue;
    kube::Scheduler trial = scheduler_.value();
    const auto bindings = trial.schedule(
        {std::make_shared<const kube::PodRules>(operator_pod(world, world.spec, group))}, {});
    if (!bindings || has_freed_node)
      pending_[group.id] = {world.now,
                            bindings ? group.pod->unschedulable : bindings.error().reason, true};
  }
}

void PodScheduling::forget_deleted(const World& world) {
  // Both are sorted by ID, and this runs after each reconcile, so one pass replaces a search for
  // each group.
  auto next = world.groups.begin();
  for (auto entry = tracked_.begin(); entry != tracked_.end();) {
    while (next != world.groups.end() && next->id < entry->first) ++next;
    const Member* group =
        next != world.groups.end() && next->id == entry->first ? &*next++ : nullptr;
    Tracked& tracked = entry->second;
    if (group == nullptr || !group->pod || group->pod_created) scheduler_->remove(tracked.pod);
    if ((group == nullptr || !group->volume) && !tracked.claim.empty()) {
      scheduler_->delete_claim(std::exchange(tracked.claim, ""));
      tracked.node.clear();
    }
    entry = group == nullptr ? tracked_.erase(entry) : std::next(entry);
  }
  std::erase_if(pending_, [&](const auto& entry) {
    const Member* group = world.find(entry.first);
    return group == nullptr || !group->pod || group->pod_deleted || group->resources_deleted;
  });
}

std::string PodScheduling::likely_zone(const World& world, const std::string& node) const {
  const kube::Machine* machine = scheduler_ ? scheduler_->node(node) : nullptr;
  if (machine == nullptr) return "";
  const std::string domain = node_domain(world.spec.fault_domain, *machine);
  return domain.empty() ? domain : lookup(zones_, domain, domain);
}

void PodScheduling::place(World& world, Member& group) {
  Tracked& tracked = tracked_[group.id];
  kube::PodRules rules = operator_pod(world, world.spec, group);
  rules.node = tracked.node;
  if (group.volume && !tracked.claim.empty()) rules.claims.back().mounted_on = tracked.node;
  const auto wanted = std::make_shared<const kube::PodRules>(std::move(rules));
  const auto bindings = scheduler_->schedule({wanted}, {world.spec.fault_domain.key});
  Pod& pod = *group.pod;
  if (!bindings && lookup(pending_, group.id).is_inherited) return;
  if (!bindings && has_reserved_) return assume_shared_capacity();
  if (!bindings && world.options.allow_unsafe) {
    if (!contains(assumptions_, "A-NEW-NODES-NOT-MODELLED", &CodedText::code)) {
      assumptions_.push_back(
          {"A-NEW-NODES-NOT-MODELLED",
           fmt::format("nodes are added for pods that do not fit now, starting with {} ({})",
                       pod.name, bindings.error().reason)});
    }
    return;
  }
  if (!bindings) {
    if (!contains(assumptions_, "pods-pending", &CodedText::code)) {
      const bool replaces_several = std::ranges::count_if(world.groups, &Member::is_marked) > 1;
      assumptions_.push_back(
          {"pods-pending",
           fmt::format("the change can go on while {} is Pending ({}){}", pod.name,
                       bindings.error().reason,
                       replaces_several ? "; to run fewer pods at once, lower "
                                          "automationOptions.maxConcurrentReplacements"
                                        : "")});
    }
    Pending& pending = pending_.try_emplace(group.id, Pending{world.now, ""}).first->second;
    pending.reason = bindings.error().reason;
    pending.cpu_milli = kube::amount_of(wanted->requests, "cpu");
    pending.memory_bytes = kube::amount_of(wanted->requests, "memory");
    if (group.pod_created) world.edit(group).pod_created = false;
    pod.phase = Phase::Pending;
    pod.is_ready = false;
    pod.unschedulable = bindings.error().reason;
    return;
  }
  if (world.has_peers && tracked.pod.empty()) added_.push_back(wanted);
  tracked = {pod.name, group.volume ? group.volume->name : "", bindings->front().node};
  pod.node = tracked.node;
  pod.unschedulable.clear();
  if (!likely_zone(world, pod.node).empty() && !world.spec.uses_distribution())
    decides_zones_ = true;
  if (pending_.erase(group.id) == 0) return;
  world.edit(group).pod_created = true;
  world.is_quiet = world.pass.is_quiet = false;
}

/// The pods that the other objects delete meanwhile might make room, so a misfit is no block.
void PodScheduling::assume_shared_capacity() {
  if (contains(assumptions_, "A-SCHEDULING", &CodedText::code)) return;
  assumptions_.push_back({"A-SCHEDULING",
                          "new pods can be scheduled (the nodes cannot hold the old and the new "
                          "pods of all clusters at once)"});
}

void PodScheduling::reserve(const World& world, const std::vector<kube::PodPointer>& pods) {
  if (!has_started_) start(world);
  if (!scheduler_) return;
  for (const kube::PodPointer& pod : pods) {
    // Clusters in different namespaces can have the same names.
    kube::PodRules other = *pod;
    other.name.insert(0, pod->name_space + "/");
    for (kube::ClaimRequest& claim : other.claims) claim.name.insert(0, pod->name_space + "/");
    has_reserved_ = true;
    if (!scheduler_->schedule({std::make_shared<const kube::PodRules>(std::move(other))}, {}))
      assume_shared_capacity();
  }
}

void PodScheduling::run(World& world) {
  if (!has_started_) start(world);
  if (!scheduler_) return;
  forget_deleted(world);

  // A rollout can leave hundreds of pods Pending for hundreds of passes, so a pod is not tried
  // again while it is too large for every node.
  const auto most_free = [&](const std::string& resource) {
    std::int64_t most = 0;
    if (pending_.empty()) return most;
    for (const kube::NodeLoad& load : scheduler_->loads())
      most = std::max(most, kube::amount_of(load.free, resource));
    return most;
  };
  const std::int64_t cpu = most_free("cpu");
  const std::int64_t memory = most_free("memory");
  for (Member& group : world.groups) {
    bool is_due = group.pod_created;
    if (const auto found = pending_.find(group.id); found != pending_.end()) {
      Pending& pending = found->second;
      is_due = is_due || (pending.cpu_milli <= cpu && pending.memory_bytes <= memory);
      pending.is_skipped = !is_due;
    }
    if (group.pod && is_due) place(world, group);
  }
}

bool PodScheduling::blocks(World& world, std::optional<Time> next) {
  const auto is_stuck = [&](const auto& entry) {
    if (entry.second.is_inherited) return false;
    return !next ||
           *next >= entry.second.since + world.spec.automation.replacements.failure_seconds;
  };
  if (std::ranges::none_of(pending_, is_stuck)) return false;
  // The reasons of the pods that run() has skipped are outdated.
  for (Member& group : world.groups) {
    if (const auto pending = pending_.find(group.id);
        pending != pending_.end() && pending->second.is_skipped)
      place(world, group);
  }
  world.pass.blocks.clear();
  world.pass.waits.clear();
  // The plan ends here, so it does not wait for the operator to replace the Pending pods.
  world.drop_waits([](const TraceStep& step) { return step.gate == "failure-detection"; });
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const auto& [id, pending] : pending_) by_reason[pending.reason].push_back(id);
  for (auto& [reason, ids] : by_reason) {
    world.block(Reconciler::AddPods, "unschedulable", std::move(ids),
                fmt::format("the pod stays Pending: {}", reason));
  }
  return true;
}

std::vector<CodedText> PodScheduling::assumptions(const World& world) const {
  if (!scheduler_) {
    if (!world.snapshot->given.nodes) return {};
    const char* reason = world.has_peers
                             ? "another cluster of the database does not run on the given nodes"
                             : "the given nodes have no allocatable resources";
    return {{"A-SCHEDULING", fmt::format("new pods can be scheduled ({})", reason)}};
  }
  std::vector<CodedText> list = scheduler_->assumptions();
  const kube::SchedulingState& given = *world.snapshot->scheduling;
  if (!given.volumes.empty() || !given.classes.empty())
    operators::add_volume_gaps(list, !given.classes.empty());
  list.insert(list.begin(), assumptions_.begin(), assumptions_.end());
  return list;
}

}  // namespace ballast::fdb
