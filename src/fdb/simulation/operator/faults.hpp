// SPDX-License-Identifier: BSD-2-Clause
// What keeps the operator from reconciling a cluster at all.
#pragma once

#include <string>

#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

/// The version, such as "7.3", that the edit introduces and that no init container of the given
/// operator provides. Empty if there is none.
std::string missing_binaries(const Cluster& snapshot, const ClusterSpec& desired);

/// The key of a label for which the operator's selector misses resources that it creates for
/// `spec`. Empty if it selects them all.
std::string unmatched_label(const Cluster& snapshot, const ClusterSpec& spec);

/// Records a block and returns true if the operator will do nothing.
bool block_on_operator(World& world);

}  // namespace ballast::fdb
