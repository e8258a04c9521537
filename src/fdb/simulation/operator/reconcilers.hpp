// SPDX-License-Identifier: BSD-2-Clause
// This directory simulates the reconcilers of the FoundationDB operator. ../reconcilers.hpp
// declares them, and this header has what those that exclude and remove groups share.
#pragma once

#include <vector>

#include "fdb/simulation/space.hpp"
#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

inline constexpr Reconciler kRemover = Reconciler::RemoveProcessGroups;

/// The database rejects an exclusion that leaves less of the disks free.
inline constexpr double kLeastFreeShare = 0.1;

/// Records in an exclusion how much space it leaves.
inline void record_margin(const SpaceCheck& space, TraceStep& step) {
  step.checks = space.numbers;
  step.free_share = space.ratio_b;
  step.total_share = space.total_share;
  step.free_bytes = static_cast<std::int64_t>(space.room * space.ratio_b);
  step.free_bytes_required = static_cast<std::int64_t>(space.room * kLeastFreeShare);
}

struct Removals {
  std::vector<Member*> to_verify;
  std::vector<Member*> ready;        ///< excluded, may be removed
  std::vector<Member*> terminating;  ///< excluded, their resources vanish or have vanished
  std::vector<Member*> waiting;      ///< exclusion not complete
};

inline bool is_terminating(const Member& group) {
  return group.conditions.has(Condition::ResourcesTerminating);
}

/// Marked groups by their own notes. The operator trusts these only for groups that report.
Removals collect_removals(World& world);

/// Sorts `to_verify` into those that are done and those that are not; the database is asked again
/// for those that nobody sees. False where the pass ends.
bool verify_exclusions(World& world, Removals& work);

}  // namespace ballast::fdb
