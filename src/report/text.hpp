// SPDX-License-Identifier: BSD-2-Clause
// What the texts of a plan share, and how a planner adds lines of its own to them.
#pragma once

#include <string>
#include <string_view>

#include "ballast/report/formats.hpp"
#include "ballast/report/summary.hpp"

namespace ballast::report {

/// Whether the outline skips step numbers, which a summary must explain.
inline bool has_gaps(const Outline& outline) { return outline.bookkeeping + outline.waits > 0; }

/// plan_to_summary() and plan_to_text(), with `lines` directly below the verdict.
std::string summary_with(const plan::Plan& plan, bool colour, std::string_view lines);
std::string full_text_with(const plan::Plan& plan, const TextOptions& options,
                           std::string_view lines);

}  // namespace ballast::report
