// SPDX-License-Identifier: BSD-2-Clause
// This directory plans `kubectl ballast roll`, and answers the questions of its script. This header
// makes the one plan for all clusters.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "kubectl/options.hpp"
#include "kubectl/read/surroundings.hpp"
#include "operators/judge/waves.hpp"

namespace ballast::kubectl {

/// `complete` reads the rest of a capture, such as the status of its database.
Result<operators::Pool> read_pool(const Options& options, std::vector<Capture>& captures,
                                  const Surroundings& surroundings,
                                  const std::function<Status(Capture&)>& complete);

/// Prints the plan, or answers the question of a script. Not every question needs `read`.
Result<int> run_roll(const Options& options, const std::function<Result<operators::Pool>()>& read,
                     Client& client, cli::Streams& streams);

}  // namespace ballast::kubectl
