// SPDX-License-Identifier: BSD-2-Clause
// What steps cost and what partial repairs are worth, in the points of Occupancy.
#pragma once

#include "ganeti/planning/budget.hpp"

namespace ballast::ganeti {

/// A copy costs far more than a live migration, because its instance has no second replica
/// meanwhile.
inline constexpr double kPointsOfCopyHour = 50;

/// Any step can fail, and one that gains little is reverted as soon as a few instances change. So a
/// step of a rebalance costs this much besides its time.
inline constexpr double kPointsOfBalancingStep = 4;

/// Lowering a violation that remains by one percent of the node's capacity is worth half an hour of
/// copying. This is the value for the whole capacity.
inline constexpr double kPointsOfExcess = 100 * kPointsOfCopyHour / 2;

/// What a plan that repairs nothing must gain beyond the price of its steps.
double least_gain_points(const MoveProblem& problem);

/// What the time of a move costs.
double points_of(const Charge& charge);

/// What the time of these steps costs.
double effort_points(const Budget& budget, const Steps& steps);

/// The same, and kPointsOfBalancingStep for each step.
double balancing_points(const Budget& budget, const Steps& steps);

}  // namespace ballast::ganeti
