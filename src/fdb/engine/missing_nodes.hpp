// SPDX-License-Identifier: BSD-2-Clause
// How many nodes an edit lacks, and in which availability zones. The new nodes are empty copies of
// a given one.
#pragma once

#include <optional>

#include "fdb/engine/questions.hpp"

namespace ballast::fdb {

/// The fewest nodes with which the pods of the class of `pending` start. `end` is the world in
/// which that pod has found no node. None if no number of nodes helps.
std::optional<engine::Proposal> nodes_for_pods(const LoadedCluster& cluster, const World& end,
                                               const Member& pending);

/// The nodes that the availability zones lack as data halls, each of which needs three hosts for
/// its coordinators. The proposal is empty if none is missing, or if the nodes are not known.
engine::Proposal nodes_for_halls(const World& world);

}  // namespace ballast::fdb
