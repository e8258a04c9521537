// SPDX-License-Identifier: BSD-2-Clause
// Labels and annotations, patched in place.
#include <algorithm>

#include "../../model/operator_release.hpp"
#include "ballast/fdb/search/pass/reconcilers.hpp"
#include "ballast/fdb/search/world/changes.hpp"

namespace ballast::fdb {
namespace {

/// From now on the operator takes the pod for one that was made so, and looks for its address
/// there. Its servers stay where they are.
void relabel_ip_source(Pod& pod, IpSource source) {
  if (pod.public_ip_source == source) return;
  pod.public_ip_source = source;
  if (source == IpSource::Pod && !pod.own_ip.empty()) pod.public_ips = {pod.own_ip};
}

/// Where both differ, a pass patches the labels and leaves the annotations to the next.
bool patches_labels_alone(const World& world, Member& group) {
  Pod& pod = *group.pod;
  const PodTemplate& wanted = world.spec.processes[index(group.process_class)].pod;
  if (!pod.has_node_note || std::ranges::includes(pod.labels, wanted.labels)) return false;
  pod.labels = wanted.labels;
  return pod.public_ip_source != world.spec.routing.public_ip_source ||
         !std::ranges::includes(pod.annotations, wanted.annotations);
}

void patch_pod(const World& world, Member& group) {
  if (patches_labels_alone(world, group)) return;
  group.pod->metadata_differs = false;
  relabel_ip_source(*group.pod, world.spec.routing.public_ip_source);
  group.carried.clear(Condition::IncorrectPodMetadata);
  group.conditions.clear(Condition::IncorrectPodMetadata);
}

}  // namespace

void update_metadata(World& world) {
  std::vector<std::string> pods;
  std::vector<std::string> volumes;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (group.conditions.has(Condition::ResourcesTerminating)) continue;
    if (group.is_marked() && predates(world.spec, since::kMarkedMetadata)) continue;
    if (group.pod && !group.pod_created && group.pod->metadata_differs) {
      patch_pod(world, group);
      pods.push_back(group.id);
    }
    if (group.volume && group.volume->metadata_differs) {
      group.volume->metadata_differs = false;
      group.conditions.clear(Condition::MissingPvc);
      volumes.push_back(group.id);
    }
  }
  if (!pods.empty()) {
    TraceStep& step =
        world.emit(Reconciler::UpdateMetadata, Action::UpdatePodMetadata, std::move(pods));
    step.because =
        "their labels or annotations differ; they are patched in place, and nothing restarts";
    step.changes = metadata_changes(world, step.targets, false);
  }
  if (!volumes.empty()) {
    TraceStep& step =
        world.emit(Reconciler::UpdateMetadata, Action::UpdatePvcMetadata, std::move(volumes));
    step.because = "the labels or annotations of their PVCs differ; they are patched in place";
    step.changes = metadata_changes(world, step.targets, true);
  }
}

}  // namespace ballast::fdb
