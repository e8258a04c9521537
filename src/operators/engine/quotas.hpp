// SPDX-License-Identifier: BSD-2-Clause
// Compares what a plan needs with the ResourceQuotas among the inputs.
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

/// `next_state` is called at most once, and only if a quota applies. It may return none.
void check_quotas(const InputSet& inputs,
                  const std::function<std::optional<operators::NextState>()>& next_state,
                  plan::Plan& plan);

/// Makes each wave of the pool's database get the same check as a drain.
void check_quotas_of_waves(const InputSet& inputs, operators::Pool& pool);

}  // namespace ballast::engine
