// SPDX-License-Identifier: BSD-2-Clause
// One option of a program: its names and help, the field that it sets, and what a plan records.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/value.hpp"
#include "core/result.hpp"

namespace ballast::cli {

enum class Takes { Nothing, Value, OptionalValue };

/// Whole numbers from `least` to `most`.
struct Range {
  std::int64_t least = 0;
  std::int64_t most = 0;
};

/// How a list in the configuration file or the environment becomes values of an option.
enum class ListKind {
  None,      ///< The option takes one value.
  Joined,    ///< One use of the option takes all items, separated by commas.
  Repeated,  ///< Each item is one use of the option.
  Names,     ///< Like Repeated. No item can contain a comma, so commas also separate items.
};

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

/// The heading of --help under which an option is listed.
struct HelpSection {
  HelpSection(std::string_view text) : heading(text) {}  // NOLINT(google-explicit-constructor)
  std::string_view heading;
  bool is_common = false;
};
/// -h lists the option too.
HelpSection common(std::string_view heading);

/// The functions of option_table.hpp make an option that reads and records one field. A table then
/// gives it its names and its help.
struct Option {
  Option() = default;
  /// `names` is like "t,text-data" or "max-cpu". A suffix such as "@document" distinguishes the
  /// rows of an option that differs between tools.
  ///
  /// `tool_names` lists who takes the option, separated by spaces:
  /// - a Ganeti tool, or a subcommand of the table's program, or "all" for every subcommand;
  /// - "hbal:4" if htools has the option too, as the fourth of that tool;
  /// - "hplan" and "kubectl" if these take the option and pass it on.
  /// A name in parentheses accepts the option, but does not list it.
  Option(std::string_view names, std::string tool_names, HelpSection section, InPlan use,
         Option binding, std::string help_text);
  /// For an option that several tables share, and that has its name and help already.
  Option(Option shared, std::string tool_names, HelpSection section, InPlan use);

  [[nodiscard]] Option with_optional_value() const;
  [[nodiscard]] Option as_list(ListKind kind) const;
  /// Runs `effect` whenever the option is given.
  [[nodiscard]] Option then(std::function<void()> effect) const;
  [[nodiscard]] Option recorded_as(std::function<Value()> recorded) const;
  /// Records a list of one item as that item.
  [[nodiscard]] Option unwrapped_if_single() const;
  [[nodiscard]] Option needing(std::string other) const;
  [[nodiscard]] Option excluding(const std::vector<std::string>& others) const;
  /// Plans record the option even at its default.
  [[nodiscard]] Option always_recorded() const;
  /// The kubectl plugin rejects the option for several clusters.
  [[nodiscard]] Option for_one_cluster() const;
  /// The value names an output. If the option writes several, their names are the value and one of
  /// `suffixes`.
  [[nodiscard]] Option as_output(std::vector<std::string> suffixes = {""}) const;
  /// Plans record some or all uses of the option under another key.
  [[nodiscard]] Option also_under(std::string key, std::function<Value()> recorded) const;

  [[nodiscard]] bool is_for(std::string_view tool) const;
  /// The position among the options of this tool in htools, if it has the option.
  [[nodiscard]] std::optional<int> htools_position(std::string_view tool) const;

  char letter = 0;   ///< 0: no short form
  std::string name;  ///< long form without dashes
  Takes takes = Takes::Nothing;
  std::string value_name;  ///< "FILE", "N"; empty where it takes nothing
  std::string completion;  ///< "none", "file", "integer", "choices=a,b", ...
  std::string help;        ///< one sentence
  /// False: an option that the reference lacks. Its prefixes count only where no option of the
  /// reference matches.
  bool is_reference = false;
  /// Called in the order of the command line once the syntax is right; the value is absent where
  /// none was given.
  std::function<Status(OptionValue)> apply;
  std::string group = {};                  ///< heading in --help; empty: under none
  std::vector<std::string> commands = {};  ///< subcommands that take it; empty: all
  std::vector<std::string> needs = {};     ///< long names of options that must be given with it
  std::vector<std::string> excludes = {};  ///< and of those that must not
  std::optional<Range> range = {};         ///< of its value; told in --help
  ListKind list = ListKind::None;
  bool is_common = false;  ///< -h lists it
  /// The subcommands whose help lists it, if they are fewer than those that accept it.
  std::optional<std::vector<std::string>> listed_for = {};

  std::string id;     ///< the long name with its suffix
  std::string tools;  ///< who takes the option, as the constructor got it
  InPlan in_plan = InPlan::No;
  std::function<Value()> value;  ///< what a plan records; empty if the option cannot be recorded
  std::string second_key;
  std::function<Value()> second_value;
  bool is_always_recorded = false;
  bool needs_one_cluster = false;
  std::vector<std::string> written_suffixes;  ///< empty unless the option names an output
};

}  // namespace ballast::cli
