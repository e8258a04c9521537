// SPDX-License-Identifier: BSD-2-Clause
// The order of steps by harm and by time.
#include "ganeti/optimizer/harm_order.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <limits>
#include <map>
#include <set>

#include "core/collect.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/move_costs.hpp"

namespace ballast::ganeti {

// Brings the steps that end an outage, restore a mirror or repair N+1 to the front of a plan.

namespace {

using HarmMeasure = std::int64_t (*)(const Cluster&, NodeId, const NodeState&);

std::int64_t residents_of(const NodeState& state) {
  return std::ssize(state.primaries) + std::ssize(state.secondaries);
}

/// What is wrong on a node, the most urgent first: instances are down, mirrors are missing, memory
/// for N+1 is missing, or a drain is not done.
constexpr std::array<HarmMeasure, 4> kHarmMeasures{
    [](const Cluster& cluster, NodeId node, const NodeState& state) -> std::int64_t {
      return std::ranges::count_if(
          state.primaries, [&](InstanceId id) { return is_down(cluster, id, {node, {}, 0}); });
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

// List scheduling: whenever a step ends, the most urgent valid steps with free resources start.
// Steps that end late or find no capacity are more urgent in the next attempt ("squeaky wheel").

namespace {

struct Item {
  BalanceStep step;
  std::vector<std::size_t> resources;
  double seconds;
  double urgency = 0;
  double end = 0;  ///< 0: it has not started
};

/// Returns the steps that could start, in the order in which they did.
std::vector<BalanceStep> list_schedule(const OrderTask& task, std::vector<Item>& items) {
  std::ranges::stable_sort(items, std::greater{}, &Item::urgency);
  for (Item& item : items) item.end = 0;
  State state = task.start;
  std::vector<BalanceStep> order;
  std::vector<double> free_at(task.cluster.nodes.size() + task.cluster.rules.list.size());
  for (std::set<double> events{0}; !events.empty(); events.erase(events.begin())) {
    const auto is_busy = [&](std::size_t resource) { return free_at[resource] > *events.begin(); };
    for (auto& [step, resources, seconds, urgency, end] : items) {
      if (end > 0 || std::ranges::any_of(resources, is_busy)) continue;
      auto effect = effect_of_step(task, state, step);
      if (!effect) continue;
      apply(state, step.instance, std::move(*effect));
      order.push_back(step);
      events.insert(end = *events.begin() + seconds);
      for (const std::size_t resource : resources) free_at[resource] = end;
    }
  }
  return order;
}

/// None of the steps may be joined.
std::vector<BalanceStep> fastest_order(const OrderTask& task, std::optional<double> rate_mib,
                                       const std::vector<BalanceStep>& steps) {
  std::vector<plan::Task> tasks = move_tasks(task.cluster, steps, rate_mib);
  double least = plan::schedule(tasks, std::ssize(tasks));
  std::vector<Item> items;
  std::map<std::size_t, double> loads;
  for (const BalanceStep& step : steps) {
    items.push_back({step, resources_of(task.cluster, step), tasks[items.size()].seconds});
    for (const std::size_t resource : items.back().resources)
      loads[resource] += items.back().seconds;
  }
  for (Item& item : items) {
    for (const std::size_t resource : item.resources)
      item.urgency = std::max(item.urgency, item.seconds + loads[resource]);
  }
  BalanceResult best{steps, {}};
  // The work of an attempt grows with the square of the steps.
  const std::size_t attempts =
      std::clamp<std::size_t>(3'000'000 / items.size() / items.size(), 3, 60);
  for (std::size_t k = 0; k < attempts; ++k) {
    std::vector<BalanceStep> order = list_schedule(task, items);
    const double seconds = std::ranges::max(items, {}, &Item::end).end;
    for (Item& item : items) {
      if (item.end == 0) item.urgency += seconds;
      if (item.end > 0.85 * seconds) item.urgency += 0.1 * item.end;
    }
    if (order.size() < items.size() || seconds >= least) continue;
    least = seconds;
    best.steps = std::move(order);
  }
  // This keeps the order on each node, and gives scripts few job sets.
  gather_job_sets(task, best);
  return std::move(best.steps);
}

}  // namespace

void order_for_time(const OrderTask& task, std::optional<double> rate_mib, BalanceResult& plan) {
  std::vector<BalanceStep> order;
  State state = task.start;
  const OrderTask rest{task.cluster, state, task.part, task.options, false,
                       {},           {},    {},        task.may_make};
  const auto take = [&](const auto& steps) {
    for (const BalanceStep& step : steps)
      apply(state, step.instance,
            *evaluate_unchecked(task.cluster, state, step.instance, step.move));
    append_all(order, steps);
  };
  for (const std::vector<BalanceStep>& group : split_by_harm(task, rate_mib, plan.steps)) {
    // Joined moves must stay adjacent, so the order is kept up to the last of them.
    const auto free = std::find_if(group.rbegin(), group.rend(), [](const BalanceStep& step) {
                        return step.move.joined > 0;
                      }).base();
    take(std::span(group.begin(), free));
    if (free != group.end()) take(fastest_order(rest, rate_mib, {free, group.end()}));
  }
  // The new order may use up the room for a takeover before another step has freed some.
  if (steps_within(task, order, Harm::DeepensN1) < order.size()) order = plan.steps;
  plan = plan_of_steps(task, std::move(order));
}

MoveFilter without_needless_interruptions(const Cluster& cluster) {
  return [&cluster](const State& state, InstanceId id, Move move) {
    return !is_needless_interruption(cluster, state, id, move);
  };
}

namespace {

/// The effect of the move if it adds to how nearly full the storage units are.
std::optional<MoveEffect> filling_effect(const Cluster& cluster, const State& state, InstanceId id,
                                         Move move) {
  if (!row_of(move.kind).has(Leg::Replace)) return std::nullopt;
  auto effect = evaluate_unchecked(cluster, state, id, move);
  if (!effect || !is_less({}, added_fullness(cluster, state, *effect))) return std::nullopt;
  return std::move(*effect);
}

/// A drain and the repair of N+1 rank above free space.
bool fills_unit_needlessly(const Cluster& cluster, const State& state, InstanceId id, Move move) {
  if (is_left_behind(cluster, state, id)) return false;
  const auto effect = filling_effect(cluster, state, id, move);
  return effect && std::ranges::none_of(changed_nodes(*effect), [&](const auto& changed) {
           const Node& node = cluster[changed.node];
           return n1_shortfall(node, changed.state) < n1_shortfall(node, state[changed.node]);
         });
}

/// The harm of the move that led to `state`, if a node's instances can no longer be taken over.
Harm takeover_harm(const Cluster& cluster, Takeovers& takeovers, const State& state, InstanceId id,
                   const Placement& before) {
  if (takeovers.follow(state, id, before)) return Harm::None;
  const bool has_to_move = cluster[before.primary].is_offline ||
                           (!before.secondary.is_none() && cluster[before.secondary].is_offline);
  return has_to_move ? Harm::DeepensN1 : Harm::Forbidden;
}

/// Follows the steps of a plan, and counts those before the first that does too much harm.
struct HarmWatch {
  const OrderTask& task;
  Harm most;
  State state;
  Takeovers takeovers;
  std::size_t count = 0;  ///< Joined moves count only once all of them have passed.
  std::size_t seen = 0;
  InstanceId offender{};

  void see(const BalanceStep& step) {
    if (!offender.is_none()) return;
    const Harm harm = harm_of(task, state, step.instance, step.move);
    apply(state, step.instance, *evaluate_unchecked(task.cluster, state, step.instance, step.move));
    if (harm > most ||
        takeover_harm(task.cluster, takeovers, state, step.instance, step.before) > most) {
      offender = step.instance;
      return;
    }
    ++seen;
    if (step.move.joined <= 1) count = seen;
  }
};

/// Makes each block as soon as it does no harm, and tries the blocks in the given order.
HarmlessOrder first_harmless_order(const OrderTask& task, std::vector<MoveSequence> blocks) {
  HarmlessOrder order{{}, std::move(blocks)};
  TrialState trial(task.start);
  std::optional<Takeovers> takeovers(guarded_takeovers(task, task.start));
  bool are_takeovers_stale = false;
  const auto make_move = [&](const InstanceMove& one) {
    const auto [id, move] = one;
    const Placement before = trial.state()[id];
    auto effect = evaluate(task.cluster, trial.state(), id, move, task.options.ignore_soft_errors);
    if (!effect || harm_of(task, trial.state(), id, move) != Harm::None) return false;
    order.steps.push_back({id, move, before, effect->placement});
    trial.make(id, std::move(*effect));
    are_takeovers_stale = true;
    return takeovers->follow(trial.state(), id, before);
  };
  const auto make_block = [&](const MoveSequence& block) {
    const std::size_t count = order.steps.size();
    are_takeovers_stale = false;
    trial.forget();
    if (std::ranges::all_of(block, make_move)) return true;
    trial.back_to(0);
    order.steps.resize(count);
    if (are_takeovers_stale) takeovers.emplace(guarded_takeovers(task, trial.state()));
    return false;
  };

  for (bool has_progress = true; has_progress;) {
    const std::size_t count = order.steps.size();
    order.stuck = filtered(order.stuck, std::not_fn(make_block));
    has_progress = order.steps.size() > count;
  }
  return order;
}

class HarmlessSearch {
 public:
  explicit HarmlessSearch(const OrderTask& task)
      : task_(task), work_(task.cluster, task.start, task.part, task.options) {
    plan_.score_before = work_.score();
    plan_.lower_bound = score_lower_bound(task.cluster, task.start, task.part.nodes);
  }

  /// The fast search cannot skip single moves. If it picks a harmful one, the instance's other
  /// moves are evaluated on the model. If none gains, the instance leaves the fast search.
  void balance(Harm most) {
    const BalanceOptions& options = task_.options;
    Cluster rest = task_.cluster;
    std::vector<InstanceId> apart;
    const auto set_apart = [&](InstanceId id) {
      if (std::exchange(rest.instances[id.index()].is_movable, false)) apart.push_back(id);
    };
    for (const InstanceId id : task_.part.instances) {
      if (cannot_migrate(rest[id]) && rest[id].rules.empty()) set_apart(id);
    }
    const Cluster hard = searched_cluster(task_.cluster);
    for (bool has_moved = true; has_moved;) {
      for (InstanceId id; !(id = run_greedy(rest, options, most)).is_none();) {
        if (!improve(hard, most, id)) set_apart(id);
      }
      has_moved = false;
      for (const InstanceId id : apart) has_moved |= improve(hard, most, id);
    }
  }

  [[nodiscard]] const State& state() const { return work_.state(); }

  BalanceResult finish() {
    plan_.state = state();
    plan_.score_after = work_.score();
    return std::move(plan_);
  }

 private:
  void take(InstanceId id, Move move) {
    const Placement before = state()[id];
    [[maybe_unused]] const bool is_made = work_.make(id, move);
    assert(is_made);
    work_.keep();
    takeovers_.follow(state(), id, before);
    plan_.steps.push_back({id, move, before, state()[id], work_.score()});
  }

  /// Takes greedy steps up to the first that does too much harm, and returns its instance.
  InstanceId run_greedy(const Cluster& cluster, BalanceOptions options, Harm most) {
    if (options.max_length >= 0) options.max_length -= std::ssize(plan_.steps);
    HarmWatch watch{task_, most, state(), takeovers_};
    const BalanceResult greedy = balance_until(
        cluster, state(), task_.part, options,
        [&](const BalanceStep& step, std::size_t) { watch.see(step); },
        [&] { return !watch.offender.is_none(); });
    for (const BalanceStep& step : std::span(greedy.steps).first(watch.count))
      take(step.instance, step.move);
    return watch.offender;
  }

  /// Takes the best move of the instance, under the stopping rules of the greedy search. In `hard`,
  /// no move may add to a penalty.
  bool improve(const Cluster& hard, Harm most, InstanceId id) {
    const BalanceOptions& options = task_.options;
    const double now = work_.score();
    if (std::ssize(plan_.steps) == options.max_length ||
        now <= plan_.lower_bound + options.min_score || !is_considered(hard, state(), options, id))
      return false;
    // Without a margin, rounding errors could move an instance back and forth.
    double limit = now - std::max(1e-9, now > options.min_gain_limit ? 0 : options.min_gain);
    std::optional<Move> best;
    const Placement before = state()[id];
    for_each_move(work_.kinds(id), before, work_.targets(), [&](Move move) {
      if (is_needless_interruption(hard, state(), id, move)) return;
      const auto score = work_.score_below(limit, id, move);
      if (!score || harm_of(task_, state(), id, move) > most ||
          !evaluate(hard, state(), id, move, options.ignore_soft_errors))
        return;
      work_.make(id, move);
      Takeovers takeovers = takeovers_;
      const Harm harm = takeover_harm(task_.cluster, takeovers, state(), id, before);
      work_.take_back();
      if (harm > most) return;
      best = move;
      limit = *score;
    });
    if (best) take(id, *best);
    return best.has_value();
  }

  const OrderTask& task_;
  WorkState work_;
  Takeovers takeovers_ = guarded_takeovers(task_, task_.start);
  BalanceResult plan_;
};

}  // namespace

bool is_unsafe_copy(const Cluster& cluster, InstanceId id, MoveKind kind, const Placement& before) {
  return row_of(kind).has(Leg::Replace) &&
         (is_down(cluster, id, before) || is_down(cluster[copy_source(kind, before)]));
}

Harm harm_of(const OrderTask& task, const State& state, InstanceId id, Move move) {
  const Cluster& cluster = task.cluster;
  if (is_unsafe_copy(cluster, id, move.kind, state[id]) ||
      is_needless_interruption(cluster, state, id, move) ||
      fills_unit_needlessly(cluster, state, id, move))
    return Harm::Forbidden;
  if (task.options.ignore_soft_errors || added_shortfall(cluster, state, id, move) == 0)
    return Harm::None;
  return is_left_behind(cluster, state, id) ? Harm::DeepensN1 : Harm::Forbidden;
}

MoveFilter harmless_moves(const OrderTask& task) {
  return [task](const State& state, InstanceId id, Move move) {
    return harm_of(task, state, id, move) == Harm::None;
  };
}

PlanHarm harm_of_steps(const OrderTask& task, const std::vector<BalanceStep>& steps) {
  const Cluster& cluster = task.cluster;
  State state = task.start;
  Takeovers takeovers = guarded_takeovers(task, state);
  const std::int64_t stranded_at_start = std::ssize(takeovers.stranded());
  PlanHarm harm;
  bool has_copied = false;
  for (const BalanceStep& step : steps) {
    const InstanceId id = step.instance;
    const bool interrupts =
        needs_restart(cluster[id], step.before, step.after) && !is_down(cluster, id, step.before);
    const bool starts_late = has_copied && is_recovery(cluster, step);
    has_copied = has_copied || copied_mib(cluster, id, step.move) > 0;
    harm.unsafe_copies +=
        starts_late || is_unsafe_copy(cluster, id, step.move.kind, step.before) ? 1 : 0;
    harm.interruptions += interrupts ? 1 : 0;
    harm.filled_units += filling_effect(cluster, state, id, step.move) ? 1 : 0;
    if (!task.options.ignore_soft_errors)
      harm.shortfall_mib += added_shortfall(cluster, state, id, step.move);

    apply(state, id, *evaluate_unchecked(cluster, state, id, step.move));
    takeovers.follow(state, id, step.before);
  }
  harm.lost_takeovers = std::ssize(takeovers.stranded()) - stranded_at_start;
  return harm;
}

// A block that finds no capacity at the end may have found it earlier, so it goes first next time.
HarmlessOrder harmless_order(const OrderTask& task, std::vector<MoveSequence> blocks) {
  constexpr int kOrderAttempts = 4;
  HarmlessOrder best = first_harmless_order(task, blocks);
  std::vector<MoveSequence> stuck = best.stuck;
  for (int attempt = 1; attempt < kOrderAttempts && !stuck.empty(); ++attempt) {
    std::set<InstanceId> late;
    for (const MoveSequence& block : stuck) late.insert(block.front().instance);
    std::stable_partition(blocks.begin(), blocks.end(), [&](const MoveSequence& block) {
      return late.contains(block.front().instance);
    });

    HarmlessOrder order = first_harmless_order(task, blocks);
    stuck = order.stuck;
    if (stuck.size() < best.stuck.size()) best = std::move(order);
  }
  return best;
}

std::size_t steps_within(const OrderTask& task, const std::vector<BalanceStep>& steps, Harm most) {
  HarmWatch watch{task, most, task.start, guarded_takeovers(task, task.start)};
  for (const BalanceStep& step : steps) watch.see(step);
  return watch.count;
}

Takeovers guarded_takeovers(const OrderTask& task, const State& state) {
  const auto needs_simulation = [&](InstanceId id) {
    return mirroring_of(task.cluster[id].disk_template) == Mirroring::External ||
           !task.cluster[id].rules.empty();
  };
  const bool is_guarded = !task.options.ignore_soft_errors &&
                          (task.cluster.rules.limits_nodes ||
                           std::ranges::any_of(task.part.instances, needs_simulation));
  return {task.cluster, state, is_guarded ? task.part.nodes : std::span<const NodeId>()};
}

BalanceResult harmless_plan(const OrderTask& task, const BalanceResult& greedy) {
  if (steps_within(task, greedy.steps, Harm::None) == greedy.steps.size()) return greedy;
  HarmlessSearch search(task);
  const auto left_by = [&](const State& state) {
    return left_on_offline_nodes(task.cluster, task.part, state);
  };
  search.balance(Harm::None);
  if (left_by(search.state()) > 0) search.balance(Harm::DeepensN1);
  if (left_by(search.state()) <= left_by(greedy.state)) return search.finish();
  // The harmless steps may have used capacity that the drain needed.
  HarmlessSearch drain(task);
  drain.balance(Harm::DeepensN1);
  return left_by(drain.state()) < left_by(search.state()) ? drain.finish() : search.finish();
}

}  // namespace ballast::ganeti
