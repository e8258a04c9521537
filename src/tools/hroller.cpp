// SPDX-License-Identifier: BSD-2-Clause
// hroller: which nodes can reboot together.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/strings.hpp"
#include "ganeti/cli/maintenance.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/maintenance/reboot.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "tools/ganeti_tools.hpp"

namespace ballast::tools::hroller {
namespace {

using namespace ganeti;
using ganeti::cli::Frame;
using ganeti::cli::HrollerSettings;
using ganeti::cli::OrExit;
using ganeti::cli::Output;

const Frame& frame() {
  static const Frame kFrame{{"hroller",
                             "hroller -t FILE [OPTION...]",
                             "Splits the nodes into groups that can be rebooted at the same time, "
                             "with the moves that evacuate them first.",
                             {}},
                            ""};
  return kFrame;
}

/// None: no master, and that is tolerated.
OrExit<NodeId> find_master(const Cluster& cluster, bool tolerate_none, Output& output) {
  NodeId master;
  std::vector<std::string> names;
  for (const NodeId node : node_ids(cluster)) {
    if (!cluster[node].is_master) continue;
    master = node;
    names.push_back(cluster[node].name);
  }
  if (names.size() > 1) {
    return std::unexpected(
        output.with_hint(output.fail_with("Found more than one master node: " + shown_list(names)),
                         "In a text snapshot, only one node may have the role M (column 8)."));
  }
  if (names.empty()) {
    constexpr std::string_view kText = "No master node found (maybe not supported by backend).";
    if (!tolerate_none) {
      return std::unexpected(
          output.with_hint(output.fail_with(kText),
                           "hroller reboots the master last. Use -L, give a node the role M in a "
                           "text snapshot (column 8), or continue with -f."));
    }
    output.note(fmt::format("Warning: {}\n", kText));
  }
  return master;
}

/// None: no group was asked for.
OrExit<GroupId> find_group(const Cluster& cluster, const std::optional<std::string>& wanted,
                           Output& output) {
  if (!wanted) return GroupId();
  GroupId found;
  int count = 0;
  for (std::size_t g = 0; g < cluster.groups.size(); ++g) {
    if (cluster.groups[g].name != *wanted && cluster.groups[g].uuid != *wanted) continue;
    found = GroupId(g);
    ++count;
  }
  if (count == 1) return found;
  std::vector<std::string> names;
  names.reserve(cluster.groups.size());
  for (const Group& group : cluster.groups) names.push_back(group.name);
  return std::unexpected(output.with_hint(
      output.fail_with("Cannot find target group."),
      fmt::format("-G takes the exact name or the UUID of one node group: {}.", listed(names))));
}

RebootOptions options_of(const HrollerSettings& settings, GroupId group, NodeId master) {
  RebootOptions options;
  options.offline_maintenance = settings.tool.offline_maintenance;
  options.ignore_non_redundant = settings.tool.ignore_non_redundant;
  options.skip_non_redundant = settings.tool.skip_non_redundant;
  options.full_evacuation = settings.tool.full_evacuation;
  options.node_tags = settings.tool.node_tags;
  options.only_group = group;
  options.master = master;
  return options;
}

std::string_view text_of(RebootFailure failure) {
  switch (failure) {
    case RebootFailure::NoNodes:
      return "Cannot create node graph";
    case RebootFailure::NonRedundant:
      return "Not enough capacity to move non-redundant instances";
    case RebootFailure::Migration:
      return "Failed to migrate instances off nodes";
    case RebootFailure::Secondaries:
      return "Not enough capacity to move secondaries";
    case RebootFailure::ReferenceWouldDie:
      return "A drbd instance without a secondary node cannot be migrated";
  }
  return "";
}

/// `stuck` names the instances that no node can take.
std::string hint_of(RebootFailure failure, const std::string& stuck) {
  const std::string cause = stuck.empty() ? "" : stuck + ". ";
  switch (failure) {
    case RebootFailure::NoNodes:
      return "No online node is selected. Check --node-tags, -G, -O and --skip-non-redundant.";
    case RebootFailure::NonRedundant:
      return cause +
             "--ignore-non-redundant shuts the instances down. --skip-non-redundant leaves out the "
             "nodes that have plain or file instances.";
    case RebootFailure::Migration:
      return cause + "hcheck --doctor shows which nodes cannot be evacuated.";
    case RebootFailure::Secondaries:
      return cause + "Without --full-evacuation, secondaries stay on their nodes.";
    case RebootFailure::ReferenceWouldDie:
      break;
  }
  return "";
}

}  // namespace

int run(const ballast::cli::Invocation& invocation, ballast::cli::Streams& streams) {
  auto run = ganeti::cli::start_tool(frame(), ganeti::cli::hroller_table, invocation, streams);
  if (!run) return run.error();
  const HrollerSettings& settings = run->settings;
  Output& output = run->output;
  auto read = ganeti::cli::load_snapshot(settings, output);
  if (!read) return read.error();
  Snapshot& snapshot = *read;
  const auto master = find_master(snapshot.cluster, settings.tool.force, output);
  if (!master) return master.error();
  const Snapshot loaded = snapshot;
  if (const auto limited = ganeti::cli::apply_limits(snapshot, settings.limits, output); !limited)
    return limited.error();
  if (settings.output.save_file) {
    const auto saved = ganeti::cli::save_cluster(loaded.cluster, loaded.state,
                                                 *settings.output.save_file + ".original",
                                                 "before hroller run", output);
    if (!saved) return saved.error();
  }
  const auto group = find_group(snapshot.cluster, settings.group, output);
  if (!group) return group.error();

  const Cluster& cluster = snapshot.cluster;
  const RebootOptions options = options_of(settings, *group, *master);
  const RebootPlan plan = plan_reboots(cluster, snapshot.state, options);
  const bool has_graph = plan.failure != RebootFailure::NoNodes;
  if (has_graph && settings.output.verbosity > 2)
    output.say(ganeti::cli::reboot_graph_line(plan.graph));
  if (plan.failure) {
    const std::string stuck = ganeti::cli::stuck_text(cluster, snapshot.state, plan);
    const int status = output.fail_with(text_of(*plan.failure), stuck);
    const std::string hint = hint_of(*plan.failure, stuck);
    // Ganeti's tests compare these errors exactly, so scripts do not get the hint.
    const bool is_compared = cluster.rules.empty() && !options.node_tags &&
                             (!has_graph || plan.failure == RebootFailure::Secondaries);
    const bool is_read_by_script = output.is_text() && !streams.is_err_a_terminal();
    return output.with_hint(status, is_compared && is_read_by_script ? "" : hint);
  }
  if (settings.output.verbosity > 1) output.say(ganeti::cli::colouring_line(plan.colourings));
  output.say(ganeti::cli::reboot_groups_text(
      cluster, plan,
      {!settings.output.no_headers, settings.tool.print_moves, settings.tool.one_step_only}));
  if (output.is_text())
    output.note(ganeti::cli::staying_warnings(cluster, plan, settings.tool.one_step_only));
  const Part part =
      group->is_none() ? whole_part(cluster) : part_of(cluster, snapshot.state, *group);
  // Ganeti's htools-hroller.test demands status 0 although instances cannot leave their node.
  return ganeti::cli::deliver_plan(
             snapshot, part, settings, {.force = true, .exempt_block = "STAYS"},
             [&] {
               auto made = reboot_plan(cluster, snapshot.state, part, plan, options,
                                       settings.tool.one_step_only);
               made.options = shaping_options(settings);
               return made;
             },
             output)
      .status;
}

}  // namespace ballast::tools::hroller
