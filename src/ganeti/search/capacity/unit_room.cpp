// SPDX-License-Identifier: BSD-2-Clause
#include "unit_room.hpp"

#include <algorithm>
#include <bit>
#include <limits>

#include "ballast/ganeti/model/units_of.hpp"

namespace ballast::ganeti::alloc {
namespace {

template <class Visit>
void for_each_unit_used(const Instance& instance, Visit visit) {
  for (const Disk& disk : instance.disks) {
    if (!disk.unit.is_none()) visit(disk.unit, std::max<std::int64_t>(0, disk.taken_mib));
    if (!disk.meta_unit.is_none()) visit(disk.meta_unit, std::max<std::int64_t>(0, disk.meta_mib));
  }
}

const Capacity* capacity_on(const Node& node, const NodeState& state, StorageKeyId unit) {
  const StorageUnit* held = find_unit(node, unit);
  return held == nullptr ? nullptr : &state.capacities[static_cast<std::size_t>(held->capacity)];
}

}  // namespace

std::optional<std::uint64_t> units_used_by(const Instance& instance) {
  std::optional<std::uint64_t> units = 0;
  for_each_unit_used(instance, [&](StorageKeyId unit, std::int64_t) {
    if (unit.index() >= std::numeric_limits<std::uint64_t>::digits) units.reset();
    if (units) *units |= std::uint64_t{1} << unit.index();
  });
  return units;
}

std::int64_t local_unit_mib(const Cluster& cluster, const Instance& instance) {
  std::int64_t mib = 0;
  for_each_unit_used(instance, [&](StorageKeyId unit, std::int64_t size) {
    if (!is_shared_storage_type(cluster[unit].type)) mib += size;
  });
  return mib;
}

std::optional<std::int64_t> least_free_mib(const Cluster& cluster, const State& state, NodeId node,
                                           std::uint64_t units) {
  std::int64_t least = std::numeric_limits<std::int64_t>::max() / 2;
  for (; units != 0; units &= units - 1) {
    const StorageKeyId unit(static_cast<std::size_t>(std::countr_zero(units)));
    const Capacity* capacity = capacity_on(cluster[node], state[node], unit);
    if (capacity == nullptr || capacity->is_shared != is_shared_storage_type(cluster[unit].type))
      return std::nullopt;
    if (!capacity->is_shared) least = std::min(least, capacity->free_mib);
  }
  return least;
}

// A failover frees the space and takes it again. What is freed beyond the total does not count.
bool can_change_role(const Node& node, const NodeState& state, const Instance& instance) {
  std::int64_t mib = 0;
  bool fits = true;
  for_each_unit_used(instance, [&](StorageKeyId unit, std::int64_t size) {
    const Capacity* capacity = capacity_on(node, state, unit);
    mib += size;
    fits = fits && capacity != nullptr && capacity->free_mib >= 0 && capacity->total_mib >= mib;
  });
  return fits;
}

}  // namespace ballast::ganeti::alloc
