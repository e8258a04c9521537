// SPDX-License-Identifier: BSD-2-Clause
// What the steps, margins and warnings of a plan show about its safety.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan/plan.hpp"

namespace ballast::report {

inline constexpr std::string_view kNoDowntime = "no instance is shut down";

/// What was found, as clauses that can follow "Safe:", "Caution:" or "Not safe:".
struct Evidence {
  std::vector<std::string> unsafe;
  std::vector<std::string> cautions;
  std::vector<std::string> assurances;
  std::vector<std::string> side_effects;  ///< full sentences, printed after any assessment
  std::string outage;                     ///< when the database is unavailable: "at step 3"
};

Evidence evidence_of(const plan::Plan& plan);

}  // namespace ballast::report
