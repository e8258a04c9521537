// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/evictions.hpp"

#include <map>

namespace ballast::judge {
namespace {

/// The objects when all nodes are back and uncordoned.
std::shared_ptr<const kube::SchedulingState> after_return(kube::SchedulingState state) {
  for (kube::Machine& node : state.nodes) kube::bring_back(node);
  return std::make_shared<const kube::SchedulingState>(std::move(state));
}

}  // namespace

Conditions stranded_pods(const State& state) {
  if (state.objects.nodes.empty()) return {};
  std::map<std::string, std::string> ids;
  for (const Pod& pod : state.pods) ids.emplace(pod.name, pod.id);

  // A cordon and the outage of a node end, but any other reason outlasts the stop of the pod.
  const auto later = after_return(state.objects);
  const kube::VolumeBinder volumes(later);
  Conditions found;
  for (const kube::PodPointer& pod : later->pods) {
    const bool is_own = ids.contains(pod->name) &&
                        (state.name_space.empty() || pod->name_space == state.name_space);
    if (const auto hang = is_own ? kube::stranding_of(*pod, *later, volumes) : std::nullopt)
      found.emplace_back(condition_of(Kind::PodStranded, *hang)).pods = {ids.at(pod->name)};
  }
  return found;
}

}  // namespace ballast::judge
