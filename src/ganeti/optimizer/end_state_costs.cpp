// SPDX-License-Identifier: BSD-2-Clause
// What a target placement costs in moves and tags.
#include <algorithm>
#include <tuple>
#include <utility>

#include "ganeti/balance/limits.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/tags.hpp"
#include "ganeti/optimizer/end_costs.hpp"
#include "ganeti/optimizer/end_state.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {

// Where an instance may be, and what the way there costs.

Cost EndState::cost(std::size_t i, const Spot& spot) const {
  const Movable& movable = movable_[i];
  const Spot& home = movable.home;
  if (spot == home) return {};
  // A new primary beside the old secondary is reached by way of that secondary.
  const bool passes_through = spot.secondary >= 0 && spot.secondary == home.secondary;
  const int migrations = spot.primary == home.primary ? 0 : 1 + int{passes_through};
  if (migrations > movable.weights.most_migrations) return {Way::kNone, 0};
  const std::int64_t migrated = migrations * movable.weights.migration;
  if (movable.ways == nullptr) return {movable.away.steps, migrated};
  const auto ends = ends_of(home.primary, home.secondary, spot.primary, spot.secondary);
  const Way& way =
      (*movable.ways)[static_cast<std::size_t>(ends[0])][static_cast<std::size_t>(ends[1])];
  return {way.steps, way.copies * movable.weights.copy + migrated};
}

// A new primary beside the old secondary: on the way the instance runs on that, which must have
// room and keep its reserve with all else as it is now.
bool EndState::can_pass(std::size_t i, const Spot& spot) const {
  const Movable& movable = movable_[i];
  const Spot& home = movable.home;
  if (!watches_passage_ || spot.secondary < 0 || spot.secondary != home.secondary ||
      spot.primary == home.primary)
    return true;
  const Figures& on = figures_[static_cast<std::size_t>(home.secondary)];
  // The model lets such steps deepen an N+1 shortfall, but `match` does not.
  const bool is_relaxed = on.failed || !figures_[static_cast<std::size_t>(home.primary)].is_online;
  if (!on.is_online || (is_relaxed && !most_faults_)) return true;
  const Spot& now = spots_[i];
  double others = 0;
  for (const auto& [primary, memory] : peers_[static_cast<std::size_t>(home.secondary)]) {
    const bool is_own = now.secondary == home.secondary && primary == now.primary;
    others = std::max(others, is_own ? memory - movable.reserved : memory);
  }
  if (now.primary == home.secondary) return !limits::fails_n1(on.unallocated, others);
  if (limits::fails_n1(on.unallocated - memory(i), others)) return false;
  const double* left = left_.data() + static_cast<std::size_t>(home.secondary) * rooms_;
  const double* takes = primary_takes_.data() + movable.amounts * rooms_;
  const double* gives = secondary_takes_.data() + movable.amounts * rooms_;
  for (std::size_t r = 0; r < rooms_; ++r) {
    const double more = takes[r] - (now.secondary == home.secondary ? gives[r] : 0);
    if (more > 0 && left[r] < more) return false;
  }
  return true;
}

bool EndState::keeps_rules(std::size_t i, const Spot& spot) const {
  if (movable_[i].is_held) return false;
  if (cluster_.rules.empty()) return true;
  const InstanceId id = movable_[i].id;
  Placement after = start_[id];
  after.primary = nodes_[static_cast<std::size_t>(spot.primary)];
  if (spot.secondary >= 0) after.secondary = nodes_[static_cast<std::size_t>(spot.secondary)];
  return !check_rules(cluster_, {id, &cluster_[id], start_[id], after}, view_of(start_));
}

bool EndState::may_be(std::size_t i, const Spot& spot) const {
  if (spot.primary == spot.secondary || cost(i, spot).steps >= Way::kNone) return false;
  if (!may_be_anywhere(movable_[i].amounts) && spot != home(i) &&
      (is_exclusive(spot.primary) || is_exclusive(spot.secondary)))
    return false;
  if (!can_pass(i, spot) || (most_faults_ && !keeps_rules(i, spot))) return false;
  if (!layout_.has_migration_tags || spot.primary == home(i).primary) return true;
  return !check_migration(cluster_, nodes_[static_cast<std::size_t>(home(i).primary)],
                          nodes_[static_cast<std::size_t>(spot.primary)]);
}

bool EndState::has_disk(std::size_t i, std::size_t node) const {
  if (std::cmp_equal(node, spots_[i].primary) || std::cmp_equal(node, spots_[i].secondary))
    return true;
  const double* takes = &secondary_takes_[movable_[i].amounts * rooms_];
  for (std::size_t r = 0; r < rooms_; ++r) {
    if (takes[r] > 0 && takes[r] > left_[node * rooms_ + r] + lack_[node * rooms_ + r])
      return false;
  }
  return true;
}

bool EndState::has_room(std::size_t i, std::size_t node, bool as_primary) const {
  const bool is_mirror = std::cmp_equal(node, spots_[i].secondary);
  if (std::cmp_equal(node, spots_[i].primary) || (is_mirror && !as_primary)) return true;
  const Figures& on = figures_[node];
  const double reserved = is_mirror ? on.reserved - need(i) : on.reserved;
  const bool fails = as_primary ? limits::fails_n1(on.unallocated - memory(i), reserved)
                                : limits::fails_n1(on.unallocated, need(i));
  return !fails && has_disk(i, node);
}

EndTags::EndTags(const Cluster& cluster, const State& start, const std::vector<NodeId>& nodes) {
  nodes_.resize(nodes.size());
  for (std::size_t n = 0; n < nodes.size(); ++n) {
    OnNode& on = nodes_[n];
    const NodeState& state = start[nodes[n]];
    on.locations = cluster[nodes[n]].location_tags;
    on.counts.assign(state.primary_tags.begin(), state.primary_tags.end());
    for (const auto& [tag, times] : on.counts) on.conflicts += conflicts_of(times);
    on.conflicts_at_start = on.conflicts;
    conflicts_ += on.conflicts;
    pairs_.change({}, state.location_exclusions);
  }
  pair_conflicts_ = pairs_.conflicts();
}

void EndTags::count(std::size_t node, TagId tag, bool is_forthcoming, int sign) {
  OnNode& on = nodes_[node];
  auto entry = std::find_if(on.counts.begin(), on.counts.end(),
                            [&](const auto& counted) { return counted.first == tag; });
  if (entry == on.counts.end()) entry = on.counts.insert(entry, {tag, 0});
  const std::int64_t change = conflict_change(entry->second, sign);
  entry->second += sign;
  const auto excess = [&on] {
    return std::max<std::int64_t>(0, on.conflicts - on.conflicts_at_start);
  };
  new_conflicts_ -= excess();
  on.conflicts += change;
  conflicts_ += change;
  new_conflicts_ += excess();
  if (is_forthcoming) return;
  for (const TagId location : on.locations) {
    pair_conflicts_ += pairs_.add({location, tag}, sign);
  }
}

void EndTags::shift(const Instance& instance, std::size_t node, int sign) {
  for (const TagId tag : instance.exclusion_tags) count(node, tag, instance.is_forthcoming, sign);
}

double EndTags::score() const {
  return weight_of(MetricId::ExclusionTags) * static_cast<double>(conflicts_) +
         weight_of(MetricId::LocationExclusion) * static_cast<double>(pair_conflicts_);
}

namespace {

struct Pair {
  std::size_t primary;
  std::size_t secondary;
};

Pair moved(const Pair& from, MoveKind kind, std::size_t target) {
  const auto [primary, secondary] = ends_after(kind, from.primary, from.secondary, target);
  return {primary, secondary};
}

/// Relaxes all single moves until nothing gets cheaper.
class TableMaker {
 public:
  TableMaker(const BalanceOptions& options, bool is_primary_online, bool is_secondary_online)
      : options_(options), online_{is_primary_online, is_secondary_online, true, true} {}

  WayTable make() {
    table_[0][1] = {0, 0};
    do {
      is_changed_ = false;
      for (std::size_t x = 0; x < kEnds; ++x) {
        for (std::size_t y = 0; y < kEnds; ++y) {
          if (x != y && table_[x][y].exists()) relax_from({x, y});
        }
      }
    } while (is_changed_);
    return table_;
  }

 private:
  void relax_from(const Pair& from) {
    if (options_.evacuation && online_[from.primary] && online_[from.secondary]) return;
    const Way here = table_[from.primary][from.secondary];
    const MoveKinds kinds =
        kinds_for(Mirroring::Internal, options_, online_[from.primary], online_[from.secondary]);
    if (kinds.failover) relax(moved(from, MoveKind::Failover, 0), {here.steps + 1, here.copies});
    for (std::size_t target = 0; target < kEnds; ++target) {
      if (!online_[target] || target == from.primary || target == from.secondary) continue;
      for (const MoveKind kind : kinds.per_target())
        relax(moved(from, kind, target), {here.steps + 1, here.copies + 1});
    }
  }

  void relax(const Pair& to, const Way& way) {
    Way& known = table_[to.primary][to.secondary];
    if (std::tie(way.steps, way.copies) >= std::tie(known.steps, known.copies)) return;
    known = way;
    is_changed_ = true;
  }

  const BalanceOptions& options_;
  std::array<bool, kEnds> online_;
  WayTable table_;
  bool is_changed_ = false;
};

}  // namespace

Reach::Reach(const BalanceOptions& options)
    : can_fail_over_(options.instance_moves), only_offline_(options.evacuation) {
  for (std::size_t i = 0; i < tables_.size(); ++i)
    tables_[i] = TableMaker(options, (i & 2U) != 0, (i & 1U) != 0).make();
}

Way Reach::shared(bool is_primary_online, bool is_same) const {
  if (is_same) return {0, 0};
  if (!can_fail_over_ || (only_offline_ && is_primary_online)) return {};
  return {1, 0};
}

Way Reach::way(const Cluster& cluster, InstanceId instance, const Placement& from,
               const Placement& to) const {
  if (!has_secondary(cluster[instance].disk_template))
    return shared(!cluster[from.primary].is_offline, from.primary == to.primary);
  const auto ends = ends_of(from.primary, from.secondary, to.primary, to.secondary);
  return mirrored(!cluster[from.primary].is_offline,
                  !cluster[from.secondary].is_offline)[static_cast<std::size_t>(ends[0])]
                                                      [static_cast<std::size_t>(ends[1])];
}

}  // namespace ballast::ganeti
