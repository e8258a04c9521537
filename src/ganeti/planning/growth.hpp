// SPDX-License-Identifier: BSD-2-Clause
// Whether an instance can get more memory, vCPUs or disk space, and which moves make room for that.
// The moves are those of the instances as they are. Each state that the search reaches is then
// judged with the larger instance on the nodes that it has there.
#pragma once

#include <string>

#include "core/result.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/planning/work_budget.hpp"

namespace ballast::ganeti {

struct RoomToGrow {
  BalanceResult plan;  ///< no steps: it can grow where it is
  State grown;         ///< after the steps and the growth
};

/// `grown` is `cluster` with a larger instance `id`. Afterwards, no resource that it takes more of
/// exceeds a limit on its nodes, and no further node fails N+1. An error says what is in the way.
Result<RoomToGrow> make_room_to_grow(const Cluster& cluster, const Cluster& grown, InstanceId id,
                                     const State& start, const Part& part,
                                     const BalanceOptions& options, WorkBudget& budget);

}  // namespace ballast::ganeti
