// SPDX-License-Identifier: BSD-2-Clause
// The blocks, dangers and warnings of a plan, shortened to the clauses of its verdict.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan/plan.hpp"

namespace ballast::report {

struct CodeClause {
  std::string_view code;
  std::string_view clause;
};

inline constexpr std::string_view kEditedCode = "PLAN_EDITED";

/// Why "Safe" is the wrong word for a plan with this warning. Empty if it is not.
std::string caution_clause(const plan::Warning& warning);

/// Whether the warning only repeats the cause of a block.
bool repeats_block(const plan::Plan& plan, const plan::Warning& warning);

/// One clause for each of the first kinds of danger, and one that counts the others.
std::vector<std::string> danger_clauses(const plan::Plan& plan);

/// "Blocked after step 4: ...". Empty if the plan reaches the desired state.
std::string blocked_sentence(const plan::Plan& plan);

}  // namespace ballast::report
