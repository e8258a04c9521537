// SPDX-License-Identifier: BSD-2-Clause
// The tables in which the tools declare their options.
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
#include "cli/plan_files.hpp"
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

// The rows in which the tools declare their options. Parsing, help, the configuration file,
// completions, the options that a plan records, and what hplan and the kubectl plugin pass on all
// follow from them. A table is a function that binds its rows to one settings object.

/// What a plan does with an option. Options at their defaults are not recorded.
enum class InPlan {
  No,
  Recorded,  ///< The plan lists it, but hplan does not apply it.
  /// hplan also applies it. Anyone can edit a plan file, so such an option must never make hplan
  /// contact a host or write a file.
  Reapplied,
  /// Like Reapplied, but it names nodes or instances, which are looked up in the loaded snapshot.
  ReappliedByName,
};

using OptionValue = std::optional<std::string_view>;

/// How an option is read into a field of the settings, and how a plan records that field. The
/// functions of the namespace `field` make one.
struct Binding {
  Option option;                   ///< without its names and its help
  std::function<Value()> value{};  ///< empty: the option cannot be recorded

  [[nodiscard]] Binding with_optional_value() const;
  [[nodiscard]] Binding as_list(ListKind kind) const;
  /// Runs `effect` whenever the option is given.
  [[nodiscard]] Binding then(std::function<void()> effect) const;
  [[nodiscard]] Binding recorded_as(std::function<Value()> recorded) const;
  /// Records a list of one item as that item.
  [[nodiscard]] Binding unwrapped_if_single() const;
};

/// The heading of --help under which an option is listed.
struct HelpSection {
  HelpSection(std::string_view text) : heading(text) {}  // NOLINT(google-explicit-constructor)
  std::string_view heading;
  bool is_common = false;
};
/// -h lists the option too.
HelpSection common(std::string_view heading);

struct TableRow {
  /// `names` is like "t,text-data" or "max-cpu". A suffix such as "@document" distinguishes the
  /// rows of an option that differs between tools.
  ///
  /// `tool_names` lists who takes the option, separated by spaces:
  /// - a Ganeti tool, or a subcommand of the table's program, or "all" for every subcommand;
  /// - "hbal:4" if htools has the option too, as the fourth of that tool;
  /// - "hplan" and "kubectl" if these take the option and pass it on.
  /// A name in parentheses accepts the option, as earlier releases did, but does not list it.
  TableRow(std::string_view names, std::string tool_names, HelpSection section, InPlan use,
           Binding binding, std::string help);
  /// For an option that a released function makes.
  TableRow(Option made, std::string tool_names, HelpSection section, InPlan use);

  [[nodiscard]] TableRow needing(std::string other) const;
  [[nodiscard]] TableRow excluding(const std::vector<std::string>& others) const;
  /// Plans record the option even at its default.
  [[nodiscard]] TableRow always_recorded() const;
  /// The kubectl plugin rejects the option for several clusters.
  [[nodiscard]] TableRow for_one_cluster() const;
  /// Plans record some or all uses of the option under another key.
  [[nodiscard]] TableRow also_under(std::string key, std::function<Value()> recorded) const;

  [[nodiscard]] bool is_for(std::string_view tool) const;
  /// The position among the options of this tool in htools, if it has the option.
  [[nodiscard]] std::optional<int> htools_position(std::string_view tool) const;

  Option option;
  std::string id;  ///< the long name with its suffix
  std::string tools;
  InPlan in_plan;
  std::function<Value()> value{};
  std::string second_key{};
  std::function<Value()> second_value{};
  bool is_always_recorded = false;
  bool needs_one_cluster = false;
};

using OptionTable = std::vector<TableRow>;

OptionTable joined_tables(std::vector<OptionTable> tables);

/// The options of a program with subcommands.
std::vector<Option> subcommand_options(const OptionTable& table);

/// How a long name becomes a key of Plan::options.
enum class KeyStyle { Dashes, Underscores };
std::string plan_key(const TableRow& row, KeyStyle style);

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

/// The rows of plan_file_options(). `gated` are the subcommands that cron and monitoring run.
OptionTable plan_file_rows(PlanFiles& files, const std::string& planning, const std::string& gated);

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
Binding bound(const T& field, Option option) {
  return {std::move(option), [&field] { return to_value(field); }};
}

/// An option without a value that sets `into` to `value`.
Binding flag(bool& into, bool value = true);
/// An option without a value that runs `effect`.
Binding action(std::function<void()> effect);
/// An option whose value `read` stores. Plans can record it only with recorded_as().
Binding custom(std::string value_name, std::string completion,
               std::function<Status(OptionValue)> read);

/// `read` is called with the field and the OptionValue.
template <class T, class Read>
Binding parsed(T& into, std::string value_name, std::string completion, Read read) {
  const auto apply = [&into, read](OptionValue value) { return read(into, value); };
  return bound(into, custom(std::move(value_name), std::move(completion), apply).option);
}

// These reject an empty value.
Binding text(std::string& into, std::string value_name, std::string completion);
Binding text(std::optional<std::string>& into, std::string value_name, std::string completion);
Binding texts(std::vector<std::string>& into, std::string value_name, std::string completion);

/// A finite number above 0.
Binding positive(std::optional<double>& into, std::string value_name);

/// `T` is an integer type, or an optional one.
template <class T>
Binding integer(T& into, std::string value_name, Range range) {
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
Binding choice(T& into, std::vector<std::pair<std::string, std::type_identity_t<T>>> choices) {
  std::vector<std::string> words;
  words.reserve(choices.size());
  for (const auto& one : choices) words.push_back(one.first);
  return {choice_option("", std::move(words), "",
                        [&into, choices](std::size_t i) { into = choices[i].second; }),
          [&into, choices] {
            const auto found = std::ranges::find(choices, into, &std::pair<std::string, T>::second);
            return found == choices.end() ? Value() : Value(found->first);
          }};
}

}  // namespace field
}  // namespace ballast::cli
