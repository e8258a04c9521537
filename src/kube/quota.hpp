// SPDX-License-Identifier: BSD-2-Clause
// What a ResourceQuota counts.
#pragma once

#include "doc/tree.hpp"
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ballast::kube {

/// Amounts in cores, bytes or objects, by the names that quota_key() returns.
using QuotaAmounts = std::map<std::string, double>;

/// Amounts are whole thousandths, so a smaller difference is a rounding error.
inline constexpr double kAmountTolerance = 0.0005;

struct Quota {
  QuotaAmounts hard{};
  QuotaAmounts used{};  ///< empty without a status
  bool may_not_apply = false;
  /// Set if it counts only the pods that are best-effort, or only those that are not.
  std::optional<bool> best_effort{};
};

/// A manifest sets the limits, because it is applied to the exported quota of its name.
void add_quota(const doc::Tree& object, std::map<std::string, Quota>& quotas);

/// Kubernetes also accepts amounts that are too large for a Quantity. They cap nothing.
bool is_valid_amount(std::string_view text);

/// Reads a mapping of quantities with its own keys, and skips those that are no Quantity.
QuotaAmounts amounts_as_written(const doc::Tree* map);

std::string quota_amount_text(std::string_view key, double amount);

/// With the init containers. `spec` is that of a pod, here and below.
std::vector<const doc::Tree*> all_containers(const doc::Tree& spec);

/// The requests and limits, such as `limits.cpu`. A limit stands in for a missing request.
QuotaAmounts container_amounts(const doc::Tree& container);
/// The most that the containers need at one time, unless the pod states amounts of its own.
QuotaAmounts pod_amounts(const doc::Tree& spec);

bool is_best_effort(const QuotaAmounts& amounts);

/// The requests and limits of CPU and memory that some container lacks. A quota that caps one of
/// them rejects the pod.
std::vector<std::string> unstated_amounts(const doc::Tree& spec);

/// One spelling for each resource, such as `requests.cpu` for `cpu`.
std::string quota_key(const std::string& name);

/// Reads `spec.hard` or `status.used`.
QuotaAmounts read_quota_amounts(const doc::Tree* map);

/// What a pod or a PVC takes from the quotas of its namespace. Empty for other objects.
QuotaAmounts quota_usage(const doc::Tree& object);

}  // namespace ballast::kube
