// SPDX-License-Identifier: BSD-2-Clause
// The options and the run of hspace.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "ballast/core/result.hpp"
#include "ballast/ganeti/capacity/capacity.hpp"
#include "ballast/ganeti/cli/hspace.hpp"

namespace ballast::ganeti::cli {

/// "disk,memory,vcpus" or "disk,memory,vcpus,spindles" (else 1 spindle); disk and memory with
/// units. Errors in the reference's words, which name the kind ("standard", "tiered").
Result<InstanceSize> read_instance_size(std::string_view kind, std::string_view text);

/// capacity_options() with the disks of the settings, and the units that these get.
Result<CapacityOptions> resolved_capacity_options(Cluster& cluster, const HspaceSettings& settings);

/// hspace --nodes-for: how many nodes like that of the last --add-node are needed. Returns the exit
/// status.
Exit tell_nodes_needed(const HspaceSettings& settings, Output& output);

// Dates of snapshots: written out, or within the names of files.

/// Days since 1970-01-01 of the first date within the text, YYYY-MM-DD or YYYYMMDD, where no other
/// digits stand around it; a time of day may follow as THH:MM, THHMM, _HHMM or -HHMM. None: no
/// date.
std::optional<double> find_date(std::string_view text);

/// "2026-11-28".
std::string date_text(std::int64_t day);

}  // namespace ballast::ganeti::cli
