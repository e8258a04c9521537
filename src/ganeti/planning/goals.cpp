// SPDX-License-Identifier: BSD-2-Clause
// The goals of `hbal --repair` and `--only-above`.
#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/contains.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/ganeti/planning/repair.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti {
namespace {

/// Visits the limits that the node breaks and a repair restores: those that administrators set for
/// whole steps, or all others.
template <class Visit>
void for_each_broken(const limits::Host& host, bool of_steps, const Visit& visit) {
  if (host.node.is_offline) return;
  limits::for_each_limit([&](const limits::Limit& limit) {
    if (limit.is_repaired && (limit.strength == limits::Step) == of_steps &&
        limits::is_broken(limit, host))
      visit(limit);
  });
}

std::string breach_text(const limits::Limit& limit, const limits::Host& host) {
  const Node& node = host.node;
  const NodeState& state = host.state;
  const std::int64_t free = unallocated_mem(node, state);
  switch (limit.rule) {
    case Rule::MemoryReserve:
      return fmt::format("the memory reserve of {}: {} MiB is unallocated, but {} MiB is required",
                         node.alias, free, node.memory_reserve);
    case Rule::NPlusOne:
      return fmt::format(
          "N+1 on {}: {} MiB of memory is unallocated, but more than {} MiB is required",
          node.alias, free, state.reserved_mem);
    case Rule::CpuRatio:
      return fmt::format("the policy on {}: the vCPU ratio is {}, but the limit is {}", node.alias,
                         fixed(state.cpu_ratio, 2), fixed(node.vcpu_ratio, 2));
    case Rule::SpindleRatio:
      return fmt::format("the policy on {}: the spindle use is {}, but the limit is {}", node.alias,
                         fixed(state.inst_spindles, 0), fixed(node.high_spindles, 0));
    default:
      return fmt::format("the limit {} on {}: it is exceeded by {}", name_of(limit.rule),
                         node.alias, fixed(-limit.headroom(host), 0));
  }
}

std::string first_breach_text(const limits::Host& host, bool of_steps) {
  std::string text;
  for_each_broken(host, of_steps, [&](const limits::Limit& limit) {
    if (text.empty()) text = breach_text(limit, host);
  });
  return text;
}

class RepairGoal final : public Goal {
 public:
  RepairGoal(const Cluster& cluster, const Part& part, RepairScope scope)
      : cluster_(cluster),
        part_(part),
        scope_(scope),
        members_(members_by_rule(cluster, part.instances)) {}

  [[nodiscard, gnu::flatten]] Deficit of_node(NodeId id, const NodeState& now) const override {
    const Node& node = cluster_[id];
    const limits::Host host(cluster_, id, now);
    Deficit sum;
    const auto add = [&](const limits::Limit& limit) {
      sum += {1, limits::excess_share(limit.resource, node, limit.headroom(host))};
    };
    for_each_broken(host, true, add);
    if (scope_ == RepairScope::RulesOnly) return sum;
    const std::int64_t conflicts = conflicting_primaries(now);
    sum += {conflicts, static_cast<double>(conflicts)};
    if (node.is_offline) {
      const auto left = static_cast<std::int64_t>(now.primaries.size() + now.secondaries.size());
      // What cannot leave it does not run where its primary is: a failover is better than nothing.
      sum += {left, static_cast<double>(left + static_cast<std::int64_t>(now.primaries.size()))};
    }
    for_each_broken(host, false, add);
    return sum;
  }

  [[nodiscard]] Deficit of_whole(const State& state) const override {
    if (members_.empty() && !cluster_.rules.limits_nodes) return {};
    std::int64_t count = 0;
    std::int64_t pairs_twice = 0;
    for (const InstanceId id : part_.instances) {
      count += forbidden_disks(id, state[id]);
      for (const RuleId rule : cluster_[id].rules) {
        (kind_of(cluster_.rules[rule]).is_between_members ? pairs_twice : count) +=
            counted_breaches(id, rule, state, state[id]);
      }
    }
    count += pairs_twice / 2;
    return {count, static_cast<double>(count)};
  }

  [[nodiscard]] Deficit of_instance(InstanceId id, const State& state,
                                    const Placement& placement) const override {
    // The repair asks this for every instance at every step, and most have no rule.
    if (cluster_[id].rules.empty() && !cluster_.rules.limits_nodes) return {};
    std::int64_t count = forbidden_disks(id, placement);
    for (const RuleId rule : cluster_[id].rules)
      count += counted_breaches(id, rule, state, placement);
    return {count, static_cast<double>(count)};
  }

  /// What only lacks its companions has to go where one of them runs.
  [[nodiscard]] std::optional<std::vector<NodeId>> only_targets(InstanceId id,
                                                                const State& state) const override {
    if (forbidden_disks(id, state[id]) > 0) return std::nullopt;
    std::vector<NodeId> nodes;
    for (const RuleId rule : cluster_[id].rules) {
      if (counted_breaches(id, rule, state, state[id]) == 0) continue;
      if (cluster_.rules[rule].kind != RuleKind::Together) return std::nullopt;
      for (const InstanceId other : members_[static_cast<std::size_t>(rule)])
        nodes.push_back(state[other].primary);
    }
    // There it comes by a failover, with any new secondary.
    return contains(nodes, state[id].secondary) ? std::nullopt : std::optional(std::move(nodes));
  }

  [[nodiscard]] std::string purpose(InstanceId id, const State& before,
                                    const Placement& after) const override {
    const Placement& now = before[id];
    for (const NodeId node : {now.primary, now.secondary}) {
      const bool leaves = !node.is_none() && node != after.primary && node != after.secondary;
      if (leaves && cluster_[node].is_offline)
        return fmt::format("leaves {}, which is offline", cluster_[node].alias);
    }
    if (cluster_[now.primary].is_offline && !cluster_[after.primary].is_offline)
      return fmt::format("moves its primary off {}, which is offline", cluster_[now.primary].alias);
    if (std::string tag = parted_tag(id, before, after); !tag.empty()) return tag;
    for (const RuleId rule : cluster_[id].rules) {
      const PlacementRule& one = cluster_.rules[rule];
      if ((counts(rule) || !kind_of(one).is_between_members) &&
          breaches(id, rule, before, after) < breaches(id, rule, before, now))
        return "fixes " + one.name;
    }
    if (std::string unit = left_unit(id, now, after); !unit.empty()) return unit;
    return node_purpose(before, now);
  }

  [[nodiscard]] std::string complaint(InstanceId id, const State& state) const override {
    const Placement& now = state[id];
    for (const RuleId rule : cluster_[id].rules) {
      const PlacementRule& one = cluster_.rules[rule];
      if (counted_breaches(id, rule, state, now) != 0)
        return fmt::format("{}: {}", one.name, kind_of(one).complaint);
    }
    for (const NodeId node : {now.primary, now.secondary}) {
      if (const StorageUnit* unit = forbidden_unit(id, node)) return unit_text(*unit, node);
    }
    return "";
  }

  [[nodiscard]] std::string describe(NodeId id, const NodeState& state) const override {
    const Node& node = cluster_[id];
    const limits::Host host(cluster_, id, state);
    if (std::string text = first_breach_text(host, true); !text.empty()) return text;
    if (scope_ == RepairScope::RulesOnly) return "";
    if (node.is_offline && state.primaries.size() + state.secondaries.size() > 0)
      return fmt::format("{} is offline but has instances (primary: {}, secondary: {})", node.alias,
                         state.primaries.size(), state.secondaries.size());
    if (conflicting_primaries(state) > 0)
      return fmt::format("the exclusion tags on {} (conflicting instances: {})", node.alias,
                         conflicting_primaries(state));
    return first_breach_text(host, false);
  }

 private:
  /// Before a search that weighs prices, they are left to it.
  [[nodiscard]] bool counts(RuleId rule) const {
    return scope_ == RepairScope::Everything || !cluster_.rules[rule].price;
  }

  [[nodiscard]] std::string node_purpose(const State& before, const Placement& now) const {
    for (const NodeId id : {now.primary, now.secondary}) {
      if (id.is_none() || cluster_[id].is_offline) continue;
      if (const std::string text = describe(id, before[id]); !text.empty()) return "fixes " + text;
    }
    return "";
  }

  /// "parts it from dns2 on n3 (exclusion tag service:dns)"; empty where the primary stays or has
  /// no conflict.
  [[nodiscard]] std::string parted_tag(InstanceId id, const State& before,
                                       const Placement& after) const {
    const NodeId node = before[id].primary;
    if (node == after.primary) return "";
    for (const TagId tag : cluster_[id].exclusion_tags) {
      for (const InstanceId other : before[node].forth_primaries) {
        const auto& tags = cluster_[other].exclusion_tags;
        if (other == id || !contains(tags, tag)) continue;
        return fmt::format("separates it from {} on {} (exclusion tag {})", cluster_[other].alias,
                           cluster_[node].alias, cluster_.symbols[tag.index()]);
      }
    }
    return "";
  }

  /// A unit of the node that a rule keeps unused and that the instance uses.
  [[nodiscard]] const StorageUnit* forbidden_unit(InstanceId id, NodeId node) const {
    if (node.is_none()) return nullptr;
    for (const StorageUnit& unit : cluster_[node].units) {
      if (unit.is_forbidden && disks_on(cluster_[id], unit.key) > 0) return &unit;
    }
    return nullptr;
  }

  static std::int64_t disks_on(const Instance& instance, StorageKeyId unit) {
    return std::ranges::count_if(instance.disks, [&](const Disk& disk) {
      return disk.unit == unit || disk.meta_unit == unit;
    });
  }

  [[nodiscard]] std::string unit_text(const StorageUnit& unit, NodeId node) const {
    return fmt::format("{}: {} on {} must not be used",
                       cluster_.rules.specs[static_cast<std::size_t>(unit.forbidden_by)].name,
                       to_string(cluster_[unit.key]), cluster_[node].alias);
  }

  [[nodiscard]] std::string left_unit(InstanceId id, const Placement& now,
                                      const Placement& after) const {
    for (const NodeId node : {now.primary, now.secondary}) {
      const StorageUnit* unit = forbidden_unit(id, node);
      if (unit != nullptr && node != after.primary && node != after.secondary)
        return fmt::format("fixes {}", unit_text(*unit, node));
    }
    return "";
  }

  /// The instance's disks on units that are not to be used.
  [[nodiscard]] std::int64_t forbidden_disks(InstanceId id, const Placement& at) const {
    if (!cluster_.rules.limits_nodes) return 0;
    std::int64_t count = 0;
    for (const NodeId node : {at.primary, at.secondary}) {
      if (node.is_none()) continue;
      for (const StorageUnit& unit : cluster_[node].units) {
        if (unit.is_forbidden) count += disks_on(cluster_[id], unit.key);
      }
    }
    return count;
  }

  /// The breaches of the rule that the instance would take part in at this placement.
  [[nodiscard]] std::int64_t breaches(InstanceId id, RuleId rule, const State& state,
                                      const Placement& at) const {
    const std::int64_t members = std::ssize(members_[static_cast<std::size_t>(rule)]);
    return breaches_at(standing_of(cluster_, rule, members, state[id].primary, at, view_of(state)));
  }

  [[nodiscard]] std::int64_t counted_breaches(InstanceId id, RuleId rule, const State& state,
                                              const Placement& at) const {
    return counts(rule) ? breaches(id, rule, state, at) : 0;
  }

  const Cluster& cluster_;
  const Part& part_;
  RepairScope scope_;
  std::vector<std::vector<InstanceId>> members_;  ///< by RuleId
};

}  // namespace

std::unique_ptr<Goal> repair_goal(const Cluster& cluster, const Part& part, RepairScope scope) {
  return std::make_unique<RepairGoal>(cluster, part, scope);
}

namespace {

class ThresholdGoal final : public Goal {
 public:
  ThresholdGoal(const Cluster& cluster, const Thresholds& thresholds)
      : cluster_(cluster), thresholds_(thresholds) {}

  [[nodiscard]] Deficit of_node(NodeId node, const NodeState& state) const override {
    // What stands on an offline node is no matter of how full it is.
    if (cluster_[node].is_offline) return {};
    const NodeShares use = use_of(cluster_, node, state);
    Deficit sum;
    for (const auto& [most, now] :
         {std::pair(thresholds_.memory, use.memory), std::pair(thresholds_.disk, use.disk),
          std::pair(thresholds_.cpu, use.cpu)}) {
      if (most && now && *now > *most) sum += {1, *now - *most};
    }
    return sum;
  }

  [[nodiscard]] Deficit of_whole(const State& /*state*/) const override { return {}; }
  [[nodiscard]] Deficit of_instance(InstanceId /*instance*/, const State& /*state*/,
                                    const Placement& /*placement*/) const override {
    return {};
  }

  [[nodiscard]] std::string purpose(InstanceId id, const State& before,
                                    const Placement& /*after*/) const override {
    for (const NodeId node : {before[id].primary, before[id].secondary}) {
      if (node.is_none() || of_node(node, before[node]).count == 0) continue;
      return fmt::format("lowers the use of {}: {}", cluster_[node].alias,
                         above_text(node, before[node]));
    }
    return "";
  }

  [[nodiscard]] std::string describe(NodeId node, const NodeState& state) const override {
    return above_text(node, state) + " on " + cluster_[node].alias;
  }

 private:
  [[nodiscard]] std::string above_text(NodeId node, const NodeState& state) const {
    const NodeShares use = use_of(cluster_, node, state);
    std::string text;
    const auto add = [&](std::string_view what, std::optional<double> now,
                         std::optional<double> most) {
      if (!now || !most || *now <= *most) return;
      text += fmt::format("{}{} at {} %", text.empty() ? "" : ", ", what, fixed(*now * 100, 1));
    };
    add("memory", use.memory, thresholds_.memory);
    add("disk", use.disk, thresholds_.disk);
    add("cpu", use.cpu, thresholds_.cpu);
    return text;
  }

  const Cluster& cluster_;
  Thresholds thresholds_;
};

std::optional<double> used_share(double free, double total) {
  if (!(total > 0)) return std::nullopt;
  return 1 - free / total;
}

}  // namespace

NodeShares use_of(const Cluster& cluster, NodeId id, const NodeState& state) {
  const Node& node = cluster[id];
  NodeShares use;
  use.memory = used_share(static_cast<double>(unallocated_mem(node, state)), node.total_mem);
  const double cpus = node.total_cpu * node.vcpu_ratio;
  if (cpus > 0) use.cpu = static_cast<double>(state.used_cpu) / cpus;
  if (!cluster.has_storage) {
    use.disk = used_share(static_cast<double>(state.free_disk), node.total_disk);
    return use;
  }
  for (const Capacity& capacity : state.capacities) {
    if (capacity.is_shared) continue;
    const auto used =
        used_share(static_cast<double>(capacity.free_mib), static_cast<double>(capacity.total_mib));
    if (used && (!use.disk || *used > *use.disk)) use.disk = used;
  }
  return use;
}

std::unique_ptr<Goal> threshold_goal(const Cluster& cluster, const Thresholds& thresholds) {
  return std::make_unique<ThresholdGoal>(cluster, thresholds);
}

}  // namespace ballast::ganeti
