// SPDX-License-Identifier: BSD-2-Clause
#include "fast_tags.hpp"

#include <algorithm>

#include "ballast/ganeti/model/ids_of.hpp"
#include "ballast/ganeti/model/tag_conflicts.hpp"

namespace ballast::ganeti::fast {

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
