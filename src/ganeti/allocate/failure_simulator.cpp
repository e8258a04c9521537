// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/allocate/failure_simulator.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <limits>
#include <map>
#include <utility>

#include "core/numbers.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/tags.hpp"

namespace ballast::ganeti::alloc {
namespace {

/// Following more alternatives would cost more than simulating the failure on the model.
constexpr std::size_t kMostBranches = 64;

/// Space that a restart gives back may exceed the unit's total, which the arrays do not model.
bool has_local_unit(const Cluster& cluster, const Instance& instance) {
  return cluster.has_storage && std::ranges::any_of(instance.disks, [&](const Disk& disk) {
           return !disk.unit.is_none() && !is_shared_storage_type(cluster[disk.unit].type);
         });
}

}  // namespace

std::optional<GroupId> scope_of(const Cluster& cluster, std::span<const NodeId> nodes) {
  if (nodes.empty() || nodes.size() == cluster.nodes.size()) return GroupId();
  const GroupId group = cluster[nodes.front()].group;
  const bool is_group =
      std::ranges::count(cluster.nodes, group, &Node::group) == std::ssize(nodes) &&
      std::ranges::all_of(nodes, [&](NodeId node) { return cluster[node].group == group; });
  return is_group ? std::optional(group) : std::nullopt;
}

FailureSimulator::FailureSimulator(const Roster& roster, const State& state,
                                   std::span<const NodeId> nodes)
    : cluster_(roster.cluster),
      roster_(roster),
      state_(state),
      arrays_(cluster_, state, nodes),
      scope_(scope_of(cluster_, nodes)),
      is_inside_(cluster_.nodes.size()),
      least_left_(cluster_.nodes.size(), limits::kUnlimited),
      members_(cluster_.groups.size()),
      residents_(cluster_.nodes.size()),
      is_unread_(cluster_.nodes.size()) {
  for (const NodeId id : nodes) {
    const Node& node = cluster_[id];
    changed(id);
    is_inside_[id.index()] = true;
    if (!node.is_offline) members_[node.group.index()].push_back(id);
    has_migration_tags_ = has_migration_tags_ || !node.migration_tags.empty();
    has_location_tags_ = has_location_tags_ || !node.location_tags.empty();
  }
  // The allocator asks about every node, and reading in index order avoids most cache misses.
  const auto records = roster.records ? roster.records->slots() : std::span<const Record>();
  footprints_.resize(records.size());
  for (std::size_t i = 0; i < records.size(); ++i)
    if (records[i].instance != nullptr) read_footprint(InstanceId(i));
}

void FailureSimulator::changed(NodeId node) {
  if (footprints_.size() > state_.placements.size()) footprints_.resize(state_.placements.size());
  residents_[node.index()].reset();
  if (!is_unread_[node.index()]) unread_.push_back(node);
  is_unread_[node.index()] = true;
}

// A new record of the allocator stays in the list of a node that it has left, which changes the
// score in a way that the arrays do not model.
bool FailureSimulator::has_scores() {
  read_changes();
  if (roster_.records == nullptr && !std::exchange(are_scores_read_, true)) {
    arrays_.add_scores();
    has_forthcoming_ = std::ranges::any_of(cluster_.instances, &Instance::is_forthcoming);
    for (std::size_t i = 0; i < footprints_.size(); ++i) {
      if (footprints_[i] != nullptr) read_footprint(InstanceId(i));
    }
  }
  return arrays_.has_scores();
}

Verdict FailureSimulator::count(NodeId node, int spare) {
  const Verdict verdict = judge_by_counts(node, spare);
  arrays_.undo(0);
  return verdict;
}

Verdict FailureSimulator::can_evacuate(NodeId node) {
  Verdict verdict = judge_by_counts(node, 0);
  const auto frees_space = [&](InstanceId id) { return has_local_unit(cluster_, cluster_[id]); };
  if (verdict == Verdict::Unknown && uncertain_ > 0 && scope_ && has_scores() &&
      std::ranges::none_of(leaving_->shared, frees_space)) {
    const auto has_tags = [&](InstanceId id) {
      return !cluster_[id].exclusion_tags.empty() || !cluster_[id].desired_locations.empty();
    };
    are_nodes_anonymous_ = !has_migration_tags_ &&
                           std::ranges::none_of(leaving_->shared, has_tags) &&
                           std::ranges::none_of(leaving_->fixed, has_tags);
    branches_left_ = kMostBranches;
    tag_changes_.clear();
    fail_over_all();
    verdict = simulate(0);
  }
  arrays_.undo(0);
  return verdict;
}

std::vector<NodeId> FailureSimulator::promising_targets(InstanceId id, bool is_restart,
                                                        GroupId scope,
                                                        std::span<const NodeId> nodes) {
  assert(arrays_.has_scores() && unread_.empty());
  const Instance& instance = cluster_[id];
  const Footprint footprint = arrays_.footprint_of(instance);
  if (!footprint.is_exact || (is_restart && has_local_unit(cluster_, instance))) return {};
  const NodeId from = state_[id].primary;
  const bool migrates = has_migration_tags_ && is_restart;
  targets_.clear();
  for (const NodeId node : nodes) {
    if (arrays_.fits(footprint, node) && !(migrates && check_migration(cluster_, from, node)))
      targets_.push_back(node);
  }
  if (targets_.size() < 2) return targets_;
  tag_changes_.clear();
  if (is_restart) {
    arrays_.remove_primary(footprint, from);
    note_tags(id, from, -1);
  }
  const double limit = estimate_costs(id, footprint, scope);
  arrays_.undo(0);
  std::vector<NodeId> promising;
  for (std::size_t i = 0; i < targets_.size() && std::isfinite(limit); ++i) {
    if (costs_[i] <= limit) promising.push_back(targets_[i]);
  }
  return promising;
}

void FailureSimulator::read_changes() {
  for (; !unread_.empty(); unread_.pop_back()) {
    const NodeId node = unread_.back();
    arrays_.read(node);
    is_unread_[node.index()] = false;
  }
}

void FailureSimulator::read_footprint(InstanceId id) {
  footprints_[id.index()] = &*known_.insert(arrays_.footprint_of(roster_[id])).first;
}

// None if the model moves some instance from another node: an id may be listed twice, or stand for
// a record that the allocator has put elsewhere.
std::optional<Residents<InstanceId>> FailureSimulator::regular_residents(NodeId node) {
  const std::vector<InstanceId>& ids = state_[node].primaries;
  footprints_.resize(state_.placements.size());
  for (const InstanceId id : ids) {
    if (footprints_[id.index()] == nullptr) read_footprint(id);
    if (!footprints_[id.index()]->is_exact || state_[id].primary != node) return std::nullopt;
  }
  std::vector<InstanceId> sorted = ids;
  std::ranges::sort(sorted);
  if (std::ranges::adjacent_find(sorted) != sorted.end()) return std::nullopt;
  return residents_of(ids, [&](InstanceId id) -> const Instance& { return roster_[id]; });
}

// Unknown with `uncertain_` at 0 means that the arrays cannot simulate this failure either.
Verdict FailureSimulator::judge_by_counts(NodeId node, int spare) {
  read_changes();
  uncertain_ = 0;
  auto& residents = residents_[node.index()];
  if (!residents) residents = regular_residents(node);
  if (!residents) return Verdict::Unknown;
  work_ += 2 * std::ssize(state_[node].primaries);
  failed_ = node;
  leaving_ = &*residents;
  for (const InstanceId id : leaving_->mirrored) {
    if (const Verdict verdict = judge_failover(id); verdict != Verdict::Holds) return verdict;
  }
  return judge_homeless(spare);
}

// Both nodes give back what both roles need and take it again, except that the disks of an offline
// primary are not checked.
Verdict FailureSimulator::judge_failover(InstanceId id) {
  const NodeId secondary = state_[id].secondary;
  if (secondary.is_none() || secondary == failed_ || !is_inside_[secondary.index()])
    return Verdict::Unknown;
  if (has_migration_tags_ && check_migration(cluster_, failed_, secondary)) return Verdict::Fails;
  Verdict verdict = Verdict::Holds;
  for (const Footprint::Entry& need : footprints_[id.index()]->needs) {
    const limits::Resource resource = arrays_.resource(need.row);
    const bool is_on_both = limits::counts_on(resource, limits::Role::Secondary);
    if (!is_on_both) arrays_.take(need, secondary);
    const bool checks_primary =
        is_on_both && !(resource == limits::NodeDisk && cluster_[failed_].is_offline);
    for (const NodeId node : {secondary, checks_primary ? failed_ : secondary}) {
      const double free = arrays_.free(need.row, node);
      if (free < 0) return Verdict::Fails;
      if (free + need.amount > arrays_.total(need.row, node)) verdict = Verdict::Unknown;
    }
  }
  double& least = least_left_[secondary.index()];
  least = std::min(least, arrays_.free(FailureArrays::kMemory, secondary));
  return verdict;
}

Verdict FailureSimulator::judge_homeless(int spare) {
  largest_.assign(arrays_.resources(), 0);
  sum_.assign(arrays_.resources(), 0);
  const std::size_t count = leaving_->shared.size() + leaving_->fixed.size();
  for (std::size_t position = 0; position < count; ++position) {
    const Footprint& footprint = footprint_at(position);
    // Of equal instances in a row, the last one has the least choice.
    const bool is_repeated = position + 1 < count && position + 1 != leaving_->shared.size() &&
                             footprint.needs == footprint_at(position + 1).needs;
    const Verdict verdict = is_repeated ? Verdict::Holds : judge_one(position, spare);
    if (verdict == Verdict::Fails) return verdict;
    if (verdict == Verdict::Unknown) uncertain_ = position + 1;
    for (const auto& [resource, amount] : footprint.takes) {
      largest_[resource] = std::max(largest_[resource], amount);
      sum_[resource] += amount;
    }
  }
  return uncertain_ == 0 ? Verdict::Holds : Verdict::Unknown;
}

bool FailureSimulator::is_target(std::size_t position, NodeId node) const {
  return node != failed_ && !(has_migration_tags_ && is_restarted(position) &&
                              check_migration(cluster_, failed_, node));
}

// The instance finds no node only if the earlier ones fill every node on which it fits now. They
// may be too few for that, or too small. No node counts for more than is enough, so that any
// `spare` of them may be left out.
Verdict FailureSimulator::judge_one(std::size_t position, int spare) {
  const Footprint& footprint = footprint_at(position);
  const auto enough_instances = static_cast<double>(position + 1);
  const double enough_shares = 1.000001 * static_cast<double>(footprint.needs.size());
  double instances_needed = 0;
  double shares_needed = 0;
  for (const NodeId node : members_[cluster_[failed_].group.index()]) {
    ++work_;
    if (!arrays_.fits(footprint, node) || !is_target(position, node)) continue;
    double instances = enough_instances;
    double share = enough_shares;
    for (const auto& [resource, amount] : footprint.needs) {
      const double slack = arrays_.free(resource, node) - amount;
      if (slack >= sum_[resource]) continue;
      instances = std::min(instances, std::floor(slack / largest_[resource]) + 1);
      share = std::min(share, slack / sum_[resource]);
    }
    instances_needed += instances;
    shares_needed += share;
    if (instances_needed >= (spare + 1) * enough_instances ||
        shares_needed >= (spare + 1) * enough_shares)
      return Verdict::Holds;
  }
  return instances_needed == 0 ? Verdict::Fails : Verdict::Unknown;
}

void FailureSimulator::fail_over_all() {
  for (const InstanceId id : leaving_->mirrored) {
    const NodeId secondary = state_[id].secondary;
    arrays_.fail_over(*footprints_[id.index()], failed_, secondary);
    // The peers are sorted by memory, and the failed node's entry is gone after the last failover.
    const auto& peers = state_[secondary].peers;
    const auto other =
        std::ranges::find_if(peers, [&](auto peer) { return peer.first != failed_; });
    arrays_.set_reserved(secondary, other == peers.end() ? 0 : as_double(other->second));
    note_tags(id, failed_, -1);
    note_tags(id, secondary, 1);
  }
}

Verdict FailureSimulator::simulate(std::size_t position) {
  for (const Footprint* previous = nullptr;; ++position) {
    const Footprint& footprint = footprint_at(position);
    const auto is_full = [&](NodeId node) { return !arrays_.fits(footprint, node); };
    work_ += std::ssize(cluster_.nodes);
    // An equal instance fits on the same nodes, except perhaps on the one that was just used.
    if (std::exchange(previous, &footprint) != &footprint) {
      fitting_ = members_[cluster_[failed_].group.index()];
      std::erase_if(fitting_, is_full);
    } else if (is_full(targets_.front())) {
      std::erase(fitting_, targets_.front());
    }
    assert(std::ranges::none_of(fitting_, is_full));
    targets_ = fitting_;
    std::erase_if(targets_, [&](NodeId node) { return !is_target(position, node); });
    if (targets_.empty()) return Verdict::Fails;
    if (position + 1 == uncertain_) return Verdict::Holds;
    // A recreated instance also stays on the failed node, as it does in htools.
    if (is_restarted(position)) {
      arrays_.remove_primary(footprint, failed_);
      note_tags(homeless(position), failed_, -1);
    }
    if (targets_.size() > 1) keep_best_targets(position);
    if (targets_.size() != 1) return try_each(position, targets_);
    place(position, targets_.front());
  }
}

// Rounding decides among these targets. That does not matter if all lead to the same answer.
Verdict FailureSimulator::try_each(std::size_t position, std::vector<NodeId> targets) {
  if (targets.empty() || targets.size() > branches_left_) return Verdict::Unknown;
  branches_left_ -= targets.size();
  const std::size_t mark = arrays_.mark();
  const std::size_t tag_changes = tag_changes_.size();
  std::optional<Verdict> common;
  for (; !targets.empty(); targets.pop_back()) {
    place(position, targets.back());
    const Verdict verdict = simulate(position + 1);
    if (verdict == Verdict::Unknown || verdict != common.value_or(verdict)) return Verdict::Unknown;
    common = verdict;
    arrays_.undo(mark);
    tag_changes_.resize(tag_changes);
  }
  return *common;
}

double FailureSimulator::estimate_costs(InstanceId id, const Footprint& footprint, GroupId scope) {
  // The tag counts of a node include forthcoming instances, but those of a location do not.
  if (has_forthcoming_ && has_location_tags_ && !cluster_[id].exclusion_tags.empty())
    return std::numeric_limits<double>::infinity();
  const double error = arrays_.estimate(footprint, scope, targets_, costs_);
  add_tag_costs(id, scope);
  return std::ranges::min(costs_) + 2 * error;
}

// No target is kept if the costs are not known.
void FailureSimulator::keep_best_targets(std::size_t position) {
  const GroupId scope = is_restarted(position) ? cluster_[failed_].group : *scope_;
  const double limit = estimate_costs(homeless(position), footprint_at(position), scope);
  if (!std::isfinite(limit)) {
    targets_.clear();
    return;
  }
  std::size_t kept = 0;
  for (std::size_t i = 0; i < targets_.size() && kept <= kMostBranches; ++i) {
    const auto is_twin = [&](NodeId other) { return arrays_.are_alike(other, targets_[i]); };
    if (costs_[i] > limit ||
        (are_nodes_anonymous_ && std::ranges::any_of(std::span(targets_).first(kept), is_twin)))
      continue;
    targets_[kept++] = targets_[i];
  }
  targets_.resize(kept);
}

void FailureSimulator::add_tag_costs(InstanceId id, GroupId scope) {
  const Instance& instance = cluster_[id];
  const auto add_online = [&](MetricId metric, const auto& change_on) {
    for (std::size_t i = 0; i < targets_.size(); ++i) {
      if (!cluster_[targets_[i]].is_offline)
        costs_[i] += weight_of(metric) * as_double(change_on(targets_[i]));
    }
  };
  if (!instance.desired_locations.empty() || state_[id].location_score != 0) {
    add_online(MetricId::Location, [&](NodeId node) {
      return state_[id].location_score + location_deficit(instance, cluster_[node]);
    });
  }
  if (instance.exclusion_tags.empty()) return;
  std::map<TagId, std::int64_t> copies;
  for (const TagId tag : instance.exclusion_tags) ++copies[tag];
  for (const auto& entry : copies) {
    std::vector<std::int64_t> on_node;
    on_node.reserve(state_.nodes.size());
    for (const NodeState& node : state_.nodes)
      on_node.push_back(node.primary_tags.empty() ? 0 : primaries_with(node, entry.first));
    for (const auto& [node, moved, sign] : tag_changes_)
      on_node[node.index()] +=
          sign * std::ranges::count(cluster_[moved].exclusion_tags, entry.first);
    add_online(MetricId::ExclusionTags,
               [&](NodeId node) { return conflict_change(on_node[node.index()], entry.second); });
    if (!has_location_tags_) continue;
    std::map<TagId, std::int64_t> in_location;
    for (const NodeId node : node_ids(cluster_)) {
      if (on_node[node.index()] == 0 || cluster_[node].is_offline ||
          (!scope.is_none() && cluster_[node].group != scope))
        continue;
      for (const TagId location : cluster_[node].location_tags)
        in_location[location] += on_node[node.index()];
    }
    add_online(MetricId::LocationExclusion, [&](NodeId node) {
      std::int64_t change = 0;
      for (const TagId location : cluster_[node].location_tags)
        change += conflict_change(in_location[location], entry.second);
      return change;
    });
  }
}

void FailureSimulator::note_tags(InstanceId id, NodeId node, std::int64_t sign) {
  if (!cluster_[id].exclusion_tags.empty()) tag_changes_.push_back({node, id, sign});
}

void FailureSimulator::place(std::size_t position, NodeId target) {
  arrays_.add_primary(footprint_at(position), target);
  note_tags(homeless(position), target, 1);
}

}  // namespace ballast::ganeti::alloc
