// SPDX-License-Identifier: BSD-2-Clause
// The volumes of a set and of its pods, and which of them operator v1 replaces.
#pragma once

#include <vector>

#include "tidb/model/live.hpp"

namespace ballast::tidb {

// The annotations in which both operators record their changes to a PVC's volume.
inline constexpr const char* kModifiedClass = "status.tidb.pingcap.com/storage-class";
inline constexpr const char* kModifiedTime = "status.tidb.pingcap.com/last-transition-timestamp";

/// The empty name stands for the default class. Null if the inputs lack the class.
const VolumeClass* find_class(const Live& live, const std::string& name);

/// The PVC templates, with their own names.
std::vector<kube::ClaimRequest> claim_templates_of(const SetSpec& set);

/// The PVCs of the pod under the names of their templates, which stand in for unlisted PVCs.
std::vector<kube::ClaimRequest> pod_volumes(const Live& live, const LiveSet& set,
                                            const LivePod& pod);

/// Names and sizes must be equal. Any class will do if the spec names none.
bool are_desired_volumes(const std::vector<kube::ClaimRequest>& volumes, const SetSpec& spec);

/// Whether the set is large enough for a replacement. Otherwise its volumes are modified in place.
bool can_replace_volumes(const LiveSet& set, std::int64_t desired_replicas);

/// Whether a difference in the volumes of the set starts a replacement.
inline bool uses_replacement(const LiveSet& set, const SetSpec& spec) {
  return spec.may_replace_volumes && can_replace_volumes(set, spec.replicas);
}

/// Whether the operator recreates the StatefulSet for a replacement.
bool has_outdated_templates(const LiveSet& set, const SetSpec& spec);
/// Whether the operator replaces the volumes of the pod.
bool has_outdated_volumes(const Live& live, const LiveSet& set, const LivePod& pod,
                          const SetSpec& spec);
/// Whether either of the two holds for anything in the set.
bool is_replacement_due(const Live& live, const LiveSet& set, const SetSpec& spec);

}  // namespace ballast::tidb
