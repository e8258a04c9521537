// SPDX-License-Identifier: BSD-2-Clause
#include "class_bounds.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "ballast/ganeti/score/root_bounds.hpp"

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

double growth_of(const Running::Aggregate& aggregate, const ColumnChange& change) {
  const double by = change.after - change.before;
  return growth(aggregate.count * (change.after * change.after - change.before * change.before),
                2 * aggregate.sum, by, by * by);
}

std::vector<ChangeRange> ranges_of(const Running& running, std::span<const BoundedClass> classes) {
  std::vector<ChangeRange> ranges(running.aggregates().size());
  for (const BoundedClass& one : classes) {
    for (const ColumnChange& change : one.change->columns) {
      ChangeRange& range = ranges[change.column];
      const double by = growth_of(running.aggregates()[change.column], change);
      range.least_growth = std::min(range.least_growth, by);
      range.most_growth = std::max(range.most_growth, by);
      range.most_lost = std::max(range.most_lost, change.before - change.after);
      range.most_gained = std::max(range.most_gained, change.after - change.before);
      range.largest = std::max(range.largest, std::abs(change.after));
    }
  }
  return ranges;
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

void set_bounds(const Running& running, std::span<BoundedClass> primaries,
                std::span<BoundedClass> secondaries) {
  constexpr double kRelativeMargin = 1e-12;
  const std::vector<ChangeRange> first = ranges_of(running, primaries);
  const std::vector<ChangeRange> second = ranges_of(running, secondaries);
  const Running::Estimate now = running.estimate();
  double constant = now.least() - kRelativeMargin * (std::abs(now.score) + 1);
  std::vector<double> slopes(first.size());
  for (std::size_t c = 0; c < slopes.size(); ++c) {
    const Running::Aggregate& aggregate = running.aggregates()[c];
    const double weight = running.columns().weight_of(c);
    if (!ScoreColumns::is_deviation(c)) {
      slopes[c] = weight;
      constant -= weight *
                  (sum_error(aggregate) + kRelativeMargin * (first[c].largest + second[c].largest));
    } else if (aggregate.count > 0 && weight != 0) {
      const Chord chord = deviation_chord(aggregate, first[c], second[c]);
      slopes[c] = weight * chord.slope;
      constant += weight * chord.offset;
    }
  }
  bool is_finite = std::isfinite(constant);
  for (const auto classes : {primaries, secondaries}) {
    for (BoundedClass& one : classes) {
      one.bound = 0;
      for (const ColumnChange& change : one.change->columns) {
        one.bound += slopes[change.column] *
                     (change.is_deviation ? growth_of(running.aggregates()[change.column], change)
                                          : change.after - change.before);
      }
      is_finite = is_finite && std::isfinite(one.bound);
    }
  }
  for (BoundedClass& one : primaries)
    one.bound = is_finite ? constant + one.bound : -std::numeric_limits<double>::infinity();
  if (is_finite) return;
  for (BoundedClass& one : secondaries) one.bound = 0;
}

}  // namespace ballast::ganeti::alloc
