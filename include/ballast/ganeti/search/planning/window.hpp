// SPDX-License-Identifier: BSD-2-Clause
// As much of a plan as fits into a window of time, and into what each node may read and write.
#pragma once

#include "ballast/ganeti/search/balance/balance.hpp"
#include "ballast/plan/estimate.hpp"

#include <cstdint>
#include <optional>

namespace ballast::ganeti {

struct Window {
  std::optional<std::int64_t> seconds;
  std::optional<double> rate_mib;            ///< MiB/s of one copy; none: the cluster's limit
  std::int64_t parallel = 1;                 ///< transfers at a time
  std::optional<std::int64_t> per_node_mib;  ///< most that a node receives, and most that it sends
  bool by_dependencies = false;              ///< instead of job sets

  [[nodiscard]] bool is_open() const { return !seconds && !per_node_mib; }
  /// MiB that can be copied within the time at most; none: no limit, or no rate.
  [[nodiscard]] std::optional<std::int64_t> most_mib() const;
};

/// What each command of a step takes besides its transfer.
inline constexpr double kStepSeconds = 30;
/// A rate for callers of step_tasks() that know none.
inline constexpr double kDefaultRateMib = 100;

/// What a step has to itself, as in NodeUse: its nodes by index, and after all nodes the rules that
/// tie its instance to others. Its validity depends on nothing else.
std::vector<std::size_t> resources_of(const Cluster& cluster, const BalanceStep& step);

/// Each step depends on the last earlier user of each of its resources. Joined moves take their
/// resources together, so that once the first has started, the others wait for no further step.
/// Copies also wait for the steps before the first copy that start instances which are down.
std::vector<plan::Task> step_tasks(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                                   double rate_mib, double step_seconds);

bool is_within(const Cluster& cluster, const std::vector<BalanceStep>& steps, const Window& window);

/// Leaves out the steps that do not fit; those after them are made where they still can be. What
/// raises the score at the end is left out, too. Moves that are joined stay or go together. The
/// first `settled` steps stay whatever they take, and count.
void fit_into(const Cluster& cluster, const State& start, const Part& part,
              const BalanceOptions& options, const Window& window, BalanceResult& plan,
              std::size_t settled = 0);

/// The estimated time of the steps.
std::int64_t seconds_of(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                        const Window& window);

}  // namespace ballast::ganeti
