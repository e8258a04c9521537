// SPDX-License-Identifier: BSD-2-Clause
// The steps of a plan on an HTML page, and their timeline.
#pragma once

#include <string>
#include <string_view>

#include "report/html/page.hpp"

namespace ballast::report {

/// The steps, each a line that unfolds; many of them in folds of neighbouring phases, very many
/// without the commands that only look.
std::string html_steps(const PageView& page);

/// What narrows the steps down: by kind and by any word. Shown by the page's script only;
/// empty for a plan of fewer than two steps.
std::string html_filter(const plan::Plan& plan);

/// "a -> b" as people write it where there is more than ASCII.
std::string with_arrows(std::string text);

/// The steps on lanes (nodes; for operators the groups of what they touch) from left to right, as
/// wide as they take: seconds where the plan knows them, else bytes. Waits are gaps, spans without
/// redundancy are marked. Empty for fewer than two steps, and for an operator's plan without times.
std::string html_timeline(const PageView& page);

}  // namespace ballast::report
