// SPDX-License-Identifier: BSD-2-Clause
// How a move changes the conflicts of exclusion tags, on nodes and in locations.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "ballast/ganeti/search/balance/fast_layout.hpp"

namespace ballast::ganeti::fast {

/// Only online nodes count. All results are changes in the number of conflicts.
class TagCounts {
 public:
  TagCounts(const Cluster& cluster, const State& state, const Layout& layout);

  /// On the node itself, if the instance arrives (`sign` 1) or leaves (-1).
  [[nodiscard]] std::int64_t on_node(const Instance& instance, NodeId node, int sign) const;
  /// In the node's locations, if the instance leaves it.
  [[nodiscard]] std::int64_t on_leaving(const Instance& instance, NodeId from) const;
  /// In the locations of `to`, if the instance arrives there after it has left `from`.
  [[nodiscard]] std::int64_t on_arriving(const Instance& instance, NodeId from, NodeId to) const;
  /// Counts a change of primary node, and appends the instances whose results it may change.
  void moved(const Instance& instance, NodeId from, NodeId to, std::vector<InstanceId>& affected);

 private:
  /// Empty for an offline node, and for an instance that does not count in locations.
  [[nodiscard]] const std::vector<TagId>& locations(const Instance& instance, NodeId node) const;
  [[nodiscard]] std::int64_t count_of(TagId location, TagId tag) const;

  const Cluster& cluster_;
  const State& state_;
  std::unordered_map<std::uint64_t, std::int64_t>
      primaries_;  ///< by location tag and exclusion tag
  std::unordered_map<std::size_t, std::vector<InstanceId>> owners_;  ///< by exclusion tag
};

}  // namespace ballast::ganeti::fast
