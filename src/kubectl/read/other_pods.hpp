// SPDX-License-Identifier: BSD-2-Clause
// The drain of nodes that no planner judges, because they run no pod of a database.
#pragma once

#include <optional>
#include <vector>

#include "kubectl/options.hpp"
#include "kubectl/overview.hpp"
#include "kubectl/read/surroundings.hpp"

namespace ballast::kubectl {

/// The row that says why kubectl drain would hang or stop. None if it would not, or if the plan of
/// one of the clusters covers all the nodes.
std::optional<Row> other_pods_row(const Options& options, const Surroundings& surroundings,
                                  const std::vector<Capture>& captures);

}  // namespace ballast::kubectl
