// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/mend/left.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "ballast/ganeti/search/balance/sampled_moves.hpp"
#include "ballast/ganeti/words/refusal_text.hpp"
#include "task.hpp"

namespace ballast::ganeti {
namespace {

class LeftFinder {
 public:
  LeftFinder(const Cluster& cluster, const State& state, const Part& part,
             const BalanceOptions& options, const Goal& goal)
      : cluster_(cluster),
        state_(state),
        part_(part),
        options_(options),
        goal_(goal),
        targets_(roomiest_first(cluster, state, part)) {
    constexpr std::size_t kMostAsked = 48;  // fuller nodes have no better reasons
    targets_.resize(std::min(targets_.size(), kMostAsked));
    std::ranges::sort(targets_);
  }

  std::vector<LeftOver> run() {
    for (const NodeId node : part_.nodes) {
      if (goal_.of_node(node, state_[node]).count > 0) add_node(node);
    }
    for (const InstanceId id : part_.instances) {
      if (goal_.of_instance(id, state_, state_[id]).count == 0) continue;
      const Why reason = why(id);
      left_.push_back(
          {state_[id].primary, id,
           fmt::format("{} on {} ({}): {}", cluster_[id].alias, cluster_[state_[id].primary].alias,
                       goal_.complaint(id, state_), reason.text),
           reason.refusal});
    }
    return std::move(left_);
  }

 private:
  struct Why {
    std::string text;
    MaybeRefusal refusal;
  };

  void add_node(NodeId node) {
    const std::string what = goal_.describe(node, state_[node]);
    std::vector<InstanceId> here;
    for (const InstanceId id : part_.instances) {
      if (state_[id].primary == node || state_[id].secondary == node) here.push_back(id);
    }
    if (here.empty()) {
      left_.push_back({node, {}, what + ": no instance of this group is on the node", {}});
      return;
    }
    if (cluster_[node].is_offline) {  // each of them is to leave it
      for (const InstanceId id : here) {
        const Why reason = why(id);
        left_.push_back({node, id, fmt::format("{}: {} {}", what, cluster_[id].alias, reason.text),
                         reason.refusal});
      }
      return;
    }
    // Those that cannot move at all say least; of the others the smallest comes nearest.
    auto nearest = std::ranges::find_if(here, [&](InstanceId id) { return is_cut_off(id); });
    if (nearest == here.end())
      nearest = std::ranges::min_element(here, {}, [&](InstanceId id) {
        const bool is_still = !is_considered(cluster_, state_, options_, id);
        return std::pair(is_still, cluster_[id].memory_mib);
      });
    const Why reason = why(*nearest);
    left_.push_back({node,
                     {},
                     fmt::format("{}: {} {}", what, cluster_[*nearest].alias, reason.text),
                     reason.refusal});
  }

  /// Whether a move of it would help, had the plan not ended.
  [[nodiscard]] bool is_cut_off(InstanceId id) const {
    if (options_.max_length < 0) return false;
    const MendTask task{cluster_, part_, options_, goal_};
    bool helps = false;
    const auto look_at = [&](Move, const MoveEffect& effect) {
      const auto change = task.change(state_, id, effect);
      helps = helps || (change && is_less(*change, {}));
      return helps;
    };
    sample_moves(cluster_, state_, options_, id, {targets_, 1, look_at});
    return helps;
  }

  /// Which rule refuses most of the instance's moves; of equals the first.
  [[nodiscard]] Why why(InstanceId id) const {
    if (!is_considered(cluster_, state_, options_, id)) {
      const bool has_copies = mirroring_of(cluster_[id].disk_template) != Mirroring::None;
      return {has_copies ? "is excluded from moves" : "is not mirrored and cannot be moved", {}};
    }
    if (is_cut_off(id)) return {"could move, but the plan has reached its limits", {}};
    std::map<Rule, int> counts;
    std::map<Rule, Refusal> first;
    bool is_possible = false;
    const auto look_at = [&](Move move) {
      const auto effect = evaluate(cluster_, state_, id, move, options_.ignore_soft_errors);
      if (effect) {
        is_possible = true;
        return;
      }
      ++counts[effect.error().rule];
      first.try_emplace(effect.error().rule, effect.error());
    };
    for_each_move(move_kinds(cluster_, state_, options_, id), state_[id], targets_, look_at);
    if (counts.empty())
      return {is_possible ? "could move, but that would not help" : "has no node to move to", {}};
    const auto most =
        std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; });
    const Refusal& refusal = first.at(most->first);
    return {"cannot move: " + refusal_text(cluster_, state_, cluster_[id], refusal) +
                (is_possible ? "; the allowed moves would not help" : ""),
            refusal};
  }

  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
  const Goal& goal_;
  std::vector<NodeId> targets_;
  std::vector<LeftOver> left_;
};

}  // namespace

std::vector<LeftOver> left_over(const Cluster& cluster, const State& state, const Part& part,
                                const BalanceOptions& options, const Goal& goal) {
  return LeftFinder(cluster, state, part, options, goal).run();
}

}  // namespace ballast::ganeti
