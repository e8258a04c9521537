// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/evictions.hpp"

#include <map>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"

namespace ballast::judge {

Conditions stranded_pods(const State& state, Purpose purpose) {
  // A cordon and the outage of a node end, but any other reason outlasts the stop of the pod.
  kube::SchedulingState later = state.objects;
  for (kube::Machine& node : later.nodes) kube::bring_back(node);
  kube::Successors successors(std::move(later));

  std::map<std::string, const kube::PodRules*> running;
  for (const kube::PodPointer& pod : state.objects.pods) {
    if (kube::is_drained(*pod) && (state.name_space.empty() || pod->name_space == state.name_space))
      running.emplace(pod->name, pod.get());
  }

  Conditions found;
  for (const Pod& pod : state.pods) {
    kube::Successor successor{pod.workload.get(), lookup(running, pod.name)};
    kube::PodRules unspread;
    if (purpose == Purpose::Edit) {
      // An edit has templates of its own to admit. Its simulation checks the spread of each pod
      // that restarts, which is too slow to repeat for all the others.
      successor.workload = nullptr;
      if (successor.stopped != nullptr && !successor.stopped->spread.empty()) {
        unspread = *std::exchange(successor.stopped, &unspread);
        unspread.spread.clear();
      }
    }

    for (const kube::StartObstacle& obstacle : successors.obstacles(successor)) {
      if (!obstacle.is_certain()) continue;
      Condition* known = find_by(found, obstacle.text, &Condition::text);
      if (known == nullptr)
        known = &found.emplace_back(condition_of(Kind::PodStranded, {obstacle.text, obstacle.fix}));
      known->pods.push_back(pod.id);
    }
  }
  return found;
}

CodedText assumption_of(const kube::StartObstacle& obstacle) {
  using Stage = kube::StartObstacle::Stage;
  if (obstacle.stage == Stage::Scheduling) return {"A-TOLERATION", obstacle.text};
  return {obstacle.stage == Stage::Quota ? "A-QUOTA" : "A-LIMIT-RANGE", obstacle.text};
}

}  // namespace ballast::judge
