// SPDX-License-Identifier: BSD-2-Clause
// The explanations of requests that move instances.
#pragma once

#include <optional>

#include "ganeti/allocate/evacuate.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/explain/explain.hpp"
#include "ganeti/planning/make_room.hpp"

namespace ballast::ganeti::alloc {

// The parts of request explanations, each on the scope as it is when an instance's turn comes.

/// The verdict on every candidate. `budget` pays only for naming the instances that global N+1
/// would leave without a node.
std::vector<CandidateVerdict> judge_new(const ScopedCluster& scope, const AllocateRequest& request,
                                        const AllocatorOptions& options, bool is_dedicated,
                                        WorkBudget& budget);

/// The same with the smallest change, but without the search for room.
AllocationExplanation explain_new(const ScopedCluster& scope, const AllocateRequest& request,
                                  const AllocatorOptions& options, bool is_dedicated,
                                  WorkBudget& budget);

/// A secondary for `record`, which has left its primary's lists: what search_pairs() is asked.
AllocationExplanation explain_mirror(const ScopedCluster& scope, const Record& record,
                                     const Candidates& candidates, const AllocatorOptions& options,
                                     WorkBudget& budget);

/// Looks for moves of existing instances that make room, where moves can help at all. `room` gives
/// the limits of the search and the allocator's options.
void look_for_room(const ScopedCluster& scope, const AllocateRequest& request,
                   const MakeRoomOptions& room, WorkBudget& budget,
                   AllocationExplanation& explanation);

/// The moves, options and sizes with which it would fit, if it fits on no candidate.
void look_for_ways(const ScopedCluster& scope, const AllocateRequest& request,
                   const MakeRoomOptions& room, WorkBudget& budget,
                   AllocationExplanation& explanation);

/// A scope as a cluster: instances that the run has placed stand at its end.
struct Scene {
  Cluster cluster;
  State state;
};
Scene scene_of(const ScopedCluster& scope);

/// Every target, or ordered pair of targets, with the rule that the first refused step meets.
AllocationExplanation explain_move(const ScopedCluster& scope, const Record& record,
                                   const Evacuator::Plan& plan);

}  // namespace ballast::ganeti::alloc

namespace ballast::ganeti {

/// A change is offered only where the wanted move passes all rules after it.
std::optional<SingleChange> smallest_change(const Cluster& cluster, const State& state,
                                            const Part& part, const BalanceOptions& options,
                                            const Wish& wish);

}  // namespace ballast::ganeti
