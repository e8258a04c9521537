// SPDX-License-Identifier: BSD-2-Clause
// The conditions that concern evictions: budgets, and pods that would not start again.
#pragma once

#include "kube/evictions.hpp"
#include "operators/judge/conditions.hpp"

namespace ballast::judge {

/// The pods of the database that would not start again. OutageJudge finds those of a drain.
Conditions stranded_pods(const State& state, Purpose purpose);

/// The open check for an obstacle that is not certain.
CodedText assumption_of(const kube::StartObstacle& obstacle);

/// `kind` is BudgetBlocks or PodStranded.
inline Condition condition_of(Kind kind, const kube::Hang& hang) {
  return {.text = hang.text, .fix = hang.fix, .kind = kind};
}

}  // namespace ballast::judge
