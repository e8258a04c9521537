// SPDX-License-Identifier: BSD-2-Clause
// `kubectl ballast roll`: one plan for all clusters.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "ballast/operators/cli/settings.hpp"
#include "kubectl/options.hpp"
#include "kubectl/surroundings.hpp"
#include "operators/judge/waves.hpp"

namespace ballast::kubectl {

/// Reads the flags for the whole plan, as opposed to those for one planner.
Result<operators::CommonSettings> pool_settings(const Options& options);

/// `complete` reads the rest of a capture, such as the status of its database.
Result<operators::Pool> read_pool(const Options& options, std::vector<Capture>& captures,
                                  const Surroundings& surroundings,
                                  const std::function<Status(Capture&)>& complete,
                                  const std::string& temporary);

/// Prints the plan, or answers the question of a script. Not every question needs `read`.
Result<int> run_roll(const Options& options, const std::function<Result<operators::Pool>()>& read,
                     Client& client, cli::Streams& streams);

}  // namespace ballast::kubectl
