// SPDX-License-Identifier: BSD-2-Clause
// Chooses between the two screens by the work that they have done. Both lead to the same plan.
#pragma once

#include "ballast/ganeti/search/balance/step_finder.hpp"

namespace ballast::ganeti::fast {

/// The ski-rental rule: it changes to the other screen once staying has cost more than changing.
/// Costs are estimated nanoseconds, derived from counts and not from a clock.
class ScreenChoice {
 public:
  /// `cache_step` is a first estimate of one step with the gain cache, and `change` is the cost of
  /// filling the cache.
  ScreenChoice(Screen wanted, double cache_step, double change)
      : is_fixed_(wanted != Screen::Automatic),
        uses_cache_(wanted == Screen::GainCache),
        other_step_(cache_step),
        change_(change) {}

  [[nodiscard]] bool uses_cache() const { return uses_cache_; }

  void count_step(double cost) {
    if (is_fixed_) return;
    spent_ += cost;
    steps_ += 1;
    if (spent_ <= steps_ * other_step_) spent_ = steps_ = 0;
    if (spent_ - steps_ * other_step_ <= change_) return;
    other_step_ = spent_ / steps_;
    spent_ = steps_ = 0;
    uses_cache_ = !uses_cache_;
  }

 private:
  bool is_fixed_;
  bool uses_cache_;
  double other_step_;  ///< the last known cost of a step with the other screen
  double change_;
  double spent_ = 0;  ///< since this screen was last the cheaper one
  double steps_ = 0;
};

}  // namespace ballast::ganeti::fast
