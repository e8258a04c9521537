// SPDX-License-Identifier: BSD-2-Clause
// The questions besides an edit: `analyze`, `drain` and `fix-addresses`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/simulation/simulate.hpp"

namespace ballast::fdb {

// The state of a cluster on one screen.

struct ClassHealth {
  ProcessClass process_class = ProcessClass::Unset;
  int wanted = 0;
  int groups = 0;     ///< that are not marked
  int leaving = 0;    ///< marked for removal
  int unhealthy = 0;  ///< not marked, with a condition
  int zones = 0;      ///< of the groups that are not marked
  std::optional<std::int64_t> stored_bytes;
};

/// A group that the database was told to empty and that is there still.
struct RunningExclusion {
  std::string id;
  bool is_marked = true;
  bool is_complete = false;  ///< no role is left on it; needs a status document
  std::optional<std::int64_t> bytes_left;
};

struct TerminatingResource {
  std::string id;
  std::string what;  ///< "pod", "volume claim"
  std::optional<Time> since;
  bool is_stuck = false;  ///< for longer than the operator waits for it
};

struct Analysis {
  bool is_known = false;  ///< a status document was given
  bool is_available = true;
  std::string primary;       ///< data center that the clients write to; empty: not told
  std::string replication;   ///< what it lacks; empty: nothing
  std::string coordinators;  ///< what is wrong with them; empty: nothing
  int coordinators_reachable = 0;
  int coordinators_total = 0;
  std::vector<std::string> left;  ///< what differs from the wish; empty: reconciled
  std::size_t steps = 0;          ///< that the operator would make
  std::vector<std::string> blocked;
  std::vector<std::string> unhealthy;  ///< "storage-1: MissingProcesses, PodPending"
  std::vector<ClassHealth> classes;    ///< of classes that are wanted or there
  std::vector<RunningExclusion> exclusions;
  std::vector<TerminatingResource> terminating;
  std::string maintenance_zone;
  std::vector<CodedText> problems{};  ///< that the status reports: space, rate limit, lag, a lock
  bool commits = true;
  bool is_readable = true;
  int zone_failures{};                                 ///< how many more zones may fail
  std::optional<std::int64_t> fullest_disk_percent{};  ///< of a storage server or a log
  std::optional<std::int64_t> fullest_storage_percent{};
  std::optional<std::int64_t> peak_disk_percent{};  ///< until the operator and the database finish
  int unconverted_servers{};                        ///< that still have an old storage engine
  std::vector<CodedText> dangers{};                 ///< that the database is heading for

  /// Nothing to do and nothing to worry about.
  [[nodiscard]] bool is_well() const {
    return is_available && replication.empty() && coordinators.empty() && left.empty() &&
           steps == 0 && blocked.empty() && unhealthy.empty() && exclusions.empty() &&
           terminating.empty() && maintenance_zone.empty() && problems.empty() && dangers.empty();
  }
};

Analysis analyse(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options);

// All pods have new addresses and the database is not there: the connection string that names the
// coordinators where they are now, and what a person does with it.

struct FixedCoordinator {
  std::string before;  ///< address in the connection string
  std::string group;   ///< empty: of no group of this object
  std::string after;   ///< the same as before where nothing better is known
};

struct FixedAddresses {
  std::string before;  ///< connection strings
  std::string after;
  std::vector<FixedCoordinator> coordinators;
  std::vector<plan::Remedy> steps;  ///< in order; empty where the strings are equal

  [[nodiscard]] bool changes() const { return before != after; }
};

/// Needs a connection string that can be read, and pods. A coordinator is told by the address that
/// the status of its group names; the pod says what it is now.
FixedAddresses fix_addresses(const Cluster& cluster);

/// Why new addresses cannot bring a quorum of the coordinators back, and what to do instead. Empty
/// if they can, or if a quorum is reachable.
std::string repair_obstacle(const Cluster& cluster, const FixedAddresses& fixed);

}  // namespace ballast::fdb
