// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/work_budget.hpp"

#include <algorithm>

namespace ballast::engine {

void WorkBudget::charge(std::size_t work, std::size_t pods) {
  constexpr std::size_t kWorkForEachPod = 60;
  // A small cluster gets more trials, because starting the program costs as much as several.
  constexpr std::size_t kLeastWork = 2600;
  spent_ +=
      static_cast<double>(work) / static_cast<double>(std::max(kLeastWork, kWorkForEachPod * pods));
}

}  // namespace ballast::engine
