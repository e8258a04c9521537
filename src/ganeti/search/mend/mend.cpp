// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/mend/mend.hpp"

#include <fmt/format.h>

#include "greedy.hpp"
#include "shorten.hpp"

namespace ballast::ganeti {
namespace {

constexpr double kRounding = 1e-9;

/// Of a step that lowers no deficit itself.
std::string side_purpose(const Cluster& cluster, const BalanceStep& step) {
  if (step.move.joined == 0) return "frees capacity for a later step";
  for (const RuleId rule : cluster[step.instance].rules) {
    const PlacementRule& one = cluster.rules[rule];
    if (one.is_bond()) return fmt::format("moves with the other instances of {}", one.name);
  }
  return "moves with the instances that it must stay with";
}

void add_purposes(const MendTask& task, State state, std::vector<BalanceStep>& steps) {
  for (BalanceStep& step : steps) {
    step.purpose = task.goal.purpose(step.instance, state, step.after);
    if (step.purpose.empty()) step.purpose = side_purpose(task.cluster, step);
    apply(
        state, step.instance,
        *evaluate(task.cluster, state, step.instance, step.move, task.options.ignore_soft_errors));
  }
}

}  // namespace

Deficit& Deficit::operator+=(const Deficit& other) {
  count += other.count;
  amount += other.amount;
  return *this;
}

bool is_less(const Deficit& a, const Deficit& b) {
  if (a.count != b.count) return a.count < b.count;
  return a.amount < b.amount - kRounding;
}

MendResult mend(const Cluster& cluster, const State& state, const Part& part,
                const BalanceOptions& options, const Goal& goal) {
  const MendTask task{cluster, part, options, goal};
  const std::int64_t work = usual_work(part);
  const Way way = shortened(task, state, mend_greedily(task, state, work), work);
  MendResult result;
  result.plan = plan_of_way(cluster, state, part, options, way);
  add_purposes(task, state, result.plan.steps);
  result.before = task.total(state);
  result.after = task.total(result.plan.state);
  return result;
}

}  // namespace ballast::ganeti
