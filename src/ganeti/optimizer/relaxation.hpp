// SPDX-License-Identifier: BSD-2-Clause
// The relaxed problem behind the bounds.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/optimizer/bound.hpp"

namespace ballast::ganeti::bound {

// The cluster without the rules that make planning hard: what moves may lie on any online node, in
// pieces, and a node counts by how much it holds. docs/internals/bound.md has the mathematics.

/// What a node holds of, as the score sees it. Amounts are shares of the node's total, but for the
/// two counts.
enum class Amount : std::uint8_t { Memory, Disk, Cpus, Primaries, Attached };
inline constexpr std::size_t kAmounts = 5;
/// By Amount.
using Amounts = std::array<double, kAmounts>;
constexpr std::size_t index_of(Amount amount) { return static_cast<std::size_t>(amount); }
/// Nodes hold whole instances.
constexpr bool is_count(std::size_t amount) { return amount >= index_of(Amount::Primaries); }

/// Equal things that may lie on any node: primaries, or secondaries.
struct Item {
  Amounts brings{};  ///< in MiB, virtual CPUs, ones
  double need = 0;   ///< MiB that a node of its secondary reserves at least; primaries: 0
  double count = 0;  ///< how many there are
};

/// Equal online nodes.
struct NodeClass {
  Amounts per_unit{};       ///< share that one MiB, CPU, instance is
  Amounts fixed{};          ///< shares that stay
  double reserve_unit = 0;  ///< share of memory that one MiB reserved is
  double fixed_need = 0;    ///< MiB reserved at least for secondaries that stay
  double count = 0;
};

/// A node whose secondaries need at most `most` MiB each, and one of them `least` or more.
struct Level {
  double least = 0;
  double most = 0;
};

/// Nodes of one class at one level.
struct Column {
  std::size_t node = 0;   ///< of Relaxation::nodes
  std::size_t level = 0;  ///< of Relaxation::levels
};

struct Relaxation {
  std::vector<NodeClass> nodes;
  std::vector<Item> primaries;
  std::vector<Item> secondaries;
  std::vector<Level> levels;  ///< ascending; the first: nothing that reserves
  std::vector<Column> columns;
  Amounts weight{};  ///< of the deviation of each amount in the score
  Amounts centre{};  ///< total held divided by the total of all nodes
  /// Squared deviation of the nodes' totals as a share of their mean: the mean of the shares is off
  /// the centre by at most this (its root) times their deviation.
  Amounts skew{};
  double node_count = 0;
};

/// Fewer and coarser kinds of nodes and items, to find good prices by; it bounds nothing itself.
struct Coarse {
  Relaxation relaxation;
  std::vector<std::size_t> column_of;  ///< by column of the fine one
};
Coarse coarsened(const Relaxation& fine);

/// None where some figure is not finite, an instance lies in two groups, or there are no two online
/// nodes.
std::optional<Relaxation> relaxation_of(const Cluster& cluster, const State& state,
                                        const Part& part);

/// The online node of which what cannot move takes a share furthest above the mean of all.
std::optional<OverfullNode> fullest_of(const Cluster& cluster, const State& state, const Part& part,
                                       const Relaxation& relaxation);

/// Moves are only sought for it where it may go anywhere at all.
bool may_move(const Instance& instance);

/// The usual load: the sums of loads are then numbers of instances.
bool is_one(const Load& load);

/// MiB: the reserve on the node of its secondary is not below this.
double need_of(const Instance& instance);

// The least that N+1 costs in the score, whatever the placement.

/// Below both metrics of reserved memory together (their weighted sum) in every placement that
/// moves can reach.
double least_reserve_score(const Cluster& cluster, const State& state, const Part& part);

/// What the deviations of numbers of instances come to in the score: `at_least` or more, and
/// `besides` plus `of_secondaries` times the deviation of the number of secondaries on a node, or
/// more.
struct Spread {
  double at_least = 0;
  double besides = 0;
  double of_secondaries = 0;
};
/// Below the two metrics of reserved memory and those deviations together: few nodes that hold all
/// large secondaries reserve little, but deviate.
double least_reserve_and_spread(const Cluster& cluster, const State& state, const Part& part,
                                const Spread& spread);

// A lower bound of the relaxed score for any prices, and its slope, by which prices are improved.

/// What a cell of the search limits: the deviation of each amount, that of the reserved share of
/// memory, and the mean of that share.
inline constexpr std::size_t kReserve = kAmounts;
inline constexpr std::size_t kReserveMean = kAmounts + 1;
inline constexpr std::size_t kSides = kAmounts + 2;
using Sides = std::array<double, kSides>;

/// All placements with each side between these.
struct Cell {
  Sides low{};
  Sides high{};
};

/// Weight in the score of that side's deviation; 0 for the mean.
double weight_of_side(const Relaxation& relaxation, std::size_t side);

/// By column: how far from the centre its nodes are thought to lie. Any values give a bound, good
/// ones a good bound.
using Offsets = std::vector<Amounts>;

struct Seen {
  double value = 0;            ///< bound of the score in the cell
  double smooth = 0;           ///< the same with soft minima, never above value
  Offsets slope;               ///< of `smooth`
  Sides at{};                  ///< where the relaxed optimum seems to lie
  double reserve_squares = 0;  ///< mean of the squared reserved share there
};

class Dual {
 public:
  Dual(const Relaxation& relaxation, const Cell& cell);

  /// `softness`: about how far, in score, the soft minima may lie below the hard ones.
  [[nodiscard]] Seen look(const Offsets& offsets, double softness) const;
  /// Of a squared distance from the centre, for one node.
  [[nodiscard]] const Amounts& price() const { return price_; }

 private:
  class Look;

  const Relaxation* relaxation_;
  Amounts price_{};
  std::vector<double> reserve_cost_;   ///< by column: the least that the reserve of a node costs
  std::vector<double> reserve_share_;  ///< by column: the reserved share at which it does
  double constant_ = 0;
};

struct LeastRelaxed {
  double score = 0;
  Sides at{};  ///< where the relaxed optimum of the lowest cell seems to lie
};

/// Bound of the deviations' and the reserve's part of the score, over all placements of which that
/// part is below what is known; that where there are none. Cells with the lowest bound are parted,
/// where their chords are furthest from the roots, until nothing is gained or the work is done.
LeastRelaxed least_relaxed(const Relaxation& relaxation, const BoundOptions& within);

}  // namespace ballast::ganeti::bound
