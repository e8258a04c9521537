// SPDX-License-Identifier: BSD-2-Clause
// Deviations of a column in which one value is replaced, for many replacements at once.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "ballast/ganeti/score/sheet.hpp"

namespace ballast::ganeti {

/// Equal neighbours in a column.
struct Stretch {
  std::size_t count = 0;
  double value = 0;
  double other = 0;       ///< what replaces it
  bool is_tried = false;  ///< each of them is replaced in turn
  bool counts = true;     ///< else they are no part of the column
  friend bool operator==(const Stretch&, const Stretch&) = default;
};

/// One for each replacement, in their order.
using Results = std::vector<EqualResults>;

inline void append_results(Results& results, std::size_t count, double value) {
  if (!results.empty() && results.back().value == value) {
    results.back().count += count;
  } else {
    results.push_back({count, value});
  }
}

/// join(value_of) for each replacement, where value_of(k) is its result in `lists[k]`. There is a
/// list, and all are of the same replacements.
template <class Join>
Results joined_results(std::span<const Results> lists, Join join) {
  struct Cursor {
    const EqualResults* at;
    std::size_t begin = 0;
  };
  std::vector<Cursor> cursors;
  cursors.reserve(lists.size());
  for (const Results& list : lists) cursors.push_back({list.data()});
  Results joined;
  for (std::size_t done = 0; cursors.front().at != lists.front().data() + lists.front().size();) {
    std::size_t end = SIZE_MAX;
    for (const Cursor& cursor : cursors) end = std::min(end, cursor.begin + cursor.at->count);
    append_results(joined, end - done, join([&](std::size_t k) { return cursors[k].at->value; }));
    for (Cursor& cursor : cursors) {
      if (cursor.begin + cursor.at->count == end) cursor = {cursor.at + 1, end};
    }
    done = end;
  }
  return joined;
}

/// Exactly as sums from left to right over all values give them, which are finite; the work grows
/// with the stretches, not with their lengths.
Results deviations_with(std::span<const Stretch> column);

}  // namespace ballast::ganeti
