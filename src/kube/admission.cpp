// SPDX-License-Identifier: BSD-2-Clause
#include "kube/admission.hpp"

#include <algorithm>

#include "core/collect.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"

namespace ballast::kube {

std::shared_ptr<const Admission> read_admission(std::span<const doc::Tree* const> objects,
                                                const std::string& name_space) {
  Admission admission;
  Labels labels;
  std::map<std::string, const doc::Tree*> ranges;
  std::vector<const doc::Tree*> pods;
  for (const doc::Tree* object : objects) {
    const std::string own = text_at(*object, {"metadata", "namespace"});
    if (!own.empty() && !name_space.empty() && own != name_space) continue;
    const std::string& kind = value_at(*object, {"kind"}).text();
    const std::string& name = value_at(*object, {"metadata", "name"}).text();
    if (kind == "Pod") pods.push_back(object);
    if (kind == "LimitRange") ranges[name] = object;
    if (kind == "ResourceQuota") add_quota(*object, admission.quotas);
    if (kind == "Namespace" && name == (name_space.empty() ? "default" : name_space)) {
      for (const auto& [key, value] : read_texts(object->at({"metadata", "labels"})))
        labels[key] = value;
    }
  }

  admission.security = enforced_policy(labels);
  admission.limit_ranges = mapped(ranges, [](const auto& range) { return *range.second; });
  if (!admission.security && ranges.empty() && admission.quotas.empty()) return nullptr;

  for (const doc::Tree* pod : pods) {
    Admission::AdmittedPod admitted{quota_usage(*pod), unstated_amounts(value_at(*pod, {"spec"}))};
    // An abridged pod shows nothing that admission has added.
    const bool is_abridged = items_of(pod->at({"spec", "containers"})).empty();
    if (admission.security && admission.security->is_restricted) {
      admitted.lacks_security_settings = std::ranges::any_of(
          security_violations(*pod, *admission.security), &SecurityViolation::is_omission);
    }
    for (const auto& [key, amount] : admitted.usage) admission.usage[key] += amount;
    if (!is_abridged) admission.pods[text_at(*pod, {"metadata", "name"})] = std::move(admitted);
  }
  return std::make_shared<const Admission>(std::move(admission));
}

doc::Tree empty_limit_range(const std::string& name_space) {
  doc::Tree range = object("v1", "LimitRange", "none", name_space);
  map_at(range, "spec").set("limits", doc::Tree::list());
  return range;
}

}  // namespace ballast::kube
