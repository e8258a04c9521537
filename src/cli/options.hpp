// SPDX-License-Identifier: BSD-2-Clause
// Parsing for tools that treat a general default differently from an explicit request.
#pragma once

#include <string>
#include <vector>

#include "ballast/cli/options.hpp"

namespace ballast::cli {

/// Like parse_command_line(). It also appends to `inherited` the long name of each option that was
/// set for all subcommands at once, by the environment or by the tool's section of the file.
Result<ParsedLine> parse_with_origins(const Usage& usage, const std::vector<Option>& options,
                                      const std::vector<std::string>& words,
                                      std::vector<std::string>& inherited);

}  // namespace ballast::cli
