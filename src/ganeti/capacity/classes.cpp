// SPDX-License-Identifier: BSD-2-Clause
// Classes of nodes that look alike to a new instance.
#include "ganeti/capacity/classes.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "ganeti/balance/limits.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti::alloc {
namespace {

constexpr ClassId kNoClass = static_cast<ClassId>(-1);

}  // namespace

/// Every figure that decides whether and how the instance changes the node. The lists count by
/// their lengths; peers only by the largest, since the primary's own entry is told apart.
std::string node_signature(const Cluster& cluster, NodeId id, const NodeState& s) {
  const Node& node = cluster[id];
  constexpr std::size_t kUsualSize = 512;
  std::string text;
  text.reserve(kUsualSize);
  append_to_key(text, node.group, node.total_mem, node.node_mem, node.total_disk, node.total_cpu,
                node.cpu_speed, node.total_spindles, node.has_exclusive_storage, node.takes_nothing,
                node.high_spindles, node.vcpu_ratio);
  append_to_key(text, s.inst_mem, s.lost_mem, s.free_disk, s.free_spindles, s.used_cpu,
                s.reserved_mem, s.inst_spindles, s.mem_fraction, s.disk_fraction, s.cpu_ratio,
                s.reserved_fraction, s.load.cpu, s.load.mem, s.load.disk, s.load.net, s.fails_n1,
                s.location_score);
  append_to_key(text, s.forth_free_mem, s.forth_free_disk, s.forth_used_cpu, s.forth_free_spindles,
                s.forth_inst_spindles, s.forth_mem_fraction, s.forth_disk_fraction,
                s.forth_cpu_ratio, s.forth_load.cpu, s.forth_load.mem, s.forth_load.disk,
                s.forth_load.net);
  append_to_key(text, s.primaries.size(), s.secondaries.size(), conflicting_primaries(s));
  const limits::Host host(cluster, id, s);
  std::array<double, limits::kLimits.size()> headrooms{};
  std::size_t row = 0;
  limits::for_each_limit(
      [&](const limits::Limit& limit) { headrooms[row++] = limit.headroom(host); });
  append_to_key(text, headrooms, node.location_tags.size());
  for (const TagId tag : node.location_tags) append_to_key(text, tag.value());
  for (const StorageUnit& unit : node.units)
    append_to_key(text, unit.key.value(), unit.capacity, unit.is_forbidden);
  for (const Capacity& one : s.capacities) {
    append_to_key(text, one.total_mib, one.free_mib, one.forth_free_mib, one.excess_mib,
                  one.forth_excess_mib, one.is_shared);
    for (const UnitRule& rule : kUnitRules) append_to_key(text, kept_by(rule, one));
  }
  return text;
}

CapacityClasses::CapacityClasses(const Cluster& cluster, const State& state,
                                 const ScoreColumns& columns,
                                 std::span<const CapacityCandidate> candidates)
    : cluster_(cluster),
      state_(state),
      columns_(columns),
      class_of_(cluster.nodes.size(), kNoClass),
      is_candidate_(cluster.nodes.size()) {
  for (const CapacityCandidate& candidate : candidates)
    is_candidate_[candidate.primary.index()] = true;
  for (const NodeId node : node_ids(cluster)) update(node);
}

void CapacityClasses::leave(NodeId node) {
  const ClassId old = class_of_[node.index()];
  if (old == kNoClass) return;
  auto& members = classes_[old].members;
  members.erase(std::lower_bound(members.begin(), members.end(), node));
  if (!members.empty()) return;
  std::erase(live_, old);
  by_signature_.erase(classes_[old].signature);
  unused_.push_back(old);
  mark_stale(old);
}

void CapacityClasses::mark_stale(ClassId id) {
  for (Role* role : {&primaries_, &secondaries_}) {
    if (role->stale.size() > classes_.size()) role->is_filled = false;
    if (role->is_filled) role->stale.push_back(id);
  }
}

void CapacityClasses::update(NodeId node) {
  if (!is_candidate(node)) return;
  std::string signature = node_signature(cluster_, node, state_[node]);
  const ClassId old = class_of_[node.index()];
  if (old != kNoClass && classes_[old].signature == signature) return;
  leave(node);
  const auto [place, is_new] =
      by_signature_.try_emplace(signature, unused_.empty() ? classes_.size() : unused_.back());
  const ClassId id = place->second;
  if (is_new) {
    if (id == classes_.size()) {
      classes_.emplace_back();
    } else {
      unused_.pop_back();
    }
    classes_[id] = {cluster_[node].group,
                    {},
                    std::move(signature),
                    columns_.values_of(node, state_[node]),
                    {},
                    {}};
    live_.push_back(id);
    mark_stale(id);
  }
  class_of_[node.index()] = id;
  auto& members = classes_[id].members;
  members.insert(std::lower_bound(members.begin(), members.end(), node), node);
}

void CapacityClasses::set_wanted(const Wanted& wanted) {
  wanted_ = &wanted;
  primaries_.is_filled = secondaries_.is_filled = false;
  for (const ClassId id : live_) {
    classes_[id].as_primary.reset();
    classes_[id].as_secondary.clear();
  }
}

ClassChange CapacityClasses::change_of(const Class& one, bool is_primary, std::int64_t peer_mib) {
  const NodeId node = one.members.front();
  const NodeId nobody(cluster_.nodes.size());
  InstanceRef ref{wanted_->id, &wanted_->of(cluster_[node].group), {node, NodeId(), 0}, true};
  ClassChange change;
  if (is_primary) {
    change.refusal = put_primary(cluster_, state_[node], ref, scratch_);
  } else {
    ref.placement.primary = nobody;
    if (peer_mib != 0) {
      with_peer_ = state_[node];
      with_peer_.peers.emplace(with_peer_.peers.begin(), nobody, peer_mib);
    }
    change.refusal =
        put_secondary(cluster_, node, peer_mib == 0 ? state_[node] : with_peer_, ref, scratch_);
  }
  if (!change.fits()) return change;
  change.before = one.values;
  change.after = columns_.values_of(node, scratch_);
  return change;
}

const ClassChange& CapacityClasses::as_primary(ClassId id) {
  Class& one = classes_[id];
  if (!one.as_primary) one.as_primary = change_of(one, true, 0);
  return *one.as_primary;
}

const ClassChange& CapacityClasses::as_secondary(ClassId id, std::int64_t peer_mib) {
  Class& one = classes_[id];
  const auto [place, is_new] = one.as_secondary.try_emplace(peer_mib);
  if (is_new) place->second = change_of(one, false, peer_mib);
  return place->second;
}

const ChangeTable& CapacityClasses::refreshed(Role& role, bool is_primary) {
  if (!std::exchange(role.is_filled, true)) {
    role.table.reset(columns_.size(), class_of_.size());
    role.stale = live_;
  }
  for (const ClassId id : role.stale) {
    role.table.erase(id);
    if (classes_[id].members.empty()) continue;
    const ClassChange& change = is_primary ? as_primary(id) : as_secondary(id, 0);
    if (change.fits()) role.table.insert(id, change.before, change.after);
  }
  role.stale.clear();
  return role.table;
}

const ChangeTable& CapacityClasses::primaries() { return refreshed(primaries_, true); }

const ChangeTable& CapacityClasses::secondaries() { return refreshed(secondaries_, false); }

EqualNodes::EqualNodes(const Cluster& cluster, const State& state, std::span<const NodeId> tested)
    : cluster_(cluster), state_(state), is_tested_(cluster.nodes.size()) {
  for (const NodeId node : tested) is_tested_[node.index()] = true;
  for (const NodeId node : node_ids(cluster)) {
    class_of_.push_back(classes_.try_emplace(key_of(node)).first);
    class_of_.back()->second.insert(node);
  }
}

void EqualNodes::changed(NodeId node) {
  kind_of_.resize(std::min(kind_of_.size(), cluster_.instances.size()));
  unread_.push_back(node);
}

std::int32_t EqualNodes::kind_of(InstanceId instance) {
  std::string key;
  for (std::size_t next = kind_of_.size(); next <= instance.index(); ++next) {
    const Instance& one = cluster_.instances[next];
    // A mirror or a desired location ties the instance to certain nodes, so that it equals none.
    const bool is_tied = has_secondary(one.disk_template) || !one.desired_locations.empty();
    key.clear();
    append_to_key(key,
                  std::array{one.memory_mib, one.disk_mib, one.vcpus, one.spindle_use,
                             state_.placements[next].location_score},
                  one.status, one.disk_template, one.load,
                  is_tied ? InstanceId(next) : InstanceId());
    for (const Disk& disk : one.disks) {
      append_to_key(
          key, std::array{disk.size_mib, disk.spindles.value_or(-1), disk.taken_mib, disk.meta_mib},
          disk.unit, disk.meta_unit);
    }
    kind_of_.push_back(
        kinds_.try_emplace(key, static_cast<std::int32_t>(kinds_.size())).first->second);
  }
  return kind_of_[instance.index()];
}

std::string EqualNodes::key_of(NodeId id) {
  const Node& node = cluster_[id];
  const NodeState& state = state_[id];
  // Mirrors and tags tie a node to certain other nodes, so that it equals none.
  const bool is_tied = !state.forth_secondaries.empty() || !state.primary_tags.empty() ||
                       !node.migration_tags.empty() || !node.receivable_tags.empty();
  std::string key = node_signature(cluster_, id, state);
  for (const InstanceId resident : state.primaries) append_to_key(key, kind_of(resident));
  const bool is_tested = is_tested_[id.index()];
  append_to_key(key, node.is_offline, is_tested, is_tied ? id : NodeId());
  return key;
}

void EqualNodes::read_changes() {
  std::ranges::sort(unread_);
  unread_.erase(std::unique(unread_.begin(), unread_.end()), unread_.end());
  for (const NodeId node : unread_) {
    Classes::iterator& own = class_of_[node.index()];
    assert(own->second.contains(node));
    own->second.erase(node);
    if (own->second.empty()) classes_.erase(own);
    own = classes_.try_emplace(key_of(node)).first;
    own->second.insert(node);
  }
  unread_.clear();
}

NodeId EqualNodes::first_like(NodeId node) {
  read_changes();
  return *class_of_[node.index()]->second.begin();
}

std::vector<NodeId> EqualNodes::to_test(NodeId receiver) {
  read_changes();
  std::vector<NodeId> nodes;
  if (!receiver.is_none() && is_tested_[receiver.index()]) nodes.push_back(receiver);
  for (const auto& [key, members] : classes_) {
    assert(!members.empty());
    const auto member = std::next(members.begin(), *members.begin() == receiver ? 1 : 0);
    if (member != members.end() && is_tested_[member->index()]) nodes.push_back(*member);
  }
  return nodes;
}

}  // namespace ballast::ganeti::alloc
