// SPDX-License-Identifier: BSD-2-Clause
// hsqueeze: which nodes can be switched off, or must be switched on.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "core/strings.hpp"
#include "ganeti/cli/maintenance.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/execute.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/maintenance/squeeze.hpp"
#include "ganeti/planning/replay.hpp"
#include "report/verdict/verdict.hpp"
#include "tools/ganeti_tools.hpp"

namespace ballast::tools::hsqueeze {
namespace {

using namespace ganeti;
using ganeti::cli::Frame;
using ganeti::cli::HsqueezeSettings;
using ganeti::cli::Output;

const Frame& frame() {
  static const Frame kFrame{{"hsqueeze",
                             "hsqueeze -t FILE [OPTION...]",
                             "Finds the nodes that can be powered off while enough capacity stays "
                             "free, or those that must be powered on.",
                             {}},
                            ""};
  return kFrame;
}

void say_plan(const Cluster& cluster, const SqueezePlan& plan, const HsqueezeSettings& settings,
              Output& output) {
  const bool is_verbose = settings.output.verbosity > 1;
  if (is_verbose) output.say(ganeti::cli::squeeze_candidates(cluster, plan));
  output.say(ganeti::cli::squeeze_nodes(cluster, plan, !settings.output.no_headers));
  if (is_verbose && plan.has_shortage())
    output.say("Onlining all nodes will not yield enough capacity\n");
}

/// Without this warning, a plan without steps would not mention the nodes that fail N+1.
void warn_of_n_plus_one(plan::Plan& made) {
  const std::vector<std::string> failing = report::nodes_failing_n_plus_one(made.after);
  if (!made.steps.empty() || failing.empty()) return;
  made.warnings.push_back(
      {"NOT_N_PLUS_ONE", plan::Severity::Warning, "N+1 fails on " + listed(failing), {}, {}});
}

/// What the reference has printed before it dies: an expansion is known as such before the moves
/// are.
void say_before_death(const Cluster& cluster, const SqueezePlan& plan,
                      const HsqueezeSettings& settings, Output& output) {
  if (settings.output.verbosity > 1) output.say(ganeti::cli::squeeze_candidates(cluster, plan));
  if (!plan.expansions.empty())
    output.say(ganeti::cli::squeeze_nodes(cluster, plan, !settings.output.no_headers));
}

std::string_view saved_when(const SqueezePlan& plan) {
  if (plan.is_idle()) return "after hsqueeze doing nothing";
  return plan.to_power_off.empty() ? "after hsqueeze expansion" : "after hsqueeze run";
}

}  // namespace

int run(const ballast::cli::Invocation& invocation, ballast::cli::Streams& streams) {
  auto run = ganeti::cli::start_tool(frame(), ganeti::cli::hsqueeze_table, invocation, streams);
  if (!run) return run.error();
  const HsqueezeSettings& settings = run->settings;
  Output& output = run->output;
  auto read = ganeti::cli::load_snapshot(settings, output);
  if (!read) return read.error();
  Snapshot& snapshot = *read;
  if (const auto limited = ganeti::cli::apply_limits(snapshot, settings.limits, output); !limited)
    return limited.error();
  if (settings.output.save_file) {
    const auto saved = ganeti::cli::save_cluster(snapshot.cluster, snapshot.state,
                                                 *settings.output.save_file + ".original",
                                                 "before hsqueeze run", output);
    if (!saved) return saved.error();
  }
  const bool executes = settings.execute && settings.source.luxi_socket;
  const SqueezePlan plan =
      plan_squeeze(snapshot.cluster, snapshot.state,
                   {settings.tool.minimal_resources, settings.tool.target_resources});
  if (plan.reference_would_die) {
    say_before_death(snapshot.cluster, plan, settings, output);
    return output.fail_with("a drbd instance without a secondary node cannot be moved");
  }
  if (const auto holds =
          replay(plan.cluster, snapshot.state, whole_part(plan.cluster), plan.steps, false);
      !holds) {
    return output.fail(fmt::format("hsqueeze: internal error: the plan is not shown, because {}\n",
                                   holds.error().message));
  }
  say_plan(snapshot.cluster, plan, settings, output);
  const auto say_commands = [&](const ganeti::cli::Delivery& delivery) {
    if (settings.output.prints_commands())
      output.say(ganeti::cli::squeeze_commands(plan, delivery));
  };
  if (settings.execute && !executes && !plan.is_idle()) {
    // The error tells the user to run them instead.
    say_commands({.status = ballast::cli::kDone});
    return output.with_hint(
        output.fail_with("hsqueeze: Execution of commands possible only on LUXI"),
        "-X needs -L on the master node. -C prints the commands instead.");
  }
  if (settings.output.save_file) {
    const auto saved = ganeti::cli::save_cluster(plan.cluster, plan.state,
                                                 *settings.output.save_file + ".squeezed",
                                                 saved_when(plan), output);
    if (!saved) return saved.error();
  }
  // Ganeti's htools-hsqueeze.test demands status 0 although all standby nodes are not enough.
  const ganeti::cli::Delivery planned = ganeti::cli::deliver_plan(
      snapshot, whole_part(snapshot.cluster), settings, {.exempt_block = "NOT_ENOUGH_CAPACITY"},
      [&] {
        auto made = squeeze_plan(snapshot.cluster, snapshot.state, plan);
        made.options = shaping_options(settings);
        warn_of_n_plus_one(made);
        return made;
      },
      output);
  say_commands(planned);
  if (!executes || !planned.may_execute) return planned.status;
  const int executed = ganeti::cli::execute_squeeze(snapshot, plan.to_power_on, plan.steps,
                                                    plan.to_power_off, settings, output);
  return executed == ballast::cli::kDone ? planned.status : executed;
}

}  // namespace ballast::tools::hsqueeze
