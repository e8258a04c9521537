// SPDX-License-Identifier: BSD-2-Clause
// What limits a run of hspace, and what --explain and --thorough add to its output.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/cli/hail.hpp"
#include "ganeti/cli/hspace.hpp"

namespace ballast::ganeti::cli {
namespace {

struct LimitName {
  Rule rule;
  std::string_view text;  ///< "{}" stands for the storage unit
  /// The rule rejects the instance even on an empty node, so it is not what fills the cluster up.
  bool bars_node = false;
};

constexpr auto kLimitNames = std::to_array<LimitName>({
    {Rule::MemoryUnallocated, "memory"},
    {Rule::ForthcomingMemory, "memory"},
    {Rule::NPlusOne, "memory"},
    {Rule::SecondaryMemory, "memory"},
    {Rule::MemoryReserve, "the memory reserve"},
    {Rule::GlobalNPlusOne, "N+1"},
    {Rule::CpuRatio, "the vCPU ratio"},
    {Rule::ForthcomingCpuRatio, "the vCPU ratio"},
    {Rule::SpindleRatio, "the spindle ratio"},
    {Rule::ForthcomingSpindleRatio, "the spindle ratio"},
    {Rule::Spindles, "spindles"},
    {Rule::ForthcomingSpindles, "spindles"},
    {Rule::DiskFree, "disk space"},
    {Rule::ForthcomingDisk, "disk space"},
    {Rule::DiskLowWater, "--min-disk"},
    {Rule::ForthcomingDiskLowWater, "--min-disk"},
    {Rule::NodeReserve, "the disk reserve"},
    {Rule::UnitFull, "{}"},
    {Rule::ForthcomingUnitFull, "{}"},
    {Rule::UnitLowWater, "--min-disk on {}"},
    {Rule::ForthcomingUnitLowWater, "--min-disk on {}"},
    {Rule::UnitReserve, "the reserve of {}"},
    {Rule::UnitMissing, "the number of nodes with {}", true},
    {Rule::UnitForbidden, "the rule that forbids {}", true},
    {Rule::NodeExcluded, "the rule that excludes nodes", true},
    {Rule::PolicyMemory, "the instance policy", true},
    {Rule::PolicyDiskSize, "the instance policy", true},
    {Rule::PolicyCpu, "the instance policy", true},
    {Rule::PolicySpindleUse, "the instance policy", true},
    {Rule::PolicyDiskCount, "the instance policy", true},
    {Rule::PolicyTemplate, "the instance policy", true},
});

/// The rules without a row need a name, a tag or a move, and a simulated instance has none.
LimitName limit_name(Rule rule) {
  const auto* found = std::ranges::find(kLimitNames, rule, &LimitName::rule);
  return found == kLimitNames.end() ? LimitName{rule, name_of(rule)} : *found;
}

/// Nodes that refuse by one rule, with the one that comes closest.
struct Barrier {
  GroupId group;
  FullNode closest;
  std::vector<NodeId> nodes;
};

bool is_one_barrier(const FullNode& a, const FullNode& b) {
  if (a.refusal.rule != b.refusal.rule || a.refusal.unit != b.refusal.unit) return false;
  if (a.refusal.placement_rule != b.refusal.placement_rule) return false;
  if (a.gets_worse != b.gets_worse) return false;
  return a.refusal.rule != Rule::GlobalNPlusOne || a.refusal.node == b.refusal.node;
}

/// Where the rule looked; N+1 looks at a third node, but the place is the candidate.
NodeId place_of(const FullNode& one) {
  return one.refusal.rule == Rule::GlobalNPlusOne || one.secondary.is_none() ? one.primary
                                                                             : one.secondary;
}

std::vector<Barrier> barriers_of(const Cluster& cluster, const std::vector<FullNode>& all) {
  std::vector<Barrier> barriers;
  const auto missing = [](const FullNode& one) {
    return one.refusal.wanted - one.refusal.available;
  };
  for (const FullNode& one : all) {
    const GroupId group = cluster[one.primary].group;
    auto found = std::find_if(barriers.begin(), barriers.end(), [&](const Barrier& other) {
      return other.group == group && is_one_barrier(other.closest, one);
    });
    if (found == barriers.end()) found = barriers.insert(barriers.end(), Barrier{group, one, {}});
    if (missing(one) < missing(found->closest)) found->closest = one;
    const NodeId node = place_of(one);
    if (!contains(found->nodes, node)) found->nodes.push_back(node);
  }
  std::stable_sort(barriers.begin(), barriers.end(), [](const Barrier& a, const Barrier& b) {
    if (a.group != b.group) return a.group < b.group;
    return a.nodes.size() > b.nodes.size();
  });
  return barriers;
}

std::string node_names_text(const Cluster& cluster, const std::vector<NodeId>& nodes) {
  constexpr std::size_t kMost = 4;
  std::vector<std::string> names;
  for (const NodeId node : nodes) {
    if (names.size() == kMost) break;
    names.push_back(cluster[node].name);
  }
  std::string text = join(names, ", ");
  if (nodes.size() > kMost) text += fmt::format(" and {} more", nodes.size() - kMost);
  return text;
}

std::string global_text(const Cluster& cluster, const FullNode& one) {
  const std::string& node = cluster[one.refusal.node].name;
  if (one.gets_worse) {
    return fmt::format(
        "node {} already cannot be evacuated, and one more of its instances would fit nowhere",
        node);
  }
  const std::string who = one.is_stuck_new ? "one of the new instances"
                                           : fmt::format("instance {}", one.stuck_instance);
  if (one.was_so_before) {
    return fmt::format(
        "node {} cannot be evacuated even now, because {} ({} MiB) fits nowhere else; --no-worse "
        "tolerates such nodes",
        node, who, fixed(one.refusal.wanted, 0));
  }
  return fmt::format(
      "node {} could no longer be evacuated, because {} ({} MiB) would fit nowhere else", node, who,
      fixed(one.refusal.wanted, 0));
}

std::string barrier_text(const CapacityFindings& findings, const CapacityWhy& why,
                         const Barrier& barrier) {
  const Cluster& cluster = findings.cluster;
  if (why.is_suppressed) {
    const std::string whose =
        barrier.closest.stuck_instance.empty()
            ? std::string()
            : fmt::format(" (the largest is instance {})", barrier.closest.stuck_instance);
    return fmt::format(
        "nothing was tried, because N+1 already fails: failovers need {} MiB of memory{}, but only "
        "{} MiB is unallocated. To allocate anyway, use --no-worse, --accept-existing-errors or "
        "--independent-groups",
        fixed(barrier.closest.refusal.wanted, 0), whose,
        fixed(barrier.closest.refusal.available, 0));
  }
  if (barrier.closest.refusal.rule == Rule::GlobalNPlusOne)
    return global_text(cluster, barrier.closest);
  Instance wanted;
  wanted.disk_template = findings.options.disk_template;
  const std::string closest =
      barrier.nodes.size() > 1
          ? fmt::format(" (closest: {})", cluster[place_of(barrier.closest)].name)
          : "";
  return cause_text(cluster, wanted, barrier.closest.refusal) + closest;
}

/// Groups without any candidate, and why.
std::vector<std::pair<GroupId, std::string>> closed_groups(const CapacityFindings& findings,
                                                           const CapacityWhy& why) {
  std::vector<std::pair<GroupId, std::string>> closed;
  if (why.is_suppressed) return closed;
  const Cluster& cluster = findings.cluster;
  for (std::size_t g = 0; g < cluster.groups.size(); ++g) {
    const GroupId group(g);
    const Part part = part_of(cluster, findings.state, group);
    if (part.nodes.empty()) continue;
    const bool is_told = std::any_of(why.nodes.begin(), why.nodes.end(), [&](const FullNode& one) {
      return cluster[one.primary].group == group;
    });
    if (is_told) continue;
    const bool is_up = std::any_of(part.nodes.begin(), part.nodes.end(),
                                   [&](NodeId node) { return !cluster[node].is_offline; });
    if (cluster[group].alloc_policy == AllocPolicy::Unallocable)
      closed.emplace_back(group, "takes no new instances: its policy is unallocable");
    else if (!is_up)
      closed.emplace_back(group, "all nodes are offline or not vm_capable");
    else if (has_secondary(findings.options.disk_template) && part.nodes.size() < 2)
      closed.emplace_back(group, "has no second node for a DRBD secondary");
    else
      closed.emplace_back(group, findings.options.independent_groups
                                     ? "skipped, because it is not N+1 redundant"
                                     : "is not full: the limit ended the run");
  }
  return closed;
}

std::string instance_size_text(const InstanceSize& size) {
  return fmt::format("MEM {}, DSK {}, CPU {}", size.memory_mib, size.disk_mib, size.vcpus);
}

}  // namespace

std::string limit_text(const Cluster& cluster, std::span<const Refusal> refusals) {
  if (refusals.empty()) return "the number of nodes";
  struct Votes {
    std::size_t full_nodes = 0;
    std::size_t barred_nodes = 0;
    auto operator<=>(const Votes&) const = default;
  };
  std::map<std::string, Votes> votes;
  for (const Refusal& no : refusals) {
    const LimitName name = limit_name(no.rule);
    const std::string unit = no.unit.is_none() ? "" : to_string(cluster[no.unit]);
    Votes& own = votes[fmt::format(fmt::runtime(name.text), unit)];
    ++(name.bars_node ? own.barred_nodes : own.full_nodes);
  }
  return std::ranges::max_element(votes, {}, [](const auto& entry) { return entry.second; })->first;
}

std::string thorough_text(const CapacityFindings& findings) {
  const ThoroughFigures& figures = *findings.thorough;
  std::string text = fmt::format(
      "Capacity found by the thorough search, in standard instances:\n  - these tiers: {}\n  - the "
      "default tiers: {}\n  - the standard size alone: {}\n",
      fixed(figures.worth, 2), fixed(figures.usual_worth, 2), figures.standard_placed);
  if (!figures.is_complete)
    text += "  - the search stopped at its limit of work, so the result is a lower bound\n";
  if (figures.smaller.empty()) return text;
  text += "  - more instances fit with a smaller size:\n";
  for (const SmallerSize& one : figures.smaller)
    text += fmt::format("    {:3} of {}\n", one.placed, instance_size_text(one.size));
  return text;
}

std::string why_text(const CapacityFindings& findings, const CapacityWhy& why) {
  std::string text = fmt::format("What limits the {} run ({}):\n", word_of(why.kind),
                                 instance_size_text(why.size));
  for (const Barrier& barrier : barriers_of(findings.cluster, why.nodes)) {
    text += fmt::format("  - group {}, {} ({}): {}\n", findings.cluster[barrier.group].name,
                        counted(barrier.nodes.size(), "node"),
                        node_names_text(findings.cluster, barrier.nodes),
                        barrier_text(findings, why, barrier));
  }
  for (const auto& [group, reason] : closed_groups(findings, why))
    text += fmt::format("  - group {} {}\n", findings.cluster[group].name, reason);
  return text;
}

std::vector<report::Finding> why_findings(const CapacityFindings& findings) {
  std::vector<report::Finding> all;
  for (const CapacityWhy& why : findings.why) {
    for (const Barrier& barrier : barriers_of(findings.cluster, why.nodes)) {
      report::Finding finding;
      finding.code = "no-more-room";
      finding.text =
          fmt::format("The {} run is limited by {} in group {}: {}.", word_of(why.kind),
                      node_names_text(findings.cluster, barrier.nodes),
                      findings.cluster[barrier.group].name, barrier_text(findings, why, barrier));
      finding.subject.set("group", findings.cluster[barrier.group].name);
      if (!barrier.closest.refusal.node.is_none())
        finding.subject.set("node", findings.cluster[barrier.closest.refusal.node].name);
      if (!barrier.closest.stuck_instance.empty())
        finding.subject.set("instance", barrier.closest.stuck_instance);
      finding.figures.set("nodes", barrier.nodes.size());
      all.push_back(std::move(finding));
    }
  }
  return all;
}

report::DataTable why_table(const CapacityFindings& findings) {
  report::DataTable table{"no_more_room",
                          {"run", "group", "primary", "secondary", "reason", "rule", "node",
                           "instance", "was_so_before", "text"},
                          {}};
  for (const CapacityWhy& why : findings.why) {
    for (const FullNode& one : why.nodes) {
      const Cluster& cluster = findings.cluster;
      const auto name = [&](NodeId node) {
        return node.is_none() ? Value() : Value(cluster[node].name);
      };
      table.rows.push_back(
          {word_of(why.kind), cluster[cluster[one.primary].group].name, name(one.primary),
           name(one.secondary), text_of(one.refusal.reason), name_of(one.refusal.rule),
           name(one.refusal.node), one.stuck_instance.empty() ? Value() : Value(one.stuck_instance),
           one.was_so_before,
           barrier_text(findings, why, {cluster[one.primary].group, one, {place_of(one)}})});
    }
  }
  return table;
}

report::DataTable smaller_sizes_table(const ThoroughFigures& thorough) {
  report::DataTable table{
      "smaller_sizes", {"count", "memory_bytes", "disk_bytes", "vcpus", "spindles"}, {}};
  for (const SmallerSize& one : thorough.smaller) {
    table.rows.push_back({one.placed, one.size.memory_mib * kBytesPerMib,
                          one.size.disk_mib * kBytesPerMib, one.size.vcpus, one.size.spindles});
  }
  return table;
}

}  // namespace ballast::ganeti::cli
