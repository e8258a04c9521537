// SPDX-License-Identifier: BSD-2-Clause
// Checks and penalties of the placement rules.
#include "ganeti/model/placement_rules.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "ganeti/model/lookup.hpp"

namespace ballast::ganeti {
namespace {

class BreachFinder {
 public:
  BreachFinder(const Cluster& cluster, const State& state, const Part& part)
      : cluster_(cluster), state_(state), part_(part) {}

  std::vector<Breach> run() {
    members_ = members_by_rule(cluster_, part_.instances);
    for (std::size_t r = 0; r < members_.size(); ++r) add_rule(static_cast<RuleId>(r));
    for (const NodeId node : part_.nodes) add_node(node);
    return std::move(found_);
  }

 private:
  void add_rule(RuleId id) {
    const PlacementRule& rule = cluster_.rules[id];
    if (rule.kind == RuleKind::Pin) return add_pin(rule, id);
    if (rule.kind == RuleKind::Apart) return add_apart(rule, id);
    // For any other kind, one entry names all members.
    const auto& members = members_[static_cast<std::size_t>(id)];
    std::map<NodeId, std::int64_t> on_node;
    for (const InstanceId one : members) ++on_node[state_[one].primary];
    const auto is_in_breach = [&](InstanceId one) {
      const std::int64_t here = on_node[state_[one].primary];
      return breaches_at({rule, state_[one], here - 1, std::ssize(members) - here}) > 0;
    };
    if (std::ranges::any_of(members, is_in_breach))
      found_.push_back({rule.kind, id, {}, members, {}, 0, 0});
  }

  void add_pin(const PlacementRule& rule, RuleId id) {
    std::map<NodeId, std::vector<InstanceId>> wrong;
    for (const InstanceId one : members_[static_cast<std::size_t>(id)]) {
      for (const NodeId node : {state_[one].primary, state_[one].secondary}) {
        if (!node.is_none() && !rule.allowed[node.index()]) wrong[node].push_back(one);
      }
    }
    for (auto& [node, instances] : wrong)
      found_.push_back({RuleKind::Pin, id, node, std::move(instances), {}, 0, 0});
  }

  void add_apart(const PlacementRule& rule, RuleId id) {
    std::map<std::int32_t, std::vector<InstanceId>> at;
    for (const InstanceId one : members_[static_cast<std::size_t>(id)])
      at[rule.domain[state_[one].primary.index()]].push_back(one);
    for (auto& [place, instances] : at) {
      if (place < 0 || instances.size() < 2) continue;
      const NodeId node = state_[instances.front()].primary;
      found_.push_back({RuleKind::Apart, id, node, std::move(instances), {}, 0, 0});
    }
  }

  void add_node(NodeId id) {
    const Node& node = cluster_[id];
    if (node.is_offline) return;
    const std::int64_t left = unallocated_mem(node, state_[id]);
    if (node.memory_reserve > 0 && left < node.memory_reserve)
      found_.push_back({RuleKind::ReserveMemory, -1, id, {}, {}, node.memory_reserve, left});
    for (const StorageUnit& unit : node.units) {
      if (unit.is_forbidden) add_unit(id, unit.key);
    }
  }

  void add_unit(NodeId id, StorageKeyId key) {
    std::vector<InstanceId> users;
    for (const InstanceId one : part_.instances) {
      if (state_[one].primary != id && state_[one].secondary != id) continue;
      if (std::ranges::any_of(cluster_[one].disks, [&](const Disk& disk) {
            return disk.unit == key || disk.meta_unit == key;
          }))
        users.push_back(one);
    }
    if (!users.empty())
      found_.push_back({RuleKind::ForbidUnits, -1, id, std::move(users), key, 0, 0});
  }

  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  std::vector<std::vector<InstanceId>> members_;  ///< by RuleId
  std::vector<Breach> found_;
};

}  // namespace

std::vector<Breach> breaches_of(const Cluster& cluster, const State& state, const Part& part) {
  if (cluster.rules.empty()) return {};
  return BreachFinder(cluster, state, part).run();
}

namespace {

Refusal rule_refusal(Rule rule, RuleId which, NodeId node, std::int64_t wanted,
                     std::int64_t available) {
  Refusal why = refusal(FailReason::Tags, rule, node, wanted, available);
  why.placement_rule = which;
  return why;
}

/// Of the rules that are not in Rules::list.
Refusal spec_refusal(Rule rule, std::int32_t spec, NodeId node) {
  Refusal why = refusal(FailReason::Tags, rule, node, 0, 0);
  why.rule_spec = spec;
  return why;
}

bool is_new_node(const Placement& before, NodeId node) {
  return !node.is_none() && node != before.primary && node != before.secondary;
}

std::int64_t members_on(const NodeState& node, RuleId rule) {
  const auto place = std::ranges::lower_bound(node.rule_members, rule, {},
                                              [](const auto& entry) { return entry.first; });
  return place != node.rule_members.end() && place->first == rule ? place->second : 0;
}

MaybeRefusal check_pin(const Cluster& cluster, RuleId id, const Relocation& change,
                       const NodeView& /*view*/) {
  const PlacementRule& rule = cluster.rules[id];
  const auto is_wrong = [&](NodeId node) { return !node.is_none() && !rule.allowed[node.index()]; };
  const auto& [before, after] = std::tie(change.before, change.after);
  const std::pair was(is_wrong(before.primary), is_wrong(before.secondary));
  const std::pair is(is_wrong(after.primary), is_wrong(after.secondary));
  if (is <= was) return std::nullopt;
  const NodeId node = is.first > was.first ? after.primary : after.secondary;
  const auto count = std::ranges::count(rule.allowed, true);
  return rule_refusal(Rule::Pinned, id, node, 1, count);
}

MaybeRefusal check_apart(const Cluster& cluster, RuleId id, const Relocation& change,
                         const NodeView& view) {
  const NodeId from = change.before.primary;
  const NodeId to = change.after.primary;
  if (from == to) return std::nullopt;
  const auto& domain = cluster.rules[id].domain;
  const bool is_same_place = !from.is_none() && domain[from.index()] == domain[to.index()];
  if (is_same_place) return std::nullopt;
  const std::int64_t now = others_of_rule(cluster, id, to, false, view);
  const std::int64_t then = from.is_none() ? 0 : others_of_rule(cluster, id, from, true, view);
  if (now <= then) return std::nullopt;
  return rule_refusal(Rule::KeptApart, id, to, now, then);
}

MaybeRefusal check_together(const Cluster& cluster, RuleId id, const Relocation& change,
                            const NodeView& view) {
  const NodeId from = change.before.primary;
  const NodeId to = change.after.primary;
  if (from == to || change.is_joined) return std::nullopt;
  const std::int64_t now = others_of_rule(cluster, id, to, false, view);
  std::int64_t best = 0;
  NodeId where = from;
  if (!from.is_none()) {
    best = others_of_rule(cluster, id, from, true, view);
  } else {
    for (const NodeId node_id : node_ids(cluster)) {
      const std::int64_t there = others_of_rule(cluster, id, node_id, false, view);
      if (there > best) std::tie(best, where) = std::pair(there, node_id);
    }
  }
  if (now >= best) return std::nullopt;
  return rule_refusal(Rule::KeptTogether, id, where, best, now);
}

std::int64_t wrong_nodes(const Standing& member) {
  const auto is_wrong = [&](NodeId node) {
    return !node.is_none() && !member.rule.allowed[node.index()];
  };
  return std::ranges::count_if(std::array{member.at.primary, member.at.secondary}, is_wrong);
}
std::int64_t members_here(const Standing& member) { return member.here; }
std::int64_t members_elsewhere(const Standing& member) { return member.elsewhere; }
std::int64_t no_breaches(const Standing& /*member*/) { return 0; }

constexpr auto kKindRows = std::to_array<PlacementKind>({
    {RuleKind::Pin, Rule::Pinned, check_pin, wrong_nodes, no_breaches, false,
     "pinned to other nodes"},
    {RuleKind::Apart, Rule::KeptApart, check_apart, members_here, no_breaches, true,
     "must run apart from other instances there"},
    {RuleKind::Together, Rule::KeptTogether, check_together, members_elsewhere, members_here, true,
     "must run together with other instances"},
});
static_assert(kKindRows.size() == kPlacementKinds.size(), "Each placement kind needs a row.");

/// The primary node before the change, or after it for a new instance. hail also treats an instance
/// as new when it allocates its secondary.
NodeId judged_node(const Relocation& change) {
  return change.before.primary.is_none() ? change.after.primary : change.before.primary;
}

MaybeRefusal check_entry(const Cluster& cluster, const Relocation& change) {
  for (const NodeId node : {change.after.primary, change.after.secondary}) {
    if (!is_new_node(change.before, node)) continue;
    if (cluster[node].takes_nothing)
      return spec_refusal(Rule::NodeExcluded, cluster[node].excluded_by, node);
    if (auto no = check_units(cluster, *change.instance, node)) return no;
  }
  return std::nullopt;
}

}  // namespace

std::span<const PlacementKind> placement_kinds() { return kKindRows; }

const PlacementKind& kind_of(const PlacementRule& rule) {
  return *std::ranges::find(kKindRows, rule.kind, &PlacementKind::kind);
}

Standing standing_of(const Cluster& cluster, RuleId id, std::int64_t members, NodeId now,
                     const Placement& at, const NodeView& view) {
  const PlacementRule& rule = cluster.rules[id];
  if (at.primary.is_none()) return {rule, at, 0, members - 1};
  const bool is_there =
      now == at.primary || (!now.is_none() && !rule.domain.empty() &&
                            rule.domain[now.index()] == rule.domain[at.primary.index()]);
  const std::int64_t here = others_of_rule(cluster, id, at.primary, is_there, view);
  return {rule, at, here, members - 1 - here};
}

std::vector<std::vector<InstanceId>> members_by_rule(const Cluster& cluster,
                                                     std::span<const InstanceId> instances) {
  std::vector<std::vector<InstanceId>> members(cluster.rules.list.size());
  for (const InstanceId id : instances) {
    for (const RuleId rule : cluster[id].rules)
      members[static_cast<std::size_t>(rule)].push_back(id);
  }
  return members;
}

MaybeRefusal check_units(const Cluster& cluster, const Instance& instance, NodeId node) {
  for (std::size_t d = 0; d < instance.disks.size(); ++d) {
    const Disk& disk = instance.disks[d];
    for (const StorageUnit& unit : cluster[node].units) {
      if (!unit.is_forbidden || (unit.key != disk.unit && unit.key != disk.meta_unit)) continue;
      Refusal why = refusal(FailReason::Disk, Rule::UnitForbidden, node, disk.taken_mib, 0);
      why.unit = unit.key;
      why.rule_spec = unit.forbidden_by;
      why.disk = static_cast<std::int32_t>(d);
      return why;
    }
  }
  return std::nullopt;
}

bool concerns(const Cluster& cluster, const PlacementRule& rule, const Relocation& change) {
  return rule.group.is_none() || cluster[judged_node(change)].group == rule.group;
}

std::int64_t others_of_rule(const Cluster& cluster, RuleId id, NodeId node, bool is_there,
                            const NodeView& view) {
  const PlacementRule& rule = cluster.rules[id];
  const std::int64_t own = is_there ? 1 : 0;
  // Without a location, each node is a place of its own.
  const auto& specs = cluster.rules.specs;
  if (rule.domain.empty() || (rule.spec < specs.size() && specs[rule.spec].location.empty()))
    return members_on(view(node), id) - own;
  const std::int32_t place = rule.domain[node.index()];
  if (place < 0) return 0;
  std::int64_t count = -own;
  for (std::size_t n = 0; n < rule.domain.size(); ++n) {
    if (rule.domain[n] == place) count += members_on(view(NodeId(n)), id);
  }
  return count;
}

MaybeRefusal check_pins(const Cluster& cluster, const Relocation& change) {
  for (const RuleId id : change.instance->rules) {
    const PlacementRule& rule = cluster.rules[id];
    if (rule.kind != RuleKind::Pin || rule.price || !concerns(cluster, rule, change)) continue;
    if (auto no = check_pin(cluster, id, change, {})) return no;
  }
  return std::nullopt;
}

MaybeRefusal check_rules(const Cluster& cluster, const Relocation& change, const NodeView& view) {
  if (cluster.rules.empty()) return std::nullopt;
  if (is_same_place(change.before, change.after)) return std::nullopt;
  if (change.instance->is_kept)
    return spec_refusal(Rule::InstanceKept, change.instance->kept_by, judged_node(change));
  if (auto no = check_entry(cluster, change)) return no;
  if (auto no = check_pins(cluster, change)) return no;
  for (const RuleId id : change.instance->rules) {
    const PlacementRule& rule = cluster.rules[id];
    if (rule.price || !concerns(cluster, rule, change)) continue;
    if (auto no = kind_of(rule).check(cluster, id, change, view)) return no;
  }
  return std::nullopt;
}

std::vector<InstanceId> companions_of(const Cluster& cluster, const State& state, InstanceId id) {
  return companions_on(cluster, state[state[id].primary], id);
}

std::vector<InstanceId> companions_on(const Cluster& cluster, const NodeState& node,
                                      InstanceId id) {
  std::set<InstanceId> found{id};
  std::vector<InstanceId> to_follow{id};
  std::set<RuleId> followed;  // each rule once: those that it holds are the same for all of them
  while (!to_follow.empty()) {
    const InstanceId next = to_follow.back();
    to_follow.pop_back();
    for (const RuleId rule : cluster[next].rules) {
      const PlacementRule& one = cluster.rules[rule];
      if (!one.is_bond() || !followed.insert(rule).second) continue;
      for (const InstanceId other : node.forth_primaries) {
        if (std::ranges::binary_search(cluster[other].rules, rule) && found.insert(other).second)
          to_follow.push_back(other);
      }
    }
  }
  return {found.begin(), found.end()};
}

namespace {

/// Pairs of instances of the rule that run on one node.
std::int64_t pairs_of(const State& state, RuleId rule) {
  std::int64_t pairs = 0;
  for (const NodeState& node : state.nodes) {
    for (const auto& [id, count] : node.rule_members) {
      if (id == rule) pairs += count * (count - 1) / 2;
    }
  }
  return pairs;
}

}  // namespace

void JoinedMoves::before(const Cluster& cluster, const State& state, InstanceId instance,
                         std::int32_t joined) {
  if (left_ == 0 && joined > 0) {
    pairs_.clear();
    first_ = instance;
    for (std::size_t r = 0; r < cluster.rules.list.size(); ++r) {
      const auto rule = static_cast<RuleId>(r);
      if (cluster.rules[rule].is_bond()) pairs_.emplace_back(rule, pairs_of(state, rule));
    }
  }
  joined_ = joined;
}

MaybeRefusal JoinedMoves::after(const Cluster& cluster, const State& state) {
  if (left_ == 0 && joined_ == 0) return std::nullopt;
  const bool is_next = left_ == 0 || joined_ == left_ - 1;
  left_ = joined_ > 1 ? joined_ : 0;
  if (is_next && joined_ != 1) return std::nullopt;
  (void)cluster;
  for (const auto& [rule, pairs] : pairs_) {
    const std::int64_t now = pairs_of(state, rule);
    if (now >= pairs) continue;
    Refusal why = refusal(FailReason::Tags, Rule::KeptTogether, state[first_].primary, pairs, now);
    why.placement_rule = rule;
    return why;
  }
  return std::nullopt;
}

double price_change(const Cluster& cluster, const Relocation& change, const NodeView& view) {
  double sum = 0;
  for (const RuleId id : change.instance->rules) {
    const PlacementRule& rule = cluster.rules[id];
    if (!rule.price || !concerns(cluster, rule, change)) continue;
    // The number of members cancels out.
    const auto breaches = [&](const Placement& at) {
      return breaches_at(standing_of(cluster, id, 1, change.before.primary, at, view));
    };
    sum += *rule.price * static_cast<double>(breaches(change.after) - breaches(change.before));
  }
  return sum;
}

Cluster without_prices(const Cluster& cluster) {
  Cluster hard = cluster;
  for (PlacementRule& rule : hard.rules.list) rule.price.reset();
  return hard;
}

double price_of_breaches(const Cluster& cluster, const State& state) {
  if (!cluster.rules.has_prices()) return 0;
  const auto members = members_by_rule(cluster, whole_part(cluster).instances);
  const NodeView view = view_of(state);
  double sum = 0;
  for (std::size_t r = 0; r < members.size(); ++r) {
    const PlacementRule& rule = cluster.rules.list[r];
    if (!rule.price) continue;
    std::int64_t broken = 0;
    for (const InstanceId id : members[r]) {
      const Standing member = standing_of(cluster, static_cast<RuleId>(r), std::ssize(members[r]),
                                          state[id].primary, state[id], view);
      broken += std::max<std::int64_t>(0, breaches_at(member));
    }
    sum += *rule.price * static_cast<double>(broken) / (kind_of(rule).is_between_members ? 2 : 1);
  }
  return sum;
}

}  // namespace ballast::ganeti
