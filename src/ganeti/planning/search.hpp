// SPDX-License-Identifier: BSD-2-Clause
// The searches for such a plan.
#pragma once

#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {

/// Always the move that puts most right, of equals the cheapest, then the one with the best score;
/// where there is none, a set that is kept together, or a way_out() within `work`.
MoveSequence mend_greedily(const MendTask& task, const State& start, std::int64_t work);

// Ways of a few moves after which no more is wrong than is allowed.

/// The most that may be wrong at the end.
struct Allowance {
  std::vector<Deficit> nodes;  ///< by NodeId
  Deficit whole;
};
/// What is wrong in this state.
Allowance allowance_of(const MendTask& task, const State& state);

/// As short_way(); empty where nothing has to move. No move makes a node worse or costs a price.
std::optional<MoveSequence> way_within(const MendTask& task, TrialState& state,
                                       const Allowance& allowance, WayCost limit,
                                       std::int64_t& work);

/// Where no move helps by itself: others make way for one that does.
std::optional<MoveSequence> way_out(const MendTask& task, const State& state,
                                    std::size_t most_moves, std::int64_t& work);

/// As way_within(), for ways of more than three moves.
std::optional<MoveSequence> long_way_within(const MendTask& task, TrialState& state,
                                            const Allowance& allowance, WayCost limit,
                                            std::int64_t work);

// A beam search, for an aim that is no sum over nodes. A cheap estimate ranks all successors of the
// beam, and only those that enter the next beam are judged exactly. The beam starts narrow, and
// widens for as long as a better or shorter way is possible and the work lasts.

/// What is wrong in a state, the most important first.
using FaultCounts = std::array<std::int64_t, 3>;

/// The functions may change the state, which is restored afterwards.
struct BeamAim {
  std::function<double(TrialState&)> estimate;
  /// None: no way may pass through this state.
  std::function<std::optional<FaultCounts>(TrialState&)> faults;
  /// In a large group, only the instances of these nodes and of the roomiest ones move.
  std::vector<NodeId> focus;
  FaultCounts least{};  ///< No state has fewer.
};

/// The states that such a search estimates in about a second.
inline constexpr std::int64_t kBeamWork = 150'000;

/// The way to the fewest faults that was found; empty if none has fewer than the start. No move
/// makes the task's goal worse. The effort is subtracted from `work`.
MoveSequence beam_way(const MendTask& task, const State& start, const BeamAim& aim,
                      std::size_t most_moves, std::int64_t& work);

/// Makes the moves; false if the task does not allow one of them.
bool make_moves(const MendTask& task, TrialState& trial, const MoveSequence& way);

}  // namespace ballast::ganeti
