// SPDX-License-Identifier: BSD-2-Clause
#include "kube/quota.hpp"
#include "doc/access.hpp"
#include "kube/quantity.hpp"
#include <algorithm>

namespace ballast::kube {
namespace {

QuotaAmounts amounts_as_written(const doc::Tree* map) {
  QuotaAmounts amounts;
  for (const auto& [name, value] : doc::entries_of(map)) {
    if (const auto quantity = parse_quantity(value.text()))
      amounts[name] = static_cast<double>(quantity->milli) / 1000;
  }
  return amounts;
}

QuotaAmounts container_usage(const doc::Tree& container) {
  QuotaAmounts usage;
  for (const auto& [name, amount] : amounts_as_written(container.at({"resources", "limits"})))
    usage["limits." + name] = usage["requests." + name] = amount;
  for (const auto& [name, amount] : amounts_as_written(container.at({"resources", "requests"})))
    usage["requests." + name] = amount;
  return usage;
}

QuotaAmounts pod_usage(const doc::Tree& spec) {
  QuotaAmounts usage{{"pods", 1}};
  for (const doc::Tree& container : doc::items_of(spec.find("containers"))) {
    for (const auto& [key, amount] : container_usage(container)) usage[key] += amount;
  }

  // An init container ends before the others start, unless it is a sidecar.
  for (const doc::Tree& container : doc::items_of(spec.find("initContainers"))) {
    const bool is_sidecar = text_at(container, {"restartPolicy"}) == "Always";
    for (const auto& [key, amount] : container_usage(container))
      usage[key] = is_sidecar ? usage[key] + amount : std::max(usage[key], amount);
  }
  return usage;
}

QuotaAmounts claim_usage(const doc::Tree& spec) {
  const double bytes = amounts_as_written(spec.at({"resources", "requests"}))["storage"];
  const std::string of_class =
      text_at(spec, {"storageClassName"}) + ".storageclass.storage.k8s.io/";
  return {{"persistentvolumeclaims", 1},
          {"requests.storage", bytes},
          {of_class + "persistentvolumeclaims", 1},
          {of_class + "requests.storage", bytes}};
}

}  // namespace

std::string quota_key(const std::string& name) {
  if (name == "cpu" || name == "memory" || name == "ephemeral-storage") return "requests." + name;
  return name.starts_with("count/") ? name.substr(name.find('/') + 1) : name;
}

QuotaAmounts read_quota_amounts(const doc::Tree* map) {
  QuotaAmounts amounts;
  for (const auto& [name, amount] : amounts_as_written(map)) {
    double& known = amounts.try_emplace(quota_key(name), amount).first->second;
    known = std::min(known, amount);
  }
  return amounts;
}

QuotaAmounts quota_usage(const doc::Tree& object) {
  const std::string kind = text_at(object, {"kind"});
  const std::string phase = text_at(object, {"status", "phase"});
  const doc::Tree& spec = doc::value_at(object, {"spec"});
  if (kind == "Pod" && phase != "Succeeded" && phase != "Failed") return pod_usage(spec);
  return kind == "PersistentVolumeClaim" ? claim_usage(spec) : QuotaAmounts();
}

}  // namespace ballast::kube
