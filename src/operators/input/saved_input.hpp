// SPDX-License-Identifier: BSD-2-Clause
// Directories of inputs, with or without an index.
#pragma once

#include <string>
#include <vector>

#include "ballast/operators/input/saved_input.hpp"

namespace ballast::operators {

using FileList = std::vector<std::string> SavedInput::*;

bool is_plain_directory(const std::string& path);

/// Without an index, this sorts the files into the lists of paths by their content, except for
/// those in `given`. A JSON or YAML file that is not recognized is an error, because a plan without
/// it could be wrong.
Result<SavedInput> read_directory(const std::string& directory,
                                  const std::vector<std::string>& given);

/// The assumption that names all other entries of the directory, if it has any.
std::vector<Remark> skipped_files(const std::string& directory,
                                  const std::vector<std::string>& used);

}  // namespace ballast::operators
