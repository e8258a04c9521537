// SPDX-License-Identifier: BSD-2-Clause
// A planner's results as values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "ballast/operators/cli/planner.hpp"
#include "ballast/operators/cli/system.hpp"
#include "ballast/report/formats.hpp"
#include "operators/cli/health.hpp"

namespace ballast::operators {

/// What a subcommand found. At most one of `plan`, `health` and `errors` is set.
struct Results {
  int status = cli::kFailed;
  std::optional<plan::Plan> plan;
  bool needs_attention = true;  ///< false for a plan that --quiet-if-nothing would not print
  std::optional<HealthResult> health;
  std::vector<Diagnostic> errors;
};

/// Runs the program, and also returns what it printed as values.
template <class Settings>
Results run_for_results(const System<Settings>& system, const cli::Invocation& invocation,
                        cli::Streams& streams) {
  Results results;
  Settings settings;
  settings.results = &results;
  const auto answer = [&](const std::string& command, cli::Streams& to) {
    return system.answer(command, settings, to);
  };
  results.status =
      run({system.program, system.usage(), system.options(settings), &settings, answer}, invocation,
          streams);
  return results;
}

bool is_health_command(std::string_view command);
bool is_plan_command(std::string_view command);

}  // namespace ballast::operators
