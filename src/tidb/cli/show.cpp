// SPDX-License-Identifier: BSD-2-Clause
#include "parts.hpp"

#include "ballast/core/decimal.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/table.hpp"
#include "ballast/core/units.hpp"
#include "ballast/core/visible.hpp"
#include "ballast/tidb/cli/to_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ballast::tidb {

namespace {

/// Columns that people read as one.
struct Merge {
  std::string_view first;
  std::string_view last;
  std::string_view header;
  std::string_view between;
};
constexpr std::array kMerges{Merge{"wished", "ready", "REPLICAS", "/"},
                             Merge{"current_revision", "update_revision", "REVISION", " -> "},
                             Merge{"used", "maximum", "LIMIT", "/"}};

std::string header_of(std::string_view column) {
  if (column.ends_with("_bytes")) column.remove_suffix(6);
  std::string header(column);
  for (char& c : header) c = c == '_' ? ' ' : static_cast<char>(c >= 'a' && c <= 'z' ? c - 32 : c);
  return header;
}

std::string cell(std::string_view column, const Value& value) {
  if (const bool* holds = value.get<bool>()) return *holds ? "yes" : "no";
  if (const auto* whole = value.get<std::int64_t>())
    return column.ends_with("_bytes") ? size_text(*whole) : fmt::format("{}", *whole);
  const auto* words = value.get<std::string>();
  return words == nullptr ? "-" : *words;
}

/// The header and the rows as texts, merged columns as one.
std::vector<std::vector<std::string>> lines_of(const report::DataTable& table) {
  std::vector<std::vector<std::string>> lines(table.rows.size() + 1);
  const Merge* merge = nullptr;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const std::string& column = table.columns[i];
    const bool goes_on = merge != nullptr;
    if (!goes_on) {
      merge = find_by(kMerges, column, &Merge::first);
      lines[0].push_back(merge == nullptr ? header_of(column) : std::string(merge->header));
    }
    for (std::size_t row = 0; row < table.rows.size(); ++row) {
      std::string word = cell(column, table.rows[row][i]);
      std::vector<std::string>& line = lines[row + 1];
      if (goes_on) {
        line.back() += std::string(merge->between) + word;
      } else {
        line.push_back(std::move(word));
      }
    }
    if (merge != nullptr && column == merge->last) merge = nullptr;
  }
  for (std::vector<std::string>& line : lines)
    std::ranges::replace(line, std::string("- -> -"), "-");
  return lines;
}

/// The parts of the cluster whose health no input shows, each with the code that plans use.
std::vector<std::pair<std::string, std::string>> unknown_parts(const Live& live) {
  std::vector<std::pair<std::string, std::string>> parts;
  if (!live.pods_known) parts.emplace_back("A-PODS", "the pods");
  if (!live.members_known && !live.of(Component::Pd).empty())
    parts.emplace_back("A-MEMBERS", "the PD members");
  if (!live.stores_known && !live.of(Component::Tikv).empty())
    parts.emplace_back("A-STORES", "the stores");
  return parts;
}

}  // namespace

report::Document show(const Input& input) {
  report::Document document;
  document.tool = "htidb";
  document.options.set("profile", name_of(input.options.profile));
  document.fingerprint = fingerprint(input);
  document.findings = disagreements(input);
  for (const auto* remarks : {&input.desired.remarks, &input.live.remarks}) {
    for (const Remark& remark : *remarks)
      document.findings.push_back(
          {remark.code.starts_with("A-") ? ballast::Severity::Note : ballast::Severity::Warning,
           remark.code, remark.text});
  }
  for (const auto& [code, what] : unknown_parts(input.live))
    document.findings.push_back(
        {ballast::Severity::Note, code, "no input has the state of " + what});
  document.tables = show_tables(input);
  document.summary.set("cluster", input.desired.name);
  if (const std::string ns = namespace_of_cluster(input); !ns.empty())
    document.summary.set("namespace", ns);
  for (const report::DataTable& table : document.tables)
    document.summary.set(table.name, table.rows.size());
  return document;
}

std::string namespace_of_cluster(const Input& input) {
  return input.desired.ns.empty() ? input.live.ns : input.desired.ns;
}

std::string show_text(const Input& input, const report::Document& document) {
  const std::string ns = namespace_of_cluster(input);
  std::string text =
      fmt::format("Cluster {}{}, profile {}\n", input.desired.name,
                  ns.empty() ? "" : ", namespace " + ns, name_of(input.options.profile));
  for (const report::DataTable& table : document.tables) {
    if (!table.rows.empty()) text += "\n" + aligned_columns(lines_of(table));
  }
  std::string problems;
  for (const report::Finding& finding : document.findings) {
    if (finding.severity != ballast::Severity::Note)
      problems += "  " + visible(finding.text) + "\n";
  }
  text += problems.empty() ? "\nNo problems were found.\n" : "\nProblems:\n" + problems;
  const auto unknown = unknown_parts(input.live);
  if (unknown.empty()) return text;
  return text + fmt::format("Not checked: {}.\n",
                            joined(unknown, ", ", [](const auto& part) { return part.second; }));
}

}  // namespace ballast::tidb
