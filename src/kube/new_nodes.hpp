// SPDX-License-Identifier: BSD-2-Clause
// Nodes that do not exist yet, with which a planner finds out how many a change needs.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "kube/scheduling_state.hpp"

namespace ballast::kube {

inline constexpr const char* kZoneLabel = "topology.kubernetes.io/zone";
inline constexpr const char* kHostLabel = "kubernetes.io/hostname";

/// The availability zone in the labels of a node; empty if it has none.
std::string availability_zone(const Labels& labels);

/// The empty name stands for nodes without a zone.
using NodesByZone = std::map<std::string, std::int64_t>;

/// Empty copies of `model`, each with copies of its statically provisioned local volumes.
SchedulingState nodes_like(const Machine& model, const SchedulingState& state,
                           const NodesByZone& counts);

/// "3 nodes like node-1 (2 in east, 1 in west)".
std::string new_nodes_text(const Machine& model, const NodesByZone& counts);

}  // namespace ballast::kube
