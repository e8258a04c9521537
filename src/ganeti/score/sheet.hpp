// SPDX-License-Identifier: BSD-2-Clause
// The exact score of a set of nodes.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "ganeti/model/cluster.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/score/metrics.hpp"
#include "ganeti/score/running.hpp"

namespace ballast::ganeti {

// The exact score of a set of nodes, in flat arrays: of a state, of one in which a few nodes
// differ, of many in which one node does, without walking the whole model. The sums run over all
// nodes in the reference's order, so they are the reference's to the last bit.

/// A node of the set as a candidate would leave it.
struct ChangedNode {
  NodeId node;
  const NodeState* state;
};

/// Online nodes of the set, from `node` on, each with other values by column than it has now.
struct ChangedValues {
  NodeId node;
  std::size_t count;
  const ColumnValues* before;
  const ColumnValues* after;
};

/// So many in a row that come to the same.
struct EqualResults {
  std::size_t count;
  double value;
};

class ScoreSheet {
 public:
  /// `cluster` and the states must outlive the sheet, and the states stay where they are; `nodes`
  /// in index order.
  ScoreSheet(const Cluster& cluster, const State& state, std::span<const NodeId> nodes);
  /// The states by node index; null is allowed outside of `nodes`.
  ScoreSheet(const Cluster& cluster, std::span<const NodeState* const> states,
             std::span<const NodeId> nodes);

  /// Of the state that was last read.
  [[nodiscard]] double total() const { return total_with(std::span<const ChangedNode>()); }
  /// Of that state with the changed nodes in their new state. Nodes outside of
  /// the set are ignored; of a node named twice the last counts. Safe to call from several threads.
  [[nodiscard]] double total_with(std::span<const ChangedNode> changed) const;
  [[nodiscard]] double total_with(std::span<const MoveEffect::Changed> changed) const;
  /// The score with each of these nodes changed alone, to the last bit. Changes ascend by node;
  /// what is summed up without deviation changes by whole numbers, and tag pairs do not change.
  /// `now` is what running() gives, which is not summed up again.
  [[nodiscard]] std::vector<EqualResults> totals_with_each(
      const Running& now, std::span<const ChangedValues> changes) const;
  /// Sums of the state that was last read, for others to go on with.
  [[nodiscard]] Running running() const;
  [[nodiscard]] const ScoreColumns& columns() const { return *columns_; }
  /// Of the state that was last read.
  [[nodiscard]] ScoreDetail detail() const;
  /// What does not come from deviations: weighted counts, tag pairs and the reserved total.
  [[nodiscard]] double plain_part() const;
  [[nodiscard]] bool has(NodeId node) const { return slot_of(node).has_value(); }
  /// Reads the node again from the state; a node outside the set is no concern of the sheet.
  void update(NodeId node);

 private:
  friend class TiedTotals;
  static constexpr std::size_t kPanel = 16;  ///< columns summed side by side

  /// The metrics that add up whole numbers, which any order sums exactly. The others stay 0.
  using Counts = PerMetric<double>;
  /// What is known of a node of the set.
  struct Slot {
    const NodeState* state;
    std::optional<std::size_t> position;  ///< among the online nodes; none: offline
    Counts counts{};
    TagPairs::Times tag_pairs{};  ///< as counted; empty without locations
  };
  struct Row {
    std::size_t position;  ///< among the online nodes
    const double* values;  ///< panels_ x kPanel
  };
  /// Of the columns of one panel.
  struct PanelSums {
    std::array<double, kPanel> counts;
    std::array<double, kPanel> sums;
    std::array<double, kPanel> variances;  ///< 0 where the count is 0
  };

  void add(NodeId node, const NodeState* state);
  void fill();
  /// Index into the slots; none: outside of the set.
  [[nodiscard]] std::optional<std::size_t> slot_of(NodeId node) const;
  /// Fills the node's row of all panels, and returns its counts.
  Counts fill_row(NodeId node, const NodeState& state, double* values) const;
  static void recount(Counts& sum, const Counts& before, const Counts& after);
  void fill_mask(NodeId node, double* mask) const;
  /// What a set of changed nodes makes of the sheet.
  struct Variant {
    Counts counts;
    std::vector<double> values;
    std::vector<Row> rows;  ///< by position
    std::int64_t tag_pair_conflicts = 0;
  };

  [[nodiscard]] PanelSums sums_of(std::size_t panel, std::span<const Row> changed) const;
  [[nodiscard]] Variant variant_of(std::span<const MoveEffect::Changed> changed) const;
  [[nodiscard]] Variant variant_of(std::span<const ChangedNode> changed) const;
  /// Calls visit(column, position in the panel) for each.
  template <class Visit>
  void for_each_column(std::size_t panel, Visit&& visit) const;
  using SumsByPanel = std::function<PanelSums(std::size_t)>;
  /// What each column comes to.
  [[nodiscard]] ColumnValues results(const Counts& counts, std::int64_t tag_pair_conflicts,
                                     const SumsByPanel& sums) const;
  [[nodiscard]] double total_of(const Variant& variant, const SumsByPanel& sums) const;
  [[nodiscard]] std::int64_t tag_pair_conflicts_with(std::span<const ChangedNode> changed) const;
  /// Equal rows that the same change is tried on, or none.
  struct EqualRows {
    std::size_t position;
    std::size_t count;
    const ChangedValues* change;
  };
  [[nodiscard]] std::vector<EqualRows> equal_rows(std::span<const ChangedValues> changes) const;
  void compare_with_previous(std::size_t position);
  void read(std::size_t slot);
  void update_tag_pairs(Slot& slot);
  [[nodiscard]] const double* panel_values(std::size_t panel) const {
    return values_.data() + panel * online_ * kPanel;
  }
  /// Null: each node counts in all columns.
  [[nodiscard]] const double* panel_mask(std::size_t panel) const {
    return panel == 0 ? nullptr : masks_.data() + (panel - 1) * online_ * kPanel;
  }

  const Cluster* cluster_;
  std::vector<NodeId> nodes_;  ///< in index order
  std::vector<Slot> slots_;    ///< of each of them
  bool has_locations_ = false;
  std::shared_ptr<const ScoreColumns> columns_;
  std::size_t online_ = 0;
  std::size_t panels_ = 1;
  std::vector<double> values_;  ///< [panel][online node][kPanel]
  std::vector<double>
      masks_;  ///< like values_, for the unit panels: 1 where the node holds the unit
  std::vector<double> largest_;     ///< [panel][kPanel]: no value so far was larger, signs apart
  std::string is_unlike_previous_;  ///< by online node, 0 or 1; a string is searched quickly
  std::shared_ptr<TagPairs> tag_pairs_;
  Counts counts_sum_;
};

// A sum from left to right, and to the last bit what it would be with a few other terms, mostly
// without adding the rest again. docs/internals/screens.md, 6, has the proof.

class PrefixSums {
 public:
  struct Replacement {
    std::size_t position;  ///< among the terms, from 0
    double term;
  };

  /// Any numbers, fewer than 2^32; it is quick where none is below 0.
  explicit PrefixSums(std::vector<double> terms);

  /// Positions ascend, and none comes twice.
  [[nodiscard]] double sum_with(std::span<const Replacement> replacements) const;

 private:
  [[nodiscard]] double continued(double sum, std::size_t from, std::size_t to) const;
  [[nodiscard]] std::size_t end_of_leap(double sum, std::size_t from, std::size_t to) const;

  std::vector<std::uint32_t> index_;  ///< position -> how many of terms_ stand before it
  std::vector<double> terms_;         ///< all but the zeros
  std::vector<double> before_;        ///< the sum before each of them, and that of all
  // Indices into terms_, and last their number.
  std::vector<std::size_t> crossings_;  ///< the sum falls, or leaves its binade
  std::vector<std::size_t> halves_;     ///< half a unit in the last place is rounded
};

}  // namespace ballast::ganeti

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
  std::array<MetricId, static_cast<std::size_t>(std::ranges::count_if(kMetricIds, is_deviation))>
      metrics{};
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
