// SPDX-License-Identifier: BSD-2-Clause
// What is known of the moves of an instance before their targets.
#include "ganeti/balance/sources.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>

#include "core/numbers.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/tags.hpp"

namespace ballast::ganeti::fast {
namespace {

using enum MoveKind;

constexpr double kFailing = weight_of(MetricId::FailingN1);
constexpr double kOfflineAll = weight_of(MetricId::OfflineAll);
constexpr double kOfflinePrimary = weight_of(MetricId::OfflinePrimary);
constexpr double kTags = weight_of(MetricId::ExclusionTags);
constexpr double kPairs = weight_of(MetricId::LocationExclusion);
constexpr double kLocation = weight_of(MetricId::Location);
/// Prices may be far larger than the score, so their rounding has a margin of its own.
constexpr double kPriceMargin = 1e-12;

double residents(const NodeState& state) {
  return static_cast<double>(state.primaries.size() + state.secondaries.size());
}

/// Whether a node that has the instance's disks can take the other role. `allowed(resource)` is its
/// allowance, and `peer_mib` is what it already reserves for the new primary.
template <class Allowed>
bool can_switch_to(limits::Role role, const Amounts& amounts, double peer_mib, Allowed allowed) {
  assert(amounts.is_mirrored && amounts.demands.size() == limits::ResourceCount);
#pragma GCC unroll 16
  for (std::size_t r = 0; r < limits::ResourceCount; ++r) {
    if (!limits::counts_on(r, role)) continue;
    // What both roles demand is given back first, so the node must only be within that limit.
    const double demand = limits::kResources[r].role == role ? amounts.demands[r] : 0;
    if (demand + (r == limits::PeerMemory ? peer_mib : 0) > allowed(r)) return false;
  }
  return true;
}

}  // namespace

/// The instance's two nodes and its demands.
struct SourceReader::Ends {
  const Instance& instance;
  const Amounts& amounts;
  Placement placement;
  const NodeState& primary;
  const NodeState* secondary;  ///< null where the moves do not look at it
  double primary_room;         ///< unallocated memory
  double secondary_room;
};

SourceReader::SourceReader(const Cluster& cluster, const State& state,
                           const BalanceOptions& options, const Layout& layout)
    : cluster_(cluster),
      state_(state),
      options_(options),
      layout_(layout),
      tags_(cluster, state, layout),
      twins_(cluster, state, layout),
      rule_members_(members_by_rule(cluster, whole_part(cluster).instances)) {}

void SourceReader::moved(InstanceId id, const Placement& before,
                         std::vector<InstanceId>& affected) {
  const NodeId primary = state_[id].primary;
  if (primary == before.primary) return;
  tags_.moved(cluster_[id], before.primary, primary, affected);
  if (const InstanceId next = twins_.next_evacuee(id); !next.is_none()) affected.push_back(next);
  for (const RuleId rule : cluster_[id].rules) {
    // A rule without domains looks only at the nodes that take part in a move.
    const auto& domain = cluster_.rules[rule].domain;
    if (domain.empty()) continue;
    const auto is_alone = [&](NodeId node) {
      return std::ranges::count(domain, domain[node.index()]) == 1;
    };
    if (is_alone(before.primary) && is_alone(primary)) continue;
    const auto& members = rule_members_[static_cast<std::size_t>(rule)];
    affected.insert(affected.end(), members.begin(), members.end());
  }
}

bool SourceReader::takes_unknown_path(InstanceId id) const {
  const Instance& instance = cluster_[id];
  const bool is_mirrored = has_secondary(instance.disk_template);
  return std::any_of(instance.disks.begin(), instance.disks.end(), [&](const Disk& disk) {
    if (disk.unit.is_none()) return true;
    if (!is_mirrored) return !is_shared_storage_type(cluster_[disk.unit].type);
    return !std::binary_search(layout_.units.begin(), layout_.units.end(), disk.unit);
  });
}

// Space that is given back beyond the total is kept apart, and the fraction stops at 1.
bool SourceReader::overflows(const Amounts& amounts, NodeId id) const {
  const Node& node = cluster_[id];
  if (node.is_offline) return false;
  for (std::size_t u = 0; u < layout_.units.size(); ++u) {
    const StorageUnit* held = find_unit(node, layout_.units[u]);
    if (held == nullptr) {
      if (amounts.units[u] >= 0) return true;
      continue;
    }
    double taken = 0;
    for (std::size_t c = 0; c < layout_.channels.size(); ++c) {
      if (layout_.counts_spindles() && is_in_spindles(cluster_, layout_.channels[c])) continue;
      if (layout_.channels[c].unit == layout_.units[u]) taken = std::max(taken, amounts.primary[c]);
    }
    const Capacity& capacity = state_[id].capacity(held->capacity);
    const auto free = as_double(std::max(capacity.free_mib, capacity.forth_free_mib));
    if (taken > 0 && free + taken > as_double(capacity.total_mib)) return true;
  }
  return false;
}

bool SourceReader::cannot_move(InstanceId id) const {
  const Instance& instance = cluster_[id];
  if (cluster_.has_storage && instance.is_unit_unknown) return true;
  if (instance.is_kept && !cluster_.rules.empty()) return true;
  return layout_.counts_spindles() && has_secondary(instance.disk_template) &&
         !instance.is_forthcoming && !instance.disk_spindles();
}

std::string_view SourceReader::irregularity(InstanceId id) const {
  const Instance& instance = cluster_[id];
  if (cannot_move(id)) return {};
  const Mirroring mirroring = mirroring_of(instance.disk_template);
  if (std::ranges::any_of(kMoveKinds, [&](const MoveKindRow& row) {
        return row.mirroring == mirroring && index_of(row.kind) >= kKinds;
      }))
    return "one of its kinds of move has no lower bound";
  if (mirroring == Mirroring::None) return {};
  if (layout_.counts_spindles() && !instance.disk_spindles())
    return "its number of spindles on exclusive storage is unknown";
  if (!cluster_.has_storage) return {};
  if (takes_unknown_path(id))
    return "one of its disks is on a storage unit that no online node can take";
  if (!has_secondary(instance.disk_template)) return {};
  const Amounts& amounts = layout_.classes[static_cast<std::size_t>(layout_.class_of[id.index()])];
  if (overflows(amounts, state_[id].primary) || overflows(amounts, state_[id].secondary))
    return "more disk space is in use than the storage unit reports";
  return {};
}

// A rule keeps the instance with others on its primary, and no other node has as many of them.
bool SourceReader::is_bound_here(InstanceId id) const {
  const NodeId primary = state_[id].primary;
  return std::ranges::any_of(cluster_[id].rules, [&](RuleId which) {
    const PlacementRule& rule = cluster_.rules[which];
    if (!rule.is_bond() || !concerns(cluster_, rule, {id, &cluster_[id], state_[id], {}, false}))
      return false;
    const std::int64_t here = others_of_rule(cluster_, which, primary, true, view_of(state_));
    return std::ssize(rule_members_[static_cast<std::size_t>(which)]) - 1 - here < here;
  });
}

double SourceReader::most_saved(InstanceId id) const {
  const Instance& instance = cluster_[id];
  const Placement& placement = state_[id];
  double saved = -kTags * as_double(tags_.on_node(instance, placement.primary, -1)) -
                 kPairs * as_double(tags_.on_leaving(instance, placement.primary)) -
                 kLocation * leaving(instance, placement);
  if (!is_online(placement.primary)) saved += kOfflineAll + kOfflinePrimary;
  if (!placement.secondary.is_none() && !is_online(placement.secondary)) saved += kOfflineAll;
  return saved;
}

double SourceReader::least_price(InstanceId id) const {
  const Placement& placement = state_[id];
  double most_saved = 0;
  for (const RuleId which : cluster_[id].rules) {
    const PlacementRule& rule = cluster_.rules[which];
    if (!rule.price) continue;
    const Standing member =
        standing_of(cluster_, which, std::ssize(rule_members_[static_cast<std::size_t>(which)]),
                    placement.primary, placement, view_of(state_));
    const std::int64_t breaches = breaches_at(member) - kind_of(rule).breaches_left(member);
    most_saved += *rule.price * as_double(std::max<std::int64_t>(0, breaches));
  }
  return -most_saved * (1 + 2 * kPriceMargin);
}

Source SourceReader::read(InstanceId id) const {
  Source source;
  const Instance& instance = cluster_[id];
  source.is_considered = is_considered(cluster_, state_, options_, id);
  if (!source.is_considered) return source;
  const Placement& placement = state_[id];
  if (cannot_move(id) || twins_.has_earlier_twin(id)) {
    source.is_considered = false;
    return source;
  }
  source.is_irregular = !irregularity(id).empty();
  if (source.is_irregular) return source;
  const bool is_mirrored = has_secondary(instance.disk_template);
  const NodeState* secondary = is_mirrored ? &state_[placement.secondary] : nullptr;
  const Ends ends{
      instance,
      layout_.classes[static_cast<std::size_t>(layout_.class_of[id.index()])],
      placement,
      state_[placement.primary],
      secondary,
      as_double(unallocated_mem(cluster_[placement.primary], state_[placement.primary])),
      is_mirrored ? as_double(unallocated_mem(cluster_[placement.secondary], *secondary)) : 0};
  if (is_mirrored) {
    const double old = as_double(peer_memory(*secondary, placement.primary));
    double largest = std::max(0.0, old - ends.amounts.reserved);
    for (const auto& [node, memory] : secondary->peers) {
      if (node == placement.primary) continue;
      largest = std::max(largest, as_double(memory));
      break;
    }
    source.reserved_left =
        old < as_double(secondary->reserved_mem) ? as_double(secondary->reserved_mem) : largest;
    source.peer_entry = as_double(peer_memory(ends.primary, placement.secondary));
  }
  const MoveKinds kinds = move_kinds(cluster_, state_, options_, id);
  source.possible[index_of(Failover)] = kinds.failover;
  for (const MoveKind kind : kinds.per_target()) source.possible[index_of(kind)] = true;
  if (is_bound_here(id)) {
    for (std::size_t k = 0; k < kKinds; ++k) {
      if (kMoveEnds[k].primary != MoveEnd::Primary) source.possible[k] = false;
    }
  }
  const bool force = options_.ignore_soft_errors;
  const bool primary_relaxed = force || !is_online(placement.primary);
  source.relaxed.fill(primary_relaxed);
  source.relaxed[index_of(ReplaceSecondary)] =
      force || (is_mirrored && !is_online(placement.secondary));
  source.relaxed[index_of(ReplaceAndFailover)] = force;
  source.least_price = least_price(id);
  read_tag_offsets(instance, placement.primary, source);
  if (instance.is_forthcoming) return source;
  if (is_mirrored) read_possible(ends, source);
  read_offsets(ends, source);
  return source;
}

[[gnu::flatten]] void SourceReader::read_possible(const Ends& ends, Source& source) const {
  using enum limits::Role;
  const auto require = [&](std::initializer_list<MoveKind> kinds, bool is_possible) {
    for (const MoveKind kind : kinds) source.possible[index_of(kind)] &= is_possible;
  };
  const auto can_become = [&](limits::Role role, const limits::Headroom& allowed, bool force,
                              double peer_mib = 0) {
    return can_switch_to(role, ends.amounts, peer_mib,
                         [&](std::size_t r) { return allowed.in_passing(r, force); });
  };
  const Placement& at = ends.placement;
  const bool relaxed = source.relaxed[index_of(Failover)];

  // Replacing the secondary takes the instance off its primary and puts it back.
  limits::Host primary(cluster_, at.primary, ends.primary);
  const limits::PerResource hard = limits::allowances_of(primary).by_strength[limits::Hard];
  require({ReplaceSecondary}, std::ranges::min(hard) >= 0);

  primary.unallocated_mib += ends.amounts.memory;
  primary.forthcoming_mib += ends.amounts.forth_memory;
  primary.is_failing_n1 = limits::fails_n1(primary.unallocated_mib, primary.reserved_mib);
  const limits::Headroom on_primary = limits::allowances_of(primary);
  // A failover does not check the disks of an offline primary.
  require({Failover},
          !is_online(at.primary) || can_become(Secondary, on_primary, relaxed, source.peer_entry));
  require({ReplaceAndFailover},
          can_become(Secondary, on_primary, source.relaxed[index_of(ReplaceSecondary)]));

  limits::Host secondary(cluster_, at.secondary, *ends.secondary);
  secondary.reserved_mib = source.reserved_left;
  secondary.is_failing_n1 = limits::fails_n1(secondary.unallocated_mib, secondary.reserved_mib);
  const limits::Headroom on_secondary = limits::allowances_of(secondary);
  const auto is_taken = [&](TagId tag) { return primaries_with(*ends.secondary, tag) > 0; };
  require({Failover, FailoverAndReplace, ReplacePrimary},
          !check_migration(cluster_, at.primary, at.secondary) &&
              can_become(Primary, on_secondary, relaxed) &&
              (relaxed || std::ranges::none_of(ends.instance.exclusion_tags, is_taken)));
  // Replacing the primary runs the instance on its secondary only in between.
  require({ReplacePrimary}, can_become(Secondary, on_secondary, relaxed));
  require({Failover, FailoverAndReplace},
          can_switch_to(Primary, ends.amounts, 0,
                        [&](std::size_t r) { return on_secondary.of(r, relaxed); }));
}

void SourceReader::read_tag_offsets(const Instance& instance, NodeId primary,
                                    Source& source) const {
  if (instance.exclusion_tags.empty()) return;
  const double change = kTags * as_double(tags_.on_node(instance, primary, -1)) +
                        kPairs * as_double(tags_.on_leaving(instance, primary));
  for (const MoveKind kind :
       {ReplaceAndFailover, ReplacePrimary, FailoverToAny, FailoverAndReplace, Failover})
    source.offset[index_of(kind)] += change;
}

// Location score that goes with the instance from its primary.
double SourceReader::leaving(const Instance& instance, const Placement& placement) const {
  if (!is_online(placement.primary)) return 0;
  return as_double(-placement.location_score -
                   location_deficit(instance, cluster_[placement.primary]));
}

void SourceReader::read_offsets(const Ends& ends, Source& source) const {
  const Placement& placement = ends.placement;
  const double mine = residents(ends.primary);
  const double room = ends.primary_room + ends.amounts.memory;
  const double reserved = as_double(ends.primary.reserved_mem);
  const double need = ends.amounts.reserved;
  auto& offset = source.offset;
  const auto add = [&](MoveKind kind, double value) { offset[index_of(kind)] += value; };
  const auto failing = [](double unallocated_mib, double reserved_mib, double count) {
    return limits::fails_n1(unallocated_mib, reserved_mib) ? kFailing * count : 0;
  };
  if (is_online(placement.primary)) {
    const double before = ends.primary.fails_n1 ? kFailing * mine : 0;
    for (const MoveKind kind : {ReplacePrimary, FailoverAndReplace, FailoverToAny}) {
      add(kind, failing(room, reserved, mine - 1) - before);
    }
    add(ReplaceSecondary, failing(ends.primary_room, reserved, mine) - before);
    add(ReplaceAndFailover, failing(room, std::max(reserved, need), mine) - before);
    add(Failover, failing(room, std::max(reserved, source.peer_entry + need), mine) - before);
  } else {
    for (const MoveKind kind : {ReplacePrimary, FailoverAndReplace, FailoverToAny})
      add(kind, -kOfflineAll - kOfflinePrimary);
    for (const MoveKind kind : {ReplaceAndFailover, Failover}) add(kind, -kOfflinePrimary);
  }
  if (ends.secondary != nullptr && is_online(placement.secondary)) {
    const double theirs = residents(*ends.secondary);
    const double before = ends.secondary->fails_n1 ? kFailing * theirs : 0;
    const double left = source.reserved_left;
    for (const MoveKind kind : {ReplaceSecondary, ReplaceAndFailover}) {
      add(kind, failing(ends.secondary_room, left, theirs - 1) - before);
    }
    add(ReplacePrimary, failing(ends.secondary_room, std::max(left, need), theirs) - before);
    for (const MoveKind kind : {FailoverAndReplace, Failover}) {
      add(kind, failing(ends.secondary_room - ends.amounts.memory, left, theirs) - before);
    }
  } else if (ends.secondary != nullptr) {
    for (const MoveKind kind : {ReplaceSecondary, ReplaceAndFailover}) add(kind, -kOfflineAll);
  }
  if (layout_.has_location_tags || !ends.instance.desired_locations.empty()) {
    const double gone = kLocation * leaving(ends.instance, placement);
    for (const MoveKind kind :
         {ReplaceAndFailover, ReplacePrimary, FailoverToAny, FailoverAndReplace, Failover})
      add(kind, gone);
    if (is_online(placement.primary))
      add(ReplaceSecondary, -kLocation * as_double(placement.location_score));
  }
}

double SourceReader::location_offset(InstanceId id, MoveKind kind, NodeId target) const {
  const Instance& instance = cluster_[id];
  const Placement& placement = state_[id];
  if (instance.is_forthcoming || (!layout_.has_location_tags && instance.desired_locations.empty()))
    return 0;
  const auto [primary, secondary] =
      ends_after(kind, placement.primary, placement.secondary, target);
  if (!is_online(primary)) return 0;
  const bool keeps = kind == FailoverToAny || kind == Failover;
  const std::int64_t shared = keeps ? placement.location_score
                                    : common_location_tags(cluster_[primary], cluster_[secondary]);
  if (kind == ReplaceSecondary) return kLocation * as_double(shared);
  return kLocation * as_double(shared + location_deficit(instance, cluster_[primary])) +
         kPairs * as_double(tags_.on_arriving(instance, placement.primary, primary));
}

double SourceReader::target_offset(InstanceId id, MoveKind kind, NodeId target) const {
  const Instance& instance = cluster_[id];
  double offset = location_offset(id, kind, target);
  if (instance.exclusion_tags.empty() && instance.rules.empty()) return offset;
  const Placement placed = after(state_[id], {kind, target});
  if (kind != ReplaceSecondary)
    offset += kTags * as_double(tags_.on_node(instance, placed.primary, 1));
  if (instance.rules.empty()) return offset;
  const double price =
      price_change(cluster_, {id, &instance, state_[id], placed, false}, view_of(state_));
  return offset + price - kPriceMargin * std::abs(price);
}

bool SourceReader::is_refused(InstanceId id, MoveKind kind, NodeId target, bool relaxed) const {
  const Instance& instance = cluster_[id];
  const Placement& placement = state_[id];
  if (!instance.rules.empty() &&
      check_pins(cluster_, {id, &instance, placement, after(placement, {kind, target}), false}))
    return true;
  const bool becomes_primary =
      kind == ReplaceAndFailover || kind == ReplacePrimary || kind == FailoverToAny;
  if (!becomes_primary) return false;
  if (layout_.has_migration_tags) {
    const NodeId from = kind == ReplacePrimary ? placement.secondary : placement.primary;
    if (check_migration(cluster_, from, target)) return true;
  }
  if (relaxed || instance.is_forthcoming) return false;
  return std::any_of(instance.exclusion_tags.begin(), instance.exclusion_tags.end(),
                     [&](TagId tag) { return primaries_with(state_[target], tag) > 0; });
}

namespace {

std::uint64_t pair_key(TagId location, TagId tag) {
  constexpr unsigned kTagBits = 32;
  return (std::uint64_t{location.index()} << kTagBits) | tag.index();
}

/// Sums term(tag, times) over the distinct exclusion tags; an instance may have a tag twice.
template <class Term>
std::int64_t sum_over_tags(const Instance& instance, Term term) {
  if (instance.exclusion_tags.empty()) return 0;
  if (instance.exclusion_tags.size() == 1) return term(instance.exclusion_tags.front(), 1);
  std::vector<TagId> tags = instance.exclusion_tags;
  std::sort(tags.begin(), tags.end());
  std::int64_t sum = 0;
  for (auto first = tags.begin(); first != tags.end();) {
    const auto last = std::upper_bound(first, tags.end(), *first);
    sum += term(*first, last - first);
    first = last;
  }
  return sum;
}

}  // namespace

TagCounts::TagCounts(const Cluster& cluster, const State& state, const Layout& layout)
    : cluster_(cluster), state_(state) {
  if (!layout.has_location_tags) return;
  for (const NodeId node : layout.targets) {
    for (const auto& [pair, count] : state[node].location_exclusions)
      primaries_[pair_key(pair.first, pair.second)] += count;
  }
  for (const InstanceId id : instance_ids(cluster)) {
    if (layout.class_of[id.index()] < 0) continue;
    for (const TagId tag : cluster[id].exclusion_tags) owners_[tag.index()].push_back(id);
  }
}

const std::vector<TagId>& TagCounts::locations(const Instance& instance, NodeId node) const {
  static const std::vector<TagId> kNone;
  return instance.is_forthcoming || cluster_[node].is_offline ? kNone
                                                              : cluster_[node].location_tags;
}

std::int64_t TagCounts::count_of(TagId location, TagId tag) const {
  const auto found = primaries_.find(pair_key(location, tag));
  return found == primaries_.end() ? 0 : found->second;
}

std::int64_t TagCounts::on_node(const Instance& instance, NodeId node, int sign) const {
  if (cluster_[node].is_offline) return 0;
  return sum_over_tags(instance, [&](TagId tag, std::int64_t times) {
    return conflict_change(primaries_with(state_[node], tag), sign * times);
  });
}

std::int64_t TagCounts::on_leaving(const Instance& instance, NodeId from) const {
  return sum_over_tags(instance, [&](TagId tag, std::int64_t times) {
    std::int64_t change = 0;
    for (const TagId location : locations(instance, from))
      change += conflict_change(count_of(location, tag), -times);
    return change;
  });
}

std::int64_t TagCounts::on_arriving(const Instance& instance, NodeId from, NodeId to) const {
  return sum_over_tags(instance, [&](TagId tag, std::int64_t times) {
    std::int64_t change = 0;
    for (const TagId location : locations(instance, to)) {
      const bool has_left = std::ranges::binary_search(locations(instance, from), location);
      change += conflict_change(count_of(location, tag) - (has_left ? times : 0), times);
    }
    return change;
  });
}

void TagCounts::moved(const Instance& instance, NodeId from, NodeId to,
                      std::vector<InstanceId>& affected) {
  if (locations(instance, from) == locations(instance, to)) return;
  for (const TagId tag : instance.exclusion_tags) {
    for (const TagId location : locations(instance, from)) --primaries_[pair_key(location, tag)];
    for (const TagId location : locations(instance, to)) ++primaries_[pair_key(location, tag)];
    const std::vector<InstanceId>& owners = owners_[tag.index()];
    affected.insert(affected.end(), owners.begin(), owners.end());
  }
}

}  // namespace ballast::ganeti::fast
