// SPDX-License-Identifier: BSD-2-Clause
// Ways of a few moves after which no more is wrong than is allowed.
#pragma once

#include "task.hpp"

namespace ballast::ganeti {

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
