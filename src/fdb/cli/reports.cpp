// SPDX-License-Identifier: BSD-2-Clause
// The output of `status`, `analyze`, `drain`, `fix-addresses` and `groups`.
#include "ballast/fdb/cli/reports.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/report/words.hpp"
#include "core/terminal_layout.hpp"
#include "fdb/cli/present.hpp"
#include "operators/input/object_health.hpp"
#include "report/verdict.hpp"

namespace ballast::fdb {

std::string fact_lines(const Analysis& analysis, const std::string& unit) {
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
  text += status_line("replication", analysis.replication.empty() ? "full" : analysis.replication);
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
    text += status_line("fullest disk", peak > *now
                                            ? fmt::format("{} %, and will peak at {} %", *now, peak)
                                            : fmt::format("{} %", *now));
  }
  if (analysis.unconverted_servers > 0) {
    text += status_line(
        "engine",
        counted(std::int64_t{analysis.unconverted_servers}, "storage server") + " left to convert");
  }
  if (analysis.steps == 0 && analysis.blocked.empty() && analysis.left.empty())
    text += status_line("reconciled", "yes");
  return text;
}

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
    activity.change =
        "None yet. The operator replaces the failed process groups unless they recover.";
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
  if (db.is_healing && (leaving.empty() || !analysis.replication.empty())) {
    add("restoring missing replicas", db.moving_bytes);
  } else if (leaving.empty() && db.moving_bytes > 0) {
    add("moving data between storage servers", db.moving_bytes);
  }
  return activity;
}

report::Document analysis_document(const Analysis& analysis, const Cluster& cluster) {
  report::Document document;
  document.tool = "hfdb";
  document.summary.set("name", cluster.name)
      .set("namespace", cluster.name_space)
      .set("is_well", analysis.is_well())
      .set("is_reconciled",
           analysis.left.empty() && analysis.steps == 0 && analysis.blocked.empty())
      .set("steps_left", analysis.steps);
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

namespace {

std::string step_text(const std::optional<int>& step, bool is_done) {
  if (step) return fmt::format("step {}", *step);
  return is_done ? "already" : "never";
}

}  // namespace

std::string drain_to_text(const Drain& drain) {
  using Align = TextTable::Align;
  std::vector<std::vector<std::string>> rows;
  for (const DrainedGroup& group : drain.groups) {
    const bool holds_data = group.process_class == ProcessClass::Storage;
    rows.push_back({group.id, std::string(name(group.process_class)),
                    group.zone.empty() ? "?" : visible(group.zone),
                    holds_data ? group.stored_bytes ? size_text(*group.stored_bytes) : "?" : "-",
                    step_text(group.excluded_at, group.is_leaving_already),
                    step_text(group.removed_at, false)});
  }
  const TextTable table{{{"group", Align::Left},
                         {"class", Align::Left},
                         {"zone", Align::Left},
                         {"data", Align::Right},
                         {"excluded", Align::Left},
                         {"removed", Align::Left}},
                        rows};
  return without_trailing_blanks(fitted_table(table, " "));
}

std::vector<plan::CodedText> drain_notes(const Drain& drain) {
  if (drain.weak_moments.empty()) {
    return {
        {"fault-tolerance",
         fmt::format(
             "the fault tolerance ({}) is kept, because data moves away before each pod is deleted",
             counted(std::int64_t{drain.fault_tolerance}, "fault domain"))}};
  }
  std::vector<plan::CodedText> notes;
  for (const WeakMoment& moment : drain.weak_moments) {
    const std::string when =
        moment.step == 0 ? "before the first step" : fmt::format("after step {}", moment.step);
    notes.push_back(
        {"weak-moment",
         fmt::format("{}: {} down while still holding data ({} zone{}); {}", when,
                     fmt::join(moment.groups, ", "), moment.zones, moment.zones == 1 ? "" : "s",
                     moment.more_may_fail < 0
                         ? std::string("the fault tolerance is exceeded")
                         : fmt::format("further zones that may fail: {}", moment.more_may_fail))});
  }
  return notes;
}

namespace {

constexpr std::size_t kCommandsTold = 4;  ///< commands of a step; the form shell has all

std::string coordinator_text(const FixedCoordinator& row) {
  if (row.group.empty())
    return row.before + " does not belong to this cluster and is left unchanged";
  if (row.before == row.after)
    return fmt::format("{} is still the address of {}", row.before, row.group);
  return fmt::format("{} belonged to {}, whose address is now {}", row.before, row.group,
                     row.after);
}

}  // namespace

std::string fixed_addresses_to_text(const FixedAddresses& fixed, const std::string& obstacle) {
  std::string text = fmt::format("current  {}\n", fixed.before);
  if (!obstacle.empty()) {
    text += "New addresses cannot repair this cluster. " + obstacle + "\n";
  } else if (!fixed.changes()) {
    text +=
        "The connection string already has the address of every coordinator. Nothing needs to "
        "change.\n";
  } else {
    text += fmt::format("new      {}\n", fixed.after);
  }
  text += "\ncoordinators\n";
  for (const FixedCoordinator& row : fixed.coordinators)
    text += "  " + coordinator_text(row) + "\n";
  text = fitted(text);
  int number = 0;
  for (const plan::Remedy& step : fixed.steps) {
    text += fitted(fmt::format("\n{}. {}\n", ++number, step.text));
    for (std::size_t i = 0; i < step.commands.size() && i < kCommandsTold; ++i)
      text += "   " + step.commands[i] + "\n";
    if (step.commands.size() > kCommandsTold) {
      text += fmt::format("   and the same for {} more pods (--format shell prints all commands)\n",
                          step.commands.size() - kCommandsTold);
    }
  }
  return text;
}

std::string fixed_addresses_to_shell(const FixedAddresses& fixed, const std::string& obstacle) {
  std::string text = "#!/bin/sh\n";
  if (!obstacle.empty())
    return fmt::format("{}printf '%s\\n' {} >&2\nexit 1\n", text,
                       shell_quoted(report::one_line(obstacle)));
  if (!fixed.changes()) return text + "echo 'nothing to do'\n";
  text += "# from " + report::one_line(fixed.before) + "\n# to   " + report::one_line(fixed.after) +
          "\nset -e\n";
  for (const plan::Remedy& step : fixed.steps) {
    text += "\n# " + step.text + "\n";
    for (const std::string& command : step.commands) text += command + "\n";
  }
  return text;
}

report::Document fixed_addresses_document(const FixedAddresses& fixed,
                                          const std::string& obstacle) {
  report::Document document;
  document.tool = "hfdb";
  document.options.set("subcommand", "fix-addresses");
  document.summary.set("connection_string", fixed.before)
      .set("connection_string_to_set", fixed.after)
      .set("changes", fixed.changes());
  if (!obstacle.empty()) document.findings.push_back({Severity::Error, "not-repairable", obstacle});
  report::DataTable coordinators{"coordinators", {"before", "group", "after"}, {}};
  for (const FixedCoordinator& row : fixed.coordinators) {
    coordinators.rows.push_back(
        {row.before, row.group.empty() ? Value() : Value(row.group), row.after});
  }
  report::DataTable commands{"commands", {"step", "text", "command"}, {}};
  for (std::size_t i = 0; i < fixed.steps.size(); ++i) {
    for (const std::string& command : fixed.steps[i].commands)
      commands.rows.push_back({i + 1, fixed.steps[i].text, command});
  }
  document.tables = {std::move(coordinators), std::move(commands)};
  return document;
}

namespace {

using Cells = std::vector<std::string>;

std::string or_dash(const std::string& text) { return text.empty() ? "-" : visible(text); }

std::string time_text(const std::optional<Time>& time) {
  return time ? kube::format_time(*time) : "-";
}

std::string conditions_text(const GroupRow& row) {
  return or_dash(joined(row.conditions, ", ", [](const auto& entry) {
    return fmt::format("{} since {}", name(entry.first), kube::format_time(entry.second));
  }));
}

Cells cells_of(const GroupRow& row) {
  const std::string excluded =
      row.exclusion_skipped && !row.excluded ? "skipped" : time_text(row.excluded);
  return {row.id,
          std::string(name(row.process_class)),
          or_dash(row.domain),
          or_dash(fmt::format("{}", fmt::join(row.addresses, ","))),
          fmt::format("{}/{}", row.reporting, row.expected),
          row.stored_bytes ? size_text(*row.stored_bytes) : "-",
          row.marked && row.time_unknown ? "time unknown" : time_text(row.marked),
          excluded,
          conditions_text(row),
          or_dash(fmt::format("{}", fmt::join(row.flags, ",")))};
}

std::string table_text(const GroupTable& table) {
  std::vector<Cells> lines{{"ID", "CLASS", "DOMAIN", "ADDRESSES", "PROCESSES", "STORED", "MARKED",
                            "EXCLUDED", "CONDITIONS", "FLAGS"}};
  append_all(lines, mapped(table.rows, cells_of));
  return fitted_columns(lines);
}

}  // namespace

std::string groups_to_text(const GroupTable& table, const Cluster& cluster) {
  std::string text =
      fmt::format("Process groups of {}/{} at {}{}\n", cluster.name_space, cluster.name,
                  kube::format_time(cluster.now),
                  table.is_rebuilt ? ", rebuilt from pods, volumes, services and database" : "");
  text += table.rows.empty() ? "no process groups\n" : table_text(table);
  if (!table.disagreements.empty()) text += "\nstatus-disagrees\n";
  for (const Remark& remark : table.disagreements) text += "  " + remark.text + "\n";
  if (!table.not_recoverable.empty()) text += "\nInformation that cannot be recovered:\n";
  for (const std::string& line : table.not_recoverable) text += "  " + line + "\n";
  return text;
}

namespace {

Value optional_time(const std::optional<Time>& time) {
  return time ? Value(kube::format_time(*time)) : Value();
}

ValueList row_of(const GroupRow& row) {
  Value conditions = value_list(row.conditions, [](const auto& entry) {
    return ValueMap{{"type", name(entry.first)}, {"since", kube::format_time(entry.second)}};
  });
  return {row.id,
          std::string(name(row.process_class)),
          row.domain.empty() ? Value() : Value(row.domain),
          text_list(row.addresses),
          row.reporting,
          row.expected,
          value_or_null(row.stored_bytes),
          row.marked.has_value(),
          row.time_unknown ? Value() : optional_time(row.marked),
          optional_time(row.excluded),
          row.exclusion_skipped,
          std::move(conditions),
          text_list(row.flags)};
}

}  // namespace

report::Document groups_document(const GroupTable& table, const Cluster& cluster) {
  report::Document document;
  document.tool = "hfdb";
  document.options.set("subcommand", "groups");
  document.summary.set("name", cluster.name)
      .set("namespace", cluster.name_space)
      .set("generation", cluster.generation)
      .set("groups", table.rows.size())
      .set("rebuilt", table.is_rebuilt);
  for (const Remark& remark : table.disagreements)
    document.findings.push_back({Severity::Warning, remark.code, remark.text});
  for (const std::string& line : table.not_recoverable)
    document.findings.push_back({Severity::Note, "not-recoverable", line});
  report::DataTable groups{
      "groups",
      {"id", "class", "domain", "addresses", "processes", "processes_expected", "stored_bytes",
       "is_marked", "marked", "excluded", "exclusion_skipped", "conditions", "flags"},
      mapped(table.rows, row_of)};
  document.tables.push_back(std::move(groups));
  return document;
}

}  // namespace ballast::fdb
