// SPDX-License-Identifier: BSD-2-Clause
// The tables in which the tools declare their options.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/cli/options.hpp"
#include "ballast/core/result.hpp"

namespace ballast::cli {

// Short ways to write entries of an option table for options that the reference lacks. What a maker
// is given by reference must outlive the table. Wrong values, empty texts among them, are refused
// with the text that was given and what was expected.

Option flag_option(std::string name, std::string help, std::function<void()> set);
Option value_option(std::string name, std::string value_name, std::string completion,
                    std::string help, std::function<Status(std::string_view)> set);
Option text_option(std::string name, std::string value_name, std::string completion,
                   std::string help, std::string& into);
Option optional_text_option(std::string name, std::string value_name, std::string completion,
                            std::string help, std::optional<std::string>& into);
/// Repeatable.
Option list_option(std::string name, std::string value_name, std::string completion,
                   std::string help, std::vector<std::string>& into);
/// One of `words`; `set` gets its index.
Option choice_option(std::string name, std::vector<std::string> words, std::string help,
                     std::function<void(std::size_t)> set);
Option integer_option(std::string name, std::string value_name, std::string help,
                      std::int64_t least, std::int64_t most, std::function<void(std::int64_t)> set);
/// A finite number above 0.
Option positive_option(std::string name, std::string value_name, std::string help,
                       std::optional<double>& into);

/// The option for these subcommands alone.
Option only_for(std::vector<std::string> commands, Option option);
Option needing(std::string other, Option option);
Option excluding(std::string other, Option option);

void append(std::vector<Option>& table, std::vector<Option> more);

struct OptionGroup {
  std::string_view heading;  ///< in --help
  std::vector<Option> options;
};
/// All of them in order, each under its heading.
std::vector<Option> option_groups(std::vector<OptionGroup> groups);

// Values of options that the reference lacks. (Its own options read numbers by its own rules,
// ganeti/backend/json.hpp.)

/// A decimal integer within [least, most]; the whole text, no sign other than a leading "-". Errors
/// quote the text.
Result<std::int64_t> parse_integer(std::string_view text, std::int64_t least, std::int64_t most);

/// A finite decimal number greater than 0.
Result<double> parse_positive(std::string_view text);

// The headings of --help that several tools share.

inline constexpr std::string_view kReadHeading = "Read the cluster";
inline constexpr std::string_view kTaskHeading = "Choose the task";
inline constexpr std::string_view kLimitHeading = "Limit the plan";
inline constexpr std::string_view kRuleHeading = "Set placement rules";
inline constexpr std::string_view kTuneHeading = "Tune the search";
inline constexpr std::string_view kModelHeading = "Adjust the cluster model";
inline constexpr std::string_view kLoadHeading = "Use measured load";
inline constexpr std::string_view kOutputHeading = "Print and save";
inline constexpr std::string_view kAutomationHeading = "Run from scripts";
inline constexpr std::string_view kExecuteHeading = "Execute the plan";

/// --help prints these in this order, then other headings in the order of the option table.
inline constexpr std::array kHeadingOrder{
    kReadHeading,  kTaskHeading, kLimitHeading,  kRuleHeading,       kTuneHeading,
    kModelHeading, kLoadHeading, kOutputHeading, kAutomationHeading, kExecuteHeading};

}  // namespace ballast::cli
