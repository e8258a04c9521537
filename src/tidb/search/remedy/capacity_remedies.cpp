// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/kube/quantity.hpp"
#include "ballast/tidb/search/placement/node_match.hpp"
#include "blocked_set.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::tidb {

namespace {

constexpr std::int64_t kMostNodes = 64;  // how far is searched; it is never told
constexpr std::int64_t kMostReplicas = 200;

/// What is lost with `n` pods of the set instead of the desired number.
Price price_of_fewer(const Input& input, const SetSpec& spec, std::int64_t n) {
  const std::int64_t total = total_replicas(input.desired.of(spec.component)) - spec.replicas + n;
  if (row_of(spec.component).is_member()) return {Loss::Redundancy, pd_tolerance(total)};
  if (row_of(spec.component).holds_regions() && total < input.max_replicas) {
    return {Loss::Redundancy, fmt::format("{} cannot hold {} replicas of each Region",
                                          counted(total, "store"), input.max_replicas)};
  }
  if (total == 1) return {Loss::Redundancy, "with 1 pod, any failure stops the service"};
  return {Loss::Wish, counted(spec.replicas - n, "pod") + " fewer than desired"};
}

/// Proposes the largest replica count below the desired one whose pods fit, and at least 1.
void fewer_pods(Candidates& into, const BlockedSet& at) {
  const SetSpec& spec = *at.spec;
  const std::int64_t least = std::max<std::int64_t>(1, at.live == nullptr ? 1 : at.live->replicas);
  for (std::int64_t n = spec.replicas - 1; n >= least && n > spec.replicas - kMostReplicas; --n) {
    const auto apply = at.edit([n](SetSpec& set) { set.replicas = n; });
    if (!block_after(at.input, apply).empty()) continue;
    into.add(fmt::format("use {} of {}, which {}", counted(n, "replica"), spec.name,
                         of_count(n, "fits", "fit")),
             price_of_fewer(at.input, spec, n), {at.assignment("replicas", n)}, {}, apply);
    return;
  }
}

std::string entry(const std::string& indent, const SetSpec& spec, std::int64_t replicas,
                  const std::string& name) {
  const Placement& asked = spec.placement;
  std::string text =
      fmt::format("{}- name: {}\n{}  replicas: {}\n", indent, name, indent, replicas);
  text += fmt::format("{}  resources:\n{}    requests:\n", indent, indent);
  if (asked.cpu_milli > 0)
    text += fmt::format("{}      cpu: \"{}\"\n", indent, kube::format_cpu(asked.cpu_milli));
  if (asked.memory_bytes > 0)
    text += fmt::format("{}      memory: {}\n", indent, kube::format_bytes(asked.memory_bytes));
  if (spec.storage_bytes)
    text += fmt::format("{}      storage: {}\n", indent, kube::format_bytes(*spec.storage_bytes));
  return text;
}

/// A new set with the wished resources beside the old one at 0, as values.
std::string values_of(const SetSpec& old, const SetSpec& beside) {
  std::string text = fmt::format("{}:\n", name_of(old.component));
  if (old.name == kDefaultSet) {
    text += "  replicas: 0\n  extra:\n";
  } else {
    text += fmt::format("  extra:\n  - name: {}\n    replicas: 0\n", old.name);
  }
  return text + entry("  ", beside, beside.replicas, beside.name);
}

/// A new set with the wished requests, and the old one drained.
void new_set(Candidates& into, const Input& input, const SetSpec& spec) {
  const LiveSet* live = input.live.find(spec.component, spec.name);
  if (live == nullptr || live->replicas == 0 || restart_fields(live->spec, spec).empty()) return;
  const SetSpec beside = set_beside(input, spec, live->replicas);
  // Only v1.6 drains the old set before it would restart it.
  std::vector<std::string> set;
  if (input.options.profile == Profile::V16) set = set_first_extra(input, beside);
  SetSpec old = set.empty() ? live->spec : spec;
  old.replicas = 0;
  if (!set.empty())
    set.push_back(set_key(input.desired, spec.component, spec.name, "replicas") + "=0");
  Remedy& remedy =
      into.add(fmt::format("add the {} {} with the desired resources and {}, and scale {} to 0",
                           new_set_noun(input.desired), beside.name,
                           counted(beside.replicas, "replica"), spec.statefulset),
               {Loss::Effort, row_of(spec.component).holds_regions() ? "all its data is copied"
                                                                     : "all its pods are replaced"},
               std::move(set), {}, [c = spec.component, beside, old](Input& tried) {
                 *wished_set(tried, c, old.name) = old;
                 tried.desired.of(c).push_back(beside);
               });
  if (input.desired.form != Form::Groups && !adds_tidb_cluster(input.desired))
    remedy.snippet = values_of(spec, beside);
}

/// No more than the smallest node that may take a pod has in all.
void smaller_requests(Candidates& into, const BlockedSet& at) {
  const SetSpec& spec = *at.spec;
  const Machine* smallest = nullptr;
  for (const Machine& node : at.input.live.nodes) {
    if (!node_refusal(node, spec.placement).empty()) continue;
    if (smallest == nullptr || node.memory_bytes < smallest->memory_bytes) smallest = &node;
  }
  if (smallest == nullptr) return;
  const std::int64_t cpu =
      std::min(spec.placement.cpu_milli, smallest->cpu_milli - smallest->used_cpu_milli);
  const std::int64_t memory =
      std::min(spec.placement.memory_bytes, smallest->memory_bytes - smallest->used_memory_bytes);
  if (cpu == spec.placement.cpu_milli && memory == spec.placement.memory_bytes) return;
  if (cpu <= 0 || memory <= 0) return;
  into.add(fmt::format("lower the requests to fit the smallest node, {}", smallest->name),
           {Loss::Wish, "the pods get fewer resources than desired"},
           {at.assignment(at.requests_key() + ".cpu", kube::format_cpu(cpu)),
            at.assignment(at.requests_key() + ".memory", kube::format_bytes(memory))},
           {}, at.edit([cpu, memory](SetSpec& set) {
             set.placement.cpu_milli = cpu;
             set.placement.memory_bytes = memory;
           }));
}

/// Nodes that would each take one pod of the set.
void add_nodes(Input& input, const SetSpec& spec, std::int64_t count) {
  for (std::int64_t n = 1; n <= count; ++n) {
    Machine& node = input.live.nodes.emplace_back();
    node.name = fmt::format("new-{}", n);
    node.labels = spec.placement.node_selector;
    node.labels["kubernetes.io/hostname"] = node.name;
    node.cpu_milli = spec.placement.cpu_milli + spec.placement.extra_cpu_milli;
    node.memory_bytes = spec.placement.memory_bytes + spec.placement.extra_memory_bytes;
    input.live.volumes.push_back({node.name + "-volume", node.name, spec.storage_class,
                                  spec.storage_bytes.value_or(0), true, ""});
  }
}

/// The fewest nodes that help; none do where a pod is tied to its node by its volume.
void more_nodes(Candidates& into, const Input& input, const SetSpec& spec) {
  const auto helps = [&](std::int64_t count) {
    return block_after(input, [&](Input& tried) { add_nodes(tried, spec, count); }) != "U-CAPACITY";
  };
  if (!helps(kMostNodes)) return;
  std::int64_t missing = 1;
  while (!helps(missing)) ++missing;
  const std::string asks_for =
      spec.storage_class.empty() ? "volume" : fmt::format("{} volume", spec.storage_class);
  std::vector<std::string> asked;
  const std::int64_t cpu = spec.placement.cpu_milli + spec.placement.extra_cpu_milli;
  const std::int64_t memory = spec.placement.memory_bytes + spec.placement.extra_memory_bytes;
  if (cpu > 0) asked.push_back(kube::format_cpu(cpu) + " cpu");
  if (memory > 0) asked.push_back(kube::format_bytes(memory) + " memory");
  const std::string volume =
      spec.storage_bytes && input.live.volumes_known
          ? fmt::format(" and a {} of {}", asks_for, kube::format_bytes(*spec.storage_bytes))
          : "";
  into.add(fmt::format("add {} with {}{}{}", counted(missing, "node"),
                       asked.empty() ? "capacity for the pod" : join(asked, ", "), volume,
                       of_count(missing, "", " each")),
           {Loss::Effort, missing == 1 ? "more hardware" : counted(missing, "machine")}, {}, {},
           [spec, missing](Input& tried) { add_nodes(tried, spec, missing); });
}

/// Nodes that are kept free of pods: the first that helps alone, else all of them.
void uncordoned(Candidates& into, const Input& input) {
  const auto is_cordoned = [](const Machine& node) { return node.unschedulable && node.ready; };
  std::vector<std::string> cordoned = filtered(input.live.nodes, is_cordoned, &Machine::name);
  const auto apply = [](const std::vector<std::string>& names) {
    return [names](Input& tried) {
      for (Machine& node : tried.live.nodes) {
        if (contains(names, node.name)) node.unschedulable = false;
      }
    };
  };
  if (cordoned.empty()) return;
  for (const std::string& name : cordoned) {
    if (block_after(input, apply({name})) == "U-CAPACITY") continue;
    cordoned = {name};
    break;
  }
  auto commands =
      mapped(cordoned, [](const std::string& name) { return "kubectl uncordon " + name; });
  into.add(fmt::format("uncordon {}, if the maintenance of {} has finished", join(cordoned, ", "),
                       of_count(cordoned.size(), "it", "them")),
           {Loss::Effort, ""}, {}, std::move(commands), apply(cordoned));
}

}  // namespace

void capacity_remedies(Candidates& into, const Input& input, const Line& block) {
  const BlockedSet at{input, block};
  if (block.code != "U-CAPACITY" || at.spec == nullptr) return;
  uncordoned(into, input);
  more_nodes(into, input, *at.spec);
  new_set(into, input, *at.spec);
  smaller_requests(into, at);
  fewer_pods(into, at);
}

}  // namespace ballast::tidb
