// SPDX-License-Identifier: BSD-2-Clause
// The screen for the first steps of a drain.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/kernels.hpp"
#include "ganeti/score/running.hpp"

namespace ballast::ganeti::fast {

// The instances on shared storage that have to leave offline nodes, grouped by size.

/// Instances that change a target in the same way, apart from their exclusion tags.
struct EvacueeGroup {
  Instance model;  ///< a member without its exclusion tags
  Placement placement;
  std::deque<InstanceId> members;  ///< ascending
};

/// Empty if there are more than `most` groups, or if a move off an offline node depends on more
/// than its target and its group: with DRBD, storage units, rules or migration tags, or with
/// exclusion tags that count per location.
std::vector<EvacueeGroup> group_evacuees(const Cluster& cluster, const State& state,
                                         const Part& part, const BalanceOptions& options,
                                         std::size_t most);

// The first steps of a plan that drains nodes on shared storage. Leaving an offline node gains far
// more than any other move, so only these moves are searched, and each changes one online node.
// hsqueeze makes hundreds of such plans. See docs/internals/screens.md, section 11.

class Evacuator {
 public:
  /// Precondition: is_ordinary.
  Evacuator(const Cluster& cluster, const State& state, const Part& part,
            const BalanceOptions& options);

  /// The best of all moves. None if this screen cannot prove which one that is; it must not be used
  /// after that.
  std::optional<StepChoice> best(double current);
  /// The state has changed by the move that best() returned.
  void moved();

 private:
  /// What an instance of a group does to each target.
  struct Arrivals {
    std::vector<PerMetric<double>> after;  ///< the target's values
    std::vector<double> columns;           ///< the same as [column][target]
    std::vector<double> counts;  ///< the change of the counted metrics; infinite if rejected
  };
  /// Deviations that the moves change, and that are equal on every node.
  struct Column {
    MetricId metric;
    double weight;
    Running::Aggregate now;
    std::vector<double> values;  ///< by target
    double largest_change = 0;
  };
  struct Candidate {
    InstanceId instance;
    std::size_t group;
    std::size_t target;
    double score = 0;
  };

  void read_target(std::size_t target);
  void make_columns(const Running& running);
  void fill_columns(std::size_t target);
  /// No move that stays on online nodes scores below this.
  [[nodiscard]] double others_bound(double current) const;
  /// Fills `estimates_` and returns their error.
  double estimate(double current);
  /// Fills `candidates_` with the moves that may be the best. It leaves out those that add a tag
  /// conflict, and lowers `bound` to the least that they can score.
  void collect(double error, double& bound);
  [[nodiscard]] InstanceId first_without_conflict(std::size_t group, std::size_t target) const;
  void score_exactly(std::span<const Candidate> batch);
  [[nodiscard]] PerMetric<double> totals_after(const Candidate& candidate) const;

  const Cluster& cluster_;
  const State& state_;
  std::vector<NodeId> targets_;
  std::vector<EvacueeGroup> groups_;
  bool is_usable_;
  ScoreColumns score_;
  double largest_load_ = 0;
  PerMetric<double> totals_;               ///< the metrics of the present state
  std::vector<PerMetric<double>> values_;  ///< by target
  std::vector<Arrivals> arrivals_;         ///< by group
  std::vector<Column> columns_;
  PerMetric<std::optional<std::size_t>> column_of_;
  std::vector<double> estimates_;  ///< [group][target]
  std::vector<Candidate> candidates_;
  std::vector<ReplacementBatch> batches_;  ///< by column
  std::optional<Candidate> chosen_;
  PerMetric<double> chosen_totals_;
  std::vector<Running::Aggregate> chosen_sums_;  ///< by column
  NodeState scratch_;
};

}  // namespace ballast::ganeti::fast
