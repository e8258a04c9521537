// SPDX-License-Identifier: BSD-2-Clause
// What places and storage units are called in sentences.
#pragma once

#include <string>

#include "ballast/ganeti/model/cluster.hpp"

namespace ballast::ganeti {

/// "primary:secondary", or the primary alone where there is no secondary: by full names.
std::string place_names(const Cluster& cluster, const Placement& placement);
/// The same by aliases.
std::string place_aliases(const Cluster& cluster, const Placement& placement);
/// All that the cluster knows: "drbd8/ssd, lvm-vg/hdd".
std::string unit_names(const Cluster& cluster);

}  // namespace ballast::ganeti
