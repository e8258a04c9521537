// SPDX-License-Identifier: BSD-2-Clause
// Translates the TiDB model into the input of the scheduling model in kube/.
#pragma once

#include <string>

#include "ballast/kube/scheduling_state.hpp"
#include "ballast/tidb/model/live.hpp"

namespace ballast::tidb {

/// The nodes, the volumes, the claims, and the pods that do not belong to the cluster.
kube::SchedulingState scheduling_state(const Live& live, const std::string& name_space);

kube::PodRules pod_rules(const Placement& placement);

/// A pod of the set with its claims, but without the operator's labels.
kube::PodRules pod_rules(const SetSpec& set, const std::string& name_space, const std::string& pod);

}  // namespace ballast::tidb
