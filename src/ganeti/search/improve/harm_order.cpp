// SPDX-License-Identifier: BSD-2-Clause
// Brings the steps that end an outage, restore a mirror or repair N+1 to the front of a plan.
#include <algorithm>
#include <array>
#include <cassert>
#include <set>

#include "../planning/harm.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/ganeti/moves/ends.hpp"
#include "ballast/ganeti/moves/trial_state.hpp"
#include "plan.hpp"

namespace ballast::ganeti {
namespace {

using HarmMeasure = std::int64_t (*)(const Cluster&, NodeId, const NodeState&);

std::int64_t residents_of(const NodeState& state) {
  return std::ssize(state.primaries) + std::ssize(state.secondaries);
}

/// What is wrong on a node, the most urgent first: instances are down, mirrors are missing, memory
/// for N+1 is missing, or a drain is not done.
constexpr std::array<HarmMeasure, 4> kHarmMeasures{
    [](const Cluster& cluster, NodeId node, const NodeState& state) -> std::int64_t {
      return std::ranges::count_if(state.primaries, [&](InstanceId id) {
        return is_down(cluster, id, {node, {}, 0});
      });
    },
    [](const Cluster& cluster, NodeId node, const NodeState& state) {
      return is_down(cluster[node]) ? residents_of(state) : 0;
    },
    [](const Cluster& cluster, NodeId node, const NodeState& state) {
      return n1_shortfall(cluster[node], state);
    },
    [](const Cluster& cluster, NodeId node, const NodeState& state) {
      return cluster[node].is_offline ? residents_of(state) : 0;
    }};

/// One move, or joined moves, which must stay adjacent.
using StepBlock = std::span<const BalanceStep>;

struct HarmSorter {
  const OrderTask& task;
  const std::optional<double> rate_mib;
  TrialState trial{task.start};
  HarmMeasure measure = nullptr;

  /// By how much the block lowers the harm; none if it is not valid. Its moves stay made.
  std::optional<std::int64_t> make(StepBlock block) {
    std::int64_t gain = 0;
    for (const BalanceStep& step : block) {
      auto effect = effect_of_step(task, trial.state(), step);
      if (!effect) return std::nullopt;
      for (const auto& [node, after] : changed_nodes(*effect))
        gain +=
            measure(task.cluster, node, trial.state()[node]) - measure(task.cluster, node, after);
      trial.make(step.instance, std::move(*effect));
    }
    return gain;
  }

  /// The gain after none, one, two and so on of the blocks, as far as they are valid.
  std::vector<std::int64_t> gains_of(std::span<const StepBlock> blocks) {
    const TrialState::Mark start = trial.mark();
    std::vector<std::int64_t> gains{0};
    for (const StepBlock block : blocks) {
      const auto gain = make(block);
      if (!gain) break;
      gains.push_back(gains.back() + *gain);
    }
    trial.back_to(start);
    return gains;
  }

  [[nodiscard]] bool touches_harm(StepBlock block) const {
    return std::ranges::any_of(block, [&](const BalanceStep& step) {
      return std::ranges::any_of(
          std::array{step.before.primary, step.before.secondary}, [&](NodeId node) {
            return !node.is_none() && measure(task.cluster, node, trial.state()[node]) > 0;
          });
    });
  }

  /// Repeatedly takes the block that gains most per second, or else the next one, which may free
  /// capacity. The result need not be valid.
  std::vector<StepBlock> by_gain(std::vector<StepBlock> left, std::int64_t goal) {
    std::vector<StepBlock> order;
    for (std::int64_t gained = 0; gained < goal && !left.empty();) {
      auto best = left.begin();
      double most = 0;
      for (auto block = left.begin(); block != left.end(); ++block) {
        if (!touches_harm(*block)) continue;
        const std::size_t mark = trial.mark();
        const auto gain = static_cast<double>(make(*block).value_or(0));
        trial.back_to(mark);
        const auto seconds = static_cast<double>(sum_of(*block, [&](const BalanceStep& step) {
          return move_time(task.cluster, step.instance, step.move, step.before, rate_mib).seconds();
        }));
        if (gain / seconds <= most) continue;
        most = gain / seconds;
        best = block;
      }
      const auto gain = make(*best);
      if (!gain) break;
      gained += *gain;
      order.push_back(*best);
      left.erase(best);
    }
    trial.back_to(0);
    append_all(order, left);
    return order;
  }

  /// Reorders the blocks so that few of them gain what all do, and returns their number.
  std::size_t bring_forward(std::vector<StepBlock>& blocks) {
    std::vector<std::int64_t> gains = gains_of(blocks);
    const std::int64_t goal = gains.back();
    if (goal <= 0 || gains.size() <= blocks.size()) return 0;
    std::vector<StepBlock> sorted = by_gain(blocks, goal);
    if (auto sorted_gains = gains_of(sorted); sorted_gains.size() == gains.size()) {
      blocks = std::move(sorted);
      gains = std::move(sorted_gains);
    }
    const auto count = static_cast<std::size_t>(
        std::ranges::find_if(gains, [&](std::int64_t gain) { return gain >= goal; }) -
        gains.begin());
    assert(count <= blocks.size());
    return postpone_needless(std::span(blocks).first(count), gains);
  }

  /// Moves each block that gains nothing to the end, unless a later one needs it. Returns the
  /// number of the others. `gains` are those of gains_of().
  std::size_t postpone_needless(std::span<StepBlock> blocks,
                                const std::vector<std::int64_t>& gains) {
    const auto marks = mapped(blocks, [&](StepBlock block) {
      const TrialState::Mark mark = trial.mark();
      make(block);
      return mark;
    });
    const std::int64_t goal = gains[blocks.size()];
    std::set<std::size_t> needed;  // the resources of the blocks that stay
    std::size_t count = blocks.size();
    for (std::size_t i = count; i-- > 0;) {
      trial.back_to(marks[i]);
      std::vector<std::size_t> resources;
      for (const BalanceStep& step : blocks[i])
        append_all(resources, resources_of(task.cluster, step));
      const std::span<StepBlock> tail = blocks.subspan(i, count - i);
      std::rotate(tail.begin(), tail.begin() + 1, tail.end());
      bool may_wait = gains[i + 1] <= gains[i];
      if (may_wait &&
          std::ranges::any_of(resources, [&](std::size_t one) { return needed.contains(one); })) {
        const std::vector<std::int64_t> without = gains_of(tail);
        may_wait = without.size() > tail.size() && gains[i] + without[tail.size() - 1] >= goal;
      }
      if (may_wait) {
        --count;
        continue;
      }
      std::rotate(tail.begin(), tail.end() - 1, tail.end());
      needed.insert(resources.begin(), resources.end());
    }
    return count;
  }
};

}  // namespace

std::optional<MoveEffect> effect_of_step(const OrderTask& task, const State& state,
                                         const BalanceStep& step) {
  if (!is_same_place(state[step.instance], step.before)) return std::nullopt;
  auto effect =
      evaluate(task.cluster, state, step.instance, step.move, task.options.ignore_soft_errors);
  if (!effect || !task.allows(state, step.instance, step.move)) return std::nullopt;
  return std::move(*effect);
}

std::vector<std::vector<BalanceStep>> split_by_harm(const OrderTask& task,
                                                    std::optional<double> rate_mib,
                                                    const std::vector<BalanceStep>& steps) {
  std::vector<StepBlock> blocks;
  for (std::size_t i = 0; i < steps.size(); i += blocks.back().size())
    blocks.push_back(
        std::span(steps).subspan(i, static_cast<std::size_t>(std::max(1, steps[i].move.joined))));
  HarmSorter sorter{task, rate_mib};
  std::vector<std::vector<BalanceStep>> groups;
  for (const HarmMeasure measure : kHarmMeasures) {
    sorter.measure = measure;
    const std::size_t count = sorter.bring_forward(blocks);
    groups.emplace_back();
    for (const StepBlock block : std::span(blocks).first(count)) {
      sorter.make(block);
      append_all(groups.back(), block);
    }
    sorter.trial.forget();
    blocks.erase(blocks.begin(), blocks.begin() + std::ptrdiff_t(count));
  }
  groups.emplace_back();
  for (const StepBlock block : blocks) append_all(groups.back(), block);
  return groups;
}

}  // namespace ballast::ganeti
