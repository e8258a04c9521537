// SPDX-License-Identifier: BSD-2-Clause
// Steps that start from an offline node. Like htools, the search treats a drained node and a failed
// one alike, but only the first still runs its instances and can be read.
#pragma once

#include "ballast/ganeti/model/cluster.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti {

/// A node that reports no memory is down. This adds the warning NODE_DOWN if steps move its
/// instances, and the danger SOURCE_DOWN if they copy disks from it. Copying from another offline
/// node that is not known to be drained adds the assumption SOURCE_UP.
void check_offline_sources(const Cluster& cluster, plan::Plan& plan);

}  // namespace ballast::ganeti
