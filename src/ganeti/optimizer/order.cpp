// SPDX-License-Identifier: BSD-2-Clause
// From a target placement to feasible steps.
#include "ganeti/optimizer/order.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <queue>

#include "core/contains.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/move_trials.hpp"

namespace ballast::ganeti {
namespace {

constexpr double kUnknown = std::numeric_limits<double>::infinity();
constexpr std::size_t kDetourTargets = 48;         // nodes that are tried as a stop on the way
constexpr std::size_t kDetours = 200;              // instances that are tried
constexpr std::size_t kMostTries = 20 * kDetours;  // of all detours together
constexpr int kAttempts = 4;
constexpr std::size_t kMostUrgent = 100;  // each is tried after each step
// Of the time: an order that is broken off loses what the walk has found, detours lose little.
constexpr double kLate = 1;
constexpr double kTooLate = 1.5;

class Orderer {
 public:
  /// The `urgent` ones go as soon as they can, whatever it gains.
  Orderer(const OrderTask& task, const std::vector<Placement>& wanted,
          std::vector<InstanceId> urgent)
      : task_(task),
        wanted_(wanted),
        urgent_(std::move(urgent)),
        reach_(task.options),
        work_(task.cluster, task.start, task.part, task.options) {
    result_.score_before = work_.score();
    result_.lower_bound = score_lower_bound(task.cluster, task.start, task.part.nodes);
    for (const InstanceId id : task.part.instances) {
      if (left(id) > 0) push(id, kUnknown);
    }
  }

  /// As far as direct steps lead; returns who is not there yet.
  std::vector<InstanceId> go_direct() {
    make_direct_steps();
    std::erase_if(waiting_, [&](InstanceId id) { return left(id) == 0; });
    return waiting_;
  }

  /// The rest by detours; the last call.
  OrderedPlan finish() {
    while (!task_.never_worse && make_detours()) go_direct();
    result_.score_after = work_.score();
    result_.state = work_.state();
    return {std::move(result_), waiting_.size()};
  }

 private:
  struct Rated {
    Move move;
    double score;
  };

  void push(InstanceId id, double value) { queue_.push({value, -id.value()}); }

  /// Steps to the wanted placement; 0 also where there is no way.
  [[nodiscard]] int left(InstanceId id) const { return left_from(id, work_.state()[id]); }
  [[nodiscard]] int left_from(InstanceId id, const Placement& from) const {
    const Way way = reach_.way(task_.cluster, id, from, wanted_[id.index()]);
    return way.exists() ? way.steps : 0;
  }

  [[nodiscard]] bool is_full(std::size_t more) const {
    return task_.options.max_length >= 0 &&
           static_cast<std::int64_t>(result_.steps.size() + more) > task_.options.max_length;
  }

  void make_urgent_steps() {
    for (const InstanceId id : urgent_) {
      if (left(id) == 0 || is_full(1)) continue;
      if (const auto step = best_step(id, work_.state()[id])) take(id, step->move);
    }
  }

  void make_direct_steps() {
    make_urgent_steps();
    while (!queue_.empty() || retry()) {
      if (is_full(1) || task_.is_past(kTooLate)) return;
      const InstanceId id(-queue_.top().second);
      queue_.pop();
      const auto best = best_step(id, work_.state()[id]);
      if (!best || (task_.never_worse && best->score >= work_.score())) {
        waiting_.push_back(id);
        continue;
      }
      const double value =
          work_.score() - best->score -
          task_.prices.per_mib * static_cast<double>(copied_mib(task_.cluster, id, best->move));
      // The others' values may be out of date, this one's is not.
      if (!queue_.empty() && value < queue_.top().first) {
        push(id, value);
        continue;
      }
      take(id, best->move);
      make_urgent_steps();
      if (left(id) > 0) push(id, kUnknown);
    }
  }

  /// The feasible step to the lowest score among those that bring the instance nearer and lead
  /// below `limit`.
  [[nodiscard]] std::optional<Rated> best_step(InstanceId id, const Placement& from,
                                               double limit = kUnknown) const {
    const Placement& to = wanted_[id.index()];
    const int now = left_from(id, from);
    std::optional<Rated> best;
    const auto try_move = [&](Move move) {
      if (!work_.allows(id, move)) return;
      const Way rest = reach_.way(task_.cluster, id, after(from, move), to);
      if (!rest.exists() || rest.steps >= now) return;
      const auto score = work_.score_below(best ? best->score : limit, id, move);
      if (score && task_.allows(work_.state(), id, move)) best = Rated{move, *score};
    };
    for_each_move(work_.kinds(id), from, std::array{to.primary, to.secondary}, try_move);
    return best;
  }

  void take(InstanceId id, Move move) {
    const Placement before = work_.state()[id];
    if (!work_.make(id, move)) return;
    work_.keep();
    result_.steps.push_back({id, move, before, work_.state()[id], work_.score()});
    copied_ += copied_mib(task_.cluster, id, move);
    has_progress_ = true;
  }

  // Steps made room: those that were impossible get another try.
  bool retry() {
    if (!has_progress_ || waiting_.empty()) return false;
    has_progress_ = false;
    for (const InstanceId id : waiting_) push(id, kUnknown);
    waiting_.clear();
    return true;
  }

  /// One instance goes its way by a stop; true: it did, and others may have room now.
  bool make_detours() {
    std::size_t tried = 0;
    for (const InstanceId id : waiting_) {
      if (++tried > kDetours || ++tries_ > kMostTries || task_.is_past(kLate)) return false;
      if (left(id) == 0 || is_full(2) ||
          static_cast<std::int64_t>(result_.steps.size()) + 2 > task_.most.steps)
        continue;
      const auto first = best_stop(id);
      if (!first) continue;
      take(id, *first);
      const auto second = best_step(id, work_.state()[id]);
      if (second) take(id, second->move);
      std::erase(waiting_, id);  // the loop ends here
      if (left(id) > 0) push(id, kUnknown);
      return true;
    }
    return false;
  }

  /// The first of two steps to the lowest score, where none leads nearer at once. Together they do,
  /// so nobody goes in a circle.
  [[nodiscard]] std::optional<Move> best_stop(InstanceId id) {
    const int now = left(id);
    double best_score = kUnknown;
    std::optional<Move> best;
    const auto try_stop = [&](Move move) {
      if (!work_.allows(id, move) || !task_.allows(work_.state(), id, move) ||
          !work_.make(id, move))
        return;
      const auto second = best_step(id, work_.state()[id], best_score);
      const bool leads_on = second && left_from(id, after(work_.state()[id], second->move)) < now;
      if (leads_on && copied_ + copied_mib(task_.cluster, id, move) +
                              copied_mib(task_.cluster, id, second->move) <=
                          task_.most.mib) {
        best_score = second->score;
        best = move;
      }
      work_.take_back();
    };
    try_stop({MoveKind::Failover, {}});
    if (best) return best;  // nothing is copied for it
    const MoveKinds kinds = work_.kinds(id);
    const std::size_t count = std::min(work_.targets().size(), kDetourTargets);
    for (std::size_t t = 0; t < count; ++t) {
      const NodeId target = work_.targets()[t * work_.targets().size() / count];
      for (const MoveKind kind : kinds.per_target()) try_stop({kind, target});
    }
    return best;
  }

  const OrderTask& task_;
  const std::vector<Placement>& wanted_;
  std::vector<InstanceId> urgent_;
  Reach reach_;
  WorkState work_;
  BalanceResult result_;
  std::priority_queue<std::pair<double, std::int32_t>>
      queue_;  ///< value when last looked at, minus the instance's index
  std::vector<InstanceId> waiting_;
  std::int64_t copied_ = 0;
  std::size_t tries_ = 0;  ///< to go by a stop
  bool has_progress_ = false;
};

}  // namespace

// Who finds no room in the end may have had it earlier: the order is made anew with these first.
OrderedPlan order_steps(const OrderTask& task, const std::vector<Placement>& wanted) {
  std::vector<InstanceId> urgent;
  for (int attempt = 1;; ++attempt) {
    Orderer orderer(task, wanted, urgent);
    const std::size_t known = urgent.size();
    for (const InstanceId id : orderer.go_direct()) {
      if (!contains(urgent, id)) urgent.push_back(id);
    }
    if (urgent.size() == known || urgent.size() > kMostUrgent || attempt == kAttempts ||
        task.never_worse || task.is_past(kLate))
      return orderer.finish();
  }
}

namespace {

/// Set by set: the first step that is left, then each that shares no node with the set nor with a
/// step that it passes.
std::vector<BalanceStep> gathered(std::size_t nodes, std::vector<BalanceStep> left) {
  std::vector<BalanceStep> order;
  while (!left.empty()) {
    std::vector<bool> is_used(nodes);
    std::vector<BalanceStep> rest;
    for (BalanceStep& step : left) {
      const std::array own{step.before.primary, step.before.secondary, step.after.primary,
                           step.after.secondary};
      const bool stays = std::ranges::any_of(
          own, [&](NodeId node) { return !node.is_none() && is_used[node.index()]; });
      for (const NodeId node : own) {
        if (!node.is_none()) is_used[node.index()] = true;
      }
      (stays ? rest : order).push_back(step);
    }
    left = std::move(rest);
  }
  return order;
}

}  // namespace

void gather_job_sets(const OrderTask& task, BalanceResult& plan) {
  try_gather_job_sets(task, plan);
}

bool try_gather_job_sets(const OrderTask& task, BalanceResult& plan) {
  if (plan.steps.empty()) return true;
  std::vector<BalanceStep> steps = gathered(task.cluster.nodes.size(), plan.steps);
  WorkState work(task.cluster, task.start, task.part, task.options);
  for (BalanceStep& step : steps) {
    const double last = work.score();
    if (!work.make(step.instance, step.move)) return false;
    work.keep();
    step.after = work.state()[step.instance];
    step.score = work.score();
    if (task.never_worse && step.score >= last) return false;
  }
  plan.steps = std::move(steps);
  plan.state = work.state();
  plan.score_after = plan.steps.back().score;
  return true;
}

}  // namespace ballast::ganeti
