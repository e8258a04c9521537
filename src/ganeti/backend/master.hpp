// SPDX-License-Identifier: BSD-2-Clause
// The job queue and the DRBD mirrors of a master.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/value.hpp"
#include "core/result.hpp"
#include "ganeti/backend/luxi_client.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

// A master's job queue and configuration, for programs that watch a cluster over a long time.

/// Growing pauses between polls. $BALLAST_INTERVAL, in seconds, limits their length.
class Backoff {
 public:
  /// A signal ends the pause early.
  void pause();
  /// The time since construction. Pauses that were skipped count, so that every limit is reached.
  [[nodiscard]] std::chrono::milliseconds elapsed() const;

 private:
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::chrono::milliseconds next_{100};
  std::chrono::milliseconds skipped_{0};
};

struct QueuedJob {
  struct Operation {
    std::string name;     ///< such as "INSTANCE_MIGRATE"
    std::string subject;  ///< as the submitter wrote it; empty if the opcode has none
    /// Ganeti accepts a name in any case and without its domain.
    [[nodiscard]] bool is_on(std::string_view full_name) const;
    /// Whether the opcode can change an instance's nodes or size, or a node's role.
    [[nodiscard]] bool changes_layout() const;
  };
  std::int64_t id = 0;
  std::string status;
  std::vector<Operation> operations;

  [[nodiscard]] bool has_ended() const;
};

struct JobOutcome {
  std::string status;  ///< "success", "error" or "canceled"
  ValueList results;   ///< one for each opcode
  /// Ganeti's error, safe to display; empty if there is none.
  [[nodiscard]] std::string message() const;
};

/// The part of the configuration that jobs change. Reading it contacts no node.
struct Layout {
  struct NodeRole {
    bool is_offline = false;
    bool is_drained = false;
    friend bool operator==(const NodeRole&, const NodeRole&) = default;
  };
  struct Guest {
    std::string primary;
    std::string secondary;  ///< empty if there is none
    std::int64_t memory_mib = 0;
    std::int64_t disk_mib = 0;
    bool may_use_disks = false;  ///< the instance is marked as up, or its disks as active
  };
  std::map<std::string, NodeRole> nodes;
  std::map<std::string, Guest> instances;
};

/// Each call has its own connection, because the master closes idle ones. Calls that change nothing
/// are repeated for a few seconds if the connection fails.
class LuxiMaster {
 public:
  /// The first arguments are those of LuxiClient::connect. Query jobs get the `annotations`.
  LuxiMaster(std::string socket, std::chrono::seconds timeout, std::size_t most_bytes,
             std::string_view annotations = kNoAnnotations)
      : socket_(std::move(socket)),
        timeout_(timeout),
        most_bytes_(most_bytes),
        annotations_(annotations) {}

  /// The rows of a query. A field without a value is null.
  [[nodiscard]] Result<std::vector<ValueList>> rows(
      std::string_view what, const std::vector<std::string_view>& fields) const;
  [[nodiscard]] Result<Layout> layout() const;
  /// The nodes that are not marked offline, but do not respond.
  [[nodiscard]] Result<std::vector<std::string>> silent_nodes() const;
  /// The jobs that are not archived, oldest first.
  [[nodiscard]] Result<std::vector<QueuedJob>> queue() const;
  /// One field of each job.
  [[nodiscard]] Result<ValueList> job_field(const std::vector<std::int64_t>& ids,
                                            std::string_view field) const;

  /// Submits jobs, each a JSON list of opcodes. This is never repeated. An error says whether jobs
  /// may be running.
  [[nodiscard]] Result<std::vector<std::int64_t>> submit(
      const std::vector<std::string>& jobs) const;
  /// Waits until the jobs have ended.
  [[nodiscard]] Result<std::vector<JobOutcome>> wait(
      const std::vector<std::int64_t>& ids, std::optional<std::chrono::seconds> limit = {}) const;
  /// Runs one opcode with these JSON members, which changes nothing.
  [[nodiscard]] Result<JobOutcome> run_query(std::string_view members,
                                             std::optional<std::chrono::seconds> limit) const;

 private:
  [[nodiscard]] Result<ballast::Value> ask(std::string_view method,
                                           std::string_view arguments) const;

  std::string socket_;
  std::chrono::seconds timeout_;
  std::size_t most_bytes_;
  std::string annotations_;
};

// Whether DRBD instances have two valid copies of their disks. No snapshot shows this: Ganeti
// records a new secondary node before it copies the disks, and keeps it if the copy fails.

struct MirrorFault {
  enum class Kind {
    Syncing,      ///< a resync or a job is under way, so waiting helps
    Degraded,     ///< there is only one valid copy
    NodeOffline,  ///< the primary or the secondary node is marked offline
    Unknown,      ///< Ganeti could not read the state
  };
  std::string instance;
  Kind kind = Kind::Unknown;
  std::string text;    ///< "the disks of db are not in sync on ash and elm"
  std::string advice;  ///< what to do, as full sentences
};

/// The instances among `names` whose mirrors are not known to be in sync. Active disks are read
/// with query jobs, each of which may take up to `limit`. Inactive disks have no state, so they
/// count as in sync unless the job queue shows that their last copy failed. It is an error if
/// the master cancels a query job, which is how a job filter rejects it.
Result<std::vector<MirrorFault>> find_mirror_faults(const LuxiMaster& master,
                                                    const std::vector<std::string>& names,
                                                    std::optional<std::chrono::seconds> limit = {});

// What the logs of a master's jobs say about disk copies. They only improve estimates, so a log
// that cannot be read is no error.

struct CopyProgress {
  double seconds = 0;       ///< of the whole copy; projected if it still runs
  double seconds_left = 0;  ///< at the last entry of the log
  friend bool operator==(const CopyProgress&, const CopyProgress&) = default;
};

/// The last copy of each job; none if it has not reported any progress.
std::vector<std::optional<CopyProgress>> copy_progress(const LuxiMaster& master,
                                                       const std::vector<std::int64_t>& jobs);

/// Sets Group::measured_mib_per_s from the newest jobs that replaced disks, archived ones included.
/// Their logs lack the sizes, so the present ones are used.
void read_copy_rates(const LuxiMaster& master, Snapshot& snapshot);

}  // namespace ballast::ganeti
