// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/uneven_spread.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "kube/successor.hpp"
#include "tidb/checks/drain.hpp"

namespace ballast::tidb {
namespace {

/// Empty if the steps also start pods that the constraint counts. The scheduler's model judges
/// those. A constraint of operator v1 counts only the pods of its own set.
std::set<std::string> only_removed_pods(const LiveSet& set, std::span<const Line> lines) {
  std::set<std::string> removed;
  for (const Line& line : lines) {
    if (line.component != set.component || (line.set != set.name && !set.spec.group)) continue;
    if (line.action == Action::ScaleIn) removed.insert(line.object);
    if (line.action == Action::RestartPod || line.action == Action::ScaleOut ||
        line.action == Action::CreateStatefulSet)
      return {};
  }
  return removed;
}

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

void check_spread_after_scale_in(const Input& input, std::span<const Line> lines,
                                 plan::Plan& plan) {
  if (!plan.blocked.empty() || !input.live.scheduling || !input.live.nodes_known) return;
  const std::string name_space = namespace_of(input);
  for (const LiveSet& set : all_sets(input.live)) {
    const std::set<std::string> removed = only_removed_pods(set, lines);
    if (removed.empty() || set.spec.claim_templates.empty()) continue;

    const kube::SchedulingState before = scheduling_objects(input.live);
    kube::SchedulingState after = before;
    std::erase_if(after.pods, [&](const kube::PodPointer& pod) {
      return pod->name_space == name_space && removed.contains(pod->name);
    });
    auto staying = filtered(after.pods, [&](const kube::PodPointer& pod) {
      return pod->name_space == name_space && !pod->spread.empty() &&
             contains(set.pods, pod->name, &LivePod::name);
    });

    std::vector<std::string> stuck = unplaceable(after, staying);
    std::erase_if(staying,
                  [&](const kube::PodPointer& pod) { return !contains(stuck, pod->name); });
    for (const std::string& name : unplaceable(before, staying)) std::erase(stuck, name);
    if (stuck.empty()) continue;
    plan.warnings.push_back(
        {"W-SPREAD-BROKEN",
         plan::Severity::Danger,
         fmt::format("after the scale-in, the pods of {} break their topology spread constraint, "
                     "so {} would stay Pending after a restart. Keep more pods",
                     set.statefulset, listed(stuck, 3)),
         {},
         {}});
  }
}

}  // namespace ballast::tidb
