// SPDX-License-Identifier: BSD-2-Clause
#include "health.hpp"

#include <algorithm>
#include <array>

#include "ballast/core/contains.hpp"
#include "systems/table.hpp"

namespace ballast::report {

std::string_view health_word(Health health) {
  return std::to_array<std::string_view>({"healthy", "unchecked", "caution", "unhealthy"})
      .at(static_cast<std::size_t>(health));
}

Health health_of(const Finding& finding) {
  constexpr auto kFailures = std::to_array<std::string_view>(
      {"unhealthy", "store-unhealthy", "member-unhealthy", "pod-not-ready"});
  if (finding.severity == Severity::Error || contains(kFailures, finding.code))
    return Health::Unhealthy;
  if (finding.severity == Severity::Warning) return Health::Caution;
  // The other checks are about a change, and say nothing about the running cluster.
  constexpr auto kHealthChecks = std::to_array<std::string_view>(
      {"fault-tolerance", "quorum", "replicas", "service", "input"});
  const CodeRow* row = code_row(finding.code);
  const bool is_open =
      row != nullptr &&
      (row->effect == Effect::Unchecked || row->effect == Effect::Assumes ||
       row->effect == Effect::Denied || row->effect == Effect::Lacks) &&
      std::ranges::any_of(kHealthChecks, [&](std::string_view check) {
        return affects(*row, plan::System::Fdb, check) || affects(*row, plan::System::Tidb, check);
      });
  return is_open ? Health::Unchecked : Health::Healthy;
}

bool needs_attention(const Finding& finding) {
  // The operator's status stands in for these inputs, which a read-only account may never have.
  constexpr auto kOptional = std::to_array<std::string_view>(
      {"A-NO-DATABASE-STATUS", "A-PODS", "database-assumed", "pods-assumed"});
  return health_of(finding) != Health::Healthy && !contains(kOptional, finding.code);
}

}  // namespace ballast::report
