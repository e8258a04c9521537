// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/capacity/pools.hpp"

#include <algorithm>
#include <map>

#include "core/collect.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti::alloc {
namespace {

std::int64_t taken_from_pool(const Disk& disk) { return std::max<std::int64_t>(0, disk.taken_mib); }

Capacity after_taking(Capacity pool, std::int64_t mib) {
  for (const FreeFigure* figure : {&kRealFigure, &kShadowFigure}) {
    const std::int64_t from_excess = std::min(pool.*figure->excess, mib);
    pool.*figure->excess -= from_excess;
    pool.*figure->free -= mib - from_excess;
  }
  return pool;
}

}  // namespace

SharedPools::SharedPools(const Cluster& cluster, const State& start)
    : pools_(cluster.storage_keys.size()) {
  if (!cluster.has_storage) return;
  for (const NodeId node : node_ids(cluster)) {
    for (const StorageUnit& unit : cluster[node].units) {
      const auto index = static_cast<std::size_t>(unit.capacity);
      const Capacity& space = start[node].capacities[index];
      if (space.is_shared)
        pools_[unit.key.index()].copies.push_back({node, index, space, most_to_take(space, false)});
    }
  }
}

void SharedPools::count(const Instance& instance, std::int64_t sign) {
  for (const Disk& disk : instance.disks) {
    if (!disk.unit.is_none()) pools_[disk.unit.index()].taken_mib += sign * taken_from_pool(disk);
  }
}

void SharedPools::keep_unchanged(const NodeState& before, NodeState& after) {
  for (std::size_t i = 0; i < after.capacities.size(); ++i) {
    if (after.capacities[i].is_shared) after.capacities[i] = before.capacities[i];
  }
}

std::vector<std::pair<NodeId, NodeState>> SharedPools::updates(const State& state,
                                                               const Wanted* next) const {
  // The groups differ only in the units of the disks.
  const std::int64_t next_mib =
      next == nullptr ? 0 : sum_of(next->of(GroupId(0)).disks, taken_from_pool);
  std::map<NodeId, NodeState> changed;
  for (const Pool& pool : pools_) {
    if (pool.taken_mib == 0) continue;
    for (const Copy& copy : pool.copies) {
      if (next != nullptr && pool.taken_mib + next_mib <= copy.usable_mib) continue;
      const Capacity now = after_taking(copy.start, pool.taken_mib);
      if (state[copy.node].capacities[copy.index] == now) continue;
      changed.try_emplace(copy.node, state[copy.node]).first->second.capacities[copy.index] = now;
    }
  }
  return {std::make_move_iterator(changed.begin()), std::make_move_iterator(changed.end())};
}

}  // namespace ballast::ganeti::alloc
