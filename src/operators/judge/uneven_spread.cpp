// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/uneven_spread.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "kube/successor.hpp"

namespace ballast::judge {

std::optional<plan::Warning> broken_spread(const kube::SchedulingState& before,
                                           const ShrunkSet& set) {
  const auto staying = filtered(before.pods, [&](const kube::PodPointer& pod) {
    return pod->name_space == set.name_space && !pod->spread.empty() &&
           set.pods.contains(pod->name) && !set.removed.contains(pod->name);
  });
  if (staying.empty()) return std::nullopt;

  kube::SchedulingState after = before;
  std::erase_if(after.pods, [&](const kube::PodPointer& pod) {
    return pod->name_space == set.name_space && set.removed.contains(pod->name);
  });
  kube::Successors now(before);
  kube::Successors afterwards(std::move(after));
  const auto newly_stuck = [&](kube::UnknownVolumes unknown) {
    const auto is_newly_stuck = [&](const kube::PodPointer& pod) {
      const auto is_stuck = [&](kube::Successors& successors) {
        return std::ranges::any_of(
            successors.obstacles({.stopped = pod.get(), .unknown_volumes = unknown}),
            &kube::StartObstacle::is_certain);
      };
      return is_stuck(afterwards) && !is_stuck(now);
    };
    return filtered(staying, is_newly_stuck, [](const kube::PodPointer& pod) { return pod->name; });
  };

  const std::vector<std::string> at_worst = newly_stuck(kube::UnknownVolumes::OnTheirNode);
  if (at_worst.empty()) return std::nullopt;
  const std::string cause = fmt::format(
      "after the scale-in, the pods of {} break their topology spread constraint", set.name);
  if (const auto stuck = newly_stuck(kube::UnknownVolumes::Anywhere); !stuck.empty()) {
    return plan::Warning{"W-SPREAD-BROKEN",
                         plan::Severity::Danger,
                         fmt::format("{}, so {} would stay Pending after a restart. Keep more pods",
                                     cause, listed(stuck, 3)),
                         {},
                         {}};
  }
  return plan::Warning{"W-SPREAD-UNKNOWN",
                       plan::Severity::Warning,
                       fmt::format("{}. If their volumes tie them to their zone, {} would stay "
                                   "Pending after a restart. Give the volumes in --pvs",
                                   cause, listed(at_worst, 3)),
                       {},
                       {}};
}

}  // namespace ballast::judge
