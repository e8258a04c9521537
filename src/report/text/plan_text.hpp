// SPDX-License-Identifier: BSD-2-Clause
// The two texts of a plan, for a planner that adds lines of its own.
#pragma once

#include <string>
#include <string_view>

#include "ballast/report/render.hpp"

namespace ballast::report {

/// plan_to_summary() and plan_to_text(), with `lines` directly below the verdict.
std::string summary_with(const plan::Plan& plan, bool colour, std::string_view lines);
std::string full_text_with(const plan::Plan& plan, const TextOptions& options,
                           std::string_view lines);

}  // namespace ballast::report
