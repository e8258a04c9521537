// SPDX-License-Identifier: BSD-2-Clause
// Which of the feasible nodes a pod gets.
//
// kube-scheduler scores the nodes and breaks ties at random, so its choice cannot be predicted. A
// strategy is one way to choose, and there are three kinds:
//
// - The plan itself spreads the pods as the scheduler prefers, and keeps a restarted pod on its
// node.
// - Whether the pods fit is tried with any feasible nodes, because other workloads come and go.
// - What the database survives is tried with the plausible nodes, whose scores are near the best.
//   These strategies favor the same zone or host again and again, which chance seldom does.
//
// The scheduler ignores names, so no strategy depends on them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "kube/node_filter.hpp"
#include "kube/scheduler.hpp"

namespace ballast::kube {

/// Orders the nodes and the zones by what they run at the start. Names only order equal ones.
struct NodeRanks {
  NodeRanks(const std::vector<Machine>& nodes, const std::vector<NodeLoad>& loads);

  std::vector<std::size_t> order;    ///< the indexes of the nodes
  std::vector<std::size_t> rank_of;  ///< the position of each node in `order`
  std::vector<std::size_t> zone_of;  ///< of each node, from 0
  std::size_t zones = 0;
};

/// Ranks the nodes for a run of pods, so that the filters usually need to check only a few nodes
/// for each pod. The arguments must outlive it.
class SpreadOrder {
 public:
  SpreadOrder(const std::vector<Machine>& nodes, const std::vector<NodeLoad>& loads,
              const NodeRanks& ties, const std::string& spread_key)
      : nodes_(nodes), loads_(loads), ties_(ties), spread_key_(spread_key) {}

  /// Prefers the domain and then the node with the fewest pods of `group`, and then the node with
  /// the most free capacity. Without a key, it weighs the pods of the zone and of the node as the
  /// default spreading does. None if no node is feasible.
  [[nodiscard]] std::optional<std::size_t> best(
      const std::string& group, const std::function<bool(std::size_t)>& is_feasible);
  /// Must be called after each change of a node's load.
  void update(std::size_t node);

 private:
  struct Rank {
    std::int64_t pods;
    std::int64_t free_memory;
    std::int64_t free_cpu;
    std::size_t tie;
    std::size_t node;

    friend bool operator<(const Rank& a, const Rank& b) {
      return std::tie(a.pods, b.free_memory, b.free_cpu, a.tie) <
             std::tie(b.pods, a.free_memory, a.free_cpu, b.tie);
    }
  };

  [[nodiscard]] Rank rank_of(std::size_t node) const;
  void rank_all();

  const std::vector<Machine>& nodes_;
  const std::vector<NodeLoad>& loads_;
  const NodeRanks& ties_;
  const std::string& spread_key_;
  std::string group_;
  std::vector<Rank> ranks_;  ///< empty until the first call of best()
  bool is_sorted_ = false;   ///< then the best rank is the first
  std::vector<std::size_t> domain_of_;
  std::vector<std::int64_t> pods_by_domain_;
};

inline constexpr std::uint64_t kSpreadGroup = 0;
inline constexpr std::uint64_t kLeastAllocated = 1;
/// The strategies above this one, and below the next, choose at random.
inline constexpr std::uint64_t kMostAllocated = 2;
inline constexpr std::uint64_t kFirstPlausible = 1000;
/// The first of these crowds the hosts. Six more try each order of three zones, and the rest choose
/// at random.
inline constexpr std::uint64_t kPlausibleStrategies = 12;

/// What ties a pod to the place where it ran.
struct PodTies {
  std::optional<std::size_t> bound{};      ///< the node of its local volume
  std::optional<std::size_t> preferred{};  ///< PodRules::node
  std::optional<std::size_t> former{};     ///< none for a new pod
  bool has_unseen_volume = false;          ///< no input says which nodes can mount it
  bool is_added = false;                   ///< by this plan
};

/// Picks a node for each pod of one change, by one strategy. The filters cost much more than the
/// scores, so only a node that could win is filtered. The arguments must outlive it.
class NodeChooser {
 public:
  NodeChooser(const std::vector<Machine>& nodes, const std::vector<NodeLoad>& loads,
              const NodeRanks& ranks, const SchedulingPolicy& policy, std::uint64_t strategy,
              std::uint64_t seed)
      : nodes_(nodes),
        loads_(loads),
        ranks_(ranks),
        policy_(policy),
        strategy_(strategy),
        random_(seed),
        order_(nodes, loads, ranks, policy.spread_key) {}

  /// None if no node is feasible.
  [[nodiscard]] std::optional<std::size_t> choose(const PodRules& pod, const NodeFilter& filter,
                                                  const PodTies& ties);
  void load_changed(std::size_t node) { order_.update(node); }

 private:
  [[nodiscard]] std::optional<std::size_t> best(
      const PodRules& pod, std::optional<std::size_t> former,
      const std::function<bool(std::size_t)>& is_feasible);
  [[nodiscard]] std::optional<std::size_t> plausible(const PodRules& pod, const NodeFilter& filter,
                                                     const PodTies& ties,
                                                     std::vector<std::size_t> feasible);

  const std::vector<Machine>& nodes_;
  const std::vector<NodeLoad>& loads_;
  const NodeRanks& ranks_;
  const SchedulingPolicy& policy_;
  std::uint64_t strategy_;
  std::mt19937_64 random_;
  SpreadOrder order_;
};

}  // namespace ballast::kube
