// SPDX-License-Identifier: BSD-2-Clause
// Command lines of the whole suite. An option is declared once; parsing, --help, --help-completion,
// a site's file, the environment and the tests that hold the manual pages against them read the
// same table. The grammar is the reference's (which no general option library has): unique prefixes
// of long names, an optional value only attached (-pX, --name=X), -xyz as -x -yz, options and
// arguments mixed. What it reads goes through CLI11 (src/cli/configuration.cpp), which puts the
// site's file and the environment below it and says what does not go together.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "cli/option.hpp"
#include "core/result.hpp"

namespace ballast::cli {

struct Subcommand {
  std::string name;
  std::string help;  ///< one sentence
};

struct Usage {
  std::string tool;
  std::string synopsis;     ///< "hfdb plan --current FILE [OPTION...]"; empty: "TOOL [OPTION...]"
  std::string description;  ///< one paragraph; may be empty
  std::vector<std::string> footer;        ///< lines after the options, e.g. the examples
  std::vector<Subcommand> commands = {};  ///< the first argument is one of them; empty: none
};

struct ParsedLine {
  enum class Wish { Run, Help, Version, Completion };
  Wish wish = Wish::Run;
  std::vector<std::string> arguments;  ///< what is no option, in order; all after "--"
  std::string command;                 ///< the first argument where it is a subcommand
  /// What a person should know and no script needs to stop for: lines without the tool's name.
  std::vector<std::string> notes = {};
};

/// A mistake in the words has Fault::Usage, and one in the configuration file or the environment
/// Fault::Input. The messages have several lines, are complete and end in a newline: the caller
/// only prints them. A value error of an option that htools lacks is one line, "TOOL: option
/// --NAME: MESSAGE".
/// --help (-h), --version (-V), --help-completion, --config are added to every table. For options
/// that the words do not give, the variables BALLAST_NAME count, then section [TOOL] of the site's
/// file (TOML): that of --config, of BALLAST_CONFIG, or /etc/ballast/ballast.toml where it is
/// there.
Result<ParsedLine> parse_command_line(const Usage& usage, const std::vector<Option>& options,
                                      const std::vector<std::string>& words);

/// What such a message complains of, for tools that tell it in a line of their own: its first line,
/// without what stands before, and what may have been meant.
std::string complaint_of(std::string_view message, std::string_view tool);

/// Does the command line hold the option, even if other words of it are wrong? For options that
/// decide how an error is told (--detailed-exit-code).
bool is_given(const std::vector<Option>& options, const std::vector<std::string>& words,
              std::string_view name);
/// Likewise, the format that --format, a synonym or a default asks for. Of several, JSON wins.
Format wanted_format(const Usage& usage, const std::vector<Option>& options,
                     const std::vector<std::string>& words);

/// One entry of --help: the indented `name`, and `help` wrapped in a column beside or below it.
std::string help_entry(std::string_view name, std::string_view help);
/// Head, synopsis, subcommands, then one line per option: the reference's in the order of the
/// table, the generic ones, ours by groups; the footer. With a subcommand: only what it takes.
std::string help_text(const Usage& usage, const std::vector<Option>& options,
                      std::string_view command = "");
/// The help that `words` ask for: help_text() for --help, and only the common options for -h. If
/// no option is marked as common, both are the same.
std::string requested_help(const Usage& usage, const std::vector<Option>& options,
                           std::string_view command, const std::vector<std::string>& words);
/// "-p,--print-nodes none": one line per option in the order of help_text. `arguments` is the last
/// line for plain arguments ("file 1 1"); empty: none, or the subcommands.
std::string completion_text(const Usage& usage, const std::vector<Option>& options,
                            std::string_view arguments = "", std::string_view command = "");

// Options with their origins, and options that reach a table without a command line.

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

/// Appends one use of the option for each value.
inline void add_values(const std::string& name, const std::vector<std::string>& values,
                       GivenOptions& options) {
  for (const std::string& value : values) options.push_back({name, value});
}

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
