// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <vector>

#include "scan.hpp"

namespace ballast::cli {

/// Parses the command line of a tool that has subcommands, with CLI11. These tools have no
/// counterpart in Ganeti htools. Every option in `table` must have a long name.
Scan parse_subcommands(const Usage& usage, const std::vector<Option>& table,
                       const std::vector<std::string>& words);

}  // namespace ballast::cli
