// SPDX-License-Identifier: BSD-2-Clause
// The output, the metrics and the exit status of `hfdb analyze` and `htidb show`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "ballast/operators/cli/planner.hpp"
#include "ballast/report/formats.hpp"
#include "report/verdict.hpp"

namespace ballast::operators {

// Without --now, these two compare the time at which the inputs were collected with the clock.

/// The assumption with which a plan states the time of old inputs.
std::optional<Remark> old_input_assumption(const CommonSettings& settings,
                                           std::optional<std::int64_t> collected);
/// The warning with which an unattended health report says that its inputs are no longer collected.
/// If they show no time, that of their files counts, unless they are only manifests.
std::optional<Remark> old_input_warning(const CommonSettings& settings,
                                        std::optional<std::int64_t> collected, bool has_status);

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
