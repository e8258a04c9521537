// SPDX-License-Identifier: BSD-2-Clause
// Whether a plan begins with the recovery from a crash.
#pragma once

#include "ganeti/engine/engine.hpp"

namespace ballast::ganeti {

/// Clears Node::has_crashed, so that the searches treat these nodes like other offline nodes.
void remove_crash_marks(Cluster& cluster);

/// Takes a snapshot whose crashed nodes are marked, and removes the marks unless the plan begins
/// with a recovery. The greedy plan does so only if it would otherwise start fewer instances before
/// its first copy. If not, it stays the plan of htools.
void decide_recovery(Snapshot& snapshot, const Part& part, const MoveRequest& request);

}  // namespace ballast::ganeti
