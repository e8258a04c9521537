// SPDX-License-Identifier: BSD-2-Clause
#include "aim.hpp"

#include <algorithm>
#include <set>

#include "ballast/ganeti/search/balance/sampled_moves.hpp"
#include "ballast/ganeti/search/balance/way_by_end.hpp"

namespace ballast::ganeti {
namespace {

class MendAim final : public WayAim {
 public:
  MendAim(const MendTask& task, const State& state, const Allowance& allowance, std::int64_t& work)
      : task_(task),
        state_(state),
        allowance_(allowance),
        work_(work),
        whole_(task.goal.of_whole(state)) {
    for (const NodeId node : task.part.nodes) look_at(node);
  }

  bool is_reached() override { return open_.empty() && !is_less(allowance_.whole, whole_); }

  Help promise_of(InstanceId id, std::size_t moves_left) override {
    const Placement& at = state_[id];
    const std::size_t own = open_.count(at.primary) + open_.count(at.secondary);
    // A move relieves two nodes at most.
    if (open_.size() > own + 2 * (moves_left - 1)) return Help::None;
    const Deficit of_it =
        is_less(allowance_.whole, whole_) ? task_.goal.of_instance(id, state_, at) : Deficit();
    if (moves_left > 1) return own > 0 || of_it.count > 0 ? Help::Nearer : Help::Aside;
    if (is_less(allowance_.whole, whole_ - of_it)) return Help::None;
    --work_;
    return closes_all(if_gone(task_.cluster, state_, id)) ? Help::There : Help::None;
  }

  Help help_of(InstanceId id, const MoveEffect& effect) override {
    const auto change = task_.change(state_, id, effect);
    if (!change || is_less({}, *change) || task_.price(state_, id, effect) > 0) return Help::None;
    if (!is_less(*change, {})) return Help::Aside;
    return closes_all(effect) ? Help::There : Help::Nearer;
  }

  void moved(InstanceId id, const Placement& before) override {
    const Placement& now = state_[id];
    whole_ += task_.goal.of_instance(id, state_, now) - task_.goal.of_instance(id, state_, before);
    for (const NodeId node : {before.primary, before.secondary, now.primary, now.secondary}) {
      if (std::ranges::binary_search(task_.part.nodes, node)) look_at(node);
    }
  }

 private:
  [[nodiscard]] bool is_open(NodeId node, const NodeState& state) const {
    return is_less(allowance_.nodes[node.index()], task_.goal.of_node(node, state));
  }

  void look_at(NodeId node) {
    if (is_open(node, state_[node])) {
      open_.insert(node);
    } else {
      open_.erase(node);
    }
  }

  [[nodiscard]] bool closes_all(const MoveEffect& effect) const {
    return std::ssize(open_) == std::ranges::count_if(changed_nodes(effect), [&](const auto& one) {
             return open_.contains(one.node) && !is_open(one.node, one.state);
           });
  }

  const MendTask& task_;
  const State& state_;
  const Allowance& allowance_;
  std::int64_t& work_;
  Deficit whole_;
  std::set<NodeId> open_;  ///< more is wrong there than is allowed
};

/// Whether the node would be better off without all that may move.
bool can_be_relieved(const MendTask& task, TrialState& trial, NodeId node) {
  const State& state = trial.state();
  const NodeState before = state[node];
  const TrialState::Mark mark = trial.mark();
  for (const auto* held : {&before.forth_primaries, &before.forth_secondaries}) {
    for (const InstanceId id : *held) {
      if (!task.cluster[id].is_kept && is_considered(task.cluster, state, task.options, id))
        trial.make(id, if_gone(task.cluster, state, id));
    }
  }
  const bool is_better =
      is_less(task.goal.of_node(node, state[node]), task.goal.of_node(node, before));
  trial.back_to(mark);
  return is_better;
}

}  // namespace

Allowance allowance_of(const MendTask& task, const State& state) {
  Allowance allowance{std::vector<Deficit>(state.nodes.size()), task.goal.of_whole(state)};
  for (const NodeId node : task.part.nodes)
    allowance.nodes[node.index()] = task.goal.of_node(node, state[node]);
  return allowance;
}

std::optional<Way> way_within(const MendTask& task, TrialState& state, const Allowance& allowance,
                              WayCost limit, std::int64_t& work) {
  MendAim aim(task, state.state(), allowance, work);
  if (aim.is_reached()) return Way();
  const std::vector<NodeId> targets = roomiest_first(task.cluster, state.state(), task.part);
  work -= std::ssize(targets) / 4;
  // Where the work ends early, what stands on the nodes in question has been tried.
  std::vector<InstanceId> instances = task.part.instances;
  std::stable_partition(instances.begin(), instances.end(), [&](InstanceId id) {
    return aim.promise_of(id, limit.steps + 1) == Help::Nearer;
  });
  return short_way({task.cluster, task.options, instances, targets}, state, aim, limit, work);
}

std::optional<Way> way_out(const MendTask& task, const State& state, std::size_t most_moves,
                           std::int64_t& work) {
  constexpr std::size_t kLongest = 3;
  constexpr double kAnyLess = 1e-8;
  TrialState trial(state);
  Allowance allowance = allowance_of(task, state);
  std::vector<Deficit*> wrong;
  if (allowance.whole.count > 0) wrong.push_back(&allowance.whole);
  for (const NodeId node : task.part.nodes) {
    Deficit& one = allowance.nodes[node.index()];
    if (one.count > 0 && can_be_relieved(task, trial, node)) wrong.push_back(&one);
  }
  // A hopeless one must not use up the work before the easy ones had their turn.
  for (std::size_t moves = 2; moves <= std::min(most_moves, kLongest); ++moves) {
    for (Deficit* one : wrong) {
      if (work <= 0) return std::nullopt;
      const Deficit now = std::exchange(*one, *one - Deficit{0, kAnyLess});
      std::int64_t share = work / 2;
      work -= share;
      auto way = way_within(task, trial, allowance, {moves + 1, 0, 0}, share);
      work += share;
      if (way && !way->empty()) return way;
      *one = now;
    }
  }
  return std::nullopt;
}

std::optional<Way> long_way_within(const MendTask& task, TrialState& state,
                                   const Allowance& allowance, WayCost limit, std::int64_t work) {
  // Only what is wrong with nodes guides that search.
  if (is_less(allowance.whole, task.goal.of_whole(state.state()))) return std::nullopt;
  MendAim aim(task, state.state(), allowance, work);
  const auto lack = [&](NodeId node, const NodeState& now) {
    const Deficit deficit = task.goal.of_node(node, now);
    return is_less(allowance.nodes[node.index()], deficit)
               ? static_cast<double>(deficit.count) + deficit.amount / 4
               : 0;
  };
  const std::vector<NodeId> targets = target_nodes(task.cluster, task.part);
  return way_by_end({task.cluster, task.options, task.part.instances, targets}, state, aim, {lack},
                    limit, work);
}

}  // namespace ballast::ganeti
