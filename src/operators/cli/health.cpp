// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/health.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <map>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/report/summary.hpp"
#include "ballast/report/words.hpp"
#include "operators/cli/metrics_file.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/progress.hpp"
#include "operators/input/evidence.hpp"
#include "report/system_table.hpp"

namespace ballast::operators {
namespace {

using judge::Grade;

/// More lines of one kind would push the others off the screen.
constexpr std::size_t kMostOfKind = 8;

/// This leaves time for a collector that runs hourly, and for the slow heartbeats of nodes.
constexpr std::int64_t kOldInputHours = 2;

bool is_old_by_clock(const CommonSettings& settings, std::optional<std::int64_t> collected) {
  if (settings.now || settings.is_plugin || !collected) return false;
  // A time in the future comes from a wrong clock, which would hide the age of the inputs.
  const std::int64_t now = system_clock();
  return *collected < now - kOldInputHours * 3600 || *collected > now + kOldInputHours * 3600;
}

/// When the last of the Kubernetes exports was written. None if one of them is not a file.
std::optional<std::int64_t> time_of_files(const CommonSettings& settings) {
  std::optional<std::int64_t> newest;
  for (const auto* files : {&settings.current, &settings.kube}) {
    for (const std::string& file : *files) {
      struct stat info {};
      if (::stat(file.c_str(), &info) != 0 || !S_ISREG(info.st_mode)) return std::nullopt;
      if (info.st_mtime > newest) newest = info.st_mtime;
    }
  }
  return newest;
}

/// The verdict, with what it means if the word alone does not say that.
std::string verdict_text(const judge::HealthVerdict& verdict) {
  const std::string word(report::health_word(verdict.health()));
  if (verdict.grade() == Grade::Progress) return word + " (work in progress)";
  if (verdict.health() == report::Health::Caution) return word + " (needs attention)";
  return verdict.health() == report::Health::Unchecked ? word + " (no problem found)" : word;
}

/// Cron mails standard error, so these are named in the report instead of the remarks.
const Finding* skipped_finding(const HealthReport& health) {
  return find_by(health.document.findings, "A-SKIPPED-FILES", &Finding::code);
}

std::string resilience_lines(const Resilience& resilience) {
  std::string survival = survival_text(resilience);
  if (resilience.hosts > 0 && resilience.survives_zone_loss() == false)
    survival += ": " + resilience.zone_loss.value_or("");
  const std::string growth = growth_text(resilience);
  return (survival.empty() ? "" : status_line("survives", survival)) +
         (growth.empty() ? "" : status_line("growth", growth));
}

std::string report_text(const HealthReport& health, const judge::HealthVerdict& verdict) {
  std::string text =
      fmt::format("{}{}{} at {}: {}\n{}", health.name_space, health.name_space.empty() ? "" : "/",
                  health.name, kube::format_time(health.now), verdict_text(verdict), health.facts);
  text += resilience_lines(health.resilience);
  std::vector<std::string> assumed;
  std::map<judge::Kind, std::size_t> counts;
  for (const judge::Condition& one : health.conditions) {
    const Grade grade = grade_of(one.kind);
    const bool is_work =
        one.kind == judge::Kind::ChangeUnfinished || one.kind == judge::Kind::RolloutRunning;
    if (grade != Grade::Note && grade < Grade::Progress) {
      assumed.push_back(one.text);
    } else if ((!is_work || health.progress.empty()) && ++counts[one.kind] <= kMostOfKind) {
      std::string_view label = grade == Grade::Note ? "note" : "problem";
      if (grade == Grade::Progress) label = "in progress";
      if (one.kind == judge::Kind::DangerAhead) label = "danger";
      text += status_line(label, finding_of(one).text);
    }
  }
  for (const auto& [kind, count] : counts) {
    if (count > kMostOfKind)
      text += status_line("", fmt::format("and {} more of the kind {} (--json has all)",
                                          count - kMostOfKind, name_of(kind)));
  }
  text += health.progress + health.tables;
  if (const Finding* skipped = skipped_finding(health))
    text += "Assumed: " + visible(skipped->text) + "\n";
  if (!assumed.empty())
    text += fmt::format("Not checked, but assumed: {}.\n", visible(joined(assumed, "; ")));
  return text;
}

/// The gravest conditions and the notes, for one row of a table.
std::string short_report(const judge::Conditions& conditions, const judge::HealthVerdict& verdict) {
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
    text += fmt::format("{} {}.", text.ends_with('.') ? "" : ".", report::capitalized(note));
  return text;
}

}  // namespace

std::string budget_commands(const std::vector<Finding>& findings) {
  std::string lines;
  for (const Finding& finding : findings) {
    for (const std::string& command : finding.commands) lines += "  " + visible(command) + "\n";
  }
  return lines.empty() ? "" : "For suitable PodDisruptionBudgets, run:\n" + lines;
}

std::optional<Remark> old_input_assumption(const CommonSettings& settings,
                                           std::optional<std::int64_t> collected) {
  if (!is_old_by_clock(settings, collected)) return std::nullopt;
  return Remark{"A-INPUT-TIME",
                fmt::format("the inputs from {} are still current", kube::format_time(*collected))};
}

std::optional<Remark> old_input_warning(const CommonSettings& settings,
                                        std::optional<std::int64_t> collected, bool has_status) {
  const bool is_unattended = settings.files.quiet_if_nothing || !settings.files.metrics.empty() ||
                             settings.fail_on != cli::FailOn::Nothing ||
                             settings.detailed_exit_code;
  if (!collected && (has_status || !settings.kube.empty())) collected = time_of_files(settings);
  if (!is_unattended || !is_old_by_clock(settings, collected)) return std::nullopt;
  return Remark{std::string(InputEvidence::kOutdated),
                fmt::format("the inputs are from {}, not from the last {} hours; check the job "
                            "that collects them, or give --now",
                            kube::format_time(*collected), kOldInputHours)};
}

void add_health_metric(report::Labels cluster, std::string verdict, report::Metrics& metrics) {
  cluster.emplace_back("verdict", std::move(verdict));
  metrics.add("health", "1 for the verdict of each cluster", std::move(cluster), 1);
}

void add_cluster_metrics(const report::Labels& cluster, const report::Document& document,
                         report::Metrics& metrics) {
  for (const report::ClusterFigure& figure : report::kClusterFigures) {
    const Value* value = document.summary.find(figure.key);
    if (value == nullptr || value->is_null()) continue;
    auto number = static_cast<double>(*value == Value(true) ? 1 : report::number_in(*value));
    if (const auto* fraction = value->get<double>()) number = *fraction;
    metrics.add(fmt::format("cluster_{}", figure.key),
                report::capitalized(std::string(figure.words)), cluster, number);
  }
}

void write_error_metric(const std::string& file, report::Labels cluster) {
  if (file.empty()) return;
  report::Metrics metrics;
  add_health_metric(std::move(cluster), "error", metrics);
  static_cast<void>(replace_metrics(file, MetricSet::Health, metrics));
}

Answer present_health(const Program& program, const CommonSettings& settings, HealthReport health,
                      cli::Streams& streams) {
  const judge::HealthVerdict verdict(health.conditions);
  const std::string_view word = report::health_word(verdict.health());
  report::Document& document = health.document;
  const Value figures = figures_of(health.resilience);
  for (const report::ClusterFigure& figure : report::kClusterFigures) {
    if (const Value* value = figures.find(figure.key)) document.summary.set(figure.key, *value);
  }
  document.summary.set("verdict", word);
  const std::vector<Finding> notes = std::exchange(document.findings, {});
  for (const judge::Condition& one : health.conditions)
    (grade_of(one.kind) == Grade::Assumed ? document.assumptions : document.findings)
        .push_back(finding_of(one));
  for (const Finding& note : notes) {
    if (!contains(health.conditions, note.text, &judge::Condition::text))
      document.findings.push_back(note);
  }
  if (!settings.files.metrics.empty()) {
    report::Metrics metrics;
    const report::Labels cluster{{"namespace", health.name_space}, {"cluster", health.name}};
    add_health_metric(cluster, std::string(word), metrics);
    add_cluster_metrics(cluster, document, metrics);
    report::add_document(document, metrics);
    if (const Status written = replace_metrics(settings.files.metrics, MetricSet::Health, metrics);
        !written) {
      return refusal({std::string(program.file_code), "--metrics", written.error().message,
                      written.error().place});
    }
  }
  if (settings.results != nullptr)
    settings.results->health = {document, verdict, short_report(health.conditions, verdict)};
  if (const Finding* skipped = skipped_finding(health)) {
    const std::string remark =
        fmt::format("{}: assumed: {}\n", program.tool, visible(skipped->text));
    if (const auto at = health.remarks.find(remark); at != std::string::npos)
      health.remarks.erase(at, remark.size());
  }
  const bool fails =
      settings.fail_on != cli::FailOn::Nothing &&
      verdict.health() >= (settings.fail_on == cli::FailOn::Danger ? report::Health::Unhealthy
                                                                   : report::Health::Unchecked);
  // A file sends no mail, and would otherwise keep the report of an earlier run.
  if (!settings.files.quiet_if_nothing || !settings.output.empty() || fails ||
      verdict.needs_attention()) {
    streams.out(render_answer(settings, document, report_text(health, verdict)));
    if (settings.format == cli::PlanFormat::Text) streams.out(budget_commands(document.findings));
    streams.err(health.remarks);
  }
  if (fails) return cli::kBlocked;
  return settings.detailed_exit_code && verdict.health() >= report::Health::Caution
             ? cli::kHasChanges
             : cli::kDone;
}

}  // namespace ballast::operators
