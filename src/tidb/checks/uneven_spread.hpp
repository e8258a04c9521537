// SPDX-License-Identifier: BSD-2-Clause
// Finds the sets whose scale-in breaks a topology spread constraint.
#pragma once

#include <span>

#include "ballast/plan.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// Adds a danger for each set of which a pod could start again before the steps, but not after.
void check_spread_after_scale_in(const Input& input, std::span<const Line> lines, plan::Plan& plan);

}  // namespace ballast::tidb
