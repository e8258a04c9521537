// SPDX-License-Identifier: BSD-2-Clause
// The output of `fix-addresses` and `groups`.
#include "fdb/cli/reports.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "fdb/cli/present.hpp"
#include "kube/object.hpp"
#include "operators/input/sources.hpp"
#include "report/text/words.hpp"

namespace ballast::fdb {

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
  const bool is_status_only =
      contains(cluster.assumptions, operators::kDatabaseOnly, &CodedText::code);
  std::string text =
      fmt::format("Process groups of {}{} at {}", is_status_only ? "" : cluster.name_space + "/",
                  cluster.name, kube::format_time(cluster.now));
  if (table.is_rebuilt)
    text += is_status_only ? ", from the database's status"
                           : ", rebuilt from pods, volumes, services and database";
  text += "\n";
  text += table.rows.empty() ? "no process groups\n" : table_text(table);
  if (!table.rows.empty() && !cluster.given.database)
    text += "PROCESSES is assumed, because the inputs lack the output of status json.\n";
  if (!table.disagreements.empty()) text += "\nstatus-disagrees\n";
  for (const CodedText& remark : table.disagreements) text += "  " + remark.text + "\n";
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
  for (const CodedText& remark : table.disagreements)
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
