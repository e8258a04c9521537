// SPDX-License-Identifier: BSD-2-Clause
// Everything that the renderers know about a particular system: its checks, actions and codes.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "ballast/plan/plan.hpp"

namespace ballast::report {

class Findings;

struct CheckRow {
  std::string_view code;
  std::string_view subject;  ///< follows "Not checked:"
  /// Reports what the steps and margins show. Null if only codes decide this check.
  void (*assess)(Findings&) = nullptr;
};

enum class ActionKind : std::uint8_t {
  Plain,
  Bookkeeping,  ///< it only keeps the operator's own records and files up to date
  Disruptive,   ///< it stops a running database process
};

struct ActionRow {
  std::string_view action;
  ActionKind kind = ActionKind::Plain;
  std::string_view phrase{};  ///< "{}" stands for the subjects
  std::string_view noun{};    ///< empty: the kind of the subject
};

struct SystemTable {
  std::span<const CheckRow> checks;
  std::span<const ActionRow> actions;
  std::string_view phase_word = "phase";
  std::string_view code_format = "{1}";  ///< how a text ({1}) shows its code ({0})
  std::string_view command_word = "the operator runs";
  std::string_view member_noun = "pod";     ///< what the totals count
  std::string_view count_key = "replicas";  ///< the number of pods in Plan::before and Plan::after
  bool folds_by_group = false;  ///< similar steps are shown together only within one group
  bool tracks_data = false;     ///< a plan without a number of bytes copies an unknown amount
};

SystemTable ganeti_table();
SystemTable fdb_table();
SystemTable tidb_table();
SystemTable kubernetes_table();
const SystemTable& table_of(plan::System system);

/// Null for an action that no system has.
const ActionRow* action_row(std::string_view action);
bool is_kind(std::string_view action, ActionKind kind);

/// What a code means for its checks. README.md in this directory explains each.
enum class Effect : std::uint8_t {
  None,
  Routine,
  Fails,
  Existing,
  Unchecked,
  Assumes,
  Denied,
  Confirms,
  Worsens,
  Cures,
  Doubts,
  Lacks,
  Premise,
  FailsIfDanger
};

struct CodeRow {
  Effect effect = Effect::None;
  std::string_view checks;  ///< separated by spaces; for Assumes, Denied and Lacks, evidence
  std::string_view clause;
  std::string_view needs;
  plan::Severity severity =
      plan::Severity::Warning;  ///< of a warning, unless its rule overrides it
};

/// Null for a code that no table has.
const CodeRow* code_row(std::string_view code);
/// The column `severity` of the code.
plan::Severity severity_in_table(std::string_view code);
/// Whether the code names the check, or evidence that the check needs.
bool affects(const CodeRow& row, plan::System system, std::string_view check);
/// Whether a summary leaves this code out.
bool is_routine(std::string_view code);

}  // namespace ballast::report
