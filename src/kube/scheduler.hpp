// SPDX-License-Identifier: BSD-2-Clause
// The parts of the scheduling model that Scheduler and Relocator share.
#pragma once

#include <string>
#include <vector>

#include "ballast/kube/scheduler.hpp"

namespace ballast::kube {

void add_load(NodeLoad& load, const PodPointer& pod);
void remove_load(NodeLoad& load, const PodPointer& pod);

/// One assumption for each rule of the pod that the model, or the given objects, cannot decide.
std::vector<Remark> rule_assumptions(const SchedulingState& state, const PodRules& pod,
                                     const SchedulingPolicy& policy);

/// What the model assumes whenever it finds a node for a pod of the namespace.
std::vector<Remark> capacity_assumptions(const SchedulingState& state,
                                         const std::string& name_space);

}  // namespace ballast::kube
