// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/uneven_spread.hpp"

#include <set>
#include <string>
#include <utility>

#include "operators/judge/uneven_spread.hpp"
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

}  // namespace

void check_spread_after_scale_in(const Input& input, std::span<const Line> lines,
                                 plan::Plan& plan) {
  if (!plan.blocked.empty() || !input.live.scheduling || !input.live.nodes_known) return;
  for (const LiveSet& set : all_sets(input.live)) {
    judge::ShrunkSet shrunk{.name = set.statefulset,
                            .name_space = namespace_of(input),
                            .pods = {},
                            .removed = only_removed_pods(set, lines)};
    if (shrunk.removed.empty() || set.spec.claim_templates.empty()) continue;

    for (const LivePod& pod : set.pods) shrunk.pods.insert(pod.name);
    if (auto danger = judge::broken_spread(scheduling_objects(input.live), shrunk))
      plan.warnings.push_back(std::move(*danger));
  }
}

}  // namespace ballast::tidb
