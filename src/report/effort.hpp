// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>

#include "ballast/plan/plan.hpp"

namespace ballast::report {

/// Whether the total time of a Ganeti plan is an estimate of all its work, and not a lower bound.
bool is_estimated_in_full(const plan::Plan& plan);

/// The last line of the verdict: counts, data and time. Empty if the plan has no steps.
std::string effort_of(const plan::Plan& plan);

/// Whether the plan copies more data than its total says.
bool has_uncounted_bytes(const plan::Plan& plan);

}  // namespace ballast::report
