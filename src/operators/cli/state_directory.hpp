// SPDX-License-Identifier: BSD-2-Clause
// The directories of --write-state and --stages on disk.
#pragma once

#include <string>
#include <vector>

#include "operators/cli/planner.hpp"
#include "operators/state/writer.hpp"

namespace ballast::operators {

/// Makes the folder itself, nothing above it: a path that was mistyped must not grow a tree.
Status write_folder(const std::string& folder, const StateFiles& files);

/// Writes all files of the state or none, and removes those of an older state. Returns the warnings
/// to print, including those of `state`.
///
/// No file of the user is lost. One whose name the state needs is renamed to NAME.orig, and so is
/// an edited file of an older state. As for every output, replacing an input of this run is an
/// error. Other `inputs` in the directory stay there, but reading the directory then skips them.
Result<std::vector<std::string>> replace_state(const std::string& directory, const NextState& state,
                                               const std::vector<std::string>& inputs);

}  // namespace ballast::operators
