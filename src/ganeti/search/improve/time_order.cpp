// SPDX-License-Identifier: BSD-2-Clause
// List scheduling: whenever a step ends, the most urgent valid steps with free resources start.
// Steps that end late or find no capacity are more urgent in the next attempt ("squeaky wheel").
#include <algorithm>
#include <map>
#include <set>

#include "ballast/core/collect.hpp"
#include "plan.hpp"

namespace ballast::ganeti {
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
  plan = plan_of_steps(task, std::move(order));
}

}  // namespace ballast::ganeti
