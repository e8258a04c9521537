// SPDX-License-Identifier: BSD-2-Clause
// Where an instance may be, and what the way there costs.
#include <algorithm>
#include <utility>

#include "../limits/table.hpp"
#include "ballast/ganeti/rules/placement_rules.hpp"
#include "ballast/ganeti/search/ends/end_state.hpp"

namespace ballast::ganeti {

Cost EndState::cost(std::size_t i, const Spot& spot) const {
  const Movable& movable = movable_[i];
  const Spot& home = movable.home;
  if (spot == home) return {};
  // A new primary beside the old secondary is reached by way of that secondary.
  const bool passes_through = spot.secondary >= 0 && spot.secondary == home.secondary;
  const int migrations = spot.primary == home.primary ? 0 : 1 + int{passes_through};
  if (migrations > movable.weights.most_migrations) return {ganeti::Way::kNone, 0};
  const std::int64_t migrated = migrations * movable.weights.migration;
  if (movable.ways == nullptr) return {movable.away.steps, migrated};
  const auto ends = ends_of(home.primary, home.secondary, spot.primary, spot.secondary);
  const ganeti::Way& way =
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
  if (spot.primary == spot.secondary || cost(i, spot).steps >= ganeti::Way::kNone) return false;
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

}  // namespace ballast::ganeti
