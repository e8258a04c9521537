// SPDX-License-Identifier: BSD-2-Clause
// The steps that power nodes on and off, and the reasons why other nodes stay on.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "ganeti/maintenance/squeeze.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/node_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/score/metrics.hpp"
#include "plan/effects.hpp"
#include "plan/select.hpp"

namespace ballast::ganeti {
namespace {

using PlanSteps = std::vector<plan::Step>;

std::string obstacle_text(const Cluster& cluster, const State& state,
                          const SqueezeObstacle& obstacle) {
  using enum SqueezeObstacle::Kind;
  const std::string node = obstacle.node.is_none() ? "" : cluster[obstacle.node].name;
  const std::string instance = obstacle.instance.is_none() ? "" : cluster[obstacle.instance].name;
  switch (obstacle.kind) {
    case Full:
      return fmt::format("{} would lack the required free capacity: {}", node,
                         refusal_text(cluster, state, Instance{}, obstacle.refusal));
    case Stranded:
      return fmt::format("no online node could take {} from {}", instance, node);
    case Takeover:
      return fmt::format("a failure of {} could leave instances with nowhere to run", node);
    case Goal:
      return "the plan would cause this problem: " + obstacle.violation;
    case Downtime:
      return fmt::format(
          "{} would be {}; it cannot migrate live", instance,
          cluster[obstacle.instance].is_shut_down_by_move() ? "restarted" : "paused");
    case Reserved:
      return "it is reserved for the forthcoming instance " + instance;
    case LastNode:
      break;
  }
  return cluster.groups.size() > 1 ? "it is the last online node of its node group"
                                   : "it is the last online node";
}

/// The moves, numbered after `first` steps and phases that come before.
PlanSteps move_steps(const State& before, const SqueezePlan& found, int first_step,
                     int first_phase) {
  const Cluster named = with_full_instance_names(found.cluster);
  const auto& moves = found.steps;
  PlanSteps steps = balance_steps(named, before, whole_part(named), moves, job_sets(named, moves));
  for (std::size_t i = 0; i < steps.size(); ++i) {
    plan::Step& step = steps[i];
    step.n += first_step;
    step.phase += first_phase;
    for (plan::Wait& wait : step.waits_for) *wait.step += first_step;
    for (plan::Unprotected& unprotected : step.unprotected) unprotected.until_step = step.n;
    const NodeId left = moves[i].before.primary;
    if (!contains(found.to_power_off, left)) continue;
    step.reason.code = "EMPTY_NODE";
    step.reason.text =
        fmt::format("{} will be powered off; {}", named[left].name, step.reason.text);
  }
  return steps;
}

/// The last move off each node is waited for.
void wait_for_moves(plan::Step& step, const PlanSteps& moves) {
  const auto leaves = [&](const plan::Step& move) {
    const Value* from = move.from.find("primary");
    return from != nullptr && *from == Value(step.subject.name);
  };
  const auto last = std::find_if(moves.rbegin(), moves.rend(), leaves);
  if (last == moves.rend()) return;
  plan::Wait wait;
  wait.step = last->n;
  wait.text = "the node must be empty";
  step.waits_for.push_back(std::move(wait));
}

void add_power_off(PlanSteps& steps, const SqueezePlan& found) {
  const PlanSteps moves = steps;
  const int phase = moves.empty() ? 1 : moves.back().phase + 1;
  for (const NodeId node : found.to_power_off) {
    plan::Step step = power_off_step(found.cluster, static_cast<int>(steps.size()) + 1, node);
    step.phase = phase;
    step.reason.code = "SQUEEZE";
    step.reason.text = "the other nodes can run all instances and still meet --target-resources";
    wait_for_moves(step, moves);
    steps.push_back(std::move(step));
  }
}

/// The first move that uses the node waits for it; later ones wait for that move.
void wait_for_power(PlanSteps& moves, const plan::Step& power_on) {
  const std::string& node = power_on.subject.name;
  const auto first = std::ranges::find_if(moves, [&](const plan::Step& move) {
    return std::ranges::any_of(std::array{&move.from, &move.to}, [&](const Value* place) {
      return std::ranges::any_of(*place->get<ValueMap>(),
                                 [&](const auto& role) { return role.second == Value(node); });
    });
  });
  if (first == moves.end()) return;
  plan::Wait wait;
  wait.step = power_on.n;
  wait.text = node + " must be online";
  first->waits_for.push_back(std::move(wait));
}

PlanSteps power_on_and_move(const State& before, const SqueezePlan& found) {
  PlanSteps steps;
  for (const NodeId node : found.to_power_on) {
    const auto expansion = std::ranges::find_if(
        found.expansions, [&](const Expansion& one) { return contains(one.nodes, node); });
    plan::Step step = power_on_step(found.cluster, static_cast<int>(steps.size()) + 1, node);
    step.phase = 1;
    step.reason.code = "EXPAND";
    step.reason.text =
        "--minimal-resources: " + obstacle_text(found.cluster, before, expansion->cause);
    steps.push_back(std::move(step));
  }
  const int count = static_cast<int>(steps.size());
  PlanSteps moves = move_steps(before, found, count, count > 0 ? 1 : 0);
  for (const plan::Step& power_on : steps) wait_for_power(moves, power_on);
  std::ranges::move(moves, std::back_inserter(steps));
  return steps;
}

CodedText stays_on_note(const Cluster& cluster, const State& state, NodeId node,
                        const SqueezeObstacle& obstacle) {
  using enum SqueezeObstacle::Kind;
  const bool is_fact = obstacle.kind == Reserved || obstacle.kind == LastNode;
  return {"STAYS_ON",
          fmt::format("{} stays on{} {}", cluster[node].name, is_fact ? ":" : ", because otherwise",
                      obstacle_text(cluster, state, obstacle))};
}

plan::Blocked shortage_block(const SqueezePlan& found, const Expansion& expansion) {
  plan::Blocked blocked;
  blocked.code = "NOT_ENOUGH_CAPACITY";
  blocked.text = (expansion.nodes.empty() ? "" : "even with all standby nodes powered on, ") +
                 obstacle_text(found.cluster, found.state, *expansion.shortage);
  blocked.subject = {"node", found.cluster[expansion.shortage->node].name, ""};
  if (expansion.needs_only_balance)
    blocked.remedies.push_back({"rebalance the node group with hbal", {}, {}});
  if (expansion.enough_for) {
    blocked.remedies.push_back(
        {fmt::format("lower the requirement: the nodes are enough for --minimal-resources={:.2f}",
                     *expansion.enough_for),
         {},
         {}});
  }
  return blocked;
}

/// "2 nodes", or "2 nodes in node group east" if the cluster has other groups.
std::string in_groups(const Cluster& cluster, std::string text, const std::vector<NodeId>& nodes) {
  if (cluster.groups.size() < 2) return text;
  std::vector<std::string> names;
  for (const NodeId node : nodes) append_once(names, cluster[cluster[node].group].name);
  return fmt::format("{} in node {} {}", text, of_count(names.size(), "group", "groups"),
                     listed(names, 3));
}

std::string expansion_headline(const SqueezePlan& found, std::size_t moves) {
  const auto full = mapped(found.expansions, [](const Expansion& one) { return one.cause.node; });
  const bool powers_on = !found.to_power_on.empty();
  std::string text =
      powers_on ? in_groups(found.cluster, "Power on " + counted(found.to_power_on.size(), "node"),
                            found.to_power_on)
                : in_groups(found.cluster, "The free capacity is too low", full) +
                      (found.has_shortage() ? ", and there is no standby node to power on" : "");
  if (moves > 0)
    text += (powers_on ? ", then rebalance with " : ". Rebalance with ") + counted(moves, "move");
  return text + ".";
}

std::string power_off_headline(const SqueezePlan& found, std::size_t moves) {
  const std::int64_t staying = std::ranges::count(found.cluster.nodes, false, &Node::is_offline);
  return fmt::format(
      "Power off {}{}; {} online.",
      in_groups(found.cluster, counted(found.to_power_off.size(), "node"), found.to_power_off),
      moves == 0 ? "" : " after " + counted(moves, "move"),
      counted(staying, "node") + (staying == 1 ? " stays" : " stay"));
}

std::string squeeze_headline(const SqueezePlan& found) {
  if (found.is_idle()) {
    // Otherwise the plan lists why each candidate stays on.
    return fmt::format(
        "Nothing to do: no node needs to be powered on, and none can be powered off{}.",
        found.offline_candidates.empty()
            ? ": every online node is the master or holds local or DRBD disks"
            : "");
  }
  const auto group_of = [&](NodeId node) { return found.cluster[node].group; };
  const std::vector<GroupId> squeezed = mapped(found.to_power_off, group_of);
  const auto emptying =
      static_cast<std::size_t>(std::ranges::count_if(found.steps, [&](const BalanceStep& step) {
        return contains(squeezed, group_of(step.before.primary));
      }));
  std::vector<std::string> sentences;
  if (!found.expansions.empty())
    sentences.push_back(expansion_headline(found, found.steps.size() - emptying));
  if (!squeezed.empty()) sentences.push_back(power_off_headline(found, emptying));
  return join(sentences, " ");
}

}  // namespace

Cluster with_full_instance_names(Cluster cluster) {
  for (Instance& instance : cluster.instances) instance.alias = instance.name;
  return cluster;
}

plan::Plan squeeze_plan(const Cluster& cluster, const State& state, const SqueezePlan& found) {
  const Part part = whole_part(cluster);
  plan::Plan plan;
  plan.system = plan::System::Ganeti;
  plan.steps = power_on_and_move(state, found);
  add_power_off(plan.steps, found);
  for (const auto& [node, obstacle] : found.kept)
    plan.deferred.push_back(stays_on_note(cluster, state, node, obstacle));
  for (const Expansion& expansion : found.expansions) {
    if (expansion.shortage) plan.blocked.push_back(shortage_block(found, expansion));
  }
  plan.score = plan_score(cluster, score_detail(cluster, state, part.nodes),
                          score_detail(found.cluster, found.state, part.nodes),
                          score_lower_bound(found.cluster, found.state, part.nodes));
  plan.result = plan::outcome_of(plan);
  plan.totals.bytes = 0;
  plan::renumber(plan);
  plan.totals.moved = static_cast<std::int64_t>(found.steps.size());
  plan.headline = squeeze_headline(found);
  (void)fill_states(plan, cluster, state, part, false);
  return plan;
}

}  // namespace ballast::ganeti
