// SPDX-License-Identifier: BSD-2-Clause
// Instances that a rule keeps together leave their node together: moves that no single step can
// make.
#pragma once

#include <optional>
#include <vector>

#include "ballast/ganeti/balance/candidates.hpp"
#include "ballast/ganeti/balance/move_bounds.hpp"

namespace ballast::ganeti {

class CompanionFinder {
 public:
  /// `state` may change between the calls, as `moved` reports.
  CompanionFinder(const Cluster& cluster, const State& state, const Part& part,
                  const BalanceOptions& options);

  /// Whether there is any rule that asks for it.
  [[nodiscard]] bool is_needed() const { return bounds_.has_value(); }
  void moved(InstanceId instance, const Placement& before) {
    if (bounds_) bounds_->moved(instance, before);
  }
  /// The joint move to the lowest score below `limit`, with at most so many steps (negative: any
  /// number); of equals the first by instance, then by target.
  [[nodiscard]] std::optional<JointMove> best(double limit, std::int64_t most_steps) const;

 private:
  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
  std::optional<MoveBounds> bounds_;
};

}  // namespace ballast::ganeti
