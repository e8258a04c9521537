// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/planning/budget.hpp"

#include <algorithm>
#include <cassert>
#include <limits>
#include <utility>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

double limit_or_infinity(std::optional<std::int64_t> limit) {
  return limit ? as_double(*limit) : std::numeric_limits<double>::infinity();
}

/// Calls `visit` with each amount of the ledger that the move uses, and with how much it uses.
template <class AnyLedger, class Visit>
void for_each_entry(AnyLedger& ledger, const Charge& charge, const Placement& before, Move move,
                    const Visit& visit) {
  visit(ledger.steps, 1.0);
  if (charge.is_transfer) visit(ledger.transfer_seconds, charge.seconds);
  for (const NodeId node : {before.primary, before.secondary, move.target}) {
    if (!node.is_none()) visit(ledger.seconds[node.index()], charge.seconds);
  }
  if (charge.mib <= 0) return;

  visit(ledger.mib, charge.mib);
  visit(ledger.sent_mib[copy_source(move.kind, before).index()], charge.mib);
  visit(ledger.received_mib[move.target.index()], charge.mib);
}

}  // namespace

double Ledger::share_of(const Charge& charge, const Placement& before, Move move) const {
  double share = 0;
  for_each_entry(*this, charge, before, move, [&](double left, double used) {
    share = std::max(share, used / std::max(0.0, left));
  });
  return share;
}

void Ledger::book(const Charge& charge, const Placement& before, Move move, double sign) {
  for_each_entry(*this, charge, before, move,
                 [&](double& left, double used) { left -= sign * used; });
}

Budget::Budget(const Cluster& cluster, const BudgetLimits& limits)
    : cluster_(&cluster), limits_(limits) {
  open_ledger();
}

void Budget::open_ledger() {
  const Window& window = limits_.window;
  const double seconds = limit_or_infinity(window.seconds);
  const std::vector<double> mib(cluster_->nodes.size(), limit_or_infinity(window.per_node_mib));
  left_ = {.steps = limit_or_infinity(limits_.steps),
           .mib = limit_or_infinity(limits_.mib),
           .transfer_seconds = seconds * as_double(window.parallel),
           .seconds = std::vector<double>(mib.size(), seconds),
           .sent_mib = mib,
           .received_mib = mib};
  for (const BalanceStep& step : earlier_)
    left_.book(charge_of(step.instance, step.move.kind, step.before), step.before, step.move, 1);
  if (!window.seconds || !window.by_dependencies) return;

  // A later step cannot use the gaps in which its node waited.
  const std::vector<plan::Task> tasks = scheduled_tasks(*cluster_, earlier_, window);
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    for (const NodeId node : touched_nodes(earlier_[i].before, earlier_[i].after))
      left_.seconds[node.index()] = seconds - tasks[i].start - tasks[i].seconds;
  }
}

Budget Budget::after(const Steps& steps) const {
  Budget rest = *this;
  if (is_renewed_) return rest;
  append_all(rest.earlier_, steps);
  rest.open_ledger();
  return rest;
}

Budget Budget::at_most(std::int64_t steps, std::int64_t mib) const {
  Budget less = *this;
  if (as_double(steps) < left_.steps) less.limits_.steps = std::ssize(earlier_) + steps;
  if (mib < std::numeric_limits<std::int64_t>::max() && as_double(mib) < left_.mib)
    less.limits_.mib = total_copied_mib(*cluster_, earlier_) + mib;
  less.open_ledger();
  return less;
}

Budget Budget::renewed() const {
  Budget endless(*cluster_, limits_);
  endless.is_renewed_ = true;
  return endless;
}

Budget Budget::unlimited() const {
  Window open = limits_.window;
  open.seconds.reset();
  open.per_node_mib.reset();
  return {*cluster_, {.window = open}};
}

bool Budget::allows(const Steps& steps) const {
  if (steps.empty() || !limits_sum()) return true;
  if (as_double(std::ssize(steps)) > left_.steps ||
      as_double(total_copied_mib(*cluster_, steps)) > left_.mib)
    return false;
  if (limits_.window.is_open()) return true;

  Steps all = earlier_;
  append_all(all, steps);
  return is_within(*cluster_, all, limits_.window);
}

bool Budget::may_afford(InstanceId id, Move move, const Placement& before) const {
  return left_.share_of(charge_of(id, move.kind, before), before, move) <= 1;
}

Charge Budget::charge_of(InstanceId id, MoveKind kind, const Placement& before) const {
  const MoveTime time = move_time(*cluster_, id, {kind, {}}, before, limits_.window.rate_mib);
  const std::int64_t mib = copied_mib(*cluster_, id, {kind, {}});
  return {.mib = as_double(mib),
          .seconds = as_double(time.seconds()),
          .serial_copy_seconds = mib > 0 ? as_double(mib) / copy_rate_mib(before.primary) : 0,
          .other_seconds = as_double(time.other_seconds),
          .is_transfer = mib > 0 || time.migrated_mib > 0};
}

double Budget::copy_rate_mib(NodeId node) const {
  return limits_.window.rate_mib.value_or(resync_mib(*cluster_, node));
}

bool Budget::limits_effort() const {
  return !is_renewed_ && (limits_.mib || !limits_.window.is_open());
}

std::optional<std::int64_t> Budget::steps_left() const {
  if (!limits_.steps || is_renewed_) return std::nullopt;
  return std::max<std::int64_t>(0, *limits_.steps - std::ssize(earlier_));
}

Budget budget_of(const Cluster& cluster, const BalanceOptions& options) {
  BudgetLimits limits;
  if (options.max_length >= 0) limits.steps = options.max_length;
  return {cluster, limits};
}

MoveProblem::MoveProblem(const Cluster& of_cluster, const State& from, const Part& of_part,
                         BalanceOptions how, Budget limits)
    : cluster(of_cluster), start(from), part(of_part), options(how), budget(std::move(limits)) {
  options.max_length = budget.steps_left().value_or(-1);
}

MoveProblem MoveProblem::after(const BalanceResult& first) const {
  return {cluster, first.state, part, options, budget.after(first.steps)};
}

MoveProblem MoveProblem::within(Budget other) const {
  return {cluster, start, part, options, std::move(other)};
}

MoveProblem MoveProblem::with_cluster(const Cluster& other) const {
  return {other, start, part, options, budget};
}

BalanceResult MoveProblem::empty_plan() const {
  const double score = full_score(cluster, start, part.nodes);
  return {.steps = {},
          .state = start,
          .score_before = score,
          .score_after = score,
          .lower_bound = score_lower_bound(cluster, start, part.nodes)};
}

MoveFilter MoveProblem::affordable(MoveFilter may_make) const {
  if (!budget.limits_effort()) return may_make;
  return [this, may_make = std::move(may_make)](const State& state, InstanceId id, Move move) {
    return budget.may_afford(id, move, state[id]) && (!may_make || may_make(state, id, move));
  };
}

BalanceResult followed_by(const BalanceResult& first, BalanceResult rest) {
  if (first.steps.empty()) return rest;
  rest.steps.insert(rest.steps.begin(), first.steps.begin(), first.steps.end());
  rest.score_before = first.score_before;
  return rest;
}

BalanceResult search_within(const MoveProblem& problem,
                            const std::function<BalanceResult(const MoveProblem&)>& search) {
  BalanceResult plan = problem.empty_plan();
  for (bool has_overspent = true; has_overspent;) {
    MoveProblem rest = problem.after(plan);
    BalanceResult more = search(rest);
    has_overspent = !rest.budget.allows(more.steps);
    while (!rest.budget.allows(more.steps)) {
      while (!rest.budget.allows(more.steps)) more.steps.pop_back();
      rest.options.max_length = std::ssize(more.steps);
      more = search(rest);
      assert(std::ssize(more.steps) <= rest.options.max_length);
    }

    has_overspent = has_overspent && !more.steps.empty();
    plan = followed_by(plan, std::move(more));
  }
  return plan;
}

BalanceResult fitting_steps(const MoveProblem& problem, const Steps& steps,
                            const MoveFilter& may_make) {
  BalanceResult plan = problem.empty_plan();
  WorkState work(problem.cluster, problem.start, problem.part, problem.options);
  Budget rest = problem.budget;
  const auto make = [&](BalanceStep& step) {
    const State& state = work.state();
    if (!is_same_place(state[step.instance], step.before) ||
        !rest.may_afford(step.instance, step.move, step.before) ||
        (may_make && !may_make(state, step.instance, step.move)) ||
        !work.make(step.instance, step.move))
      return false;
    step.after = state[step.instance];
    step.score = work.score();
    return true;
  };

  for (auto first = steps.begin(); first != steps.end();) {
    const auto last = first + std::max(1, first->move.joined);
    Steps block(std::exchange(first, last), last);
    if (!std::ranges::all_of(block, make) || !rest.allows(block)) {
      work.take_back();
      continue;
    }
    work.keep();
    rest = rest.after(block);
    append_all(plan.steps, block);
  }

  plan.state = work.state();
  plan.score_after = work.score();
  return plan;
}

}  // namespace ballast::ganeti
