// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/metrics_file.hpp"

#include <filesystem>
#include <optional>
#include <string_view>

#include "core/contains.hpp"
#include "core/file.hpp"
#include "core/strings.hpp"

namespace ballast::operators {
namespace {

/// None if the line neither describes nor samples one of Ballast's metrics.
std::optional<MetricSet> metric_set_of(std::string_view line) {
  for (const std::string_view comment : {"# HELP ", "# TYPE "}) {
    if (line.starts_with(comment)) line.remove_prefix(comment.size());
  }
  const std::string_view name = line.substr(0, line.find_first_of("{ "));
  if (name == "ballast_health" || name == "ballast_findings" ||
      name.starts_with("ballast_cluster_") || name.starts_with("ballast_hfdb_") ||
      name.starts_with("ballast_htidb_"))
    return MetricSet::Health;
  if (name.starts_with("ballast_")) return MetricSet::Plan;
  return std::nullopt;
}

std::string stored_metrics(const std::string& file, MetricSet set) {
  const std::string stored = read_earlier_output(file);
  std::string kept;
  for (const std::string_view line : split(stored, '\n')) {
    if (metric_set_of(line) == set) kept.append(line).append("\n");
  }
  return kept;
}

}  // namespace

report::Labels cluster_labels(std::string name_space, std::string name, const std::string& file) {
  // A text with a space is only a description.
  if (name.empty() || contains(name, ' ')) name = std::filesystem::path(file).stem().string();
  return {{"namespace", std::move(name_space)}, {"cluster", std::move(name)}};
}

Status replace_metrics(const std::string& file, MetricSet set, const report::Metrics& metrics) {
  return write_file(file,
                    set == MetricSet::Plan
                        ? metrics.text() + stored_metrics(file, MetricSet::Health)
                        : stored_metrics(file, MetricSet::Plan) + metrics.text(),
                    Readers::ByUmask);
}

}  // namespace ballast::operators
