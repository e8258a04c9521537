// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "ballast/kube/scheduler.hpp"

namespace ballast::kube {

/// Ranks the nodes for a run of pods, so that the filters usually need to check only a few nodes
/// for each pod. The arguments must outlive it.
class SpreadOrder {
 public:
  SpreadOrder(const std::vector<Machine>& nodes, const std::vector<NodeLoad>& loads,
              const std::string& spread_key)
      : nodes_(nodes), loads_(loads), spread_key_(spread_key) {}

  /// Prefers the domain and then the node with the fewest pods of `group`, and then the node with
  /// the most free capacity. None if no node is feasible.
  [[nodiscard]] std::optional<std::size_t> best(
      const std::string& group, const std::function<bool(std::size_t)>& is_feasible);
  /// Must be called after each change of a node's load.
  void update(std::size_t node);

 private:
  struct Rank {
    std::int64_t pods;
    std::int64_t free_memory;
    std::int64_t free_cpu;
    std::string_view name;
    std::size_t node;

    friend bool operator<(const Rank& a, const Rank& b) {
      return std::tie(a.pods, b.free_memory, b.free_cpu, a.name, a.node) <
             std::tie(b.pods, a.free_memory, a.free_cpu, b.name, b.node);
    }
  };

  [[nodiscard]] Rank rank_of(std::size_t node) const;
  void rank_all();

  const std::vector<Machine>& nodes_;
  const std::vector<NodeLoad>& loads_;
  const std::string& spread_key_;
  std::string group_;
  std::vector<Rank> ranks_;  ///< best first; empty until the first call of best()
  std::vector<std::size_t> domain_of_;
  std::vector<std::int64_t> pods_by_domain_;
};

}  // namespace ballast::kube
