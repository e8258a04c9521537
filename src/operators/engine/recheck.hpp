// SPDX-License-Identifier: BSD-2-Clause
// Asks the question of a saved plan again. Each request must have such a plan.
#pragma once

#include "operators/engine/procedure.hpp"

namespace ballast::engine {

/// Adapts the recorded assignments to a cluster that may have some of them already.
Answer simulate_again(const InputSet& inputs, Request request, const Simulator& simulate);

/// Turns today's plan into the rest of the saved one, or into its undo.
report::PlanCheck compare_with_saved(const Request& request, plan::Plan& today);

/// Answers for a saved plan without stages. It fails if the inputs do not show whether the cluster
/// has the plan's edit.
Answer recheck_edit(const Query& query, const Planner& planner);

/// Finds the last stage whose edit the cluster has, checks what is left of it, and plans the later
/// stages on the result. A finished stage stays in the plan without steps, so all keep their
/// numbers.
Answer recheck_procedure(const Query& query, const Planner& planner);

/// Judges the waves of a saved roll on the pool as it is now.
Result<Response> recheck_waves(operators::Pool pool, const plan::Plan& saved);

}  // namespace ballast::engine
