// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/evictions.hpp"

#include <algorithm>
#include <map>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"

namespace ballast::judge {
namespace {

/// The objects when all nodes are back and uncordoned.
std::shared_ptr<const kube::SchedulingState> after_return(kube::SchedulingState state) {
  for (kube::Machine& node : state.nodes) {
    node.ready = true;
    node.unschedulable = false;
    std::erase_if(node.taints,
                  [](const kube::Taint& one) { return contains(kube::kOutageTaints, one.key); });
  }
  return std::make_shared<const kube::SchedulingState>(std::move(state));
}

}  // namespace

Conditions eviction_conditions(const State& state, const Question& question) {
  Conditions found;
  std::map<std::string, std::string> ids;
  std::vector<std::string> evicted;
  for (const Pod& pod : state.pods) {
    ids.emplace(pod.name, pod.id);
    if (question.drained.contains(pod.node)) evicted.push_back(pod.id);
  }
  // Any pod that cannot leave holds up the drain of the database's pods too.
  const auto add = [&](Kind kind, const kube::Hang& hang, std::vector<std::string> pods) {
    found.push_back(condition_of(kind, hang));
    found.back().pods = std::move(pods);
  };
  if (!evicted.empty()) {
    for (const kube::Hang& hang : kube::Evictions(state.objects).hangs(question.drained))
      add(Kind::BudgetBlocks, hang, evicted);
  }
  if (state.objects.nodes.empty()) return found;
  // A cordon and the outage of a node end, but any other reason outlasts the stop of the pod.
  const auto later = after_return(state.objects);
  const kube::VolumeBinder volumes(later);
  const bool is_drain = question.purpose == Purpose::Drain;
  for (const kube::PodPointer& pod : later->pods) {
    const bool is_own = ids.contains(pod->name) &&
                        (state.name_space.empty() || pod->name_space == state.name_space);
    if (is_drain ? !question.drained.contains(pod->node) : !is_own) continue;
    if (const auto hang = kube::stranding_of(*pod, *later, volumes))
      add(Kind::PodStranded, *hang, is_drain ? evicted : std::vector{ids.at(pod->name)});
  }
  return found;
}

}  // namespace ballast::judge
