// SPDX-License-Identifier: BSD-2-Clause
// Where the instances of groups stand and come to.
#include "ballast/tidb/search/placement/group_spread.hpp"
#include "group_updater.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ballast::tidb {

/// None where its node is not known, or is of no topology.
std::optional<std::size_t> GroupUpdater::topology_of(const Instance& instance) const {
  if (instance.topology) return instance.topology;
  const Machine* node = simulation_.capacity.node(instance.pod.node);
  return node == nullptr ? std::nullopt : tidb::topology_of(group_.spec().spread, *node);
}

/// How many instances each topology of the group holds.
std::vector<std::int64_t> GroupUpdater::spread_of() const {
  std::vector<std::int64_t> counts(group_.spec().spread.size(), 0);
  for (const Instance& instance : group_.instances) {
    if (const auto at = topology_of(instance)) ++counts[*at];
  }
  return counts;
}

bool GroupUpdater::is_spread_known() const {
  return !group_.spec().spread.empty() &&
         std::ranges::all_of(group_.instances, [&](const Instance& instance) {
           return instance.topology || simulation_.capacity.node(instance.pod.node) != nullptr;
         });
}

/// The operator looks at topologies where the group is spread by them, at whom to remove, and
/// (TiDB) at whom to update.
std::size_t GroupUpdater::weakest_of(bool updated, bool leaves) const {
  std::vector<std::size_t> preferred;
  if (leaves && is_spread_known()) {
    std::vector<std::int64_t> weights;
    for (const Topology& topology : group_.spec().spread) weights.push_back(topology.weight);
    preferred =
        fullest(group_, weights, [&](const Instance& instance) { return topology_of(instance); });
  }
  return weakest(group_, updated, live_.leader, preferred);
}

/// Finds nodes for the next `count` instances of the group: for all of them, or for none.
bool GroupUpdater::place(std::int64_t count) {
  if (is_spread_known()) return place_by_weight(count);
  std::vector<std::string> keys;
  for (std::int64_t i = 1; i <= count; ++i)
    keys.push_back(fmt::format("{}-??????+{}", group_.spec().statefulset, ++next_key_));
  const auto refusal =
      simulation_.capacity.add(group_.spec(), keys, group_.target(), group_.placed);
  if (!refusal) return true;
  return journal_.reject(on(fmt::format("{}-??????", group_.spec().statefulset)),
                         {"U-CAPACITY", "every new instance needs a node", refusal->text});
}

/// The operator pins each new instance to its topology.
bool GroupUpdater::place_by_weight(std::int64_t count) {
  const std::vector<Topology>& spread = group_.spec().spread;
  std::vector<std::int64_t> counts = spread_of();
  for (const std::size_t turn : group_.turns) ++counts[turn];
  std::vector<Capacity::Placed> placed;
  std::vector<std::size_t> turns;
  for (std::int64_t i = 1; i <= count; ++i) {
    turns.push_back(emptiest(spread, counts));
    ++counts[turns.back()];
    SetSpec pinned = group_.spec();
    for (const auto& [key, value] : spread[turns.back()].labels)
      pinned.placement.node_selector[key] = value;
    const std::string key = fmt::format("{}-??????+{}", group_.spec().statefulset, ++next_key_);
    std::vector<Capacity::Placed> one;
    const auto refusal = simulation_.capacity.add(pinned, {key}, group_.target(), one);
    if (refusal) {
      for (const Capacity::Placed& other : placed) simulation_.capacity.remove(other.pod);
      return journal_.reject(
          on(fmt::format("{}-??????", group_.spec().statefulset)),
          {"U-CAPACITY",
           fmt::format("the next instance belongs to {} ({})", name_of(spread[turns.back()]),
                       counts_text(spread, counts)),
           refusal->text});
    }
    std::ranges::move(one, std::back_inserter(placed));
  }
  std::ranges::move(placed, std::back_inserter(group_.placed));
  group_.turns.insert(group_.turns.end(), turns.begin(), turns.end());
  return true;
}

}  // namespace ballast::tidb
