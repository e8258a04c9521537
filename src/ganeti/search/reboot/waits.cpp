// SPDX-License-Identifier: BSD-2-Clause
#include "waits.hpp"

#include <algorithm>

#include "set_places.hpp"
#include "words.hpp"

namespace ballast::ganeti {

std::set<InstanceId> mirrors_on(const Cluster& cluster, const State& state,
                                const std::vector<NodeId>& nodes) {
  std::set<InstanceId> mirrors;
  for (const NodeId node : nodes) {
    for (const auto* held : {&state[node].primaries, &state[node].secondaries}) {
      for (const InstanceId i : *held) {
        const Placement& place = state[i];
        if (has_secondary(cluster[i].disk_template) && !place.secondary.is_none() &&
            !cluster[place.primary].is_offline && !cluster[place.secondary].is_offline)
          mirrors.insert(i);
      }
    }
  }
  return mirrors;
}

void RebootOrder::add(plan::Step& step, const State& state, NodeId node,
                      const std::vector<NodeId>& group) {
  const auto wait_once = [&](NodeId other, std::string why) {
    const auto earlier = steps_.find(other);
    if (earlier == steps_.end()) return;
    const int n = earlier->second;
    if (std::ranges::none_of(step.waits_for, [n](const plan::Wait& one) { return one.step == n; }))
      step.waits_for.push_back(wait_for(n, std::move(why)));
  };
  for (const NodeId other : mirror_partners(cluster_, state, node))
    wait_once(other, cluster_[other].name + " is up again");
  if (node == group.back()) {
    for (const NodeId other : group) wait_once(other, "it belongs to the same group");
  }
  steps_[node] = step.n;
}

void RebootOrder::close(std::vector<plan::Step>& steps, const std::vector<NodeId>& group) {
  const int last = steps.back().n;
  for (const NodeId node : group) {
    int& n = steps_.at(node);
    for (plan::Unprotected& mirror : steps[static_cast<std::size_t>(n) - 1].unprotected)
      mirror.until_step = last;
    n = last;
  }
}

}  // namespace ballast::ganeti
