// SPDX-License-Identifier: BSD-2-Clause
// The functions that print plans and reports in each format.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ballast/plan.hpp"
#include "core/result.hpp"
#include "plan/diff.hpp"
#include "plan/drift.hpp"
#include "plan/replay.hpp"
#include "report/document.hpp"

namespace ballast::report {

// Renderers of a plan: they only print. Each returns the whole text.

struct TextOptions {
  bool colour = false;
  bool with_commands = true;
  bool with_costs = true;
};

/// For people: headline, phases (waves), steps with reasons and waits, blocked, warnings, weakest
/// moment, totals.
std::string plan_to_text(const plan::Plan& plan, const TextOptions& options = {});
/// A shell script with `set -e`: a check of the expected state before each phase where the system
/// can tell, reasons as comments. It stops before its first step unless may_start() holds.
std::string plan_to_shell(const plan::Plan& plan, cli::FailOn fail_on = cli::FailOn::Danger);
/// The script of a run that has no plan. It says so, and exits with `status`.
std::string failure_to_shell(std::string_view tool, int status);
std::string plan_to_markdown(const plan::Plan& plan);
/// One self-contained file: no network, no external script.
std::string plan_to_html(const plan::Plan& plan);

/// The JSON form (format "ballast-plan", version 1; keys in the documented order; seal filled in),
/// indented by two blanks, with a final newline. `kind` is "plan".
std::string plan_to_json(const plan::Plan& plan);

struct ReadPlan {
  plan::Plan plan;
  bool seal_holds = true;  ///< false: edited since it was written
};

/// Reads what plan_to_json wrote. Errors name file, line and column, the offending text and what
/// was expected.
Result<ReadPlan> plan_from_json(std::string_view text, const std::string& file);

/// {"kind":"error","format":...,"message":...,"place":...,"exit":N}: what a tool prints with --json
/// when it fails.
std::string error_to_json(const Error& error, std::string_view tool, int exit_status);

/// One of several things that are wrong with an input.
struct ListedError {
  std::string code;     // of the tool; may be empty
  std::string path;     // in the document; may be empty
  std::string message;  // without code, path and place
  Place place;          // may be empty
};
/// The same with each of them in the list `errors`; `message` has all of them, one a line, and
/// `place` is that of the first. Precondition: there is one.
std::string errors_to_json(std::string_view message, const std::vector<ListedError>& errors,
                           std::string_view tool, int exit_status);

/// A plain value as JSON (for kinds "explain" and "report"), indented, final newline.
std::string value_to_json(const Value& value);

// Figures for Prometheus: its text form, for the textfile collector of the node exporter.

using Labels = std::vector<std::pair<std::string, std::string>>;

/// All are gauges: a file tells what was found in one run. Samples of one name stand together, in
/// the order of first appearance.
class Metrics {
 public:
  /// `name` without the prefix "ballast_"; `help` is one sentence without a period.
  void add(std::string_view name, std::string_view help, Labels labels, double value);
  /// Appends these labels to all samples so far. A sample keeps a label that it already has.
  void label_all(const Labels& labels);
  [[nodiscard]] std::string text() const;

 private:
  struct Family {
    std::string name;
    std::string help;
    std::vector<std::pair<Labels, double>> samples;
  };
  std::vector<Family> families_;
};

/// Score now and reachable and its metrics, steps and bytes wanted, what stays undone, warnings by
/// code, and per node (unit, domain, set) what is used and free.
void add_plan(const plan::Plan& plan, Metrics& metrics);
/// The summary's numbers, findings by code and severity, the numbers of the tables with the texts
/// of their rows as labels.
void add_document(const Document& document, Metrics& metrics);

/// Safe as text and within double-quoted attributes; invalid UTF-8 becomes U+FFFD, control
/// characters blanks.
std::string html_text(std::string_view text);

// What comes out when a plan is held against a snapshot.

struct PlanCheck {
  /// Do all steps that are left hold, and lead where they should?
  [[nodiscard]] bool holds() const { return problems.empty() && end_drifts.empty(); }

  bool seal_holds = true;
  std::string fingerprint;              ///< of the snapshot that the plan was held against
  std::vector<int> made;                ///< steps that are made already, where that is known
  std::vector<plan::Drift> drifts;      ///< of the summary
  std::vector<plan::Drift> objects;     ///< of the inventory, beyond what the made steps did
  std::vector<plan::Drift> end_drifts;  ///< how today's plan ends elsewhere, where one is made
  std::vector<plan::StepProblem> problems;
  std::vector<plan::Weakest> weakest;
  /// The steps in `made` that copy DRBD disks, if the snapshot cannot show that they are in sync.
  std::vector<int> sync_unknown{};
};

/// A sentence without a full stop that explains PlanCheck::sync_unknown.
std::string sync_unknown_text(const std::vector<int>& steps);

/// The plan held against the one that its planner makes today.
PlanCheck check_against(const plan::Plan& planned, const plan::Plan& today);

/// The result of a check for an HTML page, which check_summary() heads.
Document check_document(const plan::Plan& plan, const PlanCheck& check);
/// "4 of 15 steps are done (steps 1, 2, 3, 4), 11 hold."
std::string check_summary(const plan::Plan& plan, const PlanCheck& check);
/// "step 3 (migrate instance web1): ...", one line each.
std::string problems_to_text(const plan::Plan& plan,
                             const std::vector<plan::StepProblem>& problems);

// What differs between two plans or two snapshots.

/// The plans are those of the diff; two empty ones where it is of snapshots.
std::string diff_to_text(const plan::Diff& diff, const plan::Plan& first, const plan::Plan& second);
/// {"kind": "report", "format": "ballast-diff", ...}; data/diff.schema.json states it.
std::string diff_to_json(const plan::Diff& diff, const plan::Plan& first, const plan::Plan& second);
/// The same for an HTML page, which diff_summary() heads.
Document diff_document(const plan::Diff& diff, const plan::Plan& first, const plan::Plan& second);
/// The difference in one line, without a period.
std::string diff_summary(const plan::Diff& diff);

// How the keys of a document read.

/// A key in words, for people: "nodes_not_n1_happy" -> "nodes not N+1 happy". Sizes go without
/// their unit, which is_of_bytes() tells.
std::string key_words(std::string_view key);
bool is_of_bytes(std::string_view key);

}  // namespace ballast::report
