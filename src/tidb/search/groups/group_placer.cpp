// SPDX-License-Identifier: BSD-2-Clause
#include "group_placer.hpp"
#include "ballast/tidb/search/placement/group_spread.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ballast::tidb {

/// None where its node is not known, or is of no topology.
std::optional<std::size_t> GroupPlacer::topology_of(const Instance& instance) const {
  if (instance.topology) return instance.topology;
  const Machine* node = simulation_.capacity.node(instance.pod.node);
  return node == nullptr ? std::nullopt : tidb::topology_of(group_.spec().spread, *node);
}

std::vector<std::int64_t> GroupPlacer::spread_of() const {
  std::vector<std::int64_t> counts(group_.spec().spread.size(), 0);
  for (const Instance& instance : group_.instances) {
    if (const auto at = topology_of(instance)) ++counts[*at];
  }
  return counts;
}

bool GroupPlacer::is_spread_known() const {
  return !group_.spec().spread.empty() &&
         std::ranges::all_of(group_.instances, [&](const Instance& instance) {
           return instance.topology || simulation_.capacity.node(instance.pod.node) != nullptr;
         });
}

/// The operator looks at topologies where the group is spread by them, at whom to remove, and
/// (TiDB) at whom to update.
std::size_t GroupPlacer::weakest_of(bool updated, bool leaves) const {
  std::vector<std::size_t> preferred;
  if (leaves && is_spread_known()) {
    std::vector<std::int64_t> weights;
    for (const Topology& topology : group_.spec().spread) weights.push_back(topology.weight);
    preferred =
        fullest(group_, weights, [&](const Instance& instance) { return topology_of(instance); });
  }
  return weakest(group_, updated, live_.leader, preferred);
}

std::string GroupPlacer::next_key() {
  return fmt::format("{}-??????+{}", group_.spec().statefulset, ++group_.keys);
}

bool GroupPlacer::reject(std::string required, const Capacity::Refusal& refusal) {
  return journal_.reject(
      at(group_.spec().name, fmt::format("{}-??????", group_.spec().statefulset)),
      {"U-CAPACITY", std::move(required), refusal.text});
}

bool GroupPlacer::place(std::int64_t count) {
  if (is_spread_known()) return place_by_weight(count);
  std::vector<std::string> keys;
  for (std::int64_t i = 1; i <= count; ++i) keys.push_back(next_key());
  const auto refusal =
      simulation_.capacity.add(group_.spec(), keys, group_.target(), group_.placed);
  return !refusal || reject("every new instance needs a node", *refusal);
}

/// The operator pins each new instance to its topology.
bool GroupPlacer::place_by_weight(std::int64_t count) {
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
    std::vector<Capacity::Placed> one;
    const auto refusal = simulation_.capacity.add(pinned, {next_key()}, group_.target(), one);
    if (refusal) {
      for (const Capacity::Placed& other : placed) simulation_.capacity.remove(other.pod);
      return reject(fmt::format("the next instance belongs to {} ({})",
                                name_of(spread[turns.back()]), counts_text(spread, counts)),
                    *refusal);
    }
    std::ranges::move(one, std::back_inserter(placed));
  }
  std::ranges::move(placed, std::back_inserter(group_.placed));
  group_.turns.insert(group_.turns.end(), turns.begin(), turns.end());
  return true;
}

}  // namespace ballast::tidb
