// SPDX-License-Identifier: BSD-2-Clause
// A scale-in ignores the topology spread constraints, and Kubernetes never judges a running pod
// again. The pods that stay can therefore break their own rule. If their volumes tie them to their
// zone, the next restart leaves them Pending.
#pragma once

#include <span>

#include "ballast/plan.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// Adds a danger for each set of which a pod could start again before the steps, but not after.
void check_spread_after_scale_in(const Input& input, std::span<const Line> lines, plan::Plan& plan);

}  // namespace ballast::tidb
