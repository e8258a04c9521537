// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/health.hpp"

#include <fmt/format.h>

#include <map>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "kube/object.hpp"
#include "operators/cli/metrics_file.hpp"
#include "operators/engine/progress.hpp"
#include "operators/input/files.hpp"
#include "report/text/summary.hpp"
#include "report/text/words.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::operators {
namespace {

using judge::Grade;

/// More lines of one kind would push the others off the screen.
constexpr std::size_t kMostOfKind = 8;

/// The verdict, with what it means if the word alone does not say that.
std::string verdict_text(const judge::HealthVerdict& verdict) {
  const std::string word(report::health_word(verdict.health()));
  if (verdict.grade() == Grade::Progress) return word + " (work in progress)";
  if (verdict.health() == report::Health::Caution) return word + " (needs attention)";
  return verdict.health() == report::Health::Unchecked ? word + " (no problem found)" : word;
}

std::string resilience_lines(const Resilience& resilience) {
  std::string survival = survival_text(resilience);
  if (resilience.hosts > 0 && resilience.survives_zone_loss() == false)
    survival += ": " + resilience.zone_loss.value_or("");
  const std::string growth = growth_text(resilience);
  return (survival.empty() ? "" : status_line("survives", survival)) +
         (resilience.host_limit.empty() ? "" : status_line("limited by", resilience.host_limit)) +
         (growth.empty() ? "" : status_line("growth", growth));
}

std::string report_text(const HealthReport& health, bool is_verbose) {
  const judge::HealthVerdict verdict = health.verdict();
  std::string text = fmt::format(
      "{}{}{} at {}: {}\n{}", visible(health.name_space), health.name_space.empty() ? "" : "/",
      visible(health.name), kube::format_time(health.now), verdict_text(verdict), health.facts);
  text += resilience_lines(health.resilience);
  const std::string progress = progress_lines(health.progress);
  std::vector<std::string> assumed;
  std::map<judge::Kind, std::size_t> counts;
  std::string_view last_label;
  std::vector<std::string> last_pods;
  for (const judge::Condition& one : health.conditions) {
    const Grade grade = grade_of(one.kind);
    const bool is_work =
        one.kind == judge::Kind::ChangeUnfinished || one.kind == judge::Kind::RolloutRunning;
    if (grade != Grade::Note && grade < Grade::Progress) {
      assumed.push_back(one.text);
    } else if ((!is_work || progress.empty()) && ++counts[one.kind] <= kMostOfKind) {
      std::string_view label = grade == Grade::Note ? "note" : "problem";
      if (grade == Grade::Progress) label = "in progress";
      if (one.kind == judge::Kind::DangerAhead) label = "danger";
      // Conditions of the same pods describe one fault, so they share a label.
      const bool continues = label == last_label && !one.pods.empty() && one.pods == last_pods;
      text += status_line(continues ? "" : label, finding_of(one).text);
      last_label = label;
      last_pods = one.pods;
    }
  }
  for (const auto& [kind, count] : counts) {
    if (count > kMostOfKind)
      text += status_line("", fmt::format("and {} more of the kind {} (--json has all)",
                                          count - kMostOfKind, name_of(kind)));
  }
  text += progress;
  if (is_verbose || !health.has_progress) text += health.tables();
  for (const Finding& finding : health.document.findings) {
    if (is_about_directory(finding.code)) text += "Assumed: " + visible(finding.text) + "\n";
  }
  if (!assumed.empty())
    text += fmt::format("Not checked, but assumed: {}.\n", visible(joined(assumed, "; ")));
  return text;
}

}  // namespace

bool is_about_directory(std::string_view code) {
  return code == kSkippedFiles || code == kDesiredFile;
}

std::string short_report(const HealthReport& health) {
  const judge::Conditions& conditions = health.conditions;
  const judge::HealthVerdict verdict = health.verdict();
  const auto with_grade = [&](Grade least, Grade most) {
    const auto has_it = [&](const judge::Condition& one) {
      return grade_of(one.kind) >= least && grade_of(one.kind) <= most;
    };
    return filtered(conditions, has_it, [](const auto& one) { return finding_of(one).text; });
  };
  std::string text = listed(with_grade(verdict.grade(), verdict.grade()), 2);
  if (verdict.health() == report::Health::Healthy) text = "No problems were found.";
  if (verdict.health() == report::Health::Unchecked)
    text = "Not checked, but " + listed(with_grade(Grade::Unseen, Grade::Unchecked), 2);
  // A graver problem must not hide what a maintenance has left behind.
  std::vector<std::string> notes;
  for (const judge::Kind kind :
       {judge::Kind::RollUnfinished, judge::Kind::Maintenance, judge::Kind::BalancingStopped}) {
    const judge::Condition* one = find_by(conditions, kind, &judge::Condition::kind);
    if (one == nullptr) continue;
    const auto earlier = std::count_if(conditions.data(), one, [&](const auto& other) {
      return grade_of(other.kind) == verdict.grade();
    });
    if (grade_of(kind) != verdict.grade() || earlier >= 2) notes.push_back(finding_of(*one).text);
  }
  append_all(notes, with_grade(Grade::Note, Grade::Note));
  for (const std::string& note : notes)
    text += fmt::format("{} {}.", text.ends_with('.') ? "" : ".", capitalized(note));
  return text;
}

std::string budget_commands(const std::vector<Finding>& findings) {
  std::string lines;
  for (const Finding& finding : findings) {
    for (const std::string& command : finding.commands) lines += "  " + visible(command) + "\n";
  }
  return lines.empty() ? "" : "For suitable PodDisruptionBudgets, run:\n" + lines;
}

void add_health_metric(report::Labels cluster, std::string verdict, report::Metrics& metrics) {
  cluster.emplace_back("verdict", std::move(verdict));
  metrics.add("health", "1 for the verdict of each cluster", std::move(cluster), 1);
}

void add_cluster_metrics(const report::Labels& cluster, const report::Document& document,
                         bool needs_attention, report::Metrics& metrics) {
  // The verdict is "unchecked" both if an account may not query the database and if a query fails.
  metrics.add("cluster_needs_attention",
              "1 if the cluster has a problem, is changing, or failed a query", cluster,
              needs_attention ? 1 : 0);

  for (const report::ClusterFigure& figure : report::kClusterFigures) {
    const Value* value = document.summary.find(figure.key);
    if (value == nullptr || value->is_null()) continue;
    auto number = static_cast<double>(*value == Value(true) ? 1 : report::number_in(*value));
    if (const auto* fraction = value->get<double>()) number = *fraction;
    metrics.add(fmt::format("cluster_{}", figure.key), capitalized(std::string(figure.words)),
                cluster, number);
  }
}

void write_error_metric(const std::string& file, report::Labels cluster) {
  if (file.empty()) return;
  report::Metrics metrics;
  add_health_metric(std::move(cluster), "error", metrics);
  static_cast<void>(replace_metrics(file, MetricSet::Health, metrics));
}

report::Metrics health_metrics(const HealthReport& health, const report::Labels& cluster,
                               bool needs_attention) {
  report::Metrics metrics;
  add_health_metric(cluster, std::string(report::health_word(health.verdict().health())), metrics);
  add_cluster_metrics(cluster, health.document, needs_attention, metrics);
  report::add_document(health.document, metrics);
  metrics.label_all(cluster);
  return metrics;
}

std::string present_health(const OutputOptions& settings, const HealthReport& health) {
  std::string text =
      render_answer(settings, health.document, report_text(health, settings.verbosity > 0));
  if (settings.format == Format::Text) text += budget_commands(health.document.findings);
  return text;
}

}  // namespace ballast::operators
