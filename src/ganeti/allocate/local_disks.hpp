// SPDX-License-Identifier: BSD-2-Clause
// The plain and file instances of a drain. No balancing moves them, because they are down while
// their disks are copied, but they compete with the mirrors for space. So they are packed apart
// from the search. If a search leaves them no room, it runs again with their room as a reserve,
// which restricts its moves and leaves the scores as they are.
#pragma once

#include <functional>
#include <vector>

#include "ganeti/balance/short_way.hpp"

namespace ballast::ganeti {

/// The instances whose only disks are on a node that is drained but still runs. Without storage
/// units, the space for file instances is not known, and they are left out.
std::vector<InstanceId> non_redundant_to_drain(const Cluster& cluster, const State& state,
                                               const Part& part);

/// Moves for as many of them as fit together, with as few broken soft limits as the search finds.
/// Each `variant` prefers other nodes.
MoveSequence non_redundant_moves(const Cluster& cluster, const State& state, const Part& part,
                                 std::size_t variant = 0);

/// Calls `search` until its plan leaves room for these instances. `keep` is called after each
/// search whose plan is the best so far, with the state after that plan.
void search_leaving_room(const Cluster& cluster, const State& start, const Part& part,
                         const std::function<State(const Cluster&, const State&)>& search,
                         const std::function<void(State)>& keep);

/// Whether the options let a plan move this one of them.
bool may_move_local_disks(const Instance& instance, const BalanceOptions& options);

/// Appends their moves to the plan, as far as the options and `fits` allow.
void append_non_redundant_moves(
    const Cluster& cluster, const Part& part, const BalanceOptions& options, BalanceResult& plan,
    const std::function<bool(const std::vector<BalanceStep>&)>& fits = {});

}  // namespace ballast::ganeti
