// SPDX-License-Identifier: BSD-2-Clause
// Simulated annealing over the moves of a plan, within a budget.
//
// Each instance stays or makes one move. The energy is the aim, plus a price on the time of the
// moves, plus a weight on the unmet goals that grows until it outweighs both. The cheapest repairs
// are thus found first. The amount of a violation that remains only guides the search, and in the
// end counts with its price. In the same way, a toll on the budget starts high and falls, so that
// the moves that gain most for their share get it first. No state overdraws the Ledger, exceeds a
// limit or deepens an N+1 shortfall.
//
// The exact model then puts the moves into an order in which none does harm. A move that finds no
// place in it is banned, and the search continues at a low temperature. If the steps wait for each
// other so long that they miss the window, the next start gets less time.
//
// Walk (ganeti/optimizer/walk.hpp) is better at the last percent of the printed score, but
// it knows no other aim, no goals and no limit on time.
#pragma once

#include <cstdint>
#include <limits>

#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/ranking.hpp"

namespace ballast::ganeti {

/// What the search lowers once the goals are met.
enum class Pursuit : std::uint8_t { Nothing, Congestion, Score };

/// How far all searches of a run have come. It is not known in advance how many follow, so each
/// takes a share of what is left.
struct SearchProgress {
  std::function<void(double done)> show{};  ///< may be empty
  double done = 0;                          ///< from 0 to 1; it never falls
};

/// What the searches of one run share.
struct SearchControl {
  const ImproveOptions& options;  ///< for the trials and the seed
  const Clock& clock;
  SearchProgress& progress;
  double until = std::numeric_limits<double>::max();  ///< on the clock

  [[nodiscard]] bool is_over() const { return clock() >= until; }
};

/// Proposes valid plans that do no harm.
void anneal(const MoveProblem& problem, Pursuit pursuit, const SearchControl& control,
            const Propose& propose);

}  // namespace ballast::ganeti
