// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/maintenance/reboot.hpp"

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::ganeti {
namespace {

std::string group_text(int number, std::size_t count) {
  return fmt::format("group {} of {}", number, count);
}

std::string harm_text(const Cluster& cluster, const Departure& departure) {
  return fmt::format("is {} while {} reboots", departure.is_stopped ? "stopped" : "not mirrored",
                     cluster[departure.node].name);
}

bool has_mirrors(const plan::Plan& plan) {
  return std::ranges::any_of(plan.steps, [](const plan::Step& step) {
    return step.reason.code == "REBOOT_GROUP" && !step.unprotected.empty();
  });
}

std::string colourings_text(const std::array<Colouring, 3>& colourings) {
  return joined(colourings, ", ", [](const Colouring& one) {
    return fmt::format("{} needs {}", one.name, counted(one.classes.size(), "group"));
  });
}

/// How many have a mirror, are on shared storage, or have neither.
std::string kinds_text(const Cluster& cluster, const State& state, const Part& part) {
  std::size_t mirrored = 0;
  std::size_t shared = 0;
  std::size_t single = 0;
  for (const NodeId node : part.nodes) {
    for (const InstanceId i : state[node].primaries) {
      const DiskTemplate kind = cluster[i].disk_template;
      if (has_secondary(kind))
        ++mirrored;
      else
        ++(mirroring_of(kind) == Mirroring::External ? shared : single);
    }
  }
  return fmt::format("instances: {} on DRBD, {} on shared storage, {} on local storage", mirrored,
                     shared, single);
}

/// Why a node is in no group.
std::string left_out_reason(const Cluster& cluster, NodeId id, const RebootOptions& options,
                            bool first_only) {
  const Node& node = cluster[id];
  if (!node.is_vm_capable) return "is not vm_capable";
  if (node.is_offline) return node.is_drained ? "is drained" : "is offline";
  const auto is_wanted = [&](const std::string& tag) {
    return std::ranges::find(*options.node_tags, tag) != options.node_tags->end();
  };
  if (options.node_tags && std::ranges::none_of(node.tags, is_wanted))
    return "has none of the tags of --node-tags";
  if (first_only) return "is not in the first group (--one-step-only)";
  return "has a non-redundant instance (--skip-non-redundant)";
}

}  // namespace

std::string node_names(const Cluster& cluster, const std::vector<NodeId>& nodes) {
  constexpr std::size_t kMost = 10;  // each step of a large group tells them
  const std::size_t named = nodes.size() > kMost + 1 ? kMost : nodes.size();
  std::string text;
  for (std::size_t i = 0; i < named; ++i) {
    if (i > 0) text += i + 1 == nodes.size() ? " and " : ", ";
    text += cluster[nodes[i]].name;
  }
  if (named < nodes.size()) text += fmt::format(" and {} more", nodes.size() - named);
  return text;
}

std::string leave_reason(const Cluster& cluster, NodeId node, const RebootGroup& group, int number,
                         std::size_t count) {
  std::vector<NodeId> others = group.nodes;
  std::erase(others, node);
  std::string text = fmt::format("{} reboots in {}", cluster[node].name, group_text(number, count));
  if (!others.empty()) text += ", with " + node_names(cluster, others);
  return text;
}

std::string reboot_reason(const Cluster& cluster, NodeId node, const RebootGroup& group, int number,
                          std::size_t count, const RebootOptions& options) {
  if (group.nodes.size() == 1) {
    return fmt::format("{}: no other node can reboot together with {}", group_text(number, count),
                       cluster[node].name);
  }
  std::string text = fmt::format("{}: {} share no DRBD instance", group_text(number, count),
                                 node_names(cluster, group.nodes));
  if (!options.offline_maintenance) text += ", and no node receives instances from two of them";
  return text;
}

plan::Wait wait_for(int step, std::string why) {
  plan::Wait wait;
  wait.step = step;
  wait.text = std::move(why);
  return wait;
}

plan::Warning stays_warning(const Cluster& cluster, const Departure& departure) {
  const plan::Subject subject{"instance", cluster[departure.instance].name, ""};
  // Without a block, only the warning can give the reason.
  const std::string text =
      departure.is_pinned ? stays_on(cluster, departure).text : harm_text(cluster, departure);
  const char* stop_code = departure.is_pinned ? "NOT_REDUNDANT" : "STOPPED";
  return {departure.is_stopped ? stop_code : "MIRROR_STAYS",
          plan::Severity::Warning,
          subject.name + " " + text,
          {},
          subject};
}

plan::Blocked stays_on(const Cluster& cluster, const Departure& departure) {
  plan::Blocked why = *departure.obstacle;
  why.code = "STAYS";
  why.subject = {"instance", cluster[departure.instance].name, ""};
  why.text = fmt::format("{}, because it cannot move away and back ({})",
                         harm_text(cluster, departure), why.text);
  return why;
}

CodedText master_risk(const Cluster& cluster, NodeId master) {
  return {"MASTER", fmt::format("{} is the master, so its reboot ends a script (--format shell) "
                                "that runs there. Afterwards, continue the script with "
                                "--resume-from N, where N is the last step that it printed",
                                cluster[master].name)};
}

void add_stop_warnings(plan::Plan& plan, const std::vector<int>& steps,
                       const RebootOptions& options) {
  if (steps.empty()) return;
  if (options.offline_maintenance) {
    plan.warnings.push_back(
        {"OFFLINE_MAINTENANCE",
         plan::Severity::Note,
         fmt::format("{} {} stopped while {} (--offline-maintenance)",
                     counted(steps.size(), "instance"), of_count(steps.size(), "is", "are"),
                     of_count(steps.size(), "its node reboots", "their nodes reboot")),
         steps,
         {}});
    return;
  }
  plan.warnings.push_back(
      {"NOT_REDUNDANT",
       plan::Severity::Warning,
       fmt::format("{} {} down during the reboot", counted(steps.size(), "non-redundant instance"),
                   of_count(steps.size(), "is", "are")),
       steps,
       {}});
}

void add_reboot_words(plan::Plan& plan, const Cluster& cluster, const State& state,
                      const Part& part, const RebootPlan& found, const RebootOptions& options,
                      bool first_only) {
  plan.assumptions.push_back({"REBOOT", "time estimates exclude the reboots"});
  if (has_mirrors(plan)) {
    plan.assumptions.push_back({"RESYNC", "time estimates exclude the DRBD resync after a reboot"});
  }
  if (options.skip_non_redundant || options.ignore_non_redundant)
    plan.notes.push_back({"INSTANCES", kinds_text(cluster, state, part)});
  plan.notes.push_back({"GROUPS", "graph coloring: " + colourings_text(found.colourings) +
                                      "; the smallest result is used"});
  std::vector<bool> is_rebooted(cluster.nodes.size(), false);
  for (const RebootGroup& group : found.shown_groups(first_only)) {
    for (const NodeId node : group.nodes) is_rebooted[node.index()] = true;
  }
  for (const NodeId id : part.nodes) {
    if (is_rebooted[id.index()]) continue;
    plan.deferred.push_back(
        {"NOT_REBOOTED", fmt::format("{} {}", cluster[id].name,
                                     left_out_reason(cluster, id, options, first_only))});
  }
}

std::string reboot_headline(const plan::Plan& plan, std::size_t groups) {
  if (plan.steps.empty())
    return plan.deferred.empty() && plan.blocked.empty()
               ? "Nothing to do: no node needs to be rebooted."
               : "No node is rebooted.";
  const auto count = [](std::optional<std::int64_t> number) {
    return static_cast<std::size_t>(number.value_or(0));
  };
  const std::size_t nodes = count(plan.totals.restarted);
  const std::size_t moved = count(plan.totals.moved);
  // Each deferred entry is a node that is left out.
  const std::string part = plan.deferred.empty() ? "" : fmt::format("{} of ", nodes);
  std::string text =
      fmt::format("Reboot {}{} in {}", part, counted(nodes + plan.deferred.size(), "node"),
                  counted(groups, "group"));
  if (moved > 0) {
    text += fmt::format("; {} {} away and back", counted(moved, "instance"),
                        of_count(moved, "moves", "move"));
  }
  return text + ".";
}

}  // namespace ballast::ganeti
