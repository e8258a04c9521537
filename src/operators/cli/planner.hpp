// SPDX-License-Identifier: BSD-2-Clause
// A planner's results as values, and the output of its health report.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "ballast/operators/cli/planner.hpp"
#include "ballast/operators/cli/system.hpp"
#include "ballast/report/formats.hpp"
#include "report/verdict.hpp"

namespace ballast::operators {

/// What a subcommand found. At most one of `plan`, `health` and `errors` is set.
struct Results {
  int status = cli::kFailed;
  std::optional<plan::Plan> plan;
  bool needs_attention = true;  ///< false for a plan that --quiet-if-nothing would not print
  std::optional<report::Document> health;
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

// Without --now, these two compare the time at which the inputs were collected with the clock.

/// The assumption with which a plan states the time of old inputs.
std::optional<Remark> old_input_assumption(const CommonSettings& settings,
                                           std::optional<std::int64_t> collected);
/// The warning with which an unattended health report says that its inputs are no longer collected.
/// If they show no time, that of their files counts, unless they are only manifests.
std::optional<Remark> old_input_warning(const CommonSettings& settings,
                                        std::optional<std::int64_t> collected, bool has_status);

bool is_health_command(std::string_view command);
bool is_plan_command(std::string_view command);

struct HealthReport {
  std::string name_space;
  std::string name;
  report::Document document;
  std::string text;
  std::string remarks;       ///< lines for standard error, which a quiet report leaves out too
  bool has_changes = false;  ///< what --detailed-exit-code reports with 2
};

Answer present_health(const Program& program, const CommonSettings& settings, HealthReport health,
                      cli::Streams& streams);

/// Replaces the metrics of an earlier run, which would otherwise keep saying "healthy". The caller
/// already reports an error, so a second one is dropped.
void write_error_metric(const std::string& file, report::Labels cluster);

/// Whether --fail-on turns this verdict into the exit status 3.
bool health_fails(report::Health health, cli::FailOn level);

/// The gauge `ballast_health`. `verdict` is a word of a health report, or of the plugin's table.
void add_health_metric(report::Labels cluster, std::string verdict, report::Metrics& metrics);

}  // namespace ballast::operators
