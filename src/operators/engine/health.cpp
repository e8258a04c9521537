// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/health.hpp"
#include "report/verdict/verdict.hpp"
#include <set>
#include <utility>

namespace ballast::operators {

void conclude(HealthReport& health) {
  report::Document& document = health.document;
  const Value figures = figures_of(health.resilience);
  for (const report::ClusterFigure& figure : report::kClusterFigures) {
    if (const Value* value = figures.find(figure.key)) document.summary.set(figure.key, *value);
  }
  document.summary.set("verdict", report::health_word(health.verdict().health()));

  const std::vector<Finding> notes = std::exchange(document.findings, {});
  std::set<std::string> reported;
  for (const judge::Condition& condition : health.conditions) {
    const bool is_assumed = grade_of(condition.kind) == judge::Grade::Assumed;
    (is_assumed ? document.assumptions : document.findings).push_back(finding_of(condition));
    reported.insert({condition.codes.report, condition.codes.plan});
  }

  // A remark about the inputs keeps its code when it becomes a condition.
  for (const Finding& note : notes) {
    if (!reported.contains(note.code)) document.findings.push_back(note);
  }
}

}  // namespace ballast::operators
