// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/planning/builder.hpp"

#include "ganeti/model/move.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/score/metrics.hpp"

#include <algorithm>
#include <cmath>

namespace ballast::ganeti {
namespace {

bool keeps_traffic(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                   std::int64_t most_mib) {
  std::vector<std::int64_t> sent(cluster.nodes.size());
  std::vector<std::int64_t> received(cluster.nodes.size());
  for (const BalanceStep& step : steps) {
    const std::int64_t mib = copied_mib(cluster, step.instance, step.move);
    if (mib <= 0) continue;
    std::int64_t& from = sent[copy_source(step.move.kind, step.before).index()];
    std::int64_t& to = received[step.move.target.index()];
    from += mib;
    to += mib;
    if (std::max(from, to) > most_mib) return false;
  }
  return true;
}

}  // namespace

std::vector<std::size_t> resources_of(const Cluster& cluster, const BalanceStep& step) {
  std::vector<std::size_t> resources;
  for (const NodeId node : touched_nodes(step.before, step.after))
    resources.push_back(node.index());
  for (const RuleId rule : cluster[step.instance].rules) {
    if (cluster.rules[rule].kind != RuleKind::Pin && !cluster.rules[rule].price)
      resources.push_back(cluster.nodes.size() + static_cast<std::size_t>(rule));
  }
  return resources;
}

std::vector<plan::Task> step_tasks(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                                   double rate_mib, double step_seconds) {
  std::vector<plan::Task> tasks;
  std::vector<std::size_t> last_users(cluster.nodes.size() + cluster.rules.list.size(),
                                      steps.size());
  const auto recoveries = first_recoveries(cluster, steps);
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const auto mib = static_cast<double>(copied_mib(cluster, steps[i].instance, steps[i].move));
    tasks.push_back({step_seconds + std::min(1e12, mib / rate_mib), mib > 0});
    for (const auto& [node, last] : recoveries) {
      if (mib > 0) tasks[i].predecessors.push_back(last);
    }
    for (std::size_t k = i; k == i || (k < steps.size() && steps[k - 1].move.joined > 1); ++k) {
      for (const std::size_t resource : resources_of(cluster, steps[k])) {
        if (last_users[resource] < i) tasks[i].predecessors.push_back(last_users[resource]);
        last_users[resource] = i;
      }
    }
  }
  return tasks;
}

std::int64_t seconds_of(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                        const Window& window) {
  double end = 0;
  for (const plan::Task& task : scheduled_tasks(cluster, steps, window))
    end = std::max(end, task.start + task.seconds);
  return std::llround(end);
}

bool is_within(const Cluster& cluster, const std::vector<BalanceStep>& steps,
               const Window& window) {
  if (window.per_node_mib && !keeps_traffic(cluster, steps, *window.per_node_mib)) return false;
  return !window.seconds || seconds_of(cluster, steps, window) <= *window.seconds;
}

}  // namespace ballast::ganeti
