// SPDX-License-Identifier: BSD-2-Clause
// The options that every planner of an operator takes.
#include "operators/cli/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <string>
#include <utility>

#include "cli/option_table.hpp"
#include "core/collect.hpp"
#include "core/strings.hpp"
#include "doc/edit.hpp"
#include "kube/evictions.hpp"
#include "kube/object.hpp"
#include "kube/objects.hpp"
#include "operators/engine/goal.hpp"
#include "operators/plan/journal.hpp"

namespace ballast::operators {
namespace {

using cli::InPlan;
using cli::Option;

constexpr std::int64_t kLatestTime = 253402300799;  // the last second with a year of four digits
constexpr std::int64_t kMost = 1'000'000;

Status read_time(std::optional<std::int64_t>& into, cli::OptionValue value) {
  const std::string_view given = value.value_or("");
  const auto seconds = cli::parse_integer(given, 0, kLatestTime);
  into = seconds ? std::optional(*seconds) : kube::parse_time(given);
  if (into) return {};
  return fail(fmt::format("{}: expected RFC 3339 or Unix seconds", quoted(given)));
}

/// An empty variable in a script must not select all nodes.
Status read_node_selector(std::string& into, cli::OptionValue value) {
  into = value.value_or("");
  if (into.empty()) return fail("expected a label selector, such as pool=db");
  return kube::parse_selector(into).map([](const kube::Selector&) {});
}

cli::Option goals(CommonSettings& s) {
  const auto read = [&s](std::vector<std::string>& into, cli::OptionValue value) -> Status {
    if (!s.later_stages.empty())
      return fail("only the first stage can have a goal; give it before --then");
    into.emplace_back(value.value_or(""));
    return parse_goal(into).map([](const Goal&) {});
  };
  return cli::field::parsed(s.goals, "GOAL", "none", read);
}

/// The command line may repeat it, but a variable or a key of the configuration file is one name.
cli::Option input_files(std::vector<std::string>& into) {
  return cli::field::texts(into, "FILE", "file").as_list(cli::ListKind::None);
}

Option gate_option(CommonSettings& s, const SubcommandRoles& roles) {
  Option option = cli::fail_on_option(s.fail_on);
  if (!roles.health.empty())
    option.help +=
        fmt::format("; for {}, an unhealthy cluster is a danger", split(roles.health, ' ').front());
  return option;
}

/// A plan records the assignments of a saved directory too, before those of the command line.
cli::Option assignments(CommonSettings& s) {
  return cli::field::texts(s.sets, "PATH=VALUE", "none").recorded_as([&s] {
    std::vector<std::string> all = s.saved_sets;
    all.insert(all.end(), s.sets.begin(), s.sets.end());
    return cli::field::to_value(all);
  });
}

}  // namespace

cli::Option for_stage(const cli::Option& binding, CommonSettings& settings,
                      std::vector<std::string>& first,
                      std::vector<std::string> StageOptions::*later) {
  return binding.then([&settings, &first, later] {
    if (settings.later_stages.empty()) return;
    (settings.later_stages.back().*later).push_back(first.back());
    first.pop_back();
  });
}

// clang-format off
cli::OptionTable input_rows(CommonSettings& s, const InputHelp& help, const SubcommandRoles& roles) {
  return {
      {"current", "all hplan", kStateHeading, InPlan::No, input_files(s.current), help.current},
      {"f,desired", roles.desired + " (all) hplan", cli::common(kStateHeading), InPlan::No, for_stage(input_files(s.desired), s, s.desired, &StageOptions::desired), help.desired},
      {"set", roles.desired + " (all) hplan", cli::common(kStateHeading), InPlan::Reapplied, for_stage(assignments(s), s, s.sets, &StageOptions::sets),
       "change a field of the desired spec; repeatable"},
      {"kube", "all hplan", kStateHeading, InPlan::No, cli::field::texts(s.kube, "FILE", "file"),
       fmt::format("output of kubectl get {} -o json; repeatable", help.kube)},
      {"nodes", "all hplan", kStateHeading, InPlan::No, input_files(s.nodes), "output of kubectl get nodes -o json" + help.nodes},
      {"pvs", "all hplan", kStateHeading, InPlan::No, input_files(s.volumes), "output of kubectl get pv -o json"},
  };
}

cli::OptionTable selection_rows(CommonSettings& s) {
  return {
      {"name", "all hplan", kStateHeading, InPlan::Reapplied, cli::field::text(s.name, "NAME", "none"),
       "the cluster, if the files have several"},
      {"n,namespace", "all hplan", kStateHeading, InPlan::Reapplied, cli::field::text(s.name_space, "NS", "none"),
       "the namespace, if the files have several or none"},
      {"now", "all hplan", kStateHeading, InPlan::No, cli::field::parsed(s.now, "TIME", "none", read_time),
       "the current time, as RFC 3339 or Unix seconds"},
  };
}

cli::OptionTable rule_rows(CommonSettings& s, const SubcommandRoles& roles) {
  return {
      {"assume-healthy", roles.planning + " (all) hplan kubectl", kRulesHeading, InPlan::Reapplied, cli::field::flag(s.assume_healthy),
       "treat blocks that may clear by themselves as waits"},
      {"allow-unsafe", roles.planning + " (all) hplan kubectl", kRulesHeading, InPlan::Reapplied, cli::field::flag(s.allow_unsafe),
       "turn the planner's own safety checks into warnings"},
  };
}

cli::OptionTable goal_rows(CommonSettings& s) {
  return {
    // A plan also records the assignments that were found, so hplan only confirms the goal.
    Option{"goal", "plan kubectl", cli::common(kStateHeading), InPlan::Reapplied, goals(s).as_list(cli::ListKind::Repeated),
     "find the edit for zone, hosts=N or data=FACTOR; repeatable"}.for_one_cluster(),
    Option{"then", "plan hplan kubectl", cli::common(kStateHeading), InPlan::No, cli::field::action([&s] { s.later_stages.emplace_back(); }),
     "start the next stage, which takes the edit that follows"}.for_one_cluster(),
  };
}

cli::OptionTable roll_rows(CommonSettings& s) {
  return {
      {"l,selector", "roll kubectl", cli::common(kRulesHeading), InPlan::Reapplied, cli::field::parsed(s.selector, "LABELS", "none", read_node_selector),
       "roll only the nodes with these labels, such as pool=db"},
      {"max-nodes", "roll kubectl", cli::common(kRulesHeading), InPlan::Reapplied, cli::field::integer(s.max_nodes, "N", {1, kMost}),
       "take at most N nodes down in a wave"},
      {"node-minutes", "roll kubectl", kRulesHeading, InPlan::Reapplied, cli::field::integer(s.node_minutes, "N", {1, 100'000}),
       "the minutes that each node takes"},
  };
}

cli::OptionTable time_rows(CommonSettings& s, const SubcommandRoles& roles) {
  return {
      {"rate", roles.planning + " (all) kubectl", kRulesHeading, InPlan::Reapplied, cli::field::positive(s.rate_mib, "MIB"),
       "estimate times, assuming MIB MiB/s for each transfer"},
      {"parallel", roles.planning + " (all) kubectl", kRulesHeading, InPlan::Reapplied, cli::field::integer(s.parallel, "N", {1, kMost}),
       "with --rate: N transfers run at a time (default 1)"},
  };
}

cli::OptionTable output_rows(CommonSettings& s, const SubcommandRoles& roles, std::string verbose_help) {
  using cli::kPlanOutputHeading;
  const std::string gated = roles.planning + " " + roles.health;
  const std::vector<Option> formats = cli::format_options(s.format);
  return cli::joined_tables({{
      Option{formats.front(), "all", cli::common(kPlanOutputHeading), InPlan::No}.for_one_cluster(),
      Option{formats.back(), "all", cli::common(kPlanOutputHeading), InPlan::No}.for_one_cluster(),
      {cli::summary_option(s.summary), roles.planning + " kubectl", cli::common(kPlanOutputHeading), InPlan::No},
      {"brief-verdict", roles.planning + " kubectl", kPlanOutputHeading, InPlan::No, cli::field::flag(s.brief_verdict),
       "brief format: print the verdict and warnings even if standard error is not a terminal"},
      Option{"output", "all", kPlanOutputHeading, InPlan::No, cli::field::text(s.output, "FILE", "file"),
       "write to FILE instead of standard output"}.for_one_cluster(),
      Option{"report", roles.planning + " kubectl", cli::common(kPlanOutputHeading), InPlan::No, cli::field::text(s.report, "FILE.html", "file"),
       "also write an HTML report"}.for_one_cluster(),
  }, cli::plan_file_rows(s.files, roles.planning, gated), {
      {"color", gated + " (all) kubectl", kPlanOutputHeading, InPlan::No,
       cli::field::choice(s.colour, {{"auto", std::nullopt}, {"always", true}, {"never", false}}),
       "when to colour the text output (default auto)"},
      {"v,verbose", gated + " (all) kubectl", cli::common(kPlanOutputHeading), InPlan::No,
       cli::field::action([&s] { ++s.verbosity; }).as_list(cli::ListKind::Repeated), std::move(verbose_help)},
      {"detailed-exit-code", "all kubectl", kPlanOutputHeading, InPlan::No, cli::field::flag(s.detailed_exit_code),
       "exit with 2 if there are steps and the plan is not blocked"},
      {gate_option(s, roles), gated, cli::common(kPlanOutputHeading), InPlan::No},
  }});
}
// clang-format on

std::int64_t system_clock() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(now).count();
}

void record(Value& options, std::string_view key, const std::string& text) {
  if (!text.empty()) options.set(key, text);
}

void record(Value& options, std::string_view key, const std::vector<std::string>& texts,
            bool one_alone) {
  if (texts.empty()) return;
  options.set(key, one_alone && texts.size() == 1 ? Value(texts.front()) : text_list(texts));
}

}  // namespace ballast::operators
