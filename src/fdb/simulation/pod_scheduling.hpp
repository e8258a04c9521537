// SPDX-License-Identifier: BSD-2-Clause
// What the pods of the simulated operator ask of the scheduler.
#pragma once

#include <string>
#include <vector>

#include "ballast/fdb/model/spec.hpp"
#include "ballast/kube/pod_rules.hpp"

namespace ballast::fdb {

/// The paths of the template's fields that are not modelled are appended to `unchecked`.
kube::ClaimRequest data_claim(const VolumeTemplate& volume, std::string claim_name,
                              std::vector<std::string>& unchecked);

}  // namespace ballast::fdb
