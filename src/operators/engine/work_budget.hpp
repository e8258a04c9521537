// SPDX-License-Identifier: BSD-2-Clause
// The one limit on the searches of a command: those for a goal, for fixes, for their prerequisites
// and for a route. They nest, so limits of their own would multiply.
//
// The budget counts simulated pods and steps instead of time, so equal inputs give equal advice.
// The verdict of the user's own edit, and the check of what is written, never depend on it.
#pragma once

#include <cstddef>

namespace ballast::engine {

inline constexpr const char* kAdviceLimit = "N-ADVICE-LIMIT";

class WorkBudget {
 public:
  /// The unit of work is the simulation of one pod or step. `pods` is the size of the cluster.
  void charge(std::size_t work, std::size_t pods);

  /// Asks for another trial. A refusal is remembered, so that the answer can mention it.
  [[nodiscard]] bool allows_trial() {
    has_refused_ = spent_ >= 1;
    return !has_refused_;
  }
  [[nodiscard]] bool has_refused() const { return has_refused_; }

 private:
  double spent_ = 0;  ///< as a share of the whole budget
  bool has_refused_ = false;
};

}  // namespace ballast::engine
