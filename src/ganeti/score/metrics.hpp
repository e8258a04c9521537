// SPDX-License-Identifier: BSD-2-Clause
// The cluster score, and what each node contributes to it.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ganeti/model/cluster.hpp"
#include "ganeti/model/node.hpp"
#include "plan/ganeti_metrics.hpp"

namespace ballast::ganeti {

// What a node puts into the score, as columns: the metrics in their order, then the free fraction
// of each scored unit, then the same with planned instances. All that adds up columns, from scratch
// or by running sums, makes a score of them by the one rule that stands here.

/// One node's values by column; NaN where it lacks the unit.
using ColumnValues = std::vector<double>;

class ScoreColumns {
 public:
  /// `cluster` must outlive this. Units count where an online node of `nodes` holds them.
  ScoreColumns(const Cluster& cluster, std::span<const NodeId> nodes);

  [[nodiscard]] std::size_t size() const { return kMetricCount + 2 * units_.size(); }
  /// Scored, by type, then key; empty where storage does not count.
  [[nodiscard]] std::span<const StorageKeyId> units() const { return units_; }
  [[nodiscard]] static constexpr std::size_t column_of(MetricId metric) { return index_of(metric); }
  /// First of the columns of the units that stand for a storage metric.
  [[nodiscard]] std::size_t first_unit_of(MetricId metric) const {
    return kMetricCount + (kMetrics[metric].is_forth ? units_.size() : 0);
  }
  /// None: the column is a unit's.
  [[nodiscard]] static std::optional<MetricId> metric_of(std::size_t column) {
    return column < kMetricCount ? std::optional(kMetricIds[column]) : std::nullopt;
  }
  [[nodiscard]] static bool is_deviation(std::size_t column) {
    return column >= kMetricCount || ganeti::is_deviation(kMetricIds[column]);
  }
  /// Whether the value of a node counts there.
  [[nodiscard]] static bool counts(std::size_t column, double value, bool is_offline) {
    return column < kMetricCount
               ? (kMetrics[kMetricIds[column]].scope == Scope::Offline) == is_offline
               : !is_offline && value == value;
  }
  /// Whether units stand for the metric.
  [[nodiscard]] bool is_by_units(MetricId metric) const {
    return cluster_->has_storage && is_storage(metric);
  }
  /// What a value of the column counts in the score, but for rounding; 0 where units stand for it.
  [[nodiscard]] double weight_of(std::size_t column) const;

  [[nodiscard]] ColumnValues values_of(NodeId node, const NodeState& state) const;

  /// `value_of(column)` gives what the column's values came to: a deviation, a sum, a count of tag
  /// pairs.
  template <class ValueOf>
  [[nodiscard]] double metric_value(MetricId metric, ValueOf&& value_of) const {
    return is_by_units(metric) ? mean_of_units(metric, value_of) : value_of(column_of(metric));
  }
  /// What the metric adds to the score.
  template <class ValueOf>
  [[nodiscard]] double term(MetricId metric, ValueOf&& value_of) const {
    return ganeti::weight_of(metric) * metric_value(metric, value_of);
  }
  /// The terms in the order of kMetricIds, which is the reference's.
  template <class ValueOf>
  [[nodiscard]] double score(ValueOf&& value_of) const {
    double score = 0;
#pragma GCC unroll 32
    for (const MetricId k : kMetricIds) score += term(k, value_of);
    return score;
  }

 private:
  template <class ValueOf>
  [[nodiscard]] double mean_of_units(MetricId metric, ValueOf&& value_of) const {
    double sum = 0;
    const std::size_t first = first_unit_of(metric);
    for (std::size_t u = 0; u < units_.size(); ++u) sum += value_of(first + u);
    return units_.empty() ? 0 : sum / static_cast<double>(units_.size());
  }

  const Cluster* cluster_;
  std::vector<StorageKeyId> units_;
};

// The cluster score, and how it is shown.

/// One storage unit's share of the storage metric: the standard deviation of free/total over the
/// online nodes that hold it.
struct UnitDeviation {
  StorageKeyId unit;
  double deviation = 0;
  double forth_deviation = 0;
};

struct ScoreDetail {
  bool has_values = false;  ///< false: no online node, the score is 0
  PerMetric<double> values;
  std::vector<UnitDeviation> units;  ///< empty where storage does not count
  double total = 0;
};

/// Of a state that is asked about once; a ScoreSheet answers more. `nodes` in index order.
double full_score(const Cluster& cluster, const State& state, std::span<const NodeId> nodes);
ScoreDetail score_detail(const Cluster& cluster, const State& state, std::span<const NodeId> nodes);

/// Lower bound due to N+1 reservations.
double score_lower_bound(const Cluster& cluster, const State& state, std::span<const NodeId> nodes);

/// The printed name: storage_cv instead of free_disk_cv once storage counts.
std::string_view metric_name(const Cluster& cluster, MetricId metric);
/// The verbose table ("Field Value Weight"), one indented line per unit below the storage metric.
std::string score_table(const Cluster& cluster, const ScoreDetail& detail);

// What one node contributes to each metric.

/// The node's value for each metric; 0 for the tag map, which has no
/// single value. The values of both scopes are filled in: which of them count is decided by
/// Node::is_offline.
PerMetric<double> node_values(const Node& node, const NodeState& state);

/// Free fraction of the node's unit of that type and key, as the storage metric sees it.
struct UnitFraction {
  double now = 0;
  double forth = 0;
};
/// None: the node has no such unit.
std::optional<UnitFraction> unit_fraction(const Cluster& cluster, const Node& node,
                                          const NodeState& state, StorageKeyId unit);

/// The units that at least one online node of the set holds, by type, then key.
std::vector<StorageKeyId> scored_units(const Cluster& cluster, std::span<const NodeId> nodes);

// Exclusion tags that meet in one location, over all nodes.

/// Pairs of a location tag and an exclusion tag, with how many primaries have them.
class TagPairs {
 public:
  using Pair = std::pair<TagId, TagId>;
  using Times = decltype(NodeState::location_exclusions);

  /// A node has these in place of those, both sorted. Pairs that nobody has any more stay, each a
  /// conflict less than none.
  void change(const Times& before, const Times& after);
  /// So many more have the pair (below 0: less). What that changes in conflicts.
  std::int64_t add(const Pair& pair, std::int64_t by);
  void drop_unused();
  [[nodiscard]] bool empty() const { return times_.empty(); }
  /// Primaries beyond the first of each pair.
  [[nodiscard]] std::int64_t conflicts() const {
    return total_ - static_cast<std::int64_t>(times_.size());
  }
  /// What these changes would change in conflicts.
  [[nodiscard]] std::int64_t change_by(const TagPairs& changes) const;

 private:
  std::map<Pair, std::int64_t> times_;
  std::int64_t total_ = 0;
};

}  // namespace ballast::ganeti
