// SPDX-License-Identifier: BSD-2-Clause
// Room for an instance that does not exist yet: the fewest moves after which the allocator finds a
// place for it, and among these the smallest.
#pragma once

#include "ganeti/allocate/allocator.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/planning/work_budget.hpp"

namespace ballast::ganeti {

struct MakeRoomOptions {
  std::size_t most_moves = 5;
  AllocatorOptions how;  ///< how the allocator is asked
  /// Nodes that instances are moved off although the wanted one fits there: global N+1.
  std::vector<NodeId> also_from;
  bool takes_first = false;    ///< any way will do, so none is improved
  std::int64_t test_work = 0;  ///< what the allocator's global N+1 test of one candidate costs
};

struct MakeRoomResult {
  bool is_found = false;      ///< the allocator accepts the instance after the steps
  BalanceResult plan;         ///< no steps: it fits as things are, or nothing was found
  std::vector<NodeId> nodes;  ///< where the allocator would put it: primary, then secondary if any
};

/// The disks of the instance that `question` is about have resolved units where storage counts.
/// Moves keep all rules that `options` leave in force. The most promising sequences are kept from
/// move to move, then short_way() looks for a shorter or smaller one within its usual work: none
/// found does not prove that there is none. Smaller: fewer MiB to copy, then less memory moved.
/// Each stage gets only a part of `budget`, so a small one narrows the search. Deterministic.
MakeRoomResult make_room(const Cluster& cluster, const State& state, const Part& part,
                         const BalanceOptions& options, const AllocateRequest& question,
                         const MakeRoomOptions& room, WorkBudget& budget);

}  // namespace ballast::ganeti
