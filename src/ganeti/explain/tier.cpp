// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/explain/tier.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "ballast/core/contains.hpp"
#include "ballast/core/error.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/ganeti/allocate/emptying.hpp"
#include "ballast/ganeti/model/lookup.hpp"
#include "ballast/ganeti/model/messages.hpp"
#include "ballast/ganeti/model/storage_units.hpp"
#include "ballast/ganeti/model/tier_route.hpp"
#include "ballast/ganeti/planning/builder.hpp"
#include "ballast/ganeti/planning/move_step.hpp"
#include "ballast/ganeti/planning/replay.hpp"
#include "ballast/ganeti/planning/tier_step.hpp"
#include "ballast/plan/effects.hpp"
#include "ballast/plan/select.hpp"

namespace ballast::ganeti {
namespace {

std::optional<DiskTemplate> template_of(std::string_view type) {
  for (const DiskTemplate one : kDiskTemplates) {
    if (storage_type_of(one) == type) return one;
  }
  return std::nullopt;
}

std::optional<Tier> tier_named(const Cluster& cluster, std::string_view text) {
  Tier tier;
  if (!cluster.has_storage) {
    const auto disk_template = parse_disk_template(text);
    if (!disk_template) return std::nullopt;
    tier.disk_template = *disk_template;
    return tier;
  }
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const StorageKey key{canonical_storage_type(text.substr(0, slash)),
                       std::string(text.substr(slash + 1))};
  const auto place = std::find(cluster.storage_keys.begin(), cluster.storage_keys.end(), key);
  const auto disk_template = template_of(key.type);
  if (place == cluster.storage_keys.end() || !disk_template) return std::nullopt;
  tier.unit = StorageKeyId(static_cast<std::size_t>(place - cluster.storage_keys.begin()));
  tier.disk_template = *disk_template;
  return tier;
}

/// What Ganeti would reject although the disks fit; empty if there is nothing. Each template that
/// the instance passes through must be allowed, and --ignore-ipolicy does not lift that.
std::string rejection_of(const Cluster& cluster, const Instance& instance, const Placement& after,
                         const Tier& tier, const TierRoute& route) {
  constexpr std::size_t kMostDisks = 16;
  if (instance.status == InstanceStatus::AdminOffline)
    return "it is marked offline; run gnt-instance modify --online first";
  if (!route.copied_disks.empty() && data_disks(instance).size() >= kMostDisks)
    return fmt::format("the copy needs one more disk, and Ganeti allows only {}", kMostDisks);
  const Group& group = cluster[cluster[after.primary].group];
  for (const auto& [is_used, disk_template] :
       {std::pair{route.converts_to_plain, DiskTemplate::Plain},
        std::pair{route.converts_to_target, tier.disk_template}}) {
    if (is_used && !contains(group.policy.disk_templates, disk_template)) {
      return fmt::format("it must be converted to {}, which the policy of group {} does not allow",
                         text_of(disk_template), group.name);
    }
  }
  for (const NodeId node : {after.primary, after.secondary}) {
    if (!node.is_none() && cluster[node].has_exclusive_storage &&
        tier.disk_template != DiskTemplate::Plain)
      return cluster[node].name + " has exclusive storage, which supports only plain disks";
  }
  const auto is_there = [&](const Disk& disk) { return disk.unit == tier.unit; };
  if (tier.disk_template == DiskTemplate::Ext && cluster.has_storage &&
      std::ranges::any_of(instance.disks, is_there))
    return "Ganeti does not convert an instance that has some of its disks on that provider";
  return {};
}

/// Disks that enter LVM pass through the default volume group. None if they do not, or if that
/// group is unknown.
std::optional<Tier> stopover_of(const Cluster& cluster, const Instance& instance,
                                const TierRoute& route) {
  if (!route.converts_to_plain || uses_local_disk(instance.disk_template)) return std::nullopt;
  const std::string group = conversion_volume_group(cluster);
  std::optional<Tier> stopover;
  for (std::size_t k = 0; k < cluster.storage_keys.size(); ++k) {
    const StorageKey& key = cluster.storage_keys[k];
    if (is_volume_group(key) && key.key == group)
      stopover = Tier{DiskTemplate::Plain, StorageKeyId(k), {}};
  }
  return stopover;
}

/// The tier that `move` reaches, with the units of its metadata.
Tier tier_of(const Cluster& cluster, const TierMove& move, const TierWish& wish) {
  return with_metadata_units(cluster, cluster[move.instance], move.before, move.after.secondary,
                             wish.tier);
}

class TierMover {
 public:
  TierMover(Cluster cluster, State state, const TierWish& wish)
      : cluster_(std::move(cluster)), state_(std::move(state)), wish_(wish) {}

  std::vector<TierMove> run() {
    std::vector<TierMove> moves;
    for (const InstanceId id : instance_ids(cluster_)) {
      const Instance& instance = cluster_[id];
      if (is_named(wish_.names, instance.name, instance.tags) && !is_on_tier(instance, wish_.tier))
        moves.push_back(move(id));
    }
    return moves;
  }

 private:
  TierMove move(InstanceId id) {
    TierMove result;
    result.instance = id;
    result.before = state_[id];
    result.after = {result.before.primary, NodeId(), 0};
    result.hindrance = result.why = tier_hindrance(cluster_[id], wish_.tier);
    if (!result.hindrance.empty()) return result;
    result.refusal =
        check_tier(cluster_, state_, id, tier_with(id, result.before.secondary), NodeId());
    if (!result.refusal && has_secondary(wish_.tier.disk_template))
      result.refusal = choose_secondary(id, result.after);
    const Tier tier = tier_with(id, result.after.secondary);
    const TierRoute route = tier_route(
        cluster_, cluster_[id], tier,
        !result.after.secondary.is_none() && result.after.secondary == result.before.secondary);
    if (const auto stopover = stopover_of(cluster_, cluster_[id], route);
        stopover && !result.refusal)
      result.refusal = check_tier(cluster_, state_, id, *stopover, NodeId());
    if (result.refusal) {
      result.why = refusal_text(cluster_, state_, cluster_[id], *result.refusal);
      return result;
    }
    result.hindrance = result.why =
        rejection_of(cluster_, cluster_[id], result.after, wish_.tier, route);
    if (!result.hindrance.empty()) return result;
    result.cost = tier_cost(cluster_, cluster_[id], tier, result.before, result.after);
    result.commands = tier_commands(cluster_, id, result.before, result.after, tier);
    apply_tier(cluster_, state_, id, tier, result.after.secondary);
    return result;
  }

  [[nodiscard]] Tier tier_with(InstanceId id, NodeId secondary) const {
    return with_metadata_units(cluster_, cluster_[id], state_[id], secondary, wish_.tier);
  }

  /// The node that holds its mirror, else the one with the most room.
  MaybeRefusal choose_secondary(InstanceId id, Placement& after) const {
    const Placement& before = state_[id];
    MaybeRefusal last;
    double best = -1;
    for (const NodeId node : node_ids(cluster_)) {
      if (node == before.primary || cluster_[node].is_offline ||
          cluster_[node].group != cluster_[before.primary].group)
        continue;
      if (const auto no = check_tier(cluster_, state_, id, tier_with(id, node), node)) {
        last = no;
        continue;
      }
      const double room = node == before.secondary ? 2 : state_[node].disk_fraction;
      if (room <= best) continue;
      best = room;
      after.secondary = node;
    }
    if (best >= 0) return std::nullopt;
    if (last) return last;
    return Refusal{FailReason::Disk, Rule::NotMirrored, before.primary, -1, {}, 0, 0};
  }

  Cluster cluster_;
  State state_;
  const TierWish& wish_;
};

plan::Blocked blocked_of(const Cluster& cluster, const TierMove& move) {
  plan::Blocked blocked;
  blocked.code = move.hindrance.empty() ? "NO_ROOM" : "NOT_CONVERTED";
  blocked.subject = {"instance", cluster[move.instance].name, ""};
  blocked.text = "cannot be moved: " + move.why;
  if (move.refusal)
    set_rule(blocked, cluster, *move.refusal);
  else
    blocked.gate = "disk_template";
  return blocked;
}

std::string headline_of(const plan::Plan& plan, const std::string& tier, std::size_t asked) {
  if (asked == 0) return "Nothing to do: no instance has to move to " + tier + ".";
  std::int64_t stopped = 0;
  for (const plan::Step& step : plan.steps) {
    const Value* told = step.system.find("stopped_bytes");
    if (told != nullptr) stopped += told->get<std::int64_t>() ? *told->get<std::int64_t>() : 0;
  }
  const std::size_t goes = plan.steps.size();
  std::string text = fmt::format("Move {} to {}", counted(goes, "instance"), tier);
  if (goes == 0)
    return fmt::format("{} cannot move to {}.", counted(plan.blocked.size(), "instance"), tier);
  if (!plan.blocked.empty()) text += fmt::format("; {} cannot move", plan.blocked.size());
  if (stopped > 0) text += fmt::format(". {} is copied during downtime", size_text(stopped));
  return text + ".";
}

}  // namespace

std::string tier_name(const Cluster& cluster, const Tier& tier) {
  return tier.unit.is_none() ? std::string(text_of(tier.disk_template))
                             : to_string(cluster[tier.unit]);
}

Result<TierWish> read_tier_wish(const Cluster& cluster, std::string_view text) {
  const auto expected = [&] {
    if (cluster.has_storage) {
      return fail(fmt::format("{}: expected NAMES:TYPE/KEY. The storage units are {}", quoted(text),
                              unit_names(cluster)));
    }
    return fail(
        fmt::format("{}: expected NAMES:TEMPLATE, because the snapshot has no storage units. To "
                    "name a unit, take the snapshot with hscan --storage, or use --storage-from",
                    quoted(text)));
  };
  // Tags and keys may hold colons.
  for (std::size_t colon = text.find(':'); colon != std::string_view::npos;
       colon = text.find(':', colon + 1)) {
    const auto tier = tier_named(cluster, text.substr(colon + 1));
    if (!tier || colon == 0) continue;
    TierWish wish{std::string(text.substr(0, colon)), *tier};
    const bool is_known = std::ranges::any_of(cluster.instances, [&](const Instance& one) {
      return is_named(wish.names, one.name, one.tags);
    });
    if (!is_known) {
      return fail(fmt::format("{}: no instance matches {}{}", quoted(text), quoted(wish.names),
                              near_name(wish.names, cluster.instances)));
    }
    return wish;
  }
  return expected();
}

std::vector<TierMove> tier_moves(const Cluster& cluster, const State& state, const TierWish& wish) {
  return TierMover(cluster, state, wish).run();
}

std::vector<plan::Warning> tier_warnings(const Cluster& cluster, const State& state,
                                         const TierWish& wish, const std::vector<TierMove>& moves) {
  std::vector<plan::Warning> warnings;
  const auto warn = [&](std::string code, std::string text) {
    warnings.push_back({std::move(code), plan::Severity::Warning, std::move(text), {}, {}});
  };
  Cluster cluster_after = cluster;
  State state_after = state;
  bool enters_lvm = false;
  for (const TierMove& move : moves) {
    if (!move.why.empty()) continue;
    enters_lvm = enters_lvm || (uses_local_disk(wish.tier.disk_template) &&
                                !uses_local_disk(cluster[move.instance].disk_template));
    apply_tier(cluster_after, state_after, move.instance, tier_of(cluster, move, wish),
               move.after.secondary);
  }
  if (enters_lvm && cluster.has_storage && conversion_volume_group(cluster).empty()) {
    warn("DEFAULT_VOLUME_GROUP",
         "Ganeti first converts the disks into its default volume group, whose free space was not "
         "checked. Name that group with --default-storage lvm-vg=NAME.");
  }
  const std::vector<NodeId> known = nodes_that_cannot_be_emptied(cluster, state);
  std::vector<std::string> names;
  for (const NodeId node : nodes_that_cannot_be_emptied(cluster_after, state_after)) {
    if (!contains(known, node)) names.push_back(cluster[node].name);
  }
  if (!names.empty()) {
    warn("NOT_EVACUABLE",
         fmt::format("After this move, the other nodes cannot take all instances of {}.",
                     fmt::join(names, ", ")));
  }
  return warnings;
}

plan::Plan tier_plan(const Cluster& cluster, const State& state, const TierWish& wish,
                     const std::vector<TierMove>& moves) {
  const Part part = whole_part(cluster);
  const std::string tier = tier_name(cluster, wish.tier);
  plan::Plan plan;
  plan.system = plan::System::Ganeti;
  NodeUse use(cluster);
  int phase = 0;
  std::set<NodeId> busy;  // in this phase
  for (const TierMove& move : moves) {
    if (!move.why.empty()) {
      plan.blocked.push_back(blocked_of(cluster, move));
      continue;
    }
    const int n = static_cast<int>(plan.steps.size()) + 1;
    plan::Step step =
        tier_step(cluster, n, move.instance, move.before, move.after, tier_of(cluster, move, wish));
    const std::vector<NodeId> nodes = touched_nodes(move.before, move.after);
    const bool is_clash =
        std::ranges::any_of(nodes, [&](NodeId node) { return busy.contains(node); });
    if (is_clash || busy.empty()) {
      ++phase;
      busy.clear();
    }
    busy.insert(nodes.begin(), nodes.end());
    step.phase = phase;
    step.reason.code = "CHANGE_TIER";
    step.reason.text = "its disks move to " + tier;
    step.waits_for = use.touch(n, nodes, move.instance);
    plan.steps.push_back(std::move(step));
  }
  plan.result = plan::outcome_of(plan);
  plan.totals.bytes = 0;
  plan::renumber(plan);
  plan.headline = headline_of(plan, tier, moves.size());
  plan.warnings = tier_warnings(cluster, state, wish, moves);
  (void)fill_states(plan, cluster, state, part, false);
  return plan;
}

}  // namespace ballast::ganeti
