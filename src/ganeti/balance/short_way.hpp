// SPDX-License-Identifier: BSD-2-Clause
// Short sequences of moves to a goal.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/model/move_trials.hpp"

namespace ballast::ganeti {

// The shortest way to an aim that is a few moves off, by trying sequences of moves: first the
// likely ones, then all, for as long as the work that is allowed lasts.

struct InstanceMove {
  InstanceId instance;
  Move move;
};
using MoveSequence = std::vector<InstanceMove>;

/// Less is better, in this order.
struct WayCost {
  std::size_t steps = 0;
  std::int64_t copied_mib = 0;
  std::int64_t memory_mib = 0;  ///< of the instances that move
  friend auto operator<=>(const WayCost&, const WayCost&) = default;
};
WayCost cost_of(const Cluster& cluster, const MoveSequence& way);

/// What a move does for an aim.
enum class Help : std::uint8_t {
  None,   ///< it is part of no way
  Aside,  ///< nothing by itself, but it may make way for another
  Nearer,
  There,  ///< the aim is reached, unless its last word is no
};

/// Judges the state that is searched.
class WayAim {
 public:
  WayAim() = default;
  WayAim(const WayAim&) = delete;
  WayAim& operator=(const WayAim&) = delete;
  virtual ~WayAim() = default;
  /// At best, as the first of that many moves that are left. Never less than is true.
  [[nodiscard]] virtual Help promise_of(InstanceId instance, std::size_t moves_left) = 0;
  [[nodiscard]] virtual Help help_of(InstanceId instance, const MoveEffect& effect) = 0;
  /// A move was made, or taken back.
  virtual void moved(InstanceId instance, const Placement& before) = 0;
  /// The last word, once a move that leads there is made.
  [[nodiscard]] virtual bool is_reached() { return true; }
};

struct WayScope {
  const Cluster& cluster;
  const BalanceOptions& options;
  std::span<const InstanceId> instances;  ///< in the order in which they are tried
  std::span<const NodeId> targets;        ///< likewise
};

/// Work for a fraction of a second; less where there are few moves to choose from.
std::int64_t usual_work(const Part& part);

/// The cheapest way found that costs less than `limit`. `work` is counted down by one for each move
/// that is evaluated; an aim takes its own effort from it. With work enough no way of up to three
/// moves is missed; of longer ones only those are seen in which each move leads nearer. The state
/// is afterwards as it was.
std::optional<MoveSequence> short_way(const WayScope& scope, TrialState& state, WayAim& aim,
                                      WayCost limit, std::int64_t& work);

/// With placements and scores. Each move must be possible.
BalanceResult plan_of_way(const Cluster& cluster, const State& start, const Part& part,
                          const BalanceOptions& options, const MoveSequence& way);

// Ways that are too long to try all: an end is sought in which no node holds too much, by moving
// something off one that does, wherever it then is in the way (min-conflicts, annealed). Then an
// order of these moves is looked for, and the model and the aim judge that.

/// What guides the search, besides that no node gets more than it can take.
struct EndWish {
  /// How far the node is from what the aim asks of it: 0, or 1 and more. May be empty.
  std::function<double(NodeId, const NodeState&)> lack;
  const Instance* guest = nullptr;  ///< a new instance that must find a place too
};

/// Ways of fewer moves are those of short_way(); longer ones have too many orders.
inline constexpr std::size_t kLeastByEnd = 4;
inline constexpr std::size_t kMostByEnd = 12;

/// The cheapest way found that has fewer steps than `limit`, or as many and less data; each
/// instance moves once at most. All of `work`, as short_way() counts it, is used, less what the aim
/// takes from it meanwhile. The state is afterwards as it was.
std::optional<MoveSequence> way_by_end(const WayScope& scope, TrialState& state, WayAim& aim,
                                       const EndWish& wish, WayCost limit,
                                       const std::int64_t& work);

}  // namespace ballast::ganeti
