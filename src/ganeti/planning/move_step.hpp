// SPDX-License-Identifier: BSD-2-Clause
// What planners of Ganeti clusters share when they turn moves into steps of a plan.
#pragma once

#include <fmt/format.h>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ballast/plan.hpp"
#include "ballast/value.hpp"
#include "core/numbers.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/move.hpp"

namespace ballast::ganeti {

/// One move as step `n`: action, subject, placements, the check of the placement, commands, cost
/// and what has no mirror meanwhile. Phase, reason and waits are the planner's.
plan::Step move_step(const Cluster& cluster, int n, InstanceId instance, Move move,
                     const Placement& before, const Placement& after);

/// commands_of(), but a DRBD migration names its target too. Ganeti then rejects the command if
/// somebody has migrated the instance meanwhile, instead of moving it back. An instance that an
/// earlier step has started migrates live.
std::vector<std::string> guarded_commands(const Cluster& cluster, InstanceId id, Move move,
                                          const Placement& before, const Placement& after);

/// The action of a step that takes back a move, before that of the move.
inline constexpr std::string_view kUndo = "undo_";

/// Whether that action is the move, be the instance running or not; with kUndo before it, whether
/// it is one that can be taken back.
bool is_action_of(std::string_view action, Move move, const Instance& instance);

/// A shell command that succeeds where the instance is at this place.
std::string placement_check(const Cluster& cluster, InstanceId instance,
                            const Placement& placement);

/// primary and, where there is one, secondary: node names.
Value placement_value(const Cluster& cluster, const Placement& placement);

/// In index order, each once.
std::vector<NodeId> touched_nodes(const Placement& before, const Placement& after);

/// Steps that touch the same node cannot run at the same time, nor steps of instances that a rule
/// ties together over several nodes: remembers which step touched each node and rule last. A
/// program may start a step as soon as all that it waits for are done.
class NodeUse {
 public:
  explicit NodeUse(const Cluster& cluster)
      : cluster_(cluster),
        last_step_(cluster.nodes.size(), 0),
        last_of_rule_(cluster.rules.list.size(), 0) {}
  /// Step `n` touches these nodes and, where it moves one, this instance. A wait for each step that
  /// touched one of them last, the latest first; none for what another wait brings with it.
  std::vector<plan::Wait> touch(int n, const std::vector<NodeId>& nodes,
                                InstanceId instance = InstanceId());

 private:
  const Cluster& cluster_;
  std::vector<int> last_step_;                     ///< by NodeId; 0: none
  std::vector<int> last_of_rule_;                  ///< by RuleId; 0: none
  std::map<int, std::vector<bool>> steps_before_;  ///< by step: all that it waits for, by number
};

/// Adds `mib` to what the step copies to the unit, in its "storage_units".
inline void add_copy(const Cluster& cluster, StorageKeyId unit, std::int64_t mib,
                     plan::Step& step) {
  if (!cluster.has_storage || unit.is_none() || mib == 0) return;
  const Value* known = step.system.find("storage_units");
  Value units = known == nullptr ? Value::map() : *known;
  const std::string name = to_string(cluster[unit]);
  const Value* sum = units.find(name);
  units.set(name, (sum == nullptr ? 0 : *sum->get<std::int64_t>()) + mib * kBytesPerMib);
  step.system.set("storage_units", std::move(units));
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::gnt {

// Shell fragments that several kinds of steps use to query and drive Ganeti.

/// Prints comma-separated `fields` of one node or instance; `tool` is gnt-node or gnt-instance.
inline std::string list(std::string_view tool, std::string_view fields, const std::string& name) {
  const bool has_several = fields.find(',') != std::string_view::npos;
  return fmt::format("{} list --no-headers{} -o {} {}", tool, has_several ? " --separator=:" : "",
                     fields, shell_operand(name));
}

/// Succeeds if the fields have these values, separated by colons.
inline std::string has(std::string_view tool, std::string_view fields, std::string_view values,
                       const std::string& name) {
  return fmt::format("test \"$({})\" = {}", list(tool, fields, name), shell_word(values));
}

/// Runs a quoted command on a node. Unlike plain ssh, gnt-cluster knows the cluster's host key and
/// SSH port, so it never prompts. It always exits with 0 and prints the remote status last.
inline std::string on_node(const std::string& node, std::string_view quoted_command) {
  return fmt::format(
      "gnt-cluster command -n {} {} | awk '{{ print; last = $0 }} END {{ exit last != \"return "
      "code "
      "= 0\" }}'",
      shell_word(node), quoted_command);
}

inline plan::Command run(std::string text, std::string skip_if = {}) {
  return {plan::CommandUse::Hand, std::move(text), {}, std::move(skip_if)};
}

inline plan::Command check(std::string text, std::string condition = {}) {
  return {plan::CommandUse::Check, std::move(text), std::move(condition), {}};
}

inline plan::Command wait_until(plan::Gate gate) {
  return {plan::CommandUse::Wait, std::move(gate.command), std::move(gate.text), {}};
}

}  // namespace ballast::ganeti::gnt

namespace ballast::ganeti {

// Steps that start from an offline node. Like htools, the search treats a drained node and a failed
// one alike, but only the first still runs its instances and can be read.

/// A node that reports no memory is down. This adds the warning NODE_DOWN if steps move its
/// instances, and the danger SOURCE_DOWN if they copy disks from it. Copying from another offline
/// node that is not known to be drained adds the assumption SOURCE_UP.
void check_offline_sources(const Cluster& cluster, plan::Plan& plan);

}  // namespace ballast::ganeti
