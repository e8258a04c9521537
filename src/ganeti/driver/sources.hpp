// SPDX-License-Identifier: BSD-2-Clause
// The sources of snapshots.
#pragma once

#include <chrono>
#include <span>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "ganeti/allocate/allocator.hpp"
#include "ganeti/backend/iallocator.hpp"
#include "ganeti/backend/luxi.hpp"
#include "ganeti/backend/transport.hpp"
#include "ganeti/backend/volume_groups.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti::cli {

// Clusters that are asked: the remote API and the local query socket.

HttpOptions http_options(const SourceSettings& source);
/// The same for the remote API alone: user and password from --rapi-user-file, else from
/// BALLAST_RAPI_USER and BALLAST_RAPI_PASSWORD, else from ~/.netrc; what the address itself says
/// comes first.
Result<HttpOptions> rapi_options(const SourceSettings& source);
Result<LuxiClient> connect_luxi(const SourceSettings& source);

/// The address as it is shown: without a password.
std::string shown_address(const std::string& address);

Result<Snapshot> load_rapi(const std::string& address, const HttpOptions& options,
                           const LoadSettings& load);
Result<Snapshot> load_luxi(LuxiClient& client, const LoadSettings& load);

/// What to check if connect_luxi fails.
std::string luxi_hint(const SourceSettings& source);
/// What to check if load_rapi fails; empty if the address has the expected form.
std::string rapi_hint(const std::string& address);

/// "Warning: cluster has inconsistent data:", one indented line each, an empty line; nothing where
/// there are none.
std::string inconsistency_text(const std::vector<std::string>& lines);

struct RequestReading {
  bool always_answer = false;     ///< JSON that cannot be used gets an answer, and exit status 0
  bool is_replaced = false;       ///< another cluster takes the place of the document's
  bool tells_near_names = false;  ///< IallocatorOptions::tells_near_names
  std::function<Status(Snapshot&)> prepare{};  ///< IallocatorOptions::prepare
};

/// The document of hail: its warnings are printed at any verbosity.
OrExit<IallocatorDocument> read_request_file(const std::string& path, const LoadSettings& load,
                                             const RequestReading& how, Output& output);
/// The failed answer on standard output, or the message on standard error.
Exit refuse_request(const std::string& message, const RequestReading& how, Output& output);

/// The document as a source of the other tools (-I): attached once already, no KVM memory yet.
OrExit<Snapshot> read_request_source(const std::string& path, const LoadSettings& load,
                                     Output& output);

/// The reference's one line of JSON, with its line end: {"success":...,"info":...,"result":...}.
std::string answer_line(const Cluster& cluster, const AllocatorAnswer& answer);

/// The same form for a request that could not be read: success false, nothing found.
std::string refusal_line(const std::string& reason);

/// How long hcheck waits for query jobs. gnt-cluster verify gives it 30 s, and then skips the N+1
/// check without a word.
inline constexpr std::chrono::seconds kCheckJobsTimeout{10};

// Storage units for a source that has none.

/// Gives storage units to a snapshot whose pipeline has not run yet. They come from --storage-from,
/// else from query jobs if -L shows several volume groups, else from /var/lib/ballast/LOCAL.data if
/// that describes the same live cluster. Without any of these, disks outside the default volume
/// group are marked so that no plan copies them. In that case, or if the file is stale, it prints a
/// warning, adds it to the snapshot's input warnings and returns it; otherwise it returns an empty
/// string. `for_new_instances` is for hail, which cannot wait for a job. An error names the file.
Result<std::string> apply_storage_file(Snapshot& snapshot, const Settings& settings,
                                       bool for_new_instances, Output& output);

/// The disks of a snapshot without storage units that lie outside the default volume group. The
/// master's configuration decides if it is readable, and otherwise the used space of the nodes.
UncheckedDisks find_unchecked_disks(const Snapshot& snapshot, std::int64_t least_excess_mib);

/// The units for new disks that name none: those of --default-storage, and after them the cluster's
/// default volume group.
std::vector<StorageKey> defaults_for_new_disks(const Cluster& cluster, const Settings& settings);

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

/// A path of Ganeti on this machine, below $GANETI_ROOTDIR if that is set.
std::string below_ganeti_root(std::string_view path);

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
