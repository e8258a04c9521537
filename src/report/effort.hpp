// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>

#include "ballast/plan/plan.hpp"

namespace ballast::report {

/// The last line of the verdict: counts, data and time. Empty if the plan has no steps.
std::string effort_of(const plan::Plan& plan);

}  // namespace ballast::report
