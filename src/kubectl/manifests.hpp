// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ballast/core/remark.hpp"
#include "client.hpp"
#include "options.hpp"

namespace ballast::kubectl {

struct Manifest {
  doc::Tree object;
  /// As the user wrote it. kubectl reads YAML 1.1, so a reprinted document could mean something
  /// else.
  std::string text;
  std::vector<Remark> assumptions;
  std::string name_space{};             ///< where it will be applied; empty: in that of the context
  std::optional<doc::Tree> previous{};  ///< the same object in the file of --previous
};

/// The objects of -f or -k that have a planner. The others, including Secrets, are dropped here and
/// never sent to the server.
Result<std::vector<Manifest>> read_manifests(const Options& options, Client& client);

}  // namespace ballast::kubectl
