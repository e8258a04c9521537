// SPDX-License-Identifier: BSD-2-Clause
// The option --storage-from.
#pragma once

#include <string>
#include <vector>

#include "ballast/ganeti/cli/options/output.hpp"
#include "ballast/ganeti/cli/options/settings.hpp"
#include "ballast/ganeti/model/snapshot.hpp"

namespace ballast::ganeti::cli {

/// Applies the units of --storage-from to a snapshot whose pipeline has not run yet. Does nothing
/// without the option. If the file is stale, it prints a warning and returns the same sentence;
/// otherwise it returns an empty string. An error names the file.
Result<std::string> apply_storage_file(Snapshot& snapshot, const Settings& settings,
                                       bool for_new_instances, Output& output);

/// The units for new disks that name none: those of --default-storage, and after them, with
/// --storage-from, the cluster's default volume group.
std::vector<StorageKey> defaults_for_new_disks(const Cluster& cluster, const Settings& settings);

}  // namespace ballast::ganeti::cli
