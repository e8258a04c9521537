// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <vector>

#include "ballast/ganeti/model/cluster.hpp"

namespace ballast::ganeti {

/// Why balancing never considers the instance, as clauses. It is empty if there is no such reason.
std::vector<std::string> standing_obstacles(const Cluster& cluster, const Placement& placement,
                                            const Instance& instance);

}  // namespace ballast::ganeti
