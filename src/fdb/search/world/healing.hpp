// SPDX-License-Identifier: BSD-2-Clause
// FoundationDB restores lost replicas on the remaining storage servers without the operator.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/fdb/search/world/world.hpp"

namespace ballast::fdb {

/// The gate of the wait after which all replicas exist again.
inline constexpr std::string_view kHealingGate = "healing";

inline bool is_healing_wait(const TraceStep& step) {
  return step.action == Action::Wait && step.gate == kHealingGate;
}

/// Records that `reconciler` waits for the replicas. Returns false, and records nothing, unless the
/// status shows that the database is healing and has the zones and the space to finish.
bool wait_for_healing(World& world, Reconciler reconciler, std::vector<std::string> targets);

}  // namespace ballast::fdb
