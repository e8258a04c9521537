// SPDX-License-Identifier: BSD-2-Clause
// The sources of snapshots.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "ballast/core/result.hpp"
#include "ballast/ganeti/driver/options.hpp"
#include "ballast/ganeti/driver/output.hpp"
#include "ballast/ganeti/model/snapshot.hpp"

namespace ballast::ganeti::cli {

// The sources of snapshots behind one function.

/// At most one of remote API, LUXI and text file; the reference tolerates the others beside them.
OrExit<void> check_sources(const SourceSettings& source, Output& output);

/// What the backend yields, before the pipeline. Where several sources are given, the reference's
/// order of preference decides: remote API, LUXI, simulation, text file, allocator request.
OrExit<Snapshot> read_source(const Settings& settings, Output& output);

/// "Error: failed to load data, aborting: ..."; with a place, where the words are ours.
[[nodiscard]] int fail_on_loading(const Error& error, Output& output);

/// The same for a snapshot that cannot be opened.
[[nodiscard]] int fail_on_opening(const std::string& path, const FileError& error, Output& output);

/// The reference's words for a file that is not UTF-8.
[[nodiscard]] int fail_on_invalid_bytes(const std::string& path, Output& output);

/// A path of Ganeti on this machine, below $GANETI_ROOTDIR if that is set.
std::string below_ganeti_root(std::string_view path);

/// An allocator request does not have Ganeti's version, but the master on which hail runs does.
void follow_local_release(LoadSettings& load);

/// --add-node GROUP,COUNT,DISK,MEMORY,CPUS[,SPINDLES][;SIZE,TYPE,KEY]...: empty nodes that are not
/// there yet, named new-1, new-2, ... They use for themselves what the group's nodes use at most.
/// Where storage counts and no unit is said, they have the units of the group's first node: its
/// shared pools, and the given disk as its one local unit. Before the pipeline.
Status add_nodes(Snapshot& snapshot, const std::vector<std::string>& specifications);

/// The nodes that add_nodes() has appended for these specifications.
std::span<const Node> added_nodes(const Cluster& cluster,
                                  const std::vector<std::string>& specifications);

/// Larger sizes on a command line are errors, so that sums cannot overflow.
inline constexpr std::int64_t kMostDiskMib = std::int64_t{1} << 40U;

/// "20g@ssd+500g@hdd": the disks of a new instance, each with an optional storage unit.
Result<std::vector<DiskSpec>> parse_disks(std::string_view text);
std::string disks_text(const std::vector<DiskSpec>& disks);

/// A disk whose specification names no unit gets none.
Result<std::vector<Disk>> new_disks(const Cluster& cluster, DiskTemplate disk_template,
                                    const std::vector<DiskSpec>& specs);

}  // namespace ballast::ganeti::cli
