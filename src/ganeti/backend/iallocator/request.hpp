// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/ganeti/backend/iallocator/iallocator.hpp"
#include "ballast/ganeti/backend/objects/cluster_objects.hpp"

namespace ballast::ganeti {

/// Reads the "request" object against the finished cluster (names and aliases are known by then).
Result<Request> read_request(json::Value request, const Cluster& cluster, bool tells_near_names);

/// The storage units of new instances, from what the request says of them, on a cluster that need
/// not be the document's. The cluster learns storage keys that only the request names.
Status resolve_request_disks(json::Value request, Cluster& cluster,
                             const std::vector<StorageKey>& default_storage, Request& wanted);

}  // namespace ballast::ganeti
