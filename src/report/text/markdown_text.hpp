// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <string_view>

#include "ballast/report/verdict.hpp"

namespace ballast::report {

/// One line of CommonMark text that shows exactly `text`, and mentions nobody.
std::string escaped(std::string_view text);

/// The goal as a heading that starts with `hashes`, then the assessment and the effort.
std::string verdict_markdown(const Verdict& verdict, std::string_view hashes);

}  // namespace ballast::report
