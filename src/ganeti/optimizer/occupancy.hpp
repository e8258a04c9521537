// SPDX-License-Identifier: BSD-2-Clause
// How full the nodes are, as the objective of `hbal --minimize=cost`, and in a form that a search
// can change quickly.
//
// The objective is in points. A point is about one percent of fullness on one node:
//
//   100 * nodes * (mean over the nodes of the sum of size * share^5)^(1/5)
//     + kPeakPoints * sqrt(nodes) * (sum of all size * share^20)^(3/20)
//     + surcharges on crowded and on idle resources + uneven load + the penalties of rules
//
// The second term follows the fullest share, which is what limits the cluster. It lets a step
// have a high price, so that only the moves off the fullest nodes are made. Every term is convex in
// the shares, so two equal nodes never gain from becoming unequal.
//
// The shares are those of memory with its N+1 reserve, of the vCPUs that the policy allows, and of
// each storage unit. `size` is the node's total over the mean total. The Placer charges the slope
// of the same fifth power, so hail and hbal do not undo each other's choices.
//
// The class also estimates the goals and the limits of the model. These only guide a search: the
// exact model checks each step, and optimizer/ranking.hpp judges the result.
#pragma once

#include <limits>
#include <memory>
#include <utility>
#include <vector>

#include "ganeti/planning/budget.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {

/// Above this share, a large instance hardly fits or grows.
inline constexpr double kCrowdedShare = 0.8;
/// From this share on, a resource is worth relieving soon.
inline constexpr double kFillingShare = 0.85;

/// The points for each node that one point of the printed score, or of a rule's penalty, is worth.
inline constexpr double kPointsOfScore = 4;

/// For the direction of a search, an excess of a tenth of the total counts as much as the violation
/// itself.
inline constexpr double kExcessFactor = 10;

/// A smaller difference comes from the order of a sum, which the source of the snapshot decides.
inline constexpr double kRoundingOfPoints = 1e-4;
inline constexpr double kRoundingOfShares = 1e-9;

/// The surcharge on a resource that is so full; 0 up to kCrowdedShare.
double crowded_points(double share);

/// The fullest node for one resource.
struct PeakUsage {
  enum class Resource : std::uint8_t { Memory, Vcpus, Storage };
  Resource resource = Resource::Memory;
  StorageKeyId unit{};  ///< none without storage units
  NodeId node{};
  double share = 0;
  double mean_share = 0;     ///< of all online nodes together
  bool has_stopped = false;  ///< The share includes memory of instances that do not run.
};

class Occupancy {
 public:
  /// The problem must outlive this.
  Occupancy(const MoveProblem& problem, const State& state);
  Occupancy(const Occupancy&) = delete;
  Occupancy& operator=(const Occupancy&) = delete;

  [[nodiscard]] double points() const;
  /// The part of the points that comes from rules with a penalty. Only differences have a meaning.
  [[nodiscard]] double penalty_points() const { return totals_.penalty_points; }
  /// The same, and the points for instances outside their desired locations.
  [[nodiscard]] double preference_points() const {
    return totals_.penalty_points + totals_.location_points;
  }
  /// The unmet goals, where 1 is about one exclusion conflict. Only differences have a meaning.
  [[nodiscard]] double violations() const { return totals_.violations; }
  /// By how much the nodes miss N+1 and their ratios, as a sum of shares of their capacities.
  [[nodiscard]] double excess() const { return totals_.excess; }
  /// The share of the fullest resource in the first state.
  [[nodiscard]] double first_peak() const { return first_peak_; }
  /// Whether any resource is fuller than that now.
  [[nodiscard]] bool is_above_first_peak() const { return totals_.above_first_peak > 0; }
  /// False if a node exceeds a limit or lacks memory for N+1, or more rules are broken, beyond what
  /// the first state had.
  [[nodiscard]] bool keeps_limits() const;

  /// For each resource that an online node has, in an order that is the same for every state.
  [[nodiscard]] std::vector<PeakUsage> peaks() const;
  /// The present share of the resource and the node that `peak` names.
  [[nodiscard]] double share_now(const PeakUsage& peak) const;
  /// High if it is worth relieving the node.
  [[nodiscard]] double pressure(NodeId node) const { return pressures_[node.index()]; }
  /// Whether the node fails N+1, exceeds a ratio or has a nearly full unit.
  [[nodiscard]] bool is_violating(NodeId node) const;
  /// Whether the instance breaks a rule or a goal by where it is, whatever its nodes hold.
  [[nodiscard]] bool is_misplaced(InstanceId id) const;
  /// Whether its secondary node would keep N+1 while the instance ran there.
  [[nodiscard]] bool can_run_on_secondary(InstanceId id) const;
  /// The number of instances that a change must look at, on average.
  [[nodiscard]] double mean_relations() const;

  void place(InstanceId id, const Placement& to);
  void keep();
  /// Undoes what was placed since keep().
  void take_back();

 private:
  static constexpr double kNoLimit = std::numeric_limits<double>::infinity();

  /// One resource of one node.
  struct Gauge {
    double used = 0;
    double most = kNoLimit;  ///< that a step may use
    double goal = kNoLimit;  ///< that a repair brings it down to
    double idle = 0;         ///< Less than this costs a surcharge.
    bool is_space = false;   ///< To be above `goal` violates a goal of a lower rank.
    double inverse_total = 0;
    double size = 0;           ///< 0: its share does not count
    double urgent_points = 0;  ///< for each MiB of storage that is nearly full
    /// A load costs `spread_weight` times the square of its distance from `even`.
    double even = 0;
    double spread_weight = 0;
  };
  struct Demand {
    std::size_t gauge;
    double amount;
  };
  struct Demands {
    std::vector<Demand> running;  ///< of the primary node
    std::vector<Demand> stored;   ///< of both nodes
    double reserved_mib = 0;      ///< on the secondary node
  };
  struct Sums {
    double powers = 0;
    double peak_powers = 0;
    double extra_points = 0;
    double penalty_points = 0;
    double location_points = 0;
    double violations = 0;
    double excess = 0;
    double above_first_peak = 0;
    double exceeded_limits = 0;
    double breaches = 0;  ///< of exclusion tags and of rules without a penalty

    void add(const Sums& after, const Sums& before);
  };
  struct Memory {
    std::vector<std::pair<NodeId, double>> peers;
    double size = 0;
    double first_shortfall = 0;
    Sums sums;
  };

  void read_pools();
  void read_node(NodeId id, const NodeState& state);
  void read_units(NodeId id, const NodeState& state);
  void read_sizes();
  void read_idle_levels();
  void read_loads(const State& state);
  void read_demands(InstanceId id);

  [[nodiscard]] Gauge& gauge(NodeId node, std::size_t index) {
    return gauges_[node.index() * width_ + index];
  }
  [[nodiscard]] const Gauge& gauge(NodeId node, std::size_t index) const {
    return gauges_[node.index() * width_ + index];
  }
  [[nodiscard]] double reserved_mib(NodeId node) const;
  [[nodiscard]] double shortfall_mib(NodeId node, double reserved) const;
  [[nodiscard]] double memory_share(NodeId node, double reserved) const;
  [[nodiscard]] double share_of(NodeId node, std::size_t index) const;
  [[nodiscard]] std::size_t gauge_of(const PeakUsage& peak) const;
  [[nodiscard]] Sums sums_of(const Gauge& gauge) const;
  [[nodiscard]] Sums memory_sums(NodeId node) const;
  [[nodiscard]] Sums relation_sums(InstanceId id, const Placement& at) const;
  void add_rule(InstanceId id, RuleId rule, const Placement& at, Sums& sums) const;

  void add(const Sums& after, const Sums& before, NodeId node = {});
  void shift(NodeId node, const std::vector<Demand>& demands, double sign);
  void reserve(InstanceId id, const Placement& at, double sign);

  const MoveProblem& problem_;
  const Cluster& cluster_;
  std::vector<NodeId> online_;
  std::vector<std::size_t> gauge_of_unit_;             ///< by StorageKeyId; 0: no instance uses it
  std::vector<StorageKeyId> pools_;                    ///< a unit for each of these gauges
  std::size_t width_ = 0;                              ///< gauges of a node
  std::vector<Gauge> gauges_;                          ///< [node][gauge]
  std::vector<Memory> memories_;                       ///< by NodeId
  std::vector<double> pressures_;                      ///< by NodeId
  std::vector<Demands> demands_;                       ///< by InstanceId
  std::vector<std::vector<InstanceId>> rule_members_;  ///< by RuleId
  std::vector<std::vector<InstanceId>> tag_members_;   ///< by TagId
  std::unique_ptr<Goal> locations_;                    ///< null without location tags
  State placed_;                                       ///< has only the placements
  double first_peak_ = 0;
  Sums totals_;

  // What take_back() restores.
  Sums kept_totals_;
  std::vector<std::pair<double*, double>> old_values_;
  std::vector<std::pair<NodeId, Sums>> old_memory_sums_;
  std::vector<std::pair<InstanceId, Placement>> old_placements_;
};

}  // namespace ballast::ganeti
