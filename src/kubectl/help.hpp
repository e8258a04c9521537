// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <CLI/CLI.hpp>

#include <string>

namespace ballast::kubectl {

/// The text of --help for the plugin or one of its subcommands, laid out like that of the other
/// tools. CLI11's own layout changes between its releases.
std::string help_text(const CLI::App& app);

}  // namespace ballast::kubectl
