// SPDX-License-Identifier: BSD-2-Clause
#include "kube/quota.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "doc/access.hpp"
#include "kube/quantity.hpp"
#include <algorithm>
#include <array>
#include <cmath>
#include <fmt/format.h>

namespace ballast::kube {
namespace {

constexpr std::array kComputeKeys{"requests.cpu", "requests.memory", "limits.cpu", "limits.memory"};

QuotaAmounts pod_usage(const doc::Tree& spec) {
  QuotaAmounts usage = pod_amounts(spec);
  usage["pods"] = 1;
  for (const auto& [name, amount] : amounts_as_written(spec.find("overhead"))) {
    usage["requests." + name] += amount;
    if (usage.contains("limits." + name)) usage["limits." + name] += amount;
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

void add_quota(const doc::Tree& object, std::map<std::string, Quota>& quotas) {
  auto scopes = mapped(doc::items_of(object.at({"spec", "scopes"})), &doc::Tree::text);
  if (contains(scopes, "Terminating")) return;

  const auto [entry, is_new] = quotas.try_emplace(text_at(object, {"metadata", "name"}));
  Quota& quota = entry->second;
  const doc::Tree* used = object.at({"status", "used"});
  if (used != nullptr) quota.used = read_quota_amounts(used);
  if (is_new || used == nullptr) quota.hard = read_quota_amounts(object.at({"spec", "hard"}));

  std::erase(scopes, "NotTerminating");
  quota.best_effort.reset();
  if (std::erase(scopes, "NotBestEffort") > 0) quota.best_effort = false;
  if (contains(scopes, "BestEffort")) quota.best_effort = true;
  quota.may_not_apply = !scopes.empty() || object.at({"spec", "scopeSelector"}) != nullptr;
}

bool is_valid_amount(std::string_view text) {
  const std::size_t unit = std::min(text.find_first_not_of("0123456789."), text.size());
  return parse_quantity(text) ||
         (unit > 0 && parse_quantity(fmt::format("0{}", text.substr(unit))));
}

QuotaAmounts amounts_as_written(const doc::Tree* map) {
  QuotaAmounts amounts;
  for (const auto& [name, value] : doc::entries_of(map)) {
    if (const auto quantity = parse_quantity(value.text()))
      amounts[name] = static_cast<double>(quantity->milli) / 1000;
  }
  return amounts;
}

std::string quota_amount_text(std::string_view key, double amount) {
  const bool is_size = key.ends_with("memory") || key.ends_with("storage");
  return is_size ? size_text(std::llround(amount)) : fmt::format("{:g}", amount);
}

std::vector<const doc::Tree*> all_containers(const doc::Tree& spec) {
  std::vector<const doc::Tree*> containers;
  for (const char* list : {"containers", "initContainers"}) {
    for (const doc::Tree& container : doc::items_of(spec.find(list)))
      containers.push_back(&container);
  }
  return containers;
}

QuotaAmounts container_amounts(const doc::Tree& container) {
  QuotaAmounts amounts;
  for (const auto& [name, amount] : amounts_as_written(container.at({"resources", "limits"})))
    amounts["limits." + name] = amounts["requests." + name] = amount;
  for (const auto& [name, amount] : amounts_as_written(container.at({"resources", "requests"})))
    amounts["requests." + name] = amount;
  return amounts;
}

QuotaAmounts pod_amounts(const doc::Tree& spec) {
  // Init containers run one at a time, beside the sidecars that have started before them.
  QuotaAmounts amounts;
  QuotaAmounts init_peak;
  for (const doc::Tree& container : doc::items_of(spec.find("initContainers"))) {
    const bool is_sidecar = text_at(container, {"restartPolicy"}) == "Always";
    for (const auto& [key, amount] : container_amounts(container)) {
      init_peak[key] = std::max(init_peak[key], amounts[key] + amount);
      if (is_sidecar) amounts[key] += amount;
    }
  }
  for (const doc::Tree& container : doc::items_of(spec.find("containers"))) {
    for (const auto& [key, amount] : container_amounts(container)) amounts[key] += amount;
  }
  for (const auto& [key, amount] : init_peak) amounts[key] = std::max(amounts[key], amount);

  // A pod-level limit stands in for a request only if no container has one.
  for (const auto& [name, amount] : amounts_as_written(spec.at({"resources", "limits"}))) {
    amounts["limits." + name] = amount;
    amounts.try_emplace("requests." + name, amount);
  }
  for (const auto& [name, amount] : amounts_as_written(spec.at({"resources", "requests"})))
    amounts["requests." + name] = amount;
  return amounts;
}

bool is_best_effort(const QuotaAmounts& amounts) {
  return std::ranges::none_of(kComputeKeys,
                              [&](const char* key) { return lookup(amounts, key) > 0; });
}

std::vector<std::string> unstated_amounts(const doc::Tree& spec) {
  // The API server demands nothing from the containers of a pod that has amounts of its own.
  if (!container_amounts(spec).empty()) return {};
  const auto stated =
      mapped(all_containers(spec), [](const doc::Tree* one) { return container_amounts(*one); });
  const auto is_unstated = [&](const char* key) {
    return std::ranges::any_of(stated, [&](const QuotaAmounts& one) { return !one.contains(key); });
  };
  return filtered(kComputeKeys, is_unstated, [](const char* key) { return std::string(key); });
}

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
