// SPDX-License-Identifier: BSD-2-Clause
// Linear searches that return a pointer, so that callers need not compare with end().
#pragma once

#include <algorithm>
#include <functional>

#include "core/contains.hpp"

namespace ballast {

/// The first element that satisfies `predicate`, or null.
template <class Range, class Predicate>
constexpr auto* find_where(Range& range, Predicate predicate) {
  const auto found = std::ranges::find_if(range, predicate);
  return found == std::ranges::end(range) ? nullptr : &*found;
}

/// The first element whose projection equals `value`, or null.
template <class Range, class T, class Projection>
constexpr auto* find_by(Range& range, const T& value, Projection projection) {
  return find_where(range, [&](const auto& one) { return std::invoke(projection, one) == value; });
}

}  // namespace ballast
