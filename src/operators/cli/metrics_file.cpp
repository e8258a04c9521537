// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/metrics_file.hpp"

#include <filesystem>
#include <fstream>
#include <optional>
#include <string_view>
#include <system_error>

#include "ballast/core/file.hpp"

namespace ballast::operators {
namespace {

/// None if the line neither describes nor samples one of Ballast's metrics.
std::optional<MetricSet> metric_set_of(std::string_view line) {
  for (const std::string_view comment : {"# HELP ", "# TYPE "}) {
    if (line.starts_with(comment)) line.remove_prefix(comment.size());
  }
  const std::string_view name = line.substr(0, line.find_first_of("{ "));
  if (name == "ballast_health" || name == "ballast_findings" || name.starts_with("ballast_hfdb_") ||
      name.starts_with("ballast_htidb_"))
    return MetricSet::Health;
  if (name.starts_with("ballast_")) return MetricSet::Plan;
  return std::nullopt;
}

std::string stored_metrics(const std::string& file, MetricSet set) {
  // Standard output can be redirected to a regular file, whose content must not be repeated.
  const bool is_stream = file == "-" || file.starts_with("/dev/std") ||
                         file.starts_with("/dev/fd/") || file.starts_with("/proc/");
  std::error_code absent;
  if (is_stream || !std::filesystem::is_regular_file(file, absent)) return "";
  // read_file() would make it an input of this run, and inputs cannot be overwritten.
  std::ifstream stream(file);
  std::string kept;
  for (std::string line; std::getline(stream, line) && !stream.eof();) {
    if (metric_set_of(line) == set) kept += line + "\n";
  }
  return kept;
}

}  // namespace

Status replace_metrics(const std::string& file, MetricSet set, const report::Metrics& metrics) {
  return write_file(file, set == MetricSet::Plan
                              ? metrics.text() + stored_metrics(file, MetricSet::Health)
                              : stored_metrics(file, MetricSet::Plan) + metrics.text());
}

}  // namespace ballast::operators
