// SPDX-License-Identifier: BSD-2-Clause
// A move as a step of a plan.
#include "ganeti/planning/move_step.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/model/ganeti_release.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/node_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/score/sheet.hpp"
#include "plan/effects.hpp"

namespace ballast::ganeti {
namespace {

std::string_view action_of(MoveKind kind, const Instance& instance, bool is_running) {
  if (is_copied_whole(instance, kind)) return "move";
  return is_running ? row_of(kind).action : row_of(kind).stopped_action;
}

bool runs_at(const Cluster& cluster, InstanceId id, const Placement& at) {
  return is_recovered(cluster, id, at) || (cluster[id].is_running() && !is_down(cluster, id, at));
}

plan::Cost move_cost(const Cluster& cluster, InstanceId instance, Move move,
                     const Placement& before) {
  plan::Cost cost;
  cost.bytes = copied_mib(cluster, instance, move) * kBytesPerMib;
  if (*cost.bytes > 0) {
    cost.links.push_back(
        {cluster[copy_source(move.kind, before)].name, cluster[move.target].name, *cost.bytes});
  }
  return cost;
}

/// As gnt-instance prints primary and secondaries with a colon between them.
std::string place_text(const Cluster& cluster, const Placement& placement) {
  std::string place = cluster[placement.primary].name + ":";
  if (!placement.secondary.is_none()) place += cluster[placement.secondary].name;
  return place;
}

NodeId node_at(MoveEnd end, Move move, const Placement& before) {
  if (end == MoveEnd::Target) return move.target;
  return end == MoveEnd::Primary ? before.primary : before.secondary;
}

/// Succeeds if the first `legs` commands of the move have run: the instance is where one of these
/// or a later command leaves it. Repeating a DRBD migration would move the instance back.
std::string is_past(const Cluster& cluster, InstanceId id, Move move, const Placement& before,
                    std::size_t legs) {
  const auto node_of = [&](MoveEnd end) { return node_at(end, move, before); };
  const MoveKindRow& row = row_of(move.kind);
  std::string test = gnt::list("gnt-instance", "pnode,snodes", cluster[id].name) + " | grep -qxF";
  for (; legs <= row.legs.size() && row.legs[legs - 1] != Leg::None; ++legs) {
    const MoveEnds ends = ends_after_legs(row, legs);
    test += " -e " +
            shell_word(place_text(cluster, {node_of(ends.primary), node_of(ends.secondary), 0}));
  }
  return test;
}

/// Ganeti records a new secondary node before it copies the disks, so the placement is not enough.
/// After a failover from a node that is down, there is no mirror to wait for.
plan::Gate mirror_gate(const Cluster& cluster, InstanceId id, NodeId secondary) {
  plan::Gate gate = mirrors_in_sync(cluster, {id});
  if (!cluster[secondary].is_offline) return gate;
  const std::string& node = cluster[secondary].name;
  return {fmt::format("{}, or {} is offline", gate.text, node),
          fmt::format("{} || {{ {}; }}", gnt::has("gnt-node", "offline", "Y", node), gate.command)};
}

/// None: nothing has less than it had.
std::string loss_of(const Instance& instance, MoveKind kind) {
  if (is_copied_whole(instance, kind)) return plan::exposure::kStoppedForMove;
  return row_of(kind).has(Leg::Replace) ? plan::exposure::kSecondary : "";
}

/// Records how the instance gets to its new primary node, if that is known.
void describe_migration(const Instance& instance, bool is_running, MoveKind kind,
                        plan::Step& step) {
  if (is_copied_whole(instance, kind) || ends_of(kind).primary == MoveEnd::Primary) return;
  if (!is_running || instance.is_forthcoming) {
    // Some actions do not say that the instance is down.
    if (step.action == row_of(kind).action) step.system.set("migration", "stopped");
    return;
  }
  if (instance.migration != Migration::Unknown)
    step.system.set("migration", word_of(instance.migration));
  const char* twice = std::ranges::count(row_of(kind).legs, Leg::Swap) > 1 ? " twice" : "";
  if (instance.status == InstanceStatus::ErrorUp) {
    step.risks.push_back(
        {"MARKED_DOWN",
         instance.name + " runs although it is marked as down, so -X shuts it down"});
  } else if (instance.migration == Migration::Restart) {
    step.risks.push_back(
        {"RESTARTED",
         fmt::format("{} has always_failover, so Ganeti restarts it{}", instance.name, twice)});
  } else if (instance.migration == Migration::Paused) {
    step.risks.push_back(
        {"PAUSED",
         fmt::format(
             "{} is paused{} while its memory is copied, because migration_mode is non-live",
             instance.name, twice)});
  }
}

bool is_action_of_kind(std::string_view action, MoveKind kind, const Instance& instance) {
  return action == action_of(kind, instance, true) || action == action_of(kind, instance, false);
}

}  // namespace

std::vector<std::string> guarded_commands(const Cluster& cluster, InstanceId id, Move move,
                                          const Placement& before, const Placement& after) {
  std::vector<std::string> commands = commands_of(cluster, id, move, after);
  const MoveKindRow& row = row_of(move.kind);
  // The snapshot does not say whether an instance on a crashed node was meant to run.
  const std::string_view verb = is_recovered(cluster, id, before) ? "migrate --allow-failover"
                                : runs_at(cluster, id, before)    ? "migrate"
                                                                  : "failover";
  for (std::size_t i = 0; i < commands.size(); ++i) {
    if (row.legs[i] == Leg::Replace || is_copied_whole(cluster[id], move.kind)) continue;
    const NodeId target = node_at(ends_after_legs(row, i + 1).primary, move, before);
    if (target.is_none()) continue;
    commands[i] = fmt::format("{} -f -n {} {}", verb, shell_word(cluster[target].alias),
                              shell_operand(cluster[id].alias));
  }
  return commands;
}

bool is_action_of(std::string_view action, Move move, const Instance& instance) {
  if (!action.starts_with(kUndo)) return is_action_of_kind(action, move.kind, instance);
  action.remove_prefix(kUndo.size());
  return std::ranges::any_of(kMoveKinds, [&](const MoveKindRow& row) {
    return is_action_of_kind(action, row.kind, instance);
  });
}

plan::Step move_step(const Cluster& cluster, int n, InstanceId id, Move move,
                     const Placement& before, const Placement& after) {
  const Instance& instance = cluster[id];
  plan::Step step;
  step.n = n;
  step.action = action_of(move.kind, instance, runs_at(cluster, id, before));
  step.subject = {"instance", instance.name, ""};
  step.from = placement_value(cluster, before);
  step.to = placement_value(cluster, after);
  step.commands.push_back(gnt::check(placement_check(cluster, id, before)));
  std::size_t legs = 0;
  for (const std::string& command : guarded_commands(cluster, id, move, before, after)) {
    step.commands.push_back(
        gnt::run("gnt-instance " + command, is_past(cluster, id, move, before, ++legs)));
  }
  step.done_when.push_back({fmt::format("{} is on {}", instance.name, place_text(cluster, after)),
                            placement_check(cluster, id, after)});
  if (!after.secondary.is_none() && !instance.is_forthcoming)
    step.done_when.push_back(mirror_gate(cluster, id, after.secondary));
  step.cost = move_cost(cluster, id, move, before);
  const MoveTime time = move_time(cluster, id, move, before, std::nullopt);
  step.system.set("migrated_bytes", time.migrated_mib * kBytesPerMib);
  step.system.set("copy_seconds", time.copy_seconds);
  step.system.set("other_seconds", time.other_seconds);
  for (const Disk& disk : instance.disks) {
    if (step.cost.bytes == 0) break;
    add_copy(cluster, disk.unit, disk.taken_mib, step);
    add_copy(cluster, disk.meta_unit, disk.meta_mib, step);
  }
  if (std::string loss = loss_of(instance, move.kind); !loss.empty())
    step.unprotected.push_back({std::move(loss), instance.name, n});
  describe_migration(instance, runs_at(cluster, id, before), move.kind, step);
  return step;
}

std::string placement_check(const Cluster& cluster, InstanceId instance,
                            const Placement& placement) {
  return gnt::has("gnt-instance", "pnode,snodes", place_text(cluster, placement),
                  cluster[instance].name);
}

Value placement_value(const Cluster& cluster, const Placement& placement) {
  Value value = Value::map();
  value.set("primary", cluster[placement.primary].name);
  if (!placement.secondary.is_none()) value.set("secondary", cluster[placement.secondary].name);
  return value;
}

std::vector<NodeId> touched_nodes(const Placement& before, const Placement& after) {
  std::vector<NodeId> nodes{before.primary, before.secondary, after.primary, after.secondary};
  std::erase(nodes, NodeId());
  std::ranges::sort(nodes);
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

std::vector<plan::Wait> NodeUse::touch(int n, const std::vector<NodeId>& nodes,
                                       InstanceId instance) {
  std::map<int, std::string> reasons;  // by the step that is waited for
  for (const NodeId node : nodes) {
    int& last = last_step_[node.index()];
    if (last != 0 && last != n)
      reasons.try_emplace(last, fmt::format("it also uses node {}", cluster_[node].name));
    last = n;
  }
  if (!instance.is_none()) {
    for (const RuleId rule : cluster_[instance].rules) {
      const PlacementRule& one = cluster_.rules[rule];
      if (one.kind == RuleKind::Pin || one.price) continue;
      int& last = last_of_rule_[static_cast<std::size_t>(rule)];
      if (last != 0 && last != n)
        reasons.try_emplace(last, fmt::format("it is also subject to {}", one.name));
      last = n;
    }
  }
  std::vector<bool>& before = steps_before_[n];
  before.assign(static_cast<std::size_t>(n) + 1, false);
  std::vector<plan::Wait> waits;
  for (auto reason = reasons.rbegin(); reason != reasons.rend(); ++reason) {
    if (before[static_cast<std::size_t>(reason->first)]) continue;
    before[static_cast<std::size_t>(reason->first)] = true;
    const std::vector<bool>& further = steps_before_[reason->first];
    for (std::size_t k = 0; k < further.size(); ++k) {
      if (further[k]) before[k] = true;
    }
    plan::Wait wait;
    wait.step = reason->first;
    wait.text = reason->second;
    waits.push_back(std::move(wait));
  }
  return waits;
}

namespace {

/// The unit whose deviation falls most between two score details; none where none falls.
StorageKeyId most_relieved_unit(const ScoreDetail& before, const ScoreDetail& after) {
  StorageKeyId best;
  double most = 0;
  for (std::size_t u = 0; u < before.units.size() && u < after.units.size(); ++u) {
    const double fall = before.units[u].deviation - after.units[u].deviation;
    if (fall > most) {
      most = fall;
      best = before.units[u].unit;
    }
  }
  return best;
}

StepReason reason_between(const ScoreDetail& before, const ScoreDetail& after) {
  StepReason reason;
  reason.gain = before.total - after.total;
  double most = 0;
  for (const MetricId m : kMetricIds) {
    const double fall = kMetrics[m].weight * (before.values[m] - after.values[m]);
    if (fall > most) {
      most = fall;
      reason.metric = m;
    }
  }
  if (is_storage(reason.metric)) reason.unit = most_relieved_unit(before, after);
  return reason;
}

}  // namespace

std::vector<StepReason> step_reasons(const Cluster& cluster, const State& before, const Part& part,
                                     const std::vector<BalanceStep>& steps) {
  std::vector<StepReason> reasons;
  State now = before;
  ScoreSheet sheet(cluster, now, part.nodes);
  ScoreDetail last = sheet.detail();
  for (const BalanceStep& step : steps) {
    // The search allowed the step; whether by force does not change what it does.
    auto effect = evaluate(cluster, now, step.instance, step.move, true);
    if (!effect) break;
    apply(now, step.instance, std::move(*effect));
    for (const NodeId node : touched_nodes(step.before, step.after)) sheet.update(node);
    ScoreDetail next = sheet.detail();
    reasons.push_back(reason_between(last, next));
    last = std::move(next);
  }
  return reasons;
}

std::string reason_text(const Cluster& cluster, const StepReason& reason) {
  std::string text(metric_name(cluster, reason.metric));
  if (!reason.unit.is_none()) text += " of " + to_string(cluster[reason.unit]);
  return text;
}

namespace {

struct AffectedSteps {
  std::vector<int> steps;
  std::vector<std::string> instances;
};

template <class Predicate>
AffectedSteps affected_by(const plan::Plan& plan, Predicate is_affected) {
  AffectedSteps affected;
  for (const plan::Step& step : plan.steps) {
    if (!is_affected(step)) continue;
    affected.steps.push_back(step.n);
    append_once(affected.instances, step.subject.name);
  }
  return affected;
}

void warn_of_failovers(const Node& node, plan::Plan& plan) {
  const AffectedSteps moved = affected_by(plan, [&](const plan::Step& step) {
    const Value* primary = step.from.find("primary");
    return primary != nullptr && *primary == Value(node.name);
  });
  if (moved.steps.empty()) return;
  plan.warnings.push_back(
      {"NODE_DOWN",
       plan::Severity::Warning,
       fmt::format(
           "{} is down, and so {} {}. An instance boots on each node to which it fails over",
           node.name, of_count(moved.instances.size(), "is", "are"), listed(moved.instances)),
       moved.steps,
       {"node", node.name, ""}});
}

void warn_of_copies(const Node& node, const AffectedSteps& copied, plan::Plan& plan) {
  if (copied.steps.empty()) return;
  plan.warnings.push_back(
      {"SOURCE_DOWN",
       plan::Severity::Danger,
       fmt::format("{} is down, so the disks of {} cannot be copied from it. Fail an instance "
                   "over if its other node is up, and otherwise bring one of its nodes back",
                   node.name, listed(copied.instances)),
       copied.steps,
       {"node", node.name, ""}});
}

}  // namespace

void check_offline_sources(const Cluster& cluster, plan::Plan& plan) {
  std::vector<std::string> assumed_up;
  for (const Node& node : cluster.nodes) {
    if (!node.is_offline || node.is_drained) continue;
    const AffectedSteps copied = affected_by(plan, [&](const plan::Step& step) {
      return contains(step.cost.links, node.name, &plan::Link::from);
    });
    if (is_down(node)) {
      warn_of_failovers(node, plan);
      warn_of_copies(node, copied, plan);
    } else if (!copied.steps.empty()) {
      assumed_up.push_back(node.name);
    }
  }
  if (assumed_up.empty()) return;
  plan.assumptions.push_back(
      {"SOURCE_UP", fmt::format("{} {} still running, because steps copy disks from there",
                                listed(assumed_up), of_count(assumed_up.size(), "is", "are"))});
}

}  // namespace ballast::ganeti
