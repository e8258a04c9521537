// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/optimizer/ranking.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <ranges>
#include <span>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/optimizer/effort.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/occupancy.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/locations.hpp"
#include "ganeti/planning/recovery.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {
namespace {

using Fault = Faults::value_type;

Fault& fault_of(Faults& faults, Criterion criterion) {
  return faults[static_cast<std::size_t>(criterion)];
}

/// A restart that only lowers a violation must do so by a tenth of the node's capacity.
constexpr double kPointsOfRestart = kPointsOfExcess / 10;

/// Each of these costs a replay of the plan.
constexpr std::size_t kMostDroppedSteps = 12;

/// What it is worth to lower the violations of a criterion without ending one.
struct PartialRepair {
  Criterion criterion;
  double least_for_copies;  ///< as a share of a node's capacity
  double points_of_share;
};

constexpr auto kPartialRepairs = std::to_array<PartialRepair>({
    {Criterion::Placement, 0.02, kPointsOfExcess},
    // Only a copy frees space, and it frees as much as it copies.
    {Criterion::Space, 0.01, std::numeric_limits<double>::infinity()},
});

Fault deficit_of(const MoveProblem& problem, const Goal& goal, const State& state) {
  const Deficit total = MendTask{problem.cluster, problem.part, problem.options, goal}.total(state);
  return {total.count, total.whole_amount()};
}

bool has_any(std::span<const Fault> faults) {
  return std::ranges::any_of(faults, [](const Fault& fault) { return fault != Fault(); });
}

std::array<std::size_t, kCriteria> order_of_criteria(RepairScope scope) {
  std::array<std::size_t, kCriteria> order{};
  std::iota(order.begin(), order.end(), std::size_t{0});
  if (scope != RepairScope::Everything) {
    const auto lowest = std::ranges::find(order, std::to_underlying(Criterion::Location));
    std::rotate(lowest, lowest + 1, order.end());
  }
  return order;
}

/// None if a later step needs that of this instance.
std::optional<BalanceResult> without_steps_of(const MoveProblem& problem, Steps steps,
                                              InstanceId id) {
  std::erase_if(steps, [&](const BalanceStep& step) { return step.instance == id; });
  WorkState work(problem.cluster, problem.start, problem.part, problem.options);
  for (const BalanceStep& step : steps) {
    if (!work.make(step.instance, step.move)) return std::nullopt;
    work.keep();
  }
  return plan_of_steps(order_task(problem), std::move(steps));
}

}  // namespace

Faults faults_at_end(const MoveProblem& problem, const State& end, RepairScope scope) {
  const Cluster& cluster = problem.cluster;
  const Part& part = problem.part;
  const auto count = [&](const auto& is_faulty) {
    return std::ranges::count_if(part.instances,
                                 [&](InstanceId id) { return is_faulty(cluster, id, end[id]); });
  };
  const auto is_stopped = [](const Cluster& all, InstanceId id, const Placement& at) {
    return is_down(all, id, at);
  };
  const auto runs_offline = [](const Cluster& all, InstanceId /*id*/, const Placement& at) {
    return all[at.primary].is_offline;
  };

  Faults faults{};
  fault_of(faults, Criterion::Recovery) = {count(is_stopped), count(needs_recovery)};
  if (problem.options.evacuation) {
    fault_of(faults, Criterion::Drain) = {
        count(runs_offline), static_cast<std::int64_t>(left_on_offline_nodes(cluster, part, end))};
  }

  // The stranded instances do not count one by one. No search lowers their number, so a plan would
  // win by chance, at any cost.
  const Takeovers takeovers(cluster, end, target_nodes(cluster, part));
  fault_of(faults, Criterion::Takeover).first = std::ssize(takeovers.stranded());

  const auto measure = [&](Criterion criterion, const std::unique_ptr<Goal>& goal) {
    fault_of(faults, criterion) = deficit_of(problem, *goal, end);
  };
  measure(Criterion::Rules, repair_goal(cluster, part, RepairScope::RulesOnly));
  measure(Criterion::Placement, repair_goal(cluster, part, scope));
  measure(Criterion::Space, space_goal(cluster));
  measure(Criterion::Location, location_goal(cluster, part));
  return faults;
}

Faults faults_of(const MoveProblem& problem, const BalanceResult& plan, RepairScope scope) {
  Faults faults = faults_at_end(problem, plan.state, scope);
  const PlanHarm harm = harm_of_steps(order_task(problem), plan.steps);
  fault_of(faults, Criterion::UnsafeCopy).first = harm.unsafe_copies;
  fault_of(faults, Criterion::Interruption).first = harm.interruptions;
  fault_of(faults, Criterion::Shortfall).second = harm.shortfall_mib;
  fault_of(faults, Criterion::LostTakeover).first = harm.lost_takeovers;
  fault_of(faults, Criterion::FilledUnit).first = harm.filled_units;
  return faults;
}

Contest::Contest(const MoveProblem& problem, AimMeasure aim, RepairScope scope)
    : problem_(problem),
      aim_(std::move(aim)),
      scope_(scope),
      first_faults_(faults_at_end(problem, problem.start, scope)),
      best_(problem.empty_plan()),
      standing_{.faults = first_faults_},
      value_(aim_(best_)) {}

void Contest::keep_peak() {
  const Occupancy start(problem_, problem_.start);
  first_peak_ = {.share = start.first_peak(), .preference_points = start.preference_points()};
}

Contest::Standing Contest::standing_of(const BalanceResult& plan) const {
  Faults faults = faults_of(problem_, plan, scope_);
  const double interruptions = as_double(fault_of(faults, Criterion::Interruption).first);
  return {.faults = faults,
          .price = balancing_points(problem_.budget, plan.steps) + kPointsOfRestart * interruptions,
          .copied_mib = total_copied_mib(problem_.cluster, plan.steps)};
}

std::weak_ordering Contest::compare(const Standing& a, const Standing& b) const {
  for (const std::size_t index : order_of_criteria(scope_)) {
    const std::weak_ordering order = a.faults[index] <=> b.faults[index];
    if (std::is_eq(order)) continue;
    const PartialRepair* partial =
        find_by(kPartialRepairs, static_cast<Criterion>(index), &PartialRepair::criterion);
    if (partial == nullptr || a.faults[index].first != b.faults[index].first) return order;

    const Standing& lower = std::is_lt(order) ? a : b;
    const Standing& higher = std::is_lt(order) ? b : a;
    const double share = as_double(higher.faults[index].second - lower.faults[index].second) /
                         Deficit::kUnitsOfShare;
    const bool is_substantial =
        lower.copied_mib <= higher.copied_mib || share >= partial->least_for_copies;
    if (is_substantial && share * partial->points_of_share >= lower.price - higher.price)
      return order;
  }
  return std::weak_ordering::equivalent;
}

bool Contest::is_needlessly_fuller(const BalanceResult& plan, const Faults& faults) const {
  if (!first_peak_) return false;
  for (std::size_t index = 0; index < kEndCriteria; ++index) {
    if (faults[index].first < first_faults_[index].first) return false;
  }
  // The instances of offline nodes must go somewhere.
  if (left_on_offline_nodes(problem_.cluster, problem_.part, plan.state) <
      left_on_offline_nodes(problem_.cluster, problem_.part, problem_.start))
    return false;

  const Occupancy end(problem_, plan.state);
  return end.first_peak() > first_peak_->share + kRoundingOfShares &&
         end.preference_points() > first_peak_->preference_points - kRoundingOfPoints;
}

bool Contest::offer(const BalanceResult& plan) {
  if (plan.steps.empty()) return best_.steps.empty();
  if (!problem_.budget.allows(plan.steps)) return false;
  const Standing standing = standing_of(plan);
  const std::weak_ordering order = compare(standing, standing_);
  if (std::is_gt(order) || is_needlessly_fuller(plan, standing.faults)) return false;
  const AimValue value = aim_(plan);
  if (std::is_eq(order) && !(value < value_)) return value == value_;

  const double lower_bound = best_.lower_bound;
  best_ = plan;
  best_.lower_bound = lower_bound;
  standing_ = standing;
  value_ = value;
  return true;
}

// The searches that count only steps take any copy that lowers a violation.
void Contest::drop_unpaid_steps() {
  const Cluster& cluster = problem_.cluster;
  if (best_.steps.empty() || !leaves_faults() || cluster.is_recovering) return;
  const Occupancy end(problem_, best_.state);
  const auto still_violates = [&](NodeId node) {
    return !node.is_none() && end.is_violating(node);
  };
  const auto restarts = [&](const BalanceStep& step) {
    return needs_restart(cluster[step.instance], step.before, step.after);
  };
  Steps doubtful = filtered(best_.steps, [&](const BalanceStep& step) {
    const bool is_dear = restarts(step) || copied_mib(cluster, step.instance, step.move) > 0;
    return is_dear && cluster[step.instance].rules.empty() &&
           (still_violates(step.before.primary) || still_violates(step.before.secondary));
  });
  std::ranges::stable_sort(doubtful, std::greater{}, [&](const BalanceStep& step) {
    return std::pair(restarts(step), copied_mib(cluster, step.instance, step.move));
  });

  for (const BalanceStep& step : doubtful | std::views::take(kMostDroppedSteps)) {
    if (const auto shorter = without_steps_of(problem_, best_.steps, step.instance))
      offer(*shorter);
  }
}

Propose Contest::after(const BalanceResult& opening) {
  return [this, &opening](const BalanceResult& rest) { return offer(followed_by(opening, rest)); };
}

bool Contest::leaves_faults() const {
  return has_any(std::span(standing_.faults).first(kEndCriteria));
}

bool Contest::does_harm() const {
  return has_any(std::span(standing_.faults).subspan(kEndCriteria));
}

bool Contest::adds_harm(const BalanceResult& plan) const {
  const Faults faults = faults_of(problem_, plan, scope_);
  for (std::size_t criterion = kEndCriteria; criterion < kCriteria; ++criterion) {
    if (faults[criterion] > standing_.faults[criterion]) return true;
  }
  return false;
}

bool Contest::has_fewer_faults(const BalanceResult& plan) const {
  return problem_.budget.allows(plan.steps) && std::is_lt(compare(standing_of(plan), standing_));
}

}  // namespace ballast::ganeti
