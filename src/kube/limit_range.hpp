// SPDX-License-Identifier: BSD-2-Clause
// What the admission plugin LimitRanger does to pods and PVCs.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "doc/tree.hpp"
#include "kube/pod_rules.hpp"

namespace ballast::kube {

/// The spec of a pod with the requests and limits that the API server fills in. If several of the
/// LimitRange objects have a default for one resource, the first one wins.
doc::Tree with_default_amounts(doc::Tree spec, std::span<const doc::Tree> ranges);

/// The name of the LimitRange whose default raises an amount of a pod with this spec. Empty if none
/// does. `key` is as in a ResourceQuota, such as "requests.cpu".
std::string limit_range_behind(const std::string& key, const doc::Tree& spec,
                               std::span<const doc::Tree> ranges);

/// For a message, after an amount. Empty if `limit_range` is.
std::string with_defaults_text(const std::string& limit_range);

struct DefaultRequest {
  std::string resource;
  std::int64_t amount = 0;  ///< of the whole pod
  std::string limit_range;
};

/// The amounts that a pod with this spec requests only because of a default.
std::vector<DefaultRequest> default_requests(const doc::Tree& spec,
                                             std::span<const doc::Tree> ranges);

/// Raises the pod's requests to these amounts.
void raise_requests(PodRules& pod, std::span<const DefaultRequest> defaults);

/// Why the pod is rejected, as clauses that name the LimitRange.
std::vector<std::string> pod_limit_violations(const doc::Tree& spec,
                                              std::span<const doc::Tree> ranges);

/// Likewise for a PVC of this size.
std::vector<std::string> claim_limit_violations(std::int64_t bytes,
                                                std::span<const doc::Tree> ranges);

/// False if an amount is no quantity. The other functions skip such an amount.
bool has_valid_amounts(const doc::Tree& range);

}  // namespace ballast::kube
