// SPDX-License-Identifier: BSD-2-Clause
// Iterated greedy colouring (Culberson), then branch and bound, then waves of equal size.
#include "operators/plan/grouping.hpp"

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <map>
#include <numeric>
#include <random>
#include <unordered_map>

#include "core/collect.hpp"

namespace ballast::operators {
namespace {

/// A remembered result costs one unit, and a new one as many as its constraint has nodes.
constexpr std::int64_t kWorkPerNode = 4000;
constexpr int kGreedyRounds = 40;
/// Without work left, a node tries only so many of the latest waves.
constexpr std::size_t kLatestWaves = 8;
/// Branch and bound recurses once for each node, and never finishes with more.
constexpr std::size_t kMostExactNodes = 200;

class WaveSearch {
 public:
  WaveSearch(std::size_t count, const std::vector<WaveConstraint>& constraints, std::size_t most)
      : constraints_(constraints), most_(most), of_node_(count), results_(constraints.size()) {
    for (std::size_t i = 0; i < constraints.size(); ++i) {
      for (const std::size_t node : constraints[i].nodes) of_node_.at(node).push_back(i);
    }
    for (std::size_t node = 0; node < count; ++node) keys_.push_back(random_());
  }

  Grouping run() {
    NodeGroup order(of_node_.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::stable_sort(order, std::greater(), [&](std::size_t node) {
      return sum_of(of_node_[node], [&](std::size_t i) { return constraints_[i].nodes.size(); });
    });
    refill();
    best_ = first_fit(order);
    for (int round = 0; round < kGreedyRounds && work_ > 0 && !is_at_bound(); ++round) {
      if (Bins next = first_fit(by_waves(round)); next.size() <= best_.size())
        best_ = std::move(next);
    }
    refill();
    Bins open;
    const bool is_fewest =
        is_at_bound() || (order.size() <= kMostExactNodes && branch(order, 0, open));
    refill();
    even_out();
    Grouping result{mapped(best_, &Bin::nodes), is_fewest};
    for (NodeGroup& wave : result.waves) std::ranges::sort(wave);
    std::ranges::sort(result.waves);
    assert(sum_of(result.waves, std::ranges::size) == order.size());
    return result;
  }

 private:
  /// The nodes that a wave has of one constraint, and their Zobrist hash.
  struct Share {
    NodeGroup nodes;
    std::uint64_t key = 0;
  };
  struct Bin {
    NodeGroup nodes;
    std::map<std::size_t, Share> shares;
  };
  using Bins = std::vector<Bin>;

  void refill() { work_ = kWorkPerNode * std::ssize(of_node_); }

  [[nodiscard]] bool is_at_bound() const { return (best_.size() - 1) * most_ < of_node_.size(); }

  static void toggle_in(NodeGroup& nodes, std::size_t node) {
    if (std::erase(nodes, node) == 0) nodes.push_back(node);
  }

  /// Adds the node, or removes it if the wave has it.
  void toggle(Bin& bin, std::size_t node) const {
    toggle_in(bin.nodes, node);
    for (const std::size_t i : of_node_[node]) {
      toggle_in(bin.shares[i].nodes, node);
      bin.shares[i].key ^= keys_[node];
    }
  }

  /// A removal needs a check too: a database copies data if only a part of a data hall is down.
  bool may_toggle(const Bin& bin, std::size_t node) {
    return std::ranges::all_of(of_node_[node], [&](std::size_t i) {
      --work_;
      const auto share = bin.shares.find(i);
      if (share == bin.shares.end()) return true;
      const auto result = results_[i].try_emplace(share->second.key ^ keys_[node]);
      if (result.second) {
        NodeGroup nodes = share->second.nodes;
        toggle_in(nodes, node);
        work_ -= std::ssize(constraints_[i].nodes);
        result.first->second = nodes.size() < 2 || constraints_[i].admits(nodes);
      }
      return result.first->second;
    });
  }

  bool fits(const Bin& bin, std::size_t node) {
    return bin.nodes.size() < most_ && may_toggle(bin, node);
  }

  Bins first_fit(const NodeGroup& order) {
    Bins bins;
    for (const std::size_t node : order) {
      std::size_t i = work_ > 0 ? 0 : bins.size() - std::min(bins.size(), kLatestWaves);
      while (i < bins.size() && !fits(bins[i], node)) ++i;
      toggle(i < bins.size() ? bins[i] : bins.emplace_back(), node);
    }
    return bins;
  }

  /// First fit needs no more waves than before if the nodes of each wave stay together.
  NodeGroup by_waves(int round) {
    auto waves = mapped(best_, &Bin::nodes);
    std::ranges::reverse(waves);
    // The result of std::shuffle depends on the standard library.
    for (std::size_t i = waves.size(); i > 1 && round % 2 == 1; --i)
      std::swap(waves[i - 1], waves[random_() % i]);
    NodeGroup order;
    for (const NodeGroup& wave : waves) append_all(order, wave);
    return order;
  }

  /// Places the nodes from `next` on in all ways that could beat the best result. Returns false if
  /// the work runs out.
  bool branch(const NodeGroup& order, std::size_t next, Bins& bins) {
    if (next == order.size()) best_ = bins;
    for (std::size_t i = 0;
         i <= bins.size() && std::max(i + 1, bins.size()) < best_.size() && !is_at_bound(); ++i) {
      if (--work_ < 0) return false;
      if (i == bins.size()) bins.emplace_back();
      if (!fits(bins[i], order[next])) continue;
      toggle(bins[i], order[next]);
      if (!branch(order, next + 1, bins)) return false;
      toggle(bins[i], order[next]);
      if (bins.back().nodes.empty()) bins.pop_back();
    }
    return true;
  }

  /// First fit puts all nodes without a database into one wave, which leaves the other workloads
  /// no place to go.
  void even_out() {
    for (Bin& source : best_) {
      for (const std::size_t node : NodeGroup(source.nodes.rbegin(), source.nodes.rend())) {
        if (work_ < 0 && !of_node_[node].empty()) continue;
        Bin* target = nullptr;
        for (Bin& other : best_) {
          const std::size_t limit =
              target == nullptr ? source.nodes.size() - 1 : target->nodes.size();
          if (other.nodes.size() < limit && fits(other, node)) target = &other;
        }
        if (target == nullptr || !may_toggle(source, node)) continue;
        toggle(source, node);
        toggle(*target, node);
      }
    }
  }

  const std::vector<WaveConstraint>& constraints_;
  std::size_t most_;
  std::vector<std::vector<std::size_t>> of_node_;  ///< the constraints of each node
  std::vector<std::unordered_map<std::uint64_t, bool>> results_;
  std::mt19937_64 random_{of_node_.size()};
  std::vector<std::uint64_t> keys_;
  std::int64_t work_ = 0;
  Bins best_;
};

}  // namespace

Grouping group_nodes(std::size_t count, const std::vector<WaveConstraint>& constraints,
                     std::size_t most) {
  assert(most > 0);
  if (count == 0) return {{}, true};
  return WaveSearch(count, constraints, std::min(most, count)).run();
}

}  // namespace ballast::operators
