// SPDX-License-Identifier: BSD-2-Clause
// Steps that copy disks from an offline node. Like htools, the search treats a drained node and a
// failed one alike, but only the first can be read.
#pragma once

#include "ballast/ganeti/model/cluster.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti {

/// Adds the danger SOURCE_DOWN for each such node that reports no memory, because it does not
/// respond. For the others that are not known to be drained, it adds the assumption SOURCE_UP.
void check_offline_sources(const Cluster& cluster, plan::Plan& plan);

}  // namespace ballast::ganeti
