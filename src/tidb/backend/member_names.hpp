// SPDX-License-Identifier: BSD-2-Clause
// PD's names for members and stores are not always the names of their pods.
#pragma once

#include <string>

#include "ballast/tidb/model/live.hpp"

namespace ballast::tidb {

/// Operator v2 names a member after its instance, GROUP-SUFFIX, which runs in the pod
/// GROUP-COMPONENT-SUFFIX. Any other name is returned as it is.
std::string pod_of_instance(const LiveSet& group, const std::string& instance);

/// Renames each member, and the leader, to its pod. With clusterDomain or acrossK8s, PD knows
/// members by their host names. A member or store in another namespace or Kubernetes cluster keeps
/// its host name and becomes a peer, even if one of our pods has the same name.
void match_to_pods(const ClusterSpec& spec, Live& live);

}  // namespace ballast::tidb
