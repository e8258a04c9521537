// SPDX-License-Identifier: BSD-2-Clause
// Two pieces of work that do not depend on each other.
#pragma once

#include <future>

namespace ballast {

/// Does both: at once where that is wanted and a thread is to be had, else in this order. What one
/// of them throws is thrown here.
template <class First, class Second>
void side_by_side(bool at_once, const First& first, const Second& second) {
  auto other =
      std::async(at_once ? std::launch::async | std::launch::deferred : std::launch::deferred,
                 [&second] { second(); });
  first();
  other.get();
}

}  // namespace ballast
