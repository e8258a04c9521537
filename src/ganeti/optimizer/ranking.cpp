// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/optimizer/ranking.hpp"

#include <algorithm>
#include <cmath>
#include <span>

#include "core/collect.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/improve.hpp"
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

/// The amount is in millionths, so that the rounding of a sum decides nothing.
Fault deficit_of(const MoveProblem& problem, const Goal& goal, const State& state) {
  const Deficit total = MendTask{problem.cluster, problem.part, problem.options, goal}.total(state);
  return {total.count, truncated(std::round(1e6 * total.amount))};
}

bool has_any(std::span<const Fault> faults) {
  return std::ranges::any_of(faults, [](const Fault& fault) { return fault != Fault(); });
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
      best_(problem.empty_plan()),
      rank_(faults_at_end(problem, problem.start, scope), aim_(best_)) {}

bool Contest::offer(const BalanceResult& plan) {
  if (plan.steps.empty()) return best_.steps.empty();
  if (!problem_.budget.allows(plan.steps)) return false;
  const std::pair rank(faults_of(problem_, plan, scope_), aim_(plan));
  if (!(rank < rank_)) return rank == rank_;

  const double lower_bound = best_.lower_bound;
  best_ = plan;
  best_.lower_bound = lower_bound;
  rank_ = rank;
  return true;
}

Propose Contest::after(const BalanceResult& opening) {
  return [this, &opening](const BalanceResult& rest) { return offer(followed_by(opening, rest)); };
}

bool Contest::leaves_faults() const { return has_any(std::span(rank_.first).first(kEndCriteria)); }

bool Contest::does_harm() const { return has_any(std::span(rank_.first).subspan(kEndCriteria)); }

bool Contest::adds_harm(const BalanceResult& plan) const {
  const Faults faults = faults_of(problem_, plan, scope_);
  for (std::size_t criterion = kEndCriteria; criterion < kCriteria; ++criterion) {
    if (faults[criterion] > rank_.first[criterion]) return true;
  }
  return false;
}

bool Contest::has_fewer_faults(const BalanceResult& plan) const {
  return problem_.budget.allows(plan.steps) && faults_of(problem_, plan, scope_) < rank_.first;
}

}  // namespace ballast::ganeti
