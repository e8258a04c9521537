// SPDX-License-Identifier: BSD-2-Clause
// Searches for a procedure that reaches an edit in accepted stages.
//
// The edit and the proposals for it (proposal.hpp) are divided into parts (route_parts.hpp). The
// search is depth-first over the sets of parts that have been applied, and each edge is one
// ordinary plan. A set is expanded only once, because the order of its parts hardly changes the
// state, and a state costs more than a plan. The first complete route is the result.
//
// From each state, the search follows the operators' manuals: the prerequisites, then an upgrade
// alone, and then all the rest. If the rest is rejected, growth comes first and reductions last.
// For a rejected edit, it then tries all parts but one, each part alone, and finally a fix for the
// stage that was blocked. An edit that only needs review gets no such search, because it must stay
// about as fast as any accepted edit. The number of trials falls with the size of the cluster.
#pragma once

#include <vector>

#include "operators/engine/procedure.hpp"

namespace ballast::engine {

/// Makes a route the first fix of the plan, and returns its stages. None if the edit needs no
/// route, or has none. `has_fix` says that a fix without a flaw is known.
std::vector<PlannedStage> add_route(const Query& query, const Planner& planner, Response& rejected,
                                    bool has_fix);

}  // namespace ballast::engine
