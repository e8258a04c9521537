// SPDX-License-Identifier: BSD-2-Clause
// The tables of checks, actions and codes that each system fills.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "report/verdict/checks.hpp"

namespace ballast::report {

// Everything that the renderers know about a particular system: its checks, actions and codes.

class Findings;

struct CheckRow {
  std::string_view code;
  std::string_view subject;  ///< follows "Not checked:"
  /// Reports what the steps and margins show. Null if only codes decide this check.
  void (*assess)(Findings&) = nullptr;
  /// A pod that stays Pending can fail this check, because the operator goes on without that pod.
  bool needs_scheduling = false;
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
  char sign = '~';            ///< see OutlineItem
};

/// What a plan costs even if it is safe. Each entry is a clause.
struct Consequences {
  std::vector<std::string> lasting;  ///< why it cannot be undone
  std::vector<std::string> clients;  ///< what they notice
};

struct ConsequenceRow {
  std::string_view action;  ///< empty: any step that may stop a pod
  std::string_view group;   ///< the start of the subject's group
  std::vector<std::string> Consequences::* list;
  std::string_view clause;  ///< empty if only the way back is affected
  /// The note of `hplan undo` on what the way back does not restore.
  std::string_view undo_code{};
  std::string_view undo_text{};
};

/// Where a text shows its code.
enum class CodePlace : std::uint8_t { Nowhere, Before, After };

struct SystemTable {
  std::span<const CheckRow> checks;
  std::span<const ActionRow> actions;
  std::string_view phase_word = "phase";
  CodePlace code_place = CodePlace::Nowhere;
  std::string_view command_word = "the operator runs";
  std::string_view count_key = "replicas";  ///< the number of pods in Plan::before and Plan::after
  bool folds_by_group = false;  ///< similar steps are shown together only within one group
  bool tracks_data = false;     ///< a plan without a number of bytes copies an unknown amount
  std::span<const ConsequenceRow> consequences{};  ///< empty if they are not modelled
  /// Adds the consequences that no single step shows. May be null.
  void (*add_consequences)(const plan::Plan&, Consequences&) = nullptr;
  std::string_view survives = "survives";  ///< starts the clause about the fault tolerance
  std::string_view other_check = "other";  ///< takes the codes whose checks the system lacks
};

SystemTable ganeti_table();
SystemTable fdb_table();
SystemTable tidb_table();
SystemTable kubernetes_table();
SystemTable pool_table();
const SystemTable& table_of(plan::System system);

/// Whether the user runs the commands of the steps, as opposed to an operator.
inline bool is_run_by_user(plan::System system) {
  return !has_operator(system) || system == plan::System::Pool;
}

/// Null for an action that no system has.
const ActionRow* action_row(std::string_view action);
bool is_kind(std::string_view action, ActionKind kind);
bool may_stop_pod(const plan::Step& step);

/// What a code means for its checks. systems/README.md explains each.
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
  FailsIfDanger,
  Outage,
  Qualifies,
  Unmet,
  Unseen
};

/// Whether its checks are open whatever the steps are.
inline bool is_always_open(Effect effect) {
  return effect == Effect::Unchecked || effect == Effect::Unseen;
}

/// Whether a code with this effect says that something was not checked.
inline bool leaves_open(Effect effect) {
  return is_always_open(effect) || effect == Effect::Assumes || effect == Effect::Denied ||
         effect == Effect::Lacks;
}

/// How a part of the program treats a code, beyond the verdict. systems/README.md explains each.
enum class Trait : std::uint8_t {
  Lasting,
  Unread,
  NotInRoll,
  Rechecked,
  Instruction,
  Mailed,
  NoLine,
  IgnoredMove,
  StoreSurvival,
  Passable,
  OneGroup,
  OwnHarm
};

struct CodeRow {
  Effect effect = Effect::None;
  std::string_view checks;  ///< separated by spaces; for Assumes, Denied and Lacks, evidence
  std::string_view clause;
  std::string_view needs;
  plan::Severity severity =
      plan::Severity::Warning;  ///< of a warning, unless its rule overrides it
  std::string_view block{};     ///< the clause of the verdict if the code blocks a plan
  std::vector<Trait> traits{};
};

/// Null for a code that no table has.
const CodeRow* code_row(std::string_view code);
/// The column `severity` of the code.
plan::Severity severity_in_table(std::string_view code);
/// Whether the code names the check, or evidence that the check needs.
bool affects(const CodeRow& row, plan::System system, std::string_view check);
/// Whether a summary leaves this code out.
bool is_routine(std::string_view code);
bool has_effect(std::string_view code, Effect effect);
bool has_trait(std::string_view code, Trait trait);
/// Whether a warning with this code says that the change never finishes.
bool fails_completion(std::string_view code);

// Collects the results of one check.

inline std::int64_t number_in(const Value& value) {
  const auto* number = value.get<std::int64_t>();
  return number == nullptr ? 0 : *number;
}

/// The value of Check::outage if no client is served.
inline constexpr std::string_view kWholeDatabase = "the database";

class Findings {
 public:
  Findings(const plan::Plan& of, const CheckRow& row) : plan(of), row_(row) {}

  Check& add(CheckResult result, std::string text) {
    return results.emplace_back(Check{row_.code, result, std::move(text)});
  }
  Check& pass(std::string text) { return add(CheckResult::Passed, std::move(text)); }
  Check& fail(std::string text) { return add(CheckResult::Failed, std::move(text)); }
  /// The cluster fails the check now, and passes it after the plan.
  void cure(std::string text) { pass(std::move(text)).is_preexisting = true; }

  /// A margin without a step is that of the cluster as it is.
  Check& fail_at(const plan::Weakest& margin, const std::string& text,
                 std::string_view outage = kWholeDatabase) {
    Check& check = fail(margin.step ? fmt::format("{} {}", text, at(*margin.step)) : text);
    check.is_preexisting = !margin.step;
    if (margin.step && has_operator(plan.system)) {
      check.moment = text;
      check.outage = outage;
    }
    return check;
  }

  /// Without `what`, the whole check was not made.
  void unknown(std::string_view needs, std::string_view what = "") {
    Check& check = add(CheckResult::NotChecked, std::string(what.empty() ? row_.subject : what));
    check.is_whole = what.empty();
    if (!needs.empty()) check.inputs = {needs};
  }

  [[nodiscard]] std::string_view code() const { return row_.code; }

  static std::string at(int step) { return fmt::format("at step {}", step); }

  const plan::Plan& plan;
  std::vector<Check> results;
  std::vector<std::string> side_effects;  ///< full sentences about effects that are not failures

 private:
  const CheckRow& row_;
};

// The checks that several systems share.
void check_completion(Findings& found);
void check_modelled(Findings& found);
void check_scheduling(Findings& found);
void check_service(Findings& found);
void check_settings(Findings& found);

}  // namespace ballast::report
