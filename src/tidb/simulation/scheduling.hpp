// SPDX-License-Identifier: BSD-2-Clause
// Translates the TiDB model into the input of the scheduling model in kube/.
#pragma once

#include <map>
#include <string>

#include "ballast/tidb/simulation/scheduling.hpp"
#include "kube/relocation.hpp"

namespace ballast::tidb {

/// The nodes, the volumes, the claims, and the pods that do not belong to the cluster.
kube::SchedulingState scheduling_state(const Live& live, const std::string& name_space);

/// The labels of a new pod of the set, including those that the operator adds.
kube::Labels pod_labels(const Input& input, const SetSpec& set);

/// The pods that have a node, by name, as the templates of the running sets would recreate them.
std::map<std::string, kube::RecreatedPod> recreated_pods(const Input& input);

/// A pod of the set with its claims, but without the operator's labels.
kube::PodRules pod_rules(const SetSpec& set, const std::string& name_space, const std::string& pod);

}  // namespace ballast::tidb
