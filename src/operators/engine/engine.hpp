// SPDX-License-Identifier: BSD-2-Clause
// A database planner is one function:
//
//     answer(inputs, request, options) -> a judged Response, or what is wrong with the question
//
// fdb/engine and tidb/engine each define it. It reads no file, clock or variable, and prints
// nothing. The programs, the kubectl plugin, hplan and the library only collect its arguments and
// render its result, so they cannot disagree.
//
// A caller never amends a plan. Whatever it knows besides the inputs goes into the Request: the
// saved plan that it checks, or the rest of a pull request. A database only simulates a question,
// and judged_answer() adds these facts in the same way for both.
//
// Questions compose. A Response can hold the files of the next state, which are a complete input
// for another question, and copies of an InputSet share their parsed documents. Procedures, routes
// and fixes are built from such questions; see procedure.hpp.
//
// Two results concern several databases, and start from their Responses: answer_roll() and
// share_capacity().
#pragma once

#include "ballast/plan.hpp"
#include "operators/engine/edit.hpp"
#include "operators/engine/goal.hpp"
#include "operators/engine/health.hpp"
#include "operators/engine/work_budget.hpp"
#include "operators/input/sources.hpp"
#include "operators/judge/waves.hpp"
#include "operators/plan/mode.hpp"
#include "operators/state/writer.hpp"
#include "report/check_output.hpp"
#include "report/formats.hpp"
#include <any>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace ballast::engine {

using operators::Diagnostic;
using operators::Goal;
using operators::InputSet;

/// Asks for the way to the desired state.
struct Edit {};

struct Drain {
  std::vector<std::string> nodes{};
  std::vector<std::string> zones{};
  bool is_temporary = false;  ///< a drain of TiDB always is
};

/// Asks for the way back from the end of an edit or a drain.
struct Undo {
  std::optional<Drain> drain{};
};

struct Roll {
  std::vector<std::string> nodes{};  ///< empty for all that the selector leaves
  std::string selector{};
  std::optional<std::int64_t> max_nodes{};
  std::optional<std::int64_t> node_minutes{};
};

/// Asks for the database as a member of a pool, for a roll of several.
struct JoinPool {};

struct Health {
  bool has_progress = false;
};

using Question = std::variant<Edit, Goal, Undo, Drain, Roll, JoinPool, Health>;

/// What a plan may take for healthy without having seen it.
enum class Premise : std::uint8_t { Nothing, WhatIsDenied, WholeCluster };
inline constexpr const char* kPremise = "A-HEALTHY";
inline constexpr const char* kInputTime = "A-INPUT-TIME";
inline constexpr const char* kNoDryRun = "A-NO-DRY-RUN";
inline constexpr const char* kUnusedInput = "W-UNUSED-INPUT";

/// What a comparison of two revisions knows, and the inputs do not show.
struct Comparison {
  std::vector<std::string> edits{};       ///< the fields that differ, even if they cause no step
  std::vector<plan::Warning> findings{};  ///< about the objects on which the cluster depends
  Premise premise = Premise::Nothing;
  /// A block may be accepted, so the plan must also have the dangers behind it.
  bool looks_past_blocks = false;
};

struct Request {
  Question question{};
  operators::Selection selection{};
  std::vector<std::string> peer_sets{};  ///< PATH=VALUE, for each peer
  operators::PlanMode mode{};

  bool wants_state = false;                  ///< only for an edit or a goal
  std::optional<std::int64_t> stop_after{};  ///< the step after which that state is taken
  bool wants_stages = false;                 ///< the manifests to apply
  /// The engine only wants the verdict. If the edit is accepted and has a follow-up, it also wants
  /// the next state.
  bool is_trial = false;
  bool wants_proposals = true;
  std::vector<std::any> effects{};  ///< of the fixes that a trial applies; see Proposal
  /// judged_answer() renews it, and all trials of that question share it.
  std::shared_ptr<WorkBudget> budget = std::make_shared<WorkBudget>();
  bool shows_values = false;  ///< the changes of the plan keep their free text
  Comparison comparison{};
  /// The question was asked before, so an added object may exist and a drained node may be empty.
  bool may_have_begun = false;
  /// The earlier answer. The Response then has what is left of it, and a goal is only confirmed.
  const plan::Plan* saved = nullptr;

  std::string tool{};  ///< if not empty, the plan names this program
  Value options{};     ///< what the plan records besides its assignments; null for nothing at all
  /// Asks the question again, without its assignments. The command of a route starts with
  /// it.
  std::string command{};
  bool command_omits_capture = false;  ///< it also lacks the assignments of the capture

  /// Whether nobody needs more than the plan itself.
  [[nodiscard]] bool discards(const plan::Plan& plan) const {
    return is_trial && report::is_rejected(plan);
  }

  /// Each other placement of the pods costs a plan. All that it can add is an open check, which
  /// does not change the verdict of a trial that already needs review.
  [[nodiscard]] bool needs_placements(const plan::Plan& plan) const {
    return !is_trial || report::shown_level(report::review_of(plan)) < report::Level::Unchecked;
  }

  template <class... Kinds>
  [[nodiscard]] bool asks() const {
    return (std::holds_alternative<Kinds>(question) || ...);
  }
  /// The check of a saved plan also plans an edit, but needs no advice about stages.
  [[nodiscard]] bool asks_new_edit() const { return asks<Edit>() && saved == nullptr; }
};

/// What a database shows besides the common formats of its plan.
struct PlanDetails {
  std::optional<std::string> brief{};
  /// Tables are laid out only when they are printed, because that depends on the terminal.
  std::function<std::string()> below_headline{};
  std::vector<std::string> free_capacity{};  ///< of the nodes at the end
};

/// answer() sets exactly one of `plan`, `health` and `pool`.
struct Response {
  std::optional<plan::Plan> plan{};
  std::optional<operators::HealthReport> health{};
  std::optional<operators::Pool> pool{};

  PlanDetails details{};
  std::optional<report::PlanCheck> check{};  ///< how Request::saved compares with today's plan
  report::StageProgress progress{};          ///< if that is a procedure
  EditFacts edit{};
  std::optional<operators::NextState> state{};
  std::vector<std::string> input_names{};  ///< of all that the state supersedes
  /// A database may propose finer stages for one edit. The engine keeps only those that it has
  /// planned.
  std::optional<operators::StateFiles> stages{};
  std::vector<std::string> file_warnings{};  ///< about unused inputs, and what the output omits
  std::vector<CodedText> notes{};            ///< about how the inputs were read
  std::vector<CodedText> assumptions{};      ///< empty for a plan, which lists its own
};

template <class T>
using OrErrors = std::expected<T, std::vector<Diagnostic>>;
using Answer = OrErrors<Response>;

inline std::unexpected<std::vector<Diagnostic>> rejection(Diagnostic error) {
  return std::unexpected(std::vector{std::move(error)});
}

/// Rejects a question that the database's own responses cannot answer. `object` is the kind of its
/// custom resource.
OrErrors<void> check_answerable(const InputSet& inputs, const Request& request,
                                std::string_view usage_code, std::string_view object);

/// A plan that fails its replay is never returned. Each problem becomes an internal error.
std::unexpected<std::vector<Diagnostic>> broken_plan(const std::vector<std::string>& problems);

/// Loads one database and simulates the question. For a Roll, it returns the pool.
using Simulator = std::function<Answer(const InputSet&, const Request&)>;

/// The assignments that a capture of the plugin has. A plan records them before its own.
Assignments captured_assignments(const InputSet& inputs);

/// One line for each input that has no effect.
std::vector<std::string> unused_warnings(const InputSet& inputs);

/// The part of answer() that is the same for all databases. `usage_code` is the database's own.
Answer judged_answer(InputSet inputs, Request request, std::string_view usage_code,
                     const Simulator& simulate);

/// The request must ask for a Roll.
Result<Response> answer_roll(operators::Pool pool, const Request& request);

struct SharingPlan {
  plan::Plan* plan;
  bool is_reviewed;  ///< false for work that would go on without the change
};

/// Each cluster is planned alone, so two of them may count on the same free capacity. This adds
/// that open check to the plans of one Kubernetes cluster.
void share_capacity(std::span<const SharingPlan> plans, bool are_drains);

// Without Request::now, these two compare the time at which the inputs were collected with the
// clock.

/// The assumption with which a plan states the time of old inputs.
std::optional<CodedText> old_input_assumption(const InputSet& inputs, const Request& request,
                                              std::optional<std::int64_t> collected);

/// The same for a health report, whose verdict is about that time too. If the inputs show no time,
/// that of their files counts, unless they are only manifests.
std::optional<CodedText> old_report_assumption(const InputSet& inputs, const Request& request,
                                               std::optional<std::int64_t> collected,
                                               bool has_status);

}  // namespace ballast::engine
