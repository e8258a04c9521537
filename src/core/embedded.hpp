// SPDX-License-Identifier: BSD-2-Clause
// Tables and scripts that are compiled into the programs. Each set has an object of its own, so an
// edit recompiles no code. src/CMakeLists.txt lists the files and the library of each set.
#pragma once

#include <cstdlib>
#include <span>
#include <string_view>

namespace ballast::embedded {

struct File {
  std::string_view name;  ///< without the directory
  std::string_view text;
};

using Files = std::span<const File>;

extern const Files kCodeTables;
extern const Files kReportFiles;
extern const Files kRollScript;  ///< in the order of the printed script
extern const Files kOperatorFiles;
extern const Files kSettingTables;

/// The set must have a file of this name.
inline std::string_view content(Files files, std::string_view name) {
  for (const File& file : files) {
    if (file.name == name) return file.text;
  }
  std::abort();
}

}  // namespace ballast::embedded
