// SPDX-License-Identifier: BSD-2-Clause
// Which pods can only be replaced, and how many at once.
#include <fmt/format.h>

#include <map>
#include <utility>

#include "../../model/operator_release.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/units.hpp"
#include "ballast/fdb/model/identity.hpp"
#include "ballast/fdb/search/pass/reconcilers.hpp"
#include "ballast/fdb/search/spread/packing.hpp"
#include "ballast/fdb/search/spread/parts.hpp"
#include "ballast/fdb/search/world/changes.hpp"

namespace ballast::fdb {
namespace {

bool grows(const std::vector<Container>& now, const std::vector<Container>& wanted) {
  const auto is_more = [&](std::int64_t Container::*request) {
    return sum_of(wanted, request) > sum_of(now, request);
  };
  return !now.empty() && (is_more(&Container::cpu_milli) || is_more(&Container::memory_bytes));
}

/// Only pods of the split image have an init container of the operator's own, with requests.
bool gains_init_container(const Pod& pod, const ClusterSpec& spec) {
  return pod.image_type == ImageType::Unified && spec.image_type == ImageType::Split;
}

bool security_differs(const Pod& pod, const PodTemplate& wanted) {
  if (pod.fs_group != wanted.fs_group ||
      pod.fs_group_change_policy != wanted.fs_group_change_policy)
    return true;
  const auto effective = [](const Container& own, const auto& of_pod) {
    return std::pair(own.run_as_user ? own.run_as_user : of_pod.run_as_user,
                     own.run_as_group ? own.run_as_group : of_pod.run_as_group);
  };
  for (const Container& now : pod.containers) {
    for (const Container& other : wanted.containers) {
      if (now.name == other.name && effective(now, pod) != effective(other, wanted)) return true;
    }
  }
  return false;
}

/// Why the group is replaced, as a sentence.
std::string because(const World& world, const std::string& reason, const Member& group) {
  if (reason == "servers-per-pod") {
    const char* field =
        group.process_class == ProcessClass::Storage ? "storageServersPerPod" : "logServersPerPod";
    return fmt::format("servers per pod: {} -> {} (spec.{})", group.pod->servers,
                       world.spec.density(group.process_class), field);
  }
  if (reason == "pvc-spec") {
    const std::int64_t has = group.volume ? group.volume->request_bytes : 0;
    const std::int64_t wanted = world.spec.of(group.process_class).volume.bytes;
    return fmt::format(
        "the PVC template has changed{}, and the operator never modifies an existing PVC",
        has == wanted ? "" : fmt::format(" ({} -> {})", size_text(has), size_text(wanted)));
  }
  static const std::map<std::string, std::string> kTexts = {
      {"node-selector", "nodeSelector differs between the pod and spec.processes"},
      {"update-strategy",
       "the pod spec differs, and the update strategy replaces pods of this class"},
      {"fault-domain-rebalance",
       "another fault domain would have fewer than its share of process groups"},
      {"fault-domain-over-max", "the fault domain has more than its share of process groups"},
      {"fault-domain-dropped", "the fault domain is no longer needed"},
      {"fault-domain-unbound", "the process group has no logical fault domain"}};
  return lookup(kTexts, reason, "the pod cannot be changed in place: " + reason);
}

/// The marked groups by their reason, in the order of the marks. Each reason is a step of the plan.
using Marks = std::vector<std::pair<std::string, std::vector<std::string>>>;

void add_mark(World& world, Marks& marks, Member& group, const std::string& reason) {
  mark(world, group);
  auto* known = find_by(marks, reason, &Marks::value_type::first);
  if (known == nullptr) known = &marks.emplace_back(reason, std::vector<std::string>());
  known->second.push_back(group.id);
}

void pack_domains(World& world, Marks& marks, int& budget) {
  if (!world.spec.uses_distribution()) return;
  const int domains = world.spec.fault_domain.distribution.domains;
  for (std::size_t i = 0; i < kClassCount && domains > 0; ++i) {
    std::vector<PackingMember> members;
    for (const Member& group : world.groups) {
      if (group.process_class != class_at(i) || group.is_marked()) continue;
      const auto domain = domain_of_key(group.process_class, group.fault_domain);
      members.push_back(packing_member(group, group.has_bound_domain ? domain : std::nullopt));
    }
    if (members.empty()) continue;
    for (const PackingVictim& victim : packing_victims(members, world.wanted[i], domains)) {
      if (budget <= 0) return;
      --budget;
      add_mark(world, marks, *world.find(victim.id), std::string(code(victim.reason)));
    }
  }
}

}  // namespace

std::vector<std::string> replacement_differences(const World& world, const Member& group) {
  std::vector<std::string> reasons;
  if (!group.pod) return reasons;
  const Pod& pod = *group.pod;
  const ClusterSpec& spec = world.spec;
  const ProcessSettings& wanted = spec.of(group.process_class);
  if (is_stateful(group.process_class) && group.volume) {
    const std::string& running = group.volume->is_assumed
                                     ? world.snapshot->spec.of(group.process_class).volume.hash
                                     : group.volume->spec_hash;
    if (running != wanted.volume.hash) reasons.emplace_back("pvc-spec");
  }
  if (group.volume && !group.volume->is_assumed && group.volume->name != volume_name(pod.name) &&
      !predates(spec, since::kFixedNames))
    reasons.emplace_back("pvc-name");
  if (spec.group_prefix != group.prefix) reasons.emplace_back("group-id");
  if (pod.public_ip_source != spec.routing.public_ip_source)
    reasons.emplace_back("public-ip-source");
  if (pod.servers != spec.density(group.process_class)) reasons.emplace_back("servers-per-pod");
  if (spec.replace_on_resource_change &&
      (grows(pod.containers, wanted.pod.containers) ||
       grows(pod.init_containers, wanted.pod.init_containers) || gains_init_container(pod, spec))) {
    reasons.emplace_back("resources-increased");
  }
  if (!world.is_outdated(group)) return reasons;
  if (pod.node_selector != wanted.pod.node_selector) reasons.emplace_back("node-selector");
  if (spec.density(ProcessClass::Storage) == 1 && pod.image_type != spec.image_type)
    reasons.emplace_back("image-type");
  if (pod.ip_family != spec.routing.ip_family && !predates(spec, since::kFamilyReplacement))
    reasons.emplace_back("ip-family");
  if (is_replaced_by_strategy(world, group)) reasons.emplace_back("update-strategy");
  if (world.options.flags.replace_on_security_context && security_differs(pod, wanted.pod)) {
    reasons.emplace_back("security-context");
  }
  return reasons;
}

bool is_replaced_by_strategy(const World& world, const Member& group) {
  const UpdateStrategy strategy = world.spec.automation.update_strategy;
  return strategy == UpdateStrategy::Replace ||
         (strategy == UpdateStrategy::ReplaceTransactionSystem &&
          is_transaction_system(group.process_class));
}

std::string replacement_reason(const World& world, const Member& group) {
  const auto reasons = replacement_differences(world, group);
  return reasons.empty() ? std::string() : reasons.front();
}

void replace_misconfigured(World& world) {
  if (world.defers_pod_changes()) {
    world.delay_pass(5);
    return;
  }
  int budget = static_cast<int>(world.groups.size());
  const auto& limit = world.spec.automation.max_concurrent_replacements;
  if (limit && !world.is_seed()) {
    budget = *limit;
    for (const std::size_t i : world.departing())
      budget -= world.groups[i].is_being_removed() ? 1 : 0;
  }
  Marks marks;
  for (Member& group : world.groups) {
    if (budget <= 0) break;
    if (group.is_marked()) continue;
    const std::string reason = replacement_reason(world, group);
    if (reason.empty()) continue;
    --budget;
    add_mark(world, marks, group, reason);
  }
  pack_domains(world, marks, budget);
  for (const auto& [reason, ids] : marks) {
    TraceStep& step = world.emit(Reconciler::ReplaceMisconfiguredProcessGroups,
                                 Action::MarkForRemoval, ids, reason);
    step.reason = reason;
    step.because = because(world, reason, *world.find(ids.front()));
    if (reason.starts_with("fault-domain-")) continue;
    step.changes = pod_changes(world, step.targets);
    for (const plan::Change& change : volume_changes(world, step.targets))
      append_once(step.changes, change);
  }
}

}  // namespace ballast::fdb
