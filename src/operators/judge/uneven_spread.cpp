// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/uneven_spread.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "kube/successor.hpp"

namespace ballast::judge {
namespace {

/// The names of those pods whose successors would find no node.
std::vector<std::string> unplaceable(const kube::SchedulingState& objects,
                                     const std::vector<kube::PodPointer>& pods) {
  if (pods.empty()) return {};
  kube::Successors successors(objects);
  return filtered(
      pods,
      [&](const kube::PodPointer& pod) {
        return std::ranges::any_of(successors.obstacles({.stopped = pod.get()}),
                                   &kube::StartObstacle::is_certain);
      },
      [](const kube::PodPointer& pod) { return pod->name; });
}

}  // namespace

std::optional<plan::Warning> broken_spread(const kube::SchedulingState& before,
                                           const ShrunkSet& set) {
  auto staying = filtered(before.pods, [&](const kube::PodPointer& pod) {
    return pod->name_space == set.name_space && !pod->spread.empty() &&
           set.pods.contains(pod->name) && !set.removed.contains(pod->name);
  });
  if (staying.empty()) return std::nullopt;

  kube::SchedulingState after = before;
  std::erase_if(after.pods, [&](const kube::PodPointer& pod) {
    return pod->name_space == set.name_space && set.removed.contains(pod->name);
  });
  std::vector<std::string> stuck = unplaceable(after, staying);
  std::erase_if(staying, [&](const kube::PodPointer& pod) { return !contains(stuck, pod->name); });
  for (const std::string& name : unplaceable(before, staying)) std::erase(stuck, name);
  if (stuck.empty()) return std::nullopt;

  return plan::Warning{
      "W-SPREAD-BROKEN",
      plan::Severity::Danger,
      fmt::format("after the scale-in, the pods of {} break their topology spread constraint, "
                  "so {} would stay Pending after a restart. Keep more pods",
                  set.name, listed(stuck, 3)),
      {},
      {}};
}

}  // namespace ballast::judge
