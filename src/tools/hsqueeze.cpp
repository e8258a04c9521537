// SPDX-License-Identifier: BSD-2-Clause
// hsqueeze: which nodes can be switched off, or must be switched on.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "ganeti/cli/maintenance.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/execute.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/maintenance/squeeze.hpp"
#include "ganeti/planning/replay.hpp"
#include "tools/ganeti_tools.hpp"

namespace ballast::tools::hsqueeze {
namespace {

using namespace ganeti;
using ganeti::cli::Frame;
using ganeti::cli::HsqueezeSettings;
using ganeti::cli::OrExit;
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
  if (is_verbose && !plan.is_enough)
    output.say("Onlining all nodes will not yield enough capacity\n");
}

/// What the reference has printed before it dies: an expansion is known as such before the moves
/// are.
void say_before_death(const Cluster& cluster, SqueezePlan plan, const HsqueezeSettings& settings,
                      Output& output) {
  if (settings.output.verbosity > 1) output.say(ganeti::cli::squeeze_candidates(cluster, plan));
  if (plan.action != SqueezeAction::Expand) return;
  plan.nodes.clear();
  output.say(ganeti::cli::squeeze_nodes(cluster, plan, !settings.output.no_headers));
}

OrExit<void> give_commands(const SqueezePlan& plan, const HsqueezeSettings& settings,
                           Output& output) {
  if (!settings.output.commands_file) return {};
  return ganeti::cli::give_squeeze_commands(plan, *settings.output.commands_file, output);
}

SqueezeOptions squeeze_options(const HsqueezeSettings& settings, bool keeps_reserved) {
  return {settings.tool.minimal_resources, settings.tool.target_resources, keeps_reserved,
          settings.execute && settings.source.luxi_socket};
}

/// The default text repeats what htools says. A plan that is run must not power off a node that is
/// reserved for a forthcoming instance, nor take a powered-off node for a full one, which would
/// power all standby nodes on again right after a squeeze.
SqueezePlan safe_plan(const Snapshot& snapshot, const HsqueezeSettings& settings,
                      SqueezePlan plan) {
  SqueezeOptions options = squeeze_options(settings, false);
  options.ignores_powered_off = std::ranges::any_of(snapshot.cluster.nodes, [](const Node& node) {
    return node.is_offline && node.total_mem == 0;
  });
  if (options.ignores_powered_off) plan = plan_squeeze(snapshot.cluster, snapshot.state, options);
  options.keeps_reserved = takes_reserved_places(plan, snapshot.state);
  return options.keeps_reserved ? plan_squeeze(snapshot.cluster, snapshot.state, options) : plan;
}

std::string_view saved_when(SqueezeAction action) {
  switch (action) {
    case SqueezeAction::Expand:
      return "after hsqueeze expansion";
    case SqueezeAction::Squeeze:
      return "after hsqueeze run";
    case SqueezeAction::Nothing:
      return "after hsqueeze doing nothing";
  }
  return "";
}

}  // namespace

int run(const ballast::cli::Invocation& invocation, ballast::cli::Streams& streams) {
  auto run = ganeti::cli::start_tool(frame(), ganeti::cli::hsqueeze_table, invocation, streams);
  if (!run) return run.error();
  ganeti::cli::exempt_listing(run->settings);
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
  SqueezePlan plan =
      plan_squeeze(snapshot.cluster, snapshot.state, squeeze_options(settings, false));
  // With -X, the printed plan has to be the one that is executed.
  if (executes && takes_reserved_places(plan, snapshot.state))
    plan = plan_squeeze(snapshot.cluster, snapshot.state, squeeze_options(settings, true));
  const bool is_as_htools = false;
  if (!executes && !is_as_htools) plan = safe_plan(snapshot, settings, std::move(plan));
  if (plan.reference_would_die) {
    say_before_death(snapshot.cluster, plan, settings, output);
    return output.fail_with("a drbd instance without a secondary node cannot be moved");
  }
  if (const auto holds =
          replay(plan.cluster, snapshot.state, whole_part(plan.cluster), plan.balance.steps, false);
      !holds) {
    return output.fail(fmt::format("hsqueeze: internal error: the plan is not shown, because {}\n",
                                   holds.error().message));
  }
  say_plan(snapshot.cluster, plan, settings, output);
  if (const auto given = give_commands(plan, settings, output); !given) return given.error();
  if (settings.execute && !executes && plan.action != SqueezeAction::Nothing) {
    return output.with_hint(
        output.fail_with("hsqueeze: Execution of commands possible only on LUXI"),
        "-X needs -L on the master node. -C prints the commands instead.");
  }
  if (settings.output.save_file) {
    const auto saved = ganeti::cli::save_cluster(plan.cluster, plan.balance.state,
                                                 *settings.output.save_file + ".squeezed",
                                                 saved_when(plan.action), output);
    if (!saved) return saved.error();
  }
  const SqueezePlan own = is_as_htools ? safe_plan(snapshot, settings, plan) : plan;
  if (own.action != plan.action || own.nodes != plan.nodes) {
    output.note(
        "Warning: like htools, this output counts powered-off nodes as full and ignores "
        "forthcoming "
        "instances. Add --format text, or any other format, for the corrected plan.\n");
  }
  const ganeti::cli::Delivery planned = ganeti::cli::deliver_plan(
      snapshot, whole_part(snapshot.cluster), settings, false,
      [&] {
        auto made = squeeze_plan(snapshot.cluster, snapshot.state, own);
        made.options = shaping_options(settings);
        ganeti::cli::warn_of_lost_redundancy(snapshot, own, made);
        return made;
      },
      output);
  if (!executes || !planned.may_execute) return planned.status;
  const auto execute = plan.action == SqueezeAction::Squeeze ? ganeti::cli::execute_power_off
                                                             : ganeti::cli::execute_power_on;
  const int executed = execute(snapshot, plan.balance.steps, plan.nodes, settings, output);
  return executed == ballast::cli::kDone ? planned.status : executed;
}

}  // namespace ballast::tools::hsqueeze
