// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/model/move_trials.hpp"
#include "ganeti/optimizer/improve.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <span>

#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/optimizer/order.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {

namespace {

constexpr double kLeastGain = 0.001;

/// One unit's free fractions, kept as sums: a screen. Near 0 they lose half of their digits.
class Fractions {
 public:
  Fractions(const Cluster& cluster, const State& state, const std::vector<NodeId>& nodes,
            StorageKeyId unit)
      : cluster_(cluster),
        unit_(unit),
        values_(cluster.nodes.size(), kNone),
        per_mib_(cluster.nodes.size()) {
    for (const NodeId node : nodes) {
      values_[node.index()] = read(node, state[node]);
      if (values_[node.index()] == kNone) continue;
      count_ += 1;
      per_mib_[node.index()] = share_of_mib(node, state[node]);
      add(values_[node.index()], 1);
    }
  }

  [[nodiscard]] double on(NodeId node) const { return values_[node.index()]; }
  [[nodiscard]] double deviation() const { return deviation_of(sum_, squares_); }
  [[nodiscard]] double with(std::span<const MoveEffect::Changed> changed) const {
    double sum = sum_;
    double squares = squares_;
    for (const MoveEffect::Changed& one : changed) {
      const double old = values_[one.node.index()];
      if (old == kNone) continue;
      const double now = read(one.node, one.state);
      sum += now - old;
      squares += now * now - old * old;
    }
    return deviation_of(sum, squares);
  }
  /// The variance after `mib` of this unit have moved, without asking the model. None if a node's
  /// fraction does not simply follow the space that is used.
  [[nodiscard]] std::optional<double> variance_after(NodeId from, NodeId to, double mib) const {
    const double freed = mib * per_mib_[from.index()];
    const double taken = mib * per_mib_[to.index()];
    if (taken == 0 || (on(from) != kNone && (freed == 0 || on(from) + freed > 1)))
      return std::nullopt;
    const double mean = (sum_ + freed - taken) / count_;
    const double squares = squares_ + freed * (2 * on(from) + freed) + taken * (taken - 2 * on(to));
    return squares / count_ - mean * mean;
  }
  void update(NodeId node, const NodeState& state) {
    double& value = values_[node.index()];
    if (value == kNone) return;
    add(value, -1);
    value = read(node, state);
    per_mib_[node.index()] = share_of_mib(node, state);
    add(value, 1);
  }

 private:
  static constexpr double kNone = -1;  // an offline node, or one without the unit

  [[nodiscard]] double read(NodeId node, const NodeState& state) const {
    const auto fraction = unit_fraction(cluster_, cluster_[node], state, unit_);
    return fraction ? fraction->now : kNone;
  }
  [[nodiscard]] double share_of_mib(NodeId node, const NodeState& state) const {
    const Capacity& capacity = state.capacity(find_unit(cluster_[node], unit_)->capacity);
    const bool is_plain = !cluster_[node].has_exclusive_storage && !capacity.is_shared &&
                          capacity.total_mib > 0 && capacity.excess_mib == 0;
    return is_plain ? 1 / static_cast<double>(capacity.total_mib) : 0;
  }
  void add(double value, double sign) {
    sum_ += sign * value;
    squares_ += sign * value * value;
  }
  [[nodiscard]] double deviation_of(double sum, double squares) const {
    if (count_ == 0) return 0;
    const double mean = sum / count_;
    return std::sqrt(std::max(0.0, squares / count_ - mean * mean));
  }

  const Cluster& cluster_;
  StorageKeyId unit_;
  std::vector<double> values_;   ///< by NodeId
  std::vector<double> per_mib_;  ///< by NodeId: what one MiB changes; 0 if that is not constant
  double count_ = 0;
  double sum_ = 0;
  double squares_ = 0;
};

bool uses(const Instance& instance, StorageKeyId unit) {
  return has_secondary(instance.disk_template) &&
         std::any_of(instance.disks.begin(), instance.disks.end(),
                     [&](const Disk& disk) { return disk.unit == unit; });
}

/// MiB that the instance takes from the unit. None if it also takes from another unit of the same
/// name, which may be the same volume group.
std::optional<double> taken_from(const Cluster& cluster, const Instance& instance,
                                 StorageKeyId unit) {
  if (instance.is_forthcoming) return 0;
  double mib = 0;
  for (const Disk& disk : instance.disks) {
    for (const auto& [asked, size] :
         {std::pair(disk.unit, disk.taken_mib), std::pair(disk.meta_unit, disk.meta_mib)}) {
      if (asked == unit) {
        mib += static_cast<double>(std::max<std::int64_t>(0, size));
      } else if (!asked.is_none() && cluster[asked].key == cluster[unit].key) {
        return std::nullopt;
      }
    }
  }
  return mib;
}

/// The node whose copy a move of this kind gives up.
NodeId left_by(const Placement& placement, MoveKind kind) {
  const MoveEnds ends = ends_of(kind);
  const bool keeps_primary = ends.primary == MoveEnd::Primary || ends.secondary == MoveEnd::Primary;
  return keeps_primary ? placement.secondary : placement.primary;
}

class Leveller {
 public:
  Leveller(const Cluster& cluster, const State& state, const Part& part,
           const BalanceOptions& options, StorageKeyId unit, MoveFilter may_make)
      : may_make_(std::move(may_make)),
        cluster_(cluster),
        part_(part),
        options_(options),
        unit_(unit),
        work_(cluster, state, part, options),
        fractions_(cluster, state, work_.targets(), unit) {}

  BalanceResult run() {
    BalanceResult result;
    result.score_before = result.score_after = work_.score();
    result.lower_bound = score_lower_bound(cluster_, state_, part_.nodes);
    while (!is_full(result)) {
      const auto best = best_move(part_.instances);
      if (!best) break;
      take(*best, result);
    }
    result.state = state_;
    return result;
  }

  [[nodiscard]] bool can_move(InstanceId id) const { return best_move({&id, 1}).has_value(); }

 private:
  struct Choice {
    InstanceId instance;
    Move move;
    double deviation;
    double score;
  };

  [[nodiscard]] bool is_full(const BalanceResult& plan) const {
    return options_.max_length >= 0 &&
           static_cast<std::int64_t>(plan.steps.size()) >= options_.max_length;
  }

  [[nodiscard]] std::optional<Choice> best_move(std::span<const InstanceId> instances) const {
    std::optional<Choice> best;
    double limit = fractions_.deviation() - kLeastGain;
    for (const InstanceId id : instances) {
      if (!uses(cluster_[id], unit_)) continue;
      MoveKinds kinds = work_.kinds(id);
      kinds.failover = false;  // it moves no disks
      const auto mib = taken_from(cluster_, cluster_[id], unit_);
      for_each_move(kinds, state_[id], work_.targets(), [&](Move move) {
        if (!mib || may_reach(limit, id, move, *mib)) consider(id, move, limit, best);
      });
    }
    return best;
  }

  [[nodiscard]] bool may_reach(double limit, InstanceId id, Move move, double mib) const {
    constexpr double kMargin = 1e-10;  // of a variance of fractions; far above its rounding
    const NodeId from = left_by(state_[id], move.kind);
    const auto variance =
        from.is_none() ? std::nullopt : fractions_.variance_after(from, move.target, mib);
    return !variance || *variance <= limit * limit + kMargin;
  }

  void consider(InstanceId id, Move move, double& limit, std::optional<Choice>& best) const {
    const Placement& placement = state_[id];
    const NodeId from = left_by(placement, move.kind);
    // From a fuller node to an emptier one, or nothing is gained.
    if (!cluster_[from].is_offline && fractions_.on(move.target) <= fractions_.on(from)) return;
    if (may_make_ && !may_make_(state_, id, move)) return;
    const auto effect = work_.effect(id, move);
    if (!effect) return;
    const auto changed = changed_nodes(*effect);
    const double deviation = fractions_.with(changed);
    constexpr double kAlike = 1e-12;
    if (deviation > limit + (best ? kAlike : 0)) return;
    const double score = work_.score_of(*effect);
    if (best && deviation > best->deviation - kAlike && score >= best->score) return;
    best = Choice{id, move, deviation, score};
    limit = deviation;
  }

  void take(const Choice& choice, BalanceResult& result) {
    const Placement before = state_[choice.instance];
    work_.make(choice.instance, choice.move);
    work_.keep();
    for (const NodeId node : {before.primary, before.secondary, choice.move.target}) {
      fractions_.update(node, state_[node]);
    }
    result.score_after = choice.score;
    result.steps.push_back(
        {choice.instance, choice.move, before, state_[choice.instance], choice.score});
  }

  MoveFilter may_make_;
  const Cluster& cluster_;
  const Part& part_;
  const BalanceOptions& options_;
  StorageKeyId unit_;
  WorkState work_;
  const State& state_ = work_.state();
  Fractions fractions_;
};

/// An instance that moved twice goes there at once where it can: the net moves in a new order,
/// taken where they end alike with fewer steps or less data.
void compose(const Cluster& cluster, const State& start, const Part& part,
             const BalanceOptions& options, const MoveFilter& may_make, BalanceResult& plan) {
  const Cost most{static_cast<std::int64_t>(plan.steps.size()),
                  total_copied_mib(cluster, plan.steps)};
  OrderTask task{cluster, start, part, options, false, most, {}};
  task.may_make = may_make;
  OrderedPlan ordered = order_steps(task, plan.state.placements);
  const Cost cost{static_cast<std::int64_t>(ordered.plan.steps.size()),
                  total_copied_mib(cluster, ordered.plan.steps)};
  const bool is_cheaper = cost.steps <= most.steps && cost.mib <= most.mib &&
                          (cost.steps < most.steps || cost.mib < most.mib);
  if (ordered.stuck > 0 || !is_cheaper) return;
  gather_job_sets(task, ordered.plan);
  plan = std::move(ordered.plan);
}

}  // namespace

BalanceResult level_within(const MoveProblem& problem, StorageKeyId unit,
                           const MoveFilter& may_make) {
  return search_within(problem, [&](const MoveProblem& rest) {
    BalanceResult plan =
        Leveller(rest.cluster, rest.start, rest.part, rest.options, unit, rest.affordable(may_make))
            .run();
    compose(rest.cluster, rest.start, rest.part, rest.options, may_make, plan);
    return plan;
  });
}

bool has_levelling_move(const MoveProblem& problem, StorageKeyId unit, NodeId node,
                        const MoveFilter& may_make) {
  const Leveller leveller(problem.cluster, problem.start, problem.part, problem.options, unit,
                          may_make);
  const auto can_move = std::bind_front(&Leveller::can_move, &leveller);
  return std::ranges::any_of(problem.start[node].secondaries, can_move) ||
         std::ranges::any_of(problem.start[node].primaries, can_move);
}

}  // namespace ballast::ganeti
