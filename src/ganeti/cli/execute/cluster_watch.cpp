// SPDX-License-Identifier: BSD-2-Clause
#include "cluster_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "../../backend/objects/move_inputs.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/ganeti/model/ids_of.hpp"

namespace ballast::ganeti::cli {
namespace {

/// DRBD needs a moment to connect after a failover. Ganeti's own wait allows the same time.
constexpr std::chrono::seconds kConnectLimit{10};

bool is_on_any(const Layout::Guest& guest, const NameSet& nodes) {
  return nodes.contains(guest.primary) || nodes.contains(guest.secondary);
}

std::string nodes_text(const Layout::Guest& guest) {
  return guest.primary + (guest.secondary.empty() ? "" : ":" + guest.secondary);
}

std::string_view role_text(const Layout::NodeRole& role) {
  if (role.is_offline) return "offline";
  return role.is_drained ? "drained" : "online";
}

std::vector<std::string> layout_differences(const Layout& expected, const Layout& now,
                                            const NameSet& nodes) {
  std::vector<std::string> found;
  for (const std::string& name : nodes) {
    const auto node = now.nodes.find(name);
    if (node == now.nodes.end()) {
      found.push_back(fmt::format("node {} was removed", name));
    } else if (node->second != lookup(expected.nodes, name)) {
      found.push_back(fmt::format("node {} is now {}", name, role_text(node->second)));
    }
  }
  for (const auto& [name, guest] : expected.instances) {
    if (is_on_any(guest, nodes) && !now.instances.contains(name))
      found.push_back(name + " was removed");
  }
  for (const auto& [name, guest] : now.instances) {
    const Layout::Guest planned = lookup(expected.instances, name);
    if (!is_on_any(guest, nodes) && !is_on_any(planned, nodes)) continue;
    if (!expected.instances.contains(name)) {
      found.push_back(fmt::format("{} was added on {}", name, nodes_text(guest)));
    } else if (nodes_text(guest) != nodes_text(planned)) {
      found.push_back(
          fmt::format("{} is on {} instead of {}", name, nodes_text(guest), nodes_text(planned)));
    }
  }
  return found;
}

/// `what` is "node" or "instance".
template <class Inputs>
Result<InputValues> read_inputs(const LuxiMaster& master, std::string_view what,
                                const Inputs& inputs) {
  auto fields = mapped(inputs, &Inputs::value_type::field);
  fields.emplace_back("name");
  auto rows = master.rows(what, fields);
  if (!rows) return fail(rows.error());
  InputValues values;
  for (const ValueList& row : *rows) {
    if (const auto* name = row.back().template get<std::string>()) values[*name] = row;
  }
  return values;
}

/// Replaces the master's values with those that the plan was made with.
template <class Inputs, class Object>
void expect_planned(InputValues& values, const Inputs& inputs, const Cluster& cluster,
                    const std::vector<Object>& objects) {
  for (const Object& object : objects) {
    const auto row = values.find(object.name);
    for (std::size_t i = 0; row != values.end() && i < inputs.size(); ++i) {
      Value planned = inputs[i].planned == nullptr ? Value() : inputs[i].planned(cluster, object);
      if (!planned.is_null()) row->second[i] = std::move(planned);
    }
  }
}

/// Adds a line for each input of one of the `names` that has changed.
template <class Inputs>
void add_input_changes(std::vector<std::string>& lines, std::string_view prefix,
                       const Inputs& inputs, const InputValues& expected, const InputValues& now,
                       const NameSet& names, const NameSet& to_move) {
  for (const std::string& name : names) {
    if (!expected.contains(name) || !now.contains(name)) continue;
    for (std::size_t i = 0; i < inputs.size(); ++i) {
      const bool matters = !inputs[i].is_for_moves_only || to_move.contains(name);
      if (matters && expected.at(name)[i] != now.at(name)[i])
        append_once(lines, fmt::format("{}{} {}", prefix, name, inputs[i].change));
    }
  }
}

tl::unexpected<Error> unreadable(const Error& error) {
  return fail("cannot read the cluster again: " + error.message);
}

}  // namespace

std::string fault_lines(const std::vector<MirrorFault>& faults) {
  return "\n  " + joined(faults, "\n  ", &MirrorFault::text) + "\n" + faults.front().advice;
}

// The snapshot's offline flags depend on options such as -O, so those come from the master.
Status ClusterWatch::start(const Snapshot& snapshot) {
  const auto now = master_.layout();
  if (!now) return unreadable(now.error());
  const Cluster& cluster = snapshot.cluster;
  for (const Node& node : cluster.nodes) {
    expected_.nodes[node.name] =
        node.is_offline ? lookup(now->nodes, node.name) : Layout::NodeRole{};
  }
  for (const InstanceId id : instance_ids(cluster)) {
    const Placement& place = snapshot.state[id];
    Layout::Guest guest = lookup(now->instances, cluster[id].name);
    guest.primary = cluster[place.primary].name;
    guest.secondary = place.secondary.is_none() ? "" : cluster[place.secondary].name;
    expected_.instances[cluster[id].name] = std::move(guest);
  }
  auto of_nodes = read_inputs(master_, "node", kNodeInputs);
  if (!of_nodes) return unreadable(of_nodes.error());
  auto of_instances = read_inputs(master_, "instance", kInstanceInputs);
  if (!of_instances) return unreadable(of_instances.error());
  node_inputs_ = std::move(*of_nodes);
  instance_inputs_ = std::move(*of_instances);
  expect_planned(node_inputs_, kNodeInputs, cluster, cluster.nodes);
  expect_planned(instance_inputs_, kInstanceInputs, cluster, cluster.instances);
  return {};
}

NameSet ClusterWatch::instances_on(const NameSet& nodes) const {
  NameSet names;
  for (const auto& [name, guest] : expected_.instances) {
    if (is_on_any(guest, nodes)) names.insert(name);
  }
  return names;
}

Status ClusterWatch::confirm(const NameSet& nodes, const NameSet& instances, bool will_move) {
  return wait_for_jobs(nodes, instances).and_then([&] {
    return compare(nodes, will_move ? instances : NameSet());
  });
}

Status ClusterWatch::compare(const NameSet& nodes, const NameSet& to_move) const {
  const auto now = master_.layout();
  if (!now) return unreadable(now.error());
  const auto of_nodes = read_inputs(master_, "node", kNodeInputs);
  if (!of_nodes) return unreadable(of_nodes.error());
  const auto of_instances = read_inputs(master_, "instance", kInstanceInputs);
  if (!of_instances) return unreadable(of_instances.error());
  std::vector<std::string> differences = layout_differences(expected_, *now, nodes);
  add_input_changes(differences, "node ", kNodeInputs, node_inputs_, *of_nodes, nodes, {});
  add_input_changes(differences, "", kInstanceInputs, instance_inputs_, *of_instances,
                    instances_on(nodes), to_move);
  if (differences.empty()) return {};
  return fail("the cluster has changed since the plan was made: " + listed(differences));
}

Status ClusterWatch::ping(const NameSet& nodes) const {
  auto silent = master_.silent_nodes();
  if (!silent) return unreadable(silent.error());
  std::erase_if(*silent, [&](const std::string& name) { return !nodes.contains(name); });
  if (silent->empty()) return {};
  return fail(fmt::format(
      "there is no response from {}. If a node is down, run: gnt-node modify -O yes NODE",
      listed(*silent)));
}

Result<std::vector<MirrorFault>> ClusterWatch::mirror_faults(const NameSet& instances) const {
  const auto is_mirrored = [&](const std::string& name) {
    return !expected_.instances.at(name).secondary.empty();
  };
  auto faults = find_mirror_faults(master_, filtered(instances, is_mirrored));
  if (!faults) return unreadable(faults.error());
  return faults;
}

Result<std::vector<MirrorFault>> ClusterWatch::wait_for_mirrors(const NameSet& all) {
  NameSet instances = all;
  for (Backoff backoff;;) {
    auto faults = mirror_faults(instances);
    if (!faults) return faults;
    // The other mirrors may have failed during the wait.
    if (faults->empty() && instances != all) {
      instances = all;
      continue;
    }
    const MirrorFault* syncing = find_by(*faults, MirrorFault::Kind::Syncing, &MirrorFault::kind);
    if (syncing != nullptr) {
      if (const Status waited = keep_waiting(syncing->text, backoff); !waited)
        return fail(waited.error());
    } else if (contains(*faults, MirrorFault::Kind::Degraded, &MirrorFault::kind) &&
               backoff.elapsed() < kConnectLimit) {
      backoff.pause();
    } else {
      return faults;
    }
    // Querying a large node group again and again would hold up other jobs.
    std::erase_if(instances, [&](const std::string& name) {
      return !contains(*faults, name, &MirrorFault::instance);
    });
  }
}

Status ClusterWatch::wait_for_jobs(const NameSet& nodes, const NameSet& instances) {
  const auto interferes = [&](const QueuedJob::Operation& operation) {
    // The summary of this opcode names the group, and not the nodes.
    if (operation.name == "GROUP_ASSIGN_NODES") return true;
    return operation.changes_layout() &&
           std::ranges::any_of(operation.name.starts_with("NODE_") ? nodes : instances,
                               [&](const std::string& name) { return operation.is_on(name); });
  };
  for (Backoff backoff;;) {
    const auto queue = master_.queue();
    if (!queue) return unreadable(queue.error());
    const QueuedJob* running = find_where(*queue, [&](const QueuedJob& job) {
      return !job.has_ended() && std::ranges::any_of(job.operations, interferes);
    });
    if (running == nullptr) return {};
    const std::string reason = fmt::format("job {} on {} has not finished", running->id,
                                           find_where(running->operations, interferes)->subject);
    if (Status waited = keep_waiting(reason, backoff); !waited) return waited;
  }
}

Status ClusterWatch::keep_waiting(const std::string& reason, Backoff& backoff) {
  if (const std::string stop = JobRunner::stop_request(); !stop.empty())
    return fail(fmt::format("stopped on request ({}), but {}", stop, reason));
  if (reason != last_reason_) runner_.progress(fmt::format("Waiting: {}\n", reason));
  last_reason_ = reason;
  backoff.pause();
  return {};
}

}  // namespace ballast::ganeti::cli
