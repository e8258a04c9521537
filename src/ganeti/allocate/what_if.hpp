// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/ganeti/allocate/what_if.hpp"

namespace ballast::ganeti {

/// nodes_down_together() with another limit of work, in the unit of FailureSteps::work(). The
/// groups share it by their size.
std::vector<DownTogether> nodes_down_together_within(const Cluster& cluster, const State& state,
                                                     std::size_t most_tries,
                                                     std::int64_t most_work);

}  // namespace ballast::ganeti
