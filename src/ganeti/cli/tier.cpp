// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/cli/tier.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <functional>
#include <memory>
#include <set>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/result.hpp"
#include "core/strings.hpp"
#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/placer.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/model/tier_route.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/planning/tier_step.hpp"
#include "plan/effects.hpp"
#include "plan/select.hpp"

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
  const std::vector<Disk> disks = data_disks(instance);
  if (!route.copied_disks.empty() && disks.size() >= kMostDisks)
    return fmt::format("the copy needs one more disk, and Ganeti allows only {}", kMostDisks);
  for (const std::size_t disk : route.copied_disks) {
    if (disks[disk].is_firmware)
      return fmt::format(
          "disk {} holds its firmware, which Ganeti cannot replace with a copy; select the other "
          "disks",
          disk);
  }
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
  const auto is_there = [&](const Disk& disk) { return disk.unit == home_of(tier, 0).unit; };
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

std::vector<StorageKeyId> units_where(const Cluster& cluster,
                                      const std::function<bool(const StorageKey&)>& is_meant) {
  return filtered(IdRange<StorageKeyId>(cluster.storage_keys.size()),
                  [&](StorageKeyId unit) { return is_meant(cluster[unit]); });
}

/// The unit TYPE/KEY, or both units of the volume group of that name.
std::vector<StorageKeyId> units_called(const Cluster& cluster, std::string_view text) {
  if (!cluster.has_storage) return {};
  if (const auto tier = tier_named(cluster, text)) return {tier->unit};
  return units_where(
      cluster, [&](const StorageKey& key) { return is_volume_group(key) && key.key == text; });
}

bool selects_data(const TierRequest& request, std::size_t number, const Disk& disk) {
  return request.disk.value_or(number) == number &&
         (request.from.empty() || contains(request.from, disk.unit));
}

bool selects_metadata(const TierRequest& request, std::size_t number, const Disk& disk) {
  return request.disk.value_or(number) == number && contains(request.from, disk.meta_unit);
}

/// A disk whose unit is unknown may be one of those that are meant.
bool selects(const TierRequest& request, const Instance& instance) {
  const std::vector<Disk> disks = data_disks(instance);
  bool has_disk = !request.disk && (request.from.empty() || instance.is_unit_unknown);
  for (std::size_t d = 0; d < disks.size(); ++d)
    has_disk =
        has_disk || selects_data(request, d, disks[d]) || selects_metadata(request, d, disks[d]);
  return has_disk && is_named(request.names, instance.name, instance.tags);
}

/// The unit of the template's type with that key, or else the only one of that type.
Result<StorageKeyId> unit_for(const Cluster& cluster, DiskTemplate disk_template,
                              const std::optional<std::string>& key) {
  const std::string_view type = storage_type_of(disk_template).value_or("");
  const auto units = units_where(cluster, [&](const StorageKey& one) {
    return one.type == type && (!key || one.key == *key);
  });
  if (units.size() == 1) return units.front();
  return fail(key ? fmt::format("no node has the storage unit {}/{}", type, *key)
                  : fmt::format("its new storage unit is not known; name it as {}/KEY", type));
}

Result<StorageKeyId> data_unit(const Cluster& cluster, const TierRequest& request,
                               const Instance& instance, std::size_t number, const Disk& disk) {
  const DiskTemplate target = request.disk_template.value_or(instance.disk_template);
  const bool stays_in_lvm = uses_local_disk(instance.disk_template) && uses_local_disk(target);
  if (request.key && selects_data(request, number, disk)) {
    if (!request.disk_template && !stays_in_lvm)
      return fail("its disks are not in a volume group; name the target as TYPE/KEY to convert it");
    return unit_for(cluster, target, request.key);
  }
  if (disk.unit.is_none())
    return fail(fmt::format("the storage unit of disk {} is not known", number));
  if (stays_in_lvm) return unit_for(cluster, target, cluster[disk.unit].key);
  if (request.key) return fail("Ganeti can only convert all of its disks together");
  if (target == instance.disk_template) return disk.unit;
  const std::string group = uses_local_disk(target) ? conversion_volume_group(cluster) : "";
  return unit_for(cluster, target, group.empty() ? std::nullopt : std::optional(group));
}

/// Where each disk of the instance ends if `secondary` then has its mirror.
Result<Tier> requested_tier(const Cluster& cluster, const TierRequest& request,
                            const Instance& instance, const Placement& before, NodeId secondary) {
  Tier tier{request.disk_template.value_or(instance.disk_template), {}, {}};
  if (!cluster.has_storage || !storage_type_of(tier.disk_template)) return tier;
  const bool keeps_secondary = !secondary.is_none() && secondary == before.secondary;
  const StorageKeyId configured = cluster[cluster[before.primary].group].metadata_unit;
  // A conversion puts the metadata into drbd:metavg, but a replaced disk can keep it with its data.
  const bool avoids_configured = keeps_secondary && contains(request.from, configured);
  std::vector<DiskHome>& homes = tier.by_disk;
  for (const Disk& disk : data_disks(instance)) {
    const std::size_t number = homes.size();
    const auto unit = data_unit(cluster, request, instance, number, disk);
    if (!unit) return fail(unit.error());
    DiskHome& home = homes.emplace_back(DiskHome{*unit, {}});
    if (!has_secondary(tier.disk_template)) continue;
    if (keeps_secondary && disk.unit == *unit &&
        !(request.key && selects_metadata(request, number, disk))) {
      home.meta_unit = disk.meta_unit;
    } else if (!avoids_configured && configured != *unit) {
      home.meta_unit = configured;
    }
  }
  if (homes.empty() || std::ranges::count(homes, homes.front()) < std::ssize(homes)) return tier;
  homes.resize(1);
  return tier;
}

/// Plans the moves one after another, each on the cluster that the earlier ones leave.
class TierMover {
 public:
  /// The tier of an instance at a placement, with a new secondary node. An error is a hindrance.
  using Target = std::function<Result<Tier>(const Instance&, const Placement&, NodeId)>;

  TierMover(Cluster cluster, State state, Target target)
      : cluster_(std::move(cluster)), state_(std::move(state)), target_(std::move(target)) {}

  std::vector<TierMove> run(const std::function<bool(const Instance&)>& is_selected) {
    std::vector<TierMove> moves;
    for (const InstanceId id : instance_ids(cluster_)) {
      if (!is_selected(cluster_[id])) continue;
      const Result<Tier> tier = target_(cluster_[id], state_[id], state_[id].secondary);
      Instance data = cluster_[id];
      data.disks = data_disks(data);
      if (!tier || !is_on_tier(data, *tier)) moves.push_back(move(id, tier));
    }
    return moves;
  }

 private:
  TierMove move(InstanceId id, const Result<Tier>& wanted) {
    TierMove result;
    result.instance = id;
    result.before = state_[id];
    result.after = {result.before.primary, NodeId(), 0};
    result.hindrance = result.why =
        wanted ? tier_hindrance(cluster_[id], *wanted) : wanted.error().message;
    if (!result.hindrance.empty()) return result;
    result.refusal = check_tier(cluster_, state_, id, *wanted, NodeId());
    if (!result.refusal && has_secondary(wanted->disk_template))
      result.refusal = place_mirror(id, result.after);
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
    result.hindrance = result.why = rejection_of(cluster_, cluster_[id], result.after, tier, route);
    if (!result.hindrance.empty()) return result;
    result.tier = tier;
    result.cost = tier_cost(cluster_, cluster_[id], tier, result.before, result.after);
    result.commands = tier_commands(cluster_, id, result.before, result.after, tier);
    apply_tier(cluster_, state_, id, tier, result.after.secondary);
    return result;
  }

  [[nodiscard]] Tier tier_with(InstanceId id, NodeId secondary) const {
    return *target_(cluster_[id], state_[id], secondary);
  }

  /// A mirror stays if it fits, unless the move would fill a unit there and need not elsewhere.
  MaybeRefusal place_mirror(InstanceId id, Placement& after) const {
    const Placement& before = state_[id];
    // A new secondary comes with a conversion, which only a disk that changes its unit justifies.
    if (const Tier kept = tier_with(id, before.secondary);
        !before.secondary.is_none() &&
        tier_route(cluster_, cluster_[id], kept, false).copied_disks.empty()) {
      after.secondary = before.secondary;
      return check_tier(cluster_, state_, id, kept, after.secondary);
    }

    const MoveEffect gone = if_gone(cluster_, state_, id);
    const NodeView without = [&](NodeId node) -> const NodeState& {
      for (const MoveEffect::Changed& changed : changed_nodes(gone)) {
        if (changed.node == node) return changed.state;
      }
      return state_[node];
    };
    const auto online =
        filtered(node_ids(cluster_), [&](NodeId node) { return !cluster_[node].is_offline; });
    Instance moved = cluster_[id];
    put_on_tier(moved, tier_with(id, NodeId()));
    const Placer placer(cluster_, without, online, moved);

    Refusal last{FailReason::Disk, Rule::NotMirrored, before.primary, -1, {}, 0, 0};
    std::map<NodeId, PlacementRank> ranks;
    for (const NodeId node : online) {
      if (node == before.primary || cluster_[node].group != cluster_[before.primary].group)
        continue;
      const MaybeRefusal no = check_tier(cluster_, state_, id, tier_with(id, node), node);
      if (!no) ranks[node] = placer.rank({before.primary, node});
      last = no.value_or(last);
    }
    if (ranks.empty()) return last;

    const auto best =
        std::ranges::min_element(ranks, {}, [](const auto& one) { return one.second; });
    const PlacementRank now = Placer(cluster_, without, online, cluster_[id]).rank(before);
    const bool stays =
        ranks.contains(before.secondary) &&
        ranks[before.secondary].full_units <= std::max(now.full_units, best->second.full_units);
    after.secondary = stays ? before.secondary : best->first;
    return std::nullopt;
  }

  Cluster cluster_;
  State state_;
  Target target_;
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

std::string tier_headline(const plan::Plan& plan, const std::string& tier, std::size_t asked) {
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
  // The verdict names the downtime, and the totals have the size of the whole copy.
  if (stopped > 0 && stopped != plan.totals.bytes)
    text += fmt::format(". {} is copied during downtime", size_text(stopped));
  return text + ".";
}

/// A sentence that starts with a space; empty if every mirror stays on its node.
std::string replaced_mirrors(const Cluster& cluster, const std::vector<TierMove>& moves) {
  std::vector<std::string> texts;
  for (const TierMove& move : moves) {
    const NodeId from = move.before.secondary;
    const NodeId to = move.after.secondary;
    if (move.why.empty() && !from.is_none() && !to.is_none() && from != to)
      texts.push_back(fmt::format("{} (to {})", cluster[move.instance].alias, cluster[to].alias));
  }
  return texts.empty() ? "" : fmt::format(" The secondary node changes for {}.", listed(texts, 3));
}

/// Takes ",disk=N" and ",from=UNIT" off the end of `text`.
Status read_selectors(const Cluster& cluster, std::string_view& text, TierRequest& request) {
  for (std::size_t comma = text.rfind(','); comma != std::string_view::npos;
       comma = text.rfind(',')) {
    const std::string_view part = text.substr(comma + 1);
    const std::string_view value = part.substr(part.find('=') + 1);
    const bool is_disk = part.starts_with("disk=");
    if (!is_disk && !part.starts_with("from=")) break;
    if (!cluster.has_storage)
      return fail(quoted(part) + " needs storage units; take the snapshot with hscan --storage");
    if (is_disk ? request.disk.has_value() : !request.from.empty())
      return fail("disk= and from= can each be given only once");
    if (is_disk) {
      const char* const end = std::to_address(value.end());
      const auto read =
          std::from_chars(std::to_address(value.begin()), end, request.disk.emplace());
      if (read.ec != std::errc() || read.ptr != end)
        return fail(quoted(part) + ": expected the number of a disk, counted from 0");
    } else if (request.from = units_called(cluster, value); request.from.empty()) {
      return fail(fmt::format("{}: expected a volume group or TYPE/KEY. The storage units are {}",
                              quoted(part), unit_names(cluster)));
    }
    text = text.substr(0, comma);
  }
  return {};
}

/// False if the text names no template, unit or volume group.
bool read_target(const Cluster& cluster, std::string_view text, TierRequest& request) {
  request.target = text;
  request.disk_template = parse_disk_template(text);
  if (request.disk_template) return true;
  const std::vector<StorageKeyId> units = units_called(cluster, text);
  if (units.empty()) return false;
  const StorageKey& unit = cluster[units.front()];
  request.key = unit.key;
  // To select disks in LVM never converts their instances.
  const bool keeps_template =
      is_volume_group(unit) &&
      (request.from.empty() ? request.disk.has_value()
                            : is_volume_group(cluster[request.from.front()]));
  const bool is_group = keeps_template || text == unit.key;
  request.target = is_group ? "volume group " + unit.key : to_string(unit);
  if (!is_group) request.disk_template = template_of(unit.type);
  return true;
}

Status check_selection(const Cluster& cluster, const TierRequest& request) {
  const auto disk_counts = filtered(
      cluster.instances,
      [&](const Instance& one) { return is_named(request.names, one.name, one.tags); },
      [](const Instance& one) { return data_disks(one).size(); });
  if (disk_counts.empty())
    return fail(fmt::format("no instance matches {}{}", quoted(request.names),
                            near_name(request.names, cluster.instances)));
  if (request.disk && !request.key)
    return fail(
        "all disks of an instance have one template, so disk= needs a volume group as the target");
  if (request.disk && *request.disk >= std::ranges::max(disk_counts))
    return fail(fmt::format("no instance that matches has a disk {}; disks are counted from 0",
                            *request.disk));
  if (!request.disk_template && !request.from.empty() &&
      cluster[request.from.front()].key == request.key)
    return fail("from= and the target are the same volume group");
  return {};
}

}  // namespace

Result<TierRequest> read_tier_request(const Cluster& cluster, std::string_view text) {
  const auto wrong = [&](std::string_view why) {
    return fail(fmt::format("{}: {}", quoted(text), why));
  };
  TierRequest request;
  std::string_view rest = text;
  if (const Status read = read_selectors(cluster, rest, request); !read) return fail(read.error());
  // Tags and keys may hold colons.
  for (std::size_t colon = rest.find(':', 1); colon != std::string_view::npos;
       colon = rest.find(':', colon + 1)) {
    if (!read_target(cluster, rest.substr(colon + 1), request)) continue;
    request.names = rest.substr(0, colon);
    if (const Status checked = check_selection(cluster, request); !checked)
      return wrong(checked.error().message);
    return request;
  }
  if (cluster.has_storage) {
    return wrong(
        "expected NAMES:TYPE/KEY, NAMES:VOLUME_GROUP or NAMES:TEMPLATE, which ,disk=N or "
        ",from=UNIT may follow. The storage units are " +
        unit_names(cluster));
  }
  return wrong(
      "expected NAMES:TEMPLATE, because the snapshot has no storage units. To name a unit, take "
      "the snapshot with hscan --storage, or use --storage-from");
}

std::vector<TierMove> requested_moves(const Cluster& cluster, const State& state,
                                      const TierRequest& request) {
  return TierMover(cluster, state, std::bind_front(requested_tier, std::cref(cluster), request))
      .run(std::bind_front(selects, request));
}

std::vector<plan::Warning> requested_warnings(const Cluster& cluster, const State& state,
                                              const TierRequest& request,
                                              const std::vector<TierMove>& moves) {
  std::vector<plan::Warning> warnings;
  const auto warn = [&](std::string code, std::string text) {
    warnings.push_back({std::move(code), plan::Severity::Warning, std::move(text), {}, {}});
  };
  Cluster cluster_after = cluster;
  State state_after = state;
  bool enters_lvm = false;
  for (const TierMove& move : moves) {
    if (!move.why.empty() || !move.tier) continue;
    enters_lvm = enters_lvm || (uses_local_disk(move.tier->disk_template) &&
                                !uses_local_disk(cluster[move.instance].disk_template));
    apply_tier(cluster_after, state_after, move.instance, *move.tier, move.after.secondary);
  }
  if (enters_lvm && cluster.has_storage && conversion_volume_group(cluster).empty()) {
    warn("DEFAULT_VOLUME_GROUP",
         "Ganeti first converts the disks into its default volume group, whose free space was not "
         "checked. Name that group with --default-storage lvm-vg=NAME.");
  }
  const auto is_default = [&](StorageKeyId unit) {
    return cluster[unit].key == cluster.default_volume_group ||
           contains(cluster.groups, unit, &Group::metadata_unit);
  };
  if (std::ranges::any_of(request.from, is_default)) {
    warn(
        "UNIT_STILL_DEFAULT",
        fmt::format("Ganeti still creates disks or DRBD metadata in {}, also for a new secondary "
                    "node in this plan. To retire it, first run: gnt-cluster modify --vg-name NAME "
                    "-D drbd:metavg=NAME",
                    cluster[request.from.front()].key));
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

plan::Plan requested_plan(const Cluster& cluster, const State& state, const TierRequest& request,
                          const std::vector<TierMove>& moves) {
  const Part part = whole_part(cluster);
  const std::string& tier = request.target;
  plan::Plan plan;
  plan.system = plan::System::Ganeti;
  NodeUse use(cluster);
  int phase = 0;
  std::set<NodeId> busy;  // in this phase
  for (const TierMove& move : moves) {
    if (!move.why.empty() || !move.tier) {
      plan.blocked.push_back(blocked_of(cluster, move));
      continue;
    }
    const int n = static_cast<int>(plan.steps.size()) + 1;
    plan::Step step = tier_step(cluster, n, move.instance, move.before, move.after, *move.tier);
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
  plan.headline = tier_headline(plan, tier, moves.size()) + replaced_mirrors(cluster, moves);
  plan.warnings = requested_warnings(cluster, state, request, moves);
  (void)fill_states(plan, cluster, state, part, false);
  return plan;
}

}  // namespace ballast::ganeti
