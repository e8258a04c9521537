// SPDX-License-Identifier: BSD-2-Clause
// The options and the words of hroller and hsqueeze.
#include "ganeti/cli/maintenance.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/maintenance/squeeze.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/planning/node_step.hpp"

namespace ballast::ganeti::cli {
namespace {

std::string class_sizes(const Colouring& colouring) {
  std::string sizes;
  for (const auto& colour_class : colouring.classes)
    sizes += fmt::format("{}{}", sizes.empty() ? "" : ",", colour_class.size());
  return fmt::format("{}: {} ({})", colouring.name, colouring.classes.size(), sizes);
}

std::string names(const Cluster& cluster, const std::vector<NodeId>& nodes, char separator) {
  std::string text;
  for (const NodeId node : nodes) {
    if (node != nodes.front()) text += separator;
    text += cluster[node].name;
  }
  return text;
}

/// In the order of the instances. As in htools, a migration to the secondary is not listed.
std::string moves_text(const Cluster& cluster, const RebootGroup& group) {
  std::vector<MadeMove> moves = filtered(
      group.departures,
      [](const Departure& one) { return one.move && one.move->move.kind != MoveKind::Failover; },
      [](const Departure& one) { return *one.move; });
  std::ranges::sort(moves, {}, &MadeMove::instance);
  std::string text;
  for (const MadeMove& move : moves) {
    const Instance& instance = cluster[move.instance];
    text += fmt::format("  {} {}", instance.name, cluster[move.after.primary].name);
    if (has_secondary(instance.disk_template)) text += " " + cluster[move.after.secondary].name;
    text += '\n';
  }
  return text;
}

}  // namespace

std::string reboot_graph_line(const RebootGraph& graph) {
  const std::size_t last = graph.first + graph.adjacency.size() - 1;
  std::string vertices;
  for (std::size_t v = 0; v < graph.adjacency.size(); ++v) {
    std::string ends;
    for (const NodeId n : graph.adjacency[v])
      ends += fmt::format("{}{}", ends.empty() ? "" : ",", n.index());
    vertices += fmt::format("{}({},[{}])", v == 0 ? "" : ",", graph.first + v, ends);
  }
  return fmt::format("Node Graph: array ({},{}) [{}]\n", graph.first, last, vertices);
}

std::string colouring_line(const std::array<Colouring, 3>& colourings) {
  std::vector<const Colouring*> order;
  order.reserve(colourings.size());
  for (const Colouring& colouring : colourings) order.push_back(&colouring);
  const auto size = [](const Colouring* colouring) { return colouring->classes.size(); };
  std::ranges::stable_sort(order, std::greater<>{}, size);
  std::string line;
  for (auto it = order.rbegin(); it != order.rend(); ++it) {
    if (it != order.rbegin()) line += size(*it) == size(*std::prev(it)) ? " TIE " : " LOOSE ";
    line += class_sizes(**it);
  }
  return line + '\n';
}

std::string reboot_groups_text(const Cluster& cluster, const RebootPlan& plan,
                               const RebootReportOptions& options) {
  std::string text;
  if (options.with_heading)
    text += options.first_only ? "'First Reboot Group'\n" : "'Node Reboot Groups'\n";
  for (const RebootGroup& group : plan.shown_groups(options.first_only)) {
    text += names(cluster, group.nodes, options.first_only ? '\n' : ',') + '\n';
    if (options.with_moves) text += moves_text(cluster, group);
  }
  return text;
}

std::string staying_warnings(const Cluster& cluster, const RebootPlan& plan, bool first_only) {
  std::string text;
  for (const RebootGroup& group : plan.shown_groups(first_only)) {
    for (const Departure& one : group.departures) {
      if (!one.obstacle) continue;
      text +=
          fmt::format("Warning: {} {}\n", cluster[one.instance].name, stays_on(cluster, one).text);
    }
  }
  return text;
}

// clang-format off
OptionTable hroller_table(HrollerSettings& s) {
  HrollerSettings::Own& own = s.tool;
  return {
      {"offline-maintenance", "hroller:6", common(kTaskHeading), InPlan::Recorded,
       field::flag(own.offline_maintenance), "plan as if every instance were shut down"},
      {"node-tags", "hroller:10", common(kLimitHeading), InPlan::Recorded,
       comma_separated(own.node_tags, "TAG,...", "string"), "reboot only nodes that have one of these tags"},
      {"print-moves", "hroller:13", common(kOutputHeading), InPlan::No,
       field::flag(own.print_moves), "print the moves that evacuate each group"},
      {"full-evacuation", "hroller:14", common(kTaskHeading), InPlan::Recorded,
       field::flag(own.full_evacuation), "also move DRBD secondaries away"},
      {"skip-non-redundant", "hroller:15", common(kTaskHeading), InPlan::Recorded,
       field::flag(own.skip_non_redundant), "skip nodes that have a plain or file instance"},
      {"ignore-non-redundant", "hroller:16", common(kTaskHeading), InPlan::Recorded,
       field::flag(own.ignore_non_redundant), "shut down plain and file instances instead of moving them"},
      {"f,force", "hroller:17", kTaskHeading, InPlan::No,
       field::flag(own.force), "continue despite warnings"},
      {"one-step-only", "hroller:18", kLimitHeading, InPlan::Recorded,
       field::flag(own.one_step_only), "print the first step only"},
      {"shared-movable", "hroller", kTaskHeading, InPlan::No,
       field::action([] {}), "no effect: instances on shared storage always migrate"},
  };
}

OptionTable hsqueeze_table(HsqueezeSettings& s) {
  return {
      {"minimal-resources", "hsqueeze:4", common(kTaskHeading), InPlan::Recorded,
       real_number(s.tool.minimal_resources, "minimal resources", "FACTOR"), "power on a standby node if a node has capacity for fewer than FACTOR standard instances"},
      {"target-resources", "hsqueeze:5", common(kTaskHeading), InPlan::Recorded,
       real_number(s.tool.target_resources, "target resources", "FACTOR"), "keep capacity for FACTOR standard instances on each node after powering nodes off"},
  };
}
// clang-format on

Value shaping_options(const HrollerSettings& settings) {
  return with_recorded(shaping_options(static_cast<const Settings&>(settings)), hroller_table,
                       settings);
}

Value shaping_options(const HsqueezeSettings& settings) {
  return with_recorded(shaping_options(static_cast<const Settings&>(settings)), hsqueeze_table,
                       settings);
}

namespace {

std::string comma_names(const Cluster& cluster, const std::vector<NodeId>& nodes) {
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const NodeId node : nodes) names.push_back(cluster[node].name);
  return join(names, ",");
}

/// Unlike hbal, these commands name instances in full and nodes without the common suffix.
std::vector<std::string> move_lines(const SqueezePlan& plan) {
  const Cluster full_names = with_full_instance_names(plan.cluster);
  return command_lines(full_names, plan.steps, job_sets(full_names, plan.steps));
}

/// The commands of htools, and those that it lacks: Ganeti powers off only offline nodes, and moves
/// nothing to them.
std::vector<std::string> all_lines(const SqueezePlan& plan) {
  std::vector<std::string> lines;
  const auto add = [&](std::string_view title, const std::vector<NodeId>& nodes, auto command) {
    if (!lines.empty() || plan.expansions.empty()) lines.emplace_back();
    lines.push_back(fmt::format("echo {} Commands", title));
    for (const NodeId node : nodes) lines.push_back("  " + command(plan.cluster[node]));
  };
  const auto gnt_node = [](std::string_view before, std::string_view after = "") {
    return [=](const Node& node) {
      return fmt::format("gnt-node {} {}{}", before, shell_operand(node.alias), after);
    };
  };
  // These are lists, whose result set -e would misjudge.
  const auto or_exit = [](auto command) {
    return [=](const Node& node) { return fmt::format("{{ {}; }} || exit 1", command(node)); };
  };
  if (!plan.expansions.empty()) add("Power", plan.to_power_on, gnt_node("power -f on"));
  if (!plan.to_power_on.empty()) add("Online", plan.to_power_on, or_exit(online_command));
  append_all(lines, move_lines(plan));
  if (plan.to_power_off.empty()) return lines;
  add("Tagging", plan.to_power_off, gnt_node("add-tags", " htools:standby:auto"));
  add("Offline", plan.to_power_off, or_exit(offline_command));
  add("Power", plan.to_power_off, gnt_node("power -f off"));
  return lines;
}

}  // namespace

std::string squeeze_candidates(const Cluster& cluster, const SqueezePlan& plan) {
  return fmt::format("Offline candidates: {}\nOnline candidates: {}\n",
                     comma_names(cluster, plan.offline_candidates),
                     comma_names(cluster, plan.online_candidates));
}

std::string squeeze_nodes(const Cluster& cluster, const SqueezePlan& plan, bool with_heading) {
  std::string text;
  const auto add = [&](std::string_view heading, const std::vector<NodeId>& nodes) {
    if (with_heading) text += fmt::format("'{}'\n", heading);
    for (const NodeId node : nodes) text += cluster[node].name + "\n";
  };
  if (plan.is_idle()) add("No action", {});
  if (!plan.expansions.empty()) add("Nodes to online", plan.to_power_on);
  if (!plan.to_power_off.empty()) add("Nodes to offline", plan.to_power_off);
  return text;
}

std::string squeeze_commands(const SqueezePlan& plan, const Delivery& delivery) {
  std::vector<std::string> lines =
      plan.is_idle() ? std::vector<std::string>{"echo Nothing to do"} : all_lines(plan);
  // Otherwise, a shell would power a node off after a failed migration.
  if (!plan.is_idle()) lines.insert(lines.begin(), "set -e");
  if (delivery.status != ballast::cli::kDone && delivery.status != ballast::cli::kHasChanges)
    lines.insert(delivery.may_execute ? lines.end() : lines.begin(),
                 fmt::format("exit {}", delivery.status));
  return "\nCommands to run:\n" + commands_for_people(lines);
}

namespace {

std::string_view kind_text(DiskTemplate disk_template) {
  if (has_secondary(disk_template)) return "mirrored";
  return mirroring_of(disk_template) == Mirroring::External ? "on shared storage" : "not mirrored";
}

std::string instance_with_size(const Cluster& cluster, InstanceId id) {
  const Instance& instance = cluster[id];
  return fmt::format("{} ({}, {} MiB memory, {} MiB disk)", instance.name,
                     kind_text(instance.disk_template), instance.memory_mib, instance.disk_mib);
}

/// ", kept together by pairs (pair:1)"
std::string bond_text(const Cluster& cluster, const std::vector<InstanceId>& set) {
  if (set.size() < 2) return "";
  std::vector<std::string> names;
  for (const InstanceId id : set) {
    for (const RuleId rule : cluster[id].rules) {
      const PlacementRule& one = cluster.rules[rule];
      if (one.is_bond() && !contains(names, one.name)) names.push_back(one.name);
    }
  }
  return ", kept together by " + join(names, ", ");
}

/// "app1: memory: needs 8192 MiB, 3072 MiB unallocated on n2"
std::string not_there_text(const Cluster& cluster, const State& state, const NotThere& one,
                           bool is_set) {
  if (!one.why && one.target.is_none()) return "a rule keeps it with an instance that cannot move";
  const std::string whom = is_set ? cluster[one.instance].name + ": " : "";
  if (one.why) return whom + refusal_text(cluster, state, cluster[one.instance], *one.why);
  return fmt::format("{}it must stay with instances that move to {}, which cannot take it", whom,
                     cluster[one.target].name);
}

std::string left_text(const Cluster& cluster, const State& state, const InstanceLeft& left) {
  constexpr std::size_t kMostTold = 3;
  const auto members =
      mapped(left.set, [&](InstanceId id) { return instance_with_size(cluster, id); });
  std::string text = fmt::format("no node except {} can take {}{}", cluster[left.node].name,
                                 join(members, " and "), bond_text(cluster, left.set));
  std::vector<std::string> reasons;
  for (const NotThere& one : left.tried) {
    std::string reason = not_there_text(cluster, state, one, left.set.size() > 1);
    if (!contains(reasons, reason)) reasons.push_back(std::move(reason));
  }
  const std::size_t told = std::min(kMostTold, reasons.size());
  for (std::size_t i = 0; i < told; ++i) text += (i == 0 ? ": " : "; ") + reasons[i];
  if (reasons.size() > told) text += fmt::format(" and {} more reasons", reasons.size() - told);
  return text;
}

}  // namespace

std::string stuck_text(const Cluster& cluster, const State& state, const RebootPlan& plan) {
  constexpr std::size_t kMostNamed = 10;
  std::string text;
  for (std::size_t i = 0; i < std::min(plan.stuck.size(), kMostNamed); ++i)
    text += (i == 0 ? "" : "; ") + left_text(cluster, state, plan.stuck[i]);
  if (plan.stuck.size() > kMostNamed)
    text += fmt::format("; and {} more nodes", plan.stuck.size() - kMostNamed);
  return text;
}

}  // namespace ballast::ganeti::cli
