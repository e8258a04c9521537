// SPDX-License-Identifier: BSD-2-Clause
// The sources of snapshots.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "ballast/ganeti/allocate/allocator.hpp"
#include "ballast/ganeti/backend/iallocator.hpp"
#include "ballast/ganeti/backend/luxi.hpp"
#include "ballast/ganeti/backend/transport.hpp"
#include "ballast/ganeti/driver/options.hpp"
#include "ballast/ganeti/driver/output.hpp"
#include "ballast/ganeti/model/snapshot.hpp"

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
/// One line, where a password, wherever it comes from, goes to a server whose certificate is not
/// looked at, or goes unencrypted; else empty.
std::string password_warning(const std::string& address, const HttpOptions& options);

Result<Snapshot> load_rapi(const std::string& address, const HttpOptions& options,
                           const LoadSettings& load);
Result<Snapshot> load_luxi(const Settings& settings);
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

// The storage file: that of --storage-from, or the default one.

/// Applies the units of --storage-from to a snapshot whose pipeline has not run yet. Without the
/// option, it applies /var/lib/ballast/LOCAL.data if that describes the same cluster. If the file
/// is stale, or if it is needed and missing, it prints a warning, adds it to the snapshot's input
/// warnings and returns it; otherwise it returns an empty string. An error names the file.
Result<std::string> apply_storage_file(Snapshot& snapshot, const Settings& settings,
                                       bool for_new_instances, Output& output);

/// The units for new disks that name none: those of --default-storage, and after them, with a
/// storage file, the cluster's default volume group.
std::vector<StorageKey> defaults_for_new_disks(const Cluster& cluster, const Settings& settings);

}  // namespace ballast::ganeti::cli
