// SPDX-License-Identifier: BSD-2-Clause
// A target placement in flat arrays, and the cheapest way to it.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "ganeti/balance/arrays.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/optimizer/end_costs.hpp"

namespace ballast::ganeti {

// The cheapest way from one placement of an instance to another by the kinds of moves that the
// options allow. It counts steps and copied disks only: whether each step finds room is the model's
// business.

/// Fewest steps, then fewest copies of the whole disk.
struct Way {
  static constexpr int kNone = 1 << 20;  ///< steps where there is no way
  int steps = kNone;
  int copies = 0;
  [[nodiscard]] bool exists() const { return steps < kNone; }
};

/// Where an end of the new placement lies, seen from the old one.
enum class End : std::uint8_t { OldPrimary, OldSecondary, Fresh, OtherFresh };
inline constexpr std::size_t kEnds = 4;

/// The ways of a mirrored instance to each pair of different ends, [primary][secondary].
using WayTable = std::array<std::array<Way, kEnds>, kEnds>;

class Reach {
 public:
  explicit Reach(const BalanceOptions& options);

  [[nodiscard]] const WayTable& mirrored(bool is_primary_online, bool is_secondary_online) const {
    return tables_[(is_primary_online ? 2U : 0U) + (is_secondary_online ? 1U : 0U)];
  }
  /// Of an instance that can be anywhere: one failover, which copies nothing.
  [[nodiscard]] Way shared(bool is_primary_online, bool is_same) const;
  [[nodiscard]] Way way(const Cluster& cluster, InstanceId instance, const Placement& from,
                        const Placement& to) const;

 private:
  std::array<WayTable, 4> tables_;
  bool can_fail_over_;
  bool only_offline_;
};

/// The ends of `primary` and `secondary` as seen from the old ones; any type that compares.
template <class Place>
std::array<End, 2> ends_of(Place old_primary, Place old_secondary, Place primary, Place secondary) {
  const auto end = [&](Place place, End fresh) {
    if (place == old_primary) return End::OldPrimary;
    return place == old_secondary ? End::OldSecondary : fresh;
  };
  const End first = end(primary, End::Fresh);
  return {first, end(secondary, first == End::Fresh ? End::OtherFresh : End::Fresh)};
}

// Where the instances could end up, in flat arrays: a change costs the same whatever the number of
// nodes. Limits that a step must keep are walls here, with a price, so that a search can pass
// through them. A screen: what it finds is put into feasible steps and scored by the model.

/// Nodes count from 0: first the online ones in index order, then the offline ones.
struct Spot {
  std::int32_t primary = -1;
  std::int32_t secondary = -1;  ///< -1: none
  friend bool operator==(const Spot&, const Spot&) = default;
};

class EndState {
 public:
  EndState(const Cluster& cluster, const State& start, const Part& part,
           const BalanceOptions& options);
  EndState(const EndState&) = delete;
  EndState& operator=(const EndState&) = delete;

  /// Instances that may move; they count from 0 here.
  [[nodiscard]] std::size_t count() const { return movable_.size(); }
  /// Online nodes: all that an instance can move to.
  [[nodiscard]] std::size_t target_count() const { return layout_.targets.size(); }
  [[nodiscard]] std::size_t node_count() const { return nodes_.size(); }
  [[nodiscard]] InstanceId instance(std::size_t i) const { return movable_[i].id; }
  [[nodiscard]] NodeId node(std::size_t n) const { return nodes_[n]; }
  [[nodiscard]] bool is_mirrored(std::size_t i) const { return movable_[i].home.secondary >= 0; }
  [[nodiscard]] const Spot& spot(std::size_t i) const { return spots_[i]; }
  [[nodiscard]] const Spot& home(std::size_t i) const { return movable_[i].home; }
  /// Steps are Way::kNone or more where the instance cannot get there.
  [[nodiscard]] Cost cost(std::size_t i, const Spot& spot) const;
  [[nodiscard]] const Cost& cost(std::size_t i) const { return costs_[i]; }  ///< where it is
  [[nodiscard]] std::int64_t copy_mib(std::size_t i) const { return movable_[i].weights.copy; }
  /// Different nodes, reachable, and no migration tag in the way; the spot's nodes are targets or
  /// the instance's own.
  [[nodiscard]] bool may_be(std::size_t i, const Spot& spot) const;

  /// The part of `may_be` that depends on where the others are; see `watch_passage`.
  [[nodiscard]] bool can_pass(std::size_t i, const Spot& spot) const;

  /// How much a usual instance that comes to the node would raise the score, to first order and by
  /// the deviations of the last `read_slopes`: where it is low, there is room.
  [[nodiscard]] double primary_slope(std::int32_t node) const {
    return slope(node, primary_slopes_);
  }
  [[nodiscard]] double secondary_slope(std::int32_t node) const {
    return slope(node, secondary_slopes_);
  }
  void read_slopes();
  /// Of each metric the online node with most and that with least.
  void find_extremes(std::vector<std::int32_t>& nodes) const;

  /// The deviations of the score, one a channel. Rows of them are `width()` long.
  struct Channel {
    double weight;  ///< in the score; 0: no deviation of its own, or one that does not add up
    double share;   ///< of one node among those that take part
    double mean;
    double usual;  ///< what a usual instance adds to a usual node
  };
  [[nodiscard]] std::size_t width() const { return width_; }
  [[nodiscard]] Channel channel(std::size_t c) const;
  [[nodiscard]] const double* values(std::size_t node) const { return &rows_[node * width_]; }
  /// What one unit of an amount adds to the values; 0: the node takes no part.
  [[nodiscard]] const double* scales(std::size_t node) const { return &scales_[node * width_]; }
  [[nodiscard]] const double* amounts(std::size_t i, std::size_t node, bool as_primary) const {
    const Amounts& all = amounts_on(node);
    return &(as_primary ? all.primary : all.secondary)[movable_[i].amounts * width_];
  }

  using Peers = std::vector<std::pair<std::int32_t, double>>;  ///< (primary, MiB)
  [[nodiscard]] const Peers& peers(std::size_t node) const { return peers_[node]; }
  /// MiB that the instance adds to an entry of these.
  [[nodiscard]] double need(std::size_t i) const { return movable_[i].reserved; }
  [[nodiscard]] double share_of_mib(std::size_t node) const { return figures_[node].inverse_mem; }
  [[nodiscard]] double memory(std::size_t i) const {
    return layout_.classes[movable_[i].amounts].memory;
  }
  /// Whether the node seems to have room for the instance's disks, or has them already; and for
  /// that end of it altogether.
  [[nodiscard]] bool has_disk(std::size_t i, std::size_t node) const;
  [[nodiscard]] bool has_room(std::size_t i, std::size_t node, bool as_primary) const;

  [[nodiscard]] const Cost& total() const { return total_; }
  [[nodiscard]] double score() const { return score_with(exact_); }
  /// The part of it that counts what is wrong: failing and offline nodes, tags, locations.
  [[nodiscard]] double faults() const;
  /// With deviations that do not fall to 0: near it each change would cost so much that a search
  /// stays where it is. And with a reserve that each secondary counts for: of many large ones on a
  /// node only the last that leaves lowers the true one.
  [[nodiscard]] double blurred_score() const;
  /// 0: exact. 1: as if one usual instance were out of place.
  void set_blur(double factor);
  /// 0: the true reserve. 1: the soft one.
  void set_softness(double share) { softness_ = share; }
  /// From now on what no step could make, as all else is now, may not be.
  void watch_passage() { watches_passage_ = keeps_reserve_; }
  /// How far the state is beyond walls; 0: a sequence of steps may lead to it.
  [[nodiscard]] double walls() const;
  /// In (0, 1]: what failing nodes cost, of what they cost in the score. The less, the easier a
  /// search passes.
  void set_hardness(double hardness);

  /// From now on, it is a wall to have a fault or an N+1 shortfall that `reference` does not have,
  /// or a node that is more than two points fuller than its fullest. Placements that a rule forbids
  /// at the start are not allowed, nor any change of the `held` instances. All must be at home.
  void match(const State& reference, const std::vector<InstanceId>& held);

  /// What each copy and each change of the primary node adds to Cost::mib, in any unit.
  struct Weights {
    std::int64_t copy = 0;
    std::int64_t migration = 0;
    int most_migrations = 2;  ///< A placement that needs more cannot be reached.
  };
  /// Replaces the default, which counts the copied MiB. All must be at home.
  void weigh(const std::function<Weights(InstanceId)>& weights_of);

  void place(std::size_t i, const Spot& spot);
  void keep();
  /// Undoes what was placed since `keep`.
  void take_back();

  /// By InstanceId; instances that do not move stay where they are.
  [[nodiscard]] std::vector<Placement> placements() const;
  /// Goes to these placements as far as they are known here.
  void adopt(const std::vector<Placement>& placements);

 private:
  [[nodiscard]] double score_with(const std::vector<double>& blur) const;

  struct Movable {
    InstanceId id;
    Spot home;
    const WayTable* ways;  ///< nullptr: not mirrored
    Way away;              ///< not mirrored: to any other node
    Weights weights;
    std::size_t amounts;             ///< class
    double presence;                 ///< 0: forthcoming, only in the shadow figures
    double reserved;                 ///< MiB on its secondary
    std::int64_t carried_locations;  ///< of its location score, whatever its node
    bool has_tags;
    bool has_locations;
    bool is_held;
  };
  /// Besides the channels and the room.
  struct Figures {
    double unallocated = 0;
    double reserved = 0;
    double softened = 0;  ///< reserved, as a share, in which each peer counts
    double inverse_mem = 0;
    double primaries = 0;
    double residents = 0;
    double counted = 0;  ///< in the score: failing or offline
    double wall = 0;
    std::int32_t displaced = 0;  ///< instances not at home that are, or have been, here
    bool is_online = false;
    bool is_exclusive = false;  ///< counts disk in spindles
    bool failed = false;        ///< at the start, as the snapshot's figures have it
    double may_lack = -1;       ///< MiB for N+1, as in the reference of `match`; -1: it must pass
  };
  /// What a unit can show as free ends at its total.
  struct Cap {
    std::size_t channel;
    std::size_t uncapped;  ///< the channel that holds its figure without the end
    double most;
  };
  /// What a class adds to the channels of a node.
  struct Amounts {
    std::vector<double> primary, secondary;  ///< [class][channel]
  };
  struct Saved {
    std::size_t node;
    Figures figures;
  };
  struct Placed {
    std::size_t instance;
    Spot before;
    Cost cost_before;
  };

  /// The parts of `faults` that must not make up for each other.
  [[nodiscard]] std::array<double, 3> kinds_of_faults() const {
    return {counted_, locations_, tags_.score()};
  }
  void limit_room(const State& reference, std::size_t room);
  [[nodiscard]] bool keeps_rules(std::size_t i, const Spot& spot) const;
  void read_part(const Part& part);
  void read_caps();
  void read_channels(const fast::Arrays& arrays);
  void read_capped(std::size_t channel, double mean);
  void read_rooms(const fast::Arrays& arrays, bool force);
  void read_nodes(const fast::Arrays& arrays);
  void read_classes();
  void read_amounts(std::size_t k);
  void read_movable(const Part& part, const BalanceOptions& options);
  [[nodiscard]] bool may_move(const BalanceOptions& options, InstanceId id) const;

  [[nodiscard]] double slope(std::int32_t node, const std::vector<double>& slopes) const {
    const std::size_t begin = static_cast<std::size_t>(node) * width_;
    double result = 0;
    for (std::size_t c = 0; c < width_; ++c)
      result += rows_[begin + c] * scales_[begin + c] * slopes[c];
    return result;
  }
  [[nodiscard]] bool is_exclusive(std::int32_t node) const {
    return node >= 0 && figures_[static_cast<std::size_t>(node)].is_exclusive;
  }
  /// The model refuses disks of unknown spindles on nodes with exclusive storage, and cannot give
  /// back what they take there.
  [[nodiscard]] bool may_be_anywhere(std::size_t amounts) const {
    return !layout_.has_exclusive_storage || layout_.classes[amounts].knows_spindles;
  }
  [[nodiscard]] const Amounts& amounts_on(std::size_t node) const {
    return figures_[node].is_exclusive ? exclusive_amounts_ : amounts_;
  }
  void touch(std::size_t node);
  void count_displaced(const Movable& movable, const Spot& spot, std::int32_t sign);
  void shift(std::size_t node, const double* amounts, const double* takes, double sign);
  void shift_primary(const Movable& movable, std::size_t node, double sign);
  void shift_secondary(const Movable& movable, std::size_t node, double sign);
  void shift_tags(const Movable& movable, std::int32_t primary, int sign);
  void reserve(const Movable& movable, const Spot& spot, double sign);
  void shift_value(std::size_t node, std::size_t channel, double change);
  void cap(std::size_t node);
  void sum_up();
  void settle(std::size_t node);
  void soften(std::size_t node);
  [[nodiscard]] double beyond_rooms(std::size_t node) const;
  [[nodiscard]] double location_score(const Movable& movable, const Spot& spot) const;

  const Cluster& cluster_;
  const State& start_;
  Reach reach_;
  fast::Layout layout_;
  std::vector<NodeId> nodes_;
  std::vector<std::int32_t> index_;  ///< by NodeId; -1: not of the part
  std::size_t width_ = 0;            ///< channels, uncapped ones, then reserved memory, padded
  std::size_t reserved_channel_ = 0;
  std::size_t rooms_ = 0;
  bool keeps_reserve_;  ///< steps must
  bool watches_passage_ = false;
  std::vector<double> weight_;         ///< by channel
  std::vector<double> inverse_count_;  ///< by channel: 1 / nodes that take part
  std::vector<double> rows_;           ///< [node][channel], about the mean at the start
  std::vector<double> scales_;         ///< [node][channel]
  std::vector<double> left_;           ///< [node][room]
  std::vector<double> lack_;           ///< [node][room]: what was missing at the start
  std::vector<double> room_scale_;     ///< [node][room]
  Amounts amounts_, exclusive_amounts_;
  std::vector<std::vector<Cap>> caps_;                     ///< by node
  std::vector<double> primary_takes_, secondary_takes_;    ///< [class][room]
  std::vector<double> usual_primary_, usual_secondary_;    ///< mean amounts, by channel
  std::vector<double> primary_slopes_, secondary_slopes_;  ///< by channel
  std::vector<double> usual_squares_;                      ///< variance of one usual instance
  std::vector<double> blur_, exact_;                       ///< added to variances; exact_: 0
  std::vector<Figures> figures_;
  std::vector<Peers> peers_;
  std::vector<Movable> movable_;
  std::vector<Spot> spots_;
  std::vector<Cost> costs_;  ///< of spots_
  EndTags tags_;
  std::optional<std::array<double, 3>> most_faults_;  ///< set by `match`

  std::vector<double> sums_, squares_;
  double reserved_base_ = 0;
  double softened_ = 0;
  double softened_before_ = 0;
  double softness_ = 0;
  double counted_ = 0;
  double wall_ = 0;
  double locations_ = 0;
  double hardness_ = 1;
  Cost total_;

  // What take_back needs.
  std::vector<Placed> placed_;
  std::vector<Saved> saved_;
  std::vector<double> saved_values_;  ///< [saved][channel, then room]
  std::vector<std::uint32_t> touched_in_;
  std::uint32_t epoch_ = 1;
  std::vector<double> sums_before_, squares_before_;
  double counted_before_ = 0;
  double wall_before_ = 0;
  double locations_before_ = 0;
  Cost total_before_;
};

}  // namespace ballast::ganeti
