// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "../simulation/simulation.hpp"
#include "group_state.hpp"

namespace ballast::tidb {

/// Chooses the topologies and nodes of a group's new instances, and the instances that go first.
class GroupPlacer : public ComponentView {
 public:
  GroupPlacer(Simulation& simulation, GroupState& group)
      : ComponentView(simulation, group.component), group_(group) {}

  /// Finds nodes for all of the next `count` instances, or records a block and returns false.
  bool place(std::int64_t count);
  [[nodiscard]] std::size_t weakest_of(bool updated, bool leaves) const;
  /// The number of instances in each topology.
  [[nodiscard]] std::vector<std::int64_t> spread_of(bool only_updated = false) const;

 private:
  bool place_by_weight(std::int64_t count);
  bool reject(std::string required, const Capacity::Refusal& refusal);
  std::string next_key();
  [[nodiscard]] std::optional<std::size_t> topology_of(const Instance& instance) const;
  [[nodiscard]] bool was_spread(const Instance& instance) const;
  [[nodiscard]] bool is_spread_known() const;

  GroupState& group_;
};

}  // namespace ballast::tidb
