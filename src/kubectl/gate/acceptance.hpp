// SPDX-License-Identifier: BSD-2-Clause
// The findings of a plan, under the names that --accept takes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "report/verdict/checks.hpp"

namespace ballast::kubectl {

struct NamedFinding {
  report::Level level;
  std::vector<std::string> names;  ///< any of them accepts it; the first is the most specific
};

/// Everything that makes the verdict `unchecked` or worse, with the worst first.
std::vector<NamedFinding> named_findings(const plan::Plan& plan);

/// Whether a warning or an assumption has this name, even if it fails no check.
bool mentions_finding(const plan::Plan& plan, const std::string& name);

/// For a name that matches no finding: what to write instead, in parentheses after a space, or
/// nothing.
std::string acceptance_hint(std::string_view name);

/// Whether the text can name a finding. Such a name needs no quotes in a shell.
bool is_finding_name(const std::string& text);

}  // namespace ballast::kubectl
