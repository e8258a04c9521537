// SPDX-License-Identifier: BSD-2-Clause
// The conditions that concern evictions: budgets, and pods that would not start again.
#pragma once

#include "kube/evictions.hpp"
#include "operators/judge/conditions.hpp"

namespace ballast::judge {

/// For a drain, these are about all pods on its nodes, and otherwise about those of the database.
Conditions eviction_conditions(const State& state, const Question& question);

/// `kind` is BudgetBlocks or PodStranded.
inline Condition condition_of(Kind kind, const kube::Hang& hang) {
  return {.text = hang.text, .fix = hang.fix, .kind = kind};
}

}  // namespace ballast::judge
