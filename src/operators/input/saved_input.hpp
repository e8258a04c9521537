// SPDX-License-Identifier: BSD-2-Clause
// Directories of inputs, with or without an index.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "ballast/operators/input/saved_input.hpp"
#include "operators/input/state_record.hpp"

namespace ballast::operators {

using FileList = std::vector<std::string> SavedInput::*;

bool is_plain_directory(const std::string& path);

/// Whether it is a custom resource that describes a database.
bool is_cluster_object(const doc::Tree& object);

/// Empty unless `directory` holds a state with a listing.
StateListing read_state_listing(const std::string& directory);

/// Whether the file has the layout of a custom resource that htidb or hfdb has written.
bool is_tidb_state(const std::filesystem::path& file);
bool is_fdb_state(const std::filesystem::path& file);

/// Without an index, this sorts the files into the lists of paths by their content, except for
/// those in `given`. A JSON or YAML file that is not recognized is an error, because a plan without
/// it could be wrong.
Result<SavedInput> read_directory(const std::string& directory,
                                  const std::vector<std::string>& given);

/// The assumption that names all other entries of the directory, if it has any.
std::vector<Remark> skipped_files(const std::string& directory,
                                  const std::vector<std::string>& used);

}  // namespace ballast::operators
