// SPDX-License-Identifier: BSD-2-Clause
// Plans as Ganeti opcodes. The parameters are those that Ganeti htools submit.
#include "ballast/ganeti/cli/execute/execute.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "ballast/core/listed.hpp"
#include "ballast/core/version.hpp"
#include "ballast/ganeti/cli/sources/live_source.hpp"
#include "ballast/ganeti/moves/kinds.hpp"
#include "job_runner.hpp"

namespace ballast::ganeti::cli {
namespace {

/// A forthcoming instance cannot be migrated. `target` is empty for DRBD, which swaps its nodes.
Opcode migration(const Instance& instance, const std::string& target) {
  Opcode opcode{{"OP_ID", instance.is_forthcoming ? "OP_INSTANCE_FAILOVER" : "OP_INSTANCE_MIGRATE"},
                {"instance_name", instance.name},
                {"ignore_ipolicy", false},
                {"cleanup", false}};
  if (!target.empty()) opcode["target_node"] = target;
  if (instance.is_forthcoming) {
    opcode["shutdown_timeout"] = 120;
    opcode["ignore_consistency"] = false;
  } else {
    opcode["allow_runtime_changes"] = false;
    opcode["allow_failover"] = true;
    opcode["ignore_hvversions"] = true;
  }
  return opcode;
}

Opcode new_secondary(const Instance& instance, const std::string& target) {
  return {{"OP_ID", "OP_INSTANCE_REPLACE_DISKS"},
          {"instance_name", instance.name},
          {"early_release", false},
          {"ignore_ipolicy", false},
          {"mode", "replace_new_secondary"},
          {"disks", Opcode::array()},
          {"remote_node", target}};
}

/// Ganeti does not take a master candidate offline unless it may promote another node.
Opcode set_offline_flag(const std::string& node, bool is_offline) {
  return {{"OP_ID", "OP_NODE_SET_PARAMS"},
          {"node_name", node},
          {"force", false},
          {"offline", is_offline},
          {"auto_promote", is_offline}};
}

Opcode out_of_band(const std::vector<std::string>& nodes, std::string_view command) {
  return {{"OP_ID", "OP_OOB_COMMAND"}, {"node_names", nodes}, {"command", command}, {"timeout", 60},
          {"ignore_status", false},    {"power_delay", 2.0}};
}

Job move_job(const Cluster& cluster, const BalanceStep& step) {
  const Instance& instance = cluster[step.instance];
  const std::string target = step.move.target.is_none() ? "" : cluster[step.move.target].name;
  Job job{instance.name, {}};
  for (const Leg leg : row_of(step.move.kind).legs) {
    if (leg == Leg::Swap) job.opcodes.push_back(migration(instance, ""));
    if (leg == Leg::GoTo) job.opcodes.push_back(migration(instance, target));
    if (leg == Leg::Replace) job.opcodes.push_back(new_secondary(instance, target));
  }
  return job;
}

void add_move_sets(std::vector<JobSet>& sets, const Cluster& cluster,
                   const std::vector<BalanceStep>& steps) {
  for (const std::vector<std::size_t>& indices : job_sets(cluster, steps)) {
    JobSet& set = sets.emplace_back();
    // Instances that a rule keeps together move one after the other.
    set.continues_previous = indices.front() > 0 && steps[indices.front() - 1].move.joined > 1;
    for (const std::size_t i : indices) set.jobs.push_back(move_job(cluster, steps[i]));
  }
}

std::vector<std::string> names_of_nodes(const Cluster& cluster, std::span<const NodeId> nodes) {
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const NodeId node : nodes) names.push_back(cluster[node].name);
  return names;
}

/// "PRIMARY:SECONDARY"; empty if there is no such instance.
std::string nodes_by_name(const Snapshot& snapshot, const std::string& instance) {
  const Cluster& cluster = snapshot.cluster;
  const auto found = std::ranges::find(cluster.instances, instance, &Instance::name);
  if (found == cluster.instances.end()) return "";
  const Placement& place =
      snapshot.state[InstanceId(static_cast<std::size_t>(found - cluster.instances.begin()))];
  return cluster[place.primary].name +
         (place.secondary.is_none() ? "" : ":" + cluster[place.secondary].name);
}

/// A search can take minutes, and the opcode of a DRBD migration names no target: if somebody has
/// migrated the instance meanwhile, the job would move it back. A node that is to be powered off
/// must not have received an instance.
Status check_unchanged(const Snapshot& snapshot, const std::vector<BalanceStep>& steps,
                       std::span<const NodeId> to_power_off, const Settings& settings) {
  const auto now = load_luxi(settings);
  if (!now) return fail("cannot read the cluster again: " + now.error().message);
  std::vector<std::string> watched;
  watched.reserve(steps.size());
  for (const BalanceStep& step : steps) watched.push_back(snapshot.cluster[step.instance].name);
  for (const std::string& node : names_of_nodes(snapshot.cluster, to_power_off)) {
    for (std::size_t i = 0; i < now->cluster.instances.size(); ++i) {
      if (now->cluster[now->state.placements[i].primary].name == node)
        watched.push_back(now->cluster.instances[i].name);
    }
  }
  for (const std::string& name : watched) {
    if (nodes_by_name(snapshot, name) != nodes_by_name(*now, name))
      return fail(name + " was added, moved or removed while the plan was computed");
  }
  return {};
}

/// As htools writes it into its jobs.
std::string reference_release() { return fmt::format("(ganeti) version {}", kReferenceVersion); }

/// `comment` and the reason trail are shown by `gnt-job info`, and job filters match on the trail.
Exit annotate_and_run(std::vector<JobSet> sets, const std::string& comment, const Status& verified,
                      const Settings& settings, Output& output) {
  if (!verified) {
    output.flush();
    output.note(fmt::format("Error: {}: {}. No job was submitted; run {} again.\n", output.role(),
                            verified.error().message, output.role()));
    return ballast::cli::kFailed;
  }
  const std::int64_t now = std::chrono::duration_cast<std::chrono::nanoseconds>(
                               std::chrono::system_clock::now().time_since_epoch())
                               .count();
  const std::string reason =
      settings.job_reason.value_or(fmt::format("{} {} called", output.role(), reference_release()));
  for (JobSet& set : sets) {
    for (Job& job : set.jobs) {
      for (Opcode& opcode : job.opcodes) {
        opcode["priority"] = settings.job_priority;
        opcode["depends"] = nullptr;
        opcode["comment"] = comment + " " + reference_release();
        opcode["reason"] = Opcode::array({Opcode::array({output.role(), reason, now})});
      }
    }
  }
  return run_job_sets(sets, settings, output);
}

}  // namespace

Exit execute_balancing(const Snapshot& snapshot, const std::vector<BalanceStep>& steps,
                       bool first_set_only, const Settings& settings, Output& output) {
  if (steps.empty()) return ballast::cli::kDone;
  std::vector<JobSet> sets;
  add_move_sets(sets, snapshot.cluster, steps);
  if (first_set_only) {
    const auto is_independent = [](const JobSet& set) { return !set.continues_previous; };
    sets.erase(std::find_if(sets.begin() + 1, sets.end(), is_independent), sets.end());
  }
  return annotate_and_run(std::move(sets), "rebalancing via hbal",
                          check_unchanged(snapshot, steps, {}, settings), settings, output);
}

Exit execute_power_off(const Snapshot& snapshot, const std::vector<BalanceStep>& steps,
                       std::span<const NodeId> nodes, const Settings& settings, Output& output) {
  // An out-of-band command with an empty list of nodes would apply to all nodes.
  if (nodes.empty()) return ballast::cli::kDone;
  const std::vector<std::string> names = names_of_nodes(snapshot.cluster, nodes);
  std::vector<JobSet> sets;
  add_move_sets(sets, snapshot.cluster, steps);
  Job power_off{listed(names), {}};
  for (const std::string& name : names) {
    const Opcode tag{{"OP_ID", "OP_TAGS_SET"},
                     {"kind", "node"},
                     {"tags", Opcode::array({"htools:standby:auto"})},
                     {"name", name}};
    sets.emplace_back().jobs.push_back({name, std::vector<Opcode>(1, tag)});
    power_off.opcodes.push_back(set_offline_flag(name, true));
  }
  power_off.opcodes.push_back(out_of_band(names, "power-off"));
  sets.emplace_back().jobs.push_back(std::move(power_off));
  sets.back().switches_power = true;
  return annotate_and_run(std::move(sets), fmt::format("condensing by {} nodes", nodes.size()),
                          check_unchanged(snapshot, steps, nodes, settings), settings, output);
}

Exit execute_power_on(const Snapshot& snapshot, const std::vector<BalanceStep>& steps,
                      std::span<const NodeId> nodes, const Settings& settings, Output& output) {
  const std::vector<std::string> names = names_of_nodes(snapshot.cluster, nodes);
  std::vector<JobSet> sets;
  if (!names.empty()) {
    sets.emplace_back().jobs.push_back(
        {listed(names), std::vector<Opcode>(1, out_of_band(names, "power-on"))});
    sets.back().switches_power = true;
  }
  // htools clears the flag before it powers the node on, which Ganeti rejects.
  for (const std::string& name : names) {
    JobSet& set = sets.emplace_back();
    set.jobs.push_back({name, std::vector<Opcode>(1, set_offline_flag(name, false))});
    set.waits_for_boot = true;
  }
  add_move_sets(sets, snapshot.cluster, steps);
  return annotate_and_run(std::move(sets), fmt::format("expanding by {} nodes", nodes.size()),
                          check_unchanged(snapshot, steps, {}, settings), settings, output);
}

}  // namespace ballast::ganeti::cli
