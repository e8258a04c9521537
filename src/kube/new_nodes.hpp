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

/// Copies of `model` that run only its DaemonSet pods, each with copies of its statically
/// provisioned local volumes.
SchedulingState nodes_like(const Machine& model, const SchedulingState& state,
                           const NodesByZone& counts);

/// "3 nodes like node-1 (2 in east, 1 in west)".
std::string new_nodes_text(const Machine& model, const NodesByZone& counts);

/// Counts the requests of the DaemonSet pods on the node named `model` as used on a new node.
void reserve_daemon_pods(Machine& node, const std::string& model, const SchedulingState& state);

/// Raises the allocatable amounts of a node until these requests fit beside the DaemonSet pods that
/// a copy of `model` would get. Returns whether they have changed.
bool enlarge_to_fit(Machine& node, const std::string& model, const SchedulingState& state,
                    std::int64_t cpu_milli, std::int64_t memory_bytes);

/// "24 allocatable cpu, 48Gi allocatable memory". A machine must be larger than that, because the
/// kubelet reserves a part of it. Empty if the node has neither amount.
std::string allocatable_text(const Machine& node);

}  // namespace ballast::kube
