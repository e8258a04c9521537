// SPDX-License-Identifier: BSD-2-Clause
#include "table.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <map>

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"

namespace ballast::report {
namespace {

/// The .tsv files of this directory, without their headings and their last column.
constexpr std::string_view kCodeRows =
#include "codes.inc"
    ;

constexpr std::string_view kEvidenceRows =
#include "evidence.inc"
    ;

/// In the order of Effect.
constexpr auto kEffectWords = std::to_array<std::string_view>(
    {"", "routine", "fails", "existing", "unchecked", "assumes", "denied", "confirms", "worsens",
     "cures", "doubts", "lacks", "premise", "fails-if-danger"});

/// In the order of plan::System.
const std::array<SystemTable, 4>& system_tables() {
  static const std::array tables{ganeti_table(), fdb_table(), tidb_table(), kubernetes_table()};
  return tables;
}

std::map<std::string_view, CodeRow> read_code_rows() {
  std::map<std::string_view, CodeRow> rows;
  for (const std::string_view line : split(kCodeRows, '\n')) {
    if (line.empty()) continue;
    const auto cells = split(line, '\t');
    const auto* word = std::ranges::find(kEffectWords, cells.at(1));
    assert(word != kEffectWords.end());
    rows[cells.at(0)] = {static_cast<Effect>(word - kEffectWords.begin()), cells.at(2), cells.at(3),
                         cells.at(4)};
    for (const plan::Severity severity : {plan::Severity::Note, plan::Severity::Danger}) {
      if (cells.size() > 5 && cells[5] == to_string(severity)) rows[cells[0]].severity = severity;
    }
  }
  return rows;
}

std::span<const std::string_view> evidence_for(plan::System system, std::string_view check) {
  static const auto table = [] {
    std::map<std::pair<std::string_view, std::string_view>, std::vector<std::string_view>> rows;
    for (const std::string_view line : split(kEvidenceRows, '\n')) {
      if (line.empty()) continue;
      const auto cells = split(line, '\t');
      rows[{cells.at(0), cells.at(1)}] = split(cells.at(2), ' ');
    }
    return rows;
  }();
  const auto found = table.find({to_string(system), check});
  return found == table.end() ? std::span<const std::string_view>() : found->second;
}

}  // namespace

const SystemTable& table_of(plan::System system) {
  return system_tables().at(static_cast<std::size_t>(system));
}

const ActionRow* action_row(std::string_view action) {
  for (const SystemTable& table : system_tables()) {
    if (const ActionRow* row = find_by(table.actions, action, &ActionRow::action)) return row;
  }
  return nullptr;
}

bool is_kind(std::string_view action, ActionKind kind) {
  const ActionRow* row = action_row(action);
  return row != nullptr && row->kind == kind;
}

const CodeRow* code_row(std::string_view code) {
  static const std::map<std::string_view, CodeRow> rows = read_code_rows();
  const auto found = rows.find(code);
  return found == rows.end() ? nullptr : &found->second;
}

plan::Severity severity_in_table(std::string_view code) {
  const CodeRow* row = code_row(code);
  return row == nullptr ? plan::Severity::Warning : row->severity;
}

bool affects(const CodeRow& row, plan::System system, std::string_view check) {
  const auto names = split(row.checks, ' ');
  const auto evidence = evidence_for(system, check);
  if (row.effect == Effect::Assumes || row.effect == Effect::Denied || row.effect == Effect::Lacks)
    return std::ranges::find_first_of(names, evidence) != names.end();
  return contains(names, check) || (row.effect == Effect::Doubts && !evidence.empty());
}

bool is_routine(std::string_view code) {
  const CodeRow* row = code_row(code);
  return row != nullptr && (row->effect == Effect::Routine || row->effect == Effect::Confirms ||
                            row->effect == Effect::Cures || row->effect == Effect::Premise);
}

}  // namespace ballast::report
