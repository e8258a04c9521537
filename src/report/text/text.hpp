// SPDX-License-Identifier: BSD-2-Clause
// This directory renders a plan as text or Markdown. This header has what those formats share, and
// lets a planner add lines of its own.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "report/document_page.hpp"
#include "report/formats.hpp"
#include "report/text/summary.hpp"

namespace ballast::report {

/// A summary numbers only the steps that people run themselves, because it lists all of those.
inline bool numbers_steps(const plan::Plan& plan) { return !has_operator(plan.system); }

/// What the first line of a plan starts with: "[Blocked] ", "[Not safe] " or nothing.
std::string headline_tag(Safety safety);

/// The summary without that tag, for the format `brief`, which scripts read.
std::string untagged_summary(const plan::Plan& plan, bool colour);

/// plan_to_text(), with `lines` before the findings.
std::string full_text_with(const plan::Plan& plan, const TextOptions& options,
                           std::string_view lines);

/// One line of CommonMark text that shows exactly `text`, and mentions nobody.
std::string escaped(std::string_view text);

/// The code of a note whose text is the command that the headline recommends.
inline constexpr std::string_view kCommandIfRunning = "command-if-running";

inline constexpr std::string_view kAssumedLabel = "Assumed";
inline constexpr std::string_view kNoteLabel = "Note";

/// The errors come first, and repeats are left out. A line says what to do, and neighbours with the
/// same advice share it.
std::string finding_lines(std::span<const Finding> findings);

/// The headline and those lines.
std::string document_to_summary(const Document& document, const DocumentPage& page);

}  // namespace ballast::report
