// SPDX-License-Identifier: BSD-2-Clause
// Plans several edits in a row.
//
// Nothing here models a database. A stage is an ordinary question, whose inputs are the files that
// --write-state would write after the stage before it. So a procedure has the same verdicts as its
// stages have when a user plans them one after the other.
//
// Three things are built in the same way, and each plans exactly what it prints or writes: the
// fixes of a block (fixes.hpp), the route to a rejected edit (route.hpp), and the files of --stages
// (stage_files.hpp).
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "operators/engine/engine.hpp"

namespace ballast::engine {

using operators::StageEdit;

/// A stage has this option if its assignments alone do not repeat its edit. The value is the
/// manifest_digest(), or true if the API server has rewritten the manifests. In a plan without
/// stages, it is true if the assignments were made on top of manifests.
inline constexpr const char* kFromManifests = "from_manifests";

/// Both arguments of a planner.
struct Query {
  InputSet inputs;
  Request request;

  /// Replaces the assignments of the request, and the manifests if the edit has any.
  [[nodiscard]] Query with_edit(const StageEdit& edit) const;
  /// Adds the fix to the edit.
  [[nodiscard]] Query with_fix(const Proposal& proposal) const;
  /// Also drops the desired state that the inputs have.
  [[nodiscard]] Query without_edit() const;
  [[nodiscard]] Query as_trial(bool wants_state = false) const;
  /// Asks about the state of the response, without an edit.
  [[nodiscard]] Query after(const Response& response) const;
};

struct PlannedStage {
  plan::Plan plan;
  EditFacts edit{};
  Proposal prerequisite{};  ///< the fix that a stage of a route needs
};

/// Answers for one stage, and tries no fix.
using Planner = std::function<Answer(const Query&)>;

/// Answers the question with its fixes, and then each later stage of the inputs until one is
/// blocked.
Answer answer_stages(const Query& query, const Planner& planner);

/// The plan of the stages. `count` includes those that a block has kept from being planned.
plan::Plan procedure_of(std::span<const PlannedStage> stages, std::size_t count);

/// Says in which stage, counted from 0, the errors are.
std::unexpected<std::vector<Diagnostic>> errors_in_stage(std::size_t index,
                                                         std::vector<Diagnostic> errors);

/// Identifies the manifests, whatever their file names, comments, layout and free text are.
std::string manifest_digest(const operators::Sources& manifests);
/// Whether a saved plan's digest is that of these manifests.
bool has_digest(const operators::Sources& manifests, const std::string& digest);

/// Whether the steps wait until the cluster is resumed, so that they run together with later edits.
bool is_postponed(const plan::Plan& stage);

}  // namespace ballast::engine
