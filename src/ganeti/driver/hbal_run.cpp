// SPDX-License-Identifier: BSD-2-Clause
// The run of hbal for one node group, in the order in which htools prints it.
#include <fmt/format.h>

#include "core/terminal_layout.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/recovery.hpp"

namespace ballast::ganeti::cli {
namespace {

/// The listings of -p and --print-instances.
OrExit<void> print_listings(const Cluster& cluster, const State& state, const Part& part,
                            const OutputSettings& settings, std::string_view when, Output& output) {
  if (settings.print_instances) {
    output.note(fmt::format("\n{} instance map:\n", when));
    const auto table = instance_table(cluster, state, part);
    if (!table)
      return std::unexpected(
          output.fail(foreign_secondary_line(cluster, table.error(), part, output)));
    output.listing(*table);
  }
  if (settings.node_fields) {
    output.listing(node_listing(cluster, state, part.nodes, *settings.node_fields,
                                fmt::format("{} cluster status:", when)));
  }
  return {};
}

void print_job_sets(const Snapshot& snapshot, const Steps& steps, bool first_only, Output& output) {
  const Cluster& cluster = snapshot.cluster;
  auto sets = job_sets(cluster, steps);
  if (first_only && sets.size() > 1) sets.resize(1);
  const auto lines = job_set_lines(steps, sets, [&](const BalanceStep& step) {
    // The commands of htools would restart an instance that an earlier step has started.
    // They would also migrate from a crashed node if the snapshot says that the instance runs.
    const bool was_down = is_down(cluster, step.instance, snapshot.state[step.instance]);
    if ((was_down && is_recovered(cluster, step.instance, step.before)) ||
        (cluster[step.before.primary].has_crashed && cluster[step.instance].is_running()))
      return guarded_commands(cluster, step.instance, step.move, step.before, step.after);
    return commands_of(cluster, step.instance, step.move, step.after);
  });
  const std::string_view heading =
      first_only ? "First set of jobs:" : "Commands to run to reach the above solution:";
  output.say(fmt::format("\n{}\n{}", heading, commands_for_people(lines)));
}

/// Steps 20 to 27: the plan and what surrounds it.
OrExit<void> print_plan(const Snapshot& snapshot, const Part& part, const BalanceReport& report,
                        const HbalSettings& settings, Output& output) {
  const OutputSettings& how = settings.output;
  const PlanText& text = report.text();
  if (!text.heading.empty()) {
    output.say(fitted(text.heading));
    for (const std::string& line : report.step_lines()) {
      output.say(line);
      output.flush();
    }
  }
  if (report.result().stop == BalanceStop::ReferenceWouldDie) {
    return std::unexpected(
        output.fail(missing_secondary_line(snapshot.cluster, report.result().state, part)));
  }
  output.say((report.found().is_settled ? std::string() : report.summary()) + fitted(text.remark));
  output.say(fitted(
      breach_lines("Rules that remain broken:\n", snapshot.cluster, report.result().state, part)));
  if (auto written = write_results(snapshot, part, report.result().steps, report.result().state,
                                   settings, output);
      !written)
    return written;
  if (auto listed =
          print_listings(snapshot.cluster, report.result().state, part, how, "Final", output);
      !listed)
    return listed;
  if (how.verbosity > 3) output.say(report.totals());
  return {};
}

}  // namespace

OrExit<void> write_results(const Snapshot& snapshot, const Part& part, const Steps& steps,
                           const State& after, const HbalSettings& settings, Output& output) {
  const OutputSettings& how = settings.output;
  if (how.prints_commands()) print_job_sets(snapshot, steps, settings.tool.first_job_group, output);
  if (!how.save_file) return {};

  const std::string path = *how.save_file + ".balanced";
  if (part.group.is_none())
    return save_cluster(snapshot.cluster, after, path, "after balancing", output);
  return save_part(snapshot.cluster, after, part, path, "after balancing", output);
}

OrExit<BalanceReport> plan_group(const Snapshot& snapshot, const Part& part, const Steps& earlier,
                                 const HbalSettings& settings, const Cancelled& is_cancelled,
                                 Output& output) {
  const Cluster& cluster = snapshot.cluster;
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
    return std::unexpected(listed.error());
  }
  if (has_preamble(settings))
    output.say(initial_score_text(snapshot, part, settings.output.verbosity));
  if (settings.tool.explained_instance) {
    const auto explained = explain_subject(snapshot, {&part, 1}, settings, output);
    if (!explained) return std::unexpected(explained.error());
    if (!has_preamble(settings) && !broken.empty()) output.say("\n" + broken);
    return std::unexpected(ballast::cli::kDone);
  }

  auto report = find_plan(snapshot, part, earlier, settings, is_cancelled, output);
  if (!report) return report;
  if (report->found().is_skipped) {
    output.say(report->text().remark);
    return report;
  }
  if (auto printed = print_plan(snapshot, part, *report, settings, output); !printed)
    return std::unexpected(printed.error());
  if (settings.execute && !settings.source.luxi_socket && !report->result().steps.empty()) {
    const Exit status = output.fail_with("hbal: Execution of commands possible only on LUXI");
    // Ganeti's tests compare this error exactly, so scripts do not get the hint.
    output.hint("-X needs -L on the master node; -C prints the commands instead");
    return std::unexpected(status);
  }
  return report;
}

}  // namespace ballast::ganeti::cli
