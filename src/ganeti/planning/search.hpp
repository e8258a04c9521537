// SPDX-License-Identifier: BSD-2-Clause
// The searches for such a plan.
#pragma once

#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {

/// Always the move that puts most right, of equals the cheapest, then the one with the best score;
/// where there is none, a set that is kept together, or a way_out() within `work`.
Way mend_greedily(const MendTask& task, const State& start, std::int64_t work);

// Ways of a few moves after which no more is wrong than is allowed.

/// The most that may be wrong at the end.
struct Allowance {
  std::vector<Deficit> nodes;  ///< by NodeId
  Deficit whole;
};
/// What is wrong in this state.
Allowance allowance_of(const MendTask& task, const State& state);

/// As short_way(); empty where nothing has to move. No move makes a node worse or costs a price.
std::optional<Way> way_within(const MendTask& task, TrialState& state, const Allowance& allowance,
                              WayCost limit, std::int64_t& work);

/// Where no move helps by itself: others make way for one that does.
std::optional<Way> way_out(const MendTask& task, const State& state, std::size_t most_moves,
                           std::int64_t& work);

/// As way_within(), for ways of more than three moves.
std::optional<Way> long_way_within(const MendTask& task, TrialState& state,
                                   const Allowance& allowance, WayCost limit, std::int64_t work);

}  // namespace ballast::ganeti
