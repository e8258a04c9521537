// SPDX-License-Identifier: BSD-2-Clause
// `hbal --only-above` and `--only-storage`.
//
// Their searches know only their own aim. They skip the moves that draw an Objection, and their
// plans enter a Contest like those of a rebalance. The next rebalance thus has nothing to revert.
#pragma once

#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {

/// The fewest moves found that bring the nodes down to the levels.
BalanceResult relieve_nodes(const MoveProblem& problem, const Thresholds& levels);

/// The moves of level_within().
BalanceResult even_out_unit(const MoveProblem& problem, StorageKeyId unit);

/// Whether even_out_unit() could move an instance off this node.
bool can_even_out(const MoveProblem& problem, StorageKeyId unit, NodeId node);

}  // namespace ballast::ganeti
