// SPDX-License-Identifier: BSD-2-Clause
// What the assessments of a plan's states mean for the plan.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "fdb/checks/margins.hpp"
#include "fdb/checks/warnings.hpp"
#include "fdb/simulation/database/assessment.hpp"

namespace ballast::fdb {

struct PlanState {
  int step = 0;        ///< the number of the step after which it begins; 0 before the first
  bool lasts = false;  ///< for long enough that data moves as forecast
  const Assessment* assessment = nullptr;
};

/// The states in their order, starting with the snapshot. They point into the simulation.
std::vector<PlanState> states_of(const Simulation& simulation);

/// The states in which data or logs are down.
std::vector<WeakMoment> degraded_moments(const Simulation& simulation);

/// The highest fill of any store with replicas or a log, if the sizes are known.
std::optional<std::int64_t> peak_fill_percent(const Simulation& simulation);

/// The restarts that happen before a lack of fault tolerance has ended.
void warn_of_early_restarts(WarningList& list);

/// Full disks, data on log pods, and data that cannot move.
void warn_of_data_movement(WarningList& list);

/// The most that any step needs beyond what `start` has.
Footprint extra_footprint(const World& start, const Simulation& simulation);

/// Sets Plan::tolerance and Plan::pods, and names the logical fault domains in a note.
void add_layout(const Cluster& snapshot, const Simulation& simulation, plan::Plan& plan);

}  // namespace ballast::fdb
