// SPDX-License-Identifier: BSD-2-Clause
// Rescues (rescue.hpp) made one after the other on a trial state.
#pragma once

#include <span>
#include <vector>

#include "ballast/ganeti/moves/trial_state.hpp"
#include "rescue.hpp"

namespace ballast::ganeti {

/// The node that an instance now runs on, or why there is none: one refusal per node that was
/// tried.
using NewHome = tl::expected<NodeId, std::vector<Refusal>>;

class FailureSteps {
 public:
  FailureSteps(const Cluster& cluster, const State& state, bool keeps_pins = false)
      : trial_(state), nodes_(trial_.state()), rescue_{cluster, nodes_, keeps_pins} {}
  FailureSteps(const FailureSteps&) = delete;
  FailureSteps& operator=(const FailureSteps&) = delete;

  [[nodiscard]] const State& state() const { return trial_.state(); }

  /// As those of Rescue; the sheet follows.
  NewHome fail_over(InstanceId id);
  NewHome restart(InstanceId id, std::span<const NodeId> targets, ScoreSheet& sheet);
  NewHome recreate(InstanceId id, std::span<const NodeId> targets, ScoreSheet& sheet);
  /// Puts everything back.
  void undo() { trial_.back_to(0); }

  [[nodiscard]] InstanceRef ref_of(InstanceId id) const {
    return {id, &rescue_.cluster[id], state()[id], false};
  }

 private:
  TrialState trial_;
  StatesOf<State> nodes_;
  Rescue rescue_;
};

}  // namespace ballast::ganeti
