// SPDX-License-Identifier: BSD-2-Clause
// A stand-in for the status of a cluster of which only the manifest is known.
#pragma once

#include "ballast/fdb/model/cluster.hpp"

namespace ballast::fdb {

/// Gives the cluster the process groups and coordinators that its spec asks for. Groups that
/// `desired` newly lists for removal are among them.
void assume_running(Cluster& cluster, const ClusterSpec& desired);

}  // namespace ballast::fdb
