// SPDX-License-Identifier: BSD-2-Clause
// The nodes that can be switched off, or must be switched on.
#include "ganeti/maintenance/squeeze.hpp"

#include <fmt/format.h>
#include <range/v3/view/reverse.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <numeric>
#include <optional>
#include <string_view>
#include <vector>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/balance/move_bounds.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/node_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/score/metrics.hpp"
#include "plan/effects.hpp"
#include "plan/select.hpp"

namespace ballast::ganeti {

// Proves, without making the plan, that a lightly loaded cluster can do without some nodes. The
// greedy search ends with the instances spread evenly by number, so it suffices that every node
// could hold its share of the largest ones. See docs/internals/screens.md, section 12.

class FitProof {
 public:
  FitProof(const Cluster& cluster, const State& state);

  /// True only if the greedy search ends with empty offline nodes, and every online node then still
  /// takes `spare`. `switched` is the cluster with more nodes offline.
  [[nodiscard]] bool leaves_room(const Cluster& switched, const Instance& spare) const;
  /// The nodes without their instances. Precondition: leaves_room() was true.
  [[nodiscard]] const State& emptied() const { return emptied_; }

 private:
  State emptied_;  ///< without nodes if the proof does not apply to this cluster
  /// By resource: the demands of the instances that are not exempt, descending.
  std::array<std::vector<double>, limits::ResourceCount> demands_;
  double load_weight_ = 0;     ///< of the metrics that count instances
  double largest_change_ = 0;  ///< of one node by one move: the weighted sum over the other metrics
};

namespace {

constexpr std::string_view kStandbyPrefix = "htools:standby:";

std::int64_t scaled(std::int64_t value, double factor) {
  return floored(factor * static_cast<double>(value));
}

/// `factor` times the cluster's standard instance, without disks.
Instance reference_instance(const InstanceSpec& standard, double factor) {
  Instance instance;
  instance.name = "reference";
  instance.memory_mib = scaled(standard.memory_mib, factor);
  instance.vcpus = scaled(standard.cpu_count, factor);
  instance.spindle_use = scaled(standard.spindle_use, factor);
  instance.disk_template = DiskTemplate::Ext;
  instance.auto_balance = false;
  return instance;
}

/// The first node, offline ones included, that does not take the instance.
std::optional<SqueezeObstacle> find_full_node(const Cluster& cluster, const State& state,
                                              const Instance& instance, bool ignores_powered_off) {
  for (const NodeId id : node_ids(cluster)) {
    if (ignores_powered_off && cluster[id].is_offline && cluster[id].total_mem == 0) continue;
    NodeState node = state[id];
    MaybeRefusal no = add_primary(cluster, id, node,
                                  {InstanceId(), &instance, Placement{id, NodeId(), 0}}, false);
    // Offline nodes are tested only because htools tests them, and htools has no reserves.
    if (!no && !cluster[id].is_offline) no = check_reserve(cluster, id, state[id], node);
    if (no) return SqueezeObstacle{InstanceId(), id, *no};
  }
  return std::nullopt;
}

/// The largest factor, in hundredths and below `too_much`, whose reference instance every node
/// takes; none where not even the smallest is taken.
std::optional<double> largest_factor(const Cluster& cluster, const State& state, double too_much) {
  const auto fits = [&](std::int64_t hundredths) {
    const double factor = static_cast<double>(hundredths) / 100;
    return !find_full_node(cluster, state, reference_instance(cluster.policy.standard, factor),
                           false);
  };
  if (!fits(1)) return std::nullopt;
  return static_cast<double>(last_accepted(1, truncated(std::ceil(too_much * 100)), fits)) / 100;
}

std::optional<SqueezeObstacle> find_stranded(const Cluster& cluster, const State& state) {
  for (std::size_t i = 0; i < state.placements.size(); ++i) {
    const NodeId node = state.placements[i].primary;
    if (cluster[node].is_offline) return SqueezeObstacle{InstanceId(i), node, {}};
  }
  return std::nullopt;
}

/// A forthcoming instance with a place on the node; none where there is none.
std::optional<InstanceId> reserved_by(const NodeState& node) {
  for (const auto& [all, real] : {std::pair{&node.forth_primaries, &node.primaries},
                                  std::pair{&node.forth_secondaries, &node.secondaries}}) {
    for (const InstanceId i : *all) {
      if (std::ranges::find(*real, i) == real->end()) return i;
    }
  }
  return std::nullopt;
}

BalanceOptions until_nothing_improves() {
  BalanceOptions options;
  options.stops_by_score = false;
  options.min_gain = 0;
  return options;
}

struct Attempt {
  BalanceResult balance;
  std::optional<SqueezeObstacle> obstacle;  ///< none: it fits
};

class Squeezer {
 public:
  Squeezer(const Cluster& cluster, const State& state, const SqueezeOptions& options)
      : cluster_(cluster), state_(state), options_(options), proof_(cluster, state) {}

  /// `switched` is the cluster with the nodes that are tried powered on or off.
  [[nodiscard]] Attempt attempt(const Cluster& switched, const Instance& instance) const {
    Attempt result{balance(switched, state_, whole_part(switched), until_nothing_improves()), {}};
    result.obstacle = find_stranded(switched, result.balance.state);
    if (!result.obstacle)
      result.obstacle =
          find_full_node(switched, result.balance.state, instance, options_.ignores_powered_off);
    return result;
  }

  /// If this is true, attempt() finds no obstacle.
  [[nodiscard]] bool surely_fits(const Cluster& switched, const Instance& instance) const {
    return proof_.leaves_room(switched, instance) &&
           !find_full_node(switched, proof_.emptied(), instance, options_.ignores_powered_off);
  }

  [[nodiscard]] std::vector<NodeId> offline_candidates() const {
    std::vector<NodeId> candidates;
    for (const NodeId id : node_ids(cluster_)) {
      const Node& node = cluster_[id];
      const NodeState& state = state_[id];
      const bool is_movable = std::ranges::none_of(state.primaries, [&](InstanceId i) {
        return uses_local_disk(cluster_[i].disk_template);
      });
      if (node.is_offline || node.is_master || !state.secondaries.empty() || !is_movable) continue;
      if (options_.keeps_reserved && reserved_by(state)) continue;
      candidates.push_back(id);
    }
    std::ranges::stable_sort(candidates, std::greater<>{},
                             [&](NodeId n) { return state_[n].primaries.size(); });
    return candidates;
  }

  [[nodiscard]] std::vector<NodeId> online_candidates() const {
    std::vector<NodeId> candidates;
    for (const NodeId id : node_ids(cluster_)) {
      const Node& node = cluster_[id];
      const bool is_standby = std::ranges::any_of(
          node.tags, [](const std::string& tag) { return tag.starts_with(kStandbyPrefix); });
      if (node.is_offline && is_standby) candidates.push_back(id);
    }
    return candidates;
  }

 private:
  const Cluster& cluster_;
  const State& state_;
  SqueezeOptions options_;
  FitProof proof_;
};

void take(SqueezePlan& plan, Attempt attempt) {
  plan.reference_would_die = attempt.balance.stop == BalanceStop::ReferenceWouldDie;
  plan.balance = std::move(attempt.balance);
}

/// The shortest prefix of the candidates that is enough, else all of them.
void expand(SqueezePlan& plan, const Squeezer& squeezer, const Instance& minimum) {
  plan.action = SqueezeAction::Expand;
  Attempt attempt = squeezer.attempt(plan.cluster, minimum);
  for (const NodeId candidate : plan.online_candidates) {
    if (!attempt.obstacle || attempt.balance.stop == BalanceStop::ReferenceWouldDie) break;
    plan.cluster.nodes[candidate.index()].is_offline = false;
    plan.nodes.push_back(candidate);
    attempt = squeezer.attempt(plan.cluster, minimum);
  }
  plan.is_enough = !attempt.obstacle;
  plan.shortage = attempt.obstacle;
  take(plan, std::move(attempt));
}

/// Emptiest candidates first; one that does not fit is skipped.
void squeeze(SqueezePlan& plan, const Squeezer& squeezer, const Instance& target) {
  bool is_planned = true;  // whether plan.balance belongs to plan.nodes
  for (const NodeId candidate : plan.offline_candidates | ranges::views::reverse) {
    Node& node = plan.cluster.nodes[candidate.index()];
    node.is_offline = true;
    if (squeezer.surely_fits(plan.cluster, target)) {
      is_planned = false;
    } else {
      Attempt attempt = squeezer.attempt(plan.cluster, target);
      if (attempt.obstacle && attempt.balance.stop != BalanceStop::ReferenceWouldDie) {
        node.is_offline = false;
        plan.kept.emplace_back(candidate, *attempt.obstacle);
        continue;
      }
      take(plan, std::move(attempt));
      is_planned = true;
    }
    plan.action = SqueezeAction::Squeeze;
    plan.nodes.insert(plan.nodes.begin(), candidate);
    if (plan.reference_would_die) return;
  }
  if (!is_planned) take(plan, squeezer.attempt(plan.cluster, target));
}

}  // namespace

bool takes_reserved_places(const SqueezePlan& plan, const State& state) {
  return plan.action == SqueezeAction::Squeeze && std::ranges::any_of(plan.nodes, [&](NodeId n) {
           return reserved_by(state[n]).has_value();
         });
}

SqueezePlan plan_squeeze(const Cluster& cluster, const State& state,
                         const SqueezeOptions& options) {
  const Squeezer squeezer(cluster, state, options);
  SqueezePlan plan;
  for (std::size_t n = 0; options.keeps_reserved && n < state.nodes.size(); ++n) {
    const auto instance = reserved_by(state.nodes[n]);
    if (instance && !cluster.nodes[n].is_offline) plan.reserved.emplace_back(NodeId(n), *instance);
  }
  plan.offline_candidates = squeezer.offline_candidates();
  plan.online_candidates = squeezer.online_candidates();
  plan.cluster = cluster;
  plan.balance.state = state;
  const Instance minimum = reference_instance(cluster.policy.standard, options.minimal_resources);
  plan.cause = find_full_node(cluster, state, minimum, options.ignores_powered_off);
  if (plan.cause) {
    expand(plan, squeezer, minimum);
    if (!plan.is_enough && !find_stranded(plan.cluster, plan.balance.state))
      plan.enough_for = largest_factor(plan.cluster, plan.balance.state, options.minimal_resources);
  } else {
    squeeze(plan, squeezer, reference_instance(cluster.policy.standard, options.target_resources));
  }
  return plan;
}

namespace {

/// Whether every instance has the load 1 and may move to any node that has the memory and CPUs.
bool is_unconstrained(const Cluster& cluster, const State& state) {
  const auto is_free = [&](InstanceId id) {
    const Instance& one = cluster[id];
    return mirroring_of(one.disk_template) == Mirroring::External && one.is_movable &&
           one.auto_balance && !one.is_forthcoming && state[id].secondary.is_none() &&
           state[id].location_score == 0 && one.exclusion_tags.empty() &&
           one.desired_locations.empty() && one.load == Load{1, 1, 1, 1};
  };
  const auto is_open = [](const Node& node) {
    return !node.has_exclusive_storage && node.migration_tags.empty();
  };
  for (const InstanceId id : instance_ids(cluster)) {
    if (!is_free(id)) return false;
  }
  return !cluster.has_storage && cluster.rules.empty() &&
         std::ranges::all_of(cluster.nodes, is_open) &&
         fast::is_ordinary(cluster, state, whole_part(cluster));
}

/// With loads of 1, the metric is the deviation of the number of instances.
bool counts_instances(const Cluster& cluster, const fast::Channel& channel) {
  Instance sizeless;
  sizeless.load = {1, 1, 1, 1};
  sizeless.disk_template = DiskTemplate::Ext;
  return fast::amount_on_primary(cluster, sizeless, channel) == 1;
}

double largest_change_in(const Cluster& cluster, const State& state, const fast::Channel& channel) {
  double amount = 0;
  for (const Instance& instance : cluster.instances)
    amount = std::max(amount, fast::amount_on_primary(cluster, instance, channel));
  double scale = 0;
  for (const NodeId id : node_ids(cluster)) {
    if (!cluster[id].is_offline)
      scale = std::max(scale, std::abs(fast::cell_of(cluster, state, id, channel).scale));
  }
  return amount * scale;
}

}  // namespace

FitProof::FitProof(const Cluster& cluster, const State& state) {
  if (!is_unconstrained(cluster, state)) return;
  emptied_.nodes = state.nodes;
  for (const InstanceId id : instance_ids(cluster)) {
    const NodeId node = state[id].primary;
    remove_primary(cluster, node, emptied_[node], {id, &cluster[id], state[id]});
    const limits::PerResource demands = limits::demands_of(cluster[id]);
    for (std::size_t r = 0; r < demands.size(); ++r) {
      if (demands[r] != limits::kExempt) demands_[r].push_back(demands[r]);
    }
  }
  for (std::vector<double>& demands : demands_) std::ranges::sort(demands, std::greater<>());
  for (const fast::Channel& channel : fast::all_channels(cluster, {})) {
    if (counts_instances(cluster, channel)) {
      load_weight_ += channel.weight;
    } else {
      largest_change_ += channel.weight * largest_change_in(cluster, state, channel);
    }
  }
}

bool FitProof::leaves_room(const Cluster& switched, const Instance& spare) const {
  const std::ptrdiff_t online = std::ranges::count(switched.nodes, false, &Node::is_offline);
  if (emptied_.nodes.empty() || online == 0) return false;
  // Evening out two counts must gain more than the other metrics can lose, and so must leaving an
  // offline node. The margin is far above any rounding error.
  constexpr double kMargin = 1.01;
  const auto count = static_cast<double>(online);
  const double loss = kMargin * largest_change_ * std::sqrt(2 / count);
  if (!(loss < load_weight_ / count) ||
      !(loss + load_weight_ < weight_of(MetricId::OfflinePrimary)))
    return false;

  const std::ptrdiff_t share = (std::ssize(switched.instances) + online - 1) / online;
  limits::PerResource worst = limits::demands_of(spare);
  for (std::size_t r = 0; r < worst.size(); ++r) {
    const std::ptrdiff_t taken = std::min(share, std::ssize(demands_[r]));
    if (taken > 0)
      worst[r] =
          std::reduce(demands_[r].begin(), demands_[r].begin() + taken, std::max(0.0, worst[r]));
  }
  for (const NodeId id : node_ids(switched)) {
    if (switched[id].is_offline) continue;
    const limits::Headroom headroom = limits::headroom_of({switched, id, emptied_[id]});
    for (std::size_t r = 0; r < worst.size(); ++r) {
      if (limits::counts_on(r, limits::Role::Primary) && worst[r] > headroom.of(r, false))
        return false;
    }
  }
  return true;
}

namespace {

using PlanSteps = std::vector<plan::Step>;

std::string obstacle_text(const Cluster& cluster, const State& state,
                          const SqueezeObstacle& obstacle) {
  if (!obstacle.stranded.is_none()) {
    return fmt::format("no online node could take {} from {}", cluster[obstacle.stranded].name,
                       cluster[obstacle.node].name);
  }
  return fmt::format("{} would lack the required free capacity: {}", cluster[obstacle.node].name,
                     refusal_text(cluster, state, Instance{}, obstacle.refusal));
}

/// The moves, numbered after `first` steps and phases that come before.
PlanSteps move_steps(const State& before, const SqueezePlan& found, int first_step,
                     int first_phase) {
  const Cluster named = with_full_instance_names(found.cluster);
  const auto& moves = found.balance.steps;
  PlanSteps steps = balance_steps(named, before, whole_part(named), moves, job_sets(named, moves));
  for (std::size_t i = 0; i < steps.size(); ++i) {
    plan::Step& step = steps[i];
    step.n += first_step;
    step.phase += first_phase;
    for (plan::Wait& wait : step.waits_for) *wait.step += first_step;
    for (plan::Unprotected& unprotected : step.unprotected) unprotected.until_step = step.n;
    const NodeId left = moves[i].before.primary;
    if (!contains(found.nodes, left)) continue;
    if (found.action != SqueezeAction::Squeeze) continue;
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
  for (const NodeId node : found.nodes) {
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

PlanSteps expansion(const State& before, const SqueezePlan& found) {
  const std::string cause = obstacle_text(found.cluster, before, *found.cause);
  PlanSteps steps;
  for (const NodeId node : found.nodes) {
    plan::Step step = power_on_step(found.cluster, static_cast<int>(steps.size()) + 1, node);
    step.phase = 1;
    step.reason.code = "EXPAND";
    step.reason.text = "--minimal-resources: " + cause;
    steps.push_back(std::move(step));
  }
  const int count = static_cast<int>(steps.size());
  PlanSteps moves = move_steps(before, found, count, count > 0 ? 1 : 0);
  for (const plan::Step& power_on : steps) wait_for_power(moves, power_on);
  std::ranges::move(moves, std::back_inserter(steps));
  return steps;
}

void add_obstacles(plan::Plan& plan, const Cluster& cluster, const State& state,
                   const SqueezePlan& found) {
  for (const auto& [node, obstacle] : found.kept) {
    plan.deferred.push_back(
        {"STAYS_ON", fmt::format("{} stays on, because otherwise {}", cluster[node].name,
                                 obstacle_text(cluster, state, obstacle))});
  }
  for (const auto& [node, instance] : found.reserved) {
    plan.deferred.push_back(
        {"STAYS_ON", fmt::format("{} stays on: it is reserved for the forthcoming instance {}",
                                 cluster[node].name, cluster[instance].name)});
  }
  if (found.is_enough) return;
  plan::Blocked blocked;
  blocked.code = "NOT_ENOUGH_CAPACITY";
  blocked.text = (found.nodes.empty() ? "" : "even with all standby nodes powered on, ") +
                 obstacle_text(found.cluster, found.balance.state, *found.shortage);
  blocked.subject = {"node", cluster[found.shortage->node].name, ""};
  if (found.enough_for) {
    blocked.remedies.push_back(
        {fmt::format("lower the requirement: the nodes are enough for --minimal-resources={:.2f}",
                     *found.enough_for),
         {},
         {}});
  }
  plan.blocked.push_back(std::move(blocked));
}

std::string squeeze_headline(const SqueezePlan& found) {
  const std::string nodes = counted(found.nodes.size(), "node");
  const std::string moves = counted(found.balance.steps.size(), "move");
  if (found.action == SqueezeAction::Nothing) {
    // Otherwise the plan lists why each candidate stays on.
    const bool lacks_candidates = found.offline_candidates.empty() && found.reserved.empty();
    return fmt::format(
        "Nothing to do: no node needs to be powered on, and none can be powered off{}.",
        lacks_candidates ? ": every online node is the master or holds local or "
                           "DRBD disks"
                         : "");
  }
  if (found.action == SqueezeAction::Squeeze) {
    const auto staying = std::ranges::count(found.cluster.nodes, false, &Node::is_offline);
    return fmt::format(
        "Power off {}{}; {} online.", nodes, found.balance.steps.empty() ? "" : " after " + moves,
        counted(std::int64_t{staying}, "node") + (staying == 1 ? " stays" : " stay"));
  }
  std::string text = found.nodes.empty()
                         ? "The free capacity is too low, and there is no standby node to power on"
                         : "Power on " + nodes;
  if (!found.balance.steps.empty())
    text += (found.nodes.empty() ? ". Rebalance with " : ", then rebalance with ") + moves;
  return text + ".";
}

/// The last node that is on stays on. (The reference, which knows no master there, may name it.)
void keep_last_node(plan::Plan& plan, SqueezePlan& found) {
  const bool has_other =
      std::ranges::any_of(found.cluster.nodes, [](const Node& node) { return !node.is_offline; });
  if (found.action != SqueezeAction::Squeeze || has_other) return;
  Node& last = found.cluster.nodes[found.nodes.back().index()];
  last.is_offline = false;
  found.nodes.pop_back();
  if (found.nodes.empty()) found.action = SqueezeAction::Nothing;
  plan.deferred.push_back({"STAYS_ON", last.name + " stays on: it is the last online node"});
}

}  // namespace

Cluster with_full_instance_names(Cluster cluster) {
  for (Instance& instance : cluster.instances) instance.alias = instance.name;
  return cluster;
}

plan::Plan squeeze_plan(const Cluster& cluster, const State& state, SqueezePlan found) {
  const Part part = whole_part(cluster);
  plan::Plan plan;
  plan.system = plan::System::Ganeti;
  keep_last_node(plan, found);
  if (found.action == SqueezeAction::Squeeze) {
    plan.steps = move_steps(state, found, 0, 0);
    add_power_off(plan.steps, found);
  } else if (found.action == SqueezeAction::Expand) {
    plan.steps = expansion(state, found);
  }
  add_obstacles(plan, cluster, state, found);
  plan.score = plan_score(cluster, score_detail(cluster, state, part.nodes),
                          score_detail(found.cluster, found.balance.state, part.nodes),
                          score_lower_bound(found.cluster, found.balance.state, part.nodes));
  plan.result = plan::outcome_of(plan);
  plan.totals.bytes = 0;
  plan::renumber(plan);
  plan.totals.moved = static_cast<std::int64_t>(found.balance.steps.size());
  plan.headline = squeeze_headline(found);
  (void)fill_states(plan, cluster, state, part, false);
  return plan;
}

}  // namespace ballast::ganeti
