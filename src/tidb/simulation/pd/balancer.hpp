// SPDX-License-Identifier: BSD-2-Clause
// The replicas while PD moves them, and PD's balance-region-scheduler.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/random.hpp"
#include "tidb/simulation/pd/replica_layout.hpp"

namespace ballast::tidb {

/// A store while replicas move.
struct Holder : StoreLoad {
  bool is_target = false;  ///< it is Up, stays for now, and is not reserved
  bool is_busy = false;    ///< the rule checker uses up its store limit
  double peak_fill = 0;
  std::vector<std::size_t> groups{};  ///< that have, or have had, a replica on it
};

/// What a move copies.
struct Copy {
  double bytes = 0;
  double limit_cost = 0;
};

/// The state that the rule checker and the balancer share.
struct Replicas {
  Replicas(const ReplicaLayout& initial_layout, std::vector<RegionGroup> initial_groups);

  /// Makes a new group of `weight` out of a group, and returns its index.
  std::size_t split(std::size_t group, double weight);
  [[nodiscard]] Copy copy_of(std::size_t group, std::size_t replica) const;
  /// Moves the replica to the store, or creates it there if it is missing.
  Copy move(std::size_t group, std::size_t replica, std::size_t store);

  const ReplicaLayout& layout;
  std::vector<RegionGroup> groups;
  std::vector<Holder> stores;
};

/// Moves replicas from stores with a high Region score to those with a low one.
class Balancer {
 public:
  Balancer(Replicas& replicas, double low_space_ratio, const BalancerSettings& settings);

  /// Gives each empty store a sliver of the Regions that already have a replica in its zone or on
  /// its host, if the rules allow that. The balancer starts as soon as a store is Up and picks
  /// Regions at random, so it makes such moves whatever the sizes are.
  void probe_empty_stores();
  /// Balances for a short while, and returns its seconds. None if no move is worthwhile.
  std::optional<double> round();
  /// Lets the next round try harder: with all pairs of stores, or else with pieces of half the
  /// size, because a large cluster starts with large ones. Returns false if neither is left to try.
  bool refine();

  /// The weight of the replicas that one move takes.
  [[nodiscard]] double piece() const { return piece_; }
  [[nodiscard]] double bytes() const { return bytes_; }

 private:
  struct Round;

  /// Most pairs of stores can never exchange a replica, because their zones differ. To find that
  /// out takes most of the time, so each further failure doubles the rounds until the next attempt.
  struct Backoff {
    std::uint32_t last_round = 0;  ///< in which the pair is skipped
    std::uint32_t rounds = 0;
  };

  /// PD's Region score, if the store had `more` weight in replicas of the size of those of `like`.
  [[nodiscard]] double score(std::size_t store, double more, const StoreLoad& like) const;
  [[nodiscard]] double source_score(std::size_t store) const {
    return score(store, -tolerance_, replicas_.stores[store]);
  }
  [[nodiscard]] bool permits(std::size_t group, std::size_t replica, std::size_t target) const;
  /// Moves up to `weight`, and returns how much it has moved.
  double shift(std::size_t source, std::size_t target, double weight);
  Backoff& backoff_of(std::size_t source, std::size_t target);
  void classify_stores();
  /// Returns false if the target can get nothing more in this round.
  bool feed(std::size_t target, Round& round);

  Replicas& replicas_;
  double low_space_ratio_;
  BalancerSettings settings_;
  std::vector<std::size_t> class_of_;  ///< the rules treat the stores of a class alike
  std::size_t class_count_ = 0;
  /// By the class of the target, and then of the source.
  std::vector<std::vector<Backoff>> backoffs_;
  /// For each store, the first of its zone. It stands for the others as a target of other zones.
  std::vector<std::size_t> first_of_zone_;
  std::uint32_t round_ = 0;
  bool has_skipped_ = false;  ///< the last round has omitted a pair because of an earlier failure
  bool tries_all_ = false;    ///< the next round omits none
  StoreLoad per_weight_;      ///< the mean amounts of the replicas
  double piece_ = 0;
  double smallest_piece_ = 0;
  std::size_t moves_ = 0;
  double tolerance_ = 0;  ///< the weight by which two stores may each be off
  double bytes_ = 0;
  Random random_{2};
};

}  // namespace ballast::tidb
