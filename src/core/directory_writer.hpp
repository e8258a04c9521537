// SPDX-License-Identifier: BSD-2-Clause
// Changes several files of a directory together, or none of them.
//
// All new files are first written to a hidden directory inside the target. The files that they
// replace are then moved into that directory, and the new ones are moved out of it. If a move
// fails, the earlier moves are reverted. Even a crash never leaves old and new files side by side.
#pragma once

#include <cstdint>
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

enum class Readers : std::uint8_t {
  Default,  ///< a replaced file keeps its permissions, and the umask decides for a new one
  Owner,    ///< for files that may hold secrets
};

struct DirectoryChange {
  /// The name and the text of each new file. The first is the last to go and the first to appear,
  /// so an index belongs there.
  std::vector<std::pair<std::string, std::string>> files{};
  std::vector<std::string> removed{};
  std::map<std::string, std::string> renamed{};  ///< the new name by the old one
};

/// Creates the directory if necessary. `decide` looks at its content while other writers wait, so
/// the change still fits when it is made.
Status change_directory(const std::string& directory, Readers readers,
                        const std::function<Result<DirectoryChange>()>& decide);

}  // namespace ballast
