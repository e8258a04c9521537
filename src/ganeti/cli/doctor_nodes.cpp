// SPDX-License-Identifier: BSD-2-Clause
// The doctor's checks of nodes, and of instances that cannot move.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/what_if.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/cli/doctor.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/score/metrics.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti::doctor {

// Offline and drained nodes, and the instances that they still have.

namespace {

Finding leftover_finding(const Cluster& cluster, const Node& node, std::string_view role,
                         const std::vector<InstanceId>& ids) {
  const std::vector<std::string> names = names_of(cluster, ids);
  const std::string_view state = node.is_drained ? "drained" : "offline";
  Finding finding;
  const bool is_primary = role == "primary";
  if (node.is_drained) {
    finding.code = is_primary ? "primary-on-drained-node" : "secondary-on-drained-node";
  } else {
    finding.code = is_primary ? "primary-on-offline-node" : "secondary-on-offline-node";
  }
  finding.text = fmt::format("{} is {} and is the {} node of {}: {}", node.name, state, role,
                             counted(ids.size(), "instance"), listed(names));
  finding.subject.set("node", node.name).set("instances", text_list(names));
  finding.figures.set("instances", ids.size());
  return finding;
}

/// A failover restarts the guests, so it is only right for a node that is down. Text snapshots and
/// -O mark a drained node as offline; instances that are still running give it away.
Finding stranded(const Cluster& cluster, const Node& node, const std::vector<InstanceId>& ids) {
  Finding finding = leftover_finding(cluster, node, "primary", ids);
  finding.severity = node.is_drained ? Severity::Warning : Severity::Error;
  const std::string name = shell_operand(node.name);
  if (node.is_drained ||
      std::ranges::any_of(ids, [&](InstanceId id) { return cluster[id].is_running(); })) {
    finding.action = fmt::format(
        "{}hbal -E moves its DRBD and shared-storage instances, and plain and file instances need "
        "gnt-instance move. To live-migrate only the running ones, run: gnt-node migrate -f {}",
        node.is_drained ? ""
                        : "instances are reported as running there; if the node is only drained, ",
        name);
  } else {
    finding.action = fmt::format(
        "gnt-node failover -f {} starts the DRBD and shared-storage instances elsewhere; the "
        "others "
        "need the node or a backup",
        name);
  }
  return finding;
}

Finding unmirrored(const Cluster& cluster, const Node& node, const std::vector<InstanceId>& ids) {
  Finding finding = leftover_finding(cluster, node, "secondary", ids);
  finding.severity = node.is_drained ? Severity::Note : Severity::Warning;
  finding.text += node.is_drained ? "; Ganeti does not migrate instances to a drained node"
                                  : "; their disks are not replicated while it is down";
  finding.action = fmt::format("gnt-node evacuate -f -s {}", shell_operand(node.name));
  return finding;
}

Finding empty_node(const Node& node) {
  Finding finding;
  finding.severity = Severity::Note;
  finding.code = "empty-offline-node";
  finding.text = fmt::format("{} is {} and has no instances", node.name,
                             node.is_drained ? "drained" : "offline");
  finding.subject.set("node", node.name);
  finding.action = "bring the node back after its maintenance, or remove it from the cluster";
  return finding;
}

}  // namespace

void look_at_offline_nodes(const Patient& patient, Findings& findings) {
  for (const NodeId id : node_ids(patient.cluster)) {
    const Node& node = patient.cluster[id];
    if (!node.is_offline) continue;
    const NodeState& state = patient.state[id];
    if (node.is_vm_capable && state.primaries.empty() && state.secondaries.empty())
      findings.push_back(empty_node(node));
    if (!state.primaries.empty())
      findings.push_back(stranded(patient.cluster, node, state.primaries));
    if (!state.secondaries.empty())
      findings.push_back(unmirrored(patient.cluster, node, state.secondaries));
  }
}

// Nodes beyond the ratios of their policy, and instances that the policy would not let in today.

namespace {

/// A ratio that is not below: in hundredths.
std::string enough(double ratio) { return fixed(std::ceil(ratio * 100 - 1e-9) / 100, 2); }

Finding node_finding(const Cluster& cluster, const Node& node, std::string_view what, double now,
                     double most, std::string_view option) {
  Finding finding;
  finding.severity = Severity::Warning;
  finding.code = "node-against-policy";
  finding.text = fmt::format("{}: the {} ratio is {}, but the policy allows at most {}", node.name,
                             what, fixed(now, 2), fixed(most, 2));
  finding.subject.set("node", node.name).set("group", cluster[node.group].name);
  finding.figures.set("ratio", now).set("limit", most);
  finding.action =
      fmt::format("move instances away (hbal --repair), or run: gnt-group modify {}={} {}", option,
                  enough(now), shell_operand(cluster[node.group].name));
  return finding;
}

void look_at_node(const Patient& patient, NodeId id, Findings& findings) {
  const Cluster& cluster = patient.cluster;
  const Node& node = cluster[id];
  const NodeState& state = patient.state[id];
  if (node.is_offline) return;
  if (state.cpu_ratio > node.vcpu_ratio)
    findings.push_back(node_finding(cluster, node, "vcpu", state.cpu_ratio, node.vcpu_ratio,
                                    "--ipolicy-vcpu-ratio"));
  if (state.inst_spindles > node.high_spindles) {
    const auto spindles = static_cast<double>(std::max<std::int64_t>(1, node.total_spindles));
    findings.push_back(node_finding(cluster, node, "spindle", state.inst_spindles / spindles,
                                    node.high_spindles / spindles, "--ipolicy-spindle-ratio"));
  }
}

/// Ganeti's policy limits the size of a disk without its DRBD metadata, which the sizes in a text
/// snapshot include. Only a file that does not list the disks may have left it out.
MaybeRefusal policy_violation(const Cluster& cluster, NodeId node, Instance instance) {
  const MaybeRefusal as_stated = check_policy(cluster, node, instance);
  if (!has_secondary(instance.disk_template) || (!as_stated && !instance.disks_told))
    return as_stated;
  const bool is_total = sum_of(instance.disks, &Disk::size_mib) == instance.disk_mib;
  for (Disk& disk : instance.disks) {
    if ((is_total || instance.disks_told) && !adds_metadata(disk) &&
        disk.size_mib > kDrbdMetadataMib)
      disk.size_mib -= kDrbdMetadataMib;
  }
  return check_policy(cluster, node, instance);
}

void look_at_size(const Patient& patient, InstanceId id, Findings& findings) {
  const Cluster& cluster = patient.cluster;
  const Instance& instance = cluster[id];
  const auto why = policy_violation(cluster, patient.state[id].primary, instance);
  if (!why || why->rule == Rule::PolicyTemplate) return;
  // Text snapshots give every instance one disk.
  const bool has_no_disk = instance.disk_template == DiskTemplate::Diskless ||
                           (instance.disk_mib == 0 && !instance.disks_told);
  if (why->rule == Rule::PolicyDiskSize && has_no_disk) return;
  const Group& group = cluster[cluster[patient.state[id].primary].group];
  Finding finding;
  finding.severity = Severity::Warning;
  finding.code = "instance-against-policy";
  finding.text =
      fmt::format("{}: {}", instance.name, refusal_text(cluster, patient.state, instance, *why));
  finding.subject.set("instance", instance.name).set("group", group.name);
  finding.figures.set("value", why->wanted).set("limit", why->available);
  finding.action = fmt::format(
      "change the instance (gnt-instance modify), or the bounds of group {} (gnt-group modify "
      "--ipolicy-bounds-specs)",
      group.name);
  findings.push_back(std::move(finding));
}

/// One finding for all instances of a group with one template.
void look_at_templates(const Patient& patient, const Part& part, Findings& findings) {
  const Cluster& cluster = patient.cluster;
  const Group& group = cluster[part.group];
  const auto& allowed = group.policy.disk_templates;
  std::map<DiskTemplate, std::vector<InstanceId>> strangers;
  for (const InstanceId id : part.instances) {
    const DiskTemplate own = cluster[id].disk_template;
    if (!contains(allowed, own)) strangers[own].push_back(id);
  }
  std::vector<std::string> allowed_names;
  allowed_names.reserve(allowed.size());
  for (const DiskTemplate one : allowed) allowed_names.emplace_back(text_of(one));
  for (const auto& [own, instances] : strangers) {
    const auto names = names_of(cluster, instances);
    std::string more;
    for (const std::string& name : allowed_names) more += name + ",";
    Finding finding;
    finding.severity = Severity::Warning;
    finding.code = "instance-against-policy";
    finding.text = fmt::format("{}: disk template {} is not one of {} (policy of group {})",
                               listed(names), text_of(own), listed(allowed_names, 9), group.name);
    finding.subject.set("group", group.name)
        .set("template", std::string(text_of(own)))
        .set("instances", text_list(names));
    finding.figures.set("instances", names.size());
    finding.action = fmt::format("gnt-group modify --ipolicy-disk-templates={}{} {}", more,
                                 text_of(own), shell_operand(group.name));
    findings.push_back(std::move(finding));
  }
}

}  // namespace

void look_at_policy(const Patient& patient, Findings& findings) {
  for (const Part& part : patient.parts) {
    for (const NodeId node : part.nodes) look_at_node(patient, node, findings);
    for (const InstanceId id : part.instances) look_at_size(patient, id, findings);
    look_at_templates(patient, part, findings);
  }
}

// Who could not take over if a node failed: nodes that reserve more than they have free, and nodes
// whose instances do not all find another place.

namespace {

/// Instances that would start on the node if `peer` failed.
std::vector<InstanceId> would_start(const Patient& patient, NodeId node, NodeId peer) {
  return filtered(patient.state[node].secondaries, [&](InstanceId id) {
    return patient.state[id].primary == peer && patient.cluster[id].uses_secondary_memory();
  });
}

Finding unhappy(const Patient& patient, NodeId id) {
  const Cluster& cluster = patient.cluster;
  const NodeState& state = patient.state[id];
  const std::int64_t free = unallocated_mem(cluster[id], state);
  Finding finding;
  finding.severity = Severity::Error;
  finding.code = "node-not-n1-happy";
  finding.subject.set("node", cluster[id].name);
  finding.figures.set("memory_reserved_bytes", bytes_of(state.reserved_mem))
      .set("memory_free_bytes", bytes_of(free));
  if (state.peers.empty()) {
    finding.text = fmt::format("{} has {} MiB of free memory, so no instance can start there",
                               cluster[id].name, free);
    finding.action = "move an instance away from it";
    return finding;
  }
  const NodeId peer = state.peers.front().first;
  const std::vector<std::string> names = names_of(cluster, would_start(patient, id, peer));
  finding.text = fmt::format(
      "{} needs {} MiB of memory to take over if {} fails, but has only {} MiB free; affected "
      "instances: {}",
      cluster[id].name, state.reserved_mem, cluster[peer].name, free, listed(names));
  finding.subject.set("peer", cluster[peer].name).set("instances", text_list(names));
  finding.action = fmt::format(
      "move the secondary of one of them (gnt-instance replace-disks -n), "
      "or a primary away from {}",
      cluster[id].name);
  return finding;
}

Finding not_evacuable(const Patient& patient, NodeId node, const StuckInstance& stuck) {
  const Cluster& cluster = patient.cluster;
  const Instance& instance = cluster[stuck.instance];
  const Refusal* why = telling_refusal(stuck.refusals);
  Finding finding;
  finding.severity = Severity::Warning;
  finding.code = "node-not-evacuable";
  finding.text =
      fmt::format("if {} fails, no node can take over {}", cluster[node].name, instance.name);
  if (why != nullptr) {
    finding.text += ": " + refusal_text(cluster, patient.state, instance, *why);
    finding.figures.set("wanted", why->wanted).set("available", why->available);
    finding.subject.set("rule", name_of(why->rule));
  } else {
    finding.text += ": there is no other node in the group";
  }
  finding.subject.set("node", cluster[node].name).set("instance", instance.name);
  finding.action =
      fmt::format("hcheck --what-if node={} shows all of its instances", cluster[node].name);
  return finding;
}

}  // namespace

void look_at_redundancy(const Patient& patient, Findings& findings) {
  for (const Part& part : patient.parts) {
    for (const NodeId node : part.nodes) {
      if (!patient.cluster[node].is_offline && patient.state[node].fails_n1)
        findings.push_back(unhappy(patient, node));
    }
    EvacuationCheck check(patient.cluster, patient.state, part.nodes);
    for (const NodeId node : part.nodes) {
      if (check.can_evacuate(node) == Evacuation::Impossible && check.stuck())
        findings.push_back(not_evacuable(patient, node, *check.stuck()));
    }
  }
}

}  // namespace ballast::ganeti::doctor

namespace ballast::ganeti {

// What moving by hand would gain: instances that no balancer may move, taken offline, copied and
// started elsewhere.

struct HandMove {
  InstanceId instance;
  NodeId from;
  NodeId to;
  std::int64_t copied_mib = 0;
};

struct HandMoves {
  std::vector<HandMove> moves;
  double score_before = 0;
  double score_after = 0;
};

/// Step by step the move that lowers the score most, of equals the first; at most `most` moves,
/// each worth at least `min_gain`. The same rules of fit as for any move.
HandMoves move_by_hand(const Cluster& cluster, const State& state, const Part& part,
                       std::span<const InstanceId> instances, std::size_t most, double min_gain);

}  // namespace ballast::ganeti

namespace ballast::ganeti::doctor {

// What balancing can never move, why, and how much of the imbalance that it leaves is due to it.

namespace {

constexpr std::size_t kMostHandMoves = 20;

/// Without its options a balancer would not look at it either; instances that the user excludes are
/// no finding.
std::string obstacle_of(const Cluster& cluster, const State& state, InstanceId id) {
  const Instance& instance = cluster[id];
  const Placement& place = state[id];
  if (mirroring_of(instance.disk_template) == Mirroring::None)
    return fmt::format("disk template {}", text_of(instance.disk_template));
  if (has_secondary(instance.disk_template) && place.secondary.is_none())
    return "no secondary node";
  if (!place.secondary.is_none() && cluster[place.primary].group != cluster[place.secondary].group)
    return "its nodes are in different groups";
  return instance.auto_balance ? "" : "auto_balance is off";
}

std::string manual_moves_text(const Cluster& cluster, const std::vector<HandMove>& moves) {
  std::map<NodeId, std::vector<std::string>> by_target;
  for (const HandMove& move : moves) by_target[move.to].push_back(cluster[move.instance].name);
  std::string text;
  for (const auto& [target, names] : by_target) {
    text += fmt::format("{}{} to {}", text.empty() ? "" : ", ", listed(names, 10),
                        cluster[target].name);
  }
  return text;
}

/// How the score would fall if the instances were moved by hand after all that balancing can do.
void add_hand_moves(const Patient& patient, const Part& part, const std::vector<InstanceId>& ids,
                    Finding& finding) {
  const State& balanced = patient.rebalancing.state;
  const HandMoves hand =
      move_by_hand(patient.cluster, balanced, part, ids, kMostHandMoves, patient.options.min_gain);
  if (hand.moves.empty()) return;
  constexpr double kPercent = 100;
  const double share = kPercent * (hand.score_before - hand.score_after) / hand.score_before;
  std::int64_t copied = 0;
  for (const HandMove& move : hand.moves) copied += move.copied_mib;
  finding.severity = Severity::Warning;
  finding.text += fmt::format("; they account for {} % of the score after balancing ({})",
                              fixed(share, 0), fixed(hand.score_before, 2));
  finding.figures.set("score_balanced", hand.score_before)
      .set("score_by_hand", hand.score_after)
      .set("share_percent", share)
      .set("hand_moves", hand.moves.size())
      .set("copied_bytes", bytes_of(copied));
  finding.action = fmt::format(
      "convert them to drbd, or move them manually while they are stopped ({} MiB to copy): {}. "
      "The score would be {}",
      copied, manual_moves_text(patient.cluster, hand.moves), fixed(hand.score_after, 2));
}

Finding immovable_finding(const Patient& patient, const Part& part, const std::string& why,
                          const std::vector<InstanceId>& ids) {
  const Cluster& cluster = patient.cluster;
  const std::vector<std::string> names = names_of(cluster, ids);
  std::int64_t memory = 0;
  for (const InstanceId id : ids) memory += cluster[id].memory_mib;
  Finding finding;
  finding.severity = Severity::Note;
  finding.code = "instances-never-move";
  finding.text = fmt::format("group {}: {} of {} can never be moved by balancing ({}): {}",
                             cluster[part.group].name, ids.size(),
                             counted(part.instances.size(), "instance"), why, listed(names));
  finding.subject.set("group", cluster[part.group].name)
      .set("reason", why)
      .set("instances", text_list(names));
  finding.figures.set("instances", ids.size())
      .set("of_instances", part.instances.size())
      .set("memory_bytes", bytes_of(memory));
  finding.action = "nothing, if their current nodes are acceptable";
  const bool is_bound_by_disks =
      mirroring_of(cluster[ids.front()].disk_template) == Mirroring::None;
  if (is_bound_by_disks) add_hand_moves(patient, part, ids, finding);
  return finding;
}

}  // namespace

void look_at_immovable(const Patient& patient, Findings& findings) {
  for (const Part& part : patient.parts) {
    std::map<std::string, std::vector<InstanceId>> by_reason;
    for (const InstanceId id : part.instances) {
      if (patient.cluster[id].is_forthcoming) continue;
      std::string why = obstacle_of(patient.cluster, patient.state, id);
      if (!why.empty()) by_reason[std::move(why)].push_back(id);
    }
    for (const auto& [why, ids] : by_reason)
      findings.push_back(immovable_finding(patient, part, why, ids));
  }
}

}  // namespace ballast::ganeti::doctor

namespace ballast::ganeti {
namespace {

struct Best {
  InstanceId instance;
  MoveEffect effect;
  double score = 0;
};

/// Instances that are alike on one node need to be tried once only.
bool is_first_of_its_kind(
    const Cluster& cluster, const State& state, InstanceId id,
    std::set<std::tuple<NodeId, std::int64_t, std::int64_t, std::int64_t>>& seen) {
  const Instance& instance = cluster[id];
  const bool is_ordinary = instance.tags.empty() && instance.disks.size() <= 1 &&
                           instance.load == Load{1, 1, 1, 1} && instance.is_running();
  return !is_ordinary ||
         seen.emplace(state[id].primary, instance.memory_mib, instance.disk_mib, instance.vcpus)
             .second;
}

/// Up to so many moves a step all are tried.
constexpr std::size_t kTryAll = 20000;
/// Beyond that only those of the most promising instances to the most promising targets: the two
/// ends of a move add to the score almost independently.
constexpr std::size_t kMostInstances = 12;
constexpr std::size_t kMostTargets = 24;

/// The `most` with the least score, in their old order.
template <class Id, class ScoreOf>
std::vector<Id> promising(std::span<const Id> all, std::size_t most, ScoreOf score_of) {
  std::vector<std::pair<double, std::size_t>> ranked;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (const std::optional<double> score = score_of(all[i])) ranked.emplace_back(*score, i);
  }
  std::sort(ranked.begin(), ranked.end());
  if (ranked.size() > most) ranked.resize(most);
  std::sort(ranked.begin(), ranked.end(),
            [](const auto& a, const auto& b) { return a.second < b.second; });
  std::vector<Id> chosen;
  chosen.reserve(ranked.size());
  for (const auto& [score, place] : ranked) chosen.push_back(all[place]);
  return chosen;
}

std::optional<Best> best_move(const Cluster& cluster, const State& state, const ScoreSheet& sheet,
                              std::span<const NodeId> all_targets,
                              std::span<const InstanceId> all_instances) {
  std::optional<Best> best;
  std::set<std::tuple<NodeId, std::int64_t, std::int64_t, std::int64_t>> seen;
  std::vector<InstanceId> instances;
  for (const InstanceId id : all_instances) {
    if (is_first_of_its_kind(cluster, state, id, seen)) instances.push_back(id);
  }
  const auto score_without = [&](InstanceId id) {
    const MoveEffect gone = if_gone(cluster, state, id);
    return sheet.total_with(changed_nodes(gone).first(1));
  };
  const bool tries_all = instances.size() * all_targets.size() <= kTryAll;
  if (!tries_all) instances = promising<InstanceId>(instances, kMostInstances, score_without);
  std::vector<NodeId> targets(all_targets.begin(), all_targets.end());
  for (const InstanceId id : instances) {
    const auto score_with_copy = [&](NodeId node) -> std::optional<double> {
      MoveEffect::Changed entered{node, state[node]};
      if (node == state[id].primary ||
          add_primary(cluster, node, entered.state, {id, &cluster[id], state[id]}, false))
        return std::nullopt;
      return sheet.total_with(std::span(&entered, 1));
    };
    if (!tries_all) targets = promising(all_targets, kMostTargets, score_with_copy);
    for (const NodeId target : targets) {
      if (target == state[id].primary) continue;
      auto effect = evaluate(cluster, state, id, {MoveKind::FailoverToAny, target}, false);
      if (!effect) continue;
      const double score = sheet.total_with(changed_nodes(*effect));
      if (!best || score < best->score) best = Best{id, std::move(*effect), score};
    }
  }
  return best;
}

}  // namespace

HandMoves move_by_hand(const Cluster& cluster, const State& state, const Part& part,
                       std::span<const InstanceId> instances, std::size_t most, double min_gain) {
  State now = state;
  ScoreSheet sheet(cluster, now, part.nodes);
  const std::vector<NodeId> targets = target_nodes(cluster, part);
  HandMoves result;
  result.score_before = sheet.total();
  result.score_after = result.score_before;
  while (result.moves.size() < most) {
    auto best = best_move(cluster, now, sheet, targets, instances);
    if (!best || !(result.score_after - best->score >= min_gain)) return result;
    const NodeId from = now[best->instance].primary;
    const NodeId to = best->effect.placement.primary;
    apply(now, best->instance, std::move(best->effect));
    sheet.update(from);
    sheet.update(to);
    result.moves.push_back({best->instance, from, to, cluster[best->instance].disk_mib});
    result.score_after = best->score;
  }
  return result;
}

}  // namespace ballast::ganeti
