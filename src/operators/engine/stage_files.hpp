// SPDX-License-Identifier: BSD-2-Clause
// The manifests that --stages writes.
#pragma once

#include <optional>
#include <vector>

#include "operators/engine/procedure.hpp"

namespace ballast::engine {

/// An object or a List without its status, and without what the API server or a controller has
/// added.
doc::Tree committed_manifest(doc::Tree object);

/// One file for each stage, with all objects of the database. Empty if a stage is rejected.
operators::StateFiles manifest_files(const std::vector<PlannedStage>& stages);

/// Adds the companions of the edit to each file.
operators::StateFiles with_companions(operators::StateFiles files, const EditFacts& edit);

struct StageChoice {
  operators::StateFiles files;
  std::optional<plan::Route> route{};  ///< that the files follow instead of the user's edit
  Proposal premise{};                  ///< the new nodes and the replacement that the files rely on
};

/// Sets Response::stages to the first choice whose files are accepted when they are planned one
/// after the other. If there is none, the response gets a warning instead.
void choose_stage_files(const Query& query, const std::vector<StageChoice>& choices,
                        const Planner& planner, Response& response);

}  // namespace ballast::engine
