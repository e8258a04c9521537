// SPDX-License-Identifier: BSD-2-Clause
// What a failure would do, and the health of a group.
#include "ganeti/allocate/what_if.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/failure_check.hpp"
#include "ganeti/failover/restarts.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

/// Which copies of which instances are gone.
class Damage {
 public:
  Damage(const Cluster& cluster, const Loss& loss)
      : cluster_(cluster), is_gone_(cluster.nodes.size()) {
    for (const NodeId node : loss.nodes) is_gone_[node.index()] = true;
    for (const NodeId node : node_ids(cluster)) note_units(node, loss);
  }

  [[nodiscard]] bool has_lost_units() const { return !gone_units_.empty(); }
  [[nodiscard]] bool is_gone(NodeId node) const { return is_gone_[node.index()]; }
  [[nodiscard]] bool is_up(NodeId node) const {
    return !is_gone(node) && !cluster_[node].is_offline;
  }
  /// The node, or a unit there that holds a disk of the instance.
  [[nodiscard]] bool is_hit(const Instance& instance, NodeId node) const {
    if (node.is_none()) return false;
    return is_gone(node) ||
           std::any_of(instance.disks.begin(), instance.disks.end(), [&](const Disk& disk) {
             return is_unit_gone(node, disk.unit) || is_unit_gone(node, disk.meta_unit);
           });
  }

 private:
  /// A drbd8 and an lvm-vg unit that are one volume group go together.
  void note_units(NodeId id, const Loss& loss) {
    const Node& node = cluster_[id];
    for (const LostUnit& lost : loss.units) {
      if (!lost.node.is_none() && lost.node != id) continue;
      const StorageUnit* unit = find_unit(node, lost.unit);
      if (unit == nullptr) continue;
      for (const StorageUnit& same : node.units) {
        if (same.capacity == unit->capacity) gone_units_.emplace_back(id, same.key);
      }
    }
  }

  [[nodiscard]] bool is_unit_gone(NodeId node, StorageKeyId unit) const {
    return !unit.is_none() && contains(gone_units_, std::pair(node, unit));
  }

  const Cluster& cluster_;
  std::vector<bool> is_gone_;
  std::vector<std::pair<NodeId, StorageKeyId>> gone_units_;
};

class Failure {
 public:
  Failure(const Cluster& cluster, const State& state, const Loss& loss, FailureSteps& steps)
      : cluster_(cluster),
        before_(state),
        damage_(cluster, loss),
        patience_(loss.patience),
        steps_(steps) {}

  bool keeps_all_running() {
    return std::ranges::all_of(hit_by_group(),
                               [&](const auto& hit) { return restart(hit.second, true).empty(); });
  }

  WhatIf run() {
    std::vector<InstanceId> left;
    for (const auto& [group, hit] : hit_by_group()) append_all(left, restart(hit));
    std::ranges::stable_sort(
        left, {}, [&](InstanceId id) { return std::pair(is_local(id), -cluster_[id].memory_mib); });
    for (const InstanceId id : left) is_local(id) ? recreate(id) : note_stuck(id);
    note_lost_mirrors();
    std::sort(result_.affected.begin(), result_.affected.end(),
              [](const Affected& a, const Affected& b) { return a.instance < b.instance; });
    note_survivors();
    return std::move(result_);
  }

 private:
  [[nodiscard]] bool is_local(InstanceId id) const {
    return mirroring_of(cluster_[id].disk_template) == Mirroring::None;
  }

  [[nodiscard]] std::map<GroupId, std::vector<InstanceId>> hit_by_group() const {
    std::map<GroupId, std::vector<InstanceId>> hit;
    for (const NodeId node : node_ids(cluster_)) {
      if (!damage_.is_gone(node) && !damage_.has_lost_units()) continue;
      for (const InstanceId id : hit_primaries(node)) hit[cluster_[node].group].push_back(id);
    }
    return hit;
  }

  [[nodiscard]] std::vector<InstanceId> hit_primaries(NodeId node) const {
    return filtered(before_[node].primaries,
                    [&](InstanceId id) { return damage_.is_hit(cluster_[id], node); });
  }

  /// Starts the instances of one group, and returns those that stay down.
  std::vector<InstanceId> restart(std::vector<InstanceId> hit, bool needs_all = false) {
    std::vector<NodeId> hosts;
    if (!std::ranges::all_of(
            hit, [&](InstanceId id) { return has_secondary(cluster_[id].disk_template); }))
      hosts = targets_of(before_[hit.front()].primary);
    const auto is_intact = [&](InstanceId id, NodeId node) {
      return !damage_.is_hit(cluster_[id], node);
    };
    const Outage outage{.down = hit,
                        .hosts = hosts,
                        .may_use = is_intact,
                        .needs_all = needs_all,
                        .patience = patience_};
    for (const auto& [id, move] : find_restarts(cluster_, steps_.state(), outage)) {
      if (std::erase(hit, id) == 0) continue;
      const NodeId host = steps_.force(id, move);
      wanted_[host] += memory_of(id);
      note(id, move.kind == MoveKind::Failover ? Fate::FailsOver : Fate::Restarts, host, {});
    }
    return hit;
  }

  void note_stuck(InstanceId id) {
    const Placement& at = before_[id];
    std::vector<NodeId> hosts = usable_for(id);
    bool is_lost =
        hosts.empty() && targets_of(at.primary).size() > (damage_.is_up(at.primary) ? 1U : 0U);
    if (has_secondary(cluster_[id].disk_template)) {
      hosts = {at.secondary};
      is_lost = at.secondary.is_none() || damage_.is_hit(cluster_[id], at.secondary);
      if (!is_lost) wanted_[at.secondary] += memory_of(id);
    }
    if (is_lost) return note(id, Fate::Lost, NodeId(), {});
    std::vector<Refusal> refusals;
    for (const NodeId host : hosts) {
      const Move move = failover_to(cluster_[id], host);
      if (cluster_[host].is_offline) {
        refusals.push_back(refusal(FailReason::Internal, Rule::TargetOffline, host, 0, 0));
      } else if (const auto effect = evaluate(cluster_, steps_.state(), id, move, true); !effect) {
        refusals.push_back(effect.error());
      }
    }
    note(id, Fate::Stuck, NodeId(), std::move(refusals));
  }

  void recreate(InstanceId id) {
    const NodeId from = before_[id].primary;
    steps_.score_on(scored_nodes(from, targets_of(from)));
    NewHome home = steps_.recreate(id, usable_for(id));
    if (!home) return note(id, Fate::Lost, NodeId(), std::move(home.error()));
    wanted_[*home] += memory_of(id);
    note(id, Fate::Recreatable, *home, {});
  }

  [[nodiscard]] std::vector<NodeId> usable_for(InstanceId id) const {
    return filtered(targets_of(before_[id].primary),
                    [&](NodeId node) { return !damage_.is_hit(cluster_[id], node); });
  }

  /// Online nodes of the group; where none of the group is left, of the other groups that take new
  /// instances.
  [[nodiscard]] std::vector<NodeId> targets_of(NodeId from) const {
    std::vector<NodeId> inside;
    std::vector<NodeId> outside;
    for (const NodeId node : node_ids(cluster_)) {
      if (!damage_.is_up(node)) continue;
      const GroupId group = cluster_[node].group;
      if (group == cluster_[from].group)
        inside.push_back(node);
      else if (cluster_[group].alloc_policy != AllocPolicy::Unallocable)
        outside.push_back(node);
    }
    return inside.empty() && damage_.is_gone(from) ? outside : inside;
  }

  /// Whose score decides: the group, as in the N+1 check, or the nodes that take over from it.
  [[nodiscard]] std::vector<NodeId> scored_nodes(NodeId from,
                                                 const std::vector<NodeId>& targets) const {
    const GroupId group = cluster_[from].group;
    const bool is_outside = !targets.empty() && cluster_[targets.front()].group != group;
    if (is_outside) return targets;
    return filtered(node_ids(cluster_), [&](NodeId node) { return cluster_[node].group == group; });
  }

  void note_lost_mirrors() {
    for (const InstanceId id : instance_ids(cluster_)) {
      const Placement& place = before_[id];
      if (cluster_[id].is_forthcoming || !has_secondary(cluster_[id].disk_template)) continue;
      const bool keeps_primary = !damage_.is_hit(cluster_[id], place.primary);
      if (keeps_primary && damage_.is_hit(cluster_[id], place.secondary))
        note(id, Fate::LosesMirror, place.primary, {});
    }
  }

  void note_survivors() {
    for (const NodeId id : node_ids(cluster_)) {
      if (!damage_.is_up(id) || !wanted_.contains(id)) continue;
      const Node& node = cluster_[id];
      const NodeState& after = steps_.state()[id];
      const std::int64_t left = unallocated_mem(node, after);
      Survivor survivor{id, 0, left, wanted_[id], left, after.cpu_ratio, node.vcpu_ratio, false};
      for (const Affected& affected : result_.affected) {
        if (affected.now != id || affected.fate == Fate::LosesMirror) continue;
        ++survivor.arrivals;
        survivor.free_mib += memory_of(affected.instance);
      }
      survivor.loses_n1 = after.fails_n1 && !before_[id].fails_n1;
      result_.survivors.push_back(survivor);
    }
  }

  [[nodiscard]] std::int64_t memory_of(InstanceId id) const {
    return cluster_[id].uses_memory() ? cluster_[id].memory_mib : 0;
  }

  void note(InstanceId id, Fate fate, NodeId now, std::vector<Refusal> refusals) {
    result_.affected.push_back({id, fate, before_[id], now, std::move(refusals)});
  }

  const Cluster& cluster_;
  const State& before_;
  Damage damage_;
  std::int64_t patience_;
  FailureSteps& steps_;
  std::map<NodeId, std::int64_t> wanted_;
  WhatIf result_;
};

}  // namespace

WhatIf what_if(const Cluster& cluster, const State& state, const Loss& loss) {
  FailureSteps steps(cluster, state, true);
  return Failure(cluster, state, loss, steps).run();
}

bool keeps_all_running(const Cluster& cluster, const State& state, const Loss& loss,
                       FailureSteps& steps) {
  const bool answer = Failure(cluster, state, loss, steps).keeps_all_running();
  steps.undo();
  return answer;
}

bool is_down(Fate fate) {
  return fate == Fate::Stuck || fate == Fate::Lost || fate == Fate::Recreatable;
}

const Refusal* telling_refusal(const std::vector<Refusal>& refusals) {
  const Refusal* best = nullptr;
  std::ptrdiff_t best_count = 0;
  for (const Refusal& one : refusals) {
    const auto count = std::count_if(refusals.begin(), refusals.end(),
                                     [&](const Refusal& other) { return other.rule == one.rule; });
    const bool is_better = best == nullptr || count > best_count ||
                           (one.rule == best->rule && one.available > best->available);
    if (!is_better) continue;
    best = &one;
    best_count = count;
  }
  return best;
}

namespace {

void count_stuck_nodes(const Cluster& cluster, const State& state, const Part& part,
                       GroupHealth& health) {
  EvacuationCheck check(cluster, state, part.nodes);
  std::int64_t stuck = 0;
  for (const NodeId node : part.nodes) {
    const Evacuation answer = check.can_evacuate(node);
    if (answer == Evacuation::ReferenceWouldDie) {
      health.is_incomplete = true;
      return;
    }
    if (answer == Evacuation::Impossible) ++stuck;
  }
  health.counts.push_back(stuck);
}

}  // namespace

GroupHealth check_group(const Cluster& cluster, const State& state, const Part& part,
                        bool capacity_checks) {
  GroupHealth health;
  health.group = part.group;
  health.counts.assign(kHealthChecks - 1, 0);
  const auto count = [&health](HealthCheck check, std::size_t more) {
    health.counts[static_cast<std::size_t>(check)] += static_cast<std::int64_t>(more);
  };
  for (const NodeId node : part.nodes) {
    const NodeState& figures = state[node];
    if (conflicting_primaries(figures) > 0) count(HealthCheck::TagConflicts, 1);
    if (cluster[node].is_offline) {
      count(HealthCheck::OfflinePrimaries, figures.primaries.size());
      count(HealthCheck::OfflineSecondaries, figures.secondaries.size());
      if (cluster[node].is_vm_capable) ++health.offline_nodes;
    } else if (figures.fails_n1) {
      count(HealthCheck::FailsN1, 1);
    }
  }
  health.score = full_score(cluster, state, part.nodes);
  if (capacity_checks) count_stuck_nodes(cluster, state, part, health);
  return health;
}

std::vector<GroupHealth> check_groups(const Cluster& cluster, const State& state,
                                      std::span<const Part> parts, bool capacity_checks) {
  return mapped(
      parts, [&](const Part& part) { return check_group(cluster, state, part, capacity_checks); });
}

std::vector<std::int64_t> total_counts(std::span<const GroupHealth> groups) {
  std::vector<std::int64_t> totals;
  for (const GroupHealth& group : groups) {
    totals.resize(std::max(totals.size(), group.counts.size()));
    for (std::size_t i = 0; i < group.counts.size(); ++i) totals[i] += group.counts[i];
  }
  return totals;
}

bool needs_rebalancing(std::span<const GroupHealth> groups) {
  const std::vector<std::int64_t> totals = total_counts(groups);
  return std::any_of(totals.begin(), totals.end(), [](std::int64_t count) { return count > 0; });
}

Rebalancing rebalance(const Cluster& cluster, const State& state, std::span<const Part> parts,
                      const BalanceOptions& options) {
  Rebalancing done{state, std::vector<std::vector<BalanceStep>>(parts.size()), 0};
  for (std::size_t p = 0; p < parts.size(); ++p) {
    const Part& part = parts[p];
    const double bound = score_lower_bound(cluster, done.state, part.nodes);
    if (!(full_score(cluster, done.state, part.nodes) < options.min_score + bound)) {
      BalanceResult result = balance(cluster, done.state, part, options);
      if (result.stop == BalanceStop::ReferenceWouldDie) return done;
      done.state = std::move(result.state);
      done.steps[p] = std::move(result.steps);
    }
    ++done.parts_done;
  }
  return done;
}

}  // namespace ballast::ganeti
