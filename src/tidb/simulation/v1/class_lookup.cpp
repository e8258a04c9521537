// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/simulation/v1/class_lookup.hpp"

#include <array>

#include "core/find.hpp"
#include "doc/access.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/model/volumes.hpp"

namespace ballast::tidb {
namespace {

/// Kubernetes binds static volumes by the name of a class alone, but the operator needs the object.
bool fails_class_lookup(const Input& input, const std::string& name) {
  const auto& objects = input.live.scheduling;
  return looks_up_classes(input) && objects && !objects->classes.empty() &&
         !contains(objects->classes, name, &kube::StorageClass::name);
}

}  // namespace

bool looks_up_classes(const Input& input) {
  return input.options.profile == Profile::V16 && input.options.reads_storage_classes &&
         (!predates(input.live, since::kVolumeChanges) ||
          input.options.features.contains("VolumeModifying"));
}

std::optional<std::string> missing_spec_class(const Input& input, const SetSpec& spec) {
  // The other components only log the error.
  constexpr std::array kStopping{Component::Tiflash, Component::Tikv, Component::Pump,
                                 Component::Tidb};
  if (!contains(kStopping, spec.component) || input.live.find(spec.component, spec.name) == nullptr)
    return std::nullopt;
  for (const kube::ClaimRequest& volume : claim_templates_of(spec)) {
    if (volume.storage_class && fails_class_lookup(input, *volume.storage_class))
      return volume.storage_class;
  }
  return std::nullopt;
}

std::optional<ClaimClass> missing_claim_class(const Input& input, const LiveSet& set,
                                              const LivePod& pod) {
  std::vector<std::string> names =
      mapped(pod.claim_templates.value_or(set.spec.claim_templates),
             [&](const std::string& name) { return claim_name(name, pod.name); });
  for (const doc::Tree& volume : items_of(or_null(set.spec.block.get()).find("additionalVolumes")))
    names.push_back(text_at(volume, {"persistentVolumeClaim", "claimName"}));

  for (const std::string& name : names) {
    const Claim* claim = find_by(input.live.claims, name, &Claim::name);
    if (claim == nullptr) continue;
    const std::string& own =
        claim->modified_class.empty() ? claim->storage_class : claim->modified_class;
    if (fails_class_lookup(input, own)) return ClaimClass{name, own};
  }
  return std::nullopt;
}

}  // namespace ballast::tidb
