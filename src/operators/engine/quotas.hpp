// SPDX-License-Identifier: BSD-2-Clause
// Asks whether the API server admits the pods and PVCs of an edit. kube::Successors judges each of
// them, and this file adds whether all of them together fit in the ResourceQuotas.
//
// A plan states its peak for pods, requests and disk. A quota can also cap limits, PVCs and single
// StorageClasses, which only the objects of the next state show, and only for the end of the plan.
// So each need is a range. The plan is not safe if the lower end exceeds the free part of a quota,
// and has an open check if only the upper end does.
#pragma once

#include "operators/engine/engine.hpp"

namespace ballast::engine {

/// Fails if a quota has an invalid amount, which the other functions would skip.
Status validate_quotas(const InputSet& inputs);

/// With the objects beside the desired manifests. Null if nothing restricts the namespace.
std::shared_ptr<const kube::Admission> admission_of(const InputSet& inputs,
                                                    const std::string& name_space);

/// `next_state` is called at most once, and only if a quota applies. It may return none. A
/// temporary drain is no edit, and has been checked by OutageJudge.
void check_admission(const InputSet& inputs, const EditFacts& edit,
                     const std::function<std::optional<operators::NextState>()>& next_state,
                     plan::Plan& plan);

}  // namespace ballast::engine
