// SPDX-License-Identifier: BSD-2-Clause
// Searches for a procedure that reaches a rejected edit in accepted stages.
//
// The edit is divided into parts (route_parts.hpp), and the search is breadth-first over the sets
// of parts that have been applied. Each edge is one ordinary plan. A set is expanded only once,
// because the order of its parts hardly changes the state, and a state costs more than a plan.
//
// From each state, the search tries all that is left, then the usual order (growth, other changes,
// the upgrade, reductions), then all parts but one, and then each part alone. For three parts, that
// is every order. The number of trials is bounded, and falls with the size of the cluster.
//
// The best route has the fewest stages. Among those, one that ends as requested and one that needs
// no review come first, and then the one that copies the least data.
#pragma once

#include <vector>

#include "operators/engine/procedure.hpp"

namespace ballast::engine {

/// Makes the best route the first fix of the plan, and returns its stages. None if there is no
/// route.
std::vector<PlannedStage> add_route(const Query& query, const Planner& planner, Response& rejected);

}  // namespace ballast::engine
