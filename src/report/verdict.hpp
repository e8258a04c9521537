// SPDX-License-Identifier: BSD-2-Clause
// The conclusion of every plan: what changes, whether it is safe, and what it takes.
#pragma once

#include <string>
#include <vector>

#include "ballast/plan.hpp"

namespace ballast::report {

/// In order of increasing concern.
enum class Safety {
  Safe,     ///< every relevant check passed
  Caution,  ///< a check failed without a danger, or was not made
  Unsafe,   ///< data or a quorum is at risk
  Blocked,  ///< the desired state is not reached
};

struct Verdict {
  Safety safety = Safety::Safe;
  std::string goal;                  ///< what changes from what to what; never empty
  std::string assessment;            ///< "Safe: ..."; empty if there are no steps and no concerns
  std::vector<std::string> details;  ///< further findings, one sentence each
  std::string effort;                ///< counts, data and time; empty if there are no steps
};

/// Derived from review_of(), so a stored plan gets the same verdict as a fresh one.
Verdict verdict_of(const plan::Plan& plan);

/// `nodes` is Plan::before or Plan::after of a Ganeti plan. Offline nodes are left out.
std::vector<std::string> nodes_failing_n_plus_one(const Value& nodes);

/// Adds the warning PLAN_EDITED to a plan whose file does not match its checksum. The verdict of
/// such a plan is never "Safe".
void mark_as_edited(plan::Plan& plan);

}  // namespace ballast::report
