// SPDX-License-Identifier: BSD-2-Clause
// The public plan_change() of both databases.
#pragma once

#include <string>
#include <vector>

#include "operators/cli/frontend.hpp"

namespace ballast::operators {

/// The plan that the program prints for `given` followed by `words`.
Result<plan::Plan> library_plan(const Database& database, cli::GivenOptions given,
                                const std::vector<std::string>& words);

/// The fields that the ChangeRequest of each database has, as options.
template <class ChangeRequest>
cli::GivenOptions common_fields(const ChangeRequest& request) {
  cli::GivenOptions given;
  cli::add_values("current", request.current, given);
  cli::add_values("desired", request.desired, given);
  cli::add_values("set", request.set, given);
  cli::add_values("kube", request.kube, given);
  return given;
}

}  // namespace ballast::operators
