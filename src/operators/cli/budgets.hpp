// SPDX-License-Identifier: BSD-2-Clause
// What health reports say about PodDisruptionBudgets.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "ballast/kube/scheduling_state.hpp"
#include "operators/cli/planner.hpp"
#include "operators/plan/wave.hpp"

namespace ballast::operators {

inline constexpr std::string_view kBlockingBudget = "N-BUDGET-BLOCKS";
inline constexpr std::string_view kLooseBudget = "N-BUDGET-TOO-LOOSE";

/// Whether the database is available while these pods are down, without any preparation.
using Survives = std::function<bool(const NameSet& pods)>;

/// Notes the budgets of the database's `pods` that allow no eviction, or too many.
void note_budgets(const kube::SchedulingState& state, const NameSet& pods, const Survives& survives,
                  HealthReport& health);

}  // namespace ballast::operators
