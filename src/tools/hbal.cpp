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
#include "ganeti/driver/tables.hpp"
#include "plan/estimate.hpp"

#include "core/terminal_layout.hpp"
#include "ganeti/driver/hbal_groups.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/planning/goals.hpp"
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

/// --explain starts with its conclusion, unless -v asks for everything.
bool has_preamble(const HbalSettings& settings) {
  return !settings.tool.explained_instance || settings.output.verbosity > 1;
}

/// Steps 3 to 9 of the run: what is said about the whole cluster. An exit status where the run ends
/// here.
OrExit<void> present_cluster(ganeti::Snapshot& snapshot, const HbalSettings& settings,
                             const SearchWish& wish, Output& output) {
  const bool verbose = settings.output.verbosity > 1;
  std::string original;
  if (settings.output.save_file) original = ganeti::write_text(snapshot.cluster, snapshot.state);
  if (verbose) output.say(verbose_cluster_lines(snapshot.cluster));
  if (auto limited = apply_limits(snapshot, settings.limits, output); !limited) return limited;
  const ganeti::Cluster& cluster = snapshot.cluster;
  if (cluster.instances.empty() && !wish.room) {
    output.say("Cluster is empty, exiting.\n");
    return tl::unexpected(deliver_plan(
        snapshot, ganeti::whole_part(cluster), settings, false,
        [&] { return empty_plan(settings); }, output));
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

/// The listings of -p and --print-instances.
OrExit<void> print_listings(const ganeti::Cluster& cluster, const ganeti::State& state,
                            const ganeti::Part& part, const OutputSettings& settings,
                            std::string_view when, Output& output) {
  if (settings.print_instances) {
    output.note(fmt::format("\n{} instance map:\n", when));
    const auto table = ganeti::cli::instance_table(cluster, state, part);
    if (!table)
      return tl::unexpected(
          output.fail(foreign_secondary_line(cluster, table.error(), part, output)));
    output.listing(*table);
  }
  if (settings.node_fields) {
    output.listing(node_listing(cluster, state, part.nodes, *settings.node_fields,
                                fmt::format("{} cluster status:", when)));
  }
  return {};
}

/// Steps 20 to 27: the plan and what surrounds it.
OrExit<void> print_plan(const ganeti::Snapshot& snapshot, const ganeti::Part& part,
                        const BalanceReport& report, const FoundPlan& found,
                        const HbalSettings& settings, Output& output) {
  const OutputSettings& how = settings.output;
  if (!found.is_said) {
    output.say(fitted(found.heading));
    for (const std::string& line : report.step_lines()) {
      output.say(line);
      output.flush();
    }
  }
  if (report.result().stop == ganeti::BalanceStop::ReferenceWouldDie) {
    return tl::unexpected(
        output.fail(missing_secondary_line(snapshot.cluster, report.result().state, part)));
  }
  output.say((found.is_settled ? std::string() : report.summary()) + fitted(found.remark));
  output.say(fitted(
      breach_lines("Rules that remain broken:\n", snapshot.cluster, report.result().state, part)));
  if (how.commands_file) {
    if (auto printed = report.print_commands(*how.commands_file, output); !printed) return printed;
  }
  if (how.save_file) {
    auto saved = save_part(snapshot.cluster, report.result().state, part,
                           *how.save_file + ".balanced", "after balancing", output);
    if (!saved) return saved;
  }
  if (auto listed =
          print_listings(snapshot.cluster, report.result().state, part, how, "Final", output);
      !listed)
    return listed;
  if (how.verbosity > 3) output.say(report.totals());
  return {};
}

using ganeti::Steps;

/// The steps are the same in every format, so they fit into --max-time only as -X runs them.
void warn_of_slow_script(const ganeti::Cluster& cluster, const Steps& steps,
                         const OutputSettings& how, const SearchWish& wish, Output& output) {
  if (!wish.max_seconds || (how.format != Format::Shell && !how.commands_file)) return;
  const auto seconds = static_cast<std::int64_t>(
      sum_of(ganeti::move_tasks(cluster, steps, how.rate_mib), &plan::Task::seconds));
  if (seconds <= *wish.max_seconds) return;
  output.note(fmt::format(
      "hbal: warning: the script runs one step at a time and takes about {}, but --max-time is {}. "
      "{}\n",
      duration_text(seconds), duration_text(*wish.max_seconds),
      how.parallel > 1
          ? "Add --parallel=1 to plan for a script."
          : "Steps without a transfer overlap even with --parallel=1, so lower --max-time."));
}

Exit deliver(const ganeti::Snapshot& snapshot, const ganeti::Part& part, const Steps& steps,
             const std::function<plan::Plan()>& describe, const HbalSettings& settings,
             const SearchWish& wish, Output& output) {
  warn_of_slow_script(snapshot.cluster, steps, settings.output, wish, output);
  // find_plan has replayed the steps. Files such as --save-plan are written before the first job.
  const Exit planned = deliver_plan(snapshot, part, settings, is_forced(snapshot.cluster, settings),
                                    describe, output);
  if (!settings.execute || !settings.source.luxi_socket || !may_execute(planned, settings))
    return planned;
  // An empty plan is executed too: after a failed copy, nothing is left to move, but a mirror is
  // degraded.
  const auto execute = settings.tool.by_dependencies ? execute_by_dependencies : execute_balancing;
  const Exit executed = execute(snapshot, steps, settings.tool.first_job_group, settings, output);
  return executed == ballast::cli::kDone ? planned : executed;
}

/// Finds the plan of a group, and prints its text. `earlier` are the steps of other groups.
OrExit<BalanceReport> plan_group(const ganeti::Snapshot& snapshot, const ganeti::Part& part,
                                 const Steps& earlier, const HbalSettings& settings,
                                 const SearchWish& wish, Output& output) {
  const ganeti::Cluster& cluster = snapshot.cluster;
  const std::string broken =
      fitted(breach_lines("Rules that are broken:\n", cluster, snapshot.state, part));
  if (has_preamble(settings)) {
    output.say(fmt::format("Group size {} nodes, {} instances\nSelected node group: {}\n",
                           part.nodes.size(), part.instances.size(), cluster[part.group].name));
    output.say(health_text(snapshot, part, settings) + broken);
  }
  if (auto listed =
          print_listings(cluster, snapshot.state, part, settings.output, "Initial", output);
      !listed) {
    return tl::unexpected(listed.error());
  }
  const InitialScore initial(snapshot, part);
  if (has_preamble(settings)) output.say(initial.text(settings.output.verbosity));
  if (settings.tool.explained_instance) {
    const auto explained = explain_instance(snapshot, part, settings, output);
    if (!explained) return tl::unexpected(explained.error());
    if (!has_preamble(settings) && !broken.empty()) output.say("\n" + broken);
    return tl::unexpected(ballast::cli::kDone);
  }
  // The score does not show whether a node needs relief, so only the user's -e ends that run here.
  const bool heeds_score = wish.minimized != ganeti::Minimized::Cost ||
                           settings.balance.min_score > ganeti::BalanceOptions{}.min_score;
  if (heeds_score && !wish.has_other_aim() && !cluster.is_recovering && broken.empty() &&
      initial.is_good_enough(settings.balance) && !settings.balance.non_redundant_moves &&
      (!wish.minimized || ganeti::meets_goals(cluster, snapshot.state, part))) {
    output.say(initial.nothing_to_do(settings.balance));
    return BalanceReport(snapshot, part, initial.unchanged(snapshot), settings);
  }
  auto found = find_plan_after(earlier, snapshot, part, settings, wish, output);
  if (!found) return tl::unexpected(found.error());
  BalanceReport report(snapshot, part, found->result, settings);
  report.add_options(shaping_options(wish));
  report.add_findings(found->notes, found->blocked);
  report.add_warnings(found->warnings);
  if (auto printed = print_plan(snapshot, part, report, *found, settings, output); !printed)
    return tl::unexpected(printed.error());
  if (settings.execute && !settings.source.luxi_socket && !report.result().steps.empty()) {
    const Exit status = output.fail_with("hbal: Execution of commands possible only on LUXI");
    // Ganeti's tests compare this error exactly, so scripts do not get the hint.
    output.hint("-X needs -L on the master node; -C prints the commands instead");
    return tl::unexpected(status);
  }
  return report;
}

Exit balance_group(const ganeti::Snapshot& snapshot, const ganeti::Part& part,
                   const HbalSettings& settings, const SearchWish& wish, Output& output) {
  const auto report = plan_group(snapshot, part, {}, settings, wish, output);
  if (!report) return report.error();
  warn_of_unfinished_drain(snapshot.cluster, report->result().state, part, settings, output);
  const auto describe = [&] { return report->plan(); };
  return deliver(snapshot, part, report->result().steps, describe, settings, wish, output);
}

Exit balance_groups(const ganeti::Snapshot& snapshot, const std::vector<ganeti::Part>& groups,
                    const HbalSettings& settings, const SearchWish& wish, Output& output) {
  ganeti::Snapshot now = snapshot;
  Steps steps;
  std::vector<plan::Plan> plans;
  for (const ganeti::Part& part : groups) {
    output.say("\n");
    const auto report = plan_group(now, part, steps, settings, wish, output);
    if (!report) return report.error();
    warn_of_unfinished_drain(now.cluster, report->result().state, part, settings, output);
    plans.push_back(report->plan());
    append_all(steps, report->result().steps);
    // A placement rule can tie instances of different groups.
    now.state = report->result().state;
  }

  if (!steps.empty()) {
    output.say(
        fmt::format("\nAll node groups: {}, about {}.\n", counted(steps.size(), "step"),
                    duration_text(seconds_of(now.cluster, steps, window_of(settings, wish)))));
  }
  const auto describe = [&] { return joined_plan(snapshot, groups, plans); };
  return deliver(snapshot, ganeti::whole_part(now.cluster), steps, describe, settings, wish,
                 output);
}

/// Each of these is one question; a second one would be left without an answer.
std::string too_many_aims(const HbalSettings& settings, const SearchWish& wish) {
  std::vector<std::string> aims;
  if (settings.tool.explained_instance) aims.emplace_back("--explain");
  if (wish.room) aims.emplace_back("--make-room");
  if (wish.only_storage) aims.emplace_back("--only-storage");
  if (wish.recover) aims.emplace_back("--recover");
  if (wish.repair) aims.emplace_back("--repair");
  if (!wish.only_above.empty()) aims.emplace_back("--only-above");
  if (!aims.empty() && !wish.repair && settings.balance.non_redundant_moves)
    aims.emplace_back("--move-non-redundant");
  if (wish.asks_for_search()) aims.emplace_back(wish.minimized ? "--minimize" : "--search");
  if (aims.size() < 2) return "";
  return fmt::format("{} and {} cannot be used together", aims[0], aims[1]);
}

}  // namespace

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  SearchWish wish;
  auto started = start_tool(frame(), hbal_table, invocation, streams, hbal_search_table(wish));
  if (!started) return started.error();
  if (wish.is_wanted || wish.has_other_aim() || started->settings.balance.non_redundant_moves)
    started->settings.load.counts_once = true;
  const bool recovers = wish.recover || wish.minimized;
  started->settings.load.recovers = recovers;
  if (!started->settings.tool.by_dependencies) {
    started->settings.tool.by_dependencies = recovers;
    started->settings.output.parallel = recovers ? kDefaultParallelCopies : plan::kAllTransfers;
  }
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
  if (const std::string complaint = too_many_aims(settings, wish); !complaint.empty())
    return output.wrong_usage(complaint);
  auto snapshot = load_snapshot(settings, output);
  if (!snapshot) return snapshot.error();
  if (wish.is_wanted || wish.has_other_aim()) {
    if (const auto unique = need_unique_names(*snapshot, output); !unique) return unique.error();
  }
  if (auto presented = present_cluster(*snapshot, settings, wish, output); !presented)
    return presented.error();
  if (const auto groups = groups_to_join(*snapshot, settings, wish); !groups.empty()) {
    measure_copy_rates(*snapshot, settings);
    return balance_groups(*snapshot, groups, settings, wish, output);
  }
  const auto part = choose_group(*snapshot, settings.group, output);
  if (!part) return part.error();
  // Even without a crashed node, -X must not report success while an instance is down.
  snapshot->cluster.is_recovering |= wish.recover;
  // The output of htools has no times.
  if (settings.tool.by_dependencies || !repeats_htools(settings, snapshot->cluster))
    measure_copy_rates(*snapshot, settings);
  return balance_group(*snapshot, *part, settings, wish, output);
}

}  // namespace ballast::tools::hbal
