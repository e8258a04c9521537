// SPDX-License-Identifier: BSD-2-Clause
// The exact score of a set of nodes.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "ballast/ganeti/model/cluster.hpp"
#include "ballast/ganeti/model/move.hpp"
#include "ballast/ganeti/score/metrics.hpp"
#include "ballast/ganeti/score/running.hpp"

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
