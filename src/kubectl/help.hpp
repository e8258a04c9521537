// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <CLI/CLI.hpp>

#include <string>

namespace ballast::kubectl {

/// The options of a subcommand that -h lists.
inline constexpr const char* kCommonGroup = "Common options";

/// The text of --help for the plugin or one of its subcommands, laid out like that of the other
/// tools. CLI11's own layout changes between its releases. Unless `lists_all`, a subcommand lists
/// only kCommonGroup.
std::string help_text(const CLI::App& app, bool lists_all);

}  // namespace ballast::kubectl
