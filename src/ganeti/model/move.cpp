// SPDX-License-Identifier: BSD-2-Clause
// Moves of one instance.
#include "ganeti/model/move.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/contains.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/node_checks.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {
namespace {

using Evaluation = std::expected<MoveEffect, Refusal>;

/// What all kinds of moves start from: the nodes without the instance.
class Mover {
 public:
  Mover(const Cluster& cluster, const NodeStates& states, const InstanceRef& instance,
        Checks checks, bool relaxes = true)
      : cluster_(cluster),
        states_(states),
        old_(instance),
        primary_(old_.placement.primary),
        secondary_(old_.placement.secondary),
        checks_(checks),
        relaxes_(relaxes) {}

  Evaluation failover();
  Evaluation failover_to_any(NodeId target);
  Evaluation replace_primary(NodeId target);
  Evaluation replace_secondary(NodeId target);
  Evaluation replace_and_failover(NodeId target);
  Evaluation failover_and_replace(NodeId target);

 private:
  [[nodiscard]] bool is_offline(NodeId node) const { return cluster_[node].is_offline; }
  /// The checks of an addition that an offline node may relax.
  [[nodiscard]] Checks relaxed_if(bool relaxed) const {
    return relaxed && relaxes_ ? at_most_hard() : checks_;
  }
  [[nodiscard]] Checks at_most_hard() const {
    return checks_ == Checks::All ? Checks::Hard : checks_;
  }
  [[nodiscard]] MaybeRefusal migration(NodeId from, NodeId to) const {
    // Migration tags restrict live migrations, and none starts from a crashed node.
    if (checks_ == Checks::None || cluster_[from].has_crashed) return std::nullopt;
    return check_migration(cluster_, from, to);
  }
  [[nodiscard]] bool is_restart() const {
    return cluster_[primary_].has_crashed && relaxes_ && checks_ != Checks::None;
  }
  /// Ganeti demands minmem, and only of an instance that it starts (TLMigrateInstance). The node is
  /// charged maxmem, because the instance takes as much as it finds.
  [[nodiscard]] MaybeRefusal start_memory(NodeId target) const {
    if (!is_restart() || !old_.instance->uses_memory()) return std::nullopt;
    const std::int64_t need = old_.instance->start_memory_mib();
    const std::int64_t free = unallocated_mem(cluster_[target], states_.at(target));
    if (need <= free) return std::nullopt;
    return refusal(FailReason::Mem, Rule::MemoryUnallocated, target, need,
                   std::max<std::int64_t>(0, free));
  }

  [[nodiscard]] InstanceRef moved(NodeId primary, NodeId secondary) const {
    InstanceRef ref = old_;
    ref.placement = {primary, secondary,
                     common_location_tags(cluster_[primary], cluster_[secondary])};
    return ref;
  }

  [[nodiscard]] NodeState without_primary() const {
    NodeState node = states_.at(primary_);
    remove_primary(cluster_, primary_, node, old_);
    return node;
  }

  [[nodiscard]] NodeState without_secondary() const {
    NodeState node = states_.at(secondary_);
    remove_secondary(cluster_, secondary_, node, old_);
    return node;
  }

  /// The reference dies where it needs the secondary's offline flag and there is no secondary.
  [[nodiscard]] MaybeRefusal missing_secondary(NodeId target, const NodeState& node,
                                               const InstanceRef& ref) const {
    if (!ref.instance->is_forthcoming) {
      if (auto no = check_secondary_disk_first(cluster_, target, node, ref)) return no;
    }
    return refusal(FailReason::Internal, Rule::Internal, target, 0, 0);
  }

  const Cluster& cluster_;
  const NodeStates& states_;
  InstanceRef old_;
  NodeId primary_;
  NodeId secondary_;
  Checks checks_;
  bool relaxes_;  ///< for what leaves an offline node
};

InstanceRef own(const Cluster& cluster, const State& state, InstanceId id) {
  return {id, &cluster[id], state[id], false};
}

/// In the order in which the reference was seen to write the nodes back: where two are the same
/// node (an instance that is its own secondary), the later state wins.
void put_node_state(MoveEffect& effect, NodeId node, NodeState&& state) {
  for (MoveEffect::Changed& changed : changed_nodes(effect)) {
    if (changed.node != node) continue;
    changed.state = std::move(state);
    return;
  }
  effect.nodes[static_cast<std::size_t>(effect.count)] = {node, std::move(state)};
  ++effect.count;
}

/// The effect of a move that changes up to three nodes, written back in this order.
MoveEffect effect_of(const Placement& placement, std::array<MoveEffect::Changed, 3> nodes) {
  MoveEffect effect;
  for (MoveEffect::Changed& changed : nodes)
    put_node_state(effect, changed.node, std::move(changed.state));
  effect.placement = placement;
  return effect;
}

std::unexpected<Refusal> refuse(const Refusal& why) { return std::unexpected<Refusal>(why); }

Evaluation Mover::failover() {
  if (secondary_.is_none())
    return refuse(refusal(FailReason::Internal, Rule::Internal, primary_, 0, 0));
  NodeState on_primary = without_primary();
  NodeState on_secondary = without_secondary();
  const Checks relaxed = is_restart() ? Checks::None : relaxed_if(is_offline(primary_));
  if (auto no = start_memory(secondary_)) return refuse(*no);
  if (auto no = migration(primary_, secondary_)) return refuse(*no);
  if (auto no = add_primary(cluster_, secondary_, on_secondary, old_, relaxed)) return refuse(*no);
  if (auto no = add_secondary(cluster_, primary_, on_primary, old_, secondary_, relaxed,
                              is_offline(primary_))) {
    return refuse(*no);
  }
  MoveEffect effect;
  put_node_state(effect, secondary_, std::move(on_secondary));
  put_node_state(effect, primary_, std::move(on_primary));
  effect.placement = {secondary_, primary_, old_.placement.location_score};
  return effect;
}

Evaluation Mover::failover_to_any(NodeId target) {
  if (auto no = migration(primary_, target)) return refuse(*no);
  NodeState on_target = states_.at(target);
  const Checks relaxed = is_restart() ? Checks::Disks : relaxed_if(is_offline(primary_));
  if (auto no = start_memory(target)) return refuse(*no);
  if (auto no = add_primary(cluster_, target, on_target, old_, relaxed)) return refuse(*no);
  MoveEffect effect;
  put_node_state(effect, target, std::move(on_target));
  put_node_state(effect, primary_, without_primary());
  effect.placement = {target, secondary_, old_.placement.location_score};
  return effect;
}

Evaluation Mover::replace_primary(NodeId target) {
  if (secondary_.is_none())
    return refuse(refusal(FailReason::Internal, Rule::Internal, target, 0, 0));
  NodeState on_secondary = without_secondary();
  const InstanceRef after = moved(target, secondary_);
  const Checks relaxed = relaxed_if(is_offline(primary_));
  if (auto no = migration(primary_, secondary_)) return refuse(*no);
  if (auto no = migration(secondary_, target)) return refuse(*no);
  // The instance runs on its secondary for a while: it must fit there, and the rounding of this
  // detour stays.
  if (auto no = add_primary(cluster_, secondary_, on_secondary, after, relaxed)) return refuse(*no);
  remove_primary(cluster_, secondary_, on_secondary, after);
  NodeState on_target = states_.at(target);
  if (auto no = add_primary(cluster_, target, on_target, after, relaxed)) return refuse(*no);
  if (auto no = add_secondary(cluster_, secondary_, on_secondary, after, target, relaxed))
    return refuse(*no);
  return effect_of(after.placement, {{{secondary_, std::move(on_secondary)},
                                      {target, std::move(on_target)},
                                      {primary_, without_primary()}}});
}

Evaluation Mover::replace_secondary(NodeId target) {
  const InstanceRef after = moved(primary_, target);
  NodeState on_target = states_.at(target);
  if (secondary_.is_none()) return refuse(*missing_secondary(target, on_target, after));
  const Checks relaxed = relaxed_if(is_offline(secondary_));
  if (auto no = add_secondary(cluster_, target, on_target, after, primary_, relaxed))
    return refuse(*no);
  NodeState on_primary = without_primary();
  // Unlike htools, Ganeti asks nothing of the primary node (TLReplaceDisks).
  const Checks again = cluster_[secondary_].has_crashed ? Checks::None : at_most_hard();
  if (auto no = add_primary(cluster_, primary_, on_primary, after, again)) return refuse(*no);
  return effect_of(after.placement, {{{secondary_, without_secondary()},
                                      {target, std::move(on_target)},
                                      {primary_, std::move(on_primary)}}});
}

Evaluation Mover::replace_and_failover(NodeId target) {
  const InstanceRef after = moved(target, primary_);
  if (auto no = migration(primary_, target)) return refuse(*no);
  NodeState on_target = states_.at(target);
  if (auto no = add_primary(cluster_, target, on_target, after, checks_)) return refuse(*no);
  NodeState on_primary = without_primary();
  if (secondary_.is_none()) return refuse(*missing_secondary(primary_, on_primary, after));
  const Checks relaxed = relaxed_if(is_offline(secondary_));
  if (auto no = add_secondary(cluster_, primary_, on_primary, after, target, relaxed))
    return refuse(*no);
  return effect_of(after.placement, {{{secondary_, without_secondary()},
                                      {target, std::move(on_target)},
                                      {primary_, std::move(on_primary)}}});
}

Evaluation Mover::failover_and_replace(NodeId target) {
  if (secondary_.is_none())
    return refuse(refusal(FailReason::Internal, Rule::Internal, target, 0, 0));
  const InstanceRef after = moved(secondary_, target);
  const Checks relaxed = relaxed_if(is_offline(primary_));
  if (auto no = migration(primary_, secondary_)) return refuse(*no);
  NodeState on_secondary = without_secondary();
  if (auto no = add_primary(cluster_, secondary_, on_secondary, after, relaxed)) return refuse(*no);
  NodeState on_target = states_.at(target);
  if (auto no = add_secondary(cluster_, target, on_target, after, secondary_, relaxed))
    return refuse(*no);
  return effect_of(after.placement, {{{primary_, without_primary()},
                                      {secondary_, std::move(on_secondary)},
                                      {target, std::move(on_target)}}});
}

Evaluation evaluate_kind(Mover& mover, Move move) {
  switch (move.kind) {
    case MoveKind::Failover:
      return mover.failover();
    case MoveKind::FailoverToAny:
      return mover.failover_to_any(move.target);
    case MoveKind::ReplacePrimary:
      return mover.replace_primary(move.target);
    case MoveKind::ReplaceSecondary:
      return mover.replace_secondary(move.target);
    case MoveKind::ReplaceAndFailover:
      return mover.replace_and_failover(move.target);
    case MoveKind::FailoverAndReplace:
      return mover.failover_and_replace(move.target);
  }
  return refuse(Refusal{});
}

MaybeRefusal check_reserves(const Cluster& cluster, const State& state, const MoveEffect& effect) {
  for (const MoveEffect::Changed& changed : changed_nodes(effect)) {
    if (auto no = check_reserve(cluster, changed.node, state[changed.node], changed.state))
      return no;
  }
  return std::nullopt;
}

/// What administrators forbid.
MaybeRefusal check_change(const Cluster& cluster, const State& state, InstanceId id,
                          const MoveEffect& effect, Move move) {
  if (cluster.rules.empty()) return std::nullopt;
  const Placement& before = state[id];
  const auto check = [&](const Placement& after, bool is_joined) {
    return check_rules(cluster, {id, &cluster[id], before, after, is_joined}, view_of(state));
  };
  if (auto no = check(effect.placement, move.joined > 0)) return no;
  // It runs on its secondary for as long as the disks are copied. From an offline node there is no
  // other way.
  if (move.kind != MoveKind::ReplacePrimary || cluster[before.primary].is_offline)
    return std::nullopt;
  return check({before.secondary, before.primary, 0}, true);
}

MaybeRefusal unknown_unit(const Cluster& cluster, const State& state, InstanceId id, Move move) {
  const Instance& instance = cluster[id];
  if (!instance.is_unit_unknown) return std::nullopt;
  // Only storage units can show that a node lacks the storage, and a start after a crash must not
  // wait for that.
  const bool needs_no_unit = !cluster.has_storage || cluster[state[id].primary].has_crashed;
  if (needs_no_unit && copied_mib(cluster, id, move) == 0) return std::nullopt;
  Refusal why = refusal(FailReason::Disk, Rule::UnitUnknown, state[id].primary, 0, 0);
  for (std::size_t i = 0; i < instance.disks.size(); ++i) {
    if (!instance.disks[i].unit.is_none()) continue;
    why.disk = static_cast<std::int32_t>(i);
    why.wanted = static_cast<double>(instance.disks[i].taken_mib);
    break;
  }
  return why;
}

}  // namespace

Evaluation evaluate_on(const Cluster& cluster, const NodeStates& nodes, const InstanceRef& instance,
                       Move move, Checks checks) {
  Mover mover(cluster, nodes, instance, checks);
  return evaluate_kind(mover, move);
}

Evaluation evaluate(const Cluster& cluster, const State& state, InstanceId id, Move move,
                    bool force) {
  if (auto no = unknown_unit(cluster, state, id, move)) return refuse(*no);
  Evaluation effect = evaluate_on(cluster, StatesOf(state), own(cluster, state, id), move,
                                  force ? Checks::Hard : Checks::All);
  if (effect) {
    if (auto no = check_reserves(cluster, state, *effect)) return refuse(*no);
    if (auto no = check_change(cluster, state, id, *effect, move)) return refuse(*no);
  }
  return effect;
}

MaybeRefusal soft_refusal(const Cluster& cluster, const State& state, InstanceId id, Move move) {
  if (!evaluate(cluster, state, id, move, true)) return std::nullopt;
  const StatesOf states(state);
  Mover mover(cluster, states, own(cluster, state, id), Checks::All, false);
  const Evaluation strict = evaluate_kind(mover, move);
  return strict ? std::nullopt : MaybeRefusal(strict.error());
}

Evaluation evaluate_unchecked(const Cluster& cluster, const State& state, InstanceId id,
                              Move move) {
  return evaluate_on(cluster, StatesOf(state), own(cluster, state, id), move, Checks::None);
}

void apply(State& state, InstanceId id, MoveEffect&& effect) {
  for (MoveEffect::Changed& changed : changed_nodes(effect))
    state[changed.node] = std::move(changed.state);
  state[id] = effect.placement;
}

// Moves as the administrator sees them: short codes, commands, what they copy.

std::string moves_text(const Cluster& cluster, Move move, const Placement& after) {
  const NodeId target = target_of(move.kind, after);
  std::string text;
  for (const Leg leg : row_of(move.kind).legs) {
    if (leg == Leg::None) break;
    if (!text.empty()) text += ' ';
    text += leg == Leg::Swap ? "f" : leg == Leg::Replace ? "r:" : "fa:";
    if (leg != Leg::Swap) text += cluster[target].alias;
  }
  return text;
}

std::vector<std::string> commands_of(const Cluster& cluster, InstanceId id, Move move,
                                     const Placement& after, Names /*names*/) {
  const Instance& instance = cluster[id];
  const std::string alias = shell_operand(instance.alias);
  const std::string_view verb = instance.is_running() ? "migrate" : "failover";
  const NodeId target = target_of(move.kind, after);
  const std::string node = target.is_none() ? std::string() : shell_word(cluster[target].alias);
  std::vector<std::string> commands;
  for (const Leg leg : row_of(move.kind).legs) {
    switch (leg) {
      case Leg::None:
        break;
      case Leg::Swap:
        commands.push_back(fmt::format("{} -f {}", verb, alias));
        break;
      case Leg::Replace:
        commands.push_back(fmt::format("replace-disks -n {} {}", node, alias));
        break;
      case Leg::GoTo:
        commands.push_back(fmt::format(
            "{} -f -n {} {}", is_copied_whole(instance, move.kind) ? "move" : verb, node, alias));
        break;
    }
  }
  return commands;
}

bool is_copied_whole(const Instance& instance, MoveKind kind) {
  return row_of(kind).has(Leg::GoTo) && mirroring_of(instance.disk_template) == Mirroring::None;
}

std::int64_t copied_mib(const Cluster& cluster, InstanceId id, Move move) {
  const Instance& instance = cluster[id];
  const bool copies = row_of(move.kind).has(Leg::Replace) || is_copied_whole(instance, move.kind);
  return copies ? instance.disk_mib : 0;
}

namespace {

/// One comparison for both ends of a range: `sign` -1 finds what is too small, +1 what is too big.
class SpecCheck {
 public:
  SpecCheck(const Instance& instance, NodeId node, bool exclusive_storage)
      : instance_(instance), node_(node), exclusive_storage_(exclusive_storage) {}

  [[nodiscard]] MaybeRefusal compare(const InstanceSpec& limit, int sign) const {
    if (is_beyond(instance_.memory_mib, limit.memory_mib, sign)) {
      return no(FailReason::Mem, Rule::PolicyMemory, instance_.memory_mib, limit.memory_mib);
    }
    for (std::size_t i = 0; i < instance_.disks.size(); ++i) {
      const std::int64_t size = instance_.disks[i].size_mib;
      if (instance_.disks[i].is_firmware || !is_beyond(size, limit.disk_mib, sign)) continue;
      Refusal why = no(FailReason::Disk, Rule::PolicyDiskSize, size, limit.disk_mib);
      why.disk = static_cast<std::int32_t>(i);
      return why;
    }
    if (is_beyond(instance_.vcpus, limit.cpu_count, sign)) {
      return no(FailReason::Cpu, Rule::PolicyCpu, instance_.vcpus, limit.cpu_count);
    }
    if (auto refused = compare_spindles(limit, sign)) return refused;
    const std::int64_t disks = std::ranges::count(instance_.disks, false, &Disk::is_firmware);
    if (instance_.disk_template != DiskTemplate::Diskless &&
        is_beyond(disks, limit.disk_count, sign)) {
      return no(FailReason::DiskCount, Rule::PolicyDiskCount, disks, limit.disk_count);
    }
    return std::nullopt;
  }

 private:
  static bool is_beyond(std::int64_t value, std::int64_t limit, int sign) {
    return sign < 0 ? value < limit : value > limit;
  }

  [[nodiscard]] Refusal no(FailReason reason, Rule rule, std::int64_t value,
                           std::int64_t limit) const {
    return refusal(reason, rule, node_, value, limit);
  }

  [[nodiscard]] std::optional<std::int64_t> data_spindles() const {
    std::int64_t sum = 0;
    for (const Disk& disk : instance_.disks) {
      if (disk.is_firmware) continue;
      if (!disk.spindles) return std::nullopt;
      sum += *disk.spindles;
    }
    return sum;
  }

  [[nodiscard]] MaybeRefusal compare_spindles(const InstanceSpec& limit, int sign) const {
    const std::optional<std::int64_t> used =
        exclusive_storage_ ? data_spindles() : std::optional(instance_.spindle_use);
    if (used && !is_beyond(*used, limit.spindle_use, sign)) return std::nullopt;
    return no(FailReason::Spindles, Rule::PolicySpindleUse, used.value_or(-1), limit.spindle_use);
  }

  const Instance& instance_;
  NodeId node_;
  bool exclusive_storage_;
};

}  // namespace

MaybeRefusal check_policy(const Cluster& cluster, NodeId id, const Instance& instance) {
  const Node& node = cluster[id];
  const InstancePolicy& policy = cluster[node.group].policy;
  const SpecCheck check(instance, id, node.has_exclusive_storage);
  MaybeRefusal first;
  for (const SpecRange& range : policy.ranges) {
    MaybeRefusal why = check.compare(range.min, -1);
    if (!why) why = check.compare(range.max, 1);
    if (&range == policy.ranges.data()) first = why;
    if (!why) {
      first = std::nullopt;
      break;
    }
  }
  if (first) return first;
  const auto& allowed = policy.disk_templates;
  if (contains(allowed, instance.disk_template)) return std::nullopt;
  return refusal(FailReason::Disk, Rule::PolicyTemplate, id, 0, 0);
}

namespace {

bool breaks(std::int64_t reserve, std::int64_t before, std::int64_t after) {
  return reserve > 0 && after < reserve && after < before;
}

}  // namespace

MaybeRefusal check_reserve(const Cluster& cluster, NodeId id, const NodeState& before,
                           const NodeState& after) {
  const Node& node = cluster[id];
  if (node.memory_reserve > 0) {
    const std::int64_t left = unallocated_mem(node, after);
    if (breaks(node.memory_reserve, unallocated_mem(node, before), left)) {
      Refusal why = refusal(FailReason::Mem, Rule::MemoryReserve, id, node.memory_reserve, left);
      why.rule_spec = node.reserve_by;
      return why;
    }
  }
  if (!cluster.has_storage) {
    const bool broken = breaks(node.disk_reserve, before.free_disk, after.free_disk) ||
                        breaks(node.disk_reserve, before.forth_free_disk, after.forth_free_disk);
    if (!broken) return std::nullopt;
    return refusal(FailReason::Disk, Rule::NodeReserve, id, node.disk_reserve, after.free_disk);
  }
  for (const StorageUnit& unit : node.units) {
    const auto index = static_cast<std::size_t>(unit.capacity);
    const Capacity& old = before.capacities[index];
    const Capacity& now = after.capacities[index];
    for (const UnitRule& rule : kUnitRules) {
      const std::int64_t kept = kept_by(rule, now);
      const bool broken =
          rule.asked == Asked::Step && (breaks(kept, old.free_mib, now.free_mib) ||
                                        breaks(kept, old.forth_free_mib, now.forth_free_mib));
      if (!broken) continue;
      Refusal why = refusal(FailReason::Disk, rule.rule, id, kept, now.free_mib);
      why.unit = unit.key;
      return why;
    }
  }
  return std::nullopt;
}

}  // namespace ballast::ganeti
