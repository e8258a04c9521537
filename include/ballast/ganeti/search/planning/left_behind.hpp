// SPDX-License-Identifier: BSD-2-Clause
// Instances that remain on an offline or drained node.
#pragma once

#include "ballast/ganeti/model/snapshot.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti {

/// Whether its primary or its secondary node is offline or drained.
bool is_left_behind(const Cluster& cluster, const State& state, InstanceId id);

/// Adds the warning LEFT_ON_OFFLINE if it applies. An evacuation reports blocks instead.
void warn_of_staying(const Cluster& cluster, const State& after, const Part& part,
                     plan::Plan& plan);

}  // namespace ballast::ganeti
