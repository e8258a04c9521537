// SPDX-License-Identifier: BSD-2-Clause
// What the operations on primaries and on secondaries share.
#pragma once

#include <algorithm>
#include <vector>

#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/model/tags.hpp"

namespace ballast::ganeti {

/// A node that is merely drained, or offline through -O, still reports its memory.
inline bool is_down(const Node& node) {
  return node.has_crashed || (node.is_offline && !node.is_drained && node.total_mem <= 0);
}

inline void push_front(std::vector<InstanceId>& list, InstanceId id) {
  list.insert(list.begin(), id);
}

inline void erase_first(std::vector<InstanceId>& list, InstanceId id) {
  const auto found = std::find(list.begin(), list.end(), id);
  if (found != list.end()) list.erase(found);
}

/// Spindle load after adding (`sign` +1) or removing (-1) the instance.
inline double spindle_load(const Node& node, double load, const Instance& instance, int sign) {
  if (node.has_exclusive_storage) return 0;
  if (!uses_local_disk(instance.disk_template)) return load;
  return load + static_cast<double>(sign * instance.spindle_use);
}

/// Free spindles after giving them back (`sign` +1) or taking them (-1).
inline std::int64_t spindles_left(const Node& node, std::int64_t free, const Instance& instance,
                                  int sign) {
  if (!node.has_exclusive_storage) return 0;
  const std::optional<std::int64_t> spindles = instance.disk_spindles();
  if (!spindles) return sign < 0 ? -1 : free;
  return free + sign * *spindles;
}

/// What checks need of the node as it was without the instance.
struct Before {
  explicit Before(const NodeState& state)
      : fails_n1(state.fails_n1),
        free_spindles(state.free_spindles),
        forth_free_spindles(state.forth_free_spindles) {}
  bool fails_n1;
  std::int64_t free_spindles;
  std::int64_t forth_free_spindles;
};

/// The checks of add_secondary that come before the reference looks at the old secondary: template
/// and room for the disks.
MaybeRefusal check_secondary_disk_first(const Cluster& cluster, NodeId node, const NodeState& state,
                                        const InstanceRef& instance);

/// The disk limits of a node with the instance, in either role. `IsForth` selects the values that
/// include forthcoming instances. The space is taken from the storage units here.
template <bool IsForth>
MaybeRefusal check_disks(const Cluster& cluster, NodeId id, NodeState& after,
                         const InstanceRef& ref, const Before& before, bool force,
                         bool ignore_disks = false) {
  const Node& node = cluster[id];
  const Instance& instance = *ref.instance;
  const FreeFigure& figure = IsForth ? kShadowFigure : kRealFigure;
  if (cluster.has_storage) {
    if (ignore_disks) {
      take_units(node, after, ref, figure);
    } else if (auto no = fit_units(node, id, after, ref, figure)) {
      return no;
    }
    if (auto no = force ? std::nullopt : check_taken_units(node, id, after, ref, figure)) return no;
  }
  if (!uses_local_disk(instance.disk_template)) return std::nullopt;
  const std::int64_t free_mib = IsForth ? after.forth_free_disk : after.free_disk;
  if (!cluster.has_storage && !ignore_disks && free_mib <= 0) {
    return refusal(FailReason::Disk, IsForth ? Rule::ForthcomingDisk : Rule::DiskFree, id,
                   instance.disk_mib, free_mib + instance.disk_mib);
  }
  if (!cluster.has_storage && !force && free_mib < node.low_disk) {
    return refusal(FailReason::Disk, IsForth ? Rule::ForthcomingDiskLowWater : Rule::DiskLowWater,
                   id, node.low_disk, free_mib);
  }
  if (node.has_exclusive_storage &&
      (IsForth ? after.forth_free_spindles : after.free_spindles) < 0) {
    // Wanted is -1 if the instance's spindles are not known.
    return refusal(FailReason::Spindles, IsForth ? Rule::ForthcomingSpindles : Rule::Spindles, id,
                   instance.disk_spindles().value_or(-1),
                   IsForth ? before.forth_free_spindles : before.free_spindles);
  }
  const double spindle_use = IsForth ? after.forth_inst_spindles : after.inst_spindles;
  if (force || !(spindle_use > node.high_spindles)) return std::nullopt;
  return refusal(FailReason::Disk, IsForth ? Rule::ForthcomingSpindleRatio : Rule::SpindleRatio, id,
                 spindle_use, node.high_spindles);
}

}  // namespace ballast::ganeti
