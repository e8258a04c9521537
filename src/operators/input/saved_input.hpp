// SPDX-License-Identifier: BSD-2-Clause
// The directory that `kubectl ballast --save DIR` writes. kubectl-ballast(1) describes its files.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace ballast::operators {

/// The file that lists the others. Files that it does not list are ignored.
inline constexpr std::string_view kSavedIndex = "index.json";

/// Each list holds the paths for the planners' option of the same name, and may be empty.
struct SavedInput {
  std::string kind;  ///< "FoundationDBCluster", "TidbCluster", or "Cluster" for TiDB Operator v2
  std::string name;
  std::string name_space;
  std::optional<std::int64_t> now;   ///< when the cluster was read, in seconds since the epoch
  std::vector<std::string> current;  ///< empty if the cluster does not exist yet
  std::vector<std::string> desired;
  std::vector<std::string> sets;  ///< --set assignments, not paths
  std::vector<std::string> kube;
  std::vector<std::string> nodes;
  std::vector<std::string> volumes;
  std::vector<std::string> status;
  std::vector<std::string> pd;
  /// What could not be read, and what the plan assumes instead.
  std::vector<CodedText> assumptions;
  std::vector<std::string> applied_sets{};  ///< --set assignments that `desired` already has
};

/// Whether `path` is a directory, and so must be read with read_saved_input.
bool is_saved_input(const std::string& path);

/// Reads the index. The paths in the result start with `directory`.
Result<SavedInput> read_saved_input(const std::string& directory);

/// The text of the index. The paths in `input` must be plain file names.
std::string saved_index(const SavedInput& input);

}  // namespace ballast::operators
