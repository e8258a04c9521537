// SPDX-License-Identifier: BSD-2-Clause
// The options that every planner of an operator takes.
#include "operators/cli/settings.hpp"

#include <fmt/format.h>

#include <chrono>
#include <string>
#include <utility>

#include "cli/option_table.hpp"
#include "core/strings.hpp"
#include "kube/evictions.hpp"
#include "kube/objects.hpp"
#include "operators/engine/goal.hpp"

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
  return kube::parse_selector(into).transform([](const kube::Selector&) {});
}

cli::Option goals(Settings& s) {
  const auto read = [&s](std::vector<std::string>& into, cli::OptionValue value) -> Status {
    if (!s.inputs.later_stages.empty())
      return fail("only the first stage can have a goal; give it before --then");
    into.emplace_back(value.value_or(""));
    return parse_goal(into).transform([](const Goal&) {});
  };
  return cli::field::parsed(s.goals, "GOAL", "none", read);
}

cli::Option input_files(std::vector<std::string>& into) {
  return cli::field::texts(into, "FILE", "file");
}

Option gate_option(OutputOptions& output, const SubcommandRoles& roles) {
  Option option = cli::fail_on_option(output.fail_on);
  if (!roles.health.empty())
    option.help +=
        fmt::format("; for {}, an unhealthy cluster is a danger", split(roles.health, ' ').front());
  return option;
}

}  // namespace

cli::Option for_stage(const cli::Option& binding, Settings& settings,
                      std::vector<std::string>& first,
                      std::vector<std::string> StageOptions::* later) {
  return binding.then([&settings, &first, later] {
    if (settings.inputs.later_stages.empty()) return;
    (settings.inputs.later_stages.back().*later).push_back(first.back());
    first.pop_back();
  });
}

// clang-format off
cli::OptionTable input_rows(Settings& s, const InputHelp& help, const SubcommandRoles& roles) {
  return {
      {"current", "all hplan", kStateHeading, InPlan::No, input_files(s.inputs.current), help.current},
      {"f,desired", roles.desired + " (all) hplan", cli::common(kStateHeading), InPlan::No, for_stage(input_files(s.inputs.desired), s, s.inputs.desired, &StageOptions::desired), help.desired},
      {"set", roles.desired + " (all) hplan", cli::common(kStateHeading), InPlan::Reapplied, for_stage(cli::field::texts(s.request.selection.sets, "PATH=VALUE", "none"), s, s.request.selection.sets, &StageOptions::sets),
       "change a field of the desired spec; repeatable"},
      {"kube", "all hplan", kStateHeading, InPlan::No, cli::field::texts(s.inputs.kube, "FILE", "file"),
       fmt::format("output of kubectl get {} -o json; repeatable", help.kube)},
      {"nodes", "all hplan", kStateHeading, InPlan::No, input_files(s.inputs.nodes), "output of kubectl get nodes -o json" + help.nodes},
      {"pvs", "all hplan", kStateHeading, InPlan::No, input_files(s.inputs.volumes), "output of kubectl get pv -o json"},
  };
}

cli::OptionTable selection_rows(engine::Request& request) {
  return {
      {"name", "all hplan", kStateHeading, InPlan::Reapplied, cli::field::text(request.selection.name, "NAME", "none"),
       "the cluster, if the files have several"},
      {"n,namespace", "all hplan", kStateHeading, InPlan::Reapplied, cli::field::text(request.selection.name_space, "NS", "none"),
       "the namespace, if the files have several or none"},
      {"now", "all hplan", kStateHeading, InPlan::No, cli::field::parsed(request.selection.now, "TIME", "none", read_time),
       "the current time, as RFC 3339 or Unix seconds"},
  };
}

cli::OptionTable rule_rows(engine::Request& request, const SubcommandRoles& roles) {
  return {
      {"assume-healthy", roles.planning + " (all) hplan kubectl", kRulesHeading, InPlan::Reapplied, cli::field::flag(request.mode.assume_healthy),
       "plan as if the cluster's health problems will clear"},
      {"allow-unsafe", roles.planning + " (all) hplan kubectl", kRulesHeading, InPlan::Reapplied, cli::field::flag(request.mode.allow_unsafe),
       "turn the planner's own safety checks into warnings"},
  };
}

cli::OptionTable goal_rows(Settings& s) {
  return {
    // A plan also records the assignments that were found, so hplan only confirms the goal.
    Option{"goal", "plan kubectl", cli::common(kStateHeading), InPlan::Reapplied, goals(s).as_list(cli::ListKind::Repeated),
     "find the edit for zone, hosts=N or data=FACTOR; repeatable"}.for_one_cluster(),
    Option{"then", "plan hplan kubectl", cli::common(kStateHeading), InPlan::No, cli::field::action([&s] { s.inputs.later_stages.emplace_back(); }),
     "start the next stage, which takes the edit that follows"}.for_one_cluster(),
  };
}

cli::OptionTable roll_rows(engine::Roll& roll) {
  return {
      {"l,selector", "roll kubectl", cli::common(kRulesHeading), InPlan::Reapplied, cli::field::parsed(roll.selector, "LABELS", "none", read_node_selector),
       "roll only the nodes with these labels, such as pool=db"},
      {"max-nodes", "roll kubectl", cli::common(kRulesHeading), InPlan::Reapplied, cli::field::integer(roll.max_nodes, "N", {1, kMost}),
       "take at most N nodes down in a wave"},
      {"node-minutes", "roll kubectl", kRulesHeading, InPlan::Reapplied, cli::field::integer(roll.node_minutes, "N", {1, 100'000}),
       "the minutes that each node takes"},
  };
}

cli::OptionTable time_rows(engine::Request& request, const SubcommandRoles& roles) {
  return {
      {"rate", roles.planning + " (all) kubectl", kRulesHeading, InPlan::Reapplied, cli::field::positive(request.mode.rate_mib, "MIB"),
       "estimate times, assuming MIB MiB/s for each transfer"},
      {"parallel", roles.planning + " (all) kubectl", kRulesHeading, InPlan::Reapplied, cli::field::integer(request.mode.parallel, "N", {1, kMost}),
       "with --rate: N transfers run at a time (default 1)"},
  };
}

cli::OptionTable value_rows(engine::Request& request, const SubcommandRoles& roles) {
  return {
      {"show-values", roles.planning + " (all) hplan kubectl", cli::kPlanOutputHeading, InPlan::No, cli::field::flag(request.shows_values),
       "also print the changed values that may be passwords"},
  };
}

cli::OptionTable output_rows(OutputOptions& output, const SubcommandRoles& roles, std::string verbose_help) {
  using cli::kPlanOutputHeading;
  const std::string gated = roles.planning + " " + roles.health;
  const std::vector<Option> formats = cli::format_options(output.format);
  return {
      Option{formats.front(), "all", cli::common(kPlanOutputHeading), InPlan::No}.for_one_cluster(),
      Option{formats.back(), "all", cli::common(kPlanOutputHeading), InPlan::No}.for_one_cluster(),
      {cli::summary_option(output.summary), roles.planning + " kubectl", cli::common(kPlanOutputHeading), InPlan::No},
      {"brief-verdict", roles.planning + " kubectl", kPlanOutputHeading, InPlan::No, cli::field::flag(output.brief_verdict),
       "brief format: print the verdict and warnings even if standard error is not a terminal"},
      Option{"output", "all", kPlanOutputHeading, InPlan::No, cli::field::text(output.file, "FILE", "file").as_output(),
       "write to FILE instead of standard output"}.for_one_cluster(),
      Option{"report", roles.planning + " kubectl", cli::common(kPlanOutputHeading), InPlan::No, cli::field::text(output.report, "FILE.html", "file").as_output(),
       "also write an HTML report"}.for_one_cluster(),
      Option{"save-plan", roles.planning + " (all) kubectl", cli::common(kPlanOutputHeading), InPlan::No, cli::field::text(output.saved_plan, "FILE", "file").as_output(),
       "also save the plan as JSON in FILE"}.for_one_cluster(),
      Option{"metrics", gated + " (all) kubectl", cli::common(kPlanOutputHeading), InPlan::No, cli::field::text(output.metrics, "FILE", "file").as_output(),
       "write Prometheus metrics to FILE"}.for_one_cluster(),
      {"quiet-if-nothing", gated + " (all) kubectl", cli::common(kPlanOutputHeading), InPlan::No, cli::field::flag(output.quiet_if_nothing),
       "print nothing if there is nothing to do"},
      {"color", gated + " (all) kubectl", kPlanOutputHeading, InPlan::No,
       cli::field::choice(output.colour, {{"auto", std::nullopt}, {"always", true}, {"never", false}}),
       "when to colour the text output (default auto)"},
      {"v,verbose", gated + " (all) kubectl", cli::common(kPlanOutputHeading), InPlan::No,
       cli::field::action([&output] { ++output.verbosity; }).as_list(cli::ListKind::Repeated), std::move(verbose_help)},
      {"detailed-exit-code", "all kubectl", kPlanOutputHeading, InPlan::No, cli::field::flag(output.detailed_exit_code),
       std::string(cli::kDetailedExitHelp)},
      {gate_option(output, roles), gated, cli::common(kPlanOutputHeading), InPlan::No},
  };
}
// clang-format on

std::int64_t system_clock() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(now).count();
}

cli::PlanStyle OutputOptions::style() const {
  return {colour.value_or(file.empty() && cli::is_colour_wanted()), verbosity > 0, summary,
          policy().fail_on};
}

engine::Roll Settings::roll_of_nodes() const {
  engine::Roll question = roll;
  question.nodes = drain.nodes;
  return question;
}

}  // namespace ballast::operators
