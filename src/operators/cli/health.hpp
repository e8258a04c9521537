// SPDX-License-Identifier: BSD-2-Clause
// The health report of any database, in all its formats.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/operators/cli/planner.hpp"
#include "ballast/report/formats.hpp"
#include "operators/judge/judge.hpp"
#include "operators/judge/resilience.hpp"

namespace ballast::operators {

/// A database fills it, and only the conditions decide the verdict.
struct HealthReport {
  std::string name_space;
  std::string name;
  std::int64_t now = 0;
  judge::Conditions conditions;
  report::Document document;  ///< its findings are notes, which follow those of the conditions
  std::string facts{};        ///< lines of status_line()
  std::string progress{};     ///< likewise
  std::string tables{};
  std::string remarks{};  ///< lines for standard error, which a quiet report leaves out too
  Resilience resilience{};
};

/// A health report as the kubectl plugin gets it.
struct HealthResult {
  report::Document document;
  judge::HealthVerdict verdict;
  std::string summary;
};

Answer present_health(const Program& program, const CommonSettings& settings, HealthReport health,
                      cli::Streams& streams);

/// The commands of the findings of health reports. They must not be wrapped.
std::string budget_commands(const std::vector<Finding>& findings);

// Without --now, these two compare the time at which the inputs were collected with the clock.

/// The assumption with which a plan states the time of old inputs.
std::optional<Remark> old_input_assumption(const CommonSettings& settings,
                                           std::optional<std::int64_t> collected);
/// The doubt with which an unattended health report says that its inputs are no longer collected.
/// If they show no time, that of their files counts, unless they are only manifests.
std::optional<Remark> old_input_warning(const CommonSettings& settings,
                                        std::optional<std::int64_t> collected, bool has_status);

/// Replaces the metrics of an earlier run, which would otherwise keep saying "healthy". The caller
/// already reports an error, so a second one is dropped.
void write_error_metric(const std::string& file, report::Labels cluster);

/// The gauge `ballast_health`. `verdict` is a word of a health report, or of the plugin's table.
void add_health_metric(report::Labels cluster, std::string verdict, report::Metrics& metrics);

/// The gauges `ballast_cluster_*`, which have the same names for all databases.
void add_cluster_metrics(const report::Labels& cluster, const report::Document& document,
                         report::Metrics& metrics);

}  // namespace ballast::operators
