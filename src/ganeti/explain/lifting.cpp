// SPDX-License-Identifier: BSD-2-Clause
// Lifts the rule that rejects a placement, so that the rules behind it show too.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/explain/explain.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/model/tags.hpp"

namespace ballast::ganeti {
namespace {

constexpr std::size_t kMostRules = 12;

std::int64_t missing_of(const Refusal& refusal) {
  return truncated(std::ceil(refusal.wanted - refusal.available));
}

void lift_units(const Refusal& refusal, const Node& node, NodeState& state) {
  const auto left = floored(refusal.available);
  for (const StorageUnit& unit : node.units) {
    if (unit.key != refusal.unit) continue;
    Capacity& capacity = state.capacity(unit.capacity);
    if (const UnitRule* rule = unit_rule(refusal.rule); rule != nullptr && rule->kept != nullptr) {
      capacity.*rule->kept = std::min(capacity.*rule->kept, left);
    } else {
      capacity.total_mib += missing_of(refusal);
      capacity.free_mib += missing_of(refusal);
      capacity.forth_free_mib += missing_of(refusal);
    }
  }
}

void add_missing_unit(const Refusal& refusal, Node& node, NodeState& state) {
  StorageUnit unit;
  unit.key = refusal.unit;
  unit.capacity = static_cast<std::int32_t>(state.capacities.size());
  unit.total_mib = unit.free_mib = truncated(refusal.wanted);
  Capacity capacity;
  capacity.total_mib = capacity.free_mib = capacity.forth_free_mib = unit.total_mib;
  state.capacities.push_back(capacity);
  const auto place = std::ranges::lower_bound(node.units, unit.key, {}, &StorageUnit::key);
  node.units.insert(place, std::move(unit));
}

std::vector<TagId> tags_in_the_way(const NodeState& state, const Instance& instance) {
  return filtered(instance.exclusion_tags,
                  [&](TagId tag) { return primaries_with(state, tag) > 0; });
}

bool lift_disk(const Refusal& refusal, Node& node, NodeState& state) {
  const auto left = floored(refusal.available);
  const std::int64_t whole = missing_of(refusal) + 1;
  if (unit_rule(refusal.rule) != nullptr) {
    lift_units(refusal, node, state);
    return true;
  }
  switch (refusal.rule) {
    case Rule::DiskFree:
      state.free_disk += whole;
      [[fallthrough]];
    case Rule::ForthcomingDisk:
      state.forth_free_disk += whole;
      return true;
    case Rule::DiskLowWater:
    case Rule::ForthcomingDiskLowWater:
      node.low_disk = std::min(node.low_disk, left);
      return true;
    case Rule::NodeReserve:
      node.disk_reserve = std::min(node.disk_reserve, left);
      return true;
    case Rule::UnitMissing:
      if (refusal.unit.is_none()) return false;
      add_missing_unit(refusal, node, state);
      return true;
    case Rule::UnitForbidden:
      for (StorageUnit& unit : node.units) {
        if (unit.key == refusal.unit) unit.is_forbidden = false;
      }
      return true;
    default:
      return false;
  }
}

bool lift_instance_rule(const Refusal& refusal, Cluster& cluster, NodeState& state,
                        Instance& instance) {
  switch (refusal.rule) {
    case Rule::PolicyMemory:
      instance.memory_mib = truncated(refusal.available);
      return true;
    case Rule::PolicyCpu:
      instance.vcpus = truncated(refusal.available);
      return true;
    case Rule::PolicyDiskSize:
      if (refusal.disk >= 0)
        instance.disks[static_cast<std::size_t>(refusal.disk)].size_mib =
            truncated(refusal.available);
      return refusal.disk >= 0;
    case Rule::ExclusionTag:
      for (const TagId tag : tags_in_the_way(state, instance))
        std::erase(instance.exclusion_tags, tag);
      return true;
    case Rule::Migration:
      for (const Node& node : cluster.nodes) {
        auto& received = cluster.nodes[refusal.node.index()].receivable_tags;
        received.insert(received.end(), node.migration_tags.begin(), node.migration_tags.end());
        std::ranges::sort(received);
        received.erase(std::unique(received.begin(), received.end()), received.end());
      }
      return true;
    case Rule::Pinned:
    case Rule::KeptApart:
    case Rule::KeptTogether:
      std::erase(instance.rules, refusal.placement_rule);
      return true;
    case Rule::InstanceKept:
      instance.is_kept = false;
      return true;
    default:
      return false;
  }
}

/// "40960 MiB more memory"
std::string more_of(const Refusal& refusal, std::string_view what, std::string_view where) {
  return fmt::format("free {} MiB more {} on {}", missing_of(refusal) + 1, what, where);
}

/// Freeing space cannot help if the disk is larger than the whole unit.
std::string more_of_unit(const Cluster& cluster, const NodeState& state, const Refusal& refusal) {
  const Node& node = cluster[refusal.node];
  const std::string name = to_string(cluster[refusal.unit]);
  const StorageUnit* unit = find_by(node.units, refusal.unit, &StorageUnit::key);
  const bool is_too_small =
      unit != nullptr &&
      static_cast<double>(state.capacity(unit->capacity).total_mib) < refusal.wanted;
  return is_too_small
             ? fmt::format("extend {} on {} by {} MiB", name, node.alias, missing_of(refusal))
             : fmt::format("free {} MiB more in {} on {}", missing_of(refusal), name, node.alias);
}

}  // namespace

bool lift(const Refusal& refusal, Cluster& cluster, NodeState& state, Instance& instance) {
  if (refusal.node.is_none()) return false;
  Node& node = cluster.nodes[refusal.node.index()];
  switch (refusal.rule) {
    case Rule::MemoryUnallocated:
    case Rule::NPlusOne:
    case Rule::SecondaryMemory:
      node.total_mem += static_cast<double>(missing_of(refusal) + 1);
      state.forth_free_mem += missing_of(refusal) + 1;
      return true;
    case Rule::ForthcomingMemory:
      state.forth_free_mem += missing_of(refusal) + 1;
      return true;
    case Rule::MemoryReserve:
      node.memory_reserve = floored(refusal.available);
      return true;
    case Rule::Spindles:
      node.total_spindles += missing_of(refusal) + 1;
      state.free_spindles += missing_of(refusal) + 1;
      [[fallthrough]];
    case Rule::ForthcomingSpindles:
      state.forth_free_spindles += missing_of(refusal) + 1;
      return refusal.wanted >= 0;
    case Rule::SpindleRatio:
    case Rule::ForthcomingSpindleRatio:
      node.high_spindles = refusal.wanted;
      return true;
    case Rule::CpuRatio:
    case Rule::ForthcomingCpuRatio:
      node.vcpu_ratio = refusal.wanted;
      return true;
    case Rule::NodeExcluded:
      node.takes_nothing = false;
      return true;
    default:
      return lift_disk(refusal, node, state) ||
             lift_instance_rule(refusal, cluster, state, instance);
  }
}

std::string change_for(const Cluster& cluster, const NodeState& state, const Instance& instance,
                       const Refusal& refusal) {
  const std::string& where = cluster[refusal.node].alias;
  const std::string left = fixed(std::max(0.0, std::floor(refusal.available)), 0);
  switch (refusal.rule) {
    case Rule::MemoryUnallocated:
    case Rule::NPlusOne:
    case Rule::SecondaryMemory:
    case Rule::ForthcomingMemory:
      return more_of(refusal, "memory", where);
    case Rule::MemoryReserve:
      return fmt::format("--reserve memory@{}={}", where, left);
    case Rule::DiskFree:
    case Rule::ForthcomingDisk:
      return more_of(refusal, "disk", where);
    case Rule::UnitFull:
    case Rule::ForthcomingUnitFull:
      return more_of_unit(cluster, state, refusal);
    case Rule::UnitMissing:
      return fmt::format("add a storage unit {} to {}", to_string(cluster[refusal.unit]), where);
    case Rule::NodeReserve:
      return "--reserve=" + left;
    case Rule::UnitReserve:
      return fmt::format("--reserve={}={}", to_string(cluster[refusal.unit]), left);
    case Rule::CpuRatio:
    case Rule::ForthcomingCpuRatio:
      return "--max-cpu=" + shown(std::ceil(refusal.wanted * 100) / 100);
    case Rule::ExclusionTag: {
      const auto text = [&](TagId tag) { return cluster.symbols[tag.index()]; };
      return fmt::format("remove the tag {} from {}",
                         joined(tags_in_the_way(state, instance), ", ", text), instance.alias);
    }
    case Rule::Pinned:
    case Rule::KeptApart:
    case Rule::KeptTogether:
      return fmt::format("exempt {1} from {0}", cluster.rules[refusal.placement_rule].name,
                         instance.alias);
    case Rule::NodeExcluded:
      return fmt::format("remove {}, which excludes {}", name_of_spec(cluster, refusal.rule_spec),
                         where);
    case Rule::InstanceKept:
      return fmt::format("remove {}, which forbids moving {}",
                         name_of_spec(cluster, refusal.rule_spec), instance.alias);
    case Rule::UnitForbidden:
      return fmt::format("remove {}, which forbids using {} on {}",
                         name_of_spec(cluster, refusal.rule_spec), to_string(cluster[refusal.unit]),
                         where);
    default:
      return fmt::format("remove the rule {} from {}", name_of(refusal.rule), where);
  }
}

Lifted lift_all(const std::function<MaybeRefusal()>& attempt,
                const std::function<bool(const Refusal&)>& lift_one) {
  Lifted found;
  while (found.refusals.size() < kMostRules) {
    const MaybeRefusal why = attempt();
    if (!why) {
      found.is_all = true;
      break;
    }
    const bool is_known = std::ranges::any_of(found.refusals, [&](const Refusal& one) {
      return one.rule == why->rule && one.node == why->node && one.unit == why->unit &&
             one.placement_rule == why->placement_rule && one.disk == why->disk;
    });
    if (is_known) break;
    found.refusals.push_back(*why);
    if (!lift_one(*why)) break;
  }
  return found;
}

Blockers BlockerSearch::of(InstanceId id, Move move, bool force) {
  Blockers found;
  const auto attempt = [&]() -> MaybeRefusal {
    const auto effect = evaluate(lifted_, trial_, id, move, force);
    return effect ? MaybeRefusal() : effect.error();
  };
  Instance& instance = lifted_.instances[id.index()];
  const auto lift_one = [&](const Refusal& why) {
    found.texts.push_back(refusal_text(cluster_, state_, cluster_[id], why));
    if (why.node.is_none()) return false;
    std::string change = change_for(lifted_, trial_[why.node], instance, why);
    if (!contains(found.changes, change)) found.changes.push_back(std::move(change));
    return lift(why, lifted_, trial_[why.node], instance);
  };
  Lifted all = lift_all(attempt, lift_one);
  // Lifting a rule changes only the instance and the node that refused.
  instance = cluster_[id];
  for (const Refusal& why : all.refusals) {
    if (why.node.is_none()) continue;
    lifted_.nodes[why.node.index()] = cluster_[why.node];
    trial_[why.node] = state_[why.node];
  }
  found.refusals = std::move(all.refusals);
  found.is_all = all.is_all;
  return found;
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::alloc {
namespace {

/// A copy whose nodes, cluster and instance can be given what they lack.
class LiftedScope {
 public:
  LiftedScope(const ScopedCluster& scope, const Record& record)
      : original_(scope),
        wanted_(*record.instance),
        cluster_(*scope.cluster),
        instance_(wanted_),
        scope_(scope),
        record_(record) {
    for (const NodeState* state : scope.states)
      states_.push_back(state == nullptr ? NodeState() : *state);
    scope_.cluster = &cluster_;
    for (const NodeId node : scope.nodes) scope_.states[node.index()] = &states_[node.index()];
    record_.instance = &instance_;
  }
  LiftedScope(const LiftedScope&) = delete;
  LiftedScope& operator=(const LiftedScope&) = delete;

  [[nodiscard]] const ScopedCluster& scope() const { return scope_; }
  [[nodiscard]] const Record& record() const { return record_; }
  bool lift_one(const Refusal& why) {
    return !why.node.is_none() && lift(why, cluster_, states_[why.node.index()], instance_);
  }
  /// Lifting a rule changes only the instance and the node that refused.
  void restore(const std::vector<Refusal>& lifted) {
    instance_ = wanted_;
    for (const Refusal& why : lifted) {
      if (why.node.is_none()) continue;
      cluster_.nodes[why.node.index()] = (*original_.cluster)[why.node];
      if (original_.has(why.node)) states_[why.node.index()] = original_[why.node];
    }
  }

 private:
  const ScopedCluster& original_;
  const Instance& wanted_;
  Cluster cluster_;
  std::vector<NodeState> states_;
  Instance instance_;
  ScopedCluster scope_;
  Record record_;
};

bool is_smaller(const SmallestChange& a, const SmallestChange& b) {
  if (a.lifted.size() != b.lifted.size()) return a.lifted.size() < b.lifted.size();
  const auto shortage = [](const SmallestChange& one) {
    return std::abs(one.lifted.front().wanted - one.lifted.front().available);
  };
  return shortage(a) < shortage(b);
}

}  // namespace

std::optional<SmallestChange> smallest_change(const ScopedCluster& scope, const Record& record,
                                              const std::vector<CandidateVerdict>& candidates,
                                              const CandidateTrial& attempt) {
  constexpr std::size_t kMostCandidates = 400;
  std::optional<SmallestChange> best;
  LiftedScope lifted(scope, record);
  for (std::size_t i = 0; i < std::min(candidates.size(), kMostCandidates); ++i) {
    Lifted all = lift_all([&] { return attempt(lifted.scope(), lifted.record(), candidates[i]); },
                          [&](const Refusal& why) { return lifted.lift_one(why); });
    lifted.restore(all.refusals);
    if (!all.is_all || all.refusals.empty()) continue;
    SmallestChange change{candidates[i], std::move(all.refusals)};
    if (!best || is_smaller(change, *best)) best = std::move(change);
  }
  return best;
}

}  // namespace ballast::ganeti::alloc
