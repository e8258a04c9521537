// SPDX-License-Identifier: BSD-2-Clause
#include "failure_steps.hpp"

#include <utility>

namespace ballast::ganeti {

NewHome FailureSteps::fail_over(InstanceId id) {
  return rescue_.fail_over(ref_of(id)).map([&](MoveEffect&& effect) {
    trial_.make(id, std::move(effect));
    return state()[id].primary;
  });
}

NewHome FailureSteps::restart(InstanceId id, std::span<const NodeId> targets, ScoreSheet& sheet) {
  return rescue_.restart(ref_of(id), targets, sheet).map([&](MoveEffect&& effect) {
    const NodeId from = state()[id].primary;
    trial_.make(id, std::move(effect));
    sheet.update(from);
    sheet.update(state()[id].primary);
    return state()[id].primary;
  });
}

NewHome FailureSteps::recreate(InstanceId id, std::span<const NodeId> targets, ScoreSheet& sheet) {
  return rescue_.recreate(ref_of(id), targets, sheet).map([&](MoveEffect&& effect) {
    auto& [target, after] = effect.nodes.front();
    trial_.replace(target, std::move(after));
    sheet.update(target);
    return target;
  });
}

}  // namespace ballast::ganeti
