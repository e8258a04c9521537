// SPDX-License-Identifier: BSD-2-Clause
// The health report of `status` and `analyze`.
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "fdb/checks/conditions.hpp"
#include "fdb/checks/queries.hpp"
#include "fdb/checks/resilience.hpp"
#include "fdb/checks/states.hpp"
#include "fdb/checks/status_messages.hpp"
#include "fdb/engine/questions.hpp"
#include "fdb/simulation/database/replication.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "kube/object.hpp"
#include "operators/engine/progress.hpp"
#include "operators/input/object_health.hpp"
#include "report/text/words.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ballast::fdb {
namespace {

/// The lines about availability, replication and space.
std::string fact_lines(const Analysis& analysis, const std::string& unit, bool has_operator) {
  using operators::status_line;
  if (!analysis.is_known) {
    const std::string problem = analysis.is_available ? analysis.replication : "unavailable";
    return status_line("database", problem.empty() ? "unknown (no database status was given)"
                                                   : problem + ", as the operator last reported");
  }
  std::string available =
      analysis.is_available && analysis.commits && analysis.is_readable ? "yes" : "NO";
  if (!analysis.primary.empty()) available += ", primary data center " + analysis.primary;
  std::string text = status_line("available", available);
  // The conditions below say what is missing.
  if (analysis.is_available)
    text += status_line("replication", analysis.replication.empty() ? "full" : "degraded");
  std::string coordinators = fmt::format("{} of {} reachable", analysis.coordinators_reachable,
                                         analysis.coordinators_total);
  if (!analysis.coordinators.empty()) coordinators += "; " + analysis.coordinators;
  text += status_line("coordinators", coordinators);
  // The line that all databases share covers hosts.
  if (analysis.is_readable && unit != "host")
    text +=
        status_line("tolerates", counted(std::int64_t{analysis.zone_failures}, unit + " failure"));
  if (const auto& now = analysis.fullest_disk_percent) {
    const std::int64_t peak = analysis.peak_disk_percent.value_or(0);
    std::string fill = fmt::format("{} %", *now);
    if (const auto& storage = analysis.fullest_storage_percent; storage && storage < now)
      fill += fmt::format(" (a log disk; the fullest storage disk is at {} %)", *storage);
    if (peak > *now) fill += fmt::format(", and will peak at {} %", peak);
    text += status_line("fullest disk", fill);
  }
  if (analysis.unconverted_servers > 0) {
    text += status_line(
        "engine",
        counted(std::int64_t{analysis.unconverted_servers}, "storage server") + " left to convert");
  }
  if (has_operator && analysis.steps == 0 && analysis.blocked.empty() && analysis.left.empty())
    text += status_line("reconciled", "yes");
  return text;
}

/// Adds what the status says besides its problems, both as lines and as notes of the document.
void add_status_notes(const Database& db, operators::HealthReport& health) {
  if (const std::string mode = unmodelled_mode(db); !mode.empty()) {
    std::string text = fmt::format("not known, because hfdb does not model the mode {}", mode);
    if (db.zone_failures)
      text += fmt::format("; FoundationDB reports that it tolerates {}",
                          counted(std::int64_t{*db.zone_failures}, "zone failure"));
    health.facts += operators::status_line("survives", text);
  }

  for (const std::string& text : everyday_messages(db)) {
    health.facts += operators::status_line("note", text);
    health.document.findings.push_back({Severity::Note, "status-message", text});
  }
}

/// Since when each unhealthy process group has been so, and when the operator replaces it.
std::string failure_lines(const World& now, const Simulation& rest) {
  constexpr std::size_t kMostLines = 8;
  const auto time_of = [&](Time time) {
    const std::string span = duration_text(std::abs(time - now.now));
    return fmt::format("{} ({})", kube::format_time(time),
                       time > now.now ? "in " + span : span + " ago");
  };
  const auto fate_of = [&](const Member& group) -> std::string {
    const TraceStep* mark = find_where(rest.steps, [&](const TraceStep& step) {
      return step.action == Action::MarkForRemoval && contains(step.targets, group.id);
    });
    if (mark != nullptr)
      return "the operator replaces it " +
             (mark->at > now.now ? "from " + time_of(mark->at) : "now");
    const LeftUnhealthy* left = find_by(rest.left, group.id, &LeftUnhealthy::group);
    if (left != nullptr && left->replaced_from)
      return "the operator replaces it from " + time_of(*left->replaced_from);
    return "no replacement is planned" +
           (left == nullptr || left->obstacle.empty() ? "" : ": " + left->obstacle);
  };
  std::vector<std::string> lines;
  for (const Member& group : now.groups) {
    // The exclusion of a marked group is the operator's own.
    const auto is_failure = [&](Condition one) {
      return triggers_replacement(one) &&
             !(group.is_marked() && one == Condition::ProcessIsMarkedAsExcluded);
    };
    const auto times = filtered(group.conditions.list(), is_failure,
                                [&](Condition one) { return group.conditions.since(one); });
    if (times.empty() || group.is_leaving()) continue;
    const auto& health = now.snapshot->object_health;
    const std::string reason =
        health && group.pod ? lookup(health->pods, group.pod->name).waiting_reason : "";
    lines.push_back(fmt::format("{}{} since {}; {}", group.id,
                                reason.empty() ? "" : " (" + reason + ")",
                                time_of(std::ranges::min(times)),
                                group.is_marked() ? "it is marked for removal" : fate_of(group)));
  }
  // Beside a failure, the reader must know which other groups the operator does not replace.
  for (const ProcessGroup& group : now.snapshot->groups) {
    const auto all = group.conditions.list();
    const Member* member = now.find(group.id);
    if (lines.empty() || all.empty() || member == nullptr || member->is_marked() ||
        std::ranges::any_of(member->conditions.list(), triggers_replacement))
      continue;
    lines.push_back(fmt::format("{} ({}) since {}; {}", group.id, name(all.front()),
                                time_of(group.conditions.since(all.front())), fate_of(*member)));
  }
  if (const std::size_t all = lines.size(); all > kMostLines) {
    lines.resize(kMostLines);
    lines.back() = fmt::format("and {} more (hfdb groups lists all)", all - kMostLines + 1);
  }
  return joined(lines, "",
                [](const std::string& line) { return operators::status_line("unhealthy", line); });
}

std::string class_table(const Analysis& analysis) {
  using Align = TextTable::Align;
  std::vector<std::vector<std::string>> rows;
  rows.reserve(analysis.classes.size());
  for (const ClassHealth& row : analysis.classes) {
    rows.push_back({std::string(name(row.process_class)), std::to_string(row.wanted),
                    std::to_string(row.groups), std::to_string(row.unhealthy),
                    std::to_string(row.leaving), std::to_string(row.zones),
                    row.stored_bytes ? size_text(*row.stored_bytes) : "-"});
  }
  const TextTable table{{{"class", Align::Left},
                         {"desired", Align::Right},
                         {"groups", Align::Right},
                         {"unhealthy", Align::Right},
                         {"leaving", Align::Right},
                         {"zones", Align::Right},
                         {"stored", Align::Right}},
                        rows};
  return fitted_table(table, " ");
}

/// What the operator and the database are doing. `rest` is the plan from the present state.
operators::Activity activity_of(const Analysis& analysis, const World& now,
                                const plan::Plan& rest) {
  operators::Activity activity;
  for (const ClassHealth& row : analysis.classes)
    activity.desired.emplace(name(row.process_class), row.wanted);
  for (const Member& group : now.groups) {
    // Every new coordinator outdates the cluster file of all pods for a moment.
    const auto needs_work = [](Condition one) { return one != Condition::IncorrectConfigMap; };
    if (group.is_marked() || std::ranges::any_of(group.conditions.list(), needs_work))
      activity.unfinished.insert(group.id);
  }
  if (!rest.steps.empty() && rest.steps.front().reason.code == "failure-detection")
    activity.change = "None, unless the unhealthy process groups stay down.";
  if (rest.steps.empty() && !analysis.is_available)
    activity.change = "None while the database is unavailable.";
  const auto emptied =
      filtered(analysis.exclusions, &RunningExclusion::is_complete, &RunningExclusion::id);
  if (!emptied.empty()) activity.done.push_back("the exclusion of " + ballast::listed(emptied, 3));
  // Nothing is copied in a database that is down, or whose data distribution is turned off.
  const Database& db = now.snapshot->database;
  if (!db.is_available || db.messages.contains("data_distribution_disabled")) return activity;
  std::vector<std::string> leaving;
  std::optional<std::int64_t> bytes;
  for (const RunningExclusion& one : analysis.exclusions) {
    if (one.is_complete) continue;
    leaving.push_back(one.id);
    add_known(bytes, one.bytes_left);
  }
  const auto add = [&](const std::string& work, std::optional<std::int64_t> left) {
    activity.running.push_back(
        left > 0 ? fmt::format("{}: {} left", work, size_text(left.value_or(0))) : work);
  };
  if (!leaving.empty()) add("excluding " + ballast::listed(leaving, 3), bytes);
  if (is_entering_data_halls(now, workers_of(now))) {
    add("moving the replicas into three data halls", db.moving_bytes);
  } else if (db.is_healing && (leaving.empty() || !analysis.replication.empty())) {
    add("restoring missing replicas", db.moving_bytes);
  } else if (leaving.empty() && db.moving_bytes > 0) {
    add("moving data between storage servers", db.moving_bytes);
  }
  return activity;
}

/// Tables of classes, exclusions and terminating resources.
report::Document analysis_document(const Analysis& analysis, const Cluster& cluster) {
  report::Document document;
  document.tool = "hfdb";
  document.summary.set("name", cluster.name)
      .set("namespace", cluster.name_space)
      .set("is_well", analysis.is_well());
  if (!is_status_only(cluster)) {
    document.summary
        .set("is_reconciled",
             analysis.left.empty() && analysis.steps == 0 && analysis.blocked.empty())
        .set("steps_left", analysis.steps);
  }
  if (analysis.is_known) {
    document.summary.set("is_available", analysis.is_available)
        .set("is_fully_replicated", analysis.replication.empty())
        .set("coordinators_reachable", analysis.coordinators_reachable)
        .set("coordinators", analysis.coordinators_total)
        .set("commits", analysis.commits)
        .set("is_readable", analysis.is_readable)
        .set("zone_failures", analysis.zone_failures)
        .set("fullest_disk_percent", value_or_null(analysis.fullest_disk_percent))
        .set("peak_disk_percent", value_or_null(analysis.peak_disk_percent))
        .set("unconverted_servers", analysis.unconverted_servers);
  }
  report::DataTable classes{
      "classes",
      {"class", "wanted", "groups", "unhealthy", "leaving", "zones", "stored_bytes"},
      {}};
  for (const ClassHealth& row : analysis.classes) {
    classes.rows.push_back({std::string(name(row.process_class)), row.wanted, row.groups,
                            row.unhealthy, row.leaving, row.zones,
                            value_or_null(row.stored_bytes)});
  }
  report::DataTable exclusions{"exclusions", {"id", "is_marked", "is_complete", "left_bytes"}, {}};
  for (const RunningExclusion& row : analysis.exclusions) {
    exclusions.rows.push_back(
        {row.id, row.is_marked, row.is_complete, value_or_null(row.bytes_left)});
  }
  report::DataTable terminating{"terminating", {"id", "what", "since", "is_stuck"}, {}};
  for (const TerminatingResource& row : analysis.terminating) {
    terminating.rows.push_back({row.id, row.what,
                                row.since ? Value(kube::format_time(*row.since)) : Value(),
                                row.is_stuck});
  }
  document.tables = {std::move(classes), std::move(exclusions), std::move(terminating)};
  return document;
}

/// What the operator has left to do.
engine::OrErrors<CheckedPlan> work_left(const LoadedCluster& cluster, const World& now,
                                        bool is_printed) {
  const Loaded& loaded = cluster.loaded;
  if (is_status_only(loaded.snapshot)) return CheckedPlan{without_operator(now)};
  // The script of a roll runs analyze in any state, and only status prints steps.
  if (is_printed) return checked_plan(cluster, loaded.desired);
  return CheckedPlan{
      make_plan(loaded.snapshot, loaded.desired, cluster.options, loaded.desired_generation)};
}

}  // namespace

engine::Answer respond(const LoadedCluster& cluster, const engine::Health& question) {
  const Loaded& loaded = cluster.loaded;
  const Cluster& snapshot = loaded.snapshot;
  const bool has_operator = !is_status_only(snapshot);
  if (has_operator && snapshot.groups.empty() && !cluster.request.may_have_begun)
    return engine::rejection(no_groups_error(cluster.inputs));

  World now = make_world(snapshot, loaded.desired, cluster.options);
  const auto rest = work_left(cluster, now, question.has_progress);
  if (!rest) return std::unexpected(rest.error());

  judge::Conditions conditions = diagnose(now, {judge::Purpose::Health}, &*rest).conditions;
  const operators::Resilience resilience = resilience_of(now);
  update_status(now);
  Analysis analysis = analysis_of(now, rest->simulation, conditions);
  if (!has_operator) {
    // These compare the database with the desired state.
    analysis.classes.clear();
    analysis.left.clear();
    analysis.coordinators.clear();
  }

  operators::HealthReport health{
      .name_space = snapshot.name_space,
      .name = snapshot.name,
      .now = snapshot.now,
      .conditions = std::move(conditions),
      .document = with_remarks(analysis_document(analysis, snapshot), snapshot),
      .facts = fact_lines(analysis, fault_unit(now), has_operator) +
               failure_lines(now, rest->simulation),
      .tables = [analysis] { return analysis.classes.empty() ? "" : "\n" + class_table(analysis); },
      .resilience = resilience,
      .has_progress = question.has_progress};
  add_status_notes(snapshot.database, health);
  if (question.has_progress && has_operator)
    health.progress = operators::add_progress(rest->plan, activity_of(analysis, now, rest->plan),
                                              health.document);
  health.document.options.set("subcommand", question.has_progress ? "status" : "analyze");
  return engine::Response{.health = std::move(health), .assumptions = snapshot.assumptions};
}

}  // namespace ballast::fdb
