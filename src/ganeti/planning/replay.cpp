// SPDX-License-Identifier: BSD-2-Clause
// The replay of a plan on a snapshot.
#include "ganeti/planning/replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/node_checks.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/model/tier_route.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/node_step.hpp"
#include "ganeti/planning/tier_step.hpp"
#include "ganeti/score/metrics.hpp"
#include "ganeti/score/sheet.hpp"
#include "plan/effects.hpp"

namespace ballast::ganeti {
namespace {

using plan::Problem;
using plan::ProblemKind;

std::unexpected<Problem> problem(ProblemKind kind, std::string text) {
  return std::unexpected<Problem>({kind, std::move(text)});
}

Problem refused(const Cluster& cluster, const State& state, InstanceId id, const Refusal& refusal) {
  return {ProblemKind::BrokenRule,
          "is rejected: " + refusal_text(cluster, state, cluster[id], refusal)};
}

/// A step that was planned without downtime is not valid once Ganeti would cause some.
std::optional<Problem> changed_migration(const Instance& instance, const plan::Step& step,
                                         const ResolvedStep& resolved) {
  const bool is_live =
      instance.migration == Migration::Unknown || instance.migration == Migration::Live;
  if (is_live || !instance.is_running() || instance.is_forthcoming ||
      resolved.from.primary == resolved.to.primary ||
      is_copied_whole(instance, resolved.move.kind) || plan::is_interrupted_by(step))
    return std::nullopt;
  return Problem{
      ProblemKind::BrokenRule,
      fmt::format("would {} {}, which the plan does not say",
                  instance.migration == Migration::Restart ? "restart" : "pause", instance.name)};
}

bool exceeds(const Value* number, std::int64_t limit) {
  return number != nullptr && number->get<std::int64_t>() != nullptr &&
         *number->get<std::int64_t>() > limit;
}

/// Whether the plan expects the instance to leave its primary node alive. A new primary takes two
/// changes of roles, and the second one migrates even if the first one had to start the instance.
bool begins_with_migration(const plan::Step& step, const Instance& instance, MoveKind kind) {
  const std::int64_t later_mib = kind == MoveKind::ReplacePrimary ? instance.memory_mib : 0;
  return exceeds(step.system.find("migrated_bytes"), later_mib * kBytesPerMib);
}

/// `then` is the offline node in the saved plan. A drain marks a running node as offline too, so
/// only its memory shows whether it has stopped since.
bool has_stopped_since(const Value& then, const Node& node) {
  const Value* memory = then.find("memory_bytes");
  return then.find("offline") == nullptr ||
         (is_down(node) && memory != nullptr && exceeds(memory->find("total"), 0));
}

void keep_least(std::optional<plan::Margin>& least, plan::Margin margin) {
  if (!least || margin.left - margin.required < least->left - least->required)
    least = std::move(margin);
}

}  // namespace

NodeId node_in_other_group(const Cluster& cluster, const Placement& from, const Placement& to) {
  for (const NodeId node : {to.primary, to.secondary}) {
    const auto is_beside = [&](NodeId own) {
      return !own.is_none() && cluster[own].group == cluster[node].group;
    };
    if (!node.is_none() && !is_beside(from.primary) && !is_beside(from.secondary)) return node;
  }
  return {};
}

std::string other_group_text(const Cluster& cluster, NodeId node) {
  return fmt::format("{} is in the node group {}", cluster[node].name,
                     cluster[cluster[node].group].name);
}

StepResolver::StepResolver(const Cluster& cluster) : cluster_(cluster) {
  for (const NodeId node : node_ids(cluster)) nodes_.emplace(cluster[node].name, node);
  for (const InstanceId id : instance_ids(cluster)) instances_.emplace(cluster[id].name, id);
}

std::expected<Placement, Problem> StepResolver::placement(const Value& value) const {
  Placement placement;
  for (const auto& [key, node] :
       {std::pair{"primary", &placement.primary}, std::pair{"secondary", &placement.secondary}}) {
    const Value* named = value.find(key);
    if (named == nullptr) continue;
    const auto* name = named->get<std::string>();
    if (name == nullptr)
      return problem(ProblemKind::NotAStep, fmt::format("{} is not a name", key));
    const auto known = nodes_.find(*name);
    if (known == nodes_.end())
      return problem(ProblemKind::UnknownName, fmt::format("there is no node {}", quoted(*name)));
    *node = known->second;
  }
  if (placement.primary.is_none()) return problem(ProblemKind::NotAStep, "names no primary node");
  return placement;
}

std::expected<ResolvedStep, Problem> StepResolver::resolve(const plan::Step& step) const {
  if (step.subject.kind == "node") {
    const auto node = nodes_.find(step.subject.name);
    if (node != nodes_.end()) return ResolvedStep{node->second, {}, {}, {}, {}, {}};
    return problem(ProblemKind::UnknownName,
                   fmt::format("there is no node {}", quoted(step.subject.name)));
  }
  if (step.subject.kind != "instance") {
    return problem(ProblemKind::NotAStep,
                   fmt::format("{} is neither an instance nor a node", quoted(step.subject.kind)));
  }
  const auto known = instances_.find(step.subject.name);
  if (known == instances_.end()) {
    return problem(ProblemKind::UnknownName,
                   fmt::format("there is no instance {}", quoted(step.subject.name)));
  }
  if (step.from.is_null() && step.to.is_null())
    return ResolvedStep{{}, {}, {}, {}, {}, known->second};
  const auto from = placement(step.from);
  if (!from) return std::unexpected<Problem>(from.error());
  const auto to = placement(step.to);
  if (!to) return std::unexpected<Problem>(to.error());
  if (is_tier_change(step.action)) {
    const auto tier = tier_after(cluster_, step);
    if (!tier || from->primary != to->primary)
      return problem(ProblemKind::NotAStep, "names no existing storage tier");
    return ResolvedStep{{}, known->second, *from, *to, {}, {}, tier};
  }
  auto move = move_between(cluster_[known->second], *from, *to, step.action);
  if (const Value* joined = step.system.find("joined"); move && joined != nullptr) {
    const auto* left = joined->get<std::int64_t>();
    if (left != nullptr && *left > 0) move->joined = static_cast<std::int32_t>(*left);
  }
  if (!move) {
    return problem(ProblemKind::NotAStep,
                   fmt::format("no single move leads from {} to {}", place_names(cluster_, *from),
                               place_names(cluster_, *to)));
  }
  if (!is_action_of(step.action, *move, cluster_[known->second])) {
    return problem(ProblemKind::NotAStep,
                   fmt::format("{} does not lead from {} to {}", quoted(step.action),
                               place_names(cluster_, *from), place_names(cluster_, *to)));
  }
  return ResolvedStep{{}, known->second, *from, *to, *move, {}};
}

std::vector<NodeId> touched_nodes(const ResolvedStep& step) {
  if (!step.node.is_none()) return {step.node};
  if (step.instance.is_none()) return {};
  return touched_nodes(step.from, step.to);
}

std::optional<Move> move_between(const Instance& instance, const Placement& from,
                                 const Placement& to, std::string_view action) {
  const bool is_mirrored = has_secondary(instance.disk_template);
  if (from.secondary.is_none() != to.secondary.is_none() || is_same_place(from, to) ||
      (is_mirrored && (from.secondary.is_none() || to.primary == to.secondary)))
    return std::nullopt;
  std::optional<Move> first;
  for (const MoveKindRow& row : kMoveKinds) {
    const Move move{row.kind, target_of(row.kind, to)};
    const bool is_new =
        move.target.is_none() || (move.target != from.primary && move.target != from.secondary);
    if ((row.mirroring == Mirroring::Internal) != is_mirrored || (is_mirrored && !is_new) ||
        !is_same_place(after(from, move), to))
      continue;
    if (is_action_of(action, move, instance)) return move;
    if (!first) first = move;
  }
  return first;
}

PlanState::PlanState(Cluster cluster, State start, std::vector<NodeId> nodes, bool force,
                     const plan::Plan& plan)
    : cluster_(std::move(cluster)),
      resolver_(cluster_),
      state_(std::move(start)),
      nodes_(std::move(nodes)),
      force_(force) {
  for (const Node& node : cluster_.nodes) is_on_.push_back(!node.is_offline);
  for (const NodeId id : nodes_) {
    const Value* then = cluster_[id].is_offline ? plan.before.find(cluster_[id].name) : nullptr;
    if (then != nullptr && has_stopped_since(*then, cluster_[id]) && !cluster_[id].is_drained &&
        cluster_[id].is_vm_capable)
      lost_.insert(id);
  }
  if (nodes_.size() < cluster_.nodes.size()) {
    for (const NodeId id : node_ids(cluster_)) {
      if (!contains(nodes_, id) && plan.before.find(cluster_[id].name) != nullptr)
        regrouped_.insert(id);
    }
  }
  for (const plan::Step& step : plan.steps) {
    if (step.action != kPowerOff && step.action != kStart) continue;
    const auto resolved = resolver_.resolve(step);
    if (!resolved) continue;
    if (step.action == kStart) {
      last_start_[resolved->stays] = step.n;
    } else if (!resolved->node.is_none()) {
      cluster_.nodes[resolved->node.index()].is_offline = true;
    }
  }
}

namespace {

/// The commands of a tier move copy only the disks that were elsewhere when it was planned.
bool has_planned_storage(const Cluster& cluster, const Instance& instance, const plan::Step& step) {
  const std::optional<Tier> planned = tier_before(cluster, step);
  if (!planned) return true;
  const bool has_metadata = contains(step.changes, "metadata_storage", &plan::Change::path);
  const auto matches = [&](const std::vector<Disk>& disks) {
    for (std::size_t d = 0; d < disks.size(); ++d) {
      const DiskHome home = home_of(*planned, d);
      if (home.unit.is_none()) continue;
      if (disks[d].unit != home.unit || (has_metadata && disks[d].meta_unit != home.meta_unit))
        return false;
    }
    return true;
  };
  return instance.disk_template == planned->disk_template &&
         (matches(instance.disks) || matches(data_disks(instance)));
}

/// The free space while the copies of a tier move exist beside the disks that they replace.
std::vector<plan::Margin> space_during_copies(const Cluster& cluster, const State& state,
                                              const ResolvedStep& step, const Tier& tier) {
  const Instance& old = cluster[step.instance];
  const bool keeps_secondary =
      !step.to.secondary.is_none() && step.to.secondary == step.from.secondary;
  const TierRoute route = tier_route(cluster, old, tier, keeps_secondary);
  Instance moved = old;
  put_on_tier(moved, tier);
  std::map<std::string, std::int64_t> added;
  for (const std::size_t d : route.copied_disks) {
    Disk& disk = moved.disks[d];
    set_takings(cluster, tier.disk_template, disk, disk.meta_unit);
    added[cluster[disk.unit].key] += disk.taken_mib;
    if (!disk.meta_unit.is_none()) added[cluster[disk.meta_unit].key] += disk.meta_mib;
  }
  if (route.converts_to_plain && !uses_local_disk(old.disk_template))
    added[conversion_volume_group(cluster)] += size_of_disks(old);
  std::vector<plan::Margin> margins;
  for (const NodeId node : {step.to.primary, keeps_secondary ? step.to.secondary : NodeId()}) {
    if (node.is_none()) continue;
    for (const StorageUnit& unit : cluster[node].units) {
      const StorageKey& key = cluster[unit.key];
      if (unit.capacity < 0 || !is_volume_group(key) || !added.contains(key.key)) continue;
      const Capacity& space = state[node].capacity(unit.capacity);
      margins.push_back({"free space", cluster[node].name + " " + to_string(key),
                         std::max<std::int64_t>(0, space.free_mib - added[key.key]) * kBytesPerMib,
                         most_kept(space) * kBytesPerMib});
    }
  }
  return margins;
}

}  // namespace

std::optional<Problem> PlanState::apply(const plan::Step& step) {
  space_within_step_.clear();
  const auto resolved = resolver_.resolve(step);
  if (!resolved) return resolved.error();
  std::vector<NodeId> nodes = touched_nodes(*resolved);
  if (!resolved->stays.is_none()) nodes.push_back(state_[resolved->stays].primary);
  if (const auto clash = same_phase_.find_clash(step, nodes)) {
    return Problem{
        ProblemKind::BrokenRule,
        fmt::format("could run at the same time as step {} on the same node, but must wait for it",
                    *clash)};
  }
  if (!resolved->node.is_none()) return apply_to_node(step, resolved->node);
  if (resolved->instance.is_none()) return stop_or_start(step, resolved->stays);
  if (step.reason.code != kChangeGroup) {
    if (auto crossing = check_groups(*resolved)) return crossing;
  }
  if (auto changed = changed_migration(cluster_[resolved->instance], step, *resolved))
    return changed;
  if (const Instance& instance = cluster_[resolved->instance];
      resolved->tier && !is_on_tier(instance, *resolved->tier) &&
      !has_planned_storage(cluster_, instance, step)) {
    return Problem{ProblemKind::OtherState,
                   instance.name + " has its disks on other storage than the plan expects"};
  }
  const NodeId source = state_[resolved->instance].primary;
  if (lost_.contains(source) && is_down(cluster_[source]) &&
      begins_with_migration(step, cluster_[resolved->instance], resolved->move.kind)) {
    return Problem{
        ProblemKind::BrokenRule,
        fmt::format("is rejected: it would migrate from {}, which is down; use hbal --recover",
                    cluster_[source].name)};
  }
  return apply_move(step.subject.name, *resolved);
}

std::vector<InstanceId> PlanState::held_by(NodeId node) const {
  const NodeState& now = state_[node];
  std::vector<InstanceId> held;
  for (const auto* list :
       {&now.primaries, &now.secondaries, &now.forth_primaries, &now.forth_secondaries}) {
    for (const InstanceId i : *list) append_once(held, i);
  }
  return held;
}

bool PlanState::runs(InstanceId instance) const {
  const Instance& one = cluster_[instance];
  return one.is_running() && !one.is_forthcoming && !stopped_.contains(instance);
}

std::vector<std::string> PlanState::at_stake(const plan::Step& step) {
  const auto resolved = resolver_.resolve(step);
  if (!resolved || resolved->node.is_none() || !is_on_[resolved->node.index()]) return {};
  const NodeId node = resolved->node;
  std::vector<std::string> names;
  for (const InstanceId i : held_by(node)) {
    const bool is_lost = step.action == kPowerOff;
    const bool is_stopped = step.action == kReboot && state_[i].primary == node && runs(i);
    if (is_lost || is_stopped) names.push_back(cluster_[i].name);
  }
  return names;
}

std::optional<Problem> PlanState::stop_or_start(const plan::Step& step, InstanceId instance) {
  const NodeId node = state_[instance].primary;
  if (step.action == kStop) {
    const auto start = last_start_.find(instance);
    if (start == last_start_.end() || start->second < step.n) {
      return Problem{
          ProblemKind::BrokenRule,
          fmt::format("would stop {}, and no later step starts it again", cluster_[instance].name)};
    }
    stopped_.insert(instance);
  } else if (step.action != kStart) {
    return Problem{ProblemKind::NotAStep,
                   fmt::format("{} is not a valid action without a move", quoted(step.action))};
  } else if (!is_on_[node.index()]) {
    return Problem{ProblemKind::BrokenRule,
                   fmt::format("is rejected: {} is offline", cluster_[node].name)};
  } else {
    stopped_.erase(instance);
  }
  return std::nullopt;
}

std::optional<Problem> PlanState::check_groups(const ResolvedStep& step) const {
  NodeId target = node_in_other_group(cluster_, step.from, step.to);
  // The plan did not know that the instance is split if its secondary has changed groups since.
  if (regrouped_.contains(step.to.primary) &&
      cluster_[step.to.primary].group != cluster_[step.from.primary].group)
    target = step.to.primary;
  if (target.is_none()) return std::nullopt;
  return Problem{ProblemKind::BrokenRule,
                 fmt::format("would move {} to {}, which is in the node group {}",
                             cluster_[step.instance].name, cluster_[target].name,
                             cluster_[cluster_[target].group].name)};
}

std::optional<Problem> PlanState::apply_move(const std::string& name, const ResolvedStep& step) {
  const Placement& now = state_[step.instance];
  if (!is_same_place(now, step.from)) {
    return Problem{ProblemKind::OtherState,
                   fmt::format("{} is on {}, but the plan expects it on {}", name,
                               place_names(cluster_, now), place_names(cluster_, step.from))};
  }
  if (step.tier) return apply_tier_change(step);
  const NodeId new_primary = step.to.primary == now.primary ? NodeId() : step.to.primary;
  for (const NodeId target : {new_primary, step.move.target}) {
    if (target.is_none() || !cluster_[target].is_offline) continue;
    return Problem{ProblemKind::BrokenRule,
                   fmt::format("is rejected: {} is offline", cluster_[target].name)};
  }
  // A plan copies from a node that it knows as offline, because that may mean drained.
  if (copied_mib(cluster_, step.instance, step.move) > 0) {
    const NodeId source = copy_source(step.move.kind, now);
    if (lost_.contains(source) && !is_on_[source.index()]) {
      return Problem{ProblemKind::BrokenRule,
                     fmt::format("is rejected: its disks would be copied from {}, which is offline",
                                 cluster_[source].name)};
    }
  }
  auto effect = force_ ? evaluate_forced(cluster_, state_, step.instance, step.move)
                       : evaluate(cluster_, state_, step.instance, step.move, false);
  if (!effect) return refused(cluster_, state_, step.instance, effect.error());
  joined_.before(cluster_, state_, step.instance, step.move.joined);
  ganeti::apply(state_, step.instance, std::move(*effect));
  if (const auto parted = joined_.after(cluster_, state_))
    return refused(cluster_, state_, step.instance, *parted);
  return std::nullopt;
}

std::optional<Problem> PlanState::apply_tier_change(const ResolvedStep& step) {
  const Instance& instance = cluster_[step.instance];
  if (is_on_tier(instance, *step.tier))
    return Problem{ProblemKind::OtherState, instance.name + " is already on that storage"};
  if (const std::string why = tier_hindrance(instance, *step.tier); !why.empty())
    return Problem{ProblemKind::BrokenRule, "is rejected: " + why};
  if (has_secondary(step.tier->disk_template) == step.to.secondary.is_none())
    return Problem{ProblemKind::NotAStep,
                   "has a secondary node that does not match the disk template"};
  if (const auto no = check_tier(cluster_, state_, step.instance, *step.tier, step.to.secondary))
    return refused(cluster_, state_, step.instance, *no);
  space_within_step_ = space_during_copies(cluster_, state_, step, *step.tier);
  apply_tier(cluster_, state_, step.instance, *step.tier, step.to.secondary);
  return std::nullopt;
}

std::optional<Problem> PlanState::apply_to_node(const plan::Step& step, NodeId node) {
  if (step.action == kPowerOff) return switch_power(node, false);
  if (step.action == kPowerOn) return switch_power(node, true);
  if (step.action == kReboot) return reboot(node, step.phase);
  return Problem{ProblemKind::NotAStep,
                 fmt::format("{} is not an action on a node", quoted(step.action))};
}

std::optional<Problem> PlanState::switch_power(NodeId node, bool on) {
  const std::string& name = cluster_[node].name;
  if (is_on_[node.index()] == on) {
    return Problem{ProblemKind::OtherState,
                   fmt::format("{} is already {}", name, on ? "online" : "offline")};
  }
  if (!on && cluster_[node].is_master) {
    return Problem{ProblemKind::BrokenRule,
                   fmt::format("would power off {}, which is the master", name)};
  }
  is_on_[node.index()] = on;
  cluster_.nodes[node.index()].is_offline = !on;
  return std::nullopt;
}

std::optional<int> SamePhase::find_clash(const plan::Step& step, const std::vector<NodeId>& nodes) {
  if (step.phase != phase_) uses_.clear();
  phase_ = step.phase;
  Use use{step.n, step.subject.kind == "node", nodes, {}};
  for (const plan::Wait& wait : step.waits_for) {
    const auto earlier = std::ranges::find(uses_, wait.step.value_or(0), &Use::step);
    if (earlier == uses_.end()) continue;
    use.waited_for.insert(earlier->step);
    use.waited_for.insert(earlier->waited_for.begin(), earlier->waited_for.end());
  }
  for (const Use& earlier : uses_) {
    if (!use.is_of_node && !earlier.is_of_node) continue;
    if (use.waited_for.contains(earlier.step)) continue;
    const bool is_shared =
        std::ranges::any_of(earlier.nodes, [&](NodeId node) { return contains(nodes, node); });
    if (is_shared) return earlier.step;
  }
  uses_.push_back(std::move(use));
  return std::nullopt;
}

std::optional<Problem> PlanState::reboot(NodeId node, int phase) {
  const std::string& name = cluster_[node].name;
  if (!is_on_[node.index()])
    return Problem{ProblemKind::OtherState, fmt::format("{} is offline", name)};
  if (phase != reboot_phase_) rebooting_.clear();
  reboot_phase_ = phase;
  const NodeState& now = state_[node];
  for (const auto* held : {&now.primaries, &now.secondaries}) {
    for (const InstanceId i : *held) {
      if (!has_secondary(cluster_[i].disk_template)) continue;
      const NodeId other = state_[i].primary == node ? state_[i].secondary : state_[i].primary;
      if (!contains(rebooting_, other)) continue;
      return Problem{ProblemKind::BrokenRule,
                     fmt::format("would reboot both nodes of {}, {} and {}, at the same time",
                                 cluster_[i].name, cluster_[other].name, name)};
    }
  }
  rebooting_.push_back(node);
  return std::nullopt;
}

std::vector<plan::Margin> PlanState::margins() const {
  std::optional<plan::Margin> memory;
  std::optional<plan::Margin> space;
  for (const NodeId id : nodes_) {
    const Node& node = cluster_[id];
    if (node.is_offline) continue;
    const NodeState& now = state_[id];
    keep_least(memory, {"free memory", node.name,
                        (unallocated_mem(node, now) - now.reserved_mem) * kBytesPerMib, 0});
    if (!cluster_.has_storage) {
      keep_least(space, {"free space", node.name, now.free_disk * kBytesPerMib, 0});
      continue;
    }
    for (const StorageUnit& unit : node.units) {
      if (unit.capacity < 0) continue;
      const Capacity& capacity = now.capacity(unit.capacity);
      if (capacity.is_shared) continue;
      keep_least(space, {"free space", node.name + " " + to_string(cluster_[unit.key]),
                         capacity.free_mib * kBytesPerMib, most_kept(capacity) * kBytesPerMib});
    }
  }
  for (const plan::Margin& within : space_within_step_) keep_least(space, within);
  std::vector<plan::Margin> margins;
  if (memory) margins.push_back(std::move(*memory));
  if (space) margins.push_back(std::move(*space));
  return margins;
}

StepReplay::StepReplay(const Cluster& cluster, State start, const Part& part,
                       bool ignore_soft_errors)
    : cluster_(cluster),
      part_(part),
      ignore_soft_errors_(ignore_soft_errors),
      state_(std::move(start)),
      sheet_(cluster, state_, part.nodes) {}

Status StepReplay::broken(std::string_view what) const {
  return fail(Error{fmt::format("step {} ({}) {}", made_, cluster_[last_.instance].name, what),
                    {},
                    Fault::Internal});
}

Status StepReplay::check_score(double score) const {
  if (std::bit_cast<std::uint64_t>(score) == std::bit_cast<std::uint64_t>(last_.score)) return {};
  return broken(fmt::format("results in the score {} instead of {}", score, last_.score));
}

Status StepReplay::make(const BalanceStep& step) {
  ++made_;
  last_ = step;
  if (state_[step.instance] != step.before) return broken("starts from a different placement");
  if (const NodeId node = node_in_other_group(cluster_, step.before, step.after); !node.is_none())
    return broken("is rejected: " + other_group_text(cluster_, node));
  auto effect = evaluate(cluster_, state_, step.instance, step.move, ignore_soft_errors_);
  if (!effect) return broken(fmt::format("is rejected: {}", text_of(effect.error().reason)));
  if (effect->placement != step.after) return broken("leads to a different placement");
  joined_.before(cluster_, state_, step.instance, step.move.joined);
  apply(state_, step.instance, std::move(*effect));
  if (const auto parted = joined_.after(cluster_, state_))
    return broken(rule_text(cluster_, *parted));
  for (const NodeId node : touched_nodes(step.before, step.after)) sheet_.update(node);
  // The score from scratch is dear where there are many nodes. There the sheet gives it, but for a
  // few of the steps and the last.
  const std::size_t hundreds = part_.nodes.size() / 100;
  const bool is_due = made_ % (1 + std::min<std::size_t>(hundreds * hundreds, 200)) == 0;
  return check_score(is_due ? full_score(cluster_, state_, part_.nodes) : sheet_.total());
}

Status StepReplay::finish() const {
  return made_ == 0 ? Status() : check_score(full_score(cluster_, state_, part_.nodes));
}

Status replay(const Cluster& cluster, const State& state, const Part& part,
              const std::vector<BalanceStep>& steps, bool ignore_soft_errors,
              const StateSeen& seen) {
  StepReplay replayed(cluster, state, part, ignore_soft_errors);
  if (seen) seen(replayed.state(), 0);
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (Status made = replayed.make(steps[i]); !made) return made;
    if (seen) seen(replayed.state(), i + 1);
  }
  return replayed.finish();
}

}  // namespace ballast::ganeti
