// SPDX-License-Identifier: BSD-2-Clause
// The tables in which the tools declare their options. Parsing, help, the configuration file,
// completions, the options that a plan records, and what hplan and the kubectl plugin pass on all
// follow from them. A table is a function that binds its rows to the fields that they set.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "ballast/value.hpp"
#include "cli/options.hpp"
#include "cli/plan_output.hpp"
#include "core/result.hpp"

namespace ballast::cli {

// Short ways to write entries of an option table for options that the reference lacks. What a maker
// is given by reference must outlive the table. Wrong values, empty texts among them, are refused
// with the text that was given and what was expected.

Option flag_option(std::string name, std::string help, std::function<void()> set);
Option value_option(std::string name, std::string value_name, std::string completion,
                    std::string help, std::function<Status(std::string_view)> set);
Option text_option(std::string name, std::string value_name, std::string completion,
                   std::string help, std::string& into);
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

void append(std::vector<Option>& table, std::vector<Option> more);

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

using OptionTable = std::vector<Option>;

OptionTable joined_tables(std::vector<OptionTable> tables);

/// The options of a program with subcommands.
std::vector<Option> subcommand_options(const OptionTable& table);

/// How a long name becomes a key of Plan::options.
enum class KeyStyle { Dashes, Underscores };
std::string plan_key(const Option& row, KeyStyle style);

/// Adds the recorded rows of `given` whose values differ from those in `defaults`.
void record_changes(Value& options, const OptionTable& given, const OptionTable& defaults,
                    KeyStyle style);

/// Adds what `table` records of `settings` to the options of a plan.
template <class Settings>
Value with_recorded(Value options, OptionTable (*table)(Settings&),
                    const std::type_identity_t<Settings>& settings,
                    KeyStyle style = KeyStyle::Dashes) {
  Settings defaults;
  // Recording only reads, and a copy would duplicate the input files that some settings hold.
  record_changes(options, table(const_cast<Settings&>(settings)), table(defaults), style);
  return options;
}

/// Fails if the options of an operator's plan have a key whose row is not Reapplied.
Status check_reapplied(const Value& options, const OptionTable& table);

inline constexpr std::string_view kPlanOutputHeading = "Output";

/// The field that a row names must outlive the table.
namespace field {

template <class T>
Value to_value(const T& field) {
  if constexpr (std::is_constructible_v<Value, const T&>) {
    return Value(field);
  } else if constexpr (requires { field.has_value(); }) {
    return field ? to_value(*field) : Value();
  } else if constexpr (requires { field.begin(); }) {
    Value list = Value::list();
    for (const auto& item : field) list.push(to_value(item));
    return list;
  } else {
    return to_string(field);
  }
}

template <class T>
Option bound(const T& field, const Option& option) {
  return option.recorded_as([&field] { return to_value(field); });
}

/// An option without a value that sets `into` to `value`.
Option flag(bool& into, bool value = true);
/// An option without a value that runs `effect`.
Option action(std::function<void()> effect);
/// An option whose value `read` stores. Plans can record it only with recorded_as().
Option custom(std::string value_name, std::string completion,
              std::function<Status(OptionValue)> read);

/// `read` is called with the field and the OptionValue.
template <class T, class Read>
Option parsed(T& into, std::string value_name, std::string completion, Read read) {
  const auto apply = [&into, read](OptionValue value) { return read(into, value); };
  return bound(into, custom(std::move(value_name), std::move(completion), apply));
}

// These reject an empty value.
Option text(std::string& into, std::string value_name, std::string completion);
Option texts(std::vector<std::string>& into, std::string value_name, std::string completion);

/// A finite number above 0.
Option positive(std::optional<double>& into, std::string value_name);

/// `T` is an integer type, or an optional one.
template <class T>
Option integer(T& into, std::string value_name, Range range) {
  return bound(into, integer_option("", std::move(value_name), "", range.least, range.most,
                                    [&into](std::int64_t number) {
                                      if constexpr (std::is_integral_v<T>) {
                                        into = static_cast<T>(number);
                                      } else {
                                        into = static_cast<typename T::value_type>(number);
                                      }
                                    }));
}

/// One of several words. Plans record the first word that has the field's value.
template <class T>
Option choice(T& into, std::vector<std::pair<std::string, std::type_identity_t<T>>> choices) {
  std::vector<std::string> words;
  words.reserve(choices.size());
  for (const auto& one : choices) words.push_back(one.first);
  return choice_option("", std::move(words), "",
                       [&into, choices](std::size_t i) { into = choices[i].second; })
      .recorded_as([&into, choices] {
        const auto found = std::ranges::find(choices, into, &std::pair<std::string, T>::second);
        return found == choices.end() ? Value() : Value(found->first);
      });
}

}  // namespace field
}  // namespace ballast::cli
