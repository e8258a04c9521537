// SPDX-License-Identifier: BSD-2-Clause
#include "harmless.hpp"

#include <algorithm>
#include <cassert>
#include <limits>
#include <tuple>

#include "../planning/harm.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/ganeti/moves/ends.hpp"
#include "ballast/ganeti/search/balance/step_finder.hpp"
#include "ballast/ganeti/search/balance/work_state.hpp"
#include "ballast/ganeti/search/planning/left_behind.hpp"
#include "plan.hpp"

namespace ballast::ganeti {
namespace {

bool is_needless_interruption(const Cluster& cluster, const State& state, InstanceId id,
                              Move move) {
  const NodeId primary = state[id].primary;
  if (!cannot_migrate(cluster[id]) || after(state[id], move).primary == primary) return false;
  if (move.kind == MoveKind::ReplacePrimary) return true;
  if (cluster[primary].is_offline) return false;
  const std::int64_t shortfall = n1_shortfall(cluster[primary], state[primary]);
  if (shortfall == 0) return true;
  const auto effect = evaluate_unchecked(cluster, state, id, move);
  return !effect || std::ranges::none_of(changed_nodes(*effect), [&](const auto& changed) {
    return changed.node == primary && n1_shortfall(cluster[primary], changed.state) < shortfall;
  });
}

/// Follows the steps of a plan, and counts those before the first that does too much harm.
struct HarmWatch {
  const OrderTask& task;
  Harm most;
  State state;
  std::size_t count = 0;  ///< Joined moves count only once all of them have passed.
  std::size_t seen = 0;
  InstanceId offender{};

  void see(const BalanceStep& step) {
    if (!offender.is_none()) return;
    if (harm_of(task, state, step.instance, step.move) > most) {
      offender = step.instance;
      return;
    }
    apply(state, step.instance, *evaluate_unchecked(task.cluster, state, step.instance, step.move));
    ++seen;
    if (step.move.joined <= 1) count = seen;
  }
};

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

  void recover() {
    const Cluster& cluster = task_.cluster;
    const auto is_still_down = [&](InstanceId id) { return is_down(cluster, id, state()[id]); };
    std::vector<InstanceId> down = filtered(task_.part.instances, is_still_down);
    // A mirrored instance has one node to go to, where the small ones first make the most fit.
    // The others can go anywhere, and pack best from the largest down.
    std::ranges::stable_sort(down, {}, [&](InstanceId id) {
      const bool is_mirrored = has_secondary(cluster[id].disk_template);
      return std::pair(!is_mirrored, (is_mirrored ? 1 : -1) * cluster[id].memory_mib);
    });
    for (const InstanceId id : down) {
      if (const auto move = best_without_copy(id); move && has_room_for(1)) take(id, move->move);
    }
    for (const InstanceId id : filtered(down, is_still_down)) make_room_for(id);
    if (std::ranges::none_of(down, is_still_down)) return;
    // Only the greedy search moves the instances that a rule keeps together.
    Cluster rest = cluster;
    for (const InstanceId id : task_.part.instances)
      rest.instances[id.index()].is_movable &= is_still_down(id);
    BalanceOptions options = task_.options;
    options.disk_moves = false;
    run_greedy(rest, options, Harm::DeepensN1);
  }

  [[nodiscard]] const State& state() const { return work_.state(); }

  BalanceResult finish() {
    plan_.state = state();
    plan_.score_after = work_.score();
    return std::move(plan_);
  }

 private:
  struct Choice {
    std::int64_t shortfall;  ///< that it adds
    double score;
    InstanceId id;
    Move move;

    bool operator<(const Choice& other) const {
      return std::tie(shortfall, score) < std::tie(other.shortfall, other.score);
    }
  };

  [[nodiscard]] bool has_room_for(std::int64_t steps) const {
    const std::int64_t most = task_.options.max_length;
    return most < 0 || std::ssize(plan_.steps) + steps <= most;
  }

  void take(InstanceId id, Move move) {
    const Placement before = state()[id];
    [[maybe_unused]] const bool is_made = work_.make(id, move);
    assert(is_made);
    work_.keep();
    plan_.steps.push_back({id, move, before, state()[id], work_.score()});
  }

  /// Takes greedy steps up to the first that does too much harm, and returns its instance.
  InstanceId run_greedy(const Cluster& cluster, BalanceOptions options, Harm most) {
    if (options.max_length >= 0) options.max_length -= std::ssize(plan_.steps);
    HarmWatch watch{task_, most, state()};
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
    if (!has_room_for(1) || now <= plan_.lower_bound + options.min_score ||
        !is_considered(hard, state(), options, id))
      return false;
    // Without a margin, rounding errors could move an instance back and forth.
    const double limit = now - std::max(1e-9, now > options.min_gain_limit ? 0 : options.min_gain);
    std::optional<Choice> best;
    for_each_move(work_.kinds(id), state()[id], work_.targets(), [&](Move move) {
      if (is_needless_interruption(hard, state(), id, move)) return;
      const auto score = work_.score_below(best ? best->score : limit, id, move);
      if (score && harm_of(task_, state(), id, move) <= most &&
          evaluate(hard, state(), id, move, options.ignore_soft_errors))
        best = Choice{0, *score, id, move};
    });
    if (best) take(id, best->move);
    return best.has_value();
  }

  [[nodiscard]] std::optional<Choice> best_without_copy(InstanceId id) const {
    std::optional<Choice> best;
    for_each_move(work_.kinds(id), state()[id], work_.targets(), [&](Move move) {
      if (row_of(move.kind).has(Leg::Replace)) return;
      const auto effect = work_.effect(id, move);
      if (!effect) return;
      const Choice choice{added_shortfall(task_.cluster, state(), id, move),
                          work_.score_of(*effect), id, move};
      if (!best || choice < *best) best = choice;
    });
    return best;
  }

  /// Migrates instances away from the node that could start this one, if that is enough.
  void make_room_for(InstanceId id) {
    const Cluster& cluster = task_.cluster;
    if (work_.targets().empty()) return;
    const NodeId host = has_secondary(cluster[id].disk_template)
                            ? state()[id].secondary
                            : std::ranges::max(work_.targets(), {}, [&](NodeId node) {
                                return unallocated_mem(cluster[node], state()[node]);
                              });
    if (host.is_none() || cluster[host].is_offline) return;
    std::vector<Choice> way;
    std::optional<Choice> start;
    while (!(start = best_without_copy(id))) {
      std::optional<Choice> best;
      for (const InstanceId other : state()[host].primaries) {
        if (!cluster[other].is_running() || cannot_migrate(cluster[other])) continue;
        const auto choice = best_without_copy(other);
        if (choice && (!best || *choice < *best)) best = choice;
      }
      if (!best) break;
      work_.make(best->id, best->move);
      way.push_back(*best);
    }
    work_.take_back();
    if (!start || !has_room_for(std::ssize(way) + 1)) return;
    way.push_back(*start);
    for (const Choice& choice : way) take(choice.id, choice.move);
  }

  const OrderTask& task_;
  WorkState work_;
  BalanceResult plan_;
};

}  // namespace

Harm harm_of(const OrderTask& task, const State& state, InstanceId id, Move move) {
  const Cluster& cluster = task.cluster;
  // An instance that is down starts in a step of its own, and can then migrate live.
  if (row_of(move.kind).has(Leg::Replace) &&
      (is_down(cluster, id, state[id]) || is_down(cluster[copy_source(move.kind, state[id])])))
    return Harm::Forbidden;
  if (is_needless_interruption(cluster, state, id, move)) return Harm::Forbidden;
  if (task.options.ignore_soft_errors || added_shortfall(cluster, state, id, move) == 0)
    return Harm::None;
  return is_left_behind(cluster, state, id) ? Harm::DeepensN1 : Harm::Forbidden;
}

std::size_t steps_within(const OrderTask& task, const std::vector<BalanceStep>& steps, Harm most) {
  HarmWatch watch{task, most, task.start};
  for (const BalanceStep& step : steps) watch.see(step);
  return watch.count;
}

BalanceResult recover_instances(const OrderTask& task) {
  HarmlessSearch search(task);
  search.recover();
  return search.finish();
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
