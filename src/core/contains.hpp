// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <algorithm>

namespace ballast {

/// Looks at the elements one by one: for short lists. What std::ranges::contains is from C++23 on.
template <class Range, class T>
constexpr bool contains(const Range& range, const T& wanted) {
  return std::find(range.begin(), range.end(), wanted) != range.end();
}

}  // namespace ballast
