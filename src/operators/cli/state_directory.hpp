// SPDX-License-Identifier: BSD-2-Clause
// The directories of --write-state and --stages on disk.
#pragma once

#include <string>
#include <vector>

#include "operators/cli/planner.hpp"
#include "operators/state/writer.hpp"

namespace ballast::operators {

/// Replaces the stages of an earlier run, as replace_state() replaces a state, and returns the
/// warnings to print. Without `stages`, it only removes the earlier ones. Any other numbered
/// manifest in the directory is an error, because it would be applied as a stage.
Result<std::vector<std::string>> replace_stages(const std::string& directory,
                                                const StateFiles& stages);

/// Writes all files of the state or none, and removes those of an older state. Returns the warnings
/// to print, including those of `state`.
///
/// No file of the user is lost. One whose name the state needs is renamed to NAME.orig, and so is
/// an edited file of an older state. As for every output, replacing an input of this run is an
/// error. Other `inputs` in the directory stay there, but reading the directory then skips them.
Result<std::vector<std::string>> replace_state(const std::string& directory, const NextState& state,
                                               const std::vector<std::string>& inputs);

}  // namespace ballast::operators
