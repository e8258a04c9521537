// SPDX-License-Identifier: BSD-2-Clause
// Where the replicas of the Regions are.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "tidb/model/live.hpp"
#include "tidb/simulation/pd/store_space.hpp"

namespace ballast::tidb {

// Where the replicas of the Regions are. No input lists the Regions, so this is reconstructed from
// the placement rules and from how much each store holds. docs/internals/pd-model.md has the
// method.

/// A store as PD's scheduling sees it.
struct StoreLoad {
  std::string pod;
  StoreLabels labels;
  StoreState state = StoreState::Up;
  double weight = 0;  ///< in proportion to its replicas
  double data_bytes = 0;
  /// What its replicas cost against a store limit. A Region of ordinary size costs 1.
  double limit_cost = 0;
  double add_peer_limit = 0;  ///< per minute
  double capacity_bytes = 0;  ///< 0 if it is not known
  double available_bytes = 0;
  /// PD does not call a store with few Regions low on space, so it can take this much in any case.
  double exempt_bytes = 0;
  std::uint64_t id = 0;  ///< 0 if the store is new, or PD does not list it
  double regions = 0;
  double region_mib = 0;         ///< before compression
  double remove_peer_limit = 0;  ///< per minute
  double region_weight = 1;      ///< the balancer divides the store's score by this
  /// Before any step or move. None unless it is a TiKV store of known size.
  std::optional<StoreSpace> space{};
  /// A store that replaces another one joins only when this many waves of removals have ended.
  std::size_t first_wave = 0;
  /// The keys in `labels` that only its node has. The store is in these fault domains, but PD's
  /// rules do not see that.
  std::vector<std::string> unreported_labels{};

  [[nodiscard]] bool rejects_writes() const {
    return space && space->rejects_writes() && !has_failed(state);
  }
  /// The share of the capacity that is not available; 0 if that is not known.
  [[nodiscard]] double fill() const {
    return capacity_bytes > 0 ? 1 - available_bytes / capacity_bytes : 0;
  }
};

/// Region counts differ by about this share while operators run and heartbeats lag.
inline constexpr double kCountNoise = 0.01;

inline constexpr std::size_t kNoStore = std::numeric_limits<std::size_t>::max();

/// How well a Region is protected against the failure of zones, hosts or stores. With kSurvives, a
/// replica survives any one failure, and with kSurvives + N, a majority survives any N.
using Protection = int;
inline constexpr Protection kSurvives = 1;

/// Regions that have the same rules and the same stores.
struct RegionGroup {
  std::size_t set = 0;  ///< the index of its RuleSet
  double weight = 0;
  /// The store of each replica, in the order of ReplicaLayout::replicas_of. It is kNoStore if the
  /// replica is missing.
  std::vector<std::size_t> stores;
  /// By level, the lowest protection that it has had. Empty until one of its replicas moves.
  std::vector<Protection> lowest{};
};

/// For each store, the values of some labels as numbers. 0 stands for a missing label.
using Locations = std::vector<std::vector<int>>;

/// A rule, with what it means for each store.
struct BoundRule : PlacementRule {
  std::vector<bool> matching{};
  Locations locations{};               ///< of its location labels
  std::vector<std::size_t> holders{};  ///< the matching stores that have replicas, by location
};

class ReplicaLayout {
 public:
  /// `labels` are the fault domains, largest first. `has_counts` says that the weights of the
  /// stores are their numbers of Regions.
  ReplicaLayout(std::vector<StoreLoad> stores, const std::vector<RuleSet>& sets,
                std::vector<std::string> labels, bool has_counts);

  [[nodiscard]] const std::vector<StoreLoad>& stores() const { return stores_; }
  [[nodiscard]] std::size_t set_count() const { return sets_.size(); }
  /// The rule of each replica of a Region.
  [[nodiscard]] std::span<const BoundRule* const> replicas_of(std::size_t set) const {
    return sets_[set].replicas;
  }
  /// The labels that all stores have, and then "store".
  [[nodiscard]] const std::vector<std::string>& levels() const { return levels_; }
  /// Two stores fail together at a level if this is equal.
  [[nodiscard]] int domain(std::size_t store, std::size_t level) const {
    return domains_[store][level];
  }
  /// False if the counts show that PD has not been able to isolate all Regions as well as it tries.
  [[nodiscard]] bool is_isolated() const { return is_isolated_; }

  [[nodiscard]] std::int64_t voters(std::size_t set) const;
  /// The most replicas, or voters, that one Region of the set can have on the marked stores.
  [[nodiscard]] std::int64_t most_on(std::size_t set, const std::vector<bool>& marked,
                                     bool only_voters, bool trusts_isolation = true) const;

  /// A placement of the Regions that fits the stores, if each rule set has the given share of all
  /// replicas. Equal arguments give equal results.
  [[nodiscard]] std::vector<RegionGroup> sample(const std::vector<double>& division) const;

  /// Whether PD may put the replica on the store, apart from its state and its free space.
  [[nodiscard]] bool allows(const RegionGroup& group, std::size_t replica, std::size_t store) const;
  /// PD's isolation score of the replica on the store. Higher is better.
  [[nodiscard]] double isolation(const RegionGroup& group, std::size_t replica,
                                 std::size_t store) const;
  /// With `counts_failed`, replicas on Down and Disconnected stores are lost already.
  [[nodiscard]] Protection protection(const RegionGroup& group, std::size_t level,
                                      bool counts_failed) const;

  ReplicaLayout(const ReplicaLayout&) = delete;
  ReplicaLayout& operator=(const ReplicaLayout&) = delete;

 private:
  struct BoundSet {
    std::vector<BoundRule> rules;  ///< voters first, then those with the fewest stores
    std::vector<const BoundRule*> replicas;
  };

  [[nodiscard]] BoundRule bind(const PlacementRule& rule) const;
  /// For each store, the share of the rule's Regions that have a replica on it.
  [[nodiscard]] std::vector<double> shares(const BoundRule& rule,
                                           const std::vector<double>& weights) const;

  std::vector<StoreLoad> stores_;
  std::vector<BoundSet> sets_;
  std::vector<std::string> levels_;
  Locations domains_;  ///< of the levels
  bool is_isolated_ = true;
};

// How much of the data each set of placement rules covers. pd-ctl does not report that, but the
// numbers of Regions on the stores bound it.

/// The share of all replicas that each rule set has.
using DataDivision = std::vector<double>;

/// The first division is the expected one, and each of the others is an extreme. `regions` is their
/// total number, if the weights of the stores are their numbers of Regions.
std::vector<DataDivision> divisions_of(const ReplicaLayout& layout, std::optional<double> regions);

}  // namespace ballast::tidb
