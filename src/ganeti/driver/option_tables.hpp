// SPDX-License-Identifier: BSD-2-Clause
// The option tables of the Ganeti tools. The options that several tools share are in
// options.cpp and input_options.cpp, and those of one tool with that tool.
#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/option_table.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/driver/output.hpp"

namespace ballast::ganeti::cli {

using ballast::cli::common;
using ballast::cli::InPlan;
using ballast::cli::kAutomationHeading;
using ballast::cli::kExecuteHeading;
using ballast::cli::kLimitHeading;
using ballast::cli::kLoadHeading;
using ballast::cli::kModelHeading;
using ballast::cli::kOutputHeading;
using ballast::cli::kReadHeading;
using ballast::cli::kRuleHeading;
using ballast::cli::kTaskHeading;
using ballast::cli::kTuneHeading;
using ballast::cli::ListKind;
using ballast::cli::Option;
using ballast::cli::OptionTable;
using ballast::cli::with_recorded;
namespace field = ballast::cli::field;

inline constexpr std::string_view kHplanHeading = "Read a Ganeti cluster";
/// The key under which a plan lists the rules of the command line, in their order and with their
/// option, like "--pin lic".
inline constexpr const char* kOwnRulesKey = "own-rules";

struct HailSettings;
struct HbalSettings;
struct HcheckSettings;
struct HrollerSettings;
struct HscanSettings;
struct HspaceSettings;
struct HsqueezeSettings;
struct PlanWish;

OptionTable input_table(Settings& settings);
OptionTable search_table(Settings& settings);
OptionTable output_table(Settings& settings);
/// The three together. In them, "hplan" means the subcommands that load the cluster of a plan, and
/// "diff" means hplan diff.
OptionTable shared_table(Settings& settings);

OptionTable hail_table(HailSettings& settings);
OptionTable hail_file_table(PlanWish& wish);
OptionTable hbal_table(HbalSettings& settings);
OptionTable hbal_search_table(HbalSettings& settings);
OptionTable hcheck_table(HcheckSettings& settings);
OptionTable hroller_table(HrollerSettings& settings);
OptionTable hscan_table(HscanSettings& settings);
OptionTable hspace_table(HspaceSettings& settings);
OptionTable hsqueeze_table(HsqueezeSettings& settings);

/// The rows that name `tool`: those of htools in its order, then the others.
std::vector<ballast::cli::Option> tool_options(std::string_view tool, OptionTable table);
/// The shared rows that name hplan. They also fill Settings::given_options.
std::vector<ballast::cli::Option> hplan_options(Settings& settings);

/// Reads the command line. The tool takes the rows that name it: in the shared table, in `own`
/// unless it is null, and in `more`.
template <class Of>
OrExit<Started<Of>> start_tool(const Frame& frame, OptionTable (*own)(Of&),
                               const ballast::cli::Invocation& invocation,
                               ballast::cli::Streams& streams, OptionTable more = {}) {
  Of settings;
  OptionTable table = ballast::cli::joined_tables(
      {shared_table(settings), own == nullptr ? OptionTable() : own(settings), std::move(more)});
  auto arguments = read_command_line(
      frame, settings, tool_options(frame.usage.tool, std::move(table)), invocation, streams);
  if (!arguments) return std::unexpected(arguments.error());
  Output output(streams, frame.usage.tool, invocation.program, settings.output.format);
  return Started<Of>{std::move(settings), std::move(*arguments), std::move(output)};
}

// These read values as htools does, which accepts an empty text.

template <class T>
Option any_text(T& into, std::string value_name, std::string completion) {
  return field::parsed(into, std::move(value_name), std::move(completion),
                       [](T& text, MaybeText v) {
                         text = text_of_value(v);
                         return Status();
                       });
}
Option any_texts(std::vector<std::string>& into, std::string value_name, std::string completion);
template <class T>
Option comma_separated(T& into, std::string value_name, std::string completion) {
  const auto read = [](T& items, MaybeText v) {
    items = comma_list(v);
    return Status();
  };
  return field::parsed(into, std::move(value_name), std::move(completion), read)
      .as_list(ListKind::Joined);
}
/// `label` names the value in the error of htools.
Option real_number(double& into, const char* label, std::string value_name);
Option whole_number(std::int64_t& into, const char* label);
Option yes_or_no(bool& into);

}  // namespace ballast::ganeti::cli
