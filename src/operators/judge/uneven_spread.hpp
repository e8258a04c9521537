// SPDX-License-Identifier: BSD-2-Clause
// A scale-in ignores the topology spread constraints, and Kubernetes never judges a running pod
// again. The pods that stay can therefore break their own rule. If their volumes tie them to their
// zone, the next restart leaves them Pending.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "ballast/plan.hpp"
#include "kube/scheduler.hpp"

namespace ballast::judge {

/// A set of pods that only loses members. The scheduler's model judges one that also starts pods.
struct ShrunkSet {
  std::string name;  ///< for the message
  std::string name_space;
  std::set<std::string> pods;     ///< the names of its pods before the scale-in
  std::set<std::string> removed;  ///< may also name pods of other sets
};

/// A danger if a pod of the set could start again in `before`, but not after the scale-in.
/// If that depends on volumes that the inputs lack, a warning leaves the check open.
std::optional<plan::Warning> broken_spread(const kube::SchedulingState& before,
                                           const ShrunkSet& set);

}  // namespace ballast::judge
