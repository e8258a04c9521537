// SPDX-License-Identifier: BSD-2-Clause
// Which process groups are marked for removal.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "fdb/simulation/operator/spread.hpp"

namespace ballast::fdb {

// Automatic replacement of groups that have failed for long.

namespace {

/// Groups on tainted nodes are replaced while not too many fault domains have them.
bool are_taints_allowed(const World& world) {
  const Replacements& rules = world.spec.automation.replacements;
  if (rules.taints.empty()) return false;
  std::set<std::string> all;
  std::set<std::string> tainted;
  for (const Member& group : world.groups) {
    all.insert(group.fault_domain);
    if (group.conditions.has(Condition::NodeTaintReplacing)) tainted.insert(group.fault_domain);
  }
  const auto limit = static_cast<std::size_t>(rules.max_tainted_domains);
  const std::size_t bound = rules.max_tainted_is_percent ? limit * all.size() / 100 : limit;
  return tainted.size() <= std::max<std::size_t>(1, bound);
}

/// How long a group may keep the condition before it is replaced; nothing where it never is.
std::optional<std::int64_t> patience_for(const World& world, Condition condition,
                                         bool taints_allowed) {
  const Replacements& rules = world.spec.automation.replacements;
  if (condition == Condition::NodeTaintReplacing) {
    return taints_allowed ? std::optional(rules.taint_seconds) : std::nullopt;
  }
  return triggers_replacement(condition) ? std::optional(rules.failure_seconds) : std::nullopt;
}

/// The condition, in the order in which they are looked at, that has lasted too long.
std::optional<Condition> failure(const World& world, const Member& group, bool taints_allowed) {
  for (const Condition condition : group.conditions.list()) {
    const auto seconds = patience_for(world, condition, taints_allowed);
    if (seconds && group.conditions.since(condition) < world.now - *seconds) return condition;
  }
  return std::nullopt;
}

/// Groups that will be replaced at one time unless they recover: time alone makes the operator act.
struct Due {
  std::int64_t seconds = 0;
  std::vector<std::string> groups{};
  std::set<std::string_view> conditions{};
};

void add_due(std::map<Time, Due>& times, const World& world, const Member& group,
             bool taints_allowed) {
  // A pod that is on its way up ends what the group lacks.
  if (group.pod_created) return;
  for (const Condition condition : group.conditions.list()) {
    const auto seconds = patience_for(world, condition, taints_allowed);
    if (!seconds) continue;
    const Time over = group.conditions.since(condition) + *seconds + 1;
    Due& due = times.try_emplace(over, Due{*seconds}).first->second;
    if (due.groups.empty() || due.groups.back() != group.id) due.groups.push_back(group.id);
    due.conditions.insert(name(condition));
  }
}

class Budget {
 public:
  explicit Budget(World& world) : rules_(world.spec.automation.replacements) {
    left_ = rules_.max_concurrent;
    for (const std::size_t i : world.departing()) {
      const Member& group = world.groups[i];
      if (!group.is_being_removed()) continue;
      --left_;
      zones_.insert(group.fault_domain);
    }
  }
  bool take(const Member& group) {
    if (!rules_.by_fault_domain) return left_-- > 0;
    const auto limit = static_cast<std::size_t>(std::max(0, rules_.max_concurrent));
    if (zones_.size() > limit) return false;
    if (zones_.size() == limit && !zones_.contains(group.fault_domain)) return false;
    zones_.insert(group.fault_domain);
    return true;
  }

 private:
  const Replacements& rules_;
  int left_ = 0;
  std::set<std::string> zones_;
};

/// "PodFailing, MissingProcesses for longer than 7200 s; NodeTaintReplacing for ...".
std::string failure_text(const Replacements& rules, std::vector<Condition> conditions) {
  const bool has_taint = std::erase(conditions, Condition::NodeTaintReplacing) > 0;
  std::vector<std::string> parts;
  const auto add = [&](std::string_view names, std::int64_t seconds) {
    parts.push_back(fmt::format("{} for longer than {} s", names, seconds));
  };
  if (!conditions.empty())
    add(joined(conditions, ", ", [](Condition c) { return name(c); }), rules.failure_seconds);
  if (has_taint) add(name(Condition::NodeTaintReplacing), rules.taint_seconds);
  return joined(parts, "; ");
}

}  // namespace

void replace_failed(World& world) {
  const Replacements& rules = world.spec.automation.replacements;
  if (!rules.enabled || rules.max_concurrent <= 0 || world.spec.buggify.empty_monitor_conf) return;
  if (contains(world.spec.buggify.crash_loop, "*")) return;
  if (!world.db.is_available) {
    world.delay_pass(5);
    return;
  }
  const bool taints_allowed = are_taints_allowed(world);
  const bool is_tolerant = !world.pass.tolerance_lack;
  Budget budget(world);
  std::vector<std::string> marked;
  std::vector<Condition> reasons;
  bool has_more = false;
  std::map<Time, Due> times;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (group.is_marked() || contains(world.spec.buggify.crash_loop, group.id)) continue;
    if (is_maintained(world.db, group)) continue;
    // Each replacement would fail in the same way, so the plan ends before the first one.
    if ((!group.rejection.empty() && group.was_touched) || group.is_new_on_tainted_node()) continue;
    const auto condition = failure(world, group, taints_allowed);
    const bool skips = group.addresses.empty() && !world.by_locality() && !world.is_seed();
    if (skips && !is_tolerant) continue;
    if (!condition) {
      Budget rest = budget;
      if (rest.take(group)) add_due(times, world, group, taints_allowed);
      continue;
    }
    if (!budget.take(group)) {
      has_more = true;
      continue;
    }
    world.mark(group);
    group.exclusion_skipped = group.exclusion_skipped || skips;
    marked.push_back(group.id);
    append_once(reasons, *condition);
  }
  if (has_more) world.delay_pass(300);
  if (marked.empty() && !times.empty()) {
    const auto& [until, due] = *times.begin();
    world.wait(Reconciler::ReplaceFailedProcessGroups, "failure-detection", due.seconds, due.groups,
               until,
               joined(due.conditions, ", ") + ": the operator replaces them unless they recover");
  }
  if (marked.empty()) return;
  world.release_gate(Reconciler::ReplaceFailedProcessGroups, "failure-detection");
  TraceStep& step = world.emit(Reconciler::ReplaceFailedProcessGroups, Action::MarkForRemoval,
                               std::move(marked), "failed");
  step.reason = "failed";
  step.because = failure_text(rules, reasons);
  step.ends_pass = true;
  world.end_pass(0);
}

// Which pods can only be replaced, and how many at once.

namespace {

bool grows(const std::vector<Container>& now, const std::vector<Container>& wanted) {
  const auto is_more = [&](std::int64_t Container::* request) {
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

// Which groups go when a class shrinks.

void choose_removals(World& world) {
  PerClass<bool> shrinks{};
  bool any = false;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    shrinks[i] = world.counts().unmarked[i] > world.wanted[i];
    any = any || shrinks[i];
  }
  if (!any) return;
  std::set<std::string> survivors;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    std::vector<Candidate> candidates;
    for (const Member& group : world.groups) {
      if (index(group.process_class) != i || group.is_marked() || group.processes.empty()) continue;
      const Process& process = group.processes.front();
      candidates.push_back({group.id, group.has_bound_domain ? group.fault_domain : process.zone,
                            process.data_center, process.data_hall, 0, candidates.size()});
    }
    if (!shrinks[i]) {
      for (const Candidate& candidate : candidates) survivors.insert(candidate.id);
      continue;
    }
    ChooseRules rules;
    rules.uses_data_hall = world.spec.redundancy().is_three_data_hall;
    const auto chosen = choose(candidates, world.wanted[i], rules);
    if (!chosen) {
      world.block(Reconciler::ChooseRemovals, "too-few-reporting", {}, chosen.error().message);
      return;
    }
    for (const std::size_t k : *chosen) survivors.insert(candidates[k].id);
  }
  std::vector<std::string> leaving;
  for (Member& group : world.groups) {
    if (group.is_marked() || survivors.contains(group.id)) continue;
    world.mark(group);
    leaving.push_back(group.id);
  }
  if (leaving.empty()) return;
  TraceStep& step =
      world.emit(Reconciler::ChooseRemovals, Action::MarkForRemoval, std::move(leaving), "shrink");
  step.reason = "shrink";
  step.because =
      "the spec needs fewer process groups; the operator keeps running ones, spread over the zones";
}

}  // namespace ballast::fdb
