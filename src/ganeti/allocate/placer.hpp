// SPDX-License-Identifier: BSD-2-Clause
// The choice of nodes for one instance. Tier moves always ask here, and so do hail, hspace and
// drains if the cluster has storage units.
//
// The score is a poor guide on unequal hardware: it counts whole instances but only fractions of a
// unit, so it fills the small units first. A placement is therefore ranked by the goals that it
// breaks, and then by a congestion cost, as in online vector scheduling. Each resource charges the
// instance's demand times a power of how full the node would be. The scarcest resource thus
// decides, and fills evenly. The load adds a smaller charge. An assumed load is divided by the
// node's size.
//
// The rank only orders the candidates. The caller checks on the model whether one is allowed.
#pragma once

#include <compare>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti {

/// What one more unit of a resource costs if this share of it is in use.
inline double congestion(double share) { return share > 0 ? share * share * share * share : 0; }

/// Less is better. The counts are in the order of the goals in planning/goals.hpp.
struct PlacementRank {
  std::int64_t broken_limits = 0;  ///< N+1, exclusion tags and ratios; only a forced move has any
  std::int64_t full_units = 0;
  std::int64_t location_conflicts = 0;
  double cost = 0;  ///< about 1 for each average node, plus the penalties of placement rules

  friend auto operator<=>(const PlacementRank&, const PlacementRank&) = default;
  friend PlacementRank operator+(const PlacementRank& a, const PlacementRank& b) {
    return {a.broken_limits + b.broken_limits, a.full_units + b.full_units,
            a.location_conflicts + b.location_conflicts, a.cost + b.cost};
  }
};

class Placer {
 public:
  using Filter = std::function<bool(const Placement&)>;

  /// The online ones of `nodes` set the averages. Their states must not change while this is in
  /// use. `from` is where `view` still shows the instance, if it does.
  Placer(const Cluster& cluster, NodeView view, std::span<const NodeId> nodes,
         const Instance& instance, Placement from = {});

  [[nodiscard]] PlacementRank rank(const Placement& at) const;

  /// The allowed node of the least rank, and of equal ones the last. Few others are asked about.
  [[nodiscard]] std::optional<Placement> best_node(std::span<const NodeId> nodes,
                                                   const Filter& is_allowed) const;
  /// The same for two different nodes of one group.
  [[nodiscard]] std::optional<Placement> best_pair(std::span<const NodeId> primaries,
                                                   std::span<const NodeId> secondaries,
                                                   const Filter& is_allowed) const;

 private:
  enum class Kind : std::uint8_t { Memory, Cpus, Spindles, Space };
  struct Need {
    Kind kind;
    double amount;
    StorageKeyId unit{};  ///< of Space; none without storage units
    double mean_total = 0;
    double weight = 0;  ///< its share of the cost on an average node
    double price = 0;
  };
  struct Supply {
    double used = 0;
    double total = 0;
  };

  void list_needs();
  void set_prices(std::span<const NodeId> online);
  [[nodiscard]] Supply supply_of(const Need& need, NodeId id, const NodeState& state) const;
  /// `peer_mib` is what a secondary already reserves for the primary. None means the primary.
  [[nodiscard]] PlacementRank resource_rank(NodeId id, std::optional<std::int64_t> peer_mib) const;
  [[nodiscard]] PlacementRank primary_rank(NodeId id) const;
  [[nodiscard]] double penalty(const Placement& at) const;

  const Cluster& cluster_;
  NodeView view_;
  const Instance& instance_;
  Placement from_;
  std::vector<Need> needs_;
  Load mean_load_;
  bool is_load_assumed_ = true;
  std::map<TagId, std::int64_t> rivals_;  ///< by location: who shares an exclusion tag with it
};

}  // namespace ballast::ganeti
