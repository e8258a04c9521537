// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/allocate/class_bounds.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>

#include "core/parallel.hpp"
#include "ganeti/score/running.hpp"

namespace ballast::ganeti::alloc {
namespace {

/// What the classes in one role do to one column. Both ranges include 0.
struct ChangeRange {
  double least_growth = 0;  ///< of the variance, times the square of the count
  double most_growth = 0;
  double most_lost = 0;  ///< of the node's value
  double most_gained = 0;
  double largest = 0;  ///< magnitude of a new value
};

/// The columns are padded with zeros to a multiple of this.
constexpr std::size_t kTableLanes = 4;

std::size_t padded(std::size_t rows) {
  return (rows + kTableLanes - 1) / kTableLanes * kTableLanes;
}

BALLAST_WIDE_VECTORS ChangeRange range_of(const Running::Aggregate& aggregate,
                                          const ChangeTable::Column& column, std::size_t rows) {
  ChangeRange range{0, 0, column.most_lost, column.most_gained, column.largest};
  if (column.change.empty()) return range;
  const double count = aggregate.count;
  const double twice_sum = 2 * aggregate.sum;
  // Compilers do not vectorize a minimum of doubles by themselves.
  using Lanes = double __attribute__((vector_size(kTableLanes * sizeof(double))));
  Lanes low{};
  Lanes high{};
  for (std::size_t first = 0; first < rows; first += kTableLanes) {
    Lanes by;
    Lanes square;
    std::memcpy(&by, &column.change[first], sizeof by);
    std::memcpy(&square, &column.change_of_square[first], sizeof square);
    const Lanes x = (count * square - twice_sum * by) - by * by;
    low = x < low ? x : low;
    high = x > high ? x : high;
  }
  for (std::size_t l = 0; l < kTableLanes; ++l) {
    range.least_growth = std::min<double>(range.least_growth, +low[l]);
    range.most_growth = std::max<double>(range.most_growth, +high[l]);
  }
  return range;
}

BALLAST_WIDE_VECTORS std::vector<BoundedClass> linear_bounds(const Running& running,
                                                             const ChangeTable& table,
                                                             const std::vector<double>& slopes) {
  const std::size_t rows = table.classes().size();
  std::vector<double> sums(rows);
  for (std::size_t c = 0; c < slopes.size(); ++c) {
    const ChangeTable::Column& column = table.columns()[c];
    const double slope = slopes[c];
    if (column.change.empty()) continue;
    const double count = running.aggregates()[c].count;
    const double twice_sum = 2 * running.aggregates()[c].sum;
    const bool is_deviation = ScoreColumns::is_deviation(c);
    for (std::size_t row = 0; row < rows; ++row) {
      const double by = column.change[row];
      const double x = growth(count * column.change_of_square[row], twice_sum, by, by * by);
      sums[row] += slope * (is_deviation ? x : by);
    }
  }
  std::vector<BoundedClass> bounds(rows);
  for (std::size_t row = 0; row < rows; ++row) bounds[row] = {table.classes()[row], sums[row]};
  return bounds;
}

/// A column's term in the score changes by at least offset + slope * x, where x is the growth of a
/// deviation, or the change of a sum.
struct Chord {
  double offset = 0;
  double slope = 0;
};

Chord deviation_chord(Running::Aggregate aggregate, const ChangeRange& a, const ChangeRange& b) {
  const double square = aggregate.count * aggregate.count;
  // Changes d and e on two nodes add -2de to the two growths.
  const double least_cross =
      -2 * std::max(a.most_lost * b.most_lost, a.most_gained * b.most_gained);
  const double most_cross = 2 * std::max(a.most_lost * b.most_gained, a.most_gained * b.most_lost);
  const double now = aggregate.variance;
  const double low = std::max(0.0, now + (a.least_growth + b.least_growth + least_cross) / square);
  const double high = now + (a.most_growth + b.most_growth + most_cross) / square;
  aggregate.variance = low;
  aggregate.largest = std::max({aggregate.largest, a.largest, b.largest});
  const double error = deviation_error(aggregate, 0);
  // A chord that is steeper than this would magnify the rounding errors beyond `error`.
  const double slope = std::sqrt(high) > error ? 1 / (std::sqrt(low) + std::sqrt(high)) : 0;
  return {std::sqrt(low) - std::sqrt(now) + slope * (now + least_cross / square - low) - 4 * error,
          slope / square};
}

}  // namespace

void ChangeTable::reset(std::size_t columns, std::size_t most_classes) {
  columns_.assign(columns, {});
  classes_.clear();
  row_of_.resize(most_classes);
}

void ChangeTable::insert(ClassId id, const ColumnValues& before, const ColumnValues& after) {
  const std::size_t row = row_of_[id] = classes_.size();
  classes_.push_back(id);
  for (std::size_t c = 0; c < columns_.size(); ++c) {
    if (before[c] == after[c] || !ScoreColumns::counts(c, before[c], false)) continue;
    Column& column = columns_[c];
    if (column.change.empty())
      column.change = column.change_of_square = std::vector<double>(padded(row_of_.size()));
    column.change[row] = after[c] - before[c];
    column.change_of_square[row] = after[c] * after[c] - before[c] * before[c];
    column.most_lost = std::max(column.most_lost, -column.change[row]);
    column.most_gained = std::max(column.most_gained, column.change[row]);
    column.largest = std::max(column.largest, std::abs(after[c]));
  }
}

void ChangeTable::erase(ClassId id) {
  const std::size_t row = row_of_[id];
  if (row >= classes_.size() || classes_[row] != id) return;
  const std::size_t last = classes_.size() - 1;
  for (Column& column : columns_) {
    if (column.change.empty()) continue;
    for (std::vector<double>* values : {&column.change, &column.change_of_square}) {
      (*values)[row] = (*values)[last];
      (*values)[last] = 0;
    }
  }
  classes_[row] = classes_[last];
  row_of_[classes_[row]] = row;
  classes_.pop_back();
}

ClassBounds bound_classes(const Running& running, const ChangeTable& primaries,
                          const ChangeTable* secondaries) {
  constexpr double kRelativeMargin = 1e-12;
  const Running::Estimate now = running.estimate();
  double constant = now.least() - kRelativeMargin * (std::abs(now.score) + 1);
  std::vector<double> slopes(running.aggregates().size());
  for (std::size_t c = 0; c < slopes.size(); ++c) {
    const Running::Aggregate& aggregate = running.aggregates()[c];
    const auto range_in = [&](const ChangeTable& table) {
      return range_of(aggregate, table.columns()[c], table.classes().size());
    };
    const double weight = running.columns().weight_of(c);
    if (weight == 0) continue;
    const ChangeRange first = range_in(primaries);
    const ChangeRange second = secondaries == nullptr ? ChangeRange() : range_in(*secondaries);
    if (!ScoreColumns::is_deviation(c)) {
      slopes[c] = weight;
      constant -=
          weight * (sum_error(aggregate) + kRelativeMargin * (first.largest + second.largest));
    } else if (aggregate.count > 0) {
      const Chord chord = deviation_chord(aggregate, first, second);
      slopes[c] = weight * chord.slope;
      constant += weight * chord.offset;
    }
  }
  ClassBounds bounds{linear_bounds(running, primaries, slopes), {}};
  if (secondaries != nullptr) bounds.secondaries = linear_bounds(running, *secondaries, slopes);
  const auto has_finite_bound = [](const BoundedClass& one) { return std::isfinite(one.bound); };
  const bool is_finite = std::isfinite(constant) &&
                         std::ranges::all_of(bounds.primaries, has_finite_bound) &&
                         std::ranges::all_of(bounds.secondaries, has_finite_bound);
  for (BoundedClass& one : bounds.primaries)
    one.bound = is_finite ? constant + one.bound : -std::numeric_limits<double>::infinity();
  if (!is_finite) {
    for (BoundedClass& one : bounds.secondaries) one.bound = 0;
  }
  return bounds;
}

}  // namespace ballast::ganeti::alloc
