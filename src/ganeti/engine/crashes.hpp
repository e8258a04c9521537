// SPDX-License-Identifier: BSD-2-Clause
// Whether a plan begins with the recovery from a crash.
#pragma once

#include <span>

#include "ganeti/engine/engine.hpp"

namespace ballast::ganeti {

bool has_crashed_node(const Cluster& cluster, const Part& part);

/// Clears Node::has_crashed, so that the searches treat these nodes like other offline nodes.
void remove_crash_marks(Cluster& cluster);

/// Takes a snapshot whose crashed nodes are marked, and removes the marks unless the plan begins
/// with a recovery. The greedy plan does so only if it would otherwise start fewer instances before
/// its first copy. If not, it stays the plan of htools.
void decide_recovery(Snapshot& snapshot, const Part& part, const MoveRequest& request);
/// The same for each of several groups. The nodes of all other groups lose their marks.
void decide_recovery(Snapshot& snapshot, std::span<const Part> parts, const MoveRequest& request);

}  // namespace ballast::ganeti
