// SPDX-License-Identifier: BSD-2-Clause
// The option rows that all planners of operators share. `settings` must outlive the tables.
#pragma once

#include <string>
#include <string_view>

#include "ballast/operators/cli/settings.hpp"
#include "cli/option_table.hpp"

namespace ballast::operators {

inline constexpr std::string_view kStateHeading = "Current and desired state";
inline constexpr std::string_view kRulesHeading = "Rules";

/// The subcommands of a planner by what they do, separated by spaces.
struct SubcommandRoles {
  std::string desired = "all";   ///< They read the desired state.
  std::string planning = "all";  ///< They print a plan.
  std::string health{};          ///< They report the health of the cluster.
};

/// For an option that `binding` appends to `first`. After --then, its value goes to that stage
/// instead.
cli::Binding for_stage(const cli::Binding& binding, CommonSettings& settings,
                       std::vector<std::string>& first,
                       std::vector<std::string> StageOptions::*later);

/// --goal and --then.
cli::OptionTable goal_rows(CommonSettings& settings);

/// --selector and --max-nodes.
cli::OptionTable roll_rows(CommonSettings& settings);

// Each returns the rows of the function with the suffix _options in the released settings.hpp.
cli::OptionTable input_rows(CommonSettings& settings, const InputHelp& help,
                            const SubcommandRoles& roles);
cli::OptionTable selection_rows(CommonSettings& settings);
cli::OptionTable rule_rows(CommonSettings& settings, const SubcommandRoles& roles);
cli::OptionTable time_rows(CommonSettings& settings, const SubcommandRoles& roles);
cli::OptionTable output_rows(
    CommonSettings& settings, const SubcommandRoles& roles,
    std::string verbose_help = "print every step with its reason and commands");

}  // namespace ballast::operators
