// SPDX-License-Identifier: BSD-2-Clause
// Proves, without making the plan, that a lightly loaded node group can do without some nodes. The
// greedy search ends with the instances spread evenly by number, so it suffices that every node
// could hold its share of the largest ones. See docs/internals/screens.md, section 12.
#pragma once

#include <array>
#include <vector>

#include "ganeti/balance/limits.hpp"
#include "ganeti/model/cluster.hpp"

namespace ballast::ganeti {

class FitProof {
 public:
  FitProof(const Cluster& cluster, const State& state, const Part& part, bool keeps_takeovers);

  /// True only if the greedy search ends with empty offline nodes, and every online node then still
  /// takes `spare`. With `keeps_takeovers`, the group also survives the failure of any node, during
  /// and after the moves. `switched` is the cluster with more nodes offline, none of which may hold
  /// an instance that cannot migrate live.
  [[nodiscard]] bool leaves_room(const Cluster& switched, const Instance& spare) const;
  /// The nodes without their instances. Precondition: leaves_room() was true.
  [[nodiscard]] const State& emptied() const { return emptied_; }

 private:
  /// The sum of the `count` largest demands.
  [[nodiscard]] double largest(std::size_t resource, std::ptrdiff_t count) const;

  const Part& part_;
  bool keeps_takeovers_;
  State emptied_;  ///< without nodes if the proof does not apply to this group
  /// By resource: the demands of the instances that are not exempt, descending.
  std::array<std::vector<double>, limits::ResourceCount> demands_;
  std::ptrdiff_t most_held_ = 0;  ///< instances on one node that cannot migrate live
  double load_weight_ = 0;        ///< of the metrics that count instances
  double largest_change_ = 0;  ///< of one node by one move: the weighted sum over the other metrics
};

}  // namespace ballast::ganeti
