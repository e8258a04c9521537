// SPDX-License-Identifier: BSD-2-Clause
// The model of kube-scheduler.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "ballast/kube/scheduler.hpp"
#include "kube/node_filter.hpp"

namespace ballast::kube {

/// Ranks the nodes for a run of pods, so that the filters usually need to check only a few nodes
/// for each pod. The arguments must outlive it.
class SpreadOrder {
 public:
  SpreadOrder(const std::vector<Machine>& nodes, const std::vector<NodeLoad>& loads,
              const std::string& spread_key)
      : nodes_(nodes), loads_(loads), spread_key_(spread_key) {}

  /// Prefers the domain and then the node with the fewest pods of `group`, and then the node with
  /// the most free capacity. None if no node is feasible.
  [[nodiscard]] std::optional<std::size_t> best(
      const std::string& group, const std::function<bool(std::size_t)>& is_feasible);
  /// Must be called after each change of a node's load.
  void update(std::size_t node);

 private:
  struct Rank {
    std::int64_t pods;
    std::int64_t free_memory;
    std::int64_t free_cpu;
    std::string_view name;
    std::size_t node;

    friend bool operator<(const Rank& a, const Rank& b) {
      return std::tie(a.pods, b.free_memory, b.free_cpu, a.name, a.node) <
             std::tie(b.pods, a.free_memory, a.free_cpu, b.name, b.node);
    }
  };

  [[nodiscard]] Rank rank_of(std::size_t node) const;
  void rank_all();

  const std::vector<Machine>& nodes_;
  const std::vector<NodeLoad>& loads_;
  const std::string& spread_key_;
  std::string group_;
  std::vector<Rank> ranks_;  ///< empty until the first call of best()
  bool is_sorted_ = false;   ///< then the best rank is the first
  std::vector<std::size_t> domain_of_;
  std::vector<std::int64_t> pods_by_domain_;
};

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
