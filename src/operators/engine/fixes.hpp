// SPDX-License-Identifier: BSD-2-Clause
// A database proposes fixes from its model of the operator, which sees only where the operator
// stops. Each is therefore planned again as the user would give it, and gets that plan's verdict.
#pragma once

#include "operators/engine/procedure.hpp"

namespace ballast::engine {

/// Marks each fix that is blocked or not safe, and moves it behind those that work. A rule that
/// spreads the pods is added to its warning only if it settles the scheduler's choice.
void prove_fixes(const Query& query, const Planner& planner, Response& response);

}  // namespace ballast::engine
