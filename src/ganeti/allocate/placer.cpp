// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/allocate/placer.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/model/tags.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

constexpr double kAssumedLoadCharge = 0.2;
constexpr double kMeasuredLoadCharge = 4;
/// A mirror that fits below the secondary's reserve still uses up some of the slack of its pair.
constexpr double kPeerCharge = 0.05;

bool has_assumed_load(const NodeState& state) {
  const double primaries = as_double(std::ssize(state.primaries));
  const double disks = primaries + as_double(std::ssize(state.secondaries));
  return state.load == Load{primaries, primaries, disks, primaries};
}

const Capacity* local_capacity(const Node& node, const NodeState& state, StorageKeyId unit) {
  const std::int32_t index = capacity_index(node, unit);
  if (index < 0) return nullptr;
  const Capacity& capacity = state.capacity(index);
  return capacity.is_shared ? nullptr : &capacity;
}

/// Nodes by rank. Most searches end after a few of them, so they are sorted on demand.
class RankedNodes {
 public:
  struct Entry {
    PlacementRank rank;
    NodeId node;
  };

  template <class RankOf>
  RankedNodes(std::span<const NodeId> nodes, const RankOf& rank_of) {
    entries_.reserve(nodes.size());
    for (const NodeId node : nodes) entries_.push_back({rank_of(node), node});
  }

  Entry operator[](std::size_t position) {
    assert(position < entries_.size());
    if (position >= sorted_) {
      const std::span<Entry> rest = std::span(entries_).subspan(sorted_);
      const std::size_t count = std::min(rest.size(), 8 * (position + 1));
      std::partial_sort(rest.begin(), rest.begin() + static_cast<std::ptrdiff_t>(count), rest.end(),
                        [](const Entry& a, const Entry& b) {
                          return a.rank == b.rank ? a.node > b.node : a.rank < b.rank;
                        });
      sorted_ += count;
    }
    return entries_[position];
  }

 private:
  std::vector<Entry> entries_;
  std::size_t sorted_ = 0;
};

}  // namespace

Placer::Placer(const Cluster& cluster, NodeView view, std::span<const NodeId> nodes,
               const Instance& instance, Placement from)
    : cluster_(cluster), view_(std::move(view)), instance_(instance), from_(from) {
  const auto online = filtered(nodes, [&](NodeId id) { return !cluster[id].is_offline; });
  list_needs();
  set_prices(online);

  for (const NodeId id : online) {
    const NodeState& state = view_(id);
    mean_load_ += state.forth_load;
    is_load_assumed_ = is_load_assumed_ && has_assumed_load(state);
    for (const TagId tag : instance.exclusion_tags) {
      const std::int64_t others = primaries_with(state, tag) - (id == from.primary ? 1 : 0);
      if (others <= 0) continue;
      for (const TagId location : cluster[id].location_tags) rivals_[location] += others;
    }
  }
  for (const auto part : {&Load::cpu, &Load::mem, &Load::disk, &Load::net})
    mean_load_.*part /= std::max(1.0, as_double(std::ssize(online)));
}

void Placer::list_needs() {
  const auto add = [&](Kind kind, std::int64_t amount, StorageKeyId unit = {}) {
    if (amount <= 0) return;
    const auto known = std::ranges::find_if(
        needs_, [&](const Need& need) { return need.kind == kind && need.unit == unit; });
    if (known == needs_.end()) {
      needs_.push_back({kind, as_double(amount), unit});
    } else {
      known->amount += as_double(amount);
    }
  };

  add(Kind::Memory, instance_.memory_mib);
  add(Kind::Cpus, instance_.vcpus);
  if (uses_local_disk(instance_.disk_template)) {
    add(Kind::Spindles, instance_.spindle_use);
    if (!cluster_.has_storage) add(Kind::Space, instance_.disk_mib);
  }
  if (!cluster_.has_storage) return;
  for (const Disk& disk : instance_.disks) {
    add(Kind::Space, disk.taken_mib, disk.unit);
    add(Kind::Space, disk.meta_mib, disk.meta_unit);
  }
}

void Placer::set_prices(std::span<const NodeId> online) {
  for (Need& need : needs_) {
    Supply all;
    double holders = 0;
    for (const NodeId id : online) {
      const Supply supply = supply_of(need, id, view_(id));
      if (!(supply.total > 0)) continue;
      all.used += supply.used + need.amount;
      all.total += supply.total;
      ++holders;
    }
    if (holders == 0) continue;
    need.mean_total = all.total / holders;
    need.weight = need.amount / need.mean_total * congestion(all.used / all.total);
  }

  std::erase_if(needs_, [](const Need& need) { return !(need.weight > 0); });
  const double average_cost = sum_of(needs_, &Need::weight);
  for (Need& need : needs_) {
    need.weight /= average_cost;
    need.price = 1 / (need.mean_total * average_cost);
  }
}

Placer::Supply Placer::supply_of(const Need& need, NodeId id, const NodeState& state) const {
  const Node& node = cluster_[id];
  switch (need.kind) {
    case Kind::Memory: {
      const std::int64_t free = std::min(unallocated_mem(node, state), state.forth_free_mem);
      return {node.total_mem - as_double(free) + as_double(state.reserved_mem), node.total_mem};
    }
    case Kind::Cpus:
      return {as_double(state.forth_used_cpu), node.total_cpu * node.vcpu_ratio};
    case Kind::Spindles:
      return {state.forth_inst_spindles, node.has_exclusive_storage ? 0 : node.high_spindles};
    case Kind::Space:
      break;
  }

  if (!cluster_.has_storage)
    return {node.total_disk - as_double(state.forth_free_disk), node.total_disk};
  const Capacity* space = local_capacity(node, state, need.unit);
  if (space == nullptr) return {};
  const double total = as_double(space->total_mib);
  return {total - as_double(space->forth_free_mib), total};
}

PlacementRank Placer::resource_rank(NodeId id, std::optional<std::int64_t> peer_mib) const {
  const NodeState& state = view_(id);
  PlacementRank rank;
  double size = 0;
  for (const Need& need : needs_) {
    const Supply supply = supply_of(need, id, state);
    size += need.weight * (supply.total > 0 ? supply.total / need.mean_total : 1);
    if (!(supply.total > 0) || (peer_mib && need.kind == Kind::Cpus)) continue;

    double added = need.amount;
    double charged = added;
    if (peer_mib && need.kind == Kind::Memory) {
      const double reserve = as_double(std::max<std::int64_t>(0, *peer_mib)) + need.amount;
      added = std::max(0.0, reserve - as_double(state.reserved_mem));
      charged = added + kPeerCharge * reserve;
    }
    const double used = supply.used + added;
    rank.cost += need.price * charged * congestion(used / supply.total);

    if (need.kind == Kind::Space) {
      rank.full_units += 100 * used >= kNearlyFullPercent * supply.total;
    } else if (need.kind == Kind::Memory) {
      rank.broken_limits +=
          added + as_double(state.reserved_mem) >= as_double(unallocated_mem(cluster_[id], state));
    } else {
      rank.broken_limits += used > supply.total;
    }
  }

  const auto share = [&](double Load::* part) {
    const double own = instance_.load.*part;
    return mean_load_.*part > 0 ? (state.forth_load.*part + own) / (mean_load_.*part + own) : 0;
  };
  double load = share(&Load::disk);
  if (!peer_mib) load += (share(&Load::cpu) + share(&Load::mem) + share(&Load::net)) / 3;
  rank.cost += load * (is_load_assumed_ ? kAssumedLoadCharge / size : kMeasuredLoadCharge);
  // A snapshot can have values that are not numbers, and sorting needs a total order.
  if (!std::isfinite(rank.cost)) rank.cost = kInfinity;
  return rank;
}

PlacementRank Placer::primary_rank(NodeId id) const {
  PlacementRank rank = resource_rank(id, std::nullopt);
  for (const TagId tag : instance_.exclusion_tags)
    rank.broken_limits += primaries_with(view_(id), tag) > 0;

  rank.location_conflicts = location_deficit(instance_, cluster_[id]);
  for (const TagId location : cluster_[id].location_tags) {
    if (const auto found = rivals_.find(location); found != rivals_.end())
      rank.location_conflicts += found->second;
  }
  return rank;
}

double Placer::penalty(const Placement& at) const {
  if (instance_.rules.empty()) return 0;
  return price_change(cluster_, {InstanceId(), &instance_, from_, at}, view_);
}

PlacementRank Placer::rank(const Placement& at) const {
  PlacementRank sum = primary_rank(at.primary);
  if (!at.secondary.is_none()) {
    sum = sum + resource_rank(at.secondary, peer_memory(view_(at.secondary), at.primary));
    sum.location_conflicts += common_location_tags(cluster_[at.primary], cluster_[at.secondary]);
  }
  sum.cost += penalty(at);
  return sum;
}

std::optional<Placement> Placer::best_node(std::span<const NodeId> nodes,
                                           const Filter& is_allowed) const {
  RankedNodes ranked(nodes, [&](NodeId id) { return rank({id, {}}); });
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (const Placement at{ranked[i].node, {}}; is_allowed(at)) return at;
  }
  return std::nullopt;
}

// The ranks of two nodes on their own add up to a lower bound for their pair.
std::optional<Placement> Placer::best_pair(std::span<const NodeId> primaries,
                                           std::span<const NodeId> secondaries,
                                           const Filter& is_allowed) const {
  if (secondaries.empty()) return std::nullopt;
  std::vector<TagId> unavoidable = cluster_[secondaries.front()].location_tags;
  for (const NodeId id : secondaries)
    std::erase_if(unavoidable,
                  [&](TagId tag) { return !contains(cluster_[id].location_tags, tag); });
  RankedNodes seconds(secondaries, [&](NodeId id) { return resource_rank(id, 0); });
  const auto least_shared = [&](NodeId id) {
    return std::ranges::count_if(
        unavoidable, [&](TagId tag) { return contains(cluster_[id].location_tags, tag); });
  };
  RankedNodes firsts(primaries, [&](NodeId id) {
    PlacementRank bound = primary_rank(id);
    bound.location_conflicts += least_shared(id);
    return bound;
  });

  std::vector<std::size_t> run_ends(secondaries.size());  // 0 until it is needed
  const auto last_in_same_locations = [&](std::size_t j) {
    const auto& tags = cluster_[seconds[j].node].location_tags;
    std::size_t end = std::max(j, run_ends[j]);
    while (end < secondaries.size() && cluster_[seconds[end].node].location_tags == tags) ++end;
    run_ends[j] = end;
    return end - 1;
  };

  // A penalty can be negative, so it voids the bound.
  const bool is_bounded = instance_.rules.empty() || !cluster_.rules.has_prices();
  std::optional<Placement> best;
  PlacementRank least;
  const auto may_win = [&](std::size_t i, std::size_t j) {
    return !best || !is_bounded || firsts[i].rank + seconds[j].rank < least;
  };
  for (std::size_t i = 0; i < primaries.size() && may_win(i, 0); ++i) {
    for (std::size_t j = 0; j < secondaries.size() && may_win(i, j); ++j) {
      const Placement at{firsts[i].node, seconds[j].node};
      if (at.primary == at.secondary || cluster_[at.primary].group != cluster_[at.secondary].group)
        continue;
      // The next secondaries in the same locations rank no better, so they lose with this one.
      PlacementRank bound = firsts[i].rank + seconds[j].rank;
      bound.location_conflicts +=
          common_location_tags(cluster_[at.primary], cluster_[at.secondary]) -
          least_shared(at.primary);
      if (best && is_bounded && bound >= least) {
        j = last_in_same_locations(j);
        continue;
      }
      const PlacementRank exact = rank(at);
      if ((best && exact >= least) || !is_allowed(at)) continue;
      best = at;
      least = exact;
    }
  }
  return best;
}

}  // namespace ballast::ganeti
