// SPDX-License-Identifier: BSD-2-Clause
// For requests that are answered with data from another source (-t, --storage-from).
#pragma once

#include <string>

#include "ballast/core/result.hpp"
#include "ballast/ganeti/model/request.hpp"
#include "ballast/ganeti/model/snapshot.hpp"

namespace ballast::ganeti::cli {

/// Changes the ids of `request` from those of the cluster `from` to those of `to`, by name. The
/// error names the first instance, node or group that `to` lacks.
Status rebind_request(Request& request, const Cluster& from, const Cluster& to);

/// One sentence for each storage unit that has too little free space for a new instance on too
/// many nodes. Each begins with a space. Empty if storage is not the obstacle.
std::string storage_shortage_text(const Snapshot& snapshot, const Request& request);

}  // namespace ballast::ganeti::cli
