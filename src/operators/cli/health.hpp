// SPDX-License-Identifier: BSD-2-Clause
// The health report of any database, in all its formats.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "operators/cli/planner.hpp"
#include "operators/engine/health.hpp"
#include "report/formats.hpp"

namespace ballast::operators {

/// Cron mails standard error, so the report itself has the assumptions about a directory.
bool is_about_directory(std::string_view code);

/// The report in the format of the settings.
std::string present_health(const OutputOptions& settings, const HealthReport& health);

/// The gravest conditions and the notes, for one row of a table.
std::string short_report(const HealthReport& health);

report::Metrics health_metrics(const HealthReport& health, const report::Labels& cluster,
                               bool needs_attention);

/// The commands of the findings of health reports. They must not be wrapped.
std::string budget_commands(const std::vector<Finding>& findings);

/// Replaces the metrics of an earlier run, which would otherwise keep saying "healthy". The caller
/// already reports an error, so a second one is dropped.
void write_error_metric(const std::string& file, report::Labels cluster);

/// The gauge `ballast_health`. `verdict` is a word of a health report, or of the plugin's table.
void add_health_metric(report::Labels cluster, std::string verdict, report::Metrics& metrics);

/// The gauges `ballast_cluster_*`, which have the same names for all databases.
void add_cluster_metrics(const report::Labels& cluster, const report::Document& document,
                         bool needs_attention, report::Metrics& metrics);

}  // namespace ballast::operators
