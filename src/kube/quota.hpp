// SPDX-License-Identifier: BSD-2-Clause
// What a ResourceQuota counts.
#pragma once

#include "doc/tree.hpp"
#include <map>
#include <string>

namespace ballast::kube {

/// Amounts in cores, bytes or objects, by the names that quota_key() returns.
using QuotaAmounts = std::map<std::string, double>;

/// One spelling for each resource, such as `requests.cpu` for `cpu`.
std::string quota_key(const std::string& name);

/// Reads `spec.hard` or `status.used`.
QuotaAmounts read_quota_amounts(const doc::Tree* map);

/// What a pod or a PVC takes from the quotas of its namespace. Empty for other objects.
QuotaAmounts quota_usage(const doc::Tree& object);

}  // namespace ballast::kube
