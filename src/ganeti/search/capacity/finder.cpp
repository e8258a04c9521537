// SPDX-License-Identifier: BSD-2-Clause
#include "finder.hpp"

#include <algorithm>

#include "ballast/ganeti/model/ids_of.hpp"
#include "ballast/ganeti/moves/node_ops.hpp"

namespace ballast::ganeti::alloc {

CapacityFinder::CapacityFinder(const Cluster& cluster, const State& state,
                               std::span<const CapacityCandidate> candidates)
    : cluster_(cluster),
      state_(state),
      candidates_(candidates),
      sheet_(cluster, state, whole_part(cluster).nodes),
      classes_(cluster, state, sheet_.columns(), candidates),
      is_pair_(!candidates.empty() && !candidates.front().secondaries.empty()),
      has_negative_memory_(std::ranges::any_of(
          cluster.instances, [](const Instance& one) { return one.memory_mib < 0; })) {
  for (const CapacityCandidate& candidate : candidates)
    has_location_tags_ = has_location_tags_ || !cluster[candidate.primary].location_tags.empty();
}

void CapacityFinder::update(NodeId node) {
  classes_.update(node);
  sheet_.update(node);
  running_.reset();
}

void CapacityFinder::update_all() {
  for (const NodeId node : node_ids(cluster_)) update(node);
}

void CapacityFinder::set_wanted(const Wanted& wanted) {
  wanted_ = &wanted;
  classes_.set_wanted(wanted);
  if (!candidates_.empty() && wanted.of(cluster_[candidates_.front().primary].group).memory_mib < 0)
    has_negative_memory_ = true;
}

const Running& CapacityFinder::running() {
  if (!running_) running_ = sheet_.running();
  return *running_;
}

/// A new instance on shared storage changes every node, and sums of values that are no numbers say
/// nothing.
bool CapacityFinder::is_usable() {
  if (candidates_.empty()) return true;
  const Instance& instance = wanted_->of(cluster_[candidates_.front().primary].group);
  const bool is_shared = cluster_.has_storage &&
                         mirroring_of(instance.disk_template) == Mirroring::External &&
                         !instance.disks.front().unit.is_none();
  return running().is_finite() && !is_shared;
}

Attempt CapacityFinder::attempt(bool with_failures) {
  found_infinite_ = !is_usable();
  Attempt found;
  if (!found_infinite_)
    found = is_pair_ ? attempt_pair(with_failures) : attempt_single(with_failures);
  return found_infinite_ ? place_one_by_one(cluster_, state_, *wanted_, candidates_, {}) : found;
}

}  // namespace ballast::ganeti::alloc
