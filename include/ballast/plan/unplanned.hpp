// SPDX-License-Identifier: BSD-2-Clause
// Changes that a planner has seen but cannot plan. A plan that has one is incomplete, and never
// reports "no changes". Each is stored as a warning, so the JSON format needs no new key.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan/plan.hpp"

namespace ballast::plan {

/// The subject kind that marks a warning as an unplanned change.
inline constexpr std::string_view kUnplannedKind = "unplanned_change";

/// `code` is the tool's own. `name` is the field path or component, as the first line shows it.
Warning unplanned_change(std::string code, std::string name, std::string text);

/// The distinct names of the plan's unplanned changes, in the order of its warnings.
std::vector<std::string> unplanned_names(const Plan& plan);

/// "Incomplete plan: cannot predict the steps for the change to A and B." Empty for a full plan.
std::string incomplete_notice(const Plan& plan);

/// Call this once, after the steps, warnings, result and headline are final. If the plan has
/// unplanned changes, NoChange becomes Changes and the headline starts with incomplete_notice().
/// The notice replaces the headline of a plan that said there was nothing to do.
void flag_unplanned_changes(Plan& plan);

}  // namespace ballast::plan
