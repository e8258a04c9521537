// SPDX-License-Identifier: BSD-2-Clause
// How long a plan takes.
#pragma once

#include "ballast/plan.hpp"

#include <cstdint>
#include <functional>
#include <optional>

namespace ballast::plan {

struct Transfer {
  std::optional<double> rate_mib;  ///< MiB/s of one transfer; none: copies are not counted
  std::int64_t parallel = 1;       ///< transfers at a time; precondition: > 0
};

/// A value of Transfer::parallel that is no limit. hbal -X starts all jobs of a job set at once.
inline constexpr std::int64_t kAllTransfers = 1'000'000;

/// A step in a schedule by dependencies, which estimates, timelines and hbal -X share.
struct Task {
  double seconds = 0;
  bool is_copy = false;  ///< it sends disks or memory, and counts against the limit
  std::vector<std::size_t> predecessors{};  ///< indices, all below its own
  enum class State : std::uint8_t { Waiting, Running, Done } state = State::Waiting;
  double start = 0;
};

/// Starts, in index order, the tasks whose predecessors are done, as far as the limit on copies and
/// then `may_start` allow. Returns their indices.
std::vector<std::size_t> start_tasks(std::vector<Task>& tasks, std::int64_t parallel,
                                     const std::function<bool(std::size_t)>& may_start);
/// Simulates the tasks that are not done, sets their `start`, and returns when the last one ends.
double schedule(std::vector<Task>& tasks, std::int64_t parallel);
/// One task for each step, with the steps that it waits for.
std::vector<Task> tasks_of(const Plan& plan, const std::function<double(const Step&)>& seconds_of);
/// The option "parallel" of a Ganeti plan, which marks it as running by dependencies, or else 0.
std::int64_t parallel_copies(const Plan& plan);
/// The option "rate" of a Ganeti plan, in MiB/s.
std::optional<double> recorded_rate(const Plan& plan);

/// Seconds from the plan's clock on, before which its operator cannot come to the step; 0 where the
/// planner does not say ("after_seconds" among the system's own facts).
std::int64_t earliest_seconds(const Step& step);

/// Whether some step says how long its copying takes under the system's own rate limits
/// ("copy_seconds" among its facts). Such a time is an estimate, not a bound.
bool is_paced(const Plan& plan);

/// Fills Cost::seconds_at_least of each step that copies, the total, and the assumption "TIME" that
/// says what was counted. A bound from below: phases follow each other; within one, a step takes
/// its rule waits and its copy, and all copies share the transfers. A step of Ganeti is one
/// transfer, and a move also takes the "other_seconds" among its facts; what a step of a database
/// moves is spread over all of them. A plan that runs by dependencies follows that schedule
/// instead, and records the new number of transfers.
void estimate_time(Plan& plan, const Transfer& transfer);

/// Fills Totals::per_node from the links of the steps of a Ganeti plan.
void count_traffic(Plan& plan);

}  // namespace ballast::plan
