// SPDX-License-Identifier: BSD-2-Clause
// The file of --metrics, which a plan and a health report can share.
#pragma once

#include <cstdint>
#include <string>

#include "core/result.hpp"
#include "report/formats.hpp"

namespace ballast::operators {

enum class MetricSet : std::uint8_t { Plan, Health };

/// Replaces all metrics of `set` in the file, and keeps those of the other set.
Status replace_metrics(const std::string& file, MetricSet set, const report::Metrics& metrics);

/// The labels that tell the series of one database from those in other files. If the inputs do not
/// name it, the name of `file` stands for it.
report::Labels cluster_labels(std::string name_space, std::string name, const std::string& file);

}  // namespace ballast::operators
