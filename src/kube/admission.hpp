// SPDX-License-Identifier: BSD-2-Clause
// The objects of a namespace with which the API server admits or rejects a pod.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "doc/tree.hpp"
#include "kube/pod_security.hpp"
#include "kube/quota.hpp"

namespace ballast::kube {

struct Admission {
  /// What a running pod shows about the admission that it has passed.
  struct AdmittedPod {
    QuotaAmounts usage;
    std::vector<std::string> unstated;  ///< see unstated_amounts()
    bool lacks_security_settings = false;
  };

  std::optional<SecurityPolicy> security{};
  /// If there is none, the inputs may merely lack them.
  std::vector<doc::Tree> limit_ranges{};
  std::map<std::string, Quota> quotas{};
  std::map<std::string, AdmittedPod> pods{};  ///< by name
  QuotaAmounts usage{};                       ///< of those pods
};

/// Null if nothing restricts the pods of the namespace. `objects` may belong to any namespace. Of
/// two copies, the later one is applied to the earlier one.
std::shared_ptr<const Admission> read_admission(std::span<const doc::Tree* const> objects,
                                                const std::string& name_space);

/// A LimitRange without any effect. Among the inputs, it states that the namespace has no other.
doc::Tree empty_limit_range(const std::string& name_space);

}  // namespace ballast::kube
