// SPDX-License-Identifier: BSD-2-Clause
// The goals of a node group, and those of `hbal --only-above`.
#include "ganeti/planning/goals.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/locations.hpp"
#include "ganeti/planning/repair.hpp"
#include "plan/ganeti_metrics.hpp"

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

std::string limit_text(const limits::Limit& limit, const limits::Host& host) {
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
    if (text.empty()) text = limit_text(limit, host);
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
      // These lists also have the forthcoming instances, which could not be created there.
      const std::int64_t primaries = std::ssize(now.forth_primaries);
      const std::int64_t left = primaries + std::ssize(now.forth_secondaries);
      // What cannot leave it does not run where its primary is: a failover is better than nothing.
      sum += {left, static_cast<double>(left + primaries)};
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
    if (node.is_offline && state.forth_primaries.size() + state.forth_secondaries.size() > 0)
      return fmt::format("{} is offline but has instances (primary: {}, secondary: {})", node.alias,
                         state.forth_primaries.size(), state.forth_secondaries.size());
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

namespace {

/// How full a storage unit is.
struct Fullness {
  StorageKeyId unit;  ///< none: the disk of a node without storage units
  double share = 0;
  double limit = 0;  ///< kNearlyFullPercent as a share, or less if --min-disk says so
  bool is_shared = false;
};

/// Visits the units of the node that are nearly full or below --min-disk, each volume group once.
/// Without storage units, the node's disk is the only one. A unit without a disk of an instance
/// does not count, because the volume group of the node's own system is often full.
template <class Visit>
void for_each_full_unit(const Cluster& cluster, NodeId id, const NodeState& state,
                        const Visit& visit) {
  const Node& node = cluster[id];
  if (node.is_offline) return;
  const auto look_at = [&](const Capacity& space, const auto& unit_of) {
    const auto total = static_cast<double>(space.total_mib);
    const double used = total - static_cast<double>(space.free_mib);
    const bool is_low = space.low_water_mib > 0 && space.free_mib < space.low_water_mib;
    if (total <= 0 || (100 * used < kNearlyFullPercent * total && !is_low)) return;
    const double limit =
        std::min(kNearlyFullPercent / 100.0, 1 - static_cast<double>(space.low_water_mib) / total);
    std::set<StorageKeyId> names;
    for (const auto* held : {&state.primaries, &state.secondaries}) {
      for (const InstanceId one : *held) {
        if (const std::optional<StorageKeyId> unit = unit_of(cluster[one])) names.insert(*unit);
      }
    }
    if (!names.empty()) visit(Fullness{*names.begin(), used / total, limit, space.is_shared});
  };
  if (!cluster.has_storage) {
    const Capacity disk{.total_mib = truncated(node.total_disk),
                        .free_mib = state.free_disk,
                        .low_water_mib = node.low_disk};
    return look_at(disk, [](const Instance& one) {
      return uses_local_disk(one.disk_template) ? std::optional(StorageKeyId()) : std::nullopt;
    });
  }
  for (std::size_t c = 0; c < state.capacities.size(); ++c) {
    look_at(state.capacities[c], [&](const Instance& one) -> std::optional<StorageKeyId> {
      for (const Disk& disk : one.disks) {
        for (const StorageKeyId unit : {disk.unit, disk.meta_unit}) {
          if (std::cmp_equal(capacity_index(node, unit), c)) return unit;
        }
      }
      return std::nullopt;
    });
  }
}

std::string fullness_text(const Cluster& cluster, NodeId node, const Fullness& full) {
  // Without its decimals, a share just above the limit would look like the limit itself.
  const bool hides_excess = full.limit < kNearlyFullPercent / 100.0 && full.share > full.limit &&
                            truncated(100 * full.share) == truncated(100 * full.limit + 0.5);
  std::string text = fmt::format(
      "{} is {}{} % full on {}", full.unit.is_none() ? "the disk" : to_string(cluster[full.unit]),
      hides_excess ? "over " : "", truncated(100 * full.share), cluster[node].alias);
  if (full.limit < kNearlyFullPercent / 100.0)
    text += fmt::format(" (--min-disk allows {} %)", fixed(100 * full.limit, 0));
  return text;
}

class SpaceGoal final : public Goal {
 public:
  explicit SpaceGoal(const Cluster& cluster) : cluster_(cluster) {}

  [[nodiscard]] Deficit of_node(NodeId node, const NodeState& state) const override {
    Deficit sum;
    for_each_full_unit(cluster_, node, state, [&](const Fullness& full) {
      if (!full.is_shared) sum += {1, full.share - full.limit};
    });
    return sum;
  }

  [[nodiscard]] Deficit of_whole(const State& /*state*/) const override { return {}; }
  [[nodiscard]] Deficit of_instance(InstanceId /*instance*/, const State& /*state*/,
                                    const Placement& /*placement*/) const override {
    return {};
  }

  [[nodiscard]] std::string purpose(InstanceId id, const State& before,
                                    const Placement& after) const override {
    for (const NodeId node : {before[id].primary, before[id].secondary}) {
      if (node.is_none() || node == after.primary || node == after.secondary) continue;
      if (const std::string text = describe(node, before[node]); !text.empty())
        return "frees space, because " + text;
    }
    return "";
  }

  [[nodiscard]] std::string describe(NodeId node, const NodeState& state) const override {
    std::vector<std::string> texts;
    for_each_full_unit(cluster_, node, state, [&](const Fullness& full) {
      if (!full.is_shared) texts.push_back(fullness_text(cluster_, node, full));
    });
    return join(texts, " and ");
  }

 private:
  const Cluster& cluster_;
};

using Violations = std::vector<Violation>;

Violations unevacuated_instances(const Cluster& cluster, const State& state, const Part& part) {
  return filtered(
      part.instances, [&](InstanceId id) { return is_left_behind(cluster, state, id); },
      [&](InstanceId id) {
        return Violation{.node = state[id].primary,
                         .text = cluster[id].alias + " is on an offline node",
                         .identity = cluster[id].name};
      });
}

template <bool OfMemory>
Violations exceeded_limits(const Cluster& cluster, const State& state, const Part& part) {
  Violations found;
  for (const NodeId node : part.nodes) {
    const limits::Host host(cluster, node, state[node]);
    for_each_broken(host, false, [&](const limits::Limit& limit) {
      if ((limit.rule == Rule::NPlusOne) == OfMemory)
        found.push_back({node, "a violation of " + limit_text(limit, host), -limit.headroom(host)});
    });
  }
  return found;
}

Violations exclusion_conflicts(const Cluster& cluster, const State& state, const Part& part) {
  Violations found;
  for (const NodeId node : part.nodes) {
    if (cluster[node].is_offline) continue;
    for (const auto& tag : state[node].primary_tags) {
      if (tag.second < 2) continue;
      std::set<InstanceId> tagged;
      for (const InstanceId id : state[node].forth_primaries) {
        if (contains(cluster[id].exclusion_tags, tag.first)) tagged.insert(id);
      }
      if (tagged.size() < 2) continue;
      const auto names = mapped(tagged, [&](InstanceId id) { return cluster[id].alias; });
      found.push_back({node,
                       fmt::format("{} share the exclusion tag {} on {}", listed(names, 3),
                                   cluster.symbols[tag.first.index()], cluster[node].alias),
                       static_cast<double>(tag.second - 1),
                       {},
                       {tagged.begin(), tagged.end()}});
    }
  }
  return found;
}

Violations broken_rules(const Cluster& cluster, const State& state, const Part& part) {
  return filtered(
      breaches_of(cluster, state, part),
      [&](const Breach& one) { return one.rule < 0 || !cluster.rules[one.rule].price; },
      // No step may break a rule further, so none of these is the fault of a plan.
      [&](const Breach& one) { return Violation{one.node, breach_text(cluster, state, one), 0}; });
}

Violations failed_takeovers(const Cluster& cluster, const State& state, const Part& part) {
  const Takeovers takeovers(cluster, state, part.nodes);
  return mapped(beyond_n_plus_one(takeovers.stranded(), state), [&](const auto& entry) {
    const auto names = mapped(entry.second, [&](InstanceId id) { return cluster[id].alias; });
    return Violation{entry.first,
                     fmt::format("if {} fails, no node can take over {}",
                                 cluster[entry.first].alias, listed(names, 3)),
                     static_cast<double>(names.size())};
  });
}

constexpr auto kGoals = std::to_array<GoalRow>({
    {GoalRank::Placement, "LEFT_ON_OFFLINE", true, "", unevacuated_instances},
    {GoalRank::Placement, "NOT_N_PLUS_ONE", true, "", exceeded_limits<true>},
    {GoalRank::Placement, "RULE_BROKEN", false, "", broken_rules},
    {GoalRank::Placement, "EXCLUSION_CONFLICT", false, "", exclusion_conflicts},
    {GoalRank::Placement, "RATIO_EXCEEDED", false, "", exceeded_limits<false>},
    {GoalRank::Takeover, "NO_TAKEOVER_NOW", true, "node-not-evacuable", failed_takeovers},
    {GoalRank::Space, "NEARLY_FULL", false, "unit-nearly-full", full_units},
    {GoalRank::Location, "LOCATION_CONFLICT", false, "", location_conflicts},
});

/// The steps that give the node of the violation a new role for their instance, or change its disks
/// there.
std::vector<int> steps_onto(const plan::Plan& plan, const Cluster& cluster,
                            const Violation& violation) {
  const Value name(cluster[violation.node].name);
  const auto causes = mapped(violation.instances, [&](InstanceId id) { return cluster[id].name; });
  const auto arrives = [&](const plan::Step& step) {
    if (!causes.empty() && !contains(causes, step.subject.name)) return false;
    if (!violation.identity.empty()) return true;
    return std::ranges::any_of(std::array{"primary", "secondary"}, [&](const char* role) {
      const Value* from = step.from.find(role);
      const Value* to = step.to.find(role);
      return to != nullptr && *to == name &&
             (from == nullptr || *from != name || !step.changes.empty());
    });
  };
  return filtered(plan.steps, arrives, &plan::Step::n);
}

}  // namespace

Violations full_units(const Cluster& cluster, const State& state, const Part& part) {
  Violations found;
  for (const NodeId node : part.nodes) {
    for_each_full_unit(cluster, node, state[node], [&](const Fullness& full) {
      if (!full.is_shared || !contains(found, full.unit, &Violation::unit))
        found.push_back({node,
                         fullness_text(cluster, node, full),
                         full.share,
                         full.unit,
                         {},
                         full.is_shared ? "shared" : ""});
    });
  }
  return found;
}

std::span<const GoalRow> goal_table() { return kGoals; }

bool meets_goals(const Cluster& cluster, const State& state, const Part& part) {
  return std::ranges::all_of(
      kGoals, [&](const GoalRow& goal) { return goal.violations(cluster, state, part).empty(); });
}

std::function<bool(const Violation&)> worse_than(const Violations& before,
                                                 const Violations& after) {
  const auto key = [](const Violation& one) {
    return std::tuple(one.identity.empty() ? one.node : NodeId(), one.unit, one.identity);
  };
  std::map<std::tuple<NodeId, StorageKeyId, std::string>, double> growth;
  for (const Violation& one : after) growth[key(one)] += one.amount;
  for (const Violation& one : before) growth[key(one)] -= one.amount;
  return [key, growth](const Violation& one) { return growth.at(key(one)) > 1e-9; };
}

void warn_of_unmet_goals(const Cluster& cluster, const State& start, const Cluster& end_cluster,
                         const State& end, const Part& part, plan::Plan& plan) {
  for (const GoalRow& goal : kGoals) {
    if (goal.is_followed) continue;
    std::erase_if(plan.warnings, [&](const auto& old) { return old.code == goal.warning; });
    const Violations left = goal.violations(end_cluster, end, part);
    if (left.empty()) continue;
    const auto is_worse = worse_than(goal.violations(cluster, start, part), left);
    for (const Violation& one : left) {
      // The verdict blames the plan for a warning that names steps.
      plan.warnings.push_back({std::string(goal.warning),
                               plan::Severity::Warning,
                               one.text,
                               is_worse(one) ? steps_onto(plan, cluster, one) : std::vector<int>(),
                               {}});
    }
  }
}

Takeovers::Stranded beyond_n_plus_one(Takeovers::Stranded stranded, const State& state) {
  std::erase_if(stranded, [&](const auto& entry) {
    return std::ranges::all_of(entry.second, [&](InstanceId id) {
      return !state[id].secondary.is_none() && state[state[id].secondary].fails_n1;
    });
  });
  return stranded;
}

std::unique_ptr<Goal> space_goal(const Cluster& cluster) {
  return std::make_unique<SpaceGoal>(cluster);
}

Deficit added_fullness(const Cluster& cluster, const State& state, const MoveEffect& effect) {
  const SpaceGoal goal(cluster);
  Deficit sum;
  for (const auto& [node, now] : changed_nodes(effect))
    sum += goal.of_node(node, now) - goal.of_node(node, state[node]);
  return sum;
}

}  // namespace ballast::ganeti
