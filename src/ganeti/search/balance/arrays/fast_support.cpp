// SPDX-License-Identifier: BSD-2-Clause
#include "fast_support.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "ballast/ganeti/score/node_values.hpp"
#include "ballast/ganeti/search/balance/candidates.hpp"

namespace ballast::ganeti::fast {

namespace {

constexpr double kLargestInteger = 1e12;  // sums of a million of them stay exact in a double
constexpr double kLargestValue = 1e9;

bool is_in_range(double value, double low, double high) {
  return value >= low && value <= high;
}  // false for NaN

bool is_in_range(std::int64_t value) {
  return is_in_range(static_cast<double>(value), 0, kLargestInteger);
}

bool is_ordinary_node(const Cluster& cluster, NodeId id, const NodeState& state) {
  const Node& node = cluster[id];
  for (const std::int64_t figure :
       {state.inst_mem, state.lost_mem, state.free_disk, state.used_cpu, state.reserved_mem,
        state.forth_free_mem, state.forth_free_disk, state.forth_used_cpu, node.node_mem,
        state.free_spindles, state.forth_free_spindles, node.total_spindles}) {
    if (!is_in_range(static_cast<double>(figure), -kLargestInteger, kLargestInteger)) return false;
  }
  if (node.is_offline) return true;
  if (!is_in_range(node.total_mem, 1e-3, kLargestInteger) ||
      !is_in_range(node.total_cpu, 1e-3, kLargestInteger) ||
      !is_in_range(node.cpu_speed, 1e-3, kLargestInteger) ||
      !is_in_range(node.high_spindles, 1e-3, kLargestInteger) ||
      !is_in_range(node.total_disk, 0, kLargestInteger) || std::isnan(node.vcpu_ratio)) {
    return false;
  }
  if (node.total_disk > 0 && node.total_disk < 1e-3) return false;
  const auto values = node_values(node, state);
  return std::all_of(values.begin(), values.end(),
                     [](double v) { return is_in_range(v, -kLargestValue, kLargestValue); });
}

bool is_ordinary_instance(const Instance& instance) {
  const Load& load = instance.load;
  for (const double figure : {load.cpu, load.mem, load.disk, load.net}) {
    if (!is_in_range(figure, 0, kLargestValue)) return false;
  }
  for (const Disk& disk : instance.disks) {
    if (!is_in_range(disk.taken_mib) || !is_in_range(disk.spindles.value_or(0))) return false;
  }
  return is_in_range(instance.memory_mib) && is_in_range(instance.disk_mib) &&
         is_in_range(instance.vcpus) && is_in_range(instance.spindle_use);
}

}  // namespace

std::optional<std::string> first_unsupported(const Cluster& cluster, const State& state,
                                             const Part& part) {
  for (const NodeId node : part.nodes) {
    if (!is_ordinary_node(cluster, node, state[node]))
      return fmt::format("node {} has a zero, negative or huge capacity", cluster[node].name);
  }
  const std::vector<NodeId> targets = target_nodes(cluster, part);
  for (const NodeId node : targets) {
    const Node& first = cluster[targets.front()];
    if (cluster[node].has_exclusive_storage != first.has_exclusive_storage) {
      return fmt::format("only one of the nodes {} and {} has exclusive storage", first.name,
                         cluster[node].name);
    }
  }
  for (const InstanceId id : part.instances) {
    const Instance& instance = cluster[id];
    if (!is_ordinary_instance(instance))
      return fmt::format("instance {} has a negative or huge size or load", instance.name);
    // A node that is both primary and secondary is written twice by a move: see move.cpp.
    if ((has_secondary(instance.disk_template) && state[id].secondary.is_none()) ||
        state[id].primary == state[id].secondary)
      return fmt::format("instance {} has no separate secondary node", instance.name);
  }
  for (const PlacementRule& rule : cluster.rules.list) {
    if (rule.price && !is_in_range(*rule.price, 0, kLargestInteger))
      return fmt::format("{} has a negative or huge penalty", rule.name);
  }
  return std::nullopt;
}

bool is_ordinary(const Cluster& cluster, const State& state, const Part& part) {
  return !first_unsupported(cluster, state, part);
}

bool has_excess_space(const NodeState& node) {
  return std::ranges::any_of(node.capacities, [](const Capacity& capacity) {
    return capacity.excess_mib != 0 || capacity.forth_excess_mib != 0;
  });
}

}  // namespace ballast::ganeti::fast
