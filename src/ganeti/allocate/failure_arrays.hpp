// SPDX-License-Identifier: BSD-2-Clause
// The nodes as arrays of free capacity and metric values, on which a node failure can be simulated
// and undone without copying node states.
#pragma once

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "ganeti/balance/arrays.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::alloc {

/// What an instance asks of a new primary node, and what it changes there.
struct Footprint {
  struct Entry {
    std::size_t row;
    double amount;
    friend auto operator<=>(const Entry&, const Entry&) = default;
  };
  std::vector<Entry> needs;   ///< by resource; memory comes first
  std::vector<Entry> takes;   ///< the same, and the other units of the same volume groups
  std::vector<Entry> values;  ///< by channel, before the node's scale
  bool is_exact = true;       ///< false: only the model can tell where the instance fits

  [[nodiscard]] double memory() const { return needs.front().amount; }
  friend auto operator<=>(const Footprint&, const Footprint&) = default;
};

class FailureArrays {
 public:
  /// The rows of resources are those that have a hard limit on some node, with memory first, and
  /// then the storage units by key.
  static constexpr std::size_t kMemory = 0;

  /// Each of `nodes` must be read before the first question. Cluster and state must outlive this.
  FailureArrays(const Cluster& cluster, const State& state, std::span<const NodeId> nodes);

  /// Also reads the metrics of all nodes, unless the arrays cannot describe this cluster's score.
  /// Footprints that were made before have no values.
  void add_scores();
  /// Whether estimate() may be used.
  [[nodiscard]] bool has_scores() const { return score_columns_ && irregular_ == 0; }

  /// Reads the node from the state again. No change may be waiting for undo().
  void read(NodeId node);
  [[nodiscard]] Footprint footprint_of(const Instance& instance) const;

  [[nodiscard]] std::size_t resources() const { return free_.size() / count_; }
  /// What the row stands for in the table of limits. Storage units count as disk.
  [[nodiscard]] limits::Resource resource(std::size_t row) const {
    return row < limited_.size() ? limited_[row] : limits::NodeDisk;
  }
  /// The largest need that the node can still meet. It is negative if the node lacks the unit.
  [[nodiscard]] double free(std::size_t resource, NodeId node) const {
    return free_[resource * count_ + node.index()];
  }
  [[nodiscard]] double total(std::size_t resource, NodeId node) const {
    return total_[resource * count_ + node.index()];
  }
  [[nodiscard]] bool fits(const Footprint& footprint, NodeId node) const {
    for (const auto& [resource, amount] : footprint.needs) {
      if (amount > free(resource, node)) return false;
    }
    return true;
  }
  /// Whether nothing in the arrays distinguishes the two nodes.
  [[nodiscard]] bool are_alike(NodeId a, NodeId b) const;

  /// Sets costs[i] to the score with the instance on targets[i], less a constant and the terms of
  /// tags. The score is that of one group, or of the cluster if `group` is none. Returns the
  /// largest error.
  double estimate(const Footprint& footprint, GroupId group, std::span<const NodeId> targets,
                  std::vector<double>& costs);

  // These changes can be undone.
  void take(const Footprint::Entry& entry, NodeId node) {
    add(free_[entry.row * count_ + node.index()], -entry.amount);
  }
  void set_reserved(NodeId node, double mib) { set(reserved_[node.index()], mib); }
  /// Moves the values that count only on a primary. Capacity is left to take().
  void fail_over(const Footprint& footprint, NodeId from, NodeId to);
  void add_primary(const Footprint& footprint, NodeId node);
  /// Changes the node's values only, because a failed node takes no instances.
  void remove_primary(const Footprint& footprint, NodeId node);
  [[nodiscard]] std::size_t mark() const { return journal_.size(); }
  void undo(std::size_t mark);

 private:
  struct Sums {
    double count = 0;
    double weight = 0;
    double sum = 0;
    double squares = 0;
  };
  struct Column {
    fast::Channel channel;
    std::size_t index = 0;       ///< in ScoreColumns
    std::vector<double> values;  ///< by node; 0 if the node does not count
    std::vector<double> scales;
    std::vector<bool> counts;
    std::vector<Sums> sums;  ///< by group, and then of the cluster
    double largest_value = 0;
    double largest_scale = 0;
  };

  void add_column(const fast::Channel& channel);
  void read_values(NodeId node);
  void add_up();
  void set(double& cell, double value) { journal_.emplace_back(&cell, std::exchange(cell, value)); }
  void add(double& cell, double amount) { set(cell, cell + amount); }
  void set_value(Column& column, NodeId node, double value);
  void add_value(const Footprint::Entry& entry, NodeId node, double sign);
  [[nodiscard]] double count_change(const Footprint& footprint, NodeId node) const;

  const Cluster& cluster_;
  const State& state_;
  std::size_t count_;  ///< of nodes
  std::vector<limits::Resource> limited_;
  std::optional<ScoreColumns> score_columns_;
  double initial_score_ = 0;
  std::vector<bool> is_irregular_;  ///< by node: its metrics do not follow from its capacity
  std::int64_t irregular_ = 0;      ///< how many are
  std::vector<Column> columns_;
  std::vector<double> free_;   ///< [resource][node]
  std::vector<double> total_;  ///< the same
  std::vector<double> reserved_;
  std::vector<double> residents_;
  std::vector<double> row_;  ///< scratch, by node
  std::vector<std::pair<double*, double>> journal_;
  std::size_t reads_ = 0;  ///< since the sums were last added up
};

}  // namespace ballast::ganeti::alloc
