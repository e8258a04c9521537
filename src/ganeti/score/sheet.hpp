// SPDX-License-Identifier: BSD-2-Clause
// The exact score of a set of nodes.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "ballast/ganeti/score/sheet.hpp"

namespace ballast::ganeti::panel {

// Sums over rows of 16 columns, each column added up in row order: the compiler keeps the 16
// running sums in registers.

inline constexpr std::size_t kWidth = 16;

/// sums[c] += rows[r][c], for r = 0 .. count-1 in that order.
void add_rows(const double* rows, std::size_t count, double* sums);
/// squares[c] += (rows[r][c] - means[c])^2 where masks[r][c] is 1, and nothing where it is 0.
/// If `masks` is null, every value counts.
void add_squares(const double* rows, const double* masks, std::size_t count, const double* means,
                 double* squares);

}  // namespace ballast::ganeti::panel

namespace ballast::ganeti {

// Deviations of a column in which one value is replaced, for many replacements at once.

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

// Which column stands where in the panels of a sheet.

/// Position -> metric in the first panel; the rest of it stays 0. The sum metric of reserved memory
/// is the sum of its column.
inline constexpr auto kPanelMetrics = [] {
  std::array<MetricId, std::size_t{std::ranges::count_if(kMetricIds, is_deviation)}> metrics{};
  std::ranges::copy_if(kMetricIds, metrics.begin(), is_deviation);
  return metrics;
}();
static_assert(kPanelMetrics.size() <= panel::kWidth);
inline constexpr auto kReservedColumn = static_cast<std::size_t>(
    std::ranges::find(kPanelMetrics, MetricId::ReservedMem) - kPanelMetrics.begin());
/// In the others, two columns a unit: as it is, and with planned instances.
inline constexpr std::size_t kUnitsPerPanel = panel::kWidth / 2;

template <class Visit>
void ScoreSheet::for_each_column(std::size_t panel, Visit&& visit) const {
  if (panel == 0) {
    for (std::size_t i = 0; i < kPanelMetrics.size(); ++i)
      visit(ScoreColumns::column_of(kPanelMetrics[i]), i);
    return;
  }
  const std::size_t first = (panel - 1) * kUnitsPerPanel;
  const std::size_t count = std::min(kUnitsPerPanel, columns_->units().size() - first);
  for (std::size_t u = 0; u < count; ++u) {
    visit(columns_->first_unit_of(MetricId::FreeDisk) + first + u, 2 * u);
    visit(columns_->first_unit_of(MetricId::ForthFreeDisk) + first + u, 2 * u + 1);
  }
}

// The doubles from one power of two up to the next: all multiples of one unit in the last place.

/// The power of two at or below |x|; 0 for what is too small to have one, infinite for what is not
/// finite.
inline double binade_of(double x) {
  constexpr std::uint64_t kExponent = 0x7FF0000000000000U;
  return std::bit_cast<double>(std::bit_cast<std::uint64_t>(x) & kExponent);
}

inline bool is_in_binade(double x, double bottom) { return x >= bottom && x < 2 * bottom; }

inline double half_unit_of(double bottom) {
  return bottom * (std::numeric_limits<double>::epsilon() / 2);
}

inline bool has_odd_units(double x) { return (std::bit_cast<std::uint64_t>(x) & 1U) != 0; }

}  // namespace ballast::ganeti
