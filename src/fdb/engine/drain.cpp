// SPDX-License-Identifier: BSD-2-Clause
// Permanent and temporary drains, and the database as a member of a pool.
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "fdb/checks/outage.hpp"
#include "fdb/checks/states.hpp"
#include "fdb/engine/questions.hpp"
#include "fdb/model/spec.hpp"
#include "operators/judge/outage.hpp"
#include "plan/gate.hpp"
#include "report/text/summary.hpp"
#include "report/text/words.hpp"
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>

namespace ballast::fdb {
namespace {

std::string step_text(const std::optional<int>& step, bool is_done) {
  if (step) return fmt::format("step {}", *step);
  return is_done ? "already" : "never";
}

/// Names that the part could have been meant to be.
std::vector<std::string_view> names_like(const DrainPart& part, const Cluster& snapshot) {
  std::vector<std::string_view> names;
  for (const ProcessGroup& group : snapshot.groups) {
    if (part.option == "--node" && group.pod) names.push_back(group.pod->node);
    if (part.option == "--zone") names.push_back(group.fault_domain);
  }
  return names;
}

/// The commands that start a drain. Without the cordon, a replacement may land on the same node.
std::vector<std::string> drain_commands(const Cluster& snapshot,
                                        const std::vector<DrainPart>& parts,
                                        const DrainSelection& selection,
                                        const ClusterSpec& desired) {
  std::set<std::string> nodes(selection.nodes.begin(), selection.nodes.end());
  std::vector<std::string> commands;
  for (const DrainPart& part : parts) {
    if (part.option == "--node-label")
      commands.push_back("kubectl cordon -l " + shell_word(part.value));
    if (part.option == "--zone") nodes.merge(nodes_in_zone(snapshot, part.value));
  }
  for (const std::string& node : nodes) commands.push_back("kubectl cordon " + shell_word(node));
  commands.push_back(
      fmt::format("kubectl -n {} patch foundationdbcluster {} --type merge -p {}",
                  shell_word(snapshot.name_space), shell_word(snapshot.name),
                  shell_quoted(fmt::format(R"({{"spec":{{"processGroupsToRemove":{}}}}})",
                                           plan::jq_list(desired.groups_to_remove)))));
  return commands;
}

std::string selection_text(const std::vector<DrainPart>& parts) {
  const auto selected = mapped(parts, [](const DrainPart& part) {
    return part.option == "--condition" ? "the process groups with " + part.text : part.text;
  });
  return selected.size() == 2 ? selected[0] + " and " + selected[1] : ballast::listed(selected, 3);
}

std::string drain_goal(const Cluster& snapshot, const std::vector<DrainPart>& parts,
                       const std::vector<std::string>& ids) {
  return fmt::format("Drain {} of {} (namespace {}) permanently: replace {}.",
                     selection_text(parts), snapshot.name, snapshot.name_space,
                     ballast::listed(ids, 3));
}

std::unexpected<std::vector<Diagnostic>> refuse_part(const DrainPart& part,
                                                     const Cluster& snapshot) {
  const std::string kind = part.option == "--node-label" ? "node label" : part.option.substr(2);
  // A similar name would suggest draining the wrong node.
  if (part.option == "--node" && snapshot.node_labels.contains(part.value)) {
    return engine::rejection(
        {"F017", part.option,
         fmt::format("node {} has no pod of this cluster, so there is nothing to drain",
                     quoted(part.value))});
  }
  return engine::rejection(
      {"F017", part.option,
       fmt::format("no process group matches the {1} {0}{2}", quoted(part.value), kind,
                   did_you_mean(part.value, names_like(part, snapshot)))});
}

/// An error if the inputs cannot show what the selection names.
engine::OrErrors<void> check_drain_inputs(const LoadedCluster& cluster) {
  const DrainSelection wanted = drain_selection(cluster.options);
  if (is_status_only(cluster.loaded.snapshot) && wanted.node_labels.empty()) return {};
  if (cluster.loaded.snapshot.groups.empty())
    return engine::rejection(no_groups_error(cluster.inputs));
  const Given& given = cluster.loaded.snapshot.given;
  if ((!wanted.nodes.empty() || !wanted.node_labels.empty()) && !given.pods)
    return engine::rejection(no_pods_error(cluster.inputs, "--node", "nodes"));
  if (!wanted.node_labels.empty() && !given.nodes)
    return engine::rejection(
        {"F017", "--node-label",
         fmt::format("the labels of the nodes are unknown; {}",
                     cluster.inputs.is_live ? "check that you may list nodes, and omit --no-nodes"
                                            : "give the nodes with --nodes")});
  return {};
}

/// The nodes that the part names. They may run no pod of this cluster.
std::set<std::string> nodes_of(const DrainPart& part, const Cluster& snapshot) {
  if (part.option == "--zone") return nodes_in_zone(snapshot, part.value);
  std::set<std::string> nodes;
  // After the drain, only the fault domain of an evicted pod may still name its node.
  const auto was_there = [&](const ProcessGroup& one) {
    return snapshot.given.pods && snapshot.spec.fault_domain.key == "kubernetes.io/hostname" &&
           host_of(one).empty() && one.fault_domain == part.value;
  };
  if (part.option == "--node" &&
      (!part.groups.empty() || std::ranges::any_of(snapshot.groups, was_there)))
    nodes.insert(part.value);
  for (const auto& [node, labels] : snapshot.node_labels) {
    const auto is_named = [&](const auto& label) {
      return label.first + "=" + label.second == part.value;
    };
    if (part.option == "--node" ? node == part.value : std::ranges::any_of(labels, is_named))
      nodes.insert(node);
  }
  return nodes;
}

/// An error if the inputs cannot show what an outage does.
engine::OrErrors<void> check_outage_inputs(const LoadedCluster& cluster) {
  if (const auto usable = check_drain_inputs(cluster); !usable)
    return std::unexpected(usable.error());
  const Cluster& snapshot = cluster.loaded.snapshot;
  const Database& db = snapshot.database;
  if (!db.is_given || (db.is_available && (!db.lists_processes || db.coordinators.empty()))) {
    return engine::rejection(
        {"F017", "-",
         fmt::format("the processes and coordinators of the database are unknown; {}",
                     cluster.inputs.is_live
                         ? "this check must run fdbcli in a pod, which needs the "
                           "permission to exec and is turned off by --no-exec"
                         : "give the output of status json with --status")});
  }
  if (const std::string& mode = live_configuration(db, snapshot.spec).redundancy_mode;
      !is_known_redundancy_mode(mode))
    return engine::rejection(
        {"F017", "-", "the redundancy mode " + quoted(mode) + " is not modelled"});
  return {};
}

/// Without pods, a host is known by its machine ID, or by the address of one of its processes.
std::set<std::string> machines_named(const std::string& name, const Cluster& snapshot) {
  const std::string_view host = without_brackets(name);
  std::set<std::string> machines;
  for (const ForeignProcess& other : snapshot.database.foreign) {
    const Process& process = other.process;
    if (process.machine == name || contains(process.addresses, host, &Address::host))
      machines.insert(process.machine);
  }
  machines.erase("");
  return machines;
}

/// A mistyped name must not look like a host without processes.
std::unexpected<std::vector<Diagnostic>> refuse_place(const DrainPart& part,
                                                      const Cluster& snapshot) {
  const bool is_zone = part.option == "--zone";
  std::set<std::string> known;
  for (const ForeignProcess& other : snapshot.database.foreign) {
    const Process& process = other.process;
    known.insert(visible(is_zone ? process.zone : process.machine));
    if (is_zone) known.insert({visible(process.data_hall), visible(process.data_center)});
  }
  known.erase("");

  return engine::rejection({"F017", part.option,
                            fmt::format("the status has no process {} {}; it has {}",
                                        is_zone ? "in the zone" : "on the host", quoted(part.value),
                                        listed(std::vector(known.begin(), known.end()), 20))});
}

engine::Answer temporary_drain(const LoadedCluster& cluster) {
  if (const auto usable = check_outage_inputs(cluster); !usable)
    return std::unexpected(usable.error());

  const Cluster& snapshot = cluster.loaded.snapshot;
  const std::vector<DrainPart> parts =
      select_groups(snapshot, drain_selection(cluster.options), cluster.options);
  Outage outage{selection_text(parts), {}, {}};
  for (const DrainPart& part : parts) {
    auto nodes = nodes_of(part, snapshot);
    auto groups = part.option == "--zone" ? zone_members(snapshot, part.value).groups
                                          : std::set<std::string>();
    if (is_status_only(snapshot)) {
      if (part.option == "--node") nodes = machines_named(part.value, snapshot);
      // A database that is down lists few processes or none, and blocks every drain.
      if (nodes.empty() && groups.empty() && snapshot.database.is_available)
        return refuse_place(part, snapshot);
    } else if (nodes.empty() && groups.empty()) {
      return refuse_part(part, snapshot);
    }
    outage.nodes.merge(nodes);
    outage.groups.merge(groups);
  }

  return engine::Response{.plan = plan_drain(pool_of(snapshot, cluster.options, outage),
                                             outage.nodes, cluster.request.mode.allow_unsafe)};
}

void add_instructions(const LoadedCluster& cluster, const std::vector<DrainPart>& parts,
                      const ClusterSpec& desired, plan::Plan& plan) {
  const DrainSelection selection = drain_selection(cluster.options);
  // A blocked removal could be neither finished nor cancelled, so it gets no commands.
  if (plan.blocked.empty())
    plan.start_commands = drain_commands(cluster.loaded.snapshot, parts, selection, desired);
  for (const std::string& command : plan.start_commands)
    plan.notes.push_back({"drain-start", std::string(report::kStartNote) + command});

  auto nodes = mapped(selection.node_labels, [](const auto& label) {
    return "-l " + shell_word(label.first + "=" + label.second);
  });
  if (!selection.nodes.empty()) nodes.push_back(joined(selection.nodes, " ", shell_word));
  const auto drain_of = [](const std::string& some) {
    return "kubectl drain " + some + " --ignore-daemonsets";
  };
  plan.notes.push_back({"drain-end", nodes.empty() || !plan.blocked.empty()
                                         ? "hfdb status shows the progress of the removal"
                                         : "when hfdb status shows that the operator has finished, "
                                           "to evict the other pods, run: " +
                                               joined(nodes, "; ", drain_of)});
}

engine::Answer permanent_drain(const LoadedCluster& cluster) {
  const Cluster& snapshot = cluster.loaded.snapshot;
  const std::vector<DrainPart> parts =
      select_groups(snapshot, drain_selection(cluster.options), cluster.options);
  if (!cluster.request.may_have_begun) {
    if (const auto usable = check_drain_inputs(cluster); !usable)
      return std::unexpected(usable.error());
    for (const DrainPart& part : parts) {
      if (part.groups.empty()) return refuse_part(part, snapshot);
    }
  }

  const std::vector<std::string> ids = groups_of(parts);
  if (ids.empty()) return respond(cluster, engine::Edit());
  const ClusterSpec desired = with_removals(cluster.loaded.desired, ids);
  auto planned = checked_plan(cluster, desired);
  if (!planned) return std::unexpected(planned.error());

  Drain drain = follow_drain(snapshot, desired, ids, planned->simulation.steps);
  drain.weak_moments = degraded_moments(planned->simulation);
  set_headline(snapshot, desired, planned->simulation, drain_goal(snapshot, parts, ids),
               planned->plan);
  // Without a status, nothing shows that there is any fault tolerance to keep.
  if (snapshot.given.database || !drain.weak_moments.empty())
    append_all(planned->plan.notes, tolerance_notes(drain));
  add_instructions(cluster, parts, desired, planned->plan);

  engine::Answer response = response_for(cluster, std::move(*planned));
  if (response) {
    response->details.below_headline = [drain] {
      return "\nProcess groups to replace:\n" + drained_groups_table(drain);
    };
  }
  return response;
}

}  // namespace

engine::Answer respond(const LoadedCluster& cluster, const engine::Drain& drain) {
  return drain.is_temporary ? temporary_drain(cluster) : permanent_drain(cluster);
}

engine::Answer respond(const LoadedCluster& cluster, const engine::JoinPool& /*join*/) {
  if (const auto usable = check_outage_inputs(cluster); !usable)
    return std::unexpected(usable.error());
  const Cluster& snapshot = cluster.loaded.snapshot;
  if (!snapshot.given.pods) return engine::rejection(no_pods_error(cluster.inputs, "-", "nodes"));
  return engine::Response{.pool = pool_of(snapshot, cluster.options)};
}

engine::Answer respond(const LoadedCluster& cluster, const engine::Roll& /*roll*/) {
  return respond(cluster, engine::JoinPool());
}

std::string drained_groups_table(const Drain& drain) {
  using Align = TextTable::Align;
  std::vector<std::vector<std::string>> rows;
  for (const DrainedGroup& group : drain.groups) {
    const bool holds_data = group.process_class == ProcessClass::Storage;
    rows.push_back({group.id, std::string(name(group.process_class)),
                    group.zone.empty() ? "?" : visible(group.zone),
                    holds_data ? group.stored_bytes ? size_text(*group.stored_bytes) : "?" : "-",
                    step_text(group.excluded_at, group.is_leaving_already),
                    step_text(group.removed_at, false)});
  }
  const TextTable table{{{"group", Align::Left},
                         {"class", Align::Left},
                         {"zone", Align::Left},
                         {"data", Align::Right},
                         {"excluded", Align::Left},
                         {"removed", Align::Left}},
                        rows};
  return without_trailing_blanks(fitted_table(table, " "));
}

std::vector<CodedText> tolerance_notes(const Drain& drain) {
  if (drain.weak_moments.empty()) {
    return {
        {"fault-tolerance",
         fmt::format(
             "the fault tolerance ({}) is kept, because data moves away before each pod is deleted",
             counted(std::int64_t{drain.fault_tolerance}, "fault domain"))}};
  }
  std::vector<CodedText> notes;
  for (const WeakMoment& moment : drain.weak_moments) {
    const std::string when =
        moment.step == 0 ? "before the first step" : fmt::format("after step {}", moment.step);
    notes.push_back(
        {"weak-moment",
         fmt::format("{}: {} down while still holding data ({} zone{}); {}", when,
                     fmt::join(moment.groups, ", "), moment.zones, moment.zones == 1 ? "" : "s",
                     moment.more_may_fail < 0
                         ? std::string("the fault tolerance is exceeded")
                         : fmt::format("further zones that may fail: {}", moment.more_may_fail))});
  }
  return notes;
}

}  // namespace ballast::fdb
