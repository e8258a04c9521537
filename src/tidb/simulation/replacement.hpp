// SPDX-License-Identifier: BSD-2-Clause
// The replacement of PD members and stores by hand, as maintain-a-kubernetes-node.md describes it
// in the manuals of both operators. PlanOptions::by_hand asks for it.
//
// Under operator v1, the user takes a pod out of the database and deletes it with its PVCs, and the
// StatefulSet recreates it. These are the steps of VolumeReplacer, with the user in the operator's
// role. The new store has the address of the old one, so it cannot start before that one is
// Tombstone. If the other stores cannot take the data meanwhile, the set is scaled out for a while.
//
// Under operator v2, the user deletes the instance, and its group creates another one at once.
//
// The pods are those of drained nodes, or the PD members that cannot follow an edit. The state
// shows how far each has come, so the same simulation plans the rest of a replacement that runs.
#pragma once

#include <string>

#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// The reason of the steps that add and remove the pods of a temporary scale-out.
inline constexpr const char* kSpareReplica = "SPARE_REPLICA";

/// A replacement that stops halfway is worse than none, so a blocked outcome has no steps.
Outcome plan_replacement(const Input& input);

/// What `htidb plan --permanent` does to the input of each stage.
void allow_member_replacement(Input& input);
/// For such an input, whether a PD member cannot follow the edit, or its successor has yet to join.
/// If not, the operator needs no help.
bool needs_new_members(const Input& input);

/// The node that has the data of the pod, even if the pod is Pending. Empty if it is not known.
std::string home_node(const Live& live, const LiveSet& set, const LivePod& pod);

/// Empty unless the pod has a local volume.
std::string node_of_volumes(const Live& live, const LiveSet& set, const LivePod& pod);

}  // namespace ballast::tidb
