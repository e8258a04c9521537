// SPDX-License-Identifier: BSD-2-Clause
// The findings of a plan, under the names that --accept takes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan/plan.hpp"
#include "report/checks.hpp"

namespace ballast::kubectl {

struct NamedFinding {
  report::Level level;
  std::vector<std::string> names;  ///< any of them accepts it; the first is the most specific
};

/// Everything that makes the verdict `unchecked` or worse, with the worst first.
std::vector<NamedFinding> named_findings(const plan::Plan& plan);

/// Whether a warning or an assumption has this name, even if it fails no check.
bool mentions_finding(const plan::Plan& plan, const std::string& name);

/// The operator does not stop where only the planner does. This adds the dangers that follow such a
/// block, from a plan of the same input with --allow-unsafe.
void add_later_dangers(const plan::Plan& continued, plan::Plan& plan);

/// Likewise, this adds the blocks at which the operator does stop.
void add_later_blocks(const plan::Plan& continued, plan::Plan& plan);

/// The assignments of the remedy that changes the fewest fields. Empty if no edit lifts a block.
std::vector<std::string> smallest_fix(const plan::Plan& plan);

/// For a name that matches no finding: what to write instead, in parentheses after a space, or
/// nothing.
std::string acceptance_hint(std::string_view name);

/// Whether the text can name a finding. Such a name needs no quotes in a shell.
bool is_finding_name(const std::string& text);

}  // namespace ballast::kubectl
