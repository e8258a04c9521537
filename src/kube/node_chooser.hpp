// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <random>
#include <vector>

#include "node_filter.hpp"
#include "spread_order.hpp"

namespace ballast::kube {

// kube-scheduler scores the feasible nodes and breaks ties at random, so its choice cannot be
// predicted. A strategy is one way to choose. Numbers above these seed a random choice.
inline constexpr std::uint64_t kSpreadGroup = 0;
inline constexpr std::uint64_t kLeastAllocated = 1;
inline constexpr std::uint64_t kMostAllocated = 2;

/// Picks a node for each pod of one change, by one strategy. The filters cost much more than the
/// scores, so only a node that could win is filtered. The arguments must outlive it.
class NodeChooser {
 public:
  NodeChooser(const std::vector<Machine>& nodes, const std::vector<NodeLoad>& loads,
              const SchedulingPolicy& policy, std::uint64_t strategy, std::uint64_t seed)
      : nodes_(nodes),
        loads_(loads),
        policy_(policy),
        strategy_(strategy),
        random_(seed),
        order_(nodes, loads, policy.spread_key) {}

  /// `bound` is the node of the pod's local volume, and `former` the node on which it last ran.
  /// None if no node is feasible.
  [[nodiscard]] std::optional<std::size_t> choose(const PodRules& pod, const NodeFilter& filter,
                                                  std::optional<std::size_t> bound,
                                                  std::optional<std::size_t> former);
  void load_changed(std::size_t node) { order_.update(node); }

 private:
  [[nodiscard]] std::optional<std::size_t> best(
      const PodRules& pod, std::optional<std::size_t> former,
      const std::function<bool(std::size_t)>& is_feasible);

  const std::vector<Machine>& nodes_;
  const std::vector<NodeLoad>& loads_;
  const SchedulingPolicy& policy_;
  std::uint64_t strategy_;
  std::mt19937_64 random_;
  SpreadOrder order_;
};

}  // namespace ballast::kube
