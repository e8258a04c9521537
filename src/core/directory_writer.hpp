// SPDX-License-Identifier: BSD-2-Clause
// Changes several files of a directory together, or none of them.
//
// All new files are first written to a hidden directory inside the target. The files that they
// replace are then moved into that directory, and the new ones are moved out of it. If a move
// fails, the earlier moves are reverted. Even a crash never leaves old and new files side by side.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/result.hpp"

namespace ballast {

/// The start of the names of the writer's own entries, which a killed run can leave behind.
inline constexpr std::string_view kWriterPrefix = ".ballast-save-";

struct DirectoryChange {
  /// The name and the text of each new file. The first is the last to go and the first to appear,
  /// so an index belongs there. A name can be SUBDIRECTORY/FILE.
  std::vector<std::pair<std::string, std::string>> files{};
  std::vector<std::string> removed{};
  std::map<std::string, std::string> renamed{};  ///< the new name by the old one
};

/// Creates the directory if necessary, but nothing above it. Only the owner can read new files and
/// directories, and a replaced file keeps its mode. `decide` looks at the directory while other
/// writers wait, so the change still fits when it is made.
Status change_directory(const std::string& directory,
                        const std::function<Result<DirectoryChange>()>& decide);

}  // namespace ballast
