// SPDX-License-Identifier: BSD-2-Clause
// The score by running sums, and its bounds.
#pragma once

#include <cmath>
#include <memory>
#include <span>
#include <vector>

#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {

// The score by running sums: the allocator's own update rule. For pairs its last bits are part of
// the answers, for others it is a screen, which knows how far it can be off.

class Running {
 public:
  /// One column.
  struct Aggregate {
    double count = 0;
    double sum = 0;
    double variance = 0;
    double largest = 0;       ///< no value that was counted is larger, signs apart
    bool is_updated = false;  ///< else the sum is that from scratch
  };
  /// From scratch, by column, as a ScoreSheet gives them.
  Running(std::shared_ptr<const ScoreColumns> columns, std::vector<Aggregate> aggregates,
          std::shared_ptr<const TagPairs> tag_pairs);

  /// `before` must be the values that the node had when it was counted last.
  void update(const ColumnValues& before, const ColumnValues& after, bool is_offline = false);
  /// The same with the node's tag pairs.
  void update(const Cluster& cluster, NodeId node, const NodeState& before, const NodeState& after);
  /// Whole numbers only: the order of additions does not matter for them.
  void add_to_sum(MetricId metric, double change) { of(metric).sum += change; }

  [[nodiscard]] double score() const;
  /// What the column's values come to.
  [[nodiscard]] double value_of(std::size_t column) const {
    if (ScoreColumns::is_deviation(column)) return std::sqrt(aggregates_[column].variance);
    return column == ScoreColumns::column_of(MetricId::LocationExclusion)
               ? static_cast<double>(tag_pairs_->conflicts())
               : aggregates_[column].sum;
  }
  struct Estimate {
    double score = 0;
    double error = 0;  ///< so far the exact score can be off; not finite: nothing is known
    [[nodiscard]] double least() const { return score - error; }
    [[nodiscard]] double most() const { return score + error; }
  };
  [[nodiscard]] Estimate estimate() const { return {score(), error()}; }

  [[nodiscard]] const ScoreColumns& columns() const { return *columns_; }
  [[nodiscard]] std::span<const Aggregate> aggregates() const { return aggregates_; }
  [[nodiscard]] const Aggregate& operator[](MetricId metric) const {
    return aggregates_[ScoreColumns::column_of(metric)];
  }
  /// False: no online node, the score is 0.
  [[nodiscard]] bool has_values() const { return (*this)[MetricId::FreeMem].count > 0; }
  /// Whether each value that counts is a number and finite; else sums of them say nothing.
  [[nodiscard]] bool is_finite() const;

 private:
  [[nodiscard]] Aggregate& of(MetricId metric) {
    return aggregates_[ScoreColumns::column_of(metric)];
  }
  [[nodiscard]] double error() const;
  void update_tag_pairs(const NodeState& before, const NodeState& after);

  std::shared_ptr<const ScoreColumns> columns_;
  std::vector<Aggregate> aggregates_;
  std::shared_ptr<const TagPairs> tag_pairs_;  ///< shared by copies until one of them changes it
  bool are_tag_pairs_updated_ = false;
};

/// What an update adds to n * n variances, of which `scaled` is n * (after^2 - before^2), `change`
/// after - before and `squared` change^2: in the reference's order.
constexpr double growth(double scaled, double twice_sum, double change, double squared) {
  return (scaled - twice_sum * change) - squared;
}
/// The variance after it; not a number becomes 0 too.
constexpr double grown(double variance, double by, double count_squared) {
  const double after = variance + by / count_squared;
  return 0 <= after ? after : 0;
}

// Bounds for standard deviations that are known by a variance: docs/internals/screens.md proves
// them.

/// How far the root of a running variance can be from the exact deviation; infinite where nothing
/// can be said. `fall`: by how much the deviation may fall by updates that are still to come.
double deviation_error(const Running::Aggregate& aggregate, double fall = 0);
double sum_error(const Running::Aggregate& aggregate);

/// Slope of the line through weight * sqrt(x) where the roots are `low` and `high`, which the root,
/// being concave, is nowhere below between them; 0 where both are 0.
constexpr double chord_of_roots(double weight, double low, double high) {
  return low + high == 0 ? 0 : weight / (low + high);
}
/// The same of sqrt(base + x) for x = low and x = high. base + low is not below 0, base + high
/// above.
double chord_slope(double base, double low, double high);

/// Among so many online nodes, more reserved memory on one adds more to the sum of all than it can
/// take off their deviation. So a bound may leave out what a secondary reserves for the same
/// primary already.
constexpr bool is_more_reserve_worse(double nodes) {
  constexpr double kRatio = weight_of(MetricId::ReservedMem) / weight_of(MetricId::ReservedTotal);
  return nodes >= kRatio * kRatio;
}

}  // namespace ballast::ganeti
