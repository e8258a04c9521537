// SPDX-License-Identifier: BSD-2-Clause
#include "fast_twins.hpp"

#include <algorithm>
#include <tuple>

#include "ballast/ganeti/model/ids_of.hpp"

namespace ballast::ganeti::fast {

namespace {

/// Everything besides the disks that a move reads of an instance.
auto moved_fields(const Instance& one) {
  return std::tie(one.memory_mib, one.disk_mib, one.vcpus, one.spindle_use, one.load, one.status,
                  one.disk_template, one.is_forthcoming, one.is_kept, one.is_unit_unknown,
                  one.exclusion_tags, one.desired_locations, one.rules);
}

bool is_same_disk(const Disk& a, const Disk& b) {
  return std::tie(a.unit, a.taken_mib, a.meta_unit, a.meta_mib, a.spindles) ==
         std::tie(b.unit, b.taken_mib, b.meta_unit, b.meta_mib, b.spindles);
}

}  // namespace

Twins::Twins(const Cluster& cluster, const State& state, const Layout& layout)
    : cluster_(cluster),
      state_(state),
      layout_(layout),
      previous_(cluster.instances.size()),
      next_(cluster.instances.size()) {
  if (!layout.has_offline || layout.has_migration_tags) return;
  std::vector<InstanceId> last(layout.classes.size());
  for (const InstanceId id : instance_ids(cluster)) {
    const std::int32_t kind = layout.class_of[id.index()];
    const Placement& placement = state[id];
    if (kind < 0 || !cluster[placement.primary].is_offline || !placement.secondary.is_none() ||
        !cluster[id].rules.empty())
      continue;
    InstanceId& earlier = last[static_cast<std::size_t>(kind)];
    if (!earlier.is_none() && are_alike(earlier, id) &&
        state[earlier].location_score == placement.location_score) {
      previous_[id.index()] = earlier;
      next_[earlier.index()] = id;
    }
    earlier = id;
  }
}

bool Twins::are_alike(InstanceId a, InstanceId b) const {
  return layout_.class_of[a.index()] == layout_.class_of[b.index()] &&
         moved_fields(cluster_[a]) == moved_fields(cluster_[b]) &&
         std::ranges::equal(cluster_[a].disks, cluster_[b].disks, is_same_disk);
}

bool Twins::has_earlier_twin(InstanceId id) const {
  const InstanceId earlier = previous_[id.index()];
  if (!earlier.is_none() && cluster_[state_[earlier].primary].is_offline) return true;
  const std::vector<InstanceId>& neighbours = state_[state_[id].primary].forth_primaries;
  // Twins also share their secondary, which is too rare to look for among many nodes.
  if (!state_[id].secondary.is_none() && 8 * neighbours.size() < layout_.targets.size())
    return false;
  return std::ranges::any_of(neighbours, [&](InstanceId other) {
    return other < id && layout_.class_of[other.index()] == layout_.class_of[id.index()] &&
           state_[other] == state_[id] && are_alike(other, id);
  });
}

}  // namespace ballast::ganeti::fast
