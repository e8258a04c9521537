// SPDX-License-Identifier: BSD-2-Clause
// hbal: the moves that balance a Ganeti cluster.
#include "ganeti/driver/hbal.hpp"
#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/text.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/execute.hpp"
#include "ganeti/driver/load.hpp"
#include "plan/estimate.hpp"

#include "ganeti/driver/hbal_groups.hpp"
#include "ganeti/driver/hbal_scope.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/engine/crashes.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "tools/ganeti_tools.hpp"

#include <fmt/format.h>

namespace ballast::tools::hbal {
namespace {

using namespace ganeti::cli;  // NOLINT(google-build-using-namespace): the tool is made of these

const Frame& frame() {
  static const Frame kFrame{
      {"hbal",
       "",
       "Plans the moves that balance a Ganeti cluster, and executes them with -L -X.",
       {}},
      ""};
  return kFrame;
}

OptionTable own_table(HbalSettings& settings) {
  return cli::joined_tables({hbal_table(settings), hbal_search_table(settings)});
}

/// Steps 3 to 9 of the run: what is said about the whole cluster. An exit status where the run ends
/// here.
OrExit<void> present_cluster(ganeti::Snapshot& snapshot, const HbalSettings& settings,
                             Output& output) {
  const bool verbose = settings.output.verbosity > 1;
  std::string original;
  if (settings.output.save_file) original = ganeti::write_text(snapshot.cluster, snapshot.state);
  if (verbose) output.say(verbose_cluster_lines(snapshot.cluster));
  if (auto limited = apply_limits(snapshot, settings.limits, output); !limited) return limited;
  const ganeti::Cluster& cluster = snapshot.cluster;
  if (cluster.instances.empty() && !settings.tool.room) {
    output.say("Cluster is empty, exiting.\n");
    return std::unexpected(deliver_plan(
                               snapshot, ganeti::whole_part(cluster), settings, {},
                               [&] { return empty_plan(settings); }, output)
                               .status);
  }
  if (verbose) output.note(split_instances_text(snapshot));
  if (has_preamble(settings)) {
    output.say(fmt::format("Loaded {} nodes, {} instances\n", cluster.nodes.size(),
                           cluster.instances.size()));
  }
  if (verbose && !cluster.common_suffix.empty()) {
    output.say(
        fmt::format("Note: Stripping common suffix of '{}' from names\n", cluster.common_suffix));
  }
  if (!settings.output.save_file) return {};
  return save_text(original, *settings.output.save_file + ".original", "before balancing", output);
}

using ganeti::Steps;

/// The steps are the same in every format, so they fit into --max-time only as -X runs them.
void warn_of_slow_script(const ganeti::Cluster& cluster, const Steps& steps,
                         const Settings& settings, Output& output) {
  const OutputSettings& how = settings.output;
  const ganeti::Window& window = settings.request.limits.window;
  if (!window.seconds || (how.format != Format::Shell && !how.commands_file)) return;
  const auto seconds = static_cast<std::int64_t>(
      sum_of(ganeti::move_tasks(cluster, steps, window.rate_mib), &plan::Task::seconds));
  if (seconds <= *window.seconds) return;
  output.note(fmt::format(
      "hbal: warning: the script runs one step at a time and takes about {}, but --max-time is {}. "
      "{}\n",
      duration_text(seconds), duration_text(*window.seconds),
      window.parallel > 1
          ? "Add --parallel=1 to plan for a script."
          : "Steps without a transfer overlap even with --parallel=1, so lower --max-time."));
}

DeliveryOptions delivery_options(const ganeti::Cluster& cluster, const HbalSettings& settings) {
  // Ganeti's htools-hbal.test demands status 0 if a greedy plan without -E leaves instances on a
  // drained node.
  const bool is_rebalance = settings.request.aims_at<ganeti::aim::Greedy>() &&
                            !settings.has_other_aim() && !settings.request.options.evacuation &&
                            !cluster.is_recovering;
  return {.force = is_forced(cluster, settings),
          .is_first_phase_only = settings.tool.first_job_group,
          .exempt_block = is_rebalance ? "STAYS" : ""};
}

Exit deliver(const ganeti::Snapshot& snapshot, const ganeti::Part& part, const Steps& steps,
             const std::function<plan::Plan()>& describe, const HbalSettings& settings,
             Output& output) {
  warn_of_slow_script(snapshot.cluster, steps, settings, output);
  // find_plan has replayed the steps. Files such as --save-plan are written before the first job.
  const Delivery planned = deliver_plan(
      snapshot, part, settings, delivery_options(snapshot.cluster, settings), describe, output);
  if (!settings.execute || !settings.source.luxi_socket || !planned.may_execute)
    return planned.status;
  // An empty plan is executed too: after a failed copy, nothing is left to move, but a mirror is
  // degraded.
  const auto execute =
      settings.request.limits.window.by_dependencies ? execute_by_dependencies : execute_balancing;
  const Exit executed =
      execute(snapshot, part, steps, settings.tool.first_job_group, settings, output);
  return executed == ballast::cli::kDone ? planned.status : executed;
}

Exit balance_group(const ganeti::Snapshot& snapshot, const ganeti::Part& part,
                   const HbalSettings& settings, Output& output) {
  const auto report =
      plan_group(snapshot, part, {}, settings, when_output_closes(settings), output);
  if (!report) return report.error();
  warn_of_unfinished_drain(snapshot.cluster, report->result(), part, settings, output);
  const auto describe = [&] { return report->plan(); };
  return deliver(snapshot, part, report->result().steps, describe, settings, output);
}

Exit balance_groups(const ganeti::Snapshot& snapshot, const std::vector<ganeti::Part>& groups,
                    const HbalSettings& settings, Output& output) {
  if (settings.tool.explained_instance)
    return explain_subject(snapshot, groups, settings, output).error_or(ballast::cli::kDone);
  const ganeti::Part all = part_of_groups(snapshot, mapped(groups, &ganeti::Part::group));
  const auto joined = plan_groups(snapshot, groups, all, settings, output);
  if (!joined) return joined.error();
  return deliver(snapshot, all, joined->steps, [&] { return joined->plan; }, settings, output);
}

}  // namespace

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  auto started = start_tool(frame(), own_table, invocation, streams);
  if (!started) return started.error();
  started->settings.load.recovers = true;
  const HbalSettings& settings = started->settings;
  Output& output = started->output;
  if (settings.execute && !settings.limits.added_nodes.empty())
    return output.wrong_usage("-X cannot move instances to the simulated nodes of --add-node");
  if (settings.execute && settings.tool.explained_instance)
    return output.wrong_usage("-X cannot be used with --explain, which makes no plan");
  if (settings.tool.explained_instance && settings.output.format == Format::Shell) {
    return output.wrong_usage(
        "--format shell: --explain makes no plan; expected one of text|brief|json|markdown|html");
  }
  if (const std::string complaint = conflicting_tasks(settings); !complaint.empty())
    return output.wrong_usage(complaint);
  auto snapshot = load_snapshot(settings, output);
  if (!snapshot) return snapshot.error();
  if (!settings.request.aims_at<ganeti::aim::Greedy>() || settings.has_other_aim()) {
    if (const auto unique = need_unique_names(*snapshot, output); !unique) return unique.error();
  }
  if (auto presented = present_cluster(*snapshot, settings, output); !presented)
    return presented.error();
  const auto groups = groups_to_plan(*snapshot, settings, output);
  if (!groups) return groups.error();
  // A joined plan is always replayed by name.
  const bool is_joined = groups->size() > 1;
  if (is_joined) {
    if (const auto unique = need_unique_names(*snapshot, output); !unique) return unique.error();
  }
  // These two options get their aim only later.
  if (settings.tool.room || settings.tool.only_storage)
    ganeti::remove_crash_marks(snapshot->cluster);
  ganeti::decide_recovery(*snapshot, *groups, settings.request);
  // Even without a crashed node, -X must not report success while an instance is down.
  snapshot->cluster.is_recovering |= settings.request.aims_at<ganeti::aim::Recovery>();
  // The rates cost a query, so a greedy plan gets them only if it is limited by time or shows it.
  const ganeti::Window& window = settings.request.limits.window;
  const bool shows_times = is_joined || settings.output.shows_plan();
  if (shows_times || window.seconds || window.by_dependencies || settings.has_other_aim() ||
      !settings.request.aims_at<ganeti::aim::Greedy>())
    measure_copy_rates(*snapshot, settings);
  if (is_joined) return balance_groups(*snapshot, *groups, settings, output);
  return balance_group(*snapshot, groups->front(), settings, output);
}

}  // namespace ballast::tools::hbal
