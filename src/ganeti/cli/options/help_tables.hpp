// SPDX-License-Identifier: BSD-2-Clause
// What --help of the Ganeti tools says besides the options themselves.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ballast::ganeti::cli {

/// The heading under which an option is listed, by its long name.
std::string_view help_heading(std::string_view option);

/// The examples that end the help of a tool.
std::vector<std::string> help_examples(std::string_view tool);

}  // namespace ballast::ganeti::cli
