// SPDX-License-Identifier: BSD-2-Clause
// The Pod Security Standards, as the admission plugin of Kubernetes 1.34 enforces them.
#pragma once

#include <climits>
#include <optional>
#include <string>
#include <vector>

#include "doc/tree.hpp"
#include "kube/pod_rules.hpp"

namespace ballast::kube {

struct SecurityPolicy {
  bool is_restricted = false;  ///< otherwise the level is baseline
  int minor_version = INT_MAX;
};

/// The policy that the labels of a namespace enforce. None if they allow every pod.
std::optional<SecurityPolicy> enforced_policy(const Labels& labels);

struct SecurityViolation {
  std::string text;          ///< names the field, but never its value
  bool is_omission = false;  ///< the pod lacks a setting that the level demands
};

/// `pod` has `metadata` and `spec`.
std::vector<SecurityViolation> security_violations(const doc::Tree& pod, SecurityPolicy policy);

}  // namespace ballast::kube
