// SPDX-License-Identifier: BSD-2-Clause
// The one limit on the searches of a command: those for a goal, for fixes, for their prerequisites
// and for a route. They nest, so limits of their own would multiply.
//
// The budget counts simulated pods and steps instead of time, so equal inputs give equal advice.
// The verdict of the user's own edit, and the check of what is written, never depend on it.
#pragma once

#include <algorithm>
#include <cstddef>

namespace ballast::engine {

inline constexpr const char* kAdviceLimit = "N-ADVICE-LIMIT";

/// A step that copies data also needs a forecast of where the data goes.
inline constexpr std::size_t kWorkOfCopy = 10;

class WorkBudget {
 public:
  /// The unit of work is the simulation of one pod or step. `pods` is the size of the cluster.
  void charge(std::size_t work, std::size_t pods) {
    spent_ += static_cast<double>(work) /
              static_cast<double>(std::max(kLeastWork, kWorkForEachPod * pods));
  }

  /// Asks for another trial. A refusal is remembered, so that the answer can mention it.
  [[nodiscard]] bool allows_trial() {
    has_refused_ = spent_ >= 1;
    return !has_refused_;
  }
  [[nodiscard]] bool has_refused() const { return has_refused_; }

 private:
  /// A small cluster gets more trials, because starting the program costs as much as several.
  static constexpr std::size_t kLeastWork = 2600;
  static constexpr std::size_t kWorkForEachPod = 60;

  double spent_ = 0;  ///< as a share of the whole budget
  bool has_refused_ = false;
};

}  // namespace ballast::engine
