// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/capacity/place.hpp"

#include <cmath>
#include <map>
#include <numeric>

#include "core/collect.hpp"
#include "ganeti/allocate/allocator.hpp"
#include "ganeti/allocate/pairs.hpp"
#include "ganeti/allocate/placer.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti::alloc {
namespace {

Instance instance_of(const CapacityOptions& options, const InstanceSize& size) {
  Instance instance;
  instance.memory_mib = size.memory_mib;
  instance.disk_mib = size.disk_mib;
  instance.vcpus = size.vcpus;
  instance.spindle_use = options.spindle_use;
  instance.disk_template = options.disk_template;
  instance.disks = options.disks.empty() ? std::vector<Disk>(1) : options.disks;
  const auto whole = static_cast<double>(sum_of(options.disks, &Disk::size_mib));
  std::int64_t left = size.disk_mib;
  for (Disk& disk : instance.disks) {
    disk.size_mib =
        &disk == &instance.disks.back()
            ? left
            : std::min<std::int64_t>(left, std::llround(static_cast<double>(disk.size_mib) / whole *
                                                        static_cast<double>(size.disk_mib)));
    disk.taken_mib = disk.size_mib;
    disk.spindles = size.spindles;
    left -= disk.size_mib;
  }
  return instance;
}

Record record_on(const Cluster& cluster, const Wanted& wanted, NodeId primary) {
  return {wanted.id, &wanted.of(cluster[primary].group), {}, true};
}

/// Like order_of(), for ranks.
std::vector<std::size_t> order_by_rank(const std::vector<PlacementRank>& ranks) {
  std::vector<std::size_t> order(ranks.size());
  std::iota(order.rbegin(), order.rend(), 0);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return ranks[i]; });
  return order;
}

Attempt place_single(const ScopedCluster& scope, const Wanted& wanted,
                     std::span<const CapacityCandidate> candidates, const Acceptance& accept) {
  const Cluster& cluster = *scope.cluster;
  Attempt attempt;
  std::map<GroupId, Placer> placers;
  std::optional<ScoreSheet> sheet;
  if (!cluster.has_storage) sheet.emplace(cluster, scope.states, scope.nodes);
  std::vector<Placed> fitting;
  std::vector<double> scores;
  std::vector<PlacementRank> ranks;
  for (const CapacityCandidate& candidate : candidates) {
    const NodeId node = candidate.primary;
    Record record = record_on(cluster, wanted, node);
    NodeState after;
    if (const auto no = place_primary(scope, record, node, NodeId(), false, after)) {
      ++attempt.failures[static_cast<std::size_t>(no->reason)];
      continue;
    }
    const ChangedNode change{node, &after};
    if (cluster.has_storage) {
      const auto placer = placers.try_emplace(cluster[node].group, cluster, view_of(scope),
                                              scope.nodes, *record.instance);
      ranks.push_back(placer.first->second.rank(record.placement));
    } else {
      scores.push_back(sheet->total_with(std::span(&change, 1)));
    }
    fitting.push_back({record.placement, {}});
    fitting.back().states.emplace_back(node, std::move(after));
  }
  for (const std::size_t i : cluster.has_storage ? order_by_rank(ranks) : order_of(scores)) {
    Placed placed = std::move(fitting[i]);
    if (!accept || accept(placed)) return {std::move(placed), attempt.failures};
    ++attempt.failures[static_cast<std::size_t>(FailReason::N1)];
  }
  return attempt;
}

Attempt place_pair(const ScopedCluster& scope, const Wanted& wanted,
                   std::span<const CapacityCandidate> candidates, const Acceptance& accept) {
  const Running base = ScoreSheet(*scope.cluster, scope.states, scope.nodes).running();
  const Accept passes = [&](const Chosen& pair) {
    return !accept || accept({pair.record.placement, pair.states});
  };
  Solution all;
  for (const auto& [primary, secondaries] : candidates) {
    fold(all, search_secondaries(scope, record_on(*scope.cluster, wanted, primary), primary,
                                 secondaries, {}, base, passes));
  }
  if (!all.chosen) return {std::nullopt, all.failures};
  return {Placed{all.chosen->record.placement, std::move(all.chosen->states)}, all.failures};
}

}  // namespace

Wanted::Wanted(const Cluster& cluster, const CapacityOptions& options, const InstanceSize& size)
    : size_(size), by_group_(cluster.groups.size(), instance_of(options, size)) {
  if (options.units.empty()) return;
  for (std::size_t g = 0; g < by_group_.size(); ++g) {
    for (Disk& disk : by_group_[g].disks) {
      if (disk.unit.is_none()) disk.unit = options.units[g];
    }
    by_group_[g].disks_told = true;
    // htools counts no DRBD metadata, so it is added only if its unit is known or the disks are
    // listed.
    if (!has_secondary(options.disk_template) || !cluster.groups[g].metadata_unit.is_none() ||
        !options.disks.empty())
      set_new_takings(cluster, GroupId(g), by_group_[g]);
  }
}

// Rules of nodes and units alone: others look at names and tags, which the new instances have not.

MaybeRefusal put_primary(const Cluster& cluster, const NodeState& before, const InstanceRef& ref,
                         NodeState& after) {
  return ganeti::put_primary(
      cluster, before, ref, Checks::All, false, [&](NodeId) -> const NodeState& { return before; },
      after);
}

MaybeRefusal put_secondary(const Cluster& cluster, NodeId node, const NodeState& before,
                           const InstanceRef& ref, NodeState& after) {
  return ganeti::put_secondary(
      cluster, node, before, ref, Checks::All, false,
      [&](NodeId) -> const NodeState& { return before; }, after);
}

std::optional<Placement> best_placement(const Cluster& cluster, const State& state,
                                        const Wanted& wanted, std::span<const NodeId> primaries,
                                        std::span<const NodeId> secondaries,
                                        const Placer::Filter& is_allowed) {
  const auto nodes =
      filtered(node_ids(cluster), [&](NodeId id) { return !cluster[id].is_offline; });
  std::optional<Placement> best;
  PlacementRank least;
  for (const GroupId group : group_ids(cluster)) {
    const auto is_member = [&](NodeId id) { return cluster[id].group == group; };
    const auto firsts = filtered(primaries, is_member);
    if (firsts.empty()) continue;

    const Placer placer(cluster, view_of(state), nodes, wanted.of(group));
    const auto found = has_secondary(wanted.of(group).disk_template)
                           ? placer.best_pair(firsts, filtered(secondaries, is_member), is_allowed)
                           : placer.best_node(firsts, is_allowed);
    if (!found) continue;
    const PlacementRank rank = placer.rank(*found);
    if (best && std::tie(least, found->primary) < std::tie(rank, best->primary)) continue;
    best = found;
    least = rank;
  }
  return best;
}

Attempt place_one_by_one(const Cluster& cluster, const State& state, const Wanted& wanted,
                         std::span<const CapacityCandidate> candidates, const Acceptance& accept) {
  const bool is_pair = !candidates.empty() && !candidates.front().secondaries.empty();
  ScopedCluster scope{&cluster, whole_part(cluster).nodes, {}, {}};
  for (const NodeState& node : state.nodes) scope.states.push_back(&node);
  if (!is_pair) return place_single(scope, wanted, candidates, accept);
  Attempt attempt = place_pair(scope, wanted, candidates, accept);
  if (!attempt.placed || !cluster.has_storage) return attempt;

  const auto placed_at = [&](const Placement& at) {
    return place_pair(scope, wanted, std::vector{CapacityCandidate{at.primary, {at.secondary}}},
                      accept)
        .placed;
  };
  const auto nodes = mapped(candidates, &CapacityCandidate::primary);
  const auto is_allowed = [&](const Placement& at) { return placed_at(at).has_value(); };
  if (const auto best = best_placement(cluster, state, wanted, nodes, nodes, is_allowed))
    attempt.placed = placed_at(*best);
  return attempt;
}

}  // namespace ballast::ganeti::alloc
