// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "../components/rules.hpp"
#include "group_placer.hpp"
#include "group_state.hpp"
#include <string>
#include <utility>

namespace ballast::tidb {

/// The updater of operator v2 for one group. In one pass it makes every move that leaves enough
/// instances available. Its functions return false after a block.
class GroupUpdater : public ComponentView {
 public:
  /// `spec` is null for a group that is deleted, and `live` is null for a new one.
  GroupUpdater(Simulation& simulation, ComponentRules& rules, const SetSpec* spec,
               const LiveSet* live);

  [[nodiscard]] GroupState& state() { return group_; }
  [[nodiscard]] const GroupState& state() const { return group_; }
  [[nodiscard]] bool has_work() const;
  /// Runs passes until one of them has a step or the group is done.
  bool take_turn();
  /// The Services follow the template at once, even if the instances must wait.
  void update_services();
  /// Stops or starts all pods if the cluster is suspended or resumed. The other changes to a
  /// suspended group are deferred.
  void follow_suspension();

 private:
  // The passes, in group_pass.cpp.
  bool begin();
  bool pass();
  bool run_pass();
  bool take(Move move);
  void settle();
  bool wait_until_available();
  bool wait_for_broken(std::size_t first);
  bool finish(std::size_t first);
  void warn_about_removals(std::size_t first);
  bool give_up(std::string object, Violation violation);

  // The steps, in group_steps.cpp.
  void create();
  void update_template();
  void update_config();
  void expand();
  bool add();
  bool remove(std::size_t index);
  bool update(bool broken);
  bool mark(std::size_t index);
  Instance new_instance();
  [[nodiscard]] InstanceRef refer_to(const Instance& instance) const;
  [[nodiscard]] Target on(std::string object) const {
    return at(group_.spec().name, std::move(object));
  }
  [[nodiscard]] plan::Command watch(const std::string& pod) const;

  [[nodiscard]] GroupPlacer placer() { return {simulation_, group_}; }

  ComponentRules& rules_;
  GroupState group_;
  bool took_available_ = false;  ///< the last removal took an available instance
  bool over_maximum_ = false;    ///< the group had too many instances before the last move
};

}  // namespace ballast::tidb
