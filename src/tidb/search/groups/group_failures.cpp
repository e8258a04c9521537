// SPDX-License-Identifier: BSD-2-Clause
#include "group_failures.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/words.hpp"
#include "ballast/kube/quantity.hpp"

namespace ballast::tidb {

namespace {

Violation cannot_sync(std::string cause) {
  return {"B-INSTANCE-SYNC", "the operator must apply the new template to the instance",
          std::move(cause)};
}

std::optional<Violation> overlay_failure(const SetSpec& desired, bool has_topology) {
  if (!has_topology || !desired.group || !desired.group->overlay_lacks_spec) return std::nullopt;
  return cannot_sync(
      "operator v2.0.0 fails if overlay.pod has no spec and the group is spread over topologies");
}

}  // namespace

std::optional<Violation> creation_failure(const GroupState& group) {
  return overlay_failure(group.spec(), !group.spec().spread.empty());
}

std::optional<Violation> update_failure(const GroupState& group, const Instance& instance) {
  const SetSpec& before = group.live->spec;
  const SetSpec& after = group.spec();
  if (!before.group || !after.group) return std::nullopt;
  for (const auto& [name, bytes] : after.group->volume_bytes) {
    const auto old = before.group->volume_bytes.find(name);
    if (old == before.group->volume_bytes.end() || old->second <= bytes) continue;
    return cannot_sync(fmt::format("the PVC {} cannot shrink from {} to {}", name,
                                   kube::format_bytes(old->second), kube::format_bytes(bytes)));
  }
  for (const std::string& gate : differing(before.group->gates, after.group->gates)) {
    // This gate changes only how the operator checks the pod.
    if (!instance.reloads || gate.ends_with("UsePDReadyAPI")) continue;
    return cannot_sync(fmt::format(
        "{} needs a new pod, but the operator recreates it only if FeatureModification was enabled "
        "earlier",
        gate));
  }
  const std::vector<std::string> changed =
      differing(before.group->inherited, after.group->inherited);
  if (instance.reloads && !changed.empty()) {
    return cannot_sync(fmt::format(
        "{} changes too, so the running pod cannot be updated in place. Restart the pods instead",
        changed.front()));
  }
  return overlay_failure(after, !before.spread.empty());
}

std::optional<Violation> deletion_failure(const GroupState& group) {
  const std::int64_t stores =
      std::ranges::count_if(group.instances, std::not_fn(&Instance::is_leaving));
  if (!row_of(group.component).is_store() || stores == 0) return std::nullopt;
  return Violation{"B-DELETE-WITH-STORES", "a group must be scaled to 0 before it is deleted",
                   fmt::format("it has {}. Operator v2.0.0 does not drain the stores of a deleted "
                               "group, so the deletion never finishes",
                               counted(stores, "store"))};
}

}  // namespace ballast::tidb
