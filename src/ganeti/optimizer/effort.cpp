// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/optimizer/effort.hpp"

#include <cmath>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/candidates.hpp"

namespace ballast::ganeti {

// The changes of a few days add up with the square root of the nodes, and should not start a run.
double least_gain_points(const MoveProblem& problem) {
  constexpr double kLeastGainPoints = 7;
  return kLeastGainPoints *
         std::sqrt(as_double(std::ssize(target_nodes(problem.cluster, problem.part))));
}

double points_of(const Charge& charge) {
  constexpr double kPointsOfStep = 0.2;
  constexpr double kPointsOfHour = 6;
  return kPointsOfStep +
         (kPointsOfHour * charge.other_seconds + kPointsOfCopyHour * charge.serial_copy_seconds) /
             3600;
}

double effort_points(const Budget& budget, const Steps& steps) {
  return sum_of(steps, [&](const BalanceStep& step) {
    return points_of(budget.charge_of(step.instance, step.move.kind, step.before));
  });
}

double balancing_points(const Budget& budget, const Steps& steps) {
  return effort_points(budget, steps) + kPointsOfBalancingStep * as_double(std::ssize(steps));
}

}  // namespace ballast::ganeti
