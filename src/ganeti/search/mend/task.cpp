// SPDX-License-Identifier: BSD-2-Clause
#include "task.hpp"

#include <limits>

#include "ballast/ganeti/rules/prices.hpp"

namespace ballast::ganeti {

Deficit MendTask::total(const State& state) const {
  Deficit sum = goal.of_whole(state);
  for (const NodeId node : part.nodes) sum += goal.of_node(node, state[node]);
  return sum;
}

std::optional<Deficit> MendTask::change(const State& state, InstanceId id,
                                        const MoveEffect& effect) const {
  // What an instance has to do with others can only be told of all of them together.
  Deficit sum =
      goal.of_instance(id, state, effect.placement) - goal.of_instance(id, state, state[id]);
  for (const MoveEffect::Changed& changed : changed_nodes(effect)) {
    const Deficit before = goal.of_node(changed.node, state[changed.node]);
    const Deficit now = goal.of_node(changed.node, changed.state);
    if (is_less(before, now)) return std::nullopt;
    sum += now - before;
  }
  return sum;
}

double MendTask::price(const State& state, InstanceId id, const MoveEffect& effect) const {
  if (cluster[id].rules.empty()) return 0;
  return price_change(cluster, {id, &cluster[id], state[id], effect.placement}, view_of(state));
}

std::size_t MendTask::steps_left(std::size_t made) const {
  if (options.max_length < 0) return std::numeric_limits<std::size_t>::max();
  return static_cast<std::size_t>(options.max_length) - made;
}

}  // namespace ballast::ganeti
