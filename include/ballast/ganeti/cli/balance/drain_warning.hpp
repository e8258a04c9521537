// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/ganeti/cli/options/output.hpp"
#include "ballast/ganeti/cli/options/settings.hpp"
#include "ballast/ganeti/model/cluster.hpp"

namespace ballast::ganeti::cli {

/// Writes one line to standard error for each node that is being drained (by -O, by -E or in
/// Ganeti) and still has instances in the state `after` the plan.
void warn_of_unfinished_drain(const Cluster& cluster, const State& after, const Part& part,
                              const Settings& settings, Output& output);

}  // namespace ballast::ganeti::cli
