// SPDX-License-Identifier: BSD-2-Clause
#include "health_report.hpp"

#include <algorithm>
#include <utility>

#include "ballast/core/file.hpp"

namespace ballast::operators {

bool health_fails(report::Health health, cli::FailOn level) {
  if (level == cli::FailOn::Nothing) return false;
  return health >=
         (level == cli::FailOn::Danger ? report::Health::Unhealthy : report::Health::Unchecked);
}

void add_health_metric(report::Labels cluster, std::string verdict, report::Metrics& metrics) {
  cluster.emplace_back("verdict", std::move(verdict));
  metrics.add("health", "1 for the verdict of each cluster", std::move(cluster), 1);
}

void write_error_metric(const std::string& file, report::Labels cluster) {
  if (file.empty()) return;
  report::Metrics metrics;
  add_health_metric(std::move(cluster), "error", metrics);
  static_cast<void>(write_file(file, metrics.text()));
}

Answer present_health(const Program& program, const CommonSettings& settings, HealthReport health,
                      cli::Streams& streams) {
  report::Document& document = health.document;
  report::Health verdict = report::Health::Healthy;
  for (const Finding& finding : document.findings)
    verdict = std::max(verdict, report::health_of(finding));
  document.summary.set("verdict", report::health_word(verdict));
  if (!settings.files.metrics.empty()) {
    report::Metrics metrics;
    add_health_metric({{"namespace", health.name_space}, {"cluster", health.name}},
                      std::string(report::health_word(verdict)), metrics);
    report::add_document(document, metrics);
    if (const Status written = write_file(settings.files.metrics, metrics.text()); !written) {
      return refusal({std::string(program.file_code), "--metrics", written.error().message,
                      written.error().place});
    }
  }
  const bool fails = health_fails(verdict, settings.fail_on);
  // A file sends no mail, and would otherwise keep the report of an earlier run.
  if (!settings.files.quiet_if_nothing || !settings.output.empty() || fails ||
      std::ranges::any_of(document.findings, report::needs_attention)) {
    streams.out(render_answer(settings, document, std::move(health.text)));
    streams.err(health.remarks);
  }
  if (fails) return cli::kBlocked;
  return settings.detailed_exit_code && health.has_changes ? cli::kHasChanges : cli::kDone;
}

}  // namespace ballast::operators
