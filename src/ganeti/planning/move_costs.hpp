// SPDX-License-Identifier: BSD-2-Clause
// What a move costs in time, downtime and soft limits.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/failover/outages.hpp"
#include "ganeti/model/node_checks.hpp"
#include "ganeti/model/refusal.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/replay.hpp"

namespace ballast::ganeti {

// The cost model of all Ganeti plans: how long a move takes, and when the steps of a plan run.

/// What the defaults of DRBD's max-buffers and Ganeti's migration_bandwidth allow, in MiB/s.
inline constexpr double kDefaultResyncMib = 40;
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

/// The MiB/s of each disk's copy on this node: the median of recent copies, within the limit.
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

/// Says that resync_mib() comes from finished jobs; empty if it does not.
std::string measured_rate(const Cluster& cluster, NodeId node);

/// Whether a move may be made in a state.
using MoveFilter = std::function<bool(const State&, InstanceId, Move)>;

// What the steps of a plan do to outages and to N+1.

/// Whether the step starts an instance that is down on another node.
bool is_recovery(const Cluster& cluster, const BalanceStep& step);

/// Whether the instance was down in the snapshot, and an earlier step has started it at this place.
bool is_recovered(const Cluster& cluster, InstanceId id, const Placement& at);

/// None unless an instance is still down after a plan. The advice is left out if none can move.
std::optional<plan::Warning> still_down_warning(const Cluster& cluster, const State& after,
                                                const Part& part, std::string_view advice = {});

/// The nodes whose shortfall a move deepens, each with the deepest that it gets. That can be while
/// the instance passes through its secondary node.
std::map<NodeId, std::int64_t> deepened_shortfalls(const Cluster& cluster, const State& state,
                                                   InstanceId id, Move move);

/// The MiB that the move adds to these shortfalls.
std::int64_t added_shortfall(const Cluster& cluster, const State& state, InstanceId id, Move move);

/// Replaces the plan's warnings about unmet goals. It simulates the failure of each node before,
/// during and after the plan, but does not repeat what NodeState::fails_n1 says.
void check_goals(const Cluster& cluster, const State& start, const Part& part, plan::Plan& plan);

/// No copy starts before the recoveries that precede all copies are done. For each node that is
/// down, this gives the index of the last of them, by the node's id.
std::map<NodeId, std::size_t> first_recoveries(const Cluster& cluster,
                                               const std::vector<BalanceStep>& steps);

/// A move that exceeds a soft limit, which a drain or --ignore-soft-errors allows.
struct SoftViolation {
  enum class Duration : std::uint8_t { Unknown, Temporary, Lasting };
  int step = 0;
  InstanceId instance;
  Refusal refusal;
  std::string reason;
  Duration duration = Duration::Unknown;
};

/// The violation of a step. `state` must be the state before the step.
std::optional<SoftViolation> soft_violation(const Cluster& cluster, const State& state, int step,
                                            const ResolvedStep& resolved);

/// Call this after the step of the violation and after each later step.
void update_duration(const Cluster& cluster, const State& state, SoftViolation& violation);

plan::Warning warning_of(const Cluster& cluster, const SoftViolation& violation);

/// Adds to the step what the verdict needs, so that it does not depend on the text of the warning.
void record(const SoftViolation& violation, plan::Step& step);

}  // namespace ballast::ganeti
