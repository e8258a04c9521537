// SPDX-License-Identifier: BSD-2-Clause
// How many nodes a cluster can do without.
#include <algorithm>
#include <cassert>
#include <numeric>
#include <tuple>
#include <utility>

#include "core/contains.hpp"
#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/failure_check.hpp"
#include "ganeti/allocate/local_disks.hpp"
#include "ganeti/allocate/what_if.hpp"
#include "ganeti/model/lookup.hpp"

namespace ballast::ganeti {
namespace {

class LeavingSearch {
 public:
  LeavingSearch(const Cluster& cluster, const State& state, const BalanceOptions& options)
      : cluster_(cluster), state_(state), options_(options) {
    options_.evacuation = true;
    stuck_ = nodes_that_cannot_be_emptied(cluster, state);
  }

  Leaving run(std::size_t count) {
    Leaving result;
    while (result.nodes.size() < count) {
      std::vector<KeptNode> kept;
      auto next = best_next(kept);
      if (!next) {
        result.kept = std::move(kept);
        break;
      }
      cluster_.nodes[next->node.index()].is_offline = true;
      state_ = std::move(after_);
      result.nodes.push_back(std::move(*next));
    }
    return result;
  }

 private:
  using Cost = std::tuple<std::int64_t, std::size_t, NodeId>;  ///< MiB copied, steps, node

  std::optional<LeavingNode> best_next(std::vector<KeptNode>& kept) {
    std::optional<LeavingNode> best;
    const auto key = [](const LeavingNode& one) {
      return std::tuple(one.copied_mib, one.steps.size(), one.node);
    };
    for (const Cost& least : least_costs()) {
      if (best && key(*best) < least) break;
      const NodeId node = std::get<NodeId>(least);
      State after;
      auto leaving = without(node, after, kept);
      if (!leaving || (best && !(key(*leaving) < key(*best)))) continue;
      best = std::move(leaving);
      after_ = std::move(after);
    }
    std::ranges::sort(kept, {}, &KeptNode::node);
    return best;
  }

  /// What emptying each online node costs at least, cheapest first. Every resident needs a step,
  /// and every mirrored one a copy of its disks.
  [[nodiscard]] std::vector<Cost> least_costs() const {
    std::vector<Cost> costs;
    for (const NodeId node : node_ids(cluster_)) costs.emplace_back(0, 0, node);
    for (const InstanceId id : instance_ids(cluster_)) {
      const Placement& at = state_[id];
      const std::int64_t mib =
          has_secondary(cluster_[id].disk_template) ? cluster_[id].disk_mib : 0;
      for (const NodeId node : {at.primary, at.secondary == at.primary ? NodeId() : at.secondary}) {
        if (node.is_none()) continue;
        std::get<0>(costs[node.index()]) += mib;
        ++std::get<1>(costs[node.index()]);
      }
    }
    std::erase_if(costs,
                  [&](const Cost& cost) { return cluster_[std::get<NodeId>(cost)].is_offline; });
    std::ranges::sort(costs);
    return costs;
  }

  [[nodiscard]] BalanceResult drained(const Part& part) const {
    if (!options_.non_redundant_moves) return balance(cluster_, state_, part, options_);
    BalanceResult last;
    BalanceResult best;
    search_leaving_room(
        cluster_, state_, part,
        [&](const Cluster& cluster, const State& state) {
          return (last = balance(cluster, state, part, options_)).state;
        },
        [&](State end) { best = {last.steps, std::move(end)}; });
    append_non_redundant_moves(cluster_, part, options_, best);
    return best;
  }

  /// Empties the node; the state afterwards, or why it stays.
  std::optional<LeavingNode> without(NodeId node, State& after, std::vector<KeptNode>& kept) {
    cluster_.nodes[node.index()].is_offline = true;
    const Part part = part_of(cluster_, state_, cluster_[node].group);
    BalanceResult moved = drained(part);
    const auto why = why_not(node, moved.state);
    cluster_.nodes[node.index()].is_offline = false;
    if (why) {
      kept.push_back(*why);
      kept.back().steps = std::move(moved.steps);
      return std::nullopt;
    }
    LeavingNode leaving{node, {}, 0};
    for (const BalanceStep& step : moved.steps)
      leaving.copied_mib += copied_mib(cluster_, step.instance, step.move);
    leaving.steps = std::move(moved.steps);
    after = std::move(moved.state);
    return leaving;
  }

  [[nodiscard]] std::optional<KeptNode> why_not(NodeId node, const State& after) const {
    for (const InstanceId id : instance_ids(cluster_)) {
      const Placement& at = after[id];
      if (at.primary == node || at.secondary == node)
        return KeptNode{node, KeptNode::Why::InstanceStays, id, NodeId()};
    }
    assert(cluster_[node].is_offline);
    for (const NodeId other : node_ids(cluster_)) {
      if (!cluster_[other].is_offline && after[other].fails_n1 && !state_[other].fails_n1)
        return KeptNode{node, KeptNode::Why::LosesN1, InstanceId(), other};
    }
    for (const NodeId other : nodes_that_cannot_be_emptied(cluster_, after)) {
      if (!cluster_[other].is_offline && !contains(stuck_, other))
        return KeptNode{node, KeptNode::Why::CannotBeEmptied, InstanceId(), other};
    }
    return std::nullopt;
  }

  Cluster cluster_;
  State state_;
  BalanceOptions options_;
  std::vector<NodeId> stuck_;  ///< could not be emptied from the first
  State after_;
};

}  // namespace

Leaving nodes_to_leave(const Cluster& cluster, const State& state, std::size_t count,
                       const BalanceOptions& options) {
  return LeavingSearch(cluster, state, options).run(count);
}

namespace {

/// For all groups together, in the unit of FailureSteps::work(). It takes a few seconds.
constexpr std::int64_t kMostWork = 120'000'000;

/// Depth first, with the largest set so far as the mark to beat.
class TogetherSearch {
 public:
  /// The search ends once `steps` has done `most_work` in total.
  TogetherSearch(const Cluster& cluster, const State& state, FailureSteps& steps,
                 std::size_t most_tries, std::int64_t most_work)
      : cluster_(cluster),
        state_(state),
        steps_(steps),
        tries_left_(most_tries),
        most_work_(most_work),
        depth_first_work_(std::midpoint(steps.work(), most_work)) {}

  DownTogether run(GroupId group, std::vector<NodeId> online) {
    const std::size_t count = online.size();
    nodes_ = std::move(online);
    std::erase_if(nodes_, [&](NodeId node) { return !try_set({node}); });
    // What touches few others is least in the way of the rest.
    std::stable_sort(nodes_.begin(), nodes_.end(),
                     [&](NodeId a, NodeId b) { return weight(a) < weight(b); });
    std::vector<NodeId> chosen;
    const bool is_done = extend(chosen, 0);
    if (!is_done && tries_left_ > 0) grow_in_blocks();
    std::sort(best_.begin(), best_.end());
    return {group, std::move(best_), count, is_done};
  }

 private:
  [[nodiscard]] std::size_t weight(NodeId node) const {
    return state_[node].primaries.size() + state_[node].secondaries.size();
  }

  /// Whether the set has the other node of one of this node's DRBD instances, which is then lost.
  [[nodiscard]] bool has_partner_in(NodeId node, const std::vector<NodeId>& set) const {
    const auto is_lost = [&](InstanceId id) {
      const Placement& at = state_[id];
      return has_secondary(cluster_[id].disk_template) &&
             contains(set, at.primary == node ? at.secondary : at.primary);
    };
    return std::ranges::any_of(state_[node].primaries, is_lost) ||
           std::ranges::any_of(state_[node].secondaries, is_lost);
  }

  bool is_harmless(std::vector<NodeId> nodes) {
    return keeps_all_running(cluster_, state_, {std::move(nodes), {}}, steps_);
  }

  bool try_set(const std::vector<NodeId>& nodes) {
    if (tries_left_ == 0) return false;
    --tries_left_;
    return (nodes.size() == 1 || !has_partner_in(nodes.back(), nodes)) && is_harmless(nodes);
  }

  /// False: the tries or the work ran out.
  bool extend(std::vector<NodeId>& chosen, std::size_t from) {
    if (chosen.size() > best_.size()) best_ = chosen;
    for (std::size_t i = from; i < nodes_.size(); ++i) {
      if (chosen.size() + (nodes_.size() - i) <= best_.size()) return true;
      if (!chosen.empty() && steps_.work() >= depth_first_work_) return false;
      chosen.push_back(nodes_[i]);
      const bool is_open = chosen.size() == 1 || try_set(chosen);
      const bool goes_on = tries_left_ > 0 && (!is_open || extend(chosen, i + 1));
      chosen.pop_back();
      if (!goes_on) return false;
    }
    return true;
  }

  /// In a large group, the work runs out long before single nodes add up to a good set. This adds
  /// twice as many nodes after a success, and half as many after a failure.
  void grow_in_blocks() {
    std::vector<NodeId> rest = nodes_;
    std::erase_if(rest, [&](NodeId node) { return contains(best_, node); });
    std::size_t block = std::max<std::size_t>(1, rest.size() / 2);
    for (std::size_t first = 0; first < rest.size() && steps_.work() < most_work_;) {
      std::vector<NodeId> set = best_;
      std::size_t end = first;
      for (; end < rest.size() && set.size() < best_.size() + block; ++end) {
        if (!has_partner_in(rest[end], set)) set.push_back(rest[end]);
      }
      const std::size_t added = set.size() - best_.size();
      const bool is_better = added > 0 && is_harmless(set);
      if (is_better) best_ = std::move(set);
      if (is_better || added <= 1) first = end;
      block = is_better ? 2 * added : std::max<std::size_t>(1, added / 2);
    }
  }

  const Cluster& cluster_;
  const State& state_;
  FailureSteps& steps_;
  std::size_t tries_left_;
  std::int64_t most_work_;
  std::int64_t depth_first_work_;
  std::vector<NodeId> nodes_;
  std::vector<NodeId> best_;
};

}  // namespace

std::vector<DownTogether> nodes_down_together(const Cluster& cluster, const State& state,
                                              std::size_t most_tries) {
  return nodes_down_together_within(cluster, state, most_tries, kMostWork);
}

std::vector<DownTogether> nodes_down_together_within(const Cluster& cluster, const State& state,
                                                     std::size_t most_tries,
                                                     std::int64_t most_work) {
  std::vector<DownTogether> all;
  FailureSteps steps(cluster, state);
  const std::vector<Part> parts = parts_of(cluster, state);
  auto nodes_left = std::ranges::count(cluster.nodes, false, &Node::is_offline);
  for (const Part& part : parts) {
    std::vector<NodeId> online = part.nodes;
    std::erase_if(online, [&](NodeId node) { return cluster[node].is_offline; });
    if (online.empty()) continue;
    const std::int64_t share = (most_work - steps.work()) * std::ssize(online) / nodes_left;
    nodes_left -= std::ssize(online);
    TogetherSearch search(cluster, state, steps, most_tries, steps.work() + share);
    all.push_back(search.run(part.group, std::move(online)));
  }
  return all;
}

}  // namespace ballast::ganeti
