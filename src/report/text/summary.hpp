// SPDX-License-Identifier: BSD-2-Clause
// The short form of a plan.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {

// The steps of a plan folded into a few sentences.

/// Similar steps. The ranges of two items overlap if their steps alternate.
struct OutlineItem {
  int first = 0;  ///< step numbers
  int last = 0;
  std::string text;  ///< "Restart 3 pods, one at a time: a, b, c."
  /// What the operator runs, for the one kind of step that interrupts the whole database.
  std::string command{};
  std::vector<int> numbers{};  ///< set if the steps are few and not consecutive
  char sign = '~';             ///< '+' if the steps add something, and '-' if they remove it

  /// "4", "4-9" or "4,7,9".
  [[nodiscard]] std::string range() const;
};

struct Outline {
  std::vector<OutlineItem> items;  ///< in the order of their first steps
  std::size_t bookkeeping = 0;     ///< steps that are only counted: status and ConfigMap updates
  std::size_t waits = 0;           ///< likewise
};

/// A longer plan is folded further, so the number of items depends only on the kinds of steps and
/// on the groups that they touch.
Outline outline_of(const plan::Plan& plan);

/// Whether the step only puts a Ganeti instance on other nodes.
bool is_instance_move(const plan::Step& step);

/// Whether the action only keeps the operator's own records and files up to date.
bool is_bookkeeping(std::string_view action);

/// "restart-pod shop-pd-2 (pd/default)". The kind of `subject` is left out if the action names it.
std::string step_title(const plan::Step& step, const plan::Subject& subject);

// The short form of a plan: verdict, alerts, changed settings, folded steps and assumptions.

/// "Warning: text", with indented lines below it.
struct Remark {
  std::string_view label;
  std::string text;
  std::vector<RemarkLine> lines = {};
  Safety level = Safety::Safe;  ///< decides the colour
};

/// A note with the code `drain-start` has this text, followed by one command.
inline constexpr std::string_view kStartNote = "To start the drain, run: ";

struct Summary {
  Verdict verdict;
  std::vector<Remark> alerts;  ///< dangers, blocks, consequences and warnings, the gravest first
  std::vector<std::string> changes;
  Outline outline;
  std::vector<Remark> remarks;  ///< what is left out, what is assumed, notes
  std::string omitted;          ///< always empty
  std::vector<Remark> start;    ///< the commands with which the user starts the plan, if it has any
  std::vector<std::string> fullest{};  ///< "memory: a 91 % -> b 74 %", for each resource of Ganeti
};

Summary summary_of(const plan::Plan& plan);

/// The default text of a plan, wrapped for the terminal. plan_to_text() prints every detail.
std::string plan_to_summary(const plan::Plan& plan, bool colour = false);

/// GitHub rejects comments above 65,536 characters. The rest is for the text of a CI job.
inline constexpr std::size_t kMostCommentBytes = 60'000;

/// A pull-request comment of fewer than kMostCommentBytes bytes, for a plan of any size.
std::string plan_to_comment(const plan::Plan& plan);

/// `markdown` cut at the end of a line to fewer than kMostCommentBytes bytes, with a notice if
/// anything was cut.
std::string fit_to_comment(std::string markdown);

}  // namespace ballast::report
