// SPDX-License-Identifier: BSD-2-Clause
// The wording of places, rejections and rules.
#include "ganeti/model/messages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <vector>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {
namespace {

std::string place_by(std::string Node::* word, const Cluster& cluster, const Placement& at) {
  const std::string& primary = cluster[at.primary].*word;
  return at.secondary.is_none() ? primary : primary + ":" + cluster[at.secondary].*word;
}

}  // namespace

std::string place_names(const Cluster& cluster, const Placement& placement) {
  return place_by(&Node::name, cluster, placement);
}

std::string place_aliases(const Cluster& cluster, const Placement& placement) {
  return place_by(&Node::alias, cluster, placement);
}

std::string unit_names(const Cluster& cluster) {
  std::string names;
  for (const StorageKey& key : cluster.storage_keys)
    names += (names.empty() ? "" : ", ") + to_string(key);
  return names;
}

namespace {

class Teller {
 public:
  Teller(const Cluster& cluster, const State& state, const Instance& instance,
         const Refusal& refusal)
      : cluster_(cluster), state_(state), instance_(instance), refusal_(refusal) {}

  [[nodiscard]] std::string text() const {
    if (is_administrators_rule(refusal_.rule)) return rule_text(cluster_, refusal_, others_there());
    if (is_unit_rule()) return unit_text();
    return is_policy_rule() ? policy_text() : node_text();
  }

 private:
  [[nodiscard]] const Node& node() const { return cluster_[refusal_.node]; }
  [[nodiscard]] const NodeState& node_state() const { return state_[refusal_.node]; }
  [[nodiscard]] std::string wanted() const { return rounded(refusal_.wanted); }
  [[nodiscard]] std::string available() const { return rounded(refusal_.available); }
  /// Ganeti also rejects an instance that fits exactly.
  [[nodiscard]] std::string memory_shortage() const {
    if (refusal_.wanted <= refusal_.available)
      return fmt::format(
          "{} MiB of memory, which is all that is unallocated{}, but some must stay free", wanted(),
          where());
    return fmt::format("{} MiB of memory, but only {} MiB is unallocated{}", wanted(), available(),
                       where());
  }
  [[nodiscard]] std::string where() const {
    return refusal_.node.is_none() ? std::string() : " on " + node().alias;
  }

  [[nodiscard]] bool has_forthcoming() const {
    return std::ranges::any_of(cluster_.instances, &Instance::is_forthcoming);
  }

  [[nodiscard]] bool is_unit_rule() const {
    return unit_rule(refusal_.rule) != nullptr || refusal_.rule == Rule::UnitMissing ||
           refusal_.rule == Rule::UnitUnknown;
  }

  [[nodiscard]] bool is_policy_rule() const {
    return refusal_.rule >= Rule::PolicyMemory && refusal_.rule <= Rule::PolicyTemplate;
  }

  [[nodiscard]] std::string unit_name() const {
    return refusal_.unit.is_none() ? "its storage unit" : to_string(cluster_[refusal_.unit]);
  }

  [[nodiscard]] std::string disk_name() const {
    return refusal_.disk < 0 ? "a disk" : fmt::format("disk {}", refusal_.disk);
  }

  [[nodiscard]] std::string unit_text() const {
    switch (refusal_.rule) {
      case Rule::UnitMissing:
        return fmt::format("{} needs {} MiB of {}, but there is no such storage unit{}",
                           disk_name(), wanted(), unit_name(), where());
      case Rule::UnitFull:
        return fmt::format("{} needs {} MiB of {}, but only {} MiB is free{}", disk_name(),
                           wanted(), unit_name(), available(), where());
      case Rule::ForthcomingUnitFull:
        return fmt::format(
            "{} needs {} MiB of {}, but only {} MiB is free{}, counting forthcoming instances",
            disk_name(), wanted(), unit_name(), available(), where());
      case Rule::UnitUnknown:
        return fmt::format("the storage unit of {} is not known", disk_name());
      default:
        return fmt::format("{}: only {} MiB of {} would be left{}, but {} MiB must stay free",
                           unit_rule(refusal_.rule)->wish, available(), unit_name(), where(),
                           wanted());
    }
  }

  [[nodiscard]] std::string policy_text() const {
    const std::string whose =
        refusal_.node.is_none() ? "" : " of group " + cluster_[node().group].name;
    const auto range = [&](std::string_view what) {
      const std::string_view side = refusal_.wanted < refusal_.available ? "at least" : "at most";
      return fmt::format("policy{}: {} is {}, but must be {} {}", whose, what, wanted(), side,
                         available());
    };
    switch (refusal_.rule) {
      case Rule::PolicyMemory:
        return range("the memory in MiB");
      case Rule::PolicyDiskSize:
        return range(fmt::format("the size of {} in MiB", disk_name()));
      case Rule::PolicyCpu:
        return range("the number of vCPUs");
      case Rule::PolicySpindleUse:
        return range("the spindle use");
      case Rule::PolicyDiskCount:
        return range("the number of disks");
      default:
        return fmt::format("policy{}: disk template {} is not allowed", whose,
                           text_of(instance_.disk_template));
    }
  }

  /// Whose limit a ratio is: the option changes it on the node, the policy is the group's.
  [[nodiscard]] std::string cpu_limit() const {
    const Group& group = cluster_[node().group];
    const bool is_policy = group.policy.vcpu_ratio == node().vcpu_ratio;
    return is_policy ? "the policy of group " + group.name : "--max-cpu";
  }

  [[nodiscard]] std::string tag_text() const {
    for (const TagId tag : instance_.exclusion_tags) {
      for (const InstanceId other : node_state().forth_primaries) {
        const auto& tags = cluster_[other].exclusion_tags;
        if (!contains(tags, tag)) continue;
        return fmt::format("{1} has the same exclusion tag ({0}) and runs{2}",
                           cluster_.symbols[tag.index()], cluster_[other].alias, where());
      }
    }
    return "an instance with the same exclusion tag runs" + where();
  }

  [[nodiscard]] std::string migration_text() const {
    std::string tags;
    for (const TagId tag : missing_migration_tags()) {
      tags += (tags.empty() ? "" : ", ") + cluster_.symbols[tag.index()];
    }
    return fmt::format("migration: {} cannot receive {}", node().alias,
                       tags.empty() ? "from that node" : tags);
  }

  [[nodiscard]] std::vector<TagId> missing_migration_tags() const {
    std::vector<TagId> missing;
    const std::vector<TagId>& received = node().receivable_tags;
    for (const Node& other : cluster_.nodes) {
      if (other.group != node().group) continue;
      for (const TagId tag : other.migration_tags) {
        if (!std::binary_search(received.begin(), received.end(), tag)) missing.push_back(tag);
      }
    }
    std::sort(missing.begin(), missing.end());
    missing.erase(std::unique(missing.begin(), missing.end()), missing.end());
    return missing;
  }

  /// The instances that would start on the node if the peer with the largest reservation failed.
  [[nodiscard]] std::string reservation_reason() const {
    std::map<NodeId, std::vector<const Instance*>> by_peer;
    for (const InstanceId id : node_state().secondaries) {
      // The state is that before the move, which cancels the reservation of the moved instance.
      if (cluster_[id].uses_secondary_memory() && cluster_[id].name != instance_.name)
        by_peer[state_[id].primary].push_back(&cluster_[id]);
    }
    for (const auto& [peer, others] : by_peer) {
      std::int64_t reserved = 0;
      for (const Instance* other : others) reserved += other->memory_mib;
      if (static_cast<double>(reserved) != refusal_.wanted) continue;
      const Instance* largest = std::ranges::max(others, {}, &Instance::memory_mib);
      const std::string more =
          others.size() > 1 ? fmt::format(" and {} more", others.size() - 1) : "";
      return fmt::format("{} ({} MiB){} would start there if {} failed", largest->alias,
                         largest->memory_mib, more, cluster_[peer].alias);
    }
    return "that node must be able to take over the instances of a failed node";
  }

  /// Aliases of others under the rule that run at the place, a few of them.
  [[nodiscard]] std::string others_there() const {
    if (refusal_.placement_rule < 0) return "";
    const PlacementRule& rule = cluster_.rules[refusal_.placement_rule];
    if (rule.kind == RuleKind::Pin) return "";
    std::vector<std::string_view> names;
    for (const InstanceId id : instance_ids(cluster_)) {
      const Instance& other = cluster_[id];
      const NodeId at = state_[id].primary;
      if (other.name == instance_.name ||
          !std::ranges::binary_search(other.rules, refusal_.placement_rule))
        continue;
      const bool is_there = rule.kind == RuleKind::Apart
                                ? rule.domain[at.index()] == rule.domain[refusal_.node.index()]
                                : at == refusal_.node;
      if (is_there) names.push_back(other.alias);
    }
    return some_of(names);
  }

  [[nodiscard]] std::string memory_text() const {
    switch (refusal_.rule) {
      case Rule::MemoryUnallocated:
        return "it needs " + memory_shortage();
      case Rule::ForthcomingMemory:
        return fmt::format("it needs {} MiB of memory, but {} is free{}, counting {} instances",
                           wanted(),
                           refusal_.available < 0 ? "none" : "only " + available() + " MiB",
                           where(), has_forthcoming() ? "stopped and forthcoming" : "stopped");
      case Rule::SecondaryMemory:
        return "a failover needs " + memory_shortage();
      default:
        if (wanted() == available()) {
          return fmt::format(
              "N+1: exactly {} MiB of memory would be unallocated{}, but Ganeti needs more than "
              "that, because {}",
              available(), where(), reservation_reason());
        }
        return fmt::format(
            "N+1: only {} MiB of memory would be unallocated{}, but more than {} MiB is needed, "
            "because {}",
            available(), where(), wanted(), reservation_reason());
    }
  }

  [[nodiscard]] std::string disk_text() const {
    switch (refusal_.rule) {
      case Rule::DiskFree:
        return fmt::format("it needs {} MiB of disk, but only {} MiB is free{}", wanted(),
                           available(), where());
      case Rule::ForthcomingDisk:
        return fmt::format(
            "it needs {} MiB of disk, but only {} MiB is free{}, counting forthcoming instances",
            wanted(), available(), where());
      case Rule::NodeReserve:
        return fmt::format(
            "reserve: only {} MiB of disk would be left{}, but {} MiB must stay free", available(),
            where(), wanted());
      default:
        return fmt::format(
            "--min-disk: only {} MiB of disk would be left{}, but {} MiB must stay free",
            available(), where(), wanted());
    }
  }

  [[nodiscard]] std::string spindle_text() const {
    if (refusal_.rule == Rule::Spindles || refusal_.rule == Rule::ForthcomingSpindles) {
      const std::string needed = refusal_.wanted < 0 ? "unknown" : wanted();
      return fmt::format("too few spindles are free{2} (needed: {0}, free: {1})", needed,
                         available(), where());
    }
    return fmt::format(
        "the spindle use would be {0}{1}, but the policy of group {3} allows at most {2}", wanted(),
        where(), available(), cluster_[node().group].name);
  }

  [[nodiscard]] std::string node_text() const {
    switch (refusal_.rule) {
      case Rule::MemoryUnallocated:
      case Rule::ForthcomingMemory:
      case Rule::SecondaryMemory:
      case Rule::NPlusOne:
        return memory_text();
      case Rule::DiskFree:
      case Rule::ForthcomingDisk:
      case Rule::DiskLowWater:
      case Rule::ForthcomingDiskLowWater:
      case Rule::NodeReserve:
        return disk_text();
      case Rule::Spindles:
      case Rule::ForthcomingSpindles:
      case Rule::SpindleRatio:
      case Rule::ForthcomingSpindleRatio:
        return spindle_text();
      case Rule::CpuRatio:
      case Rule::ForthcomingCpuRatio:
        return fmt::format("the vCPU ratio would be {0}{1}, but {3} allows at most {2}",
                           fixed(refusal_.wanted, 2), where(), fixed(refusal_.available, 2),
                           cpu_limit());
      case Rule::ExclusionTag:
        return tag_text();
      case Rule::Migration:
        return migration_text();
      case Rule::NotMirrored:
        return fmt::format("disk template {} has no secondary", text_of(instance_.disk_template));
      case Rule::TargetOffline:
        return fmt::format("{} is {}", node().alias,
                           node().is_vm_capable ? "offline" : "not vm_capable");
      case Rule::GlobalNPlusOne:
        return "N+1: some node could no longer be evacuated";
      case Rule::Network:
        return "its network is not connected" + where();
      case Rule::None:
      case Rule::Internal:
        return "it has no secondary node";
      default:
        return fmt::format("the limit {} would be exceeded{} (needed: {}, allowed: {})",
                           name_of(refusal_.rule), where(), wanted(), available());
    }
  }

  const Cluster& cluster_;
  const State& state_;
  const Instance& instance_;
  const Refusal& refusal_;
};

}  // namespace

std::string refusal_text(const Cluster& cluster, const State& state, const Instance& instance,
                         const Refusal& refusal) {
  return Teller(cluster, state, instance, refusal).text();
}

namespace {

const PlacementRule* placement_rule_of(const Cluster& cluster, RuleId id) {
  return id < 0 ? nullptr : &cluster.rules[id];
}

std::string name_of_rule(const Cluster& cluster, RuleId id) {
  const PlacementRule* rule = placement_rule_of(cluster, id);
  return rule == nullptr ? "rule" : rule->name;
}

std::int32_t forbidden_by(const Cluster& cluster, NodeId node, StorageKeyId unit) {
  const StorageUnit* held = find_unit(cluster[node], unit);
  return held == nullptr ? -1 : held->forbidden_by;
}

/// "ora1, ora2"
std::string allowed_text(const Cluster& cluster, RuleId id) {
  const PlacementRule* rule = placement_rule_of(cluster, id);
  if (rule == nullptr) return "other nodes";
  std::vector<std::string_view> nodes;
  for (std::size_t n = 0; n < rule->allowed.size(); ++n) {
    if (rule->allowed[n]) nodes.push_back(cluster.nodes[n].alias);
  }
  if (nodes.empty()) return "no node";
  return some_of(nodes);
}

std::string names_of(const Cluster& cluster, const std::vector<InstanceId>& instances) {
  std::vector<std::string_view> names;
  names.reserve(instances.size());
  for (const InstanceId id : instances) names.push_back(cluster[id].alias);
  return some_of(names);
}

/// Where instances are that ought to be at one place: "app1 on n1, cache1 on n2".
std::string parted_text(const Cluster& cluster, const State& state,
                        const std::vector<InstanceId>& instances) {
  std::vector<std::string> texts;
  texts.reserve(instances.size());
  for (const InstanceId id : instances)
    texts.push_back(cluster[id].alias + " on " + cluster[state[id].primary].alias);
  const std::vector<std::string_view> views(texts.begin(), texts.end());
  return some_of(views);
}

/// "n3", or the location that the rule speaks of.
std::string breach_place_text(const Cluster& cluster, const Breach& breach) {
  const PlacementRule& rule = *placement_rule_of(cluster, breach.rule);
  const std::string& location = cluster.rules.specs[rule.spec].location;
  if (location.empty()) return cluster[breach.node].alias;
  for (const std::string& tag : cluster[breach.node].tags) {
    if (tag.starts_with(location + ":")) return tag;
  }
  return cluster[breach.node].alias;
}

}  // namespace

std::string name_of_spec(const Cluster& cluster, std::int32_t spec) {
  return spec < 0 ? "a rule" : cluster.rules.specs[static_cast<std::size_t>(spec)].name;
}

bool is_administrators_rule(Rule rule) {
  return (rule >= Rule::MemoryReserve && rule <= Rule::UnitForbidden) ||
         std::ranges::count(placement_kinds(), rule, &PlacementKind::refusal) > 0;
}

std::string some_of(std::span<const std::string_view> names) {
  constexpr std::size_t kMost = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(kMost, names.size()); ++i)
    text += (i == 0 ? "" : ", ") + std::string(names[i]);
  if (names.size() > kMost) text += fmt::format(" and {} more", names.size() - kMost);
  return text;
}

std::string rule_text(const Cluster& cluster, const Refusal& refusal, std::string_view others) {
  const std::string where =
      refusal.node.is_none() ? std::string() : " on " + cluster[refusal.node].alias;
  const std::string wanted = rounded(refusal.wanted);
  const std::string available = rounded(refusal.available);
  const std::string name = refusal.rule_spec >= 0 ? name_of_spec(cluster, refusal.rule_spec)
                                                  : name_of_rule(cluster, refusal.placement_rule);
  const std::string whom = others.empty() ? "" : fmt::format(" ({})", others);
  const bool is_one = refusal.wanted == 1;
  switch (refusal.rule) {
    case Rule::MemoryReserve:
      return fmt::format("{}: only {} MiB of memory would be left{}, but {} MiB must stay free",
                         name, available, where, wanted);
    case Rule::Pinned:
      return fmt::format("{}: it is pinned to {} and cannot run{}", name,
                         allowed_text(cluster, refusal.placement_rule), where);
    case Rule::KeptApart:
      return fmt::format("{}: {} of the instances that it must stay apart from {}{}{}", name,
                         wanted, is_one ? "runs" : "run", where, whom);
    case Rule::KeptTogether:
      return fmt::format(
          "{}: {} of the instances that it must stay with {}{}{}, and {} on the target node", name,
          wanted, is_one ? "runs" : "run", where, whom, available);
    case Rule::NodeExcluded:
      return fmt::format("{}: no instance may move to {}", name, cluster[refusal.node].alias);
    case Rule::UnitForbidden:
      return fmt::format("disk {0} needs {4} MiB of {2}{3}, but that unit is forbidden ({1})",
                         refusal.disk, name, to_string(cluster[refusal.unit]), where, wanted);
    default:
      if (const PlacementRule* rule = placement_rule_of(cluster, refusal.placement_rule))
        return fmt::format("{}: {}", name, kind_of(*rule).complaint);
      return name + ": it must stay" + where;
  }
}

std::string breach_text(const Cluster& cluster, const State& state, const Breach& breach) {
  std::string name = name_of_rule(cluster, breach.rule);
  switch (breach.kind) {
    case RuleKind::Pin:
      return fmt::format("{}: {} on {} must run on {}", name, names_of(cluster, breach.instances),
                         cluster[breach.node].alias, allowed_text(cluster, breach.rule));
    case RuleKind::Apart:
      return fmt::format("{}: {} on {} must run apart", name, names_of(cluster, breach.instances),
                         breach_place_text(cluster, breach));
    case RuleKind::Together:
      return fmt::format("{}: {} must run together", name,
                         parted_text(cluster, state, breach.instances));
    case RuleKind::ReserveMemory:
      return fmt::format(
          "{}: only {} MiB of memory is unallocated on {}, but {} MiB must stay free",
          name_of_spec(cluster, cluster[breach.node].reserve_by), breach.available_mib,
          cluster[breach.node].alias, breach.wanted_mib);
    case RuleKind::ForbidUnits:
      return fmt::format("{0}: {1} on {2} is forbidden, but is used by {3}",
                         name_of_spec(cluster, forbidden_by(cluster, breach.node, breach.unit)),
                         to_string(cluster[breach.unit]), cluster[breach.node].alias,
                         names_of(cluster, breach.instances));
    default:
      return name;
  }
}

}  // namespace ballast::ganeti
