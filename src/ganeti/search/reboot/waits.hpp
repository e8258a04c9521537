// SPDX-License-Identifier: BSD-2-Clause
// What reboot steps wait for, and which DRBD mirrors they interrupt.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "ballast/ganeti/model/cluster.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti {

/// The DRBD instances with a disk on one of the nodes. A mirror to an offline node is left out,
/// because it never catches up and a wait for it could only time out.
std::set<InstanceId> mirrors_on(const Cluster& cluster, const State& state,
                                const std::vector<NodeId>& nodes);

/// Remembers, for each rebooted node, the step after which it can be used again. Only the last
/// reboot step of a group waits for the nodes and their mirrors, so that is the step for all of
/// them.
class RebootOrder {
 public:
  explicit RebootOrder(const Cluster& cluster) : cluster_(cluster) {}

  /// Makes the reboot of `node` wait for the nodes that share a DRBD instance with it and rebooted
  /// before. The last reboot of a `group` also waits until the others have been requested.
  void add(plan::Step& step, const State& state, NodeId node, const std::vector<NodeId>& group);
  /// `steps` ends with the last reboot of the group.
  void close(std::vector<plan::Step>& steps, const std::vector<NodeId>& group);
  [[nodiscard]] int step_of(NodeId node) const { return steps_.at(node); }

 private:
  const Cluster& cluster_;
  std::map<NodeId, int> steps_;
};

}  // namespace ballast::ganeti
