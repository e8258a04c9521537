// SPDX-License-Identifier: BSD-2-Clause
// Options with their origins, and options that reach a table without a command line.
#pragma once

#include <string>
#include <vector>

#include "ballast/cli/options.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::cli {

/// Like parse_command_line(). It also appends to `inherited` the long name of each option that was
/// set for all subcommands at once, by the environment or by the tool's section of the file.
Result<ParsedLine> parse_with_origins(const Usage& usage, const std::vector<Option>& options,
                                      const std::vector<std::string>& words,
                                      std::vector<std::string>& inherited);

/// One use of an option, by its long name.
struct GivenOption {
  std::string name;
  std::optional<std::string> value{};
};
using GivenOptions = std::vector<GivenOption>;

/// The options in `words`, none of which is applied. Other arguments are added to `arguments`.
Result<GivenOptions> scan_options(const Usage& usage, const std::vector<Option>& options,
                                  const std::vector<std::string>& words,
                                  std::vector<std::string>& arguments);

/// Applies the options of a subcommand, and the defaults for all others, as parse_with_origins()
/// does. An empty `command` takes all options.
Result<ParsedLine> apply_options(const Usage& usage, const std::vector<Option>& options,
                                 const std::string& command, const GivenOptions& given,
                                 std::vector<std::string>& inherited);

/// The options that an operator's plan has recorded. `has_other_edit` leaves out its assignments.
GivenOptions options_in_plan(const plan::Plan& plan, bool has_other_edit);

}  // namespace ballast::cli
