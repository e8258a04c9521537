// SPDX-License-Identifier: BSD-2-Clause
#include "statefulset.hpp"
#include "ballast/core/contains.hpp"
#include <cassert>

namespace ballast::tidb {

std::int64_t StatefulSetControl::total_target() const {
  return sum_of(sets(), [&](const SetSpec& spec) { return target(spec.name); });
}

std::optional<std::vector<Capacity::Placed>> StatefulSetControl::schedule(
    const SetSpec& spec, const std::vector<std::int64_t>& ordinals) const {
  const auto pods =
      mapped(ordinals, [&](std::int64_t ordinal) { return pod_name(spec.statefulset, ordinal); });
  std::vector<Capacity::Placed> placed;
  const auto refusal = simulation_.capacity.add(spec, pods, total_target(), placed);
  if (refusal && !journal_.reject(at(spec.name, refusal->pod),
                                  {"U-CAPACITY", "every new pod needs a node", refusal->text}))
    return std::nullopt;
  return placed;
}

bool StatefulSetControl::check_data_directory(const SetSpec& spec, const LiveSet& live) const {
  return spec.data_sub_dir == live.spec.data_sub_dir ||
         journal_.reject(at(spec.name, live.pods.empty() ? "-" : live.pods.back().name),
                         {"U-DATA-SUBDIR", "dataSubDir must not change",
                          "the pods would start on an empty directory"});
}

bool StatefulSetControl::check_template(const SetSpec& spec, const LiveSet& live) const {
  if (!check_data_directory(spec, live)) return false;
  const std::vector<std::string> fields = changed_fields(live.spec, spec);
  const bool changes_mounts =
      contains(fields, "storageVolumes") || contains(fields, "storageClaims");
  for (const std::string& name : spec.claim_templates) {
    if (!is_v16() || !changes_mounts || input_.desired.replace_volumes ||
        contains(live.spec.claim_templates, name))
      continue;
    return journal_.block(at(spec.name, live.statefulset),
                          {"B-VOLUME-MOUNT", "every mounted volume needs a PVC template",
                           fmt::format("the StatefulSet has none for {}", name)});
  }

  std::vector<std::string> pods;
  for (auto pod = live.pods.rbegin(); pod != live.pods.rend(); ++pod) {
    if (!fields.empty() || !pod->updated) pods.push_back(pod->name);
  }
  const auto refusal = simulation_.capacity.restart(spec, pods, total_target());
  return !refusal ||
         journal_.reject(at(spec.name, refusal->pod),
                         {"U-CAPACITY", "every restarted pod needs a node", refusal->text});
}

Line StatefulSetControl::scale_step(const LiveSet& live, std::int64_t ordinal,
                                    std::int64_t change) const {
  assert(change == 1 || change == -1);
  const std::int64_t count = std::ssize(live.pods);
  const LivePod* pod = live.pod(ordinal);
  Line step =
      make_step(change > 0 ? Action::ScaleOut : Action::ScaleIn,
                at(live.name, pod != nullptr ? pod->name : pod_name(live.statefulset, ordinal)), "",
                "", fmt::format("replicas {}->{}", count, count + change));
  step.ordinal = ordinal;
  step.replicas_before = count;
  step.replicas_after = count + change;
  return step;
}

void StatefulSetControl::add_pod(const SetSpec& spec, LiveSet& live, std::int64_t ordinal) const {
  assert(live.pod(ordinal) == nullptr);
  LivePod pod;
  pod.ordinal = ordinal;
  pod.name = pod_name(spec.statefulset, ordinal);
  register_pod(pod.name);
  live.add_pod(std::move(pod), spec, input_.options.profile);
}

void StatefulSetControl::remove_pod(LiveSet& live, std::int64_t ordinal) const {
  assert(live.pod(ordinal) != nullptr);
  simulation_.capacity.remove(live.pod(ordinal)->name);
  std::erase_if(live.pods, [&](const LivePod& pod) { return pod.ordinal == ordinal; });
  live.replicas = std::ssize(live.pods);
}

void StatefulSetControl::erase_set(const LiveSet& live) const {
  for (const LivePod& pod : live.pods) simulation_.capacity.remove(pod.name);
  auto& all = live_.of(component_);
  all.erase(all.begin() + (&live - all.data()));
}

void StatefulSetControl::register_pod(const std::string& pod) const {
  if (row_.is_member() && live_.member_of(pod) == nullptr) live_.members.emplace_back().name = pod;
  if (row_.is_store()) live_.add_store(component_, pod);
}

}  // namespace ballast::tidb
