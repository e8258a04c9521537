// SPDX-License-Identifier: BSD-2-Clause
// The cost model of all Ganeti plans: how long a move takes, and when the steps of a plan run.
#pragma once

#include <functional>

#include "ballast/ganeti/search/planning/window.hpp"

namespace ballast::ganeti {

/// Ganeti's defaults for resync-rate and migration_bandwidth, in MiB/s.
inline constexpr double kDefaultResyncMib = 60;
inline constexpr double kDefaultMigrationMib = 32;

struct MoveTime {
  std::int64_t copy_seconds = 0;
  std::int64_t other_seconds = 0;  ///< kStepSeconds for each command, and the migrations
  std::int64_t migrated_mib = 0;
  /// How long the move takes until its instance has first changed its primary node.
  std::int64_t seconds_to_new_primary = 0;

  [[nodiscard]] std::int64_t seconds() const { return copy_seconds + other_seconds; }
};

/// `rate_mib` replaces the group's limit for disk copies.
MoveTime move_time(const Cluster& cluster, InstanceId id, Move move, const Placement& before,
                   std::optional<double> rate_mib);

/// The MiB/s to which Ganeti limits the copy of each disk on this node.
double resync_mib(const Cluster& cluster, NodeId node);

/// step_tasks() in this model. A task counts as a copy if it sends disks or memory.
std::vector<plan::Task> move_tasks(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                                   std::optional<double> rate_mib);

/// The same tasks with their starts, by job sets or by dependencies.
std::vector<plan::Task> scheduled_tasks(const Cluster& cluster,
                                        const std::vector<BalanceStep>& steps,
                                        const Window& window);

/// The rates that the times of the plan assume; empty if the input gave all that they need.
std::string assumed_rates(const Cluster& cluster, const plan::Plan& plan, bool has_rate);

/// Whether a move may be made in a state.
using MoveFilter = std::function<bool(const State&, InstanceId, Move)>;

/// fit_into(), which also leaves out the steps that `may_make` rejects after others are gone.
void fit_allowed_steps(const Cluster& cluster, const State& start, const Part& part,
                       const BalanceOptions& options, const Window& window,
                       const MoveFilter& may_make, BalanceResult& plan, std::size_t settled);

}  // namespace ballast::ganeti
