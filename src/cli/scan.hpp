// SPDX-License-Identifier: BSD-2-Clause
// Reading a command line.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/options.hpp"

namespace ballast::cli {

// The first half of reading a command line: words -> which options with which values, and the
// syntax errors.

/// Every line of Scan::suggestions starts with one of these.
inline constexpr std::string_view kSuggestion = "did you mean";
inline constexpr std::string_view kHint = "Hint: ";

/// The table with the generic options, in the order of the help: the reference's, the generic ones,
/// ours.
std::vector<Option> complete_table(const std::vector<Option>& options);

/// Is it one of the options that every tool has?
bool is_generic(std::string_view name);

struct Found {
  const Option* option = nullptr;  ///< points into the table that was scanned with
  std::optional<std::string> value;
};

struct Scan {
  std::vector<Found> found;  ///< in the order of the command line
  std::vector<std::string> arguments;
  std::vector<std::string> errors;  ///< about values and ambiguity, in order; each may have several
                                    ///< lines, no final newline
  std::vector<std::string> unrecognized;  ///< in order
  std::vector<std::string> suggestions;   ///< what to write instead of unrecognized ones
  std::vector<std::string> notes{};       ///< about words that may not do what the user meant
};

Scan scan_words(const std::vector<Option>& table, const std::vector<std::string>& words);

/// What to write instead of an unknown option, as a line of Scan::suggestions; empty if nothing is
/// near. `spelling` has its dashes, but no value.
std::string option_suggestion(std::string_view spelling, const std::vector<Option>& table);

/// "; " and what to run instead of an unknown subcommand; empty if nothing is near.
std::string command_advice(std::string_view word, std::span<const std::string_view> commands,
                           std::string_view tool);

/// Whether the subcommand takes the option. An empty `command` takes all of them.
bool belongs_to(const Option& option, std::string_view command);

/// Parses the command line of a tool that has subcommands, with CLI11. These tools have no
/// counterpart in Ganeti htools. Every option in `table` must have a long name.
Scan parse_subcommands(const Usage& usage, const std::vector<Option>& table,
                       const std::vector<std::string>& words);

}  // namespace ballast::cli
