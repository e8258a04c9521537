// SPDX-License-Identifier: BSD-2-Clause
// What the pods of the simulated operator ask of the scheduler.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "ballast/fdb/simulation/world.hpp"
#include "kube/relocation.hpp"

namespace ballast::fdb {

/// The paths of the template's fields that are not modelled are appended to `unchecked`.
kube::ClaimRequest data_claim(const VolumeTemplate& volume, std::string claim_name,
                              std::vector<std::string>& unchecked);

/// The pods that have a node, by process group ID, as the operator would recreate them.
std::map<std::string, kube::RecreatedPod> recreated_pods(const World& world);

}  // namespace ballast::fdb
