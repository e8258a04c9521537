// SPDX-License-Identifier: BSD-2-Clause
// Directories of inputs that have no index.
#pragma once

#include <string>
#include <vector>

#include "ballast/operators/input/saved_input.hpp"

namespace ballast::operators {

bool is_plain_directory(const std::string& path);

/// Sorts the files of a directory into the lists of paths by their content, except for those in
/// `given`. A JSON or YAML file that is not recognized is an error, because a plan without it could
/// be wrong.
Result<SavedInput> recognize_files(const std::string& directory,
                                   const std::vector<std::string>& given);

}  // namespace ballast::operators
