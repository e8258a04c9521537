// SPDX-License-Identifier: BSD-2-Clause
// hplan's share that asks the planners of operators again.
#pragma once

#include "ballast/plan.hpp"
#include "cli/options.hpp"
#include "operators/cli/frontend.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ballast::tools {

/// The name under which a plain argument stands among the options for a planner.
inline constexpr const char* kInputArgument = "";

/// Adds the input options of hfdb and htidb. Their uses are collected in `given`, which must
/// outlive the table.
void add_operator_options(std::vector<cli::Option>& options, cli::GivenOptions& given);

/// Whether the option of hfdb or htidb gives an input or an edit.
bool is_database_input(const cli::GivenOption& option);

/// The option as a user writes it.
std::string option_text(const cli::GivenOption& option);

/// The planner of a database with these options, and with its defaults for all others.
Result<operators::Frontend> planner_with(bool is_fdb, const cli::GivenOptions& given);

/// The errors of a planner as one of hplan.
Error joined_errors(const std::vector<operators::Diagnostic>& errors);

struct PlanToday {
  plan::Plan plan;
  report::PlanCheck check;
  report::StageProgress progress{};
  std::optional<operators::NextState> state{};  ///< none for a plan that leaves no new state
  std::vector<std::string> unused{};            ///< a warning for each input without an effect
};

enum class Replan : std::uint8_t { Rest, RestAndState, Undo };

/// What is left of a saved plan, or its undo, with the plan's own options and the `given` ones.
Result<PlanToday> plan_today(const plan::Plan& saved, const cli::GivenOptions& given, Replan wanted,
                             const cli::ExitPolicy& policy);

/// The waves of a saved roll, as they are judged on the given inputs.
Result<engine::Response> roll_today(const plan::Plan& saved, const cli::GivenOptions& given);

/// Fails if a name or an ID that both plans state differs.
Status check_same_cluster(const plan::Plan& saved, const plan::Plan& today);

}  // namespace ballast::tools
