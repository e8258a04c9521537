// SPDX-License-Identifier: BSD-2-Clause
// Whether the PodDisruptionBudgets suit a database, and which ones would.
//
// If a provider drains the nodes, only the budgets protect the database. A budget counts Ready pods
// and knows nothing of zones or replicas. So each PeerGroup needs exactly one, which allows no more
// evictions than the group tolerates in the worst case. Within that limit, it allows as few as the
// drain of one node needs: pods with local volumes cannot leave one after the other.
#pragma once

#include "operators/judge/conditions.hpp"

namespace ballast::judge {

/// One condition for each wrong budget, and one for the pods without any. The last one has the
/// advice and the commands for all.
Conditions budget_conditions(const State& state, const Question& question);

}  // namespace ballast::judge
