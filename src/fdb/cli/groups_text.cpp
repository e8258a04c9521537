// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ballast/core/strings.hpp"
#include "ballast/core/table.hpp"
#include "ballast/core/units.hpp"
#include "ballast/core/visible.hpp"
#include "ballast/fdb/cli/groups_report.hpp"
#include "ballast/kube/object.hpp"

namespace ballast::fdb {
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
  return aligned_columns(lines);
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
