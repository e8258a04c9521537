// SPDX-License-Identifier: BSD-2-Clause
// A procedure is a plan of several edits.
//
// It keeps the plan of each stage whole, because only that plan can be judged or compared with a
// cluster. Its own fields are derived from the stages, so a reader that knows nothing about stages
// still finds every step, finding and total.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"

namespace ballast::plan {

/// The first step of each later stage waits for this gate, which the user opens.
inline constexpr std::string_view kStageGate = "stage";

/// Renumbers a plan, so that its steps and phases follow the earlier ones.
Plan continuing(Plan plan, const Totals& earlier);

/// There must be at least one stage. The caller supplies the headline and the options.
Plan join_stages(std::vector<Plan> stages);

/// The number of steps in the first `count` stages.
int steps_before(const Plan& procedure, std::size_t count);

/// The fields that differ between the start of the first stage and the end of the last.
std::vector<Difference> net_differences(std::span<const Plan> stages);

}  // namespace ballast::plan
