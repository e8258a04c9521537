// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>

#include "names.hpp"

namespace ballast::report {

/// What the user asked for: the reboot groups of a rolling reboot, or else the changed settings and
/// the folded steps. Empty if the plan has no steps.
std::string html_overview(const PageView& page);

}  // namespace ballast::report
